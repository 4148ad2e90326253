/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SERVER_BASE_SHELL_QUOTE_H
#define SERVER_BASE_SHELL_QUOTE_H

/* shell_quote returns text as one word of a shell's command, for advice that users can paste.
 * Ownership: the caller frees it. */
char *shell_quote(const char *text);

#endif
