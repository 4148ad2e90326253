/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The record of a run as the timeline's JSON (format.md).
 */
#ifndef LAB_TIMELINE_TRACE_JSON_H
#define LAB_TIMELINE_TRACE_JSON_H

#include "lab/timeline/json.h"
#include "lab/cluster/trace.h"

/* The first event at which the run differs from a correct run, and why. */
struct sim_trace_left {
	size_t event;
	const char *steps[64 + 1];               /* the names of the faulty steps, then NULL */
	int lines[64];                           /* their first lines in the source */
	const char *reference_en, *reference_zh; /* the reference's behaviour */
	const char *yours_en, *yours_zh;         /* this run's behaviour */
};

/* The texts that the page shows beside the run. Each may be NULL. */
struct sim_trace_page {
	const char *command; /* the command that replays the run */
	uint64_t seed;       /* 0: it has none */
	const char *title_en, *title_zh;
	const char *source; /* path of raft.c; its text goes into the page */
	const struct sim_trace_left *left;
};

/* sim_trace_json writes the run as the timeline's JSON (lab/timeline/format.md). The JSON is valid
 * and has no "<", whatever texts the run contains. Its events, messages and ops are numbered as in
 * t. The caller checks ferror(out) for errors.
 *
 * Requires: sim_trace_end() was called. */
void sim_trace_json(FILE *out, const struct sim_trace *t, const struct sim_trace_page *page);

/* ---- Single parts, for callers that report a run while it continues ------------------- */

/* now holds each node's state after the previous events, zeros at first. The call updates it. */
void sim_trace_json_event(struct json *j, const struct sim_trace *t, size_t event,
	struct sim_view now[SIM_MAX_NODES + 1]);
/* due is the time of arrival, if the message is on its way and that time is known; else 0. */
void sim_trace_json_message(struct json *j, const struct sim_trace_message *m, uint64_t due);
void sim_trace_json_op(struct json *j, const struct sim_op *op, const struct sim_op_events *events);

/* Writes "failure" and "story", with their keys. */
void sim_trace_json_failure(struct json *j, const struct sim_trace *t);
void sim_trace_json_story(struct json *j, const struct sim_trace *t);

#endif
