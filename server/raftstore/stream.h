/* SPDX-License-Identifier: Apache-2.0 */
/* stream: KV.RangeStream, which sends the answer to a RangeRequest in messages of up to 1 MiB, or
 * of one larger pair. The last message has the header and the count. The header's revision is -1 if
 * the scan is no point-in-time snapshot (scan.h). */
#ifndef SERVER_RAFTSTORE_STREAM_H
#define SERVER_RAFTSTORE_STREAM_H

#include "server/raftstore/store_handle.h"
#include "server/v3rpc/stream.h"

/* All streams use this handle. Set it before a client can connect. */
extern struct store_handle *stream_store;

extern const struct rpc_stream_handler stream_handler;

#endif
