/* SPDX-License-Identifier: Apache-2.0 */
/* items: the parts of a text such as "a, b, c", as flags and HTTP fields have them. */
#ifndef SERVER_BASE_ITEMS_H
#define SERVER_BASE_ITEMS_H

#include <ctype.h>
#include <string.h>

/* An item points into its text, and may be empty. */
struct item {
	const char *at;
	size_t len;
};

/* item_trimmed is at[0..len) without the white space around it. */
static inline struct item item_trimmed(const char *at, size_t len)
{
	for (; len && isspace((unsigned char)*at); len--)
		at++;
	while (len && isspace((unsigned char)at[len - 1]))
		len--;
	return (struct item){at, len};
}

/* item_next takes the next item from *list, trimmed. *list is NULL after the last one.
 * Returns: false if *list is NULL. */
static inline bool item_next(const char **list, char separator, struct item *item)
{
	if (!*list)
		return false;
	const char *end = strchrnul(*list, separator);
	*item = item_trimmed(*list, (size_t)(end - *list));
	*list = *end ? end + 1 : NULL;
	return true;
}

#endif
