/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The topics of a run choose its hints. Each is a heading in a file hints.en.md.
 *
 * The first topic is what went wrong: the name of the broken rule, or else the kind of failure. A
 * failure may have none. The others are what the report names, too: a crash or a memory error beside
 * the broken rule, and circumstances.
 */
#ifndef LAB_TESTER_TOPICS_H
#define LAB_TESTER_TOPICS_H

#include "lab/tester/verdict.h"

#include <stdio.h>

/* topics_write writes a line with the label and the topics, which are separated by "; ". */
void topics_write(FILE *out, const char *label, const struct verdict *v);

#endif
