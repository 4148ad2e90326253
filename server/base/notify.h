/* SPDX-License-Identifier: Apache-2.0 */
/* notify: reports the service's state to systemd, by a datagram to $NOTIFY_SOCKET if that is set
 * (sd_notify(3)). These few lines save a dependency on libsystemd. */
#ifndef SERVER_BASE_NOTIFY_H
#define SERVER_BASE_NOTIFY_H

#include <stdint.h>

/* notify_send sends "READY=1" or "STOPPING=1". A failure is logged. */
void notify_send(const char *state);

/* Between these two calls, a thread keeps asking systemd for more time. A start may take over a
 * large directory, check a large database, or wait for a quorum.
 * Requires: the signals that the main thread waits for are blocked. */
void notify_start_begins(void);
void notify_start_ends(void);

/* notify_alive sends "WATCHDOG=1". It never waits. */
void notify_alive(void);

/* notify_watchdog_ns returns the longest allowed time between calls of notify_alive. After that,
 * systemd ends the process. 0: there is no watchdog. */
uint64_t notify_watchdog_ns(void);

#endif
