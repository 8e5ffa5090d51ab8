// SPDX-License-Identifier: GPL-2.0-or-later
/* domain_pinning: which words name a place. */
#define log_line count_warning

#include "agents/domain/domain_tuning.c"
#include "base/cleanup.h"
#include "base/deadline.h"
#include "tap.h"

static int warnings;

void count_warning(int priority, const char *format, ...)
{
	(void)format;
	warnings += priority == LOG_WARNING;
}

int main(void)
{
	static const char *const good[] = { "", "off", "auto", "0", "2-5,8", "8,2-5" };
	static const char *const bad[] = { "on", "AUTO", "auto,1", "none", "5-2", "1,1", "1;2",
		"-" };
	struct domain domain = { .uri = "qemu:///system" };
	struct deadline deadline = deadline_start(10000);

	for (size_t i = 0; i < ARRAY_SIZE(good); i++)
		ok(!domain_pinning_fault(good[i]), "'%s' is a place", good[i]);
	for (size_t i = 0; i < ARRAY_SIZE(bad); i++)
		ok(domain_pinning_fault(bad[i]), "'%s' is none", bad[i]);
	same(domain_pinning_check(&domain, "auto", &deadline), 0, "auto is everywhere");
	same(domain_pinning_check(&domain, "0", &deadline), 0, "so is a first CPU");
	ok(domain_pinning_check(&domain, "0,511", &deadline) < 0, "but no 512 of them");
	same_text(domain.why, "CPU 511 of cpus=0,511 is not online here", "which is said");
	ok(limit_vcpus(&domain, CPU_MAX) == CPU_MAX && warnings == 0, "1024 vCPUs fit");
	ok(limit_vcpus(&domain, CPU_MAX + 1) == CPU_MAX && warnings == 1, "one more is reported");
	return done();
}
