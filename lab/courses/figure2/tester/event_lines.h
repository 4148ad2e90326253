/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Describes the events of Raft for the transcript (lab/tester/transcript.h). Each function is about
 * the running server, and does nothing in a run without a transcript.
 */
#ifndef FIGURE2_EVENT_LINES_H
#define FIGURE2_EVENT_LINES_H

#include "network.h"

/* The server has entered the handler of this call, or of its answer. */
void event_lines_call(const struct call *call);
void event_lines_answer(const struct call *call);

void event_lines_send(const struct call *call);
void event_lines_reply(const struct call *call);
void event_lines_save(const struct persistent_state *state);

/* event_lines_effect describes any other effect. The texts are formats, as in fail(). */
void event_lines_effect(const char *en, const char *zh, ...)
	__attribute__((format(printf, 1, 3), format(printf, 2, 3)));

#endif
