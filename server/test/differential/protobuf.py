# SPDX-License-Identifier: Apache-2.0
"""Messages as the JSON gateway writes them (bytes in base64, integers maybe as
text) to protobuf and back, by the .proto files themselves."""

import base64
import os
import re

ROOT = os.path.abspath(__file__).rsplit(os.sep, 4)[0]
FILES = ["server/api/etcdserverpb/rpc.proto", "server/api/mvccpb/kv.proto", "server/api/authpb/auth.proto",
         "server/api/v3lockpb/v3lock.proto", "server/api/v3electionpb/v3election.proto"]
SIGNED = ("int32", "int64")

MESSAGES, ENUMS, METHODS = {}, {}, {}


def _read(path):
    """Names are kept without their packages: none is there twice."""
    with open(os.path.join(ROOT, path), encoding="utf-8") as f:
        text = re.sub(r"//[^\n]*|/\*.*?\*/|\[[^]]*\]", " ", f.read(), flags=re.S)
    package = re.search(r"package (\w+)", text).group(1)
    stack = []
    for m in re.finditer(r"(message|enum|service|oneof)\s+(\w+)\s*\{|rpc (\w+)\(([^)]*)\) returns \(([^)]*)\)\s*\{\s*\}"
                         r"|(repeated\s+)?([\w.]+)\s+(\w+)\s*=\s*(\d+)\s*;|(\w+)\s*=\s*(\d+)\s*;|\}", text):
        kind, name, rpc, takes, gives, repeated, type_, field, number, value, value_number = m.groups()
        if kind:
            stack.append((kind, name))
            if kind != "oneof":
                {"message": MESSAGES, "enum": ENUMS, "service": {}}[kind][name] = {}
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


def varint(v):
    out = bytearray()
    v &= (1 << 64) - 1
    while v >= 0x80:
        out.append(v & 0x7f | 0x80)
        v >>= 7
    out.append(v)
    return bytes(out)


def _value(number, kind, value):
    if kind in MESSAGES:
        data = encode(kind, value)
    elif kind == "bytes":
        data = base64.b64decode(value)
    elif kind == "string":
        data = value.encode()
    else:
        if kind in ENUMS and isinstance(value, str):
            value = ENUMS[kind][value]
        return varint(number << 3) + varint(int(value))
    return varint(number << 3 | 2) + varint(len(data)) + data


ONEOF = {"version", "create_revision", "mod_revision", "value", "lease"}


def encode(message, values):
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


def _varint(b, at):
    v = shift = 0
    while True:
        v |= (b[at] & 0x7f) << shift
        shift, at = shift + 7, at + 1
        if b[at - 1] < 0x80:
            return v, at


_BY_NUMBER = {message: {number: (name, kind, repeated) for name, (number, kind, repeated) in fields.items()}
              for message, fields in MESSAGES.items()}


def decode(message, b, as_json=False):
    """All that is in there, zeros too if they were sent; a field that is not in the
    .proto files under its number.

    as_json: as the JSON gateway writes it, with bytes in base64, 64-bit integers as text, and no default values."""
    names = _BY_NUMBER[message]
    at, out = 0, {}
    while at < len(b):
        tag, at = _varint(b, at)
        name, kind, repeated = names.get(tag >> 3, (tag >> 3, "", True))
        if tag & 7 == 0:
            n, at = _varint(b, at)
            v = n
            if kind in SIGNED and v >> 63:
                v -= 1 << 64
            elif kind == "bool":
                v = bool(v)
            elif kind in ENUMS:
                v = next((n for n, i in ENUMS[kind].items() if i == v), v)
            if as_json and kind in ("int64", "uint64"):
                v = str(v)
        else:
            assert tag & 7 == 2, tag
            n, at = _varint(b, at)
            v, at = b[at:at + n], at + n
            if kind in MESSAGES:
                v = decode(kind, v, as_json)
            elif kind == "string":
                v = v.decode()
            elif as_json:
                v = base64.b64encode(v).decode()
        if repeated:
            out.setdefault(name, []).append(v)
        elif n or not as_json or kind in MESSAGES:
            out[name] = v
    return out
