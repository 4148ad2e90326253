/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A cluster to play with: it lives by itself (lab/sim/schedule/life.h), people intervene, and are
 * told what has happened since they asked last. The page has it as WebAssembly (exports.c).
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

/* playground_begin begins a run, given as the text of a schedule (lab/sim/schedule/schedule.h), ""
 * for a cluster with the usual options, and plays it as far as it says. To be called first, and
 * once.
 *
 * Returns: NULL, or what is wrong with the text, for people; then there is nothing to play with. */
const char *playground_begin(struct playground *pg, const char *text);

/* playground_advance lets the cluster live until that moment, in thousandths of a tick, or until a
 * rule breaks. */
void playground_advance(struct playground *pg, uint64_t time);

/* playground_step lets the next thing happen. Returns: false if a rule was broken before. */
bool playground_step(struct playground *pg);

/* playground_intervene does what a line without a time says, now. Returns: NULL, or why nothing has
 * happened. */
const char *playground_intervene(struct playground *pg, const char *line);

/* playground_text gives the run so far, as it can be read again. Ownership: the playground's, until
 * it is asked again. */
const char *playground_text(struct playground *pg);

/* When the code under test has ended in the middle of something, and the program lives on:
 * playground_under_way tells what was being done, as an action (lab/cluster/action.h), and
 * playground_before the text of the run up to the moment before it. */
const char *playground_under_way(struct playground *pg);
const char *playground_before(struct playground *pg);

/* playground_again does the events of the run once more, in another cluster, up to the one of that
 * number. begins is called before each of them, for the nodes' starts once, with 0, and with
 * SIZE_MAX when it is done. */
void playground_again(const struct playground *pg, size_t last, void (*begins)(size_t event));

/* playground_at_fault finds the steps of the lab due to which a rule is broken, by playing the run
 * again and again. survives does fn(arg), and tells whether the code under test has come back from
 * it. */
struct faulty_steps playground_at_fault(
	const struct playground *pg, bool (*survives)(void (*fn)(void *arg), void *arg));

/* playground_news tells what has happened since it was asked last, as JSON (lab/timeline/format.md). */
void playground_news(struct playground *pg, FILE *out);

#endif
