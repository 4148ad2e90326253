/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A cluster to play with. It runs by itself (lab/sim/schedule/life.h). The caller intervenes, and
 * asks for the events since its last question. The page uses it as WebAssembly (exports.c).
 */
#ifndef LAB_PAGES_PLAYGROUND_PLAYGROUND_H
#define LAB_PAGES_PLAYGROUND_PLAYGROUND_H

#include "lab/sim/faulty_steps.h"

#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>

struct playground;

/* Ownership: the caller frees it with playground_free(). */
struct playground *playground_new(void);
void playground_free(struct playground *pg);

/* playground_begin starts a run and plays it to the end of text. text is a schedule
 * (lab/sim/schedule/schedule.h), or "" for a cluster with the usual options. Call it first, and
 * only once.
 *
 * Returns: NULL, or a message about an error in the text. After an error there is no cluster. */
const char *playground_begin(struct playground *pg, const char *text);

/* playground_advance runs the cluster until time, in thousandths of a tick, or until a promise
 * breaks. */
void playground_advance(struct playground *pg, uint64_t time);

/* playground_step runs the next event. Returns: false if a promise was already broken. */
bool playground_step(struct playground *pg);

/* playground_intervene performs an action now. line is a line of a schedule, without a time.
 * Returns: NULL, or the reason why nothing happened. */
const char *playground_intervene(struct playground *pg, const char *line);

/* playground_text returns the run so far, as a schedule.
 * Ownership: the playground's; valid until the next call. */
const char *playground_text(struct playground *pg);

/* Use these after the code under test has crashed in the middle of an action. playground_under_way
 * returns that action (lab/cluster/action.h). playground_before returns the text of the run up to
 * the moment before it. */
const char *playground_under_way(struct playground *pg);
const char *playground_before(struct playground *pg);

/* playground_again replays the run in another cluster, up to the event with the number last. It
 * calls begins before each event: once with 0 for the starts of all nodes, and with SIZE_MAX at the
 * end. */
void playground_again(const struct playground *pg, size_t last, void (*begins)(size_t event));

/* playground_at_fault finds the steps of the lab that broke a promise, by replaying the run several
 * times. survives calls fn(arg), and tells whether the code under test returned. */
struct faulty_steps playground_at_fault(
	const struct playground *pg, bool (*survives)(void (*fn)(void *arg), void *arg));

/* playground_news writes the events since its last call, as JSON (lab/timeline/format.md). */
void playground_news(struct playground *pg, FILE *out);

#endif
