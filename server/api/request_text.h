/* SPDX-License-Identifier: Apache-2.0 */
/* request_text: describes a request in one line for the log, as etcd does:
 *
 *	key:"foo" range_end:"fop" limit:5
 *
 * For values it shows only the size. Secrets are left out. */
#ifndef SERVER_API_REQUEST_TEXT_H
#define SERVER_API_REQUEST_TEXT_H

#include <protobuf-c/protobuf-c.h>

#include "server/base/util.h"

/* A longer text is cut, and ends in "...". */
enum { REQUEST_TEXT_MAX = 2048 };

/* request_text appends the fields of m that are set. */
void request_text(struct strbuf *out, const ProtobufCMessage *m);

#endif
