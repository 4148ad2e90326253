/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The choice between English and Chinese, for all programs of the lab.
 */
#ifndef LAB_LANGUAGE_H
#define LAB_LANGUAGE_H

#include <stdbool.h>

/* WORDS selects the text in the current language. Both texts may be printf formats that take the
 * same arguments, in the same order or numbered ("%2$s"). */
#define WORDS(en, zh) (lab_chinese() ? (zh) : (en))

/* lab_chinese reports whether RAFTLAB_LANG begins with zh, unless a function below overrides it. */
bool lab_chinese(void);
void lab_speak(bool chinese);
/* lab_speak_as_locale uses the first of LC_ALL, LC_MESSAGES and LANG that is set. */
void lab_speak_as_locale(void);

#endif
