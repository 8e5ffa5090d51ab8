// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * fence_pill: fences a node by a message in its mailbox on shared disks, a poison pill, which the
 * sbd daemon of that node reads. Nothing on the disk says whether the pill was read. But once it
 * has been on most of the disks for msgwait, the node is off: its sbd has read the pill, or its
 * watchdog has reset it because it could not read the disks. An sbd that heeds pacemaker does not
 * let the watchdog do that while its cluster is well: then the cluster must have lost the node,
 * too.
 */
#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <strings.h>
#include <unistd.h>

#include "base/value.h"
#include "cib/pacemaker.h"
#include "drbd/promote_check.h"
#include "fence_pill/pill.h"
#include "fencing/fencing.h"
#include "fencing/sbd_config.h"

#define DISK_TIME 20000 /* ms */

/* How pacemaker says of a node that its corosync or its controller is gone; else 'true', 'online'
 * or, since pacemaker 2.1.7, since when. */
#define ALIVE                                                                                      \
	"[@in_ccm and @in_ccm!='false' and @in_ccm!='0'][@crmd and @crmd!='offline' and @crmd!='0']"

enum method { CYCLE, ONOFF };

/* Whether a node lives in the cluster of this host. */
enum cluster_member {
	MEMBER_UNKNOWN, /* pacemaker does not run here, does not answer or does not know the node */
	MEMBER_ONLINE,
	MEMBER_GONE, /* it has left the ring, or pacemaker does not run there */
};

static struct {
	const char *paths;
	int method;
	bool crashdump;
	bool heeds_pacemaker; /* the nodes' sbd does, by the configuration of this one */
	char text[VALUE_MAX + 1];
	struct pill_devices devices;
} disks;

/* What this process knows of a plug; instants, 0: never. */
struct plug {
	const char *name;
	long long delivered; /* when this process put its pill on most disks */
	long long seen;      /* when it first saw a pill, whoever sent it */
	char from[PILL_DEVICES][SBD_NAME_MAX + 1]; /* who sent the pill on each disk */
};

static const char *const methods[] = { "cycle", "onoff", NULL };

static const struct param params[] = {
	{
		.name = "devices",
		.letter = 'd',
		.str = &disks.paths,
		.summary = "One to three SBD disks, separated by commas.",
		.text = "The default is SBD_DEVICE of sbd's own configuration.",
	},
	{
		.name = "method",
		.letter = 'm',
		.choice = &disks.method,
		.choices = methods,
		.fallback = "cycle",
		.scope = FENCING_MINOR,
		.summary =
			"How to reboot a node: with cycle it resets itself; with onoff it powers "
			"itself off, and its slot is cleared.",
	},
	{
		.name = "crashdump",
		.flag = &disks.crashdump,
		.fallback = "false",
		.scope = FENCING_MINOR,
		.summary = "Have the node write a crash dump when it reboots by cycle.",
	},
	{
		.name = "power_timeout",
		.letter = 'g',
		.ms = &fencing_settings.power_timeout,
		.max = 3600000,
		.fallback = "30",
		.scope = FENCING_MINOR,
		.summary = "How long it may take until the node is proven to be off.",
		.text = "It must be longer than msgwait of the disks. When Pacemaker's fencer "
			"calls, the fencer's own timeout counts instead.",
	},
	FENCING_UNUSED("sbd_path",
		"Accepted for fence_sbd configurations, without effect: the sbd tool is not used."),
	{ 0 },
};

static struct plug *find_plug(const char *name)
{
	static struct plug plugs[FENCING_PLUGS];
	int i = 0;

	while (i < FENCING_PLUGS - 1 && plugs[i].name && strcmp(plugs[i].name, name) != 0)
		i++;
	plugs[i].name = name;
	return &plugs[i];
}

/* Appends what is wrong with the disks. */
static void add_problems(struct fence_answer *answer)
{
	size_t used = strlen(answer->text);
	char problems[384];

	pill_problems(&disks.devices, problems, sizeof(problems));
	if (*problems)
		snprintf(answer->text + used, sizeof(answer->text) - used, "%s%s", used ? "; " : "",
			problems);
}

/* Each disk has only a part of the time, so that one that hangs does not hold up the others. */
static void order_disks(const struct pill_order *order, const struct deadline *deadline)
{
	const struct deadline own = deadline_slice(deadline, DISK_TIME);

	pill_ask(&disks.devices, order, disks.devices.count > 1 ? &own : deadline);
}

/* Reads what the disks show for a node. 0, -ENOENT if it has no slot on most of them, or -EIO. */
static int read_disks(const char *name, const struct deadline *deadline, struct pill_tally *ret,
	struct fence_answer *answer)
{
	const struct pill_order order = { .verb = PILL_LOOK };
	enum pill_majority result;

	order_disks(&order, deadline);
	result = pill_count(&disks.devices, name, ret);
	if (result == PILL_COUNTED)
		return 0;
	answer->text[0] = '\0';
	if (result == PILL_FEW_SLOTS)
		snprintf(answer->text, sizeof(answer->text),
			"'%s' has no slot on a majority of the disks (list names those that have one)",
			name);
	else if (result == PILL_TIMES_DIFFER)
		snprintf(answer->text, sizeof(answer->text), "the disks have different timeouts");
	add_problems(answer);
	return result == PILL_FEW_SLOTS ? -ENOENT : -EIO;
}

/*
 * True if most disks still have the pill that they had the last time, by its sender. A new one may
 * have come after a time without any.
 */
static bool has_same_pill(struct plug *plug)
{
	int same = 0;

	for (int i = 0; i < disks.devices.count; i++) {
		const struct pill_view *view = &disks.devices.views[i];
		int slot = view->error ? -1 : sbd_find(&view->disk, plug->name);

		if (slot < 0 || !sbd_message_kills(view->disk.slots[slot].message))
			continue;
		same += strcmp(plug->from[i], view->disk.slots[slot].from) == 0;
		memcpy(plug->from[i], view->disk.slots[slot].from, sizeof(plug->from[i]));
	}
	return pill_most(&disks.devices, same);
}

/* Whether the configuration has a state of this node that is so: 1 or 0; -1: it cannot be read. */
static int has_state(const char *name, const char *so, const struct deadline *deadline)
{
	char expression[256];
	const char *argv[] = { PACEMAKER_CIB, "--xpath", expression, NULL };
	struct pacemaker_call call = { .argv = argv };
	int r;

	snprintf(expression, sizeof(expression), "//node_state[@uname='%s']%s", name, so);
	r = pacemaker_run(&call, deadline, NULL);
	return r == PACEMAKER_DONE ? 1 : r == PACEMAKER_NO_SUCH ? 0 : -1;
}

/* Asks pacemaker's configuration on this host about the node of this name. */
static enum cluster_member find_member(const char *name, const struct deadline *deadline)
{
	if (strchr(name, '\'') || has_state(name, "", deadline) != 1)
		return MEMBER_UNKNOWN;
	switch (has_state(name, ALIVE, deadline)) {
	case 1:
		return MEMBER_ONLINE;
	case 0:
		return MEMBER_GONE;
	default:
		return MEMBER_UNKNOWN;
	}
}

/*
 * True if nothing can have kept the node alive without its disks. The fencer acts for a cluster
 * that is well; a person may type this anywhere, so that the cluster here must be quorate and know
 * it.
 */
static bool has_left(const char *name, const struct deadline *deadline, struct fence_answer *answer)
{
	bool by_fencer = fencing_by_fencer();
	enum cluster_member member;
	size_t used = strlen(answer->text);

	if (!disks.heeds_pacemaker)
		return true;
	if (by_fencer && fencing_settings.nodename)
		name = fencing_settings.nodename; /* pcmk_host_map may call its mailbox otherwise */
	member = find_member(name, deadline);
	if (by_fencer ? member != MEMBER_ONLINE
		      : member == MEMBER_GONE && mirror_quorum(NULL, deadline) == 1)
		return true;
	snprintf(answer->text + used, sizeof(answer->text) - used,
		"; but its sbd may follow Pacemaker instead of the disks (SBD_PACEMAKER), and %s",
		member == MEMBER_ONLINE
			? "the node is online in the cluster"
			: "no quorate partition here confirms that it has left: check it yourself");
	return false;
}

/* The state of a node by the pill that this process has delivered. */
static int judge_pill(const struct plug *plug, const struct pill_tally *tally,
	const struct deadline *deadline, struct fence_answer *answer)
{
	long long past = deadline_now() - plug->delivered;

	if (!pill_most(&disks.devices, tally->kill)) {
		snprintf(answer->text, sizeof(answer->text),
			"the pill of '%s' was removed from its slot after %lld s, before it counted as read (%ld s): by an administrator, or by an sbd that started (set SBD_DELAY_START=yes on that node)",
			plug->name, past / 1000, tally->wait / 1000);
		return FENCE_UNDONE;
	}
	snprintf(answer->text, sizeof(answer->text),
		"the pill of '%s' has been on %d of %d disks for %lld s, and counts as read after %ld s",
		plug->name, tally->kill, disks.devices.count, past / 1000, tally->wait / 1000);
	return past >= tally->wait && has_left(plug->name, deadline, answer) ? FENCE_OFF
									     : FENCE_PENDING;
}

/* The disks as one text. */
static void write_paths(char *text, size_t size, const char *between)
{
	size_t used = 0;

	for (int i = 0; i < disks.devices.count && used < size; i++)
		used += (size_t)snprintf(
			text + used, size - used, "%s%s", i ? between : "", disks.devices.paths[i]);
}

/* sbd leaves this message where it is until it starts again. */
static int refuse_ended(const char *name, struct fence_answer *answer)
{
	char paths[256];

	write_paths(paths, sizeof(paths), ",");
	snprintf(answer->text, sizeof(answer->text),
		"the sbd of '%s' was told to exit, and reads no pill until it is started again; if you see that the node is off, run 'fence_pill -d %s message %s clear'",
		name, paths, name);
	return -EOPNOTSUPP;
}

static int state(const char *name, const struct deadline *deadline, struct fence_answer *answer)
{
	struct plug *plug = find_plug(name);
	struct pill_tally tally;
	int r = read_disks(name, deadline, &tally, answer);

	if (r < 0)
		return r;
	if (plug->delivered && pill_most(&disks.devices, tally.kill) && !has_same_pill(plug))
		plug->delivered = deadline_now();
	if (plug->delivered)
		return judge_pill(plug, &tally, deadline, answer);
	if (!tally.kill)
		plug->seen = 0;
	else if (!plug->seen)
		plug->seen = deadline_now();
	if (tally.exit)
		return refuse_ended(name, answer);
	if (!tally.kill && pill_most(&disks.devices, tally.clear)) {
		snprintf(answer->text, sizeof(answer->text),
			"the slot of '%s' is clear on %d of %d disks", name, tally.clear,
			disks.devices.count);
		return FENCE_ON;
	}
	snprintf(answer->text, sizeof(answer->text),
		"there is a message in the slot of '%s', and it is not known since when, or whether it was read",
		name);
	return FENCE_PENDING;
}

static enum sbd_message choose_pill(void)
{
	if (strcasecmp(fencing_settings.action, "reboot") != 0 || disks.method == ONOFF)
		return SBD_OFF;
	return disks.crashdump ? SBD_CRASHDUMP : SBD_RESET;
}

/* Writes a message into the mailbox of a node. 0 if most of the disks read back the same. */
static int write_message(const char *name, enum sbd_message message,
	const struct deadline *deadline, struct fence_answer *answer)
{
	char host[SBD_NAME_MAX + 1] = "";
	const struct pill_order order = {
		.verb = PILL_SEND, .name = name, .from = host, .message = message
	};
	int done;

	gethostname(host, sizeof(host) - 1);
	order_disks(&order, deadline);
	done = pill_readable(&disks.devices);
	if (pill_most(&disks.devices, done))
		return 0;
	snprintf(answer->text, sizeof(answer->text), "'%s' for '%s' is on %d of %d disks only",
		sbd_message_word(message), name, done, disks.devices.count);
	add_problems(answer);
	return -EIO;
}

/* Empties the mailbox, but not before a pill in it counts as read, whoever sent it. */
static int set_on(const char *name, const struct deadline *deadline, struct fence_answer *answer)
{
	struct plug *plug = find_plug(name);
	struct pill_tally tally;
	int r = read_disks(name, deadline, &tally, answer);

	if (r < 0)
		return r;
	if (tally.kill && !plug->seen)
		plug->seen = deadline_now();
	if (tally.kill && deadline_now() - plug->seen < tally.wait) {
		snprintf(answer->text, sizeof(answer->text),
			"there is a pill for '%s', which stays until it counts as read (%ld s)",
			name, tally.wait / 1000);
		return -EAGAIN;
	}
	r = write_message(name, SBD_CLEAR, deadline, answer);
	if (r == 0)
		plug->delivered = plug->seen = 0;
	return r;
}

static int set(
	const char *name, bool on, const struct deadline *deadline, struct fence_answer *answer)
{
	struct plug *plug = find_plug(name);
	int r;

	if (on)
		return set_on(name, deadline, answer);
	r = write_message(name, choose_pill(), deadline, answer);
	if (r == 0) {
		has_same_pill(plug); /* notes the senders */
		plug->delivered = plug->seen = deadline_now();
	}
	return r;
}

/* After a reset the node boots, and its sbd empties the mailbox. */
static bool comes_back(void)
{
	return disks.method == CYCLE;
}

/* True for a name that pacemaker can read from a list. */
static bool is_plain(const char *name)
{
	return *name &&
	       name[strspn(name,
		       "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-_.:")] ==
		       '\0';
}

/* Lists the nodes with a slot on this disk that are not on one of those `before` it. */
static void list_disk(fence_each *each, void *data, const struct sbd_disk *disk, int before)
{
	for (unsigned i = 0; i < disk->header.slots; i++) {
		const struct sbd_slot *slot = &disk->slots[i];
		struct pill_tally tally;
		bool known = !slot->used || !is_plain(slot->name) ||
			     sbd_find(disk, slot->name) != (int)i;

		for (int j = 0; j < before; j++)
			known = known ||
				(!disks.devices.views[j].error &&
					sbd_find(&disks.devices.views[j].disk, slot->name) >= 0);
		if (known || pill_count(&disks.devices, slot->name, &tally) != PILL_COUNTED)
			continue;
		each(slot->name, "",
			!tally.kill && pill_most(&disks.devices, tally.clear) ? FENCE_ON : 0, data);
	}
}

static int list(
	fence_each *each, void *data, const struct deadline *deadline, struct fence_answer *answer)
{
	struct pill_tally tally;
	int r = read_disks("", deadline, &tally, answer);

	if (r < 0 && r != -ENOENT)
		return r;
	for (int i = 0; i < disks.devices.count; i++)
		if (!disks.devices.views[i].error)
			list_disk(each, data, &disks.devices.views[i].disk, i);
	answer->text[0] = '\0';
	add_problems(answer);
	if (answer->text[0])
		fprintf(stderr, "fence_pill: a majority of the disks is usable, but %s\n",
			answer->text);
	return 0;
}

static void check(struct param_fault *fault)
{
	const char *paths = disks.paths, *problem;

	if (!paths)
		paths = sbd_config_devices(disks.text, sizeof(disks.text));
	else
		snprintf(disks.text, sizeof(disks.text), "%s", paths);
	if (!paths && sbd_config_marked()) {
		param_blame(fault, fencing_row("devices"), NULL,
			"is missing, and systemd gives sbd nothing of the first line of '%s', which begins "
			"with a byte-order mark",
			sbd_config_marked());
		return;
	}
	if (!paths) {
		param_blame(fault, fencing_row("devices"), NULL,
			"is missing, and sbd's configuration has none");
		return;
	}
	disks.heeds_pacemaker = sbd_config_heeds_pacemaker();
	problem = pill_parse(&disks.devices, disks.text);
	if (problem)
		param_blame(fault, fencing_row("devices"), NULL, "has %s", problem);
}

static void describe(char *words, size_t size)
{
	size_t used = (size_t)snprintf(words, size, "SBD's slots on ");

	write_paths(words + used, size - used, ", ");
}

static const struct fence_agent agent = {
	.name = "fence_pill",
	.summary = "Fences a node by a poison pill on shared disks, which its sbd daemon reads.",
	.text = "fence_pill writes a message, the poison pill, into the node's slot on one to "
		"three SBD disks. The node's sbd daemon reads the pill and resets the node. If "
		"sbd cannot read the disks, the watchdog resets the node. A node counts as off "
		"once the pill has been on a majority of the disks for msgwait and, unless sbd is "
		"configured with SBD_PACEMAKER=no, the node has left the cluster. A pill that was "
		"removed earlier, or was sent by another process, proves nothing. fence_pill "
		"accepts the parameters of fence_sbd, and does not run sbd. It also replaces the "
		"sbd tool: the commands create, list, dump, allocate NODE and message NODE "
		"MESSAGE work on the disks given with -d, and create -f overwrites existing "
		"contents.",
	.example = "devices=/dev/disk/by-id/x",
	.params = params,
	.state = state,
	.set = set,
	.comes_back = comes_back,
	.list = list,
	.check = check,
	.describe = describe,
};

int main(int argc, char **argv)
{
	if (pill_verbs_wanted(argc, argv))
		return pill_verbs_main(argc, argv);
	return fencing_main(&agent, argc, argv);
}
