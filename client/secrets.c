/* SPDX-License-Identifier: Apache-2.0 */
#include "client/secrets.h"

#include <string.h>

/* secrets_start returns where the password begins in the value of a flag; without one, the
 * value's length. */
static size_t secrets_start(const char *flag, const char *value)
{
	const char *colon = strchr(value, ':');

	if (strcmp(flag, "password") == 0 || strcmp(flag, "dest-password") == 0 ||
		strcmp(flag, "new-user-password") == 0)
		return 0;
	if (colon && (strcmp(flag, "user") == 0 || strcmp(flag, "dest-user") == 0))
		return (size_t)(colon + 1 - value);
	return strlen(value);
}

const char *secrets_mask(struct pool *p, const char *flag, const char *value)
{
	size_t start = secrets_start(flag, value);

	return value[start] ? pool_printf(p, "%.*sxxxxx", (int)start, value) : value;
}

static void secrets_overwrite(const char *flag, char *value)
{
	char *password = value + secrets_start(flag, value);

	memset(password, 'x', strlen(password));
}

const char **secrets_take_words(struct pool *p, char **args, size_t n)
{
	const char **words = pool_alloc(p, (n + 1) * sizeof(*words));
	bool is_user_command = false;

	for (size_t i = 0; i < n; i++)
		words[i] = pool_printf(p, "%s", args[i]);
	for (size_t i = 0; i < n && strcmp(words[i], "--") != 0; i++) {
		if (strncmp(words[i], "--", 2) != 0) {
			if (is_user_command) /* user add name:password */
				secrets_overwrite("user", args[i]);
			is_user_command = is_user_command || strcmp(words[i], "user") == 0;
			continue;
		}
		size_t len = strcspn(words[i], "=");
		const char *flag = pool_strndup(p, words[i] + 2, len - 2);

		if (words[i][len])
			secrets_overwrite(flag, args[i] + len + 1);
		else if (i + 1 < n)
			secrets_overwrite(flag, args[i + 1]);
	}
	return words;
}
