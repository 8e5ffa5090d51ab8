// SPDX-License-Identifier: GPL-2.0-or-later
/* metrics_http: requests as Prometheus, curl and others send them, in parts, and as none should. */
#include <string.h>

#include "command/relevo/report/http_server.h"
#include "tap.h"

static struct http_request request;

static void is(const char *text, int status, const char *what)
{
	same(http_request_parse(text, strlen(text), &request), status, what);
}

#define SCRAPER                                                                                    \
	"Accept: application/openmetrics-text;version=1.0.0,text/plain;version=0.0.4;q=0.5,*/*;"   \
	"q=0.1\r\n"

/* Who gets the page, and who the metrics. */
static void test_page(void)
{
	is("GET / HTTP/1.1\r\nHost: a\r\nAccept: text/html,*/*;q=0.8\r\n\r\n", 200, "a browser");
	ok(request.wants_dashboard, "gets the page");
	is("GET /?x=1 HTTP/1.1\r\n\r\n", 200, "who does not say what he takes");
	ok(!request.wants_dashboard, "gets the metrics, as before there was a page");
	is("GET /metrics HTTP/1.1\r\nAccept: text/html\r\n\r\n", 200, "a browser at /metrics");
	ok(!request.wants_dashboard, "gets the metrics");
	is("GET / HTTP/1.1\r\n" SCRAPER "\r\n", 200, "a Prometheus that was set to /");
	ok(!request.wants_dashboard, "still gets the metrics there");
	is("GET / HTTP/1.1\naccept:text/plain\n\n", 200, "in other letters");
	ok(!request.wants_dashboard, "the same");
	is("GET / HTTP/1.1\r\nAccept: text/html\r\n\r\nAccept: text/plain\r\n", 200,
		"what follows the headers");
	ok(request.wants_dashboard, "does not count");
	is("HEAD / HTTP/1.1\r\nAccept: text/html\r\n\r\n", 200, "HEAD of the page");
	ok(request.wants_dashboard && request.head, "is known as such");
}

int main(void)
{
	static char large[HTTP_REQUEST_MAX];

	is("GET /metrics HTTP/1.1\r\nHost: a:9641\r\nAccept: text/plain\r\n\r\n", 200, "a scrape");
	is("GET /metrics?collect=all HTTP/1.1\r\n\r\n", 200, "with a query");
	is("GET / HTTP/1.0\n\n", 200, "a person with netcat");
	is("GET /metrics HTTP/1.1\r\nHost: a\r\n", 0, "a part");
	is("", 0, "nothing yet");
	is("GET /other HTTP/1.1\r\n\r\n", 404, "another page");
	is("POST /metrics HTTP/1.1\r\n\r\n", 405, "another method");
	is("GET /metrics HTTP/2\r\n\r\n", 400, "another HTTP");
	is("GET /metrics\r\n\r\n", 400, "no HTTP");
	is("\r\n\r\n", 400, "an empty line");
	same(http_request_parse("HEAD /metrics HTTP/1.1\r\n\r\n", 26, &request), 200, "HEAD");
	ok(request.head, "is known as such");
	memset(large, 'x', sizeof(large));
	same(http_request_parse(large, sizeof(large), &request), 431, "a request without an end");
	memcpy(large + sizeof(large) - 4, "\r\n\r\n", 4);
	same(http_request_parse(large, sizeof(large), &request), 400, "a line without an end");
	same(http_request_parse("GET /\0 HTTP/1.1\r\n\r\n", 19, &request), 400,
		"a line with a zero");
	test_page();
	return done();
}
