// SPDX-License-Identifier: GPL-2.0-or-later
/* device_writer: each claimed device has a state file with the process. */
#include "device_writer.h"

#include <glob.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/sysmacros.h>
#include <syslog.h>
#include <unistd.h>

#include "base/background.h"
#include "base/log.h"

#define PREFIX    "writer-drbd"
#define NAME_SIZE 32

static const char *name_record(int minor, char ret[NAME_SIZE])
{
	snprintf(ret, NAME_SIZE, PREFIX "%d", minor);
	return ret;
}

void device_writer_claim(const char *path)
{
	char name[NAME_SIZE], text[PROCESS_TEXT_MAX];
	struct process self;
	struct state state;
	struct stat info;

	if (stat(path, &info) < 0 || !S_ISBLK(info.st_mode) || major(info.st_rdev) != DRBD_MAJOR ||
		process_look(getpid(), &self) < 0)
		return;
	state_load(&state, name_record((int)minor(info.st_rdev), name));
	state_set(&state, "process", process_format(&self, text));
	state_save(&state);
}

void device_writer_release(void)
{
	glob_t records = { 0 };

	glob(STATE_DIR "/" PREFIX "*", 0, NULL, &records);
	for (size_t i = 0; i < records.gl_pathc; i++) {
		const char *name = basename(records.gl_pathv[i]);
		struct process writer;
		struct state state;

		if (background_load(name, &state, &writer) == 0 && writer.pid == getpid())
			state_remove(name);
	}
	globfree(&records);
}

void device_writer_end(const struct drbd *drbd, const char *resource)
{
	for (int i = 0; i < drbd->volumes; i++) {
		struct process writer;
		char name[NAME_SIZE];
		struct state state;

		if (background_load(name_record(drbd->minors[i], name), &state, &writer) < 0 ||
			!process_alive(&writer))
			continue;
		log_line(LOG_WARNING,
			"ends the restore or rollback (process %d) that uses DRBD resource '%s'",
			(int)writer.pid, resource);
		process_signal(&writer, SIGKILL);
	}
}
