/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The transcript of an explained run: a text file with the student's prints and the tester's events.
 * An interpreter or the course adds each change of a variable.
 *
 * The run is repeated once more for it, and only in a student's own check. That run is confined like
 * any other: it writes to shared memory, and its parent writes the file.
 */
#ifndef LAB_TESTER_TRANSCRIPT_H
#define LAB_TESTER_TRANSCRIPT_H

#include "lab/tester/play.h"

/* ---- In the parent ---- */

/* transcript_write repeats a run, writes the file, and sets the verdict's `variables` and
 * `transcript_line`. It does nothing if the repeated run differs. `command` repeats the run.
 * Requires: no other test has run since then. */
void transcript_write(struct play *play, const char *command);

const char *transcript_path(void);

/* ---- In a run. Without a transcript, these functions do nothing. ---- */

/* The point at which the variables are described; NULL: this run watches none. Its
 * `server` is the one whose variables the screen shows. */
extern const struct run_point *transcript_watched;

/* Whether the tester's events are written. In a test with many cases, only the explained case has
 * them. */
bool transcript_wants_events(void);

/* Call these around each call to the student's code. A tick gets a line only if it has an effect. */
void transcript_enter(void);
void transcript_leave(void);

/* Returns: false if the current call is a tick that has had no effect so far. */
bool transcript_has_event(void);

/* transcript_arguments describes the arguments of the call that has just been entered. */
void transcript_arguments(const char *format, ...) __attribute__((format(printf, 1, 2)));

/* These add a line that the code has printed, an effect of the code, and an action of the test. */
void transcript_print(const char *line);
void transcript_effect(const char *line);
void transcript_action(const char *format, ...) __attribute__((format(printf, 1, 2)));

/* The verdict has just got a broken rule, or its ending. */
void transcript_note_rule(void);
void transcript_note_end(void);

#endif
