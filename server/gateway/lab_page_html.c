/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The page /lab and its content security policy, which lab/lab.mk builds. The page changes with a
 * student's raft.c, so it has a file of its own, which compiles quickly.
 */

const unsigned char lab_page_html[] = {
#embed "live.html" suffix(, )
	0};

const unsigned char lab_page_policy[] = {
#embed "live.html.policy" suffix(, )
	0};
