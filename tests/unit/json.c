// SPDX-License-Identifier: GPL-2.0-or-later
/* json: what is no UTF-8 is read and written all the same. */
#include "base/json.h"
#include "base/cleanup.h"
#include "tap.h"

static void test_read(void)
{
	static const char *const nonsense[] = { "", " ", "{", "[", "{]", "{\"a\"}", "{a:1}", "[1,]",
		"\"a\"", "{}{}", "[\"\xff\"", "<html>" };
	json_auto_t *json = json_read(
		"{\"name\": \"caf\xc3\xa9\", \"sum\": 18446744073709551616, \"key\": \"a\\u0000\"}");
	json_auto_t *latin = json_read("{\"name\": \"caf\xe9\"}");

	same_text(json_member(json, "name"), "caf\xc3\xa9", "UTF-8 stays");
	ok(json_number_value(json_object_get(json, "sum")) > 1e19, "a counter may be large");
	same_text(json_member(latin, "name"), "caf?", "other bytes do not spoil the rest");
	same_text(json_member(json, "sum"), "", "a number is no text");
	same_text(json_member(NULL, "name"), "", "nothing has no members");
	for (size_t i = 0; i < ARRAY_SIZE(nonsense); i++)
		ok(!json_read(nonsense[i]), "nonsense is refused");
}

static void test_text(void)
{
	json_auto_t *good = json_text("caf\xc3\xa9"), *latin = json_text("caf\xe9");

	same_text(json_string_value(good), "caf\xc3\xa9", "UTF-8 is written as it is");
	same_text(json_string_value(latin), "caf?", "other bytes as a question mark");
}

int main(void)
{
	test_read();
	test_text();
	return done();
}
