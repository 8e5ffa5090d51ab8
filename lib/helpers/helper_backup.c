// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * backup: lets others read the disks of a running guest as they are at one moment. The request
 * (virt_helper.h) of the verb begin has a folder, which gets the guest's XML and what its firmware
 * keeps, one for what the guest overwrites meanwhile, or "" for libvirt's own, and optionally
 * "no-freeze". The answer is a list with tabs between: "socket=PATH" of qemu's NBD server,
 * "scratch=PATH" of the latter folder, "disk=NAME" of each disk, "shared=NAME" of one to which
 * other guests may write, too, "frozen=MS" or "unfrozen=WHY" or "lapsed=WHY" (the freeze began, but
 * may not have lasted), "hangs=" if the guest may still be frozen, and "rest=WHAT" of each thing of
 * the guest that is in none of the files.
 *
 * describe only writes the XML into the folder, for Xen. It takes that from the file that the
 * request names next, or with "" from libvirt. It answers "id=NUMBER" of the domain, or 0 if it is
 * stopped, and the items shared and rest.
 *
 * end ends the reading ("ended", or "none" if somebody else has) and thaws the guest if asked to by
 * "thaw"; EIO if what was read is not of one moment. look answers "running" or "stopped". unsave
 * sets a managed save aside, and answers "done", with a note after a tab if there was one.
 * check, try and define have the path of an XML: whether libvirt would start such a guest
 * (virt_helper.h), whether it would define it, and that it does so; with "start" it then starts the
 * guest.
 */
#include <errno.h>
#include <libvirt/virterror.h>
#include <limits.h>
#include <poll.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>

#include "base/cleanup.h"
#include "base/file.h"
#include "base/helper.h"
#include "base/xml.h"
#include "guest/firmware_file.h"
#include "guest/guest_status.h"
#include "guest/guest_tag.h"
#include "libvirt/virt_helper.h"
#include "libvirt/virt_xml.h"

/* How long the firmware may take to complete a write of its variables, in ms. */
#define FIRMWARE_TIMEOUT 45000

/* How long libvirt may take to end a backup, and a guest to be thawed, in ms. */
#define END_TIMEOUT   20000
#define THAW_TIMEOUT  25000
#define THAW_INTERVAL 500

/* Of libvirt 11.2; what it said for this before is VIR_ERR_AGENT_UNRESPONSIVE. */
#define AGENT_COMMAND_TIMEOUT 112

struct list {
	char text[HELPER_ANSWER_MAX - 64];
};

__attribute__((format(printf, 2, 3))) static void add(struct list *list, const char *format, ...)
{
	size_t used = strlen(list->text);
	va_list args;

	if (used && used + 1 < sizeof(list->text))
		list->text[used++] = '\t';
	va_start(args, format);
	vsnprintf(list->text + used, sizeof(list->text) - used, format, args);
	va_end(args);
	/* An error message of the guest agent must stay one item. */
	for (char *tab = list->text + used; (tab = strchr(tab, '\t'));)
		*tab = ' ';
}

/* The names of a list with a tab before each, one item each. */
static void add_names(struct list *list, const char *key, const char *names)
{
	while (*names) {
		int length = (int)strcspn(names + 1, "\t");

		add(list, "%s=%.*s", key, length, names + 1);
		names += length + 1;
	}
}

static int write_file(const char *folder, const char *name, const char *text, size_t size)
{
	char path[PATH_MAX];

	if (snprintf(path, sizeof(path), "%s/%s", folder, name) >= (int)sizeof(path))
		return -ENAMETOOLONG;
	return file_write(path, text, size, 0600);
}

/* Copies a file that the guest may change, but never in the middle of a change. 0 or -errno. */
static int copy_file(const char *from, const char *folder, const char *name, struct list *list)
{
	enum firmware_item item =
		strcmp(name, FIRMWARE_VARIABLES_NAME) == 0 ? FIRMWARE_VARIABLES : FIRMWARE_TPM;
	struct deadline deadline = deadline_in(FIRMWARE_TIMEOUT);
	auto_firmware_file struct firmware_file file = { 0 };
	int r = firmware_file_await(&file, item, from, &deadline);

	if (r == 0 && file.check.has_gap)
		add(list, "rest=the UEFI variables that changed since a live migration damaged %s",
			from);
	return r < 0 ? r : write_file(folder, name, file.data, file.size);
}

static void add_rest(const struct domain_rest *rest, void *data)
{
	if (rest->held)
		add(data, "rest=%s%s%s", rest->what, *rest->path ? " " : "", rest->path);
}

/* Copies a file of the guest's firmware, `what`, or says that it is not in the backup. */
static int copy_state(
	const char *from, const char *folder, const char *name, const char *what, struct list *list)
{
	int r = copy_file(from, folder, name, list);

	if (r == -EINVAL) /* a block device: none is written at a restore */
		add(list, "rest=%s %s", what, from);
	return r == -EINVAL ? 0 : r;
}

/* 0, or -errno and what could not be copied. */
static int copy_firmware(const struct domain_firmware *firmware, const char *folder,
	struct list *list, const char **ret_what)
{
	char path[PATH_MAX];
	const char *name;
	int r = 0;

	*ret_what = "UEFI variables";
	if (firmware->has_varstore)
		add(list, "rest=%s in <varstore>", *ret_what);
	if (*firmware->variables)
		r = copy_state(firmware->variables, folder, "nvram", *ret_what, list);
	for (int i = 0; r == 0 && domain_firmware_tpm_file(firmware, i, &name, path); i++) {
		*ret_what = "TPM";
		r = copy_state(path, folder, name, *ret_what, list);
		if (r == -ENOENT) /* its version is another one */
			r = 0;
	}
	return r;
}

/*
 * Writes the guest's XML. If that names the place of a TPM, a relevo up to 0.13.3 would restore the
 * TPM to another one, or none: so that it refuses the backup, the XML has a name that it does not
 * know, and where it looks is a text for whoever does so next.
 */
static int write_xml(const char *xml, const struct domain_firmware *firmware, const char *folder)
{
	static const char newer[] =
		"This backup needs a relevo newer than 0.13.3. The guest's XML is in domain.xml.\n";
	int r;

	if (!*firmware->tpm || firmware->kind == DOMAIN_TPM_LIBVIRTS)
		return write_file(folder, "guest.xml", xml, strlen(xml));
	r = write_file(folder, "domain.xml", xml, strlen(xml));
	return r < 0 ? r : write_file(folder, "guest.xml", newer, strlen(newer));
}

/*
 * Writes what the guest has beside its disks: its definition with the paths that it uses now. 0, or
 * -errno and what could not be copied.
 */
static int write_rest(const char *definition, const char *running, const char *folder,
	struct list *list, const char **ret_what)
{
	struct domain_firmware now, firmware;
	auto_free char *placed = NULL;
	int r = domain_firmware_parse(running, strlen(running), &now);

	*ret_what = "XML";
	if (r < 0)
		return r;
	placed = domain_firmware_place_variables(definition, strlen(definition), now.variables);
	if (placed)
		definition = placed;
	r = domain_firmware_parse(definition, strlen(definition), &firmware);
	if (r == 0)
		r = write_xml(definition, &firmware, folder);
	if (r == 0)
		r = copy_firmware(&now, folder, list, ret_what);
	domain_backup_rest(running, strlen(running), add_rest, list);
	return r;
}

/* True if the agent has not answered: then it may carry out later what it was told to. */
static bool is_unanswered(void)
{
	int error = virGetLastErrorCode();

	return error == VIR_ERR_AGENT_UNRESPONSIVE || error == VIR_ERR_OPERATION_TIMEOUT ||
	       error == AGENT_COMMAND_TIMEOUT;
}

/* A guest that stays frozen hangs. True if it is thawed, or was not frozen. */
static bool thaw_once(virDomainPtr domain)
{
	return virDomainFSThaw(domain, NULL, 0, 0) >= 0 || !is_unanswered();
}

/* The agent may still be busy with the freeze of a call that was given up. */
static bool thaw(virDomainPtr domain)
{
	struct deadline deadline = deadline_in(THAW_TIMEOUT);
	bool thawed;

	while (!(thawed = thaw_once(domain)) && deadline_left(&deadline) > 0)
		poll(NULL, 0, THAW_INTERVAL);
	return thawed;
}

/* True if an agent is at the other end of its channel, whether it answers or not. */
static bool has_agent(virDomainPtr domain)
{
	auto_free char *xml = virDomainGetXMLDesc(domain, 0);
	xmlDoc *document = xml ? xml_read(xml, strlen(xml)) : NULL;
	const xmlNode *devices = xml_child(xmlDocGetRootElement(document), "devices");
	const xmlNode *channel = xml_child(devices, "channel");
	bool found = false;

	for (; channel && !found; channel = xml_next(channel, "channel")) {
		const xmlNode *target = xml_child(channel, "target");

		found = xml_is(target, "name", "org.qemu.guest_agent.0") &&
			!xml_is(target, "state", "disconnected");
	}
	xmlFreeDoc(document);
	return found;
}

static int answer_no_backup(int error, const struct domain_backup *backup)
{
	if (error == ENOKEY)
		return helper_answer(ENOTSUP,
			"qemu encrypts its disk '%s', and the copy would not be encrypted",
			backup->refused);
	if (error == EMEDIUMTYPE)
		return helper_answer(ENOTSUP,
			"its disk '%s' is a LUN, and would have I/O errors meanwhile (with device='disk' in its XML it can be copied)",
			backup->refused);
	return helper_answer(ENOTSUP, error == ENOENT  ? "it has no disk that can be copied"
				      : error == E2BIG ? "it has too many disks"
						       : "libvirt's XML of it is invalid");
}

/* libvirt before 7.2 has the call, and refuses it with words about something else. */
static void answer_refusal(const struct virt_request *request)
{
	unsigned long version = 0;

	if (virGetLastErrorCode() == VIR_ERR_OPERATION_UNSUPPORTED &&
		virConnectGetLibVersion(request->connection, &version) == 0 && version < 7002000)
		helper_answer(ENOTSUP, "libvirt %lu.%lu cannot do it, 7.2 and newer can",
			version / 1000000, version / 1000 % 1000);
	else
		virt_answer_error();
}

/* The agent refuses this query during a freeze. Another thaw would run a failing hook again. */
static bool agent_is_thawed(virDomainPtr domain)
{
	unsigned nanoseconds;
	long long seconds;

	return virDomainGetTime(domain, &seconds, &nanoseconds, 0) == 0;
}

/*
 * Thaws `frozen` file systems, and finds out whether they stayed frozen until now. Only the first
 * reply tells that: Windows ends a freeze after 10 s and then reports an error, and on Linux the
 * count is lower if someone else has thawed a file system.
 */
static void end_freeze(virDomainPtr domain, int frozen, long long since, struct list *list)
{
	int thawed = virDomainFSThaw(domain, NULL, 0, 0);
	bool is_thawed = thawed >= 0;

	if (thawed < 0) {
		add(list, "lapsed=%.300s", virGetLastErrorMessage());
		is_thawed = is_unanswered() ? thaw(domain) : agent_is_thawed(domain);
	} else if (thawed < frozen) {
		add(list, "lapsed=%d of %d file systems were thawed early", frozen - thawed,
			frozen);
	} else {
		add(list, "frozen=%lld", deadline_now() - since);
	}
	if (!is_thawed)
		add(list, "hangs=");
}

/* 0, or -1 after the answer. */
static int begin_job(virDomainPtr domain, const struct virt_request *request, const char *backup)
{
	int r = virDomainBackupBegin(domain, backup, NULL, 0);

	if (r < 0)
		answer_refusal(request);
	return r;
}

/*
 * Begins the backup in a moment at which the guest's file systems are whole, if it has an agent.
 * 0, or -1 after the answer.
 */
static int begin_frozen(virDomainPtr domain, const struct virt_request *request, const char *backup,
	struct list *list)
{
	long long since = deadline_now();
	bool heard = has_agent(domain);
	int frozen = virDomainFSFreeze(domain, NULL, 0, 0);
	bool late = frozen < 0 && heard && is_unanswered();
	int r;

	if (frozen < 0)
		add(list, "unfrozen=%.300s", virGetLastErrorMessage());
	else if (frozen == 0)
		add(list, "unfrozen=the agent found no file system that it can freeze");
	r = begin_job(domain, request, backup);
	/* No thaw after other errors: somebody else may have frozen it. */
	if (frozen > 0)
		end_freeze(domain, frozen, since, list);
	else if ((frozen == 0 || late) && !thaw(domain))
		add(list, "hangs=");
	return r;
}

/*
 * What libvirt keeps for this run of the guest: qemu may write there, and it ends with the guest.
 * Its monitor is there, whose path is in the file that libvirt's daemon keeps of the guest.
 */
static int find_own_folder(virDomainPtr domain, char *ret, size_t size)
{
	char path[PATH_MAX];
	auto_free char *text = NULL;
	const char *monitor, *slash;
	xmlDoc *document;
	size_t length;
	int r = -EBADMSG;

	snprintf(path, sizeof(path), DOMAIN_STATUS_DIR "/%s.xml", virDomainGetName(domain));
	text = file_text(path, DOMAIN_XML_MAX, &length);
	document = text ? xml_read(text, length) : NULL;
	monitor = xml_get(xml_child(xmlDocGetRootElement(document), "monitor"), "path");
	slash = strrchr(monitor, '/');
	if (slash && (size_t)(slash - monitor) < size) {
		snprintf(ret, size, "%.*s", (int)(slash - monitor), monitor);
		r = 0;
	}
	xmlFreeDoc(document);
	return r;
}

static const char *as_words(char *names)
{
	for (char *c = names; *c; c++)
		if (*c == '\t')
			*c = ' ';
	return *names ? names : " none";
}

/*
 * A disk that was attached to the running guest alone is not in its definition, which a restore
 * needs. 0, or -1 after the answer.
 */
static int check_disks(const char *running, struct domain_backup *defined)
{
	struct domain_backup backup;
	auto_free char *text = domain_backup_xml(running, "", "", &backup);

	if (!text && errno != ENOENT) {
		answer_no_backup(errno, &backup);
		return -1;
	}
	if (strcmp(backup.disks, defined->disks) == 0)
		return 0;
	helper_answer(ENOTSUP,
		"it runs with the disks%.200s, and its definition has%.200s (virsh attach-disk or detach-disk with --config makes them the same)",
		as_words(backup.disks), as_words(defined->disks));
	return -1;
}

/* The XML for libvirt, or NULL after the answer. */
static char *plan_backup(const char *definition, const char *running, const char *socket,
	const char *scratch, struct domain_backup *ret)
{
	char *text = domain_backup_xml(definition, socket, scratch, ret);
	int error = text ? 0 : errno;

	if (error && error != ENOENT) {
		answer_no_backup(error, ret);
	} else if (check_disks(running, ret) < 0) {
		free(text);
		text = NULL;
	} else if (error) {
		answer_no_backup(error, ret);
	}
	return text;
}

/* Ends what a backup has left behind that was killed: the caller has the lock. 0, or -EBUSY. */
static int clear_the_way(virDomainPtr domain, const char *socket)
{
	struct deadline deadline = deadline_in(END_TIMEOUT);
	virDomainJobInfo job = { 0 };

	if (access(socket, F_OK) == 0) {
		virt_job_end_backup(domain, &deadline);
		file_remove(socket);
	}
	/* libvirt would wait for its end, while the guest is frozen. */
	return virDomainGetJobInfo(domain, &job) == 0 && job.type != VIR_DOMAIN_JOB_NONE ? -EBUSY
											 : 0;
}

/*
 * Removes the agent's tag, which belongs to the running VM and not to its definition. Frees `text`
 * if it returns another one; NULL stays NULL.
 */
static char *drop_tag(char *text)
{
	xmlDoc *document = text ? xml_read(text, strlen(text)) : NULL;
	xmlNode *metadata = document ? xml_child(xmlDocGetRootElement(document), "metadata") : NULL;
	xmlNode *tag = metadata ? xml_child(metadata, NULL) : NULL;

	while (tag && !(tag->ns && xmlStrEqual(tag->ns->href, BAD_CAST GUEST_TAG_NAMESPACE)))
		tag = xml_next(tag, NULL);
	if (tag) {
		xmlNode *removed = xmlChildElementCount(metadata) == 1 ? metadata : tag;

		xmlUnlinkNode(removed);
		xmlFreeNode(removed);
		free(text);
		text = xml_write(document);
	}
	xmlFreeDoc(document);
	return text;
}

static int do_begin(virDomainPtr domain, const struct virt_request *request)
{
	auto_free char *definition = NULL, *running = NULL, *text = NULL;
	char own[PATH_MAX - 64], socket[PATH_MAX];
	const char *what, *scratch;
	struct domain_backup backup;
	struct list list = { "" };
	int r;

	if (virDomainIsActive(domain) != 1)
		return helper_answer(0, "stopped");
	definition = domain_firmware_drop_features(
		virDomainGetXMLDesc(domain, VIR_DOMAIN_XML_SECURE | VIR_DOMAIN_XML_INACTIVE));
	definition = drop_tag(definition);
	running = definition ? virDomainGetXMLDesc(domain, VIR_DOMAIN_XML_SECURE) : NULL;
	if (!running)
		return virt_answer_error();
	r = find_own_folder(domain, own, sizeof(own));
	if (r < 0)
		return helper_answer(
			-r, "libvirt's file of it, in '" DOMAIN_STATUS_DIR "', is invalid");
	snprintf(socket, sizeof(socket), "%s/relevo", own);
	scratch = **request->rest ? *request->rest : own;
	text = plan_backup(definition, running, socket, scratch, &backup);
	if (!text)
		return 0;
	if (clear_the_way(domain, socket) < 0)
		return helper_answer(EBUSY,
			"libvirt migrates, saves or copies it already (virsh domjobinfo shows it)");
	r = strcmp(request->rest[1], "no-freeze") == 0 ? begin_job(domain, request, text)
						       : begin_frozen(domain, request, text, &list);
	if (r < 0)
		return 0;
	add(&list, "socket=%s", socket);
	add(&list, "scratch=%s", scratch);
	add_names(&list, "disk", backup.disks);
	add_names(&list, "shared", backup.shared);
	r = write_rest(definition, running, request->argument, &list, &what);
	return r < 0 ? helper_answer(
			       -r, "its %s cannot be copied: %s", what, firmware_file_error(r))
		     : helper_answer(0, "%s", list.text);
}

/* Returns the exit code. `running` is the same as `definition` for a stopped guest. */
static int describe(const char *definition, const char *running, int id, const char *folder)
{
	struct domain_backup backup;
	auto_free char *text = plan_backup(definition, running, "", "", &backup);
	struct list list = { "" };
	int r;

	if (!text)
		return 0;
	r = write_file(folder, "guest.xml", definition, strlen(definition));
	if (r < 0)
		return helper_answer(-r, "its XML cannot be copied: %s", strerror(-r));
	add(&list, "id=%d", id);
	add_names(&list, "shared", backup.shared);
	domain_backup_rest(running, strlen(running), add_rest, &list);
	return helper_answer(0, "%s", list.text);
}

/* The paths in the definition are read, so they must be those that the guest writes to. */
static bool has_same_devices(const char *definition, const char *running)
{
	static char defined[DOMAIN_XML_MAX], used[DOMAIN_XML_MAX];

	return domain_disks_copied(definition, "", defined, sizeof(defined)) == 0 &&
	       domain_disks_copied(running, "", used, sizeof(used)) == 0 &&
	       strcmp(defined, used) == 0;
}

static int describe_domain(virDomainPtr domain, const char *folder)
{
	auto_free char *definition = drop_tag(
		virDomainGetXMLDesc(domain, VIR_DOMAIN_XML_SECURE | VIR_DOMAIN_XML_INACTIVE));
	auto_free char *running =
		definition ? virDomainGetXMLDesc(domain, VIR_DOMAIN_XML_SECURE) : NULL;
	int id = (int)virDomainGetID(domain);

	if (!running)
		return virt_answer_error();
	if (!has_same_devices(definition, running))
		return helper_answer(ENOTSUP,
			"it runs with other devices than its definition has (virsh attach-disk or detach-disk with --config makes them the same)");
	return describe(definition, running, id > 0 ? id : 0, folder);
}

static int do_describe(const struct virt_request *request)
{
	auto_free char *xml = NULL;
	virDomainPtr domain;
	int r;

	if (**request->rest) {
		xml = virt_xml_read(request, *request->rest);
		return xml ? describe(xml, xml, 0, request->argument) : 0;
	}
	r = virt_find_guest(request, &domain);
	if (r <= 0)
		return r == 0 ? helper_answer(ENOENT, "it has just stopped") : virt_answer_error();
	r = describe_domain(domain, request->argument);
	virDomainFree(domain);
	return r;
}

static int do_end(virDomainPtr domain, const struct virt_request *request)
{
	struct deadline deadline = deadline_in(END_TIMEOUT);
	bool thawed = strcmp(request->argument, "thaw") != 0 || !has_agent(domain);
	enum virt_backup found;
	char why[512];

	if (virDomainIsActive(domain) != 1)
		return helper_answer(0, "absent");
	if (!thawed)
		thawed = thaw_once(domain);
	found = virt_job_end_backup(domain, &deadline);
	if (!thawed)
		thaw(domain);
	if (found == VIRT_BACKUP_STUCK)
		return helper_answer(EBUSY, "libvirt does not finish it");
	if (!virt_job_backup_was_whole(domain, why, sizeof(why)))
		return helper_answer(EIO, "%s", why);
	return helper_answer(0, found == VIRT_BACKUP_ENDED ? "ended" : "none");
}

static int do_look(virDomainPtr domain, const struct virt_request *request)
{
	(void)request;
	return helper_answer(0, virDomainIsActive(domain) == 0 ? "stopped" : "running");
}

static int do_unsave(virDomainPtr domain, const struct virt_request *request)
{
	struct virt_notes notes = { .text = "" };

	if (virt_set_save_aside(domain, request, &notes) < 0)
		return 0;
	return helper_answer(0, "done%s", notes.text);
}

static int do_thaw(virDomainPtr domain, const struct virt_request *request)
{
	(void)request;
	return thaw_once(domain) ? helper_answer(0, "thawed")
				 : helper_answer(EBUSY, "%s", virGetLastErrorMessage());
}

static char *read_definition(const struct virt_request *request)
{
	size_t size;
	char *xml = file_text(request->argument, DOMAIN_XML_MAX, &size);

	if (!xml)
		helper_answer(errno, "cannot read '%s'", request->argument);
	return xml;
}

static int do_check(const struct virt_request *request)
{
	auto_free char *xml = read_definition(request);

	return xml ? virt_check_start(request->connection, xml) : 0;
}

static int do_try(const struct virt_request *request)
{
	auto_free char *xml = read_definition(request);

	return xml ? virt_check_definition(request->connection, xml) : 0;
}

static int do_define(const struct virt_request *request)
{
	auto_free char *xml = read_definition(request);
	virDomainPtr domain;
	int r;

	if (!xml)
		return 0;
	domain = virDomainDefineXML(request->connection, xml);
	if (!domain)
		return virt_answer_error();
	r = strcmp(*request->rest, "start") == 0 && virDomainCreate(domain) < 0
		    ? virt_answer_error()
		    : helper_answer(0, "defined");
	virDomainFree(domain);
	return r;
}

int main(void)
{
	static const struct virt_verb verbs[] = {
		{ "begin", .run = do_begin },
		{ "describe", .connected = do_describe },
		{ "end", .run = do_end },
		{ "look", .run = do_look },
		{ "unsave", .run = do_unsave },
		{ "thaw", .run = do_thaw },
		{ "check", .connected = do_check },
		{ "try", .connected = do_try },
		{ "define", .connected = do_define },
		{ 0 },
	};

	return virt_serve(verbs);
}
