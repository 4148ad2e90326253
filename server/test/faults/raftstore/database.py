# SPDX-License-Identifier: Apache-2.0
"""Reads the database of a node that has stopped, by LMDB's C library."""

import ctypes
import os
from ctypes import byref

MDB_NOSUBDIR = 0x4000
MDB_RDONLY = 0x20000
MDB_NOLOCK = 0x400000
MDB_NEXT = 8
MDB_NOTFOUND = -30798


class Value(ctypes.Structure):
    """MDB_val."""

    _fields_ = [("size", ctypes.c_size_t), ("data", ctypes.c_void_p)]

    def __bytes__(self) -> bytes:
        return ctypes.string_at(self.data, self.size)


def read(path: str) -> dict[str, bytes]:
    """The keys of the clients, and their encoded values. Raises OSError."""

    def check(status: int) -> None:
        if status:
            raise OSError(f"{path}: LMDB has returned {status}")

    lmdb = ctypes.CDLL("liblmdb.so.0")
    env = ctypes.c_void_p()
    txn = ctypes.c_void_p()
    cursor = ctypes.c_void_p()
    bucket = ctypes.c_uint()
    check(lmdb.mdb_env_create(byref(env)))
    check(lmdb.mdb_env_set_maxdbs(env, 1))
    check(lmdb.mdb_env_set_mapsize(env, ctypes.c_size_t(os.path.getsize(path))))
    check(lmdb.mdb_env_open(env, os.fsencode(path), MDB_NOSUBDIR | MDB_RDONLY | MDB_NOLOCK, 0))
    check(lmdb.mdb_txn_begin(env, None, MDB_RDONLY, byref(txn)))
    check(lmdb.mdb_dbi_open(txn, b"key", 0, byref(bucket)))
    check(lmdb.mdb_cursor_open(txn, bucket, byref(cursor)))

    key = Value()
    value = Value()
    pairs = {}
    while True:
        status = lmdb.mdb_cursor_get(cursor, byref(key), byref(value), MDB_NEXT)
        if status == MDB_NOTFOUND:
            break
        check(status)
        pairs[bytes(key).decode()] = bytes(value)

    lmdb.mdb_cursor_close(cursor)
    lmdb.mdb_txn_abort(txn)
    lmdb.mdb_env_close(env)
    return pairs
