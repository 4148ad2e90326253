/* SPDX-License-Identifier: Apache-2.0 */
#include "server/mvcc/backend_sums.h"

#include "server/base/crc32c.h"

static char sums_key[] = "sums";

/* In the machine's byte order, like the rest of LMDB's file. */
struct stored_sums {
	struct backend_sums sums;
	uint64_t txn_id;
	uint64_t crc; /* of the fields above */
};

static uint32_t crc_of(const struct stored_sums *s)
{
	return crc32c(0, s, offsetof(struct stored_sums, crc));
}

/* The key's length counts, too, or a byte could move between the key and the value. */
struct pair_crc pair_crc_of(struct backend_value key, struct backend_value value)
{
	uint32_t of_key = crc32c((uint32_t)key.len, key.data, key.len);

	return (struct pair_crc){of_key, crc32c(of_key, value.data, value.len)};
}

int backend_sums_get(MDB_txn *txn, size_t id, struct backend_sums *sums)
{
	MDB_val key = {strlen(sums_key), sums_key};
	MDB_val value;
	struct stored_sums s;
	int rc = mdb_get(txn, BACKEND_MAIN_DBI, &key, &value);

	if (rc)
		return rc;
	if (value.mv_size != sizeof s)
		return MDB_CORRUPTED;
	memcpy(&s, value.mv_data, sizeof s);
	if (s.crc != crc_of(&s))
		return MDB_CORRUPTED;
	/* Sums of a later transaction count. A torn copy has them, and must fail the check. */
	if (s.txn_id < id)
		return MDB_NOTFOUND;
	*sums = s.sums;
	return 0;
}

int backend_sums_commit(MDB_txn *txn, const struct backend_sums *sums)
{
	struct stored_sums s = {.sums = *sums, .txn_id = mdb_txn_id(txn)};
	MDB_val key = {strlen(sums_key), sums_key};
	MDB_val value = {sizeof s, &s};

	s.crc = crc_of(&s);
	int rc = mdb_put(txn, BACKEND_MAIN_DBI, &key, &value, 0);
	if (!rc)
		return mdb_txn_commit(txn);
	mdb_txn_abort(txn);
	return rc;
}
