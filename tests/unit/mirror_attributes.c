// SPDX-License-Identifier: GPL-2.0-or-later
/* mirror_attributes: which promotion scores are set, in which order, and how often. */
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include "private.h"
#include "tap.h"

#include "agents/mirror/mirror_attributes.h"
#include "agents/mirror/mirror_score.h"

#define NAME "mirror-unit"

static void write_file(const char *path, const char *text, mode_t mode)
{
	FILE *file = fopen(path, "we");

	ok(file && fputs(text, file) >= 0 && fclose(file) == 0 && chmod(path, mode) == 0,
		"'%s' is written", path);
}

/* Waits for all who tell; how many there were. */
static int wait_all(void)
{
	int count = 0;

	while (wait(NULL) > 0)
		count++;
	return count;
}

/* The calls since the last time, "begin" and "end" with the score between. */
static const char *calls(void)
{
	static char text[1024];
	FILE *file = fopen("/run/calls", "re");

	text[file ? fread(text, 1, sizeof(text) - 1, file) : 0] = '\0';
	if (file)
		fclose(file);
	unlink("/run/calls");
	return text;
}

static bool has_begun(void)
{
	for (int i = 0; i < 2000; i++, usleep(10000))
		if (access("/run/calls", F_OK) == 0)
			return true;
	return false;
}

static void test_race(void)
{
	write_file("/run/hold", "", 0600);
	mirror_set_score(NAME, 10, true);
	ok(has_begun(), "the first is told");
	mirror_set_score(NAME, 20, false);
	mirror_set_score(NAME, 30, true);
	usleep(300000); /* in which nobody should come between */
	unlink("/run/hold");
	same(wait_all(), 3, "three scores, while the first is slow");
	same_text(calls(), "begin 10\nend 10\nbegin 30\nend 30\n",
		"... one after the other, and of those that wait only the last");
}

static void test_change(void)
{
	mirror_set_score(NAME, 30, false);
	same(wait_all(), 0, "the same again is not told");
	mirror_set_score(NAME, 30, true);
	same(wait_all(), 1, "... unless it must be");
	same_text(calls(), "begin 30\nend 30\n", "... and then it is");
	mirror_set_score(NAME, 0, false);
	same(wait_all(), 1, "0 is told");
	same_text(calls(), "begin --delete\nend --delete\n", "... by removing the score");
}

static void test_failure(void)
{
	write_file("/run/fails", "", 0600);
	mirror_set_score(NAME, 40, false);
	same(wait_all(), 1, "a score that the cluster does not take");
	unlink("/run/fails");
	calls();
	mirror_set_score(NAME, 40, false);
	same(wait_all(), 1, "... is told again");
	same_text(calls(), "begin 40\nend 40\n", "... the next time");
}

/* As attrd_updater says it; "" as the score: it was removed. */
static void tell_rivals(const char *b, const char *c)
{
	char text[512];

	snprintf(text, sizeof(text),
		"#!/bin/sh\n"
		"[ \"$*\" = '--name master-r0 --query --all' ] || exit 64\n"
		"echo 'name=\"master-r0\" host=\"b\" value=\"%s\"'\n"
		"echo 'name=\"master-r0\" host=\"a\" value=\"10000\"'\n"
		"echo 'name=\"master-r0\" host=\"c\" value=\"%s\"'\n",
		b, c);
	write_file("/run/bin/attrd_updater", text, 0755);
}

static void test_stranded(void)
{
	static const struct mirror_scores scores = { 0, 10, 1000, 10000, MIRROR_SCORE, true };

	mirror_set_score(NAME, 10000, false);
	wait_all();
	calls();
	tell_rivals("", "");
	mirror_set_score_stranded(NAME, &scores, false);
	wait_all();
	same_text(calls(), "", "a primary that waits keeps its score, as no other node has one");
	mirror_set_score_stranded(NAME, &scores, true);
	wait_all();
	same_text(calls(), "begin 10000\nend 10000\n", "... and tells it again if it must");
	tell_rivals("10000", "");
	mirror_set_score_stranded(NAME, &scores, false);
	usleep(300000);
	same_text(calls(), "", "it waits while another node's score may be an old one");
	tell_rivals("", "1000");
	wait_all();
	same_text(calls(), "begin --delete\nend --delete\n", "... and yields to a new one");
	tell_rivals("", "10000");
	mirror_set_score_stranded(NAME, &scores, false);
	wait_all();
	same_text(calls(), "", "... for good");
	write_file("/run/bin/attrd_updater", "#!/bin/sh\nexit 105\n", 0755);
	mirror_set_score_stranded(NAME, &scores, false);
	wait_all();
	same_text(calls(), "begin 10000\nend 10000\n", "... unless that one is gone");
	mirror_set_score(NAME, 0, false);
	wait_all();
	same_text(calls(), "begin --delete\nend --delete\n", "a secondary has none at all");
}

static void test_lost_removal(void)
{
	static struct mirror mirror = { .resource = "r0" };

	write_file("/run/bin/attrd_updater",
		"#!/bin/sh\necho $3 >>/run/calls\n[ ! -e /run/fails ]\n", 0755);
	mirror_set_state(NAME, &mirror, "1 peer-lost");
	wait_all();
	write_file("/run/fails", "", 0600);
	mirror_set_state(NAME, &mirror, NULL);
	wait_all();
	unlink("/run/fails");
	for (int monitor = 0; monitor < 2; monitor++) {
		mirror_set_state(NAME, &mirror, NULL);
		wait_all();
	}
	same_text(calls(), "--update\n--delete\n--delete\n",
		"the removal of an attribute is repeated until it has succeeded");
}

int main(void)
{
	if (!private_folder("/run"))
		return skip_rest("no folder of its own");
	mkdir("/run/bin", 0755);
	write_file("/run/bin/crm_attribute",
		"#!/bin/sh\n"
		"for score; do case $score in\n" /* pacemaker 2.0 knows these */
		"--name | --lifetime | --update | --delete | [!-]* | -[0-9]*) ;;\n"
		"*) exit 64 ;;\n"
		"esac; done\n"
		"[ \"$1 $2 $3 $4\" = '--name master-r0 --lifetime reboot' ] || exit 64\n"
		"echo begin $score >>/run/calls\n"
		"while [ -e /run/hold ]; do sleep 0.01; done\n"
		"echo end $score >>/run/calls\n"
		"[ ! -e /run/fails ]\n",
		0755);
	setenv("PATH", "/run/bin:/usr/bin:/bin", 1);
	mirror_set_score(NAME, 10, true);
	same(wait_all(), 0, "without pacemaker nothing is told");
	setenv("OCF_RESKEY_crm_feature_set", "3.16.2", 1);
	setenv("OCF_RESOURCE_INSTANCE", "r0", 1);
	setenv("OCF_RESKEY_CRM_meta_on_node", "a", 1);
	test_race();
	test_change();
	test_failure();
	test_stranded();
	test_lost_removal();
	return done();
}
