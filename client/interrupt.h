/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Ctrl-C during work that needs cleanup: the first SIGINT or SIGTERM is only recorded, and a second
 * one ends the program at once.
 */
#ifndef CLIENT_INTERRUPT_H
#define CLIENT_INTERRUPT_H

/* interrupt_catch starts recording signals. Ignored signals stay ignored. */
void interrupt_catch(void);

/* interrupt_noted reports whether a signal has arrived. Any thread may call it. */
bool interrupt_noted(void);

/* interrupt_release stops recording. If a signal has arrived, the program now ends as that signal
 * would have ended it. */
void interrupt_release(void);

#endif
