/* SPDX-License-Identifier: Apache-2.0 */
/* The page /lab and its content security policy, as two strings. HTML and POLICY are the paths of
 * the files that lab/lab.mk builds from lab/pages/ranges/. */
	.section .rodata
	.globl ranges_page_html, ranges_page_policy
ranges_page_html:
	.incbin HTML
	.byte 0
ranges_page_policy:
	.incbin POLICY
	.asciz "; connect-src 'self'"
	.section .note.GNU-stack, "", %progbits
