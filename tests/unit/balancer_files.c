// SPDX-License-Identifier: GPL-2.0-or-later
/* balancer_files: the paths in a parameter, and in which order HAProxy must read its files. */
#include <limits.h>
#include <sys/stat.h>
#include <unistd.h>

#include "agents/balancer/balancer_config.h"
#include "base/cleanup.h"
#include "tap.h"

static char folder[] = "/tmp/relevo-files-XXXXXX";

static char *join(const struct balancer_files *files, char text[512])
{
	text[0] = '\0';
	for (int i = 0; files->paths[i]; i++)
		snprintf(text + strlen(text), 512 - strlen(text), "<%s>", files->paths[i]);
	return text;
}

static void splitting(void)
{
	static const struct {
		const char *config, *paths;
	} rows[] = {
		{ "/etc/a.cfg", "</etc/a.cfg>" },
		{ "/etc/a.cfg /etc/conf.d", "</etc/a.cfg></etc/conf.d>" },
		{ "/a \t /b  /c ", "</a></b></c>" },
		{ "/srv/my sites/a.cfg /b", "</srv/my sites/a.cfg></b>" },
		{ "", "" },
	};
	struct balancer_files files;
	char text[512], many[PATH_MAX] = "";

	for (size_t i = 0; i < ARRAY_SIZE(rows); i++) {
		balancer_files_split(rows[i].config, &files);
		same_text(join(&files, text), rows[i].paths, rows[i].config);
	}
	for (int i = 0; i < PATH_MAX - 1; i++)
		many[i] = i % 2 ? ' ' : '/';
	balancer_files_split(many, &files);
	same(files.count, PATH_MAX / 2, "as many paths as the parameter can hold");
}

/* Writes a file into the folder and returns its path. */
static const char *write_file(const char *name, const char *text, char path[128])
{
	FILE *file;

	snprintf(path, 128, "%s/%s", folder, name);
	file = fopen(path, "w");
	if (file) {
		fputs(text, file);
		fclose(file);
	}
	return path;
}

static void finding(void)
{
	char path[128], config[256], text[512], wanted[256], odd[128];
	struct balancer_files files;

	write_file("odd", "", path);
	snprintf(odd, sizeof(odd), "%s/a ", folder);
	mkdir(odd, 0700);
	write_file("a /b", "", path);
	balancer_files_find(path, &files);
	snprintf(wanted, sizeof(wanted), "<%s>", path);
	same_text(join(&files, text), wanted, "a file whose path looks like two is one");
	unlink(path);
	rmdir(odd);
	snprintf(config, sizeof(config), "%s/odd %s", folder, folder);
	balancer_files_find(config, &files);
	same(files.count, 2, "two that are there are two");
	snprintf(path, sizeof(path), "%s/odd", folder);
	unlink(path);
}

static void comparing(void)
{
	char path[128], config[256], other[256];

	write_file("a.cfg", "", path);
	snprintf(config, sizeof(config), "%s %s", path, folder);
	snprintf(other, sizeof(other), "%s/./a.cfg  %s/", folder, folder);
	ok(balancer_files_same(config, other), "other paths of the same files");
	ok(!balancer_files_same(config, path), "one file less");
	snprintf(other, sizeof(other), "%s %s", folder, path);
	ok(!balancer_files_same(config, other), "another order");
	ok(balancer_files_same("/nonexistent", "/nonexistent"), "a file that is gone is itself");
	ok(!balancer_files_same("/nonexistent", path), "... and no other");
	ok(!balancer_files_none(folder), "a folder with a file, if an empty one");
	unlink(path);
	ok(balancer_files_none(folder), "a folder without one");
	ok(!balancer_files_none("/nonexistent"), "no folder");
}

static void order(void)
{
	static const struct {
		const char *config, *more, *what;
		bool first;
	} rows[] = {
		{ "defaults\n", "listen a\n", "what uses the defaults comes after them", false },
		{ "listen a\n", "  defaults http # x\r\n", "... also the configuration", true },
		{ "defaults\n", "defaults\nlisten a\n", "both have their own", false },
		{ "defaults\n", "global\r\n\tnbthread 2\n", "global comes first", true },
		{ "global\n", "#defaults\ndefaultsx\nlisten a\n", "neither has defaults", false },
	};
	char config[128], more[128];

	for (size_t i = 0; i < ARRAY_SIZE(rows); i++) {
		const char *words[] = { "-L", "me", "-f", write_file("b", rows[i].more, more),
			NULL };
		struct balancer_files files = {
			.paths = { write_file("a", rows[i].config, config) }, .count = 1
		};

		same(balancer_files_words_first(&files, words), rows[i].first, rows[i].what);
		unlink(config);
		unlink(more);
	}
}

int main(void)
{
	splitting();
	ok(mkdtemp(folder) != NULL, "a folder");
	finding();
	comparing();
	order();
	rmdir(folder);
	return done();
}
