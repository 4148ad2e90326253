/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The record of a run as the timeline's JSON (format.md).
 */
#ifndef LAB_TIMELINE_TRACE_JSON_H
#define LAB_TIMELINE_TRACE_JSON_H

#include "lab/timeline/json.h"
#include "lab/cluster/trace.h"

/* Where the run leaves the path of one that goes well, and why. */
struct sim_trace_left {
	size_t event;
	const char *steps[64 + 1]; /* the names of the faulty steps, NULL behind the last */
	int lines[64];             /* and where they begin in the source */
	const char *reference_en, *reference_zh; /* what would have happened */
	const char *yours_en, *yours_zh;         /* what does */
};

/* What stands in the page beside the run; NULL where there is nothing. */
struct sim_trace_page {
	const char *command; /* what replays it */
	uint64_t seed;       /* 0: it has none */
	const char *title_en, *title_zh;
	const char *source; /* path of raft.c; its text goes into the page */
	const struct sim_trace_left *left;
};

/* sim_trace_json writes the run as the timeline's JSON (lab/timeline/format.md). Whatever
 * has been said in the run, it is valid, and without "<". Its events, messages and ops are
 * numbered as in t. Errors of writing are left to the caller, who asks ferror(out).
 *
 * Requires: sim_trace_end() was called. */
void sim_trace_json(FILE *out, const struct sim_trace *t, const struct sim_trace_page *page);

/* ---- Parts of it, for who tells of a run while it goes on ------------------------------ */

/* now has what each node showed in the events before, at first zeros, and is kept up to date. */
void sim_trace_json_event(struct json *j, const struct sim_trace *t, size_t event,
	struct sim_view now[SIM_MAX_NODES + 1]);
/* due: when it will arrive, if it is on its way and that is known; else 0. */
void sim_trace_json_message(struct json *j, const struct sim_trace_message *m, uint64_t due);
void sim_trace_json_op(struct json *j, const struct sim_op *op, const struct sim_op_events *events);

/* "failure" and "story", with their names. */
void sim_trace_json_failure(struct json *j, const struct sim_trace *t);
void sim_trace_json_story(struct json *j, const struct sim_trace *t);

#endif
