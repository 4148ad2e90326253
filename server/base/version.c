/* SPDX-License-Identifier: Apache-2.0 */
#include "server/base/version.h"

#include <assert.h>
#include <string.h>

#include "server/base/util.h"

#ifndef RAFTLAB_VERSION /* the Makefile defines it for the programs */
#define RAFTLAB_VERSION "unknown"
#endif

const char version_text[] = RAFTLAB_VERSION;

char *version_add_to_page(const char *html, size_t len)
{
	const char *end = memmem(html, len, "</head>", strlen("</head>"));

	assert(end);
	return xasprintf("%.*s<meta name=\"generator\" content=\"RaftLab %s\">\n%.*s",
		(int)(end - html), html, version_text, (int)(html + len - end), end);
}
