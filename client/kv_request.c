/* SPDX-License-Identifier: Apache-2.0 */
#include "client/kv_request.h"

#include <string.h>
#include <strings.h>

#include "client/go_text.h"

/* --- ranges -------------------------------------------------------------------- */

/* As a range end, a single NUL means that the range has no end. */
static const ProtobufCBinaryData kv_request_no_end = {1, (uint8_t *)""};

ProtobufCBinaryData kv_request_prefix_end(struct pool *p, ProtobufCBinaryData key)
{
	uint8_t *end = (uint8_t *)pool_strndup(p, (char *)key.data, key.len);

	for (size_t i = key.len; i-- > 0;) {
		if (end[i] < 0xff) {
			end[i]++;
			return (ProtobufCBinaryData){i + 1, end};
		}
	}
	return kv_request_no_end;
}

void kv_request_prefix(struct pool *p, ProtobufCBinaryData *key, ProtobufCBinaryData *end)
{
	*end = kv_request_prefix_end(p, *key);
	if (key->len == 0)
		*key = kv_request_no_end;
}

/* kv_request_range reads key, range_end, --prefix and --from-key, which get and del
 * share. */
static int kv_request_range(struct ctl *ctl, const struct flagset *fs, ProtobufCBinaryData *key,
	ProtobufCBinaryData *end)
{
	bool prefix = flag_bool(fs, "prefix"), from_key = flag_bool(fs, "from-key");

	*key = pool_bytes(fs->args[0]);
	if (fs->n_args > 1) {
		if (prefix || from_key)
			return ctl_fail(ctl, CTL_BAD_ARGS,
				"too many arguments, only accept one argument when `--prefix` or "
				"`--from-key` is set");
		*end = pool_bytes(fs->args[1]);
	}
	if (!prefix && !from_key)
		return CTL_OK;
	*end = prefix && key->len ? kv_request_prefix_end(ctl->pool, *key) : kv_request_no_end;
	if (key->len == 0)
		*key = kv_request_no_end; /* a single NUL: the smallest key */
	return CTL_OK;
}

static int kv_request_prefix_xor_from_key(struct ctl *ctl, const struct flagset *fs)
{
	if (flag_bool(fs, "prefix") && flag_bool(fs, "from-key"))
		return ctl_fail(ctl, CTL_BAD_ARGS,
			"`--prefix` and `--from-key` cannot be set at the same time, choose one");
	return CTL_OK;
}

/* --- get ------------------------------------------------------------------------ */

struct kv_request_word {
	const char *name;
	int value;
};

/* kv_request_word looks a word up, ignoring case. An empty word is valid, and leaves *value. */
static bool kv_request_word(
	const struct kv_request_word *words, size_t n, const char *name, int *value)
{
	for (size_t i = 0; i < n; i++) {
		if (strcasecmp(words[i].name, name) == 0) {
			*value = words[i].value;
			return true;
		}
	}
	return *name == '\0';
}

static int kv_request_sort(struct ctl *ctl, const struct flagset *fs, Etcdserverpb__RangeRequest *r)
{
	static const struct kv_request_word orders[] = {
		{"ASCEND", ETCDSERVERPB__RANGE_REQUEST__SORT_ORDER__ASCEND},
		{"DESCEND", ETCDSERVERPB__RANGE_REQUEST__SORT_ORDER__DESCEND},
	};
	static const struct kv_request_word targets[] = {
		{"CREATE", ETCDSERVERPB__RANGE_REQUEST__SORT_TARGET__CREATE},
		{"KEY", ETCDSERVERPB__RANGE_REQUEST__SORT_TARGET__KEY},
		{"MODIFY", ETCDSERVERPB__RANGE_REQUEST__SORT_TARGET__MOD},
		{"VALUE", ETCDSERVERPB__RANGE_REQUEST__SORT_TARGET__VALUE},
		{"VERSION", ETCDSERVERPB__RANGE_REQUEST__SORT_TARGET__VERSION},
	};
	const char *order = flag_string(fs, "order"), *target = flag_string(fs, "sort-by");
	int sort_order = 0, sort_target = 0;

	if (!kv_request_word(orders, ARRAY_SIZE(orders), order, &sort_order))
		return ctl_fail(ctl, CTL_BAD_FEATURE, "bad sort order %s", order);
	if (!kv_request_word(targets, ARRAY_SIZE(targets), target, &sort_target))
		return ctl_fail(ctl, CTL_BAD_FEATURE, "bad sort target %s", target);
	/* Keys are in ascending order anyway. With a sort order, the server would read the whole
	 * range before it applies the limit. */
	if (sort_order == ETCDSERVERPB__RANGE_REQUEST__SORT_ORDER__ASCEND &&
		sort_target == ETCDSERVERPB__RANGE_REQUEST__SORT_TARGET__KEY)
		sort_order = ETCDSERVERPB__RANGE_REQUEST__SORT_ORDER__NONE;
	r->sort_order = (Etcdserverpb__RangeRequest__SortOrder)sort_order;
	r->sort_target = (Etcdserverpb__RangeRequest__SortTarget)sort_target;
	return CTL_OK;
}

/* kv_request_revisions reads one pair of --min-...-rev and --max-...-rev. */
static int kv_request_revisions(
	struct ctl *ctl, const struct flagset *fs, const char *of, int64_t *min, int64_t *max)
{
	*min = flag_int(fs, pool_printf(ctl->pool, "min-%s-rev", of));
	*max = flag_int(fs, pool_printf(ctl->pool, "max-%s-rev", of));
	if (*min < 0) /* as if it was not given */
		*min = 0;
	if (*max < 0)
		*max = 0;
	if (*max && *min > *max)
		return ctl_fail(ctl, CTL_BAD_FEATURE,
			"--min-%s-rev (%lld) is greater than --max-%s-rev (%lld)", of,
			(long long)*min, of, (long long)*max);
	return CTL_OK;
}

int kv_request_get(struct ctl *ctl, const struct flagset *fs, Etcdserverpb__RangeRequest **out)
{
	Etcdserverpb__RangeRequest *r = pool_alloc(ctl->pool, sizeof(*r));
	const char *consistency = flag_string(fs, "consistency");
	int code;

	etcdserverpb__range_request__init(r);
	*out = r;
	if (fs->n_args == 0)
		return ctl_fail(ctl, CTL_BAD_ARGS,
			"get command needs one argument as key and an optional argument as "
			"range_end");
	code = kv_request_prefix_xor_from_key(ctl, fs);
	if (code)
		return code;
	r->keys_only = flag_bool(fs, "keys-only");
	r->count_only = flag_bool(fs, "count-only");
	if (r->keys_only && r->count_only)
		return ctl_fail(ctl, CTL_BAD_ARGS,
			"`--keys-only` and `--count-only` cannot be set at the same time, choose "
			"one");
	if (strcmp(consistency, "l") != 0 && strcmp(consistency, "s") != 0)
		return ctl_fail(ctl, CTL_BAD_FEATURE, "unknown consistency flag %s",
			go_quoted(ctl->pool, consistency));
	r->serializable = *consistency == 's';
	code = kv_request_range(ctl, fs, &r->key, &r->range_end);
	if (code)
		return code;
	r->limit = flag_int(fs, "limit");
	if (flag_int(fs, "rev") > 0)
		r->revision = flag_int(fs, "rev");
	code = kv_request_sort(ctl, fs, r);
	if (!code)
		code = kv_request_revisions(
			ctl, fs, "create", &r->min_create_revision, &r->max_create_revision);
	if (!code)
		code = kv_request_revisions(
			ctl, fs, "mod", &r->min_mod_revision, &r->max_mod_revision);
	return code;
}

/* --- put and del ------------------------------------------------------------------ */

static int kv_request_put_usage(struct ctl *ctl)
{
	return ctl_fail(ctl, CTL_BAD_ARGS,
		"put command needs 1 argument and input from stdin or 2 arguments");
}

/* kv_request_value finds the value: the second argument, or all of standard input. */
static int kv_request_value(struct ctl *ctl, const struct flagset *fs, enum kv_request_stdin in,
	ProtobufCBinaryData *value)
{
	const struct strbuf *t;

	if (fs->n_args > 1) {
		*value = pool_bytes(fs->args[1]);
		return CTL_OK;
	}
	if (in != KV_REQUEST_ELSE_STDIN)
		return kv_request_put_usage(ctl);
	t = pool_read(ctl->pool, ctl->in);
	if (t->len == 0 || ferror(ctl->in))
		return kv_request_put_usage(ctl);
	*value = (ProtobufCBinaryData){t->len, (uint8_t *)t->data};
	return CTL_OK;
}

int kv_request_put(struct ctl *ctl, const struct flagset *fs, enum kv_request_stdin in,
	Etcdserverpb__PutRequest **out)
{
	Etcdserverpb__PutRequest *r = pool_alloc(ctl->pool, sizeof(*r));
	const char *lease = flag_string(fs, "lease"), *bad;
	int code = CTL_OK;

	etcdserverpb__put_request__init(r);
	*out = r;
	if (fs->n_args == 0)
		return kv_request_put_usage(ctl);
	r->key = pool_bytes(fs->args[0]);
	r->ignore_value = flag_bool(fs, "ignore-value");
	if (r->ignore_value && fs->n_args > 1)
		return ctl_fail(ctl, CTL_BAD_ARGS,
			"put command needs only 1 argument when 'ignore-value' is set");
	if (!r->ignore_value)
		code = kv_request_value(ctl, fs, in, &r->value);
	if (code)
		return code;
	bad = go_parse_int(lease, 16, &r->lease);
	if (bad)
		return ctl_fail(ctl, CTL_BAD_ARGS, "bad lease ID (%s), expecting ID in Hex",
			go_strconv_error(ctl->pool, "ParseInt", lease, bad));
	r->prev_kv = flag_bool(fs, "prev-kv");
	r->ignore_lease = flag_bool(fs, "ignore-lease");
	return CTL_OK;
}

int kv_request_del(
	struct ctl *ctl, const struct flagset *fs, Etcdserverpb__DeleteRangeRequest **out)
{
	Etcdserverpb__DeleteRangeRequest *r = pool_alloc(ctl->pool, sizeof(*r));
	int code;

	etcdserverpb__delete_range_request__init(r);
	*out = r;
	if (fs->n_args == 0 || fs->n_args > 2)
		return ctl_fail(ctl, CTL_BAD_ARGS,
			"del command needs one argument as key and an optional argument as "
			"range_end");
	code = kv_request_prefix_xor_from_key(ctl, fs);
	if (code)
		return code;
	r->prev_kv = flag_bool(fs, "prev-kv");
	return kv_request_range(ctl, fs, &r->key, &r->range_end);
}
