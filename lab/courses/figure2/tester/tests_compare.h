/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Compares all that a server shows during one event with its model (tests_model.h). Where the
 * server shows which choice it has made, the comparison narrows the model's range.
 */
#ifndef FIGURE2_TESTS_COMPARE_H
#define FIGURE2_TESTS_COMPARE_H

#include "tests_model.h"

/* Call compare_begin before the event. */
void compare_begin(struct server *s);

/* Call compare_end when the server and the model have had the event. A server may save its state
 * later, unless it has made a call, or must_save is set. */
void compare_end(struct server *s, struct model *m, bool must_save);

#endif
