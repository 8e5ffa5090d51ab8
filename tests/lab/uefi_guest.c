// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * uefi_guest: a UEFI program that a test VM boots instead of a system. In each round it writes a
 * counter to a UEFI variable, then to the TPM, then to two disks. At its first boot it seals a
 * secret in the TPM, and at each later one it unseals that. Each disk gets a line such as
 *
 *	boots=2 counter=31 variable=25 tpm=25 first=25 second=24 secret=1
 *
 * The last five are what it found at this boot; a value that cannot be read is 0. The TPM's
 *commands are those of "Trusted Platform Module Library, Part 3".
 */
#define GNU_EFI_USE_MS_ABI
/* Each header needs those before it. */
// clang-format off
#include <efi/x86_64/efibind.h>
#include <efi/efidef.h>
#include <efi/efidevp.h>
#include <efi/efipciio.h>
#include <efi/efiprot.h>
#include <efi/eficon.h>
#include <efi/efiapi.h>
#include <efi/efierr.h>
// clang-format on

#define RECORD_SECTOR 12288 /* at 6 MiB, after the file system */
#define HOLD_SECTOR   12296 /* while it begins with "1", the UEFI variable is not written */
#define ROUND_100NS   20000000
#define SECRET        0x5ec2e7edU

#define TPM_OWNER  0x40000001
#define TPM_INDEX  0x01500001
#define TPM_RETRY  0x922
#define TPM_HEADER 10
#define TPM_SHA256 0x0b
#define CREATE     0x153
#define PRIMARY    0x131
#define LOAD       0x157
#define UNSEAL     0x15e
#define NV_DEFINE  0x12a
#define NV_WRITE   0x137
#define NV_READ    0x14e

struct tcg2 {
	void *unused[3];
	EFI_STATUS(EFIAPI *submit)(struct tcg2 *, UINT32, UINT8 *, UINT32, UINT8 *);
};

struct record {
	char line[128];
	UINT32 boots, counter, sealed_size;
	UINT8 sealed[372];
};

static EFI_GUID tcg2_guid = { 0x607f766c, 0x7455, 0x42be,
	{ 0x93, 0x0b, 0xe4, 0xd7, 0x6d, 0xb2, 0x72, 0x0f } };
static EFI_GUID own_guid = { 0x52656c65, 0x766f, 0x4000, { 0x80, 0, 0, 0, 0, 0, 0, 1 } };
static EFI_GUID block_guid = EFI_BLOCK_IO_PROTOCOL_GUID;
static CHAR16 variable_name[] = { 'C', 'o', 'u', 'n', 't', 0 };

static struct tcg2 *tpm;
static UINT8 command[1024], response[1024];
static UINT32 length;
static EFI_BLOCK_IO_PROTOCOL *disks[2];
static struct record records[2] __attribute__((aligned(4096)));

static void put(UINT32 value, int bytes)
{
	while (bytes--)
		command[length++] = (UINT8)(value >> 8 * bytes);
}

static UINT32 get(UINT32 offset, int bytes)
{
	UINT32 value = 0;

	while (bytes--)
		value = value << 8 | response[offset++];
	return value;
}

/* Begins a command with one or two handles, and an empty password for the first. */
static void begin(UINT32 code, UINT32 handle, UINT32 second_handle)
{
	length = 0;
	put(0x8002, 2);
	put(0, 4);
	put(code, 4);
	put(handle, 4);
	if (second_handle)
		put(second_handle, 4);
	put(9, 4);
	put(0x40000009, 4);
	put(0, 3);
	put(0, 2);
}

static BOOLEAN submit(void)
{
	UINT32 size = length;

	length = 2;
	put(size, 4);
	do
		if (!tpm ||
			tpm->submit(tpm, size, command, sizeof(response), response) != EFI_SUCCESS)
			return FALSE;
	while (get(6, 4) == TPM_RETRY);
	return get(6, 4) == 0;
}

/* An AES key that the TPM derives from its seed, so that only this TPM has it. Returns a handle. */
static UINT32 create_parent(void)
{
	begin(PRIMARY, TPM_OWNER, 0);
	put(4, 2);
	put(0, 4);
	put(18, 2);
	put(0x25, 2);
	put(TPM_SHA256, 2);
	put(0x30472, 4);
	put(0, 2);
	put(0x06, 2);
	put(128, 2);
	put(0x43, 2);
	put(0, 4);
	put(0, 4);
	return submit() ? get(TPM_HEADER, 4) : 0;
}

static void seal(struct record *record, UINT32 parent)
{
	const UINT32 first = TPM_HEADER + 4;
	UINT32 size;

	begin(CREATE, parent, 0);
	put(8, 2);
	put(0, 2);
	put(4, 2);
	put(SECRET, 4);
	put(14, 2);
	put(0x08, 2);
	put(TPM_SHA256, 2);
	put(0x452, 4);
	put(0, 2);
	put(0x10, 2);
	put(0, 4);
	put(0, 4);
	if (!submit())
		return;
	size = 2 + get(first, 2);
	size += 2 + get(first + size, 2);
	for (; record->sealed_size < size && size <= sizeof(record->sealed); record->sealed_size++)
		record->sealed[record->sealed_size] = response[first + record->sealed_size];
}

static BOOLEAN unseal(const struct record *record, UINT32 parent)
{
	begin(LOAD, parent, 0);
	for (UINT32 i = 0; i < record->sealed_size; i++)
		put(record->sealed[i], 1);
	if (!submit())
		return FALSE;
	begin(UNSEAL, get(TPM_HEADER, 4), 0);
	return submit() && get(TPM_HEADER + 6, 4) == SECRET;
}

/* Defines the index if it is missing. */
static UINT32 read_tpm(void)
{
	begin(NV_READ, TPM_OWNER, TPM_INDEX);
	put(4, 2);
	put(0, 2);
	if (submit())
		return get(TPM_HEADER + 6, 4);
	begin(NV_DEFINE, TPM_OWNER, 0);
	put(0, 2);
	put(14, 2);
	put(TPM_INDEX, 4);
	put(TPM_SHA256, 2);
	put(0x02020002, 4);
	put(0, 2);
	put(4, 2);
	submit();
	return 0;
}

static void write_tpm(UINT32 counter)
{
	begin(NV_WRITE, TPM_OWNER, TPM_INDEX);
	put(4, 2);
	put(counter, 4);
	put(0, 2);
	submit();
}

/* The firmware has connected only the disk that it has booted from. */
static void read_disks(EFI_BOOT_SERVICES *services)
{
	EFI_HANDLE *handles;
	UINTN count = 0, found = 0;

	services->LocateHandleBuffer(AllHandles, NULL, NULL, &count, &handles);
	for (UINTN i = 0; i < count; i++)
		services->ConnectController(handles[i], NULL, NULL, TRUE);
	services->LocateHandleBuffer(ByProtocol, &block_guid, NULL, &count, &handles);
	for (UINTN i = 0; i < count && found < 2; i++) {
		EFI_BLOCK_IO_PROTOCOL *disk;

		services->HandleProtocol(handles[i], &block_guid, (void **)&disk);
		if (disk->Media->LogicalPartition || disk->Media->LastBlock < RECORD_SECTOR)
			continue;
		disk->ReadBlocks(disk, disk->Media->MediaId, RECORD_SECTOR, sizeof(*records),
			&records[found]);
		disks[found++] = disk;
	}
}

static BOOLEAN is_variable_held(void)
{
	static char sector[512] __attribute__((aligned(4096)));

	disks[0]->ReadBlocks(
		disks[0], disks[0]->Media->MediaId, HOLD_SECTOR, sizeof(sector), sector);
	return *sector == '1';
}

static char *print(char *at, const char *label, UINT32 value)
{
	UINT32 place = 1;

	while (*label)
		*at++ = *label++;
	while (value / place >= 10)
		place *= 10;
	for (; place; place /= 10)
		*at++ = (char)('0' + value / place % 10);
	return at;
}

static void write_disks(struct record *record, const UINT32 found[5])
{
	char *at =
		print(print(record->line, "boots=", record->boots), " counter=", record->counter);

	at = print(print(at, " variable=", found[0]), " tpm=", found[1]);
	at = print(
		print(print(at, " first=", found[2]), " second=", found[3]), " secret=", found[4]);
	while (at < record->line + sizeof(record->line))
		*at++ = '\0';
	for (int i = 0; i < 2 && disks[i]; i++) {
		disks[i]->WriteBlocks(
			disks[i], disks[i]->Media->MediaId, RECORD_SECTOR, sizeof(*record), record);
		disks[i]->FlushBlocks(disks[i]);
	}
}

EFI_STATUS efi_main(EFI_HANDLE image, EFI_SYSTEM_TABLE *system);

EFI_STATUS efi_main(EFI_HANDLE image, EFI_SYSTEM_TABLE *system)
{
	const UINT32 attributes = EFI_VARIABLE_NON_VOLATILE | EFI_VARIABLE_BOOTSERVICE_ACCESS;
	EFI_BOOT_SERVICES *services = system->BootServices;
	struct record *record = &records[0];
	UINT32 found[5] = { 0 }, parent;
	UINTN size = sizeof(*found), index;
	EFI_EVENT timer;

	(void)image;
	services->SetWatchdogTimer(0, 0, 0, NULL);
	services->LocateProtocol(&tcg2_guid, NULL, (void **)&tpm);
	services->CreateEvent(EVT_TIMER, 0, NULL, NULL, &timer);
	read_disks(services);
	system->RuntimeServices->GetVariable(variable_name, &own_guid, NULL, &size, &found[0]);
	found[1] = read_tpm();
	found[2] = records[0].counter;
	found[3] = records[1].counter;
	parent = create_parent();
	if (!record->boots++)
		seal(record, parent);
	found[4] = unseal(record, parent);
	for (;;) {
		record->counter++;
		if (!is_variable_held())
			system->RuntimeServices->SetVariable(variable_name, &own_guid, attributes,
				sizeof(record->counter), &record->counter);
		write_tpm(record->counter);
		write_disks(record, found);
		services->SetTimer(timer, TimerRelative, ROUND_100NS);
		services->WaitForEvent(1, &timer, &index);
	}
}
