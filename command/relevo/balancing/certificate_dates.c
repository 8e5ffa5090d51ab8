// SPDX-License-Identifier: GPL-2.0-or-later
/* certificate_dates: the program openssl parses the certificate. */
#include "balancing/certificate_dates.h"

#include "base/child.h"
#include "cli/common.h"

#define RENEWAL_SECONDS (14L * 24 * 3600)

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

struct certificate_dates certificate_parse_dates(const char *output)
{
	struct certificate_dates dates;

	if (read_date(output, "notBefore=", &dates.begins) &&
		read_date(output, "notAfter=", &dates.ends))
		return dates;
	return (struct certificate_dates){ 0 };
}

int certificate_read_dates(
	const char *file, const struct deadline *deadline, struct certificate_dates *ret)
{
	const char *const argv[] = { "openssl", "x509", "-noout", "-dates", "-in", file, NULL };
	struct child child = { .argv = argv };
	int r = child_run(&child, deadline);

	*ret = certificate_parse_dates(r < 0 ? "" : child.output);
	return r < 0 ? r : 0;
}

/* Some certificates last only six days. */
time_t certificate_renewal_time(const struct certificate_dates *dates)
{
	time_t quarter = (dates->ends - dates->begins) / 4;

	return dates->ends - (quarter < RENEWAL_SECONDS ? quarter : RENEWAL_SECONDS);
}

const char *certificate_format_day(time_t when)
{
	struct tm date;
	char text[32] = "";

	if (gmtime_r(&when, &date) && strftime(text, sizeof(text), "%F", &date))
		return arena_printf("%s", text);
	return "an unknown day";
}
