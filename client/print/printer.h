/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Output formats (--write-out): how answers are written to ctl->out.
 *
 * Each format has a table of the answers that it prints (printer_simple.c and so on). Lists of
 * endpoints are printed by printer_endpoints.c, in all formats.
 */
#ifndef CLIENT_PRINT_PRINTER_H
#define CLIENT_PRINT_PRINTER_H

#include "client/command.h"
#include "server/api/etcdserverpb/rpc.pb-c.h"

/* How one type of answer is printed: by a function, or by the format's words() with a text. */
struct printer_row {
	const ProtobufCMessageDescriptor *type;
	void (*print)(struct ctl *ctl, const ProtobufCMessage *m);
	const char *text; /* if this and print are NULL, the type can't be printed */
};

struct printer {
	const char *name;
	const struct printer_row *rows; /* searched first; the last row has no type */
	void (*words)(struct ctl *ctl, const ProtobufCMessage *m, const char *text);
	/* for all other answers; NULL: they cannot be printed */
	void (*message)(struct ctl *ctl, const ProtobufCMessage *m);
};

extern const struct printer printer_simple;
extern const struct printer printer_json;
extern const struct printer printer_fields;
extern const struct printer printer_table;
extern const struct printer printer_protobuf;

/* printer_find returns the format of that name, NULL if there is none. */
const struct printer *printer_find(const char *name);

/* printer_reply prints the answer m.
 * Returns: CTL_OK; or CTL_BAD_FEATURE, after printing an error, if the format does not support
 *          m. */
int printer_reply(struct ctl *ctl, const ProtobufCMessage *m);

/* printer_cannot prints that the format does not support this output. Returns: CTL_BAD_FEATURE. */
int printer_cannot(struct ctl *ctl);

/* --- endpoints -------------------------------------------------------------------- */

/* The health of one endpoint. */
struct endpoint_health {
	const char *endpoint;
	bool health;
	const char *took;  /* a Go duration, "" if nothing was asked */
	const char *error; /* NULL: none */
};

/* The answer of one endpoint. */
struct endpoint_reply {
	const char *endpoint;
	const ProtobufCMessage *reply;
};

/* These print the results of n endpoints. printer_status and printer_hashkv require answers of the
 * matching type. Returns: as printer_reply. */
int printer_health(struct ctl *ctl, const struct endpoint_health *h, size_t n);
int printer_status(struct ctl *ctl, const struct endpoint_reply *list, size_t n);
int printer_hashkv(struct ctl *ctl, const struct endpoint_reply *list, size_t n);

/* --- rows ------------------------------------------------------------------------- */

enum { PRINTER_COLUMNS = 16 };

/* A table cell and the heading of its column. The format simple separates cells by commas. */
struct printer_cell {
	const char *heading, *text;
};

/* A row ends with a cell that has no heading. */
struct printer_cells {
	struct printer_cell cells[PRINTER_COLUMNS + 1];
};

/* printer_rows prints n rows as a table, or in the format simple as lines.
 * Requires: rows[0] has its headings also if n is 0. */
void printer_rows(struct ctl *ctl, const struct printer_cells *rows, size_t n);

/* A number or version, for all formats. */
struct printer_value {
	const char *heading, *text; /* as of a cell */
	const char *field, *json;   /* its names in the formats fields and json, */
	const char *value;          /* and its value in them */
};

/* printer_record prints n values that belong together. Returns: as printer_reply. */
int printer_record(struct ctl *ctl, const struct printer_value *values, size_t n);

/* printer_members prints the rows of `member list`. */
void printer_members(struct ctl *ctl, const ProtobufCMessage *m);

/* --- words ------------------------------------------------------------------------ */

/* printer_join returns n texts with a separator between them. */
const char *printer_join(struct pool *p, char *const *list, size_t n, const char *separator);

/* printer_size formats a number of bytes for people: 20 kB. */
const char *printer_size(struct pool *p, uint64_t bytes);

/* printer_enum returns the name of a value. */
const char *printer_enum(const ProtobufCEnumDescriptor *type, int value);

/* --- messages --------------------------------------------------------------------- */

/* printer_of_header returns the header of an answer, NULL if it has none. */
const Etcdserverpb__ResponseHeader *printer_of_header(const ProtobufCMessage *m);

/* printer_header returns h, or a header of zeros for none. */
const Etcdserverpb__ResponseHeader *printer_header(const Etcdserverpb__ResponseHeader *h);

/* printer_of_op returns the answer to one operation of a transaction, or NULL for a kind of
 * operation that txn can't request. */
const ProtobufCMessage *printer_of_op(const Etcdserverpb__ResponseOp *op);

/* printer_field finds a field by name, ignoring case. "granted-ttl" finds grantedTTL, and "Key"
 * also finds keys. Requires: the field exists. */
const ProtobufCFieldDescriptor *printer_field(const ProtobufCMessage *m, const char *name);

/* printer_name returns the next name of a list separated by spaces, or NULL at its end. */
const char *printer_name(struct pool *p, const char **names);

/* printer_print_fields prints fields of m in the format fields: names has their names, with
 * spaces between (see printer_fields.c). */
void printer_print_fields(
	struct ctl *ctl, const char *prefix, const ProtobufCMessage *m, const char *names);

#endif
