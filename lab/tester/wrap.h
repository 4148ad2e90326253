/* SPDX-License-Identifier: Apache-2.0 */
/* wrap: prints sentences so that a terminal of 80 columns breaks no word. */
#ifndef LAB_TESTER_WRAP_H
#define LAB_TESTER_WRAP_H

/* wrap_printf prints whole lines, like printf. On a terminal, it breaks long lines at spaces, or
 * before a Chinese character. Scripts get each line in one piece. */
__attribute__((format(printf, 1, 2))) void wrap_printf(const char *format, ...);

/* wrap_command is like wrap_printf, but never breaks a line, so that the student can copy it. */
__attribute__((format(printf, 1, 2))) void wrap_command(const char *format, ...);

/* Between these two calls, the functions above print nothing. wrap_end_measuring returns the number
 * of rows that they would have filled on a terminal. */
void wrap_begin_measuring(void);
int wrap_end_measuring(void);

#endif
