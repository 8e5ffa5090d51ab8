// SPDX-License-Identifier: GPL-2.0-or-later
/* ovf: any bytes, also as the values of a well-formed descriptor. No disk's name leaves the
 * package. */
#include "verbs/add/ovf.h"
#include "base/cleanup.h"
#include "cli/arena.h"
#include "input.h"

static void check(const char *text, size_t size)
{
	static struct ovf ovf;

	if (ovf_parse(text, size, &ovf))
		return;
	MUST(ovf.disks > 0 && ovf.disks <= OVF_DISKS && ovf.nics <= OVF_NICS && ovf.memory >= 0);
	for (int i = 0; i < ovf.disks; i++)
		MUST(!strchr(ovf.disk[i].file, '/') && ovf.disk[i].capacity >= 0);
	for (int i = 0; i < ovf.disks; i++)
		MUST(ovf.disk[i].slot.boot > 0);
	for (int i = 0; i < ovf.cds; i++)
		MUST(*ovf.cd[i].file && !strchr(ovf.cd[i].file, '/'));
	MUST(ovf.cds <= OVF_CDS && ovf.cores >= 0 && (!ovf.cores || ovf.vcpus % ovf.cores == 0));
	for (int i = 0; i < ovf.nics; i++)
		MUST(!*ovf.nic[i].mac || strlen(ovf.nic[i].mac) == 17);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	auto_free char *input = input_text(data, size), *text = NULL;
	const struct arena_block *mark = arena_mark();
	const char *value[4];
	char *rest = input;

	check((const char *)data, size);
	for (size_t i = 0; i < ARRAY_SIZE(value); i++)
		value[i] = rest ? strsep(&rest, "\n") : "1";
	MUST(asprintf(&text,
		     "<Envelope><References><File id='f' href='%s'/></References><DiskSection>"
		     "<Disk diskId='d' fileRef='f' capacity='%s' capacityAllocationUnits='%s'/></DiskSection>"
		     "<VirtualSystem><VirtualHardwareSection>"
		     "<Item><ResourceType>17</ResourceType><HostResource>ovf:/disk/d</HostResource></Item>"
		     "<Item><ResourceType>10</ResourceType><Address>%s</Address></Item>"
		     "</VirtualHardwareSection></VirtualSystem></Envelope>",
		     value[0], value[1], value[2], value[3]) > 0);
	check(text, strlen(text));
	arena_release(mark);
	return 0;
}
