/* SPDX-License-Identifier: Apache-2.0 */
#include "server/base/shell_quote.h"

#include <string.h>

#include "server/base/util.h"

char *shell_quote(const char *text)
{
	static const char plain[] = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ"
				    "0123456789/.:_-";
	struct strbuf out = {0};

	if (*text && !text[strspn(text, plain)])
		return xstrdup(text);
	strbuf_putc(&out, '\'');
	for (; *text; text++) {
		if (*text == '\'')
			strbuf_puts(&out, "'\\''");
		else
			strbuf_putc(&out, *text);
	}
	strbuf_putc(&out, '\'');
	return strbuf_take(&out);
}
