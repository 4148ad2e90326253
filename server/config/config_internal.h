/* SPDX-License-Identifier: Apache-2.0 */
/* What the files of config share. */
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

/* Where a flag stands in a configuration file. */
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
	/* Another name of this one, which etcd has given it earlier; it has no default. */
	const char *same_as;
	/* These have no field: */
	bool later; /* not served yet: only its default may be said, since the server would be
		       another, ... */
	bool lacks; /* not served yet; but the server is as good without it, and says so */
	bool idle;  /* any value may be said, since there is nothing here that it changes */
	const char *instead; /* ... and what to do; NULL: nothing */
};

enum { CONFIG_FLAGS_MAX = 192 };

/* config_flag_at returns the i-th of the two tables, NULL behind their end. */
const struct config_flag *config_flag_at(size_t i);
/* config_flag_find returns the one of this name, or NULL, and its place in *i. */
const struct config_flag *config_flag_find(const char *name, size_t len, size_t *i);
/* config_flag_is_set tells whether it is, under any of its names. */
bool config_flag_is_set(const struct config_flag *f, const bool *set);
/* config_check_names refuses a flag that has been given under two names. */
bool config_check_names(struct config *c, const bool *set);

/* The table of flags.c goes on in flags_known.c: other names, and what has no effect here. */
extern const struct config_flag config_flags_known[];
extern const size_t config_flags_known_len;

/* config_fail notes what is wrong; it returns false. */
bool config_fail(struct config *c, const char *fmt, ...) __attribute__((format(printf, 2, 3)));

/* config_warn has the log warn of something. */
void config_warn(struct config *c, const char *fmt, ...) __attribute__((format(printf, 2, 3)));

/* config_warn_deprecated does so for the flags that etcd is about to give up, in its words. */
void config_warn_deprecated(struct config *c, const bool *set);

/* config_flag_set gives the flag a value. what names it in errors: `flag -name`,
 * its variable, or its key in a file.
 * Returns: false if the value is none, or the flag is not served: c->error. */
bool config_flag_set(
	struct config *c, const struct config_flag *f, const char *value, const char *what);
void config_flag_free(struct config *c, const struct config_flag *f);

/* config_uint_parse reads an integer as Go does where no base is asked for: 10, 0xa, 0o12 or
 * 012, 0b1010, and 1_000 with single underscores between digits.
 * Returns: NULL, or what is wrong. */
const char *config_uint_parse(const char *s, uint64_t max, uint64_t *v);

/* config_check_gates reads --feature-gates, and sets what it says. */
bool config_check_gates(struct config *c, const bool *set);

/* config_load reads the file and sets what it says. set[] notes which flags. */
bool config_load(struct config *c, const char *file, bool *set);
bool config_load_text(struct config *c, const char *file, const char *text, size_t len, bool *set);

/* config_check asks whether all the values make sense together, and fills in
 * those that follow from others. */
bool config_check(struct config *c, const bool *set);

#endif
