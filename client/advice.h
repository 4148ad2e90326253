/* SPDX-License-Identifier: Apache-2.0 */
/* advice: one plain line for a person, after a command has failed because no server answered. The
 * errors themselves have etcd's wording, which scripts rely on. Any thread. */
#ifndef CLIENT_ADVICE_H
#define CLIENT_ADVICE_H

enum advice {
	ADVICE_NONE,
	ADVICE_NO_LISTENER,
	ADVICE_NOT_SENT,
	ADVICE_NO_ANSWER,
	ADVICE_WRITE_UNKNOWN,
};

/* advice_set notes the result of the latest attempt at a call. It copies `endpoints`. */
void advice_set(enum advice advice, const char *endpoints);

/* advice_print writes the line, if there is one, to stderr. */
void advice_print(void);

#endif
