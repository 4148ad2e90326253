/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The eight decisions of a Raft node. You write them in rules.c, which explains each.
 *
 * Node ids, terms and log indexes count from 1. The number 0 means nobody or nothing.
 * A rule sees only its arguments, and remembers nothing between two calls.
 */
#ifndef RULES_H
#define RULES_H

#include <stdbool.h>
#include <stdint.h>

bool may_vote(int64_t voted_for, int64_t candidate);
bool log_is_new_enough(int64_t its_term, int64_t its_index, int64_t my_term, int64_t my_index);
bool logs_match(int64_t prev_index, int64_t prev_term, int64_t my_last, int64_t my_term);
bool must_delete(int64_t my_term, int64_t new_term);
int64_t follower_commit(int64_t leader_commit, int64_t checked, int64_t my_last);
int64_t stored_by_majority(int64_t stored[], int64_t n);
bool may_commit(int64_t entry_term, int64_t my_term);
bool must_save(bool term_changed, bool vote_changed, int64_t new_entries, bool commit_changed);

#endif
