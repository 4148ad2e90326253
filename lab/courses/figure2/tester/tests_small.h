/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Enumerates the small cases of one server: each role, vote, commit index and snapshot, with each
 * log of up to three entries in three terms. The checks accept every result that Figures 2 and 13
 * allow. Short logs come first, so a failure shows a smallest case.
 *
 * Seed 1 runs all cases, unless a server takes much memory. Other seeds run a sample.
 */
#ifndef FIGURE2_TESTS_SMALL_H
#define FIGURE2_TESTS_SMALL_H

#include "network.h"

/* The features that a server has in parts 3A to 3D. Each includes the earlier ones. */
enum features { WITH_TERMS, WITH_LOGS, WITH_DISKS, WITH_SNAPSHOTS };

/* enumerate_calls gives each call of a kind to a server in each state. */
void enumerate_calls(enum call_kind kind, enum features features);

/* enumerate_elections gives a candidate each sequence of three answers. */
void enumerate_elections(void);

/* enumerate_acknowledgements lets each follower acknowledge each part of a leader's new entries. */
void enumerate_acknowledgements(void);

/* enumerate_followers lets a leader with each log repair a follower with each log. */
void enumerate_followers(enum features features);

#endif
