// SPDX-License-Identifier: GPL-2.0-or-later
/* metrics_http: requests, which anybody who reaches the port may send. */
#include "command/relevo/report/http_server.h"
#include "input.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	struct http_request request;
	int status = http_request_parse((const char *)data, size, &request);

	MUST(status == 0 || status == 200 || status == 400 || status == 404 || status == 405 ||
		status == 431);
	/* What has been answered is not waited for. */
	MUST(status != 0 || size < HTTP_REQUEST_MAX);
	return 0;
}
