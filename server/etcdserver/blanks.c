/* SPDX-License-Identifier: Apache-2.0 */
#include "server/etcdserver/blanks.h"

#include <jansson.h>
#include <pthread.h>
#include <string.h>

#include "server/base/util.h"

/* The build embeds the page /lab (lab_page_html.S), which lists the empty blanks:
 * id="blanks">{"student": true, "empty": ["Election Step1", ...]} */
extern const char lab_page_html[], lab_page_html_end[];

static pthread_once_t once = PTHREAD_ONCE_INIT;
static struct strbuf hint; /* empty if all blanks are filled */
static bool student;

static void find(void)
{
	static const char place[] = "id=\"blanks\">";
	const char *at = memmem(lab_page_html, (size_t)(lab_page_html_end - lab_page_html), place,
		sizeof place - 1);

	if (!at)
		return;
	at += sizeof place - 1;
	json_t *blanks =
		json_loadb(at, (size_t)(lab_page_html_end - at), JSON_DISABLE_EOF_CHECK, NULL);
	const json_t *empty = json_object_get(blanks, "empty");
	student = json_is_true(json_object_get(blanks, "student"));
	for (size_t i = 0; i < json_array_size(empty); i++)
		strbuf_printf(&hint, "%s%s",
			i ? ", "
			  : "this program was built while blanks of raft/raft.c were empty: ",
			json_string_value(json_array_get(empty, i)));
	if (hint.len)
		strbuf_puts(&hint, "; ./raftLab_test.sh tells more");
	json_decref(blanks);
}

const char *blanks_hint(const char *otherwise)
{
	pthread_once(&once, find);
	return hint.len ? hint.data : otherwise;
}

bool blanks_of_student(void)
{
	pthread_once(&once, find);
	return student;
}
