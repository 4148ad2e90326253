/* SPDX-License-Identifier: Apache-2.0 */
/* Shared by the files of config/. */
#ifndef SERVER_CONFIG_CONFIG_INTERNAL_H
#define SERVER_CONFIG_CONFIG_INTERNAL_H

#include "server/config/config.h"

enum config_flag_kind {
	FLAG_STRING,   /* char * */
	FLAG_BOOL,     /* bool */
	FLAG_UINT,     /* unsigned, not above INT_MAX */
	FLAG_UINT32,   /* uint32_t */
	FLAG_UINT64,   /* uint64_t */
	FLAG_INT64,    /* int64_t */
	FLAG_DURATION, /* int64_t, nanoseconds */
	FLAG_URLS,     /* struct config_urls */
	FLAG_LIST,     /* struct config_list */
	FLAG_LEVEL,    /* enum log_level */
	FLAG_SECTION   /* a heading of --help */
};

/* The place of a flag in a configuration file. */
enum config_flag_place {
	PLACE_TOP,
	PLACE_CLIENT, /* below client-transport-security, under the same name */
	PLACE_PEER,   /* below peer-transport-security, without "peer-" */
	PLACE_SOCKET, /* below socket-options, without "socket-" */
	PLACE_NONE    /* only a flag */
};

struct config_flag {
	const char *name;
	enum config_flag_kind kind;
	size_t offset;
	const char *preset;
	const char *help; /* NULL: not shown */
	enum config_flag_place place;
	/* For an older name of a flag: the current name. Such an entry has no default. */
	const char *same_as;
	/* These have no field: */
	bool later; /* not supported, and essential: only its default is accepted */
	bool lacks; /* not supported, but not essential: the server warns and starts */
	bool idle;  /* any value is accepted, and has no effect */
	const char *instead; /* advice for an unsupported flag, or NULL */
};

enum { CONFIG_FLAGS_MAX = 192 };

/* config_flag_at returns the i-th flag of the two tables, or NULL after their end. */
const struct config_flag *config_flag_at(size_t i);
/* config_flag_find returns the flag of this name and its index in *i, or NULL. */
const struct config_flag *config_flag_find(const char *name, size_t len, size_t *i);
/* config_flag_is_set reports whether f is set under any of its names. */
bool config_flag_is_set(const struct config_flag *f, const bool *set);
/* config_check_names refuses a flag that has been given under two names. */
bool config_check_names(struct config *c, const bool *set);

/* The rest of the table of flags.c, in flags_known.c: other names, and flags without effect. */
extern const struct config_flag config_flags_known[];
extern const size_t config_flags_known_len;

/* config_fail records an error. Returns: false. */
bool config_fail(struct config *c, const char *fmt, ...) __attribute__((format(printf, 2, 3)));

/* config_warn records a warning for the log. */
void config_warn(struct config *c, const char *fmt, ...) __attribute__((format(printf, 2, 3)));

/* config_warn_deprecated warns of flags that etcd has deprecated, in etcd's wording. */
void config_warn_deprecated(struct config *c, const bool *set);

/* config_flag_set sets the flag's value. `what` names the flag in errors: `flag -name`, its
 * variable, or its key in a file.
 * Returns: false, with c->error, if the value is invalid or the flag is not supported. */
bool config_flag_set(
	struct config *c, const struct config_flag *f, const char *value, const char *what);
void config_flag_free(struct config *c, const struct config_flag *f);

/* config_uint_parse reads an integer as Go does with base 0: 10, 0xa, 0o12 or 012, 0b1010, and
 * 1_000 with single underscores between digits.
 * Returns: NULL, or the error. */
const char *config_uint_parse(const char *s, uint64_t max, uint64_t *v);

/* config_check_gates parses and applies --feature-gates. */
bool config_check_gates(struct config *c, const bool *set);

/* config_load reads and applies the file. It marks the file's flags in set[]. */
bool config_load(struct config *c, const char *file, bool *set);
bool config_load_text(struct config *c, const char *file, const char *text, size_t len, bool *set);

/* config_check checks that the values are consistent, and fills in the derived ones. */
bool config_check(struct config *c, const bool *set);

#endif
