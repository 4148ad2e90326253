/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The verdict of a run for --fields. The web page makes its card from it.
 *
 * The fields follow a line with a form feed. Each line is NAME, a tab, and a text in the student's
 * language. A text of several lines repeats its name, and an empty text is left out.
 */
#ifndef LAB_TESTER_FIELDS_H
#define LAB_TESTER_FIELDS_H

#include "lab/tester/play.h"

void fields_print(const struct play *play, const char *title);

#endif
