// SPDX-License-Identifier: GPL-2.0-or-later
/* certificate_dates: the program openssl parses the certificate. */
#include "balancing/certificate_dates.h"

#include "base/child.h"
#include "cli/common.h"

/* Reads a line such as "notAfter=Dec 27 04:00:00 2036 GMT". */
static bool read_date(const char *output, const char *key, time_t *ret)
{
	const char *line = strstr(output, key);
	struct tm date = { 0 };

	if (!line || !strptime(line + strlen(key), "%b %d %H:%M:%S %Y", &date))
		return false;
	*ret = timegm(&date);
	return true;
}

int certificate_read_dates(const char *text, const char *file, const struct deadline *deadline,
	struct certificate_dates *ret)
{
	const char *const argv[] = { "openssl", "x509", "-noout", "-dates", text ? NULL : "-in",
		file, NULL };
	struct child child = { .argv = argv, .input = text };
	int r = child_run(&child, deadline);

	if (r < 0 || !read_date(child.output, "notBefore=", &ret->begins) ||
		!read_date(child.output, "notAfter=", &ret->ends))
		*ret = (struct certificate_dates){ 0 };
	return r < 0 ? r : 0;
}

const char *certificate_format_day(time_t when)
{
	struct tm date;
	char text[32] = "";

	if (gmtime_r(&when, &date) && strftime(text, sizeof(text), "%F", &date))
		return arena_printf("%s", text);
	return "an unknown day";
}
