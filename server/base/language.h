/* SPDX-License-Identifier: Apache-2.0 */
/* language: chooses between English and Chinese, as ./raftLab_test.sh does. Only for advice in a
 * terminal: logs and errors are always in English.
 *
 * lab/labkit/language.h does this for the lab. They share no code, because the server may not use
 * lab/, and most handouts have no server/. */
#ifndef SERVER_BASE_LANGUAGE_H
#define SERVER_BASE_LANGUAGE_H

#include <stdlib.h>
#include <strings.h>

static inline bool language_is_chinese(void)
{
	static const char *const names[] = {"RAFTLAB_LANG", "LC_ALL", "LC_MESSAGES", "LANG"};

	for (size_t i = 0; i < sizeof names / sizeof *names; i++) {
		const char *value = getenv(names[i]);
		if (value && *value)
			return strncasecmp(value, "zh", 2) == 0;
	}
	return false;
}

/* Both texts may be printf formats that take the same arguments. */
#define TRANSLATED(en, zh) (language_is_chinese() ? (zh) : (en))

#endif
