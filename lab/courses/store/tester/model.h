/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A very simple store that runs beside the student's, and computes the correct replies.
 */
#ifndef STORE_MODEL_H
#define STORE_MODEL_H

#include "../store.h"

struct model;

struct model *model_new(void);

/* Returns: the reply to a request. Fields that don't belong to the reply are 0. */
struct reply model_do(struct model *model, const struct request *request);

/* model_set_version changes the version of a key, if the key exists. */
void model_set_version(struct model *model, const char *name, int version);

/* model_key returns the key at a position, counted from 0, or NULL after the last key. */
const char *model_key(const struct model *model, int place);

/* Returns: whether a and b are equal as replies to this request. */
bool same_reply(const struct request *request, const struct reply *a, const struct reply *b);

/* A reply as text, such as `OK, "x", version 3`. The fourth call after this one overwrites it. */
const char *reply_text(const struct request *request, const struct reply *reply);

/* A request as text, such as `PUT k="x" (version 3)`. The second call after this one overwrites
 * it. */
const char *request_text(const struct request *request);

#endif
