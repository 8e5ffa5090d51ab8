// SPDX-License-Identifier: GPL-2.0-or-later
/* backup_domain: the answers are described in helper_backup.c. */
#include "verbs/backup/backup_domain.h"

#include "base/file.h"
#include "base/helper.h"
#include "cli/common.h"
#include "cluster/session.h"
#include "guest/guest_identity.h"
#include "storage/backups/backup_files.h"

enum exit_code backup_identify_domain(
	const char *uri, const char *guest, bool *ret_is_running, const char **ret_uuid)
{
	const char *fields[] = { "look", uri, "", guest, NULL }, *tab;
	struct answer answer;
	int r = helper_ask("backup", fields, NULL, session_deadline(), &answer);
	bool is_running = r == 0 && strcmp(answer.text, "running") == 0;

	fields[0] = "identify";
	if (r == 0 && strcmp(answer.text, "absent") != 0)
		r = helper_ask("virt", fields, NULL, session_deadline(), &answer);
	if (r < 0)
		return cli_error(
			0, NULL, "cannot ask libvirt for guest '%s': %s", guest, answer.text);
	tab = strchr(answer.text, '\t');
	*ret_is_running = is_running && tab;
	*ret_uuid = tab ? arena_printf("%s", tab + 1) : "";
	return EXIT_OK;
}

/* Some guests take their name and address from the seed at each boot. */
static bool copy_seed(const char *guest, const char *item)
{
	const char *path = guest_seed_path(guest), *last = strrchr(item, ' ');
	size_t size = 0;
	auto_free char *seed = last && strcmp(last + 1, path) == 0
				       ? file_text(path, BACKUP_SEED_MAX, &size)
				       : NULL;

	return seed && file_write("./" BACKUP_SEED, seed, size, 0600) == 0;
}

struct words backup_list_items(const struct answer *answer, const char *key)
{
	char *rest = (char *)arena_printf("%s", answer->text), *item;
	struct words values = { 0 };

	while ((item = strsep(&rest, "\t")))
		if (strcmp(strsep(&item, "="), key) == 0 && item)
			words_add(&values, item);
	return values;
}

const char *backup_find_item(const struct answer *answer, const char *key)
{
	const struct words values = backup_list_items(answer, key);

	return values.count ? values.word[0] : NULL;
}

void backup_report_items(const char *guest, const struct answer *answer)
{
	const struct words shared = backup_list_items(answer, "shared");
	const struct words rest = backup_list_items(answer, "rest");

	for (int i = 0; i < shared.count; i++)
		cli_report(guest,
			"disk %s is shareable; if another guest writes to it, too, the copy is not consistent",
			shared.word[i]);
	for (int i = 0; i < rest.count; i++)
		if (!copy_seed(guest, rest.word[i]))
			cli_report(guest, "not in the backup: %s", rest.word[i]);
}
