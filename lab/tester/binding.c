/* SPDX-License-Identifier: Apache-2.0 */
#include "lab/tester/binding.h"

#include "lab/labkit/language.h"

#include <string.h>

const struct binding *binding;

bool binding_ends_in_threads(const struct verdict *v)
{
	return binding_has_threads() && (!course.file_below || v->is_about_file_below);
}

const char *binding_path(void)
{
	return binding ? binding->path : course.path;
}

static void replace_all(char *text, size_t size, const struct translation *t)
{
	size_t from_len = strlen(t->from);
	size_t to_len = strlen(t->to);

	for (char *at = strstr(text, t->from); at; at = strstr(at + to_len, t->from)) {
		if (strlen(text) - from_len + to_len >= size)
			return;
		memmove(at + to_len, at + from_len, strlen(at + from_len) + 1);
		memcpy(at, t->to, to_len);
	}
}

void binding_translate(char *text, size_t size)
{
	if (!binding)
		return;
	for (const struct translation *t = binding->translations; t->from; t++)
		replace_all(text, size, t);
	for (const struct translation *t = binding->chinese; t && t->from && lab_chinese(); t++)
		replace_all(text, size, t);
}
