/* SPDX-License-Identifier: Apache-2.0 */
/* How drills begin: the text that lab.mk makes of the schedules. TEXTS is its path. */
	.section .rodata
	.globl drill_texts, drill_texts_end
drill_texts:
	.incbin TEXTS
drill_texts_end:
	.byte 0
	.section .note.GNU-stack, "", %progbits
