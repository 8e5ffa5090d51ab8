// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * storage_users: a host is asked twice. It first sends its definitions and DRBD's configuration.
 * Then it resolves the paths that these and the CIB name.
 */
#include "guest/storage_users.h"

#include <ctype.h>
#include <fnmatch.h>
#include <glob.h>
#include <sys/utsname.h>

#include "base/file.h"
#include "cib/node_verdict.h"
#include "cli/common.h"
#include "cli/options.h"
#include "cli/xml_edit.h"
#include "cluster/replica_state.h"
#include "cluster/session.h"
#include "guest/drbd/drbd_config.h"
#include "guest/guest_parts.h"
#include "guest/host_list.h"
#include "guest/hypervisor.h"
#include "guest/path_mentions.h"
#include "guest/vm_definition.h"
#include "guest/xl_config.h"
#include "remote/disk_places.h"
#include "remote/host_facts.h"
#include "remote/reply.h"
#include "remote/shell.h"
#include "remote/ssh.h"

#define SAVED_CIB "/var/lib/pacemaker/cib/cib.xml"

/* The end of a key in a JSON name of QEMU, such as "file.filename". */
#define JSON_FILE_KEY "filename\""

#define QUERY_MS       120000
#define OTHER_HOSTS_MS 20000

/* A use whose links, pool and backing files its host has to resolve. */
struct storage_question {
	struct storage_question *next;
	struct storage_use use;
	const char *pool;
	const xmlDoc *drbd; /* the host's configuration */
	const char *uname;
	bool has_top_layer;
	bool is_raw; /* the image is known to have no backing file */
};

struct reader {
	const struct storage_users *users;
	struct storage_host *host;
	struct storage_user *user; /* the one that is being read, and the last of the list */
	const xmlNode *primitive;  /* of that user */
	struct words mentions;     /* in the parameters of that primitive */
	const char *reply;
	struct host_facts facts; /* only DRBD's configuration and the host's uname */
	bool trusts_formats;     /* a file that is declared raw is not examined */
};

static void add_user(
	struct reader *reader, enum storage_source source, const char *kind, const char *id)
{
	struct storage_user *user = arena_alloc(sizeof(*user));

	user->host = reader->host;
	user->source = source;
	user->id = arena_printf("%s", id);
	user->title = arena_printf("%s '%s'", kind, id);
	user->resource = user->name = user->uuid = user->text = user->firmware_store = "";
	*(reader->user ? &reader->user->next : &reader->host->first) = user;
	reader->user = user;
}

static void append_use(struct storage_use use, const char *path)
{
	struct storage_use *added = arena_alloc(sizeof(*added));

	*added = use;
	added->path = path;
	added->next = use.user->uses;
	use.user->uses = added;
}

/* A DRBD device is also added by its number, because udev's links to it may be missing. */
static void add_drbd_device(
	const struct storage_question *question, struct storage_use use, const char *path)
{
	const xmlNode *volume = drbd_config_device(question->drbd, question->uname, path, -1);

	if (use.role == STORAGE_DISK)
		use.role = STORAGE_LAYER;
	if (volume)
		append_use(use, drbd_volume_device(volume));
}

static void add_use(
	const struct storage_question *question, struct storage_use use, const char *path)
{
	append_use(use, path);
	add_drbd_device(question, use, path);
}

/* Adds a use by its name, and notes it for the host to resolve. `pool` is "" for a path. */
static void add_question(struct reader *reader, struct storage_use use, const char *pool)
{
	struct storage_question *question;

	if (*use.path != '/' && !*pool)
		return;
	question = arena_alloc(sizeof(*question));
	use.user = reader->user;
	use.path = arena_printf("%s", use.path);
	*question = (struct storage_question){ .use = use,
		.pool = pool,
		.drbd = reader->facts.drbd,
		.uname = arena_printf("%s", reader->facts.name),
		.has_top_layer = !*pool,
		.is_raw = !*use.format || (strcmp(use.format, "raw") == 0 &&
						  (use.block || reader->trusts_formats)) };
	if (!*pool)
		add_use(question, use, use.path);
	if (strpbrk(use.path, "\t\n") || strpbrk(pool, "\t\n"))
		return;
	question->next = reader->host->questions;
	reader->host->questions = question;
}

static struct storage_use plain_use(struct reader *reader, enum storage_role role, const char *path)
{
	return (struct storage_use){ .user = reader->user,
		.role = role,
		.path = path,
		.target = "",
		.format = "",
		.serial = "",
		.wwn = "" };
}

static void add_path(struct reader *reader, enum storage_role role, const char *path)
{
	add_question(reader, plain_use(reader, role, path), "");
}

/* With the format "raw", the host looks for backing files, but an unreadable file is no doubt. */
static void add_mention(
	struct reader *reader, enum storage_role role, const char *path, const char *format)
{
	struct storage_use use = plain_use(reader, role, path);

	use.is_mention = true;
	use.format = format;
	add_question(reader, use, "");
}

static void add_reference(
	struct reader *reader, const struct vm_reference *reference, bool is_guessed)
{
	struct storage_use use =
		plain_use(reader, reference->role == VM_FIRMWARE ? STORAGE_FIRMWARE : STORAGE_OTHER,
			*reference->pool ? reference->volume : reference->path);

	if (reference->role == VM_DISK || reference->role == VM_LAYER) {
		if (!reference->is_read_only && !reference->is_encrypted && !is_guessed)
			use.role = reference->role == VM_DISK ? STORAGE_DISK : STORAGE_LAYER;
		use.target = reference->target;
		use.format = *reference->format ? reference->format : "raw";
		use.serial = reference->serial;
		use.wwn = reference->wwn;
		use.block = reference->is_block;
		use.shareable = reference->is_shareable;
		use.is_written = reference->is_written;
	}
	add_question(reader, use, reference->pool);
}

/* Adds what a VM's definition (or NULL) refers to, to the present user. */
static void add_definition(struct reader *reader, const struct vm_definition *definition)
{
	struct storage_user *user = reader->user;

	if (!definition)
		return;
	user->has_definition = true;
	user->text = definition->text;
	user->name = definition->name;
	if (*definition->uuid)
		user->uuid = definition->uuid;
	user->firmware = definition->firmware;
	user->has_fixed_generation = *xml_text(xml_child(definition->domain, "genid"));
	for (const struct vm_reference *each = definition->references; each; each = each->next)
		add_reference(reader, each, definition->is_guessed);
	for (int i = 0; i < definition->mentions.count; i++)
		add_mention(reader, STORAGE_OTHER, definition->mentions.word[i], "raw");
}

/* The file of a VM's resource, as the host has it. */
static const char *read_resource_file(const struct reader *reader, const xmlNode *primitive)
{
	return reply_text(
		reader->reply, arena_printf("other %s", hypervisor_resource_file(primitive)));
}

/* relevo_xl_definitions adds a newline to each file. */
static bool is_resource_xl_file(const struct reader *reader, const char *text)
{
	cib_each_primitive (primitive, reader->users->cib)
		if (cib_kind(primitive) == KIND_GUEST && *hypervisor_resource_file(primitive) &&
			strcmp(text, arena_printf("%s\n", read_resource_file(reader, primitive))) ==
				0)
			return true;
	return false;
}

/* Adds the VMs of libvirt and xl. Without a CIB, each file in /etc/relevo counts as a resource. */
static void add_host_definitions(struct reader *reader)
{
	for (struct reply_cursor part = { .rest = reader->reply }; reply_next(&part);) {
		const char *path = part.detail;
		bool is_libvirts = strncmp(path, "/etc/libvirt/", strlen("/etc/libvirt/")) == 0 ||
				   strncmp(path, "/run/libvirt/", strlen("/run/libvirt/")) == 0;
		bool is_xl = !is_libvirts && strcmp(part.name, "domain") == 0;
		const struct vm_definition *definition;

		if (strcmp(part.name, "failure") == 0)
			reader->host->places.failure = path;
		if ((strcmp(part.name, "domain") != 0 && strcmp(part.name, "other") != 0) ||
			(is_xl ? is_resource_xl_file(reader, part.text)
			       : !is_libvirts && reader->users->cib))
			continue;
		definition = vm_definition_read(part.text, strlen(part.text), "");
		if (!definition)
			continue;
		if (is_libvirts || (is_xl && *path != '/'))
			add_user(reader, is_xl ? STORAGE_BY_XL : STORAGE_BY_LIBVIRT, "guest",
				definition->name);
		else
			add_user(reader, is_xl ? STORAGE_BY_XL : STORAGE_BY_RESOURCE,
				"the guest in", path);
		add_definition(reader, definition);
	}
}

/* For a resource without a file, libvirt has the definition. */
static const char *find_libvirt_definition(const struct storage_user *user)
{
	for (const struct storage_user *domain = user->host->first; domain != user;
		domain = domain->next)
		if (domain->source == STORAGE_BY_LIBVIRT &&
			strcmp(*user->uuid ? user->uuid : user->name,
				*user->uuid ? domain->uuid : domain->name) == 0)
			return domain->text;
	return "";
}

/* A resource may use each volume of the DRBD resources that it names. */
static void add_mirrors(struct reader *reader, struct words names)
{
	for (int i = 0; i < names.count; i++) {
		const xmlNode *resource = drbd_config_find(reader->facts.drbd, names.word[i]);

		append_use(plain_use(reader, STORAGE_LAYER, NULL),
			arena_printf(STORAGE_DRBD_PREFIX "%s", names.word[i]));
		xml_each (volume, drbd_config_own_host(resource, &reader->facts), "volume")
			if (!reader->user->has_definition)
				add_path(reader, STORAGE_LAYER, drbd_volume_device(volume));
	}
}

static void add_guest(struct reader *reader, const xmlNode *primitive)
{
	const char *name = cib_parameter(primitive, "name"), *text;
	char *uuid = (char *)arena_printf("%s", cib_parameter(primitive, "uuid"));
	struct storage_user *user = reader->user;

	for (char *c = uuid; *c; c++)
		*c = (char)tolower((unsigned char)*c);
	user->uuid = uuid;
	user->name = *name ? name : user->id;
	user->firmware_store = cib_parameter(primitive, "firmware_store");
	text = *hypervisor_resource_file(primitive) ? read_resource_file(reader, primitive)
						    : find_libvirt_definition(user);
	add_definition(reader, vm_definition_read(text, strlen(text), user->name));
	if (*name || !*user->name)
		user->name = *name ? name : user->id;
}

/* SBD is the only fence device that stores data on its disks. */
static bool is_watcher(const xmlNode *primitive)
{
	const xmlNode *agent = cib_agent(primitive);
	const char *type = xml_get(agent, "type");

	if (xml_is(agent, "class", "stonith"))
		return !strstr(type, "sbd");
	return words_contain(
		words_split("storage-mon HealthSMART diskd sg_persist mpathpersist"), type);
}

static void add_value(struct reader *reader, const char *name, const char *value)
{
	if (strcmp(name, "firmware_store") == 0)
		add_path(reader, STORAGE_STORE, value);
	else
		path_mentions_add(&reader->mentions, value);
}

static void add_parameter(const char *name, void *data)
{
	struct reader *reader = data;

	add_value(reader, name, cib_parameter(reader->primitive, name));
}

/* A rule may choose any value of a parameter, and a reference may bring one from another set. */
static void add_parameters(struct reader *reader, const xmlNode *primitive)
{
	enum storage_role role = is_watcher(primitive) ? STORAGE_WATCHED : STORAGE_OTHER;

	reader->primitive = primitive;
	reader->mentions = (struct words){ 0 };
	xml_each (set, primitive, "instance_attributes")
		xml_each (pair, set, "nvpair")
			add_value(reader, xml_get(pair, "name"), xml_get(pair, "value"));
	cib_each_option(primitive, "instance_attributes", add_parameter, reader);
	cib_each_option(cib_agent(primitive), "instance_attributes", add_parameter, reader);
	for (int i = 0; i < reader->mentions.count; i++)
		add_mention(reader, role, reader->mentions.word[i], "");
}

/* The primitive that runs a DRBD resource is no user of it, but any further one is. */
static struct words list_mirrors(const xmlNode *cib, const xmlNode *primitive)
{
	const char *name = cib_parameter(primitive, "drbd_resource");
	struct words names = replica_list_mirrors(primitive);

	if (*name && primitive != cib_find_mirror(cib, name))
		words_add(&names, name);
	return names;
}

static void add_resource(struct reader *reader, const xmlNode *primitive)
{
	add_user(reader, STORAGE_BY_RESOURCE, "resource", xml_get(primitive, "id"));
	if (reader->users->cluster_error == 0)
		reader->user->resource = reader->user->id;
	add_parameters(reader, primitive);
	if (*cib_parameter(primitive, "vgname") && *cib_parameter(primitive, "lvname"))
		add_path(reader, STORAGE_OTHER,
			arena_printf("/dev/%s/%s", cib_parameter(primitive, "vgname"),
				cib_parameter(primitive, "lvname")));
	if (cib_kind(primitive) == KIND_GUEST)
		add_guest(reader, primitive);
	add_mirrors(reader, list_mirrors(reader->users->cib, primitive));
}

/* While the host has none of the floating addresses, any floating section may become its own. */
static void add_drbd_resource(struct reader *reader, const xmlNode *resource)
{
	const xmlNode *own = drbd_config_own_host(resource, &reader->facts);

	add_user(reader, STORAGE_BY_DRBD, "DRBD resource", xml_get(resource, "name"));
	xml_each (section, resource, "host") {
		if (own ? section != own : !*xml_get(section, "floating"))
			continue;
		xml_each (volume, section, "volume") {
			add_path(reader, STORAGE_OTHER, xml_text(xml_child(volume, "disk")));
			add_path(reader, STORAGE_OTHER, xml_text(xml_child(volume, "meta-disk")));
		}
	}
}

static struct storage_host *new_host(const char *self, const char *name)
{
	struct storage_host *host = arena_alloc(sizeof(*host));

	host->places = (struct disk_places){ .self = self, .host = name };
	return host;
}

struct storage_host *storage_users_add(
	const struct storage_users *users, const char *host, const char *reply)
{
	struct reader reader = {
		.users = users, .host = new_host(users->self, host), .reply = reply
	};
	struct storage_host *last = users->hosts;

	host_facts_parse(&reader.facts, host, reply);
	if (*reply_text(reply, "drbd") && !reader.facts.drbd)
		reader.host->places.failure = "the output of drbdadm dump-xml is not XML";
	add_host_definitions(&reader);
	cib_each_primitive (primitive, users->cib)
		add_resource(&reader, primitive);
	drbd_config_each (resource, reader.facts.drbd)
		add_drbd_resource(&reader, resource);
	while (last && last->next)
		last = last->next;
	if (last)
		last->next = reader.host;
	return reader.host;
}

struct commands storage_users_query(const xmlNode *cib)
{
	struct words definitions = { 0 }, configurations = { 0 };
	struct commands query;
	glob_t found = { 0 };

	words_add(&configurations, "");
	cib_each_primitive (primitive, cib) {
		const char *file = cib_parameter(primitive, "drbdconf");

		if (strcmp(file, "/etc/drbd.conf") != 0)
			words_add_once(&configurations, file);
		if (cib_kind(primitive) == KIND_GUEST && *hypervisor_resource_file(primitive))
			words_add(&definitions, hypervisor_resource_file(primitive));
	}
	if (!cib)
		glob("/etc/relevo/*.xml", 0, NULL, &found);
	for (size_t i = 0; i < found.gl_pathc; i++)
		words_add(&definitions, arena_printf("%s", found.gl_pathv[i]));
	globfree(&found);
	query = shell_command("relevo_definition_facts %p", &definitions);
	shell_add(&query, "relevo_drbd_configs %p", &configurations);
	return query;
}

static void note_silence(struct storage_host *host, const struct host_call *call)
{
	if (call->status == 0)
		return;
	host->places.is_silent = true;
	host->places.failure = arena_printf("%s", call->why);
}

static struct storage_host *ask_hosts(
	const struct storage_users *users, const struct words *hosts, long timeout_ms)
{
	const struct host_call *calls =
		host_ask_each(users->self, hosts, storage_users_query(users->cib), timeout_ms);
	struct storage_host *host = NULL;

	for (int i = 0; i < hosts->count; i++) {
		host = storage_users_add(users, calls[i].host, calls[i].text);
		note_silence(host, &calls[i]);
	}
	return host;
}

static const xmlNode *read_cib(struct storage_users *users)
{
	xmlDoc *cib = session_cib();
	const char *text;
	size_t size;

	users->cluster_error = cib ? 0 : session_explain(users->cluster_why);
	if (users->cluster_error != 0) {
		text = arena_own(file_text(SAVED_CIB, CLUSTER_CIB_MAX, &size));
		cib = text ? arena_own_xml(xml_read_bare(text, size)) : NULL;
		users->is_saved_cib = cib != NULL;
	}
	return xmlDocGetRootElement(cib);
}

const char *storage_this_host(void)
{
	struct utsname host;

	uname(&host);
	return arena_printf("%s", host.nodename);
}

void storage_users_read_host(struct storage_users *users, const char *host)
{
	users->hosts = ask_hosts(users, &(struct words){ .word = &host, .count = 1 }, QUERY_MS);
}

void storage_users_read(struct storage_users *ret)
{
	*ret = (struct storage_users){ .self = storage_this_host() };
	ret->cib = read_cib(ret);
	storage_users_read_host(ret, ret->self);
	storage_users_locate(ret, &(struct words){ 0 });
}

/* Adds the users on the cluster's other VM hosts, unless that is done. */
static void ask_others(const struct storage_users *users)
{
	struct words all, others = { 0 };
	xmlDoc *monitor;

	if (users->hosts->next || users->cluster_error)
		return;
	monitor = session_monitor();
	if (!monitor) {
		users->hosts->places.failure = session_why();
		return;
	}
	all = guest_list_online_hosts(users->cib, monitor);
	for (int i = 0; i < all.count; i++)
		if (!host_name_equal(all.word[i], session_self()))
			words_add(&others, all.word[i]);
	ask_hosts(users, &others, OTHER_HOSTS_MS);
}

/* An image that is declared raw by mistake still has its backing file, so each file is examined. */
static const char *format_question(const struct storage_question *question, int number)
{
	const struct storage_use *use = &question->use;
	const char *format = use->format;

	if (strcmp(format, "raw") == 0 || strpbrk(format, "\t\n"))
		format = "unknown";
	return arena_printf("%d\t%s\t%s\t%s", number, question->is_raw ? "raw" : format,
		*question->pool ? question->pool : "/", use->path);
}

static void add_layer(struct storage_question *question, const char *path)
{
	struct storage_use use = question->use;
	struct disk_places *places = &use.user->host->places;

	use.is_indirect = true;
	use.is_written &= !question->has_top_layer;
	if (!question->has_top_layer) {
		use.block = disk_place_of(places, path)->is_block;
		question->use.path = path;
		question->has_top_layer = true;
	} else if (strcmp(path, use.path) == 0) {
		return;
	} else if (strcmp(use.format, "raw") == 0) {
		/* The VM may have written that header itself, so it proves nothing about its disks.
		 */
		use.role = STORAGE_OTHER;
		use.target = "";
	} else if (use.role == STORAGE_DISK) {
		use.role = STORAGE_LAYER;
	}
	add_use(question, use, path);
}

/* A raw disk has no layers, whatever its first bytes look like. */
static void note_failure(const struct storage_question *question, const char *why)
{
	if (strcmp(question->use.format, "raw") == 0)
		return;
	question->use.user->failure = why;
	words_add(&question->use.user->failed_disks, question->use.target);
}

/*
 * Adds a path that an image mentions, and notes it for the host to find its layers. An unreadable
 * file is a doubt only if it `is_layer`.
 */
static void add_image_mention(
	const struct storage_question *question, const char *path, bool is_layer)
{
	struct storage_host *host = question->use.user->host;
	struct storage_question *next;

	/* Images may name themselves and each other. */
	for (const struct storage_use *use = question->use.user->uses; use; use = use->next)
		if (strcmp(use->path, path) == 0 && strcmp(use->target, question->use.target) == 0)
			return;
	next = arena_alloc(sizeof(*next));
	*next = *question;
	next->use.role = STORAGE_OTHER;
	next->use.path = path;
	next->use.format = is_layer ? question->use.format : "raw";
	next->use.is_mention = next->use.is_indirect = true;
	next->use.is_written = false;
	next->pool = "";
	next->next = host->questions;
	host->questions = next;
	add_use(next, next->use, path);
}

/* QEMU looks for such a file in its working directory. A network driver has no file, or a URL. */
static bool has_relative_json_file(const char *text)
{
	while ((text = strstr(text, JSON_FILE_KEY))) {
		text += strlen(JSON_FILE_KEY);
		text += strspn(text, ": \"\\");
		if (*text != '/' && text[strcspn(text, ":\"")] != ':')
			return true;
	}
	return false;
}

/* The text is a layer's name that is no path, or after "?" another line of qemu-img. */
static void read_image_text(const struct storage_question *question, const char *text)
{
	struct words paths = { 0 };

	path_mentions_add(&paths, text);
	for (int i = 0; i < paths.count; i++)
		add_image_mention(question, paths.word[i], *text != '?');
	if (has_relative_json_file(text))
		note_failure(
			question, arena_printf("the backing file of '%s' is not named by its path",
					  question->use.path));
}

/* A line of the part "layers" has a question's number, and a line of relevo_image_layers. */
static void read_layers(struct storage_question *question, const char *reply)
{
	struct words lines = reply_lines(reply, "layers");
	long number = 0;

	for (int i = 0; i < lines.count; i++) {
		char *text;
		long wanted = strtol(lines.word[i], &text, 10);

		for (; question && number < wanted; number++)
			question = question->next;
		if (question && strncmp(text, " /", 2) == 0)
			add_layer(question, text + 1);
		else if (question && strncmp(text, " !", 2) == 0)
			note_failure(question, text + 2);
		else if (question && *text)
			read_image_text(question, text + 1);
	}
}

/* A link to a DRBD device that is down leads nowhere, but its target still names the device. */
static void add_linked_devices(const struct storage_question *questions)
{
	for (const struct storage_question *each = questions; each; each = each->next) {
		const struct disk_place *place =
			disk_place_of(&each->use.user->host->places, each->use.path);
		struct storage_use use = each->use;

		use.is_indirect = true;
		if (!*place->key && strcmp(place->real, place->path) != 0)
			add_drbd_device(each, use, place->real);
	}
}

/* A line of the part "identities" begins with the mode as ls prints it, and ends with the path. */
static void read_public_files(struct storage_host *host, const char *reply)
{
	struct words lines = reply_lines(reply, "identities");

	for (int i = 0; i < lines.count; i++)
		if (fnmatch("-??????r*/*", lines.word[i], 0) == 0)
			words_add(&host->public_files, strchr(lines.word[i], '/'));
}

/* The call that resolves the host's open questions and the new paths. Its host is NULL without any.
 */
static struct host_call make_call(struct storage_host *host, const struct words *paths)
{
	struct words lines = { 0 }, new_paths = { 0 };

	for (const struct storage_question *each = host->questions; each; each = each->next)
		words_add(&lines, format_question(each, lines.count));
	for (int i = 0; i < paths->count; i++) {
		struct disk_place *place = disk_place_of(&host->places, paths->word[i]);

		if (!place->was_asked && *place->path == '/' && !strchr(place->path, '\n'))
			words_add(&new_paths, place->path);
		place->was_asked = true;
	}
	if (host->places.is_silent || (!lines.count && !new_paths.count))
		return (struct host_call){ 0 };
	return (struct host_call){ .host = host->places.host,
		.commands = shell_command("relevo_locate_disks %p", &new_paths),
		.input = arena_printf("%s\n", words_join(&lines, "\n")),
		.data = host };
}

/* Asks the hosts of a list, from `first` to just before `end`. */
static void locate_within(
	struct storage_host *first, const struct storage_host *end, const struct words *paths)
{
	struct host_call *calls = NULL;
	int count = 0;

	for (struct storage_host *host = first; host != end; host = host->next) {
		struct host_call call = make_call(host, paths);

		if (call.host)
			arena_append(calls, count, call);
	}
	if (count)
		host_call_all(first->places.self, calls, count, session_deadline());
	for (int i = 0; i < count; i++) {
		struct storage_host *host = calls[i].data;
		struct storage_question *questions = host->questions;

		host->questions = NULL;
		disk_places_parse(&host->places, arena_own(calls[i].text));
		read_layers(questions, calls[i].text);
		add_linked_devices(questions);
		read_public_files(host, calls[i].text);
		note_silence(host, &calls[i]);
		if (host->questions)
			locate_within(host, host->next, paths);
	}
}

static void locate(
	struct storage_host *first, const struct storage_host *end, const struct words *paths)
{
	session_within(QUERY_MS);

	locate_within(first, end, paths);
}

void storage_users_locate(const struct storage_users *users, const struct words *paths)
{
	locate(users->hosts, NULL, paths);
}

const struct storage_use *storage_next_use(
	struct storage_host *host, const char *path, const struct storage_use *last)
{
	const struct storage_user *user = last ? last->user : host->first;

	locate(host, host->next, &(struct words){ .word = &path, .count = 1 });
	for (; user; user = user->next, last = NULL)
		for (const struct storage_use *use = last ? last->next : user->uses; use;
			use = use->next)
			if (disk_places_overlap(&host->places, use->path, path) ||
				(use->role == STORAGE_OTHER &&
					path_mention_may_become(use->path, path)))
				return use;
	return NULL;
}

const struct storage_use *storage_find_remote_use(const struct storage_users *users,
	const char *path, bool is_shared,
	bool (*counts)(const struct storage_use *use, const void *data), const void *data)
{
	const struct words paths = { .word = &path, .count = 1 };

	storage_users_locate(users, &paths);
	is_shared |= disk_place_of(&users->hosts->places, path)->is_shared;
	if (is_shared)
		ask_others(users);
	storage_users_locate(users, &paths);
	for (struct storage_host *host = users->hosts->next; host; host = host->next)
		for (const struct storage_use *use = NULL;
			(use = storage_next_use(host, path, use));)
			if ((is_shared || disk_place_of(&host->places, path)->is_shared) &&
				(!counts || counts(use, data)))
				return use;
	return NULL;
}

const char *storage_find_doubt(const struct storage_host *host,
	bool (*counts)(const struct storage_user *user, const void *data), const void *data)
{
	if (host->places.failure)
		return host->places.failure;
	for (const struct storage_user *user = host->first; user; user = user->next)
		if (user->failure && (!counts || counts(user, data)))
			return user->failure;
	return NULL;
}

static bool is_defined_anywhere(const struct storage_users *users, const char *resource)
{
	for (const struct storage_host *host = users->hosts; host; host = host->next)
		for (const struct storage_user *user = host->first; user; user = user->next)
			if (user->has_definition && strcmp(user->resource, resource) == 0)
				return true;
	return false;
}

static bool exists_anywhere(const struct storage_users *users, const char *path)
{
	for (struct storage_host *host = users->hosts; host; host = host->next)
		if (*disk_place_of(&host->places, path)->key)
			return true;
	return false;
}

/* What no host has of a VM's resource although it may name further storage, or NULL. */
static const char *find_missing(const struct storage_users *users, const struct storage_user *user)
{
	if (!user->has_definition)
		return is_defined_anywhere(users, user->resource) ? NULL : "its definition";
	for (const struct storage_use *use = user->uses; use; use = use->next)
		if (use->role == STORAGE_DISK && strcmp(use->format, "raw") != 0 &&
			!exists_anywhere(users, use->path))
			return arena_printf("its image '%s'", use->path);
	return NULL;
}

void storage_report_unknown(const struct storage_users *users, const char *subject,
	bool (*counts)(const struct storage_user *user, const void *data), const void *data)
{
	for (const struct storage_host *host = users->hosts; host; host = host->next)
		for (const struct storage_user *user = host->first; user; user = user->next) {
			const char *missing =
				*user->resource && *user->name && !host->places.is_silent
					? find_missing(users, user)
					: NULL;

			if (!missing || words_contain(&users->hosts->reported, user->id) ||
				!counts(user, data) ||
				node_verdict_lasting(cib_find_primitive(users->cib, user->id),
					host->places.host) == NODE_BANNED)
				continue;
			words_add(&users->hosts->reported, user->id);
			cli_report(subject,
				"warning: it is unknown whether %s uses the same disks: %s is not found",
				user->title, missing);
		}
}

bool storage_overlaps(const char *one, const char *other)
{
	struct storage_host *host = new_host(storage_this_host(), storage_this_host());

	locate(host, NULL, &(struct words){ .word = (const char *[]){ one, other }, .count = 2 });
	return disk_places_overlap(&host->places, one, other);
}

struct storage_host *storage_read_vms(
	const struct storage_vm vms[], int count, const char *self, const xmlDoc *drbd)
{
	struct reader reader = {
		.host = new_host(self, self), .facts.drbd = (xmlDoc *)drbd, .trusts_formats = true
	};
	struct words paths = { 0 };

	snprintf(reader.facts.name, sizeof(reader.facts.name), "%s", self);
	for (int i = 0; i < count; i++) {
		add_user(&reader, STORAGE_BY_RESOURCE, "resource", vms[i].resource);
		add_definition(&reader, vms[i].definition);
	}
	for (const struct storage_question *each = reader.host->questions; each; each = each->next)
		if (each->use.is_written)
			words_add(&paths, each->use.path);
	locate_within(reader.host, NULL, &paths);
	return reader.host;
}

const struct storage_user *storage_read_definition(const char *text)
{
	session_within(QUERY_MS);
	struct storage_vm vm = { "", vm_definition_read(text, strlen(text), "") };

	return storage_read_vms(&vm, 1, storage_this_host(), NULL)->first;
}
