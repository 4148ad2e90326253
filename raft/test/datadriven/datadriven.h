/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Datadriven scripts: text files of commands, each with its expected output. The format is that of
 * CockroachDB's package of this name, which etcd's raft library uses for its tests:
 *
 *	# A comment.
 *	command arg key=value key=(v1, v2) \
 *	    a line that ends in a backslash goes on
 *	lines of input, if any
 *	----
 *	the output
 *
 * A blank line ends the output. If the output itself has blank lines, put two lines "----" before
 * it and two after it. "subtest NAME" and "subtest end" group commands. Lines may end in CRLF;
 * rewriting makes them LF.
 *
 * An environment defines the commands, and datadriven_envs lists the environments. The first known
 * command of a script selects its environment.
 */
#ifndef RAFTTEST_DATADRIVEN_H
#define RAFTTEST_DATADRIVEN_H

#include "raft/strbuf.h"

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>

/* ---- Commands (datadriven_parse.c) -------------------------------------- */

/* key, key=value or key=(value, value). "key=" has one value, "". */
struct datadriven_arg {
	char *key;
	char **vals;
	size_t vals_len;
};

/* A command and what belongs to it. Strings are never NULL. */
struct datadriven_cmd {
	const char *file; /* borrowed from the reader */
	size_t line;      /* where it begins; the first line is 1 */
	char *text;       /* the whole directive on one line, for people */
	char *cmd;
	struct datadriven_arg *args;
	size_t args_len;
	char *input;          /* without blanks around it */
	char *expected;       /* empty or ends in a newline */
	size_t expected_line; /* where it begins; 0 if there was no line "----" */
};

/* datadriven_parse_line parses a directive into d->cmd and d->args. For a blank line, cmd is "".
 * The original: ParseLine.
 *
 * Ownership: call datadriven_cmd_free(d), also on error.
 * Returns:   0, or the column (from 1) of the syntax error. */
size_t datadriven_parse_line(const char *line, struct datadriven_cmd *d);
void datadriven_cmd_free(struct datadriven_cmd *d);

/* Reads a script, one command after the other. */
struct datadriven_reader {
	const char *file; /* for messages */
	const char *next; /* the rest of the text */
	const char *end;
	size_t line; /* lines read so far */
	char *text;  /* the line read last, without its end */
	size_t text_cap;

	struct datadriven_cmd cmd; /* the command read last */
	struct strbuf *rewrite;    /* if not NULL: gets the script without its outputs */
	struct strbuf error;       /* the error of datadriven_next(), with file:line */
};

enum datadriven_next {
	DATADRIVEN_CMD, /* r->cmd is the next command */
	DATADRIVEN_END,
	DATADRIVEN_ERROR, /* r->error says why the rest cannot be read */
};

void datadriven_reader_init(struct datadriven_reader *r, const char *file, const char *text,
	size_t len, struct strbuf *rewrite);
enum datadriven_next datadriven_next(struct datadriven_reader *r);
void datadriven_reader_free(struct datadriven_reader *r);

/* datadriven_trim cuts off white space (Unicode's) before and behind s, in
 * place. Returns: where s begins now. */
char *datadriven_trim(char *s);

/* ---- Arguments (datadriven_scan.c) --------------------------------------- */

/* datadriven_fatalf aborts the running script because it is malformed. It does not return. Call it
 * only from an environment's handle(). */
_Noreturn void datadriven_fatalf(const struct datadriven_cmd *d, const char *fmt, ...)
	__attribute__((format(printf, 2, 3)));

/* datadriven_parse_* read the whole of s, as Go's strconv does.
 * Returns: NULL, or why not: "invalid syntax", "value out of range". */
const char *datadriven_parse_uint(const char *s, unsigned long long *n);
const char *datadriven_parse_int(const char *s, long long *n);
const char *datadriven_parse_bool(const char *s, bool *b);

/* datadriven_number_error writes the error that Go's strconv.func gives for s. */
void datadriven_number_error(struct strbuf *b, const char *func, const char *s, const char *why);

/* datadriven_scan_* read value i of arg, or give up the script. */
unsigned long long datadriven_scan_uint(
	const struct datadriven_cmd *d, const struct datadriven_arg *arg, size_t i);
long long datadriven_scan_int(
	const struct datadriven_cmd *d, const struct datadriven_arg *arg, size_t i);
bool datadriven_scan_bool(
	const struct datadriven_cmd *d, const struct datadriven_arg *arg, size_t i);

/* datadriven_only_value finds the first argument with that key, which must have
 * one value, or gives up the script. */
const struct datadriven_arg *datadriven_only_value(const struct datadriven_cmd *d, const char *key);

/* ---- Environments ---------------------------------------------------------- */

struct datadriven_env {
	/* knows reports whether cmd belongs to this environment. No command belongs to two. */
	bool (*knows)(const char *cmd);

	/* open makes an environment for one script; close frees it. */
	void *(*open)(void);
	void (*close)(void *env);

	/* handle runs d and writes its output to out. A missing final newline is added. */
	void (*handle)(void *env, const struct datadriven_cmd *d, struct strbuf *out);
};

extern const struct datadriven_env datadriven_interaction; /* interaction_env.c */
extern const struct datadriven_env datadriven_confchange;  /* confchange_env.c */
extern const struct datadriven_env datadriven_quorum;      /* quorum_env.c */

/* datadriven_recognise picks the environment for a script by its commands. If none is known, it
 * picks the interaction environment. */
const struct datadriven_env *datadriven_recognise(const char *text, size_t len);

/* ---- Running (datadriven.c) ------------------------------------------------ */

/* The position in a script. It may be in memory shared with a watching process. */
struct datadriven_place {
	size_t line;
	char text[160]; /* the command, cut off if it is long */
};

enum datadriven_result {
	DATADRIVEN_PASSED,
	DATADRIVEN_FAILED,   /* an output differs, or the script is malformed */
	DATADRIVEN_PANICKED, /* the script made raft panic */
};

/* datadriven_run runs a script. If report is not NULL, it gets a unified diff for each unexpected
 * output, and the reason if the script was malformed or raft panicked.
 *
 * If rewrite is not NULL, it gets the script with the actual outputs, and outputs are not compared.
 * If place is not NULL, it tracks the position in the script.
 *
 * A panic inside raft leaks raft's memory, because its state is unknown. Don't nest calls. */
enum datadriven_result datadriven_run(const char *file, const char *text, size_t len,
	struct strbuf *rewrite, struct datadriven_place *place, FILE *report);

/* datadriven_diff writes the unified diff from a to b, lines of a being numbered
 * from first_line on (datadriven_diff.c). */
void datadriven_diff(const char *a, const char *b, size_t first_line, FILE *out);

/* ---- Files (datadriven_files.c) ---------------------------------------------- */

struct datadriven_options {
	bool rewrite;     /* put the actual outputs into the files */
	bool no_fork;     /* run scripts in this process, for debuggers */
	bool verbose;     /* a line for each file */
	unsigned timeout; /* seconds for one script; 0: 60 */
	FILE *out;        /* with a descriptor: other processes write to it, too */
};

struct datadriven_tally {
	size_t passed, failed; /* files */
};

/* datadriven_path runs the script at path. For a directory, it runs all scripts below it in the
 * order of their names. Scripts are files that end in .txt or have no extension, except hidden and
 * backup files. Each runs in its own process, so a crash ends only that script. */
void datadriven_path(
	const char *path, const struct datadriven_options *o, struct datadriven_tally *tally);

#endif
