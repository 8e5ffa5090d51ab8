// SPDX-License-Identifier: GPL-2.0-or-later
/* domain_size: a guest's size as libvirt and people write it, and what a change of it leaves alone.
 */
#include <errno.h>

#include "base/cleanup.h"
#include "libvirt/virt_xml.h"
#include "tap.h"

static void is(const char *xml, long long cpus, long long memory, const char *what)
{
	struct domain_size size = { 0 };

	same(domain_size_parse(xml, strlen(xml), &size), 0, what);
	same(size.cpus, cpus, "... its CPUs");
	same(size.memory, memory, "... its memory");
}

static void is_not(const char *xml, int wanted, const char *what)
{
	struct domain_size size = { 7, 7 };

	same(domain_size_parse(xml, strlen(xml), &size), wanted, what);
	ok(size.cpus == 7 && size.memory == 7, "... and leaves what was there");
}

static void test_parse(void)
{
	is("<domain><memory unit='KiB'>524288</memory><vcpu placement='static'>2</vcpu></domain>",
		2, 512, "a domain");
	is("<domstatus state='running'><vcpus><vcpu id='0'/></vcpus><domain><metadata><x:memory "
	   "xmlns:x='u'>1</x:memory></metadata><memory unit='KiB'>16384</memory>"
	   "<currentMemory unit='KiB'>1024</currentMemory><vcpu current='1'>4</vcpu>"
	   "</domain></domstatus>",
		1, 16, "libvirt's status of one");
	is("<domain><memory>2047</memory></domain>", 1, 1, "one with neither a unit nor CPUs");
	is("<domain><memory unit='b'>1048576</memory></domain>", 1, 1, "bytes");
	is("<domain><memory unit='k'> 1024 </memory></domain>", 1, 1, "k");
	is("<domain><memory unit='KB'>2000</memory></domain>", 1, 1, "KB");
	is("<domain><memory unit='MiB'>3</memory></domain>", 1, 3, "MiB");
	is("<domain><memory unit='MB'>3</memory></domain>", 1, 2, "MB");
	is("<domain><memory unit='G'>2</memory></domain>", 1, 2048, "G");
	is("<domain><memory unit='TiB'>1</memory></domain>", 1, 1048576, "TiB");
	is_not("", -EBADMSG, "nothing is none");
	is_not("<domain>", -EBADMSG, "nor is half of one");
	is_not("<domstatus/>", -EBADMSG, "nor a status of nobody");
	is_not("<network><memory>1</memory></network>", -EBADMSG, "nor what is no domain");
	is_not("<domain><vcpu>2</vcpu></domain>", -EINVAL, "one without memory");
	is_not("<domain><memory>many</memory></domain>", -EINVAL, "memory that is no number");
	is_not("<domain><memory>-1</memory></domain>", -EINVAL, "a negative one");
	is_not("<domain><memory>1 2</memory></domain>", -EINVAL, "two");
	is_not("<domain><memory unit='PiB'>1</memory></domain>", -EINVAL, "an unknown unit");
	is_not("<domain><memory unit='ki'>1</memory></domain>", -EINVAL, "half a unit");
	is_not("<domain><memory unit=''>1</memory></domain>", -EINVAL, "no unit");
	is_not("<domain><memory unit='TiB'>9223372036854775807</memory></domain>", -EINVAL,
		"more than there can be");
	is_not("<domain><memory>1</memory><vcpu>0</vcpu></domain>", -EINVAL, "no CPU");
	is_not("<domain><memory>1</memory><vcpu current='x'>1</vcpu></domain>", -EINVAL,
		"CPUs that are no number");
}

#define DOMAIN(inner) "<domain type='kvm'><name>vm</name>" inner "</domain>"
#define BALLOON       "<devices><memballoon model='virtio'/></devices>"
#define NONE          "<devices><memballoon model='none'/></devices>"
#define CELLS(a, b)                                                                                \
	"<cpu><numa><cell id='0' cpus='0' memory='" a "' unit='MiB'/><cell id='1' cpus='1' "       \
	"memory='" b "' unit='MiB'/></numa></cpu>"

static const struct {
	const char *xml;
	long long kib;
	long vcpus;
	const char *has[4], *has_not; /* NULL in has[0]: it is refused, with has_not in the words */
} rows[] = {
	/* Less than its memory: the balloon takes the rest. */
	{ DOMAIN("<memory>98304</memory>" BALLOON), 65536, 0,
		{ "<memory>98304</memory>", "<currentMemory unit=\"KiB\">65536</currentMemory>" },
		"vcpu" },
	{ DOMAIN("<memory unit='MiB'>96</memory>"
		 "<currentMemory unit='MiB'>80</currentMemory>"),
		65536, 0,
		{ "<memory unit=\"MiB\">96</memory>",
			"<currentMemory unit=\"KiB\">65536</currentMemory>" },
		"80" },
	{ DOMAIN("<memory unit='GiB'>\n 1 \n</memory>"), 1048576, 0,
		{ "<memory unit=\"GiB\">", "<currentMemory unit=\"KiB\">1048576<" }, "vcpu" },
	{ DOMAIN("<memory unit='b'>1073741824</memory>"), 1048576, 0,
		{ "<memory unit=\"b\">1073741824<", "<currentMemory unit=\"KiB\">1048576<" },
		"vcpu" },
	/* No balloon: it is all the memory it has. */
	{ DOMAIN("<memory unit='MiB'>96</memory>" NONE), 65536, 0,
		{ "<memory unit=\"KiB\">65536<", "<currentMemory unit=\"KiB\">65536<" }, "96" },
	/* More than its memory. */
	{ DOMAIN("<memory unit='MiB'>96</memory>" BALLOON), 131072, 0,
		{ "<memory unit=\"KiB\">131072<", "<currentMemory unit=\"KiB\">131072<" }, "96" },
	{ DOMAIN("<memory unit='MiB'>96</memory>" CELLS("64", "32")), 131072, 0,
		{ "<memory unit=\"KiB\">131072<", "memory=\"98304\" unit=\"KiB\"",
			"memory=\"32\" unit=\"MiB\"" },
		"memory=\"64\"" },
	{ DOMAIN("<memory unit='MiB'>96</memory>" NONE CELLS("16", "80")), 65536, 0, { NULL },
		"NUMA" },
	{ DOMAIN("<vcpu>1</vcpu>"), 65536, 0, { NULL }, "<memory> is missing" },
	{ DOMAIN("<memory>much</memory>"), 65536, 0, { NULL }, "not a size" },
	{ DOMAIN("<memory unit='x'>1</memory>"), 65536, 0, { NULL }, "not a size" },
	{ DOMAIN("<memory>-5</memory>"), 65536, 0, { NULL }, "not a size" },
	{ DOMAIN("<memory unit='TiB'>9999999999999</memory>"), 65536, 0, { NULL }, "not a size" },
	/* vCPUs: the number it had is the most it can have. */
	{ DOMAIN("<vcpu>4</vcpu>"), 0, 2,
		{ "<vcpu current=\"2\">4</vcpu>",
			"<vcpu id=\"0\" enabled=\"yes\" hotpluggable=\"no\"/>",
			"<vcpu id=\"1\" enabled=\"yes\" hotpluggable=\"yes\"/>",
			"<vcpu id=\"3\" enabled=\"no\" hotpluggable=\"yes\"/>" },
		"emory" },
	{ DOMAIN("<vcpu placement='static' current='1' cpuset='0-3'>2</vcpu>"
		 "<vcpus><vcpu id='0' enabled='yes' order='1'/></vcpus>"),
		0, 2, { "<vcpu placement=\"static\" current=\"2\" cpuset=\"0-3\">2</vcpu>" },
		"order" },
	{ DOMAIN("<vcpu>2</vcpu><cpu><topology sockets='1' dies='1' cores='1' threads='2'/></cpu>"),
		0, 5,
		{ "<vcpu current=\"5\">6</vcpu>",
			"sockets=\"1\" dies=\"1\" cores=\"3\" threads=\"2\"" },
		"<vcpu id=\"6\"" },
	{ DOMAIN("<vcpu>4</vcpu><cpu><topology sockets='1' cores='4' threads='1'/></cpu>"), 0, 2,
		{ "<vcpu current=\"2\">4</vcpu>", "cores=\"4\"" }, "cores=\"2\"" },
	{ DOMAIN("<vcpu current='1'>2</vcpu>"), 0, 8, { "<vcpu current=\"8\">8</vcpu>" }, ">2<" },
	{ DOMAIN(""), 0, 3, { "<vcpu current=\"3\">3</vcpu>" }, "emory" },
	{ "<domain type='xen'><name>vm</name><vcpu>4</vcpu></domain>", 0, 2,
		{ "<vcpu current=\"2\">4</vcpu>" }, "vcpus" },
	{ DOMAIN("<vcpu>two</vcpu>"), 0, 2, { NULL }, "<vcpu> is not a number" },
	{ DOMAIN("<vcpu>0</vcpu>"), 0, 2, { NULL }, "<vcpu> is not a number" },
	{ DOMAIN("<vcpu>99999999</vcpu>"), 0, 2, { NULL }, "<vcpu> is not a number" },
	/* Both; and XML that is no domain. */
	{ DOMAIN("<memory>98304</memory><vcpu>2</vcpu>"), 65536, 1,
		{ "<vcpu current=\"1\">2</vcpu>", "<currentMemory unit=\"KiB\">65536<" }, "order" },
	{ "", 65536, 1, { NULL }, "empty" },
	{ "<network><name>vm</name></network>", 65536, 1, { NULL }, "<domain>" },
};

static void test_change(void)
{
	for (size_t i = 0; i < ARRAY_SIZE(rows); i++) {
		auto_free char *changed = NULL;
		const char *why = NULL;
		int r = domain_size_change(rows[i].xml, strlen(rows[i].xml), rows[i].kib,
			rows[i].vcpus, &changed, &why);

		printf("# row %zu: %s\n", i, changed ? changed : why);
		if (!rows[i].has[0]) {
			ok((r == -EINVAL || r == -EBADMSG) && !changed &&
					strstr(why, rows[i].has_not),
				"refused, %s", why ? why : "without words");
			continue;
		}
		same(r, 0, "changed");
		for (int j = 0; j < 4 && rows[i].has[j]; j++)
			ok(changed && strstr(changed, rows[i].has[j]), "has %s", rows[i].has[j]);
		ok(changed && !strstr(changed, rows[i].has_not), "has no %s", rows[i].has_not);
	}
}

static void test_limit(void)
{
	static const struct {
		const char *xml;
		long long kib;
	} limits[] = {
		{ DOMAIN("<memory>98304</memory>"), 0 },
		{ DOMAIN("<maxMemory slots='4' unit='GiB'>1</maxMemory>"), 1048576 },
		{ DOMAIN("<maxMemory slots='4'>262144</maxMemory>"), 262144 },
		{ DOMAIN("<maxMemory slots='4'>x</maxMemory>"), -1 },
		{ "x", -1 },
	};

	for (size_t i = 0; i < ARRAY_SIZE(limits); i++) {
		const char *why = NULL;
		long long kib = -1;
		int r = domain_size_limit(limits[i].xml, strlen(limits[i].xml), &kib, &why);

		ok(limits[i].kib < 0 ? r < 0 && why : r == 0, "limit %zu", i);
		same(kib, limits[i].kib, "KiB");
	}
}

static void test_current(void)
{
	static const struct {
		const char *xml;
		long long kib;
	} begun[] = {
		{ DOMAIN("<memory>98304</memory>"), 98304 },
		{ DOMAIN("<memory unit='MiB'>96</memory><currentMemory>65536</currentMemory>"),
			65536 },
		{ DOMAIN("<memory unit='MiB'>96</memory><currentMemory>x</currentMemory>"), -1 },
		{ DOMAIN(""), -1 },
		{ "x", -1 },
	};

	for (size_t i = 0; i < ARRAY_SIZE(begun); i++) {
		const char *why = NULL;
		long long kib = -1;
		int r = domain_size_current(begun[i].xml, strlen(begun[i].xml), &kib, &why);

		ok(begun[i].kib < 0 ? r < 0 && why : r == 0, "start %zu", i);
		same(kib, begun[i].kib, "KiB");
	}
}

int main(void)
{
	test_parse();
	test_change();
	test_limit();
	test_current();
	return done();
}
