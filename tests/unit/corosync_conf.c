// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * corosync_conf: a ring that crm, pcs or the distribution has made is extended, and all else in its
 * file stays.
 */
#include <stdlib.h>
#include <string.h>

#include "cib/corosync_conf.h"
#include "tap.h"

/* As crmsh writes it, with an editor's ends of lines in one place. */
static const char crm[] = "# Please read the corosync.conf.5 manual page\n"
			  "totem {\n\tversion: 2\n\tcluster_name: hacluster\n\ttoken: 5000\r\n"
			  "\tinterface {\n\t\tlinknumber: 0\n\t}\n}\n"
			  "quorum {\n\t# votes { here }\n\tprovider: corosync_votequorum\n"
			  "\texpected_votes: 1\n\ttwo_node: 0\n}\n"
			  "nodelist {\n\tnode {\n\t\tring0_addr: 192.0.2.1\n\t\tname: kvm1\n"
			  "\t\tnodeid: 1\n\t}\n}\n";

static const struct corosync_node second = {
	.name = "kvm2", .number = 2, .address = { "192.0.2.2" }, .links = 1
};

static void test_reads(void)
{
	struct corosync_node hosts[4];
	char value[256];

	same(corosync_conf_hosts(crm, hosts, 4), 1, "the hosts are counted");
	same_text(hosts[0].name, "kvm1", "a host has its name");
	same_text(hosts[0].address[0], "192.0.2.1", "and its address");
	ok(corosync_conf_lists(crm, "192.0.2.1"), "a node is found by its address");
	ok(!corosync_conf_lists(crm, "192.0.2.") && !corosync_conf_lists("", "192.0.2.1"),
		"but not by a part of it, nor in an empty file");
	ok(corosync_conf_get(crm, "totem.token", value), "a key is found by its path");
	same_text(value, "5000", "and its value is read without a carriage return");
	ok(!corosync_conf_get(crm, "totem.linknumber", value),
		"a key of a section inside is not one of the section around it");
}

static void test_extends(void)
{
	struct corosync_node hosts[4];
	char value[256];
	char *text = corosync_conf_finish(corosync_conf_add(strdup(crm), &second));

	same(corosync_conf_hosts(text, hosts, 4), 2, "a host is added");
	same_text(hosts[1].name, "kvm2", "behind the others");
	ok(corosync_conf_get(text, "quorum.two_node", value) && strcmp(value, "1") == 0,
		"two hosts alone have two_node");
	ok(!corosync_conf_get(text, "quorum.expected_votes", value), "votes are counted anew");
	ok(strstr(text, "# votes { here }\n") && strstr(text, "token: 5000\r\n"),
		"what others wrote stays");
	text = corosync_conf_set(text, "quorum.device.model", "net");
	text = corosync_conf_set(text, "quorum.device.net.host", "192.0.2.3");
	text = corosync_conf_set(text, "quorum.device.net.host", "192.0.2.4");
	text = corosync_conf_finish(text);
	ok(strstr(text,
		   "\tdevice {\n\t\tmodel: net\n\t\tnet {\n\t\t\thost: 192.0.2.4\n\t\t}\n\t}\n}"),
		"sections are made, and a value is replaced");
	ok(!corosync_conf_get(text, "quorum.two_node", value), "a third vote ends two_node");
	text = corosync_conf_finish(
		corosync_conf_remove(corosync_conf_cut(text, "quorum.device"), "kvm2"));
	same(corosync_conf_hosts(text, hosts, 4), 1, "a host is taken out");
	ok(strstr(text, "name: kvm1") && !strstr(text, "device"), "and nothing else but the vote");
	free(text);
}

static void test_versions(void)
{
	char *text = corosync_conf_finish(strdup("totem {\n    config_version: 9\n}\n"));
	char value[256];

	ok(corosync_conf_get(text, "totem.config_version", value) && strcmp(value, "10") == 0,
		"a file that counts its versions has a new one");
	free(text);
}

int main(void)
{
	test_reads();
	test_extends();
	test_versions();
	return done();
}
