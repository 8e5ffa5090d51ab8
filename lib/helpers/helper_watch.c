// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * watch: tells ringd which guests a libvirt has, and when one changes. Its first line of input is
 * the connection's URI. It writes a line "guest UUID STATE NAME" for each guest, then "ready", and
 * another such line whenever a guest changes. To "look UUID" it answers "looked UUID STATE". States
 * are those of ring_guest.h. It ends with its standard input or with the connection.
 */
#include <libvirt/libvirt.h>
#include <libvirt/virterror.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/cleanup.h"
#include "guest/qemu.h"
#include "guest/xen.h"
#include "ring/ring_ask.h"

#define LINE_MAX_SIZE 512
#define ALIVE_SECONDS 5 /* without a message until libvirtd is asked whether it is there */
#define ALIVE_TRIES   3
#define XEN_MS        1000 /* for Xen to tell whether it has a guest */

static struct {
	const char *uri;
	virConnectPtr connection;
	bool here; /* its guests are processes of this node */
	char input[LINE_MAX_SIZE];
	size_t used;
	bool end;
} watch;

static void ignore_error(void *data, virErrorPtr error)
{
	(void)data;
	(void)error;
}

/*
 * True if somebody else's command waits for its qemu, and it has no job such as a migration. To ask
 * for its job would mean to wait, too: for ever, if qemu hangs, and all other guests with it.
 */
static bool is_occupied(virDomainPtr domain)
{
	virDomainControlInfo control;

	return virDomainGetControlInfo(domain, &control, 0) == 0 &&
	       control.state == VIR_DOMAIN_CONTROL_OCCUPIED;
}

/* True while it migrates, to this host or away: it may soon run on the other one. */
static bool is_migrating(virDomainPtr domain, int state, int reason)
{
	virTypedParameterPtr params = NULL;
	int type = VIR_DOMAIN_JOB_NONE, count = 0, operation = 0;

	if (state == VIR_DOMAIN_PAUSED &&
		(reason == VIR_DOMAIN_PAUSED_MIGRATION || reason == VIR_DOMAIN_PAUSED_POSTCOPY ||
			reason == VIR_DOMAIN_PAUSED_POSTCOPY_FAILED))
		return true;
	if (is_occupied(domain) || virDomainGetJobStats(domain, &type, &params, &count, 0) < 0)
		return false;
	virTypedParamsGetInt(params, count, VIR_DOMAIN_JOB_OPERATION, &operation);
	virTypedParamsFree(params, count);
	return type != VIR_DOMAIN_JOB_NONE &&
	       (operation == VIR_DOMAIN_JOB_OPERATION_MIGRATION_IN ||
		       operation == VIR_DOMAIN_JOB_OPERATION_MIGRATION_OUT);
}

/* A guest that has crashed or is shutting down counts as on: only one that is off cannot write. */
static enum guest_state get_state(virDomainPtr domain)
{
	int state, reason;

	if (virDomainGetState(domain, &state, &reason, 0) < 0)
		return virGetLastErrorCode() == VIR_ERR_NO_DOMAIN ? GUEST_ABSENT : GUEST_UNKNOWN;
	if (state == VIR_DOMAIN_SHUTOFF)
		return GUEST_OFF;
	return is_migrating(domain, state, reason) ? GUEST_MOVING : GUEST_ON;
}

static void print_guest(virDomainPtr domain)
{
	char uuid[VIR_UUID_STRING_BUFLEN];
	const char *name = virDomainGetName(domain);
	enum guest_state state = get_state(domain);

	if (virDomainGetUUIDString(domain, uuid) < 0)
		return;
	/* A name that the ring does not allow cannot be a plug: the guest is listed by its UUID. */
	printf("guest %s %s %s\n", uuid,
		guest_state_name(state == GUEST_UNKNOWN ? GUEST_ON : state),
		name && guest_name_is_good(name) ? name : uuid);
	fflush(stdout);
}

static int on_change(
	virConnectPtr connection, virDomainPtr domain, int event, int detail, void *data)
{
	(void)connection, (void)event, (void)detail, (void)data;
	print_guest(domain);
	return 0;
}

/* True if the guest does not run as far as libvirt knows, but its process is there. */
static bool is_forgotten(enum guest_state state, const char *uuid)
{
	struct process process;

	return (state == GUEST_ABSENT || state == GUEST_OFF) && watch.here &&
	       qemu_find("", uuid, &process);
}

/* What Xen says of a guest that does not run as far as libvirt knows. */
static enum guest_state ask_xen(enum guest_state state, const char *uuid)
{
	struct deadline deadline = deadline_in(XEN_MS);
	struct xen_guest guest;
	int r;

	if (state != GUEST_ABSENT && state != GUEST_OFF)
		return state;
	r = xen_find_guest(watch.uri, uuid, &deadline, &guest);
	if (r < 0)
		return GUEST_UNKNOWN;
	if (r == 0)
		return state;
	return guest.moving ? GUEST_MOVING : GUEST_ON;
}

static void answer_look(const char *uuid)
{
	virDomainPtr domain = virDomainLookupByUUIDString(watch.connection, uuid);
	enum guest_state state = GUEST_UNKNOWN;

	if (domain)
		state = get_state(domain);
	else if (virGetLastErrorCode() == VIR_ERR_NO_DOMAIN)
		state = GUEST_ABSENT;
	if (is_forgotten(state, uuid))
		state = GUEST_ON;
	state = ask_xen(state, uuid);
	printf("looked %s %s\n", uuid, guest_state_name(state));
	fflush(stdout);
	if (domain)
		virDomainFree(domain);
}

static void handle_lines(void)
{
	char *end;

	while ((end = memchr(watch.input, '\n', watch.used))) {
		*end = '\0';
		if (strncmp(watch.input, "look ", 5) == 0)
			answer_look(watch.input + 5);
		watch.used -= (size_t)(end + 1 - watch.input);
		memmove(watch.input, end + 1, watch.used);
	}
	watch.end |= watch.used == sizeof(watch.input);
}

static void on_input(int number, int fd, int events, void *data)
{
	ssize_t part = read(fd, watch.input + watch.used, sizeof(watch.input) - watch.used);

	(void)number, (void)events, (void)data;
	if (part <= 0) {
		watch.end = true;
		return;
	}
	watch.used += (size_t)part;
	handle_lines();
}

static void on_close(virConnectPtr connection, int reason, void *data)
{
	(void)connection, (void)reason, (void)data;
	watch.end = true;
}

static int print_all_guests(void)
{
	virDomainPtr *domains = NULL;
	int count = virConnectListAllDomains(watch.connection, &domains, 0);

	for (int i = 0; i < count; i++) {
		print_guest(domains[i]);
		virDomainFree(domains[i]);
	}
	free(domains);
	if (count < 0)
		return -1;
	puts("ready");
	return fflush(stdout);
}

/* Subscribes to events before the guests are listed, so that none is missed. */
static int start_watching(const char *uri)
{
	watch.connection = virConnectOpen(uri);
	if (!watch.connection)
		return -1;
	virConnectRegisterCloseCallback(watch.connection, on_close, NULL, NULL);
	virConnectSetKeepAlive(watch.connection, ALIVE_SECONDS, ALIVE_TRIES);
	/* Clang 19 warns of the macro's cast, unless it starts from this generic type. */
	if (virConnectDomainEventRegisterAny(watch.connection, NULL, VIR_DOMAIN_EVENT_ID_LIFECYCLE,
		    VIR_DOMAIN_EVENT_CALLBACK((void (*)(void))on_change), NULL, NULL) < 0)
		return -1;
	return print_all_guests();
}

int main(void)
{
	char uri[LINE_MAX_SIZE];
	size_t used = 0;

	/* Byte by byte, so that what follows the line is left for the event loop. */
	while (used < sizeof(uri) - 1 && read(STDIN_FILENO, uri + used, 1) == 1 &&
		uri[used] != '\n')
		used++;
	uri[used] = '\0';
	watch.uri = uri;
	watch.here = qemu_is_here(uri);
	virSetErrorFunc(NULL, ignore_error);
	virEventRegisterDefaultImpl();
	if (virEventAddHandle(STDIN_FILENO, VIR_EVENT_HANDLE_READABLE | VIR_EVENT_HANDLE_HANGUP,
		    on_input, NULL, NULL) < 0 ||
		start_watching(uri) < 0) {
		printf("error %s\n", virGetLastErrorMessage());
		return 1;
	}
	while (!watch.end && virEventRunDefaultImpl() == 0)
		;
	return 0;
}
