# SPDX-License-Identifier: Apache-2.0
"""Messages as the JSON gateway writes them (bytes in base64, integers maybe as
text) to protobuf and back, by the .proto files themselves."""

import binascii
import os
import re
from typing import Any

ROOT = os.path.abspath(__file__).rsplit(os.sep, 3)[0]
FILES = ["server/api/etcdserverpb/rpc.proto", "server/api/mvccpb/kv.proto", "server/api/authpb/auth.proto",
         "server/api/v3lockpb/v3lock.proto", "server/api/v3electionpb/v3election.proto"]
SIGNED = ("int32", "int64")

MESSAGES: dict[str, dict[str, tuple[int, str, bool]]] = {}  # for each field: number, type, whether it repeats
ENUMS: dict[str, dict[str, int]] = {}
METHODS: dict[str, tuple[str, str, str]] = {}  # gRPC's path, the types of the request and of the response


def _read(path: str) -> None:
    """Names are kept without their packages: none is there twice."""
    with open(os.path.join(ROOT, path), encoding="utf-8") as f:
        text = re.sub(r"//[^\n]*|/\*.*?\*/|\[[^]]*\]", " ", f.read(), flags=re.S)
    package = re.findall(r"package (\w+)", text)[0]
    stack = []
    for m in re.finditer(r"(message|enum|service|oneof)\s+(\w+)\s*\{|rpc (\w+)\(([^)]*)\) returns \(([^)]*)\)\s*\{\s*\}"
                         r"|(repeated\s+)?([\w.]+)\s+(\w+)\s*=\s*(\d+)\s*;|(\w+)\s*=\s*(\d+)\s*;|\}", text):
        kind, name, rpc, takes, gives, repeated, type_, field, number, value, value_number = m.groups()
        if kind:
            stack.append((kind, name))
            if kind == "message":
                MESSAGES[name] = {}
            elif kind == "enum":
                ENUMS[name] = {}
        elif rpc:
            METHODS[rpc] = ("/%s.%s/%s" % (package, stack[-1][1], rpc), takes.split()[-1].split(".")[-1],
                            gives.split()[-1].split(".")[-1])
        elif type_:
            owner = [n for k, n in stack if k == "message"][-1]
            MESSAGES[owner][field] = (int(number), type_.split(".")[-1], bool(repeated))
        elif value:
            ENUMS[stack[-1][1]][value] = int(value_number)
        else:
            stack.pop()


for _file in FILES:
    _read(_file)
_BY_NUMBER = {message: {number: (name, kind, repeated) for name, (number, kind, repeated) in fields.items()}
              for message, fields in MESSAGES.items()}
_ONE_BYTE = [bytes([v]) for v in range(0x80)]


def varint(v: int) -> bytes:
    if 0 <= v < 0x80:
        return _ONE_BYTE[v]
    out = bytearray()
    v &= (1 << 64) - 1
    while v >= 0x80:
        out.append(v & 0x7f | 0x80)
        v >>= 7
    out.append(v)
    return bytes(out)


def _value(number: int, kind: str, value: Any) -> bytes:
    if kind in MESSAGES:
        data = encode(kind, value)
    elif kind == "bytes":
        data = binascii.a2b_base64(value)
    elif kind == "string":
        data = value.encode()
    else:
        if kind in ENUMS and isinstance(value, str):
            value = ENUMS[kind][value]
        return varint(number << 3) + varint(int(value))
    return varint(number << 3 | 2) + varint(len(data)) + data


ONEOF = {"version", "create_revision", "mod_revision", "value", "lease"}


def encode(message: str, values: dict[str, Any]) -> bytes:
    """Empty bytes are left out, as most clients do, but in what is a range: to etcd a
    range_end that is sent and empty stands for all keys that follow."""
    out = b""
    for name, value in values.items():
        number, kind, repeated = MESSAGES[message][name]
        if value == "" and not (message == "Compare" and name in ONEOF or name == "range_end"):
            continue
        for v in value if repeated else [value]:
            out += _value(number, kind, v)
    return out


def _varint(b: bytes, at: int) -> tuple[int, int]:
    v, shift = b[at], 7
    if v < 0x80:
        return v, at + 1
    v &= 0x7f
    for byte in b[at + 1:at + 10]:
        v |= (byte & 0x7f) << shift
        shift += 7
        if byte < 0x80:
            return v, at + shift // 7
    raise ValueError("a varint does not end")


def decode(message: str, b: bytes, as_json: bool = False) -> dict[Any, Any]:
    """All that is in there, zeros too if they were sent; a field that is not in the
    .proto files under its number.

    as_json: as the JSON gateway writes it, with bytes in base64, 64-bit integers as text, and no default values."""
    names = _BY_NUMBER[message]
    out: dict[Any, Any] = {}
    v: Any
    at = 0
    while at < len(b):
        tag, at = _varint(b, at)
        name, kind, repeated = names.get(tag >> 3) or (tag >> 3, "", True)
        n, at = _varint(b, at)  # the value, or its length
        if tag & 7 == 0:
            v = n - (1 << 64) if n >> 63 and kind in SIGNED else n
            if kind == "bool":
                v = bool(n)
            elif kind in ENUMS:
                v = next((word for word, i in ENUMS[kind].items() if i == n), n)
            elif as_json and kind in ("int64", "uint64"):
                v = str(v)
        else:
            assert tag & 7 == 2, tag
            v, at = b[at:at + n], at + n
            if kind in MESSAGES:
                v = decode(kind, v, as_json)
            elif kind == "string":
                v = v.decode()
            elif as_json:
                v = binascii.b2a_base64(v, newline=False).decode()
        if repeated:
            out.setdefault(name, []).append(v)
        elif n or not as_json or kind in MESSAGES:
            out[name] = v
    return out
