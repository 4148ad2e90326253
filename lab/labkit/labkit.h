/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The kit for writing tests of the lab.
 *
 *     LAB_TEST(e3_candidate_enters_the_next_term)
 *     {
 *             struct raft *r = lab_node(1, 3, 3, NULL, 0);
 *
 *             lab_about(SAY("Node 1, in term 3, becomes a candidate.",
 *                     "节点 1 在任期 3 成为候选人。"));
 *             lab_think_about("term",
 *                     SAY("Which term does an election belong to?", "一次选举属于哪个任期？"));
 *             LAB_DO(r, "raft_become_candidate", raft_become_candidate(r));
 *             LAB_EXPECT(r->term == 4,
 *                     SAY("the candidate raises its term by one, from 3 to 4",
 *                             "候选人把任期加一，从 3 到 4"),
 *                     lab_state_of(r));
 *     }
 *
 * A test's name begins with its step or its part of the lab: e3_..., election_...
 *
 * raft.c is compiled with two texts in each blank, the reference's and the student's. A mask
 * chooses between them at run time. A LAB_TEST runs its body in two phases: first with the
 * reference everywhere, then with the student's text in the blanks that RAFTLAB_STUDENT names. The
 * kit records the nodes' behaviour in the first phase and compares it in the second. So a failed
 * test can show where and how the student's Raft departs from the reference. The kit records only
 * events that go through it: lab_tick, lab_step, lab_propose, LAB_DO, lab_net_*. Use these in
 * tests, never r->tick(r) or raft_step().
 *
 *     frame.h          LAB_TEST, LAB_EXPECT, lab_about, lab_think_about
 *     words.h          SAY, and descriptions of messages, logs and nodes
 *     node.h           one node, in a state that the test sets up
 *     event.h          events at a node: lab_tick, lab_step, LAB_DO, ...
 *     net.h            nodes, and messages between them, in logical time
 *     schedule.h       random runs of a net
 *     members.h        random runs of a cluster whose members change
 *     random_runs.h    tests that consist of several random runs
 *     random_states.h  random states and events of one node
 *     departure.h      the comparison with the record
 *     flow.h           the state that explains a missing or unexpected message
 *     line_trace.h     the values after each of the student's statements
 *     mask.h           the choice of the text that runs in each blank
 *     sandbox.h        the limits on a test's process
 *
 * Tests never free memory: each test has its own process.
 */
#ifndef LAB_LABKIT_H
#define LAB_LABKIT_H

#include "lab/labkit/event.h"
#include "lab/labkit/frame.h"
#include "lab/labkit/net.h"
#include "lab/labkit/node.h"
#include "lab/labkit/schedule.h"
#include "lab/labkit/words.h"

#endif
