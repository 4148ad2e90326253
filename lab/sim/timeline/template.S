/* SPDX-License-Identifier: Apache-2.0 */
/* The page, which bundle.py cut in two where the run goes. HEAD and TAIL are their paths. */
	.section .rodata
	.globl timeline_page_head, timeline_page_head_end
	.globl timeline_page_tail, timeline_page_tail_end
timeline_page_head:
	.incbin HEAD
timeline_page_head_end:
timeline_page_tail:
	.incbin TAIL
timeline_page_tail_end:
	.section .note.GNU-stack, "", %progbits
