// SPDX-License-Identifier: GPL-2.0-or-later
/* service_copies: the certificate has a private key, so it is only ever the input of a command. */
#include "balancing/service_copies.h"

#include "balancing/service_certificates.h"
#include "balancing/service_haproxy.h"
#include "balancing/service_hosts.h"
#include "balancing/service_resources.h"
#include "balancing/service_trial.h"
#include "base/state.h"
#include "cli/common.h"
#include "remote/cleanup_steps.h"
#include "remote/plan_run.h"
#include "remote/shell.h"

#define REQUEST_SECONDS 60 /* how long a backend that is taken out may finish its requests */

/*
 * After its start, HAProxy waits 5 s for a table from an old process, and 5 s for one from a peer.
 * A reload in that time loses the table.
 */
#define RESYNC_SECONDS 12

#define HIDDEN_CERTIFICATE "PUT-THE-CERTIFICATE-AND-ITS-KEY-HERE\n"

void service_require_same_copies(const struct service *service, struct plan *plan)
{
	struct words hosts = { 0 }, sums = { 0 };

	for (int i = 0; i < service->queried; i++) {
		words_add(&hosts, service->host[i].name);
		words_add(&sums, service->host[i].sums);
	}
	for (int i = 0; i < hosts.count; i++) {
		const char *group = service_group_hosts(&hosts, &sums, i);

		if (group)
			plan_add_check(plan, group, "a file has changed",
				shell_command("relevo_check_same_files %s %s %s", sums.word[i],
					service->path, service->certificate_path))
				->needs_locks = true;
	}
}

static enum exit_code check_host(const struct service *service, int index)
{
	const struct service_host *host = &service->host[index];

	if (!*host->version)
		return cli_error(0, "install it, or name the hosts of the service",
			"'%s' has no HAProxy for '%s'", host->name, service->name);
	for (int i = 0; i < index && service->settings.value[SERVICE_PEERS_PORT]; i++)
		if (strcmp(service->host[i].hostname, host->hostname) == 0)
			return cli_error(0, "HAProxy tells its peers by that name: change one",
				"'%s' and '%s' have the same host name", service->host[i].name,
				host->name);
	switch (host->file.state) {
	case SERVICE_FILE_FOREIGN:
		return cli_error(0, "move it away, or choose another name",
			"relevo did not write '%s' on '%s', and does not overwrite it",
			service->path, host->name);
	case SERVICE_FILE_NEWER:
		return cli_error(0, "upgrade relevo on this host",
			"a newer relevo has written '%s' on '%s'", service->path, host->name);
	case SERVICE_FILE_EDITED:
		return cli_error(0,
			"move your lines below the block, and delete the checksum from its first line to let relevo rewrite it",
			"relevo's block at line %d of '%s' on '%s' was edited", host->file.line,
			service->path, host->name);
	case SERVICE_FILE_BROKEN:
		return cli_error(0, "restore the line, or move the file away to get a new one",
			"a line '# relevo ...' is missing or misplaced at line %d of '%s' on '%s'",
			host->file.line, service->path, host->name);
	default:
		return EXIT_OK;
	}
}

static enum exit_code choose_additions(
	struct service *service, struct service_additions *ret, const char **ret_source)
{
	struct service_file *files = arena_alloc((size_t)service->queried * sizeof(*files));
	int chosen, conflict;

	for (int i = 0; i < service->queried; i++)
		files[i] = service->host[i].file;
	chosen = service_additions_choose(files, service->queried, ret, &conflict);
	if (conflict >= 0)
		return cli_error(0, "merge them into one file, and copy that to the other host",
			"'%s' has different additions on '%s' and on '%s'", service->path,
			service->host[chosen].name, service->host[conflict].name);
	if (service_additions_find_section(ret))
		return cli_error(0, "move that section to the end of the file",
			"'%s' in '%s' on '%s' separates the backend from its servers",
			service_additions_find_section(ret), service->path,
			service->host[chosen].name);
	if (service_additions_find_defaults(ret))
		return cli_error(0,
			"put only its settings after '# relevo end defaults', or move the section to the end of the file",
			"'%s' in '%s' on '%s' discards the service's mode, timeouts and retries",
			service_additions_find_defaults(ret), service->path,
			service->host[chosen].name);
	*ret_source = ret->is_edited ? service->host[chosen].name : NULL;
	if (ret->is_edited)
		service_note(service, "all hosts get your additions to %s on %s", service->path,
			service->host[chosen].name);
	return EXIT_OK;
}

static const char *certificate_mark(const struct service *service)
{
	return arena_printf(SERVICE_CERTIFICATE_MARK "%s\n", service->name);
}

static bool is_own_certificate(const struct service *service, const char *text)
{
	const char *mark = certificate_mark(service);

	return text && strncmp(text, mark, strlen(mark)) == 0;
}

static bool runs_balancer(const struct service *service, const char *host)
{
	return service->present.balancer && served_has_host(&service->present, host);
}

/* The new certificate, or else the one that a host of the service uses; or NULL. */
static const char *find_certificate(const struct service *service)
{
	const char *found = service->certificate;

	for (int i = 0; i < service->queried && !found; i++)
		if (runs_balancer(service, service->host[i].name))
			found = service->host[i].certificate;
	for (int i = 0; i < service->queried && !found; i++)
		if (is_own_certificate(service, service->host[i].certificate))
			found = service->host[i].certificate;
	if (!found || is_own_certificate(service, found))
		return found;
	return arena_printf("%s%s%s", certificate_mark(service), found,
		found[strlen(found) - 1] == '\n' ? "" : "\n");
}

enum exit_code service_choose_certificates(struct service *service)
{
	enum exit_code code = service_change_certificates(service, find_certificate(service));

	service->certificates = service_split_certificates(find_certificate(service)).count;
	return code;
}

/* Hosts that had the same text share a step, because its rollback restores that text. */
static void plan_writes(const struct service *service, struct plan *plan, const char *path,
	const char *input, const struct words *old, const struct words *hosts)
{
	const xmlNode *balancer = service->present.balancer;
	struct words parameters = balancer ? service_parameters(balancer) : (struct words){ 0 };
	bool is_file = path == service->path;
	const char *writer = is_file ? "relevo_replace_private" : "relevo_write_certificates";

	for (int i = 0; i < hosts->count; i++) {
		const char *group = service_group_hosts(hosts, old, i);
		struct plan_step *step;

		if (!group)
			continue;
		step = plan_add_step(plan, group, "mkdir -p /etc/relevo");
		shell_add(&step->run, "%s %s", writer, path);
		step->input = input;
		step->undo_input = old->word[i];
		if (!old->word[i])
			step->undo = shell_command("%s %s",
				is_file ? "relevo_remove_replaced" : "relevo_remove_certificates",
				path);
		else if (!balancer)
			step->undo = shell_command("%s %s", writer, path);
		else
			step->undo = shell_command("relevo_restore_and_reload %s %s %s %p", writer,
				path, xml_get(balancer, "id"), &parameters);
	}
}

/* A certificate that a host uses stays unless there is a new one: the user may have renewed it. */
static enum exit_code plan_certificate(
	struct service *service, struct plan *plan, const char *wanted)
{
	struct words hosts = { 0 }, old = { 0 };

	for (int i = 0; i < service->hosts.count; i++) {
		const struct service_host *host = &service->host[i];

		if (host->certificate && !service->certificate &&
			runs_balancer(service, host->name)) {
			if (!strstr(wanted, host->certificate))
				service_note(service,
					"warning: %s has another certificate (relevo change %s certificate=FILE replaces all)",
					host->name, service->name);
			continue;
		}
		if (strcmp(host->certificate ?: "", wanted) == 0)
			continue;
		if (host->certificate && !is_own_certificate(service, host->certificate))
			return cli_error(0, "move it away",
				"relevo did not write '%s' on '%s', and does not overwrite it",
				service->certificate_path, host->name);
		words_add(&old, host->certificate);
		words_add(&hosts, host->name);
	}
	for (int i = 0; i < service->certificates && plan_options.print; i++)
		wanted = arena_printf(
			"%s%s" HIDDEN_CERTIFICATE, i ? wanted : "", certificate_mark(service));
	plan_writes(service, plan, service->certificate_path, wanted, &old, &hosts);
	return EXIT_OK;
}

static void plan_file(const struct service *service, struct plan *plan, const char *wanted)
{
	struct words hosts = { 0 }, old = { 0 };

	for (int i = 0; i < service->hosts.count; i++) {
		if (strcmp(service->host[i].text ?: "", wanted) == 0)
			continue;
		words_add(&old, service->host[i].text);
		words_add(&hosts, service->host[i].name);
	}
	plan_writes(service, plan, service->path, wanted, &old, &hosts);
}

static bool loses_backend(const struct service *service)
{
	const struct words *old = words_split_list(served_setting(&service->present, "backends"));

	for (int i = 0; i < old->count; i++)
		if (!words_contain(&service->backends.names, old->word[i]))
			return true;
	return false;
}

static void plan_reload(const struct service *service, struct plan *plan)
{
	const xmlNode *balancer = service->present.balancer;
	const char *id = xml_get(balancer, "id"), *pid_file = cib_parameter(balancer, "pid");
	struct words parameters = service_parameters(balancer), hosts = { 0 };
	struct plan_step *step;

	for (int i = 0; i < service->hosts.count; i++)
		if (runs_balancer(service, service->hosts.word[i]))
			words_add(&hosts, service->hosts.word[i]);
	if (!hosts.count)
		return;
	if (!*pid_file)
		pid_file = arena_printf(STATE_DIR "/balancer-%s.pid", id);
	if (service->settings.value[SERVICE_PEERS_PORT] &&
		*served_setting(&service->present, "peers-port"))
		plan_add_step(plan, words_join(&hosts, " "),
			"relevo_await %d 0.5 relevo_has_run_for %s %d", 2 * RESYNC_SECONDS,
			pid_file, RESYNC_SECONDS);
	plan_add_step(
		plan, words_join(&hosts, " "), "relevo_reload_balancer %s %p", id, &parameters)
		->title = arena_printf("reloading %s", id);
	if (!loses_backend(service))
		return;
	step = plan_add_step(plan, words_join(&hosts, " "), "relevo_await_requests %s %d", pid_file,
		REQUEST_SECONDS);
	step->title = "waiting for open requests";
	step->shows_output = true;
}

/* A refusal names the first host, which should be the `source` of an edit, if there is one. */
static void plan_haproxy_check(const struct service *service, struct plan *plan, const char *file,
	const char *certificate, const char *source)
{
	struct words hosts = { 0 };
	int lines = 0;

	if (source && words_contain(&service->hosts, source))
		words_add(&hosts, source);
	for (int i = 0; i < service->hosts.count; i++)
		words_add_once(&hosts, service->hosts.word[i]);
	for (const char *at = file; *at; at++)
		lines += *at == '\n';
	plan_add_check(plan, words_join(&hosts, " "), "HAProxy refuses the configuration",
		shell_command("relevo_check_haproxy %s %s %d", service->path,
			service->certificate_path, lines))
		->input = arena_printf("%s%s", file, certificate ? certificate : "");
}

/* The additions and the certificate exist only on the hosts, so the user has to know their source.
 */
static void note_source(struct service *service, const struct service_additions *additions)
{
	bool is_current = false;

	for (int i = 0; i < service->queried; i++)
		is_current |= runs_balancer(service, service->host[i].name) &&
			      service->host[i].file.state == SERVICE_FILE_INTACT;
	if (service->present.balancer && !is_current)
		service_note(service,
			"warning: none of its present hosts can supply %s, so your additions or the certificate may be missing or outdated",
			service->path);
	if (!service->present.balancer && !service_additions_are_empty(additions))
		service_note(service, "warning: it takes over the additions in an earlier %s",
			service->path);
}

/* HAProxy's check would pass, because the certificate is deleted only at the end. */
static enum exit_code check_unused_certificate(const struct service *service, const char *file)
{
	for (int i = 0; i < service->queried && strstr(file, service->certificate_path); i++)
		if (is_own_certificate(service, service->host[i].certificate))
			return cli_error(0, "give them a copy under another name",
				"your lines in '%s' use '%s', which would be deleted",
				service->path, service->certificate_path);
	return EXIT_OK;
}

/* After a start without the file, or one that was rolled back, the cluster would not try again. */
static void plan_forgetting(const struct service *service, struct plan *plan)
{
	const char *id = xml_get(service->present.balancer, "id");

	for (int i = 0; i < service->hosts.count; i++) {
		const struct service_host *host = &service->host[i];

		/*
		 * A running balancer keeps its history, or it would look stopped for a moment. A
		 * start without the file bans the host by its record, whatever the fail count is.
		 */
		if (!runs_balancer(service, host->name))
			plan_add_step(plan, plan->self,
				"crm_resource --quiet --cleanup --resource %s --node %s", id,
				host->name);
		else if (!host->text)
			plan_add_step(plan, plan->self,
				"crm_resource --quiet --cleanup --resource %s --node %s --operation start --interval 0",
				id, host->name);
	}
}

enum exit_code service_plan_copies(struct service *service, struct plan *plan)
{
	const char *certificate =
		service->settings.value[SERVICE_TLS] ? find_certificate(service) : NULL;
	struct plan_step **end = plan->end;
	struct service_additions additions;
	struct words peers = { 0 };
	enum exit_code code = EXIT_OK;
	const char *file, *source = NULL;

	for (int i = 0; i < service->hosts.count && code == EXIT_OK; i++)
		code = check_host(service, i);
	if (code == EXIT_OK)
		code = choose_additions(service, &additions, &source);
	if (code == EXIT_OK && service->settings.value[SERVICE_PEERS_PORT])
		code = service_find_peers(service, &peers);
	if (code == EXIT_OK && service->settings.value[SERVICE_TLS] && !certificate)
		code = cli_error(0,
			arena_printf("relevo change %s certificate=FILE", service->name),
			"no host has the certificate of '%s'", service->name);
	if (code == EXIT_OK && certificate)
		code = plan_certificate(service, plan, certificate);
	if (code != EXIT_OK)
		return code;
	file = service_haproxy_file(service, &peers, &additions);
	if (!certificate && check_unused_certificate(service, file) != EXIT_OK)
		return EXIT_REFUSED;
	note_source(service, &additions);
	plan_haproxy_check(service, plan, file, certificate, source);
	plan_file(service, plan, file);
	if (service->present.balancer &&
		(plan->end != end || !service_is_settled(&service->present))) {
		plan_reload(service, plan);
		service_insert_trial(service, end ? end : &plan->steps, file);
	}
	if (service->present.balancer)
		plan_forgetting(service, plan);
	return EXIT_OK;
}

/* The hosts that keep the service have got the additions of an intact file. */
static struct commands remove_file(
	struct service *service, const struct service_host *host, const struct words *guard)
{
	enum service_file_state state = host->file.state;

	if (state == SERVICE_FILE_ABSENT)
		return (struct commands){ 0 };
	if (state == SERVICE_FILE_FOREIGN || state == SERVICE_FILE_NEWER) {
		service_note(service, "%s on %s stays, because this relevo did not write it",
			service->path, host->name);
		return (struct commands){ 0 };
	}
	if (state == SERVICE_FILE_INTACT &&
		(service->settings.value[SERVICE_TO] ||
			service_additions_are_empty(&host->file.additions)))
		return shell_command("%p relevo_remove_marked %s %s", guard, service->path,
			arena_printf("# relevo service %s ", service->name));
	service_note(service, "your lines are kept on %s in %s.replaced%s", host->name,
		service->path, guard->count ? ", unless the file itself stays" : "");
	return shell_command(
		"%p relevo_rename_if_present %s %s.replaced", guard, service->path, service->path);
}

/* A host that a balancer leaves may share /etc/relevo with the hosts that keep it. */
void service_plan_cleanup(struct service *service, struct plan *plan)
{
	const char *const *value = service->settings.value;

	for (int i = 0; i < service->queried; i++) {
		const struct service_host *host = &service->host[i];
		bool stays = value[SERVICE_TO] && i < service->hosts.count;
		const struct words *guard =
			words_split(value[SERVICE_TO] && !stays ? "relevo_unless_shared" : "");
		struct commands run =
			stays ? (struct commands){ 0 } : remove_file(service, host, guard);

		if (!(stays && value[SERVICE_TLS]) &&
			is_own_certificate(service, host->certificate))
			shell_add(&run, "%p relevo_remove_certificates %s", guard,
				service->certificate_path);
		if (run.text) {
			struct plan_step *step = plan_add_commands(plan, host->name, run);

			step->no_rollback = step->shows_output = true;
		}
	}
}
