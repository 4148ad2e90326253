# SPDX-License-Identifier: Apache-2.0
"""The table of certificates. It has no verdicts: a real etcd gives them."""

import itertools
from collections.abc import Iterator
from dataclasses import dataclass, replace
from typing import Any

from server.test.certificates import x509
from server.test.certificates.x509 import Cert, common_name, der, extension, integer, oid, sequence

PAST = (2000, 2001)
FUTURE = (9000, 9999)
PURPOSES = {
    "server": "1.3.6.1.5.5.7.3.1",
    "client": "1.3.6.1.5.5.7.3.2",
    "email": "1.3.6.1.5.5.7.3.4",
    "any": "2.5.29.37.0",
    "step-up": "2.16.840.1.113730.4.1",
}
KEY_USAGES = {"sign": b"\7\x80", "encipher": b"\4\x30", "agree": b"\3\x08", "certify": b"\2\x04"}
NETSCAPE_TYPES = {"client": b"\7\x80", "server": b"\6\x40", "mail CA": b"\1\x02"}
PERMITTED, EXCLUDED = x509.EXPLICIT, x509.EXPLICIT + 1
NUMBERS = itertools.count()


@dataclass
class Case:
    name: str
    sent: list[Cert]
    trusted: list[Cert]
    host: str = "127.0.0.1"  # that a client dials


def names(*texts: str, critical: bool = False) -> bytes:
    return extension("2.5.29.17", sequence(*map(x509.general_name, texts)), critical)


def key_usage(name: str) -> bytes:
    return extension("2.5.29.15", der(x509.BITS, KEY_USAGES[name]), critical=True)


def purposes(words: str) -> bytes:
    return extension("2.5.29.37", sequence(*(oid(PURPOSES[word]) for word in words.split())))


def netscape(name: str, critical: bool = False) -> bytes:
    return extension("2.16.840.1.113730.1.1", der(x509.BITS, NETSCAPE_TYPES[name]), critical)


def is_authority(path_length: int | None = None) -> bytes:
    limit = b"" if path_length is None else integer(path_length)
    return extension("2.5.29.19", sequence(der(x509.BOOLEAN, b"\xff"), limit), critical=True)


def constraint(tag: int, name: str, critical: bool = True) -> bytes:
    return extension("2.5.29.30", sequence(der(tag, sequence(x509.general_name(name)))), critical)


def key_id(text: bytes) -> bytes:
    return extension("2.5.29.14", der(x509.OCTETS, text))


def issuer_id(text: bytes, *more: bytes) -> bytes:
    return extension("2.5.29.35", sequence(der(x509.IMPLICIT, text), *more))


def authority(*more: bytes, **fields: Any) -> Cert:
    """Each authority has its own name, so one server can trust those of all cases."""
    key = "P-256#intermediate" if "issuer" in fields else "P-256#root"
    cert = Cert(common_name(f"ca {next(NUMBERS)}"), key, extensions=(is_authority(), *more))
    return replace(cert, **fields)


HERE = "IP:127.0.0.1"
ROOT = authority()


def leaf(*more: bytes, **fields: Any) -> Cert:
    return replace(Cert(common_name("leaf"), "P-256", ROOT, (names(HERE), *more)), **fields)


def named(*texts: str, **fields: Any) -> Cert:
    return leaf(extensions=(names(*texts),), **fields)


def chain(name: str, cert: Cert, host: str = "127.0.0.1") -> Case:
    """The root is trusted, and the other certificates are sent in order."""
    sent = []
    while cert.issuer:
        sent.append(cert)
        cert = cert.issuer
    return Case(name, sent, [cert], host)


def usages() -> Iterator[Case]:
    yield chain("plain", leaf())
    yield chain("Kubernetes", leaf(key_usage("encipher"), purposes("server client"), key="RSA"))
    for name in KEY_USAGES:
        yield chain(f"key usage {name}", leaf(key_usage(name), key="RSA"))
    yield chain("ECDSA key that may not sign", leaf(key_usage("encipher")))
    for name in "sign", "certify":
        yield chain(f"root's key usage {name}", leaf(issuer=authority(key_usage(name))))
        middle = authority(key_usage(name), issuer=ROOT)
        yield chain(f"intermediate's key usage {name}", leaf(issuer=middle))
    for name in PURPOSES:
        yield chain(f"purpose {name}", leaf(purposes(name)))
    for name in "server", "client", "any":
        yield chain(f"root's purpose {name}", leaf(issuer=authority(purposes(name))))
    middle = authority(purposes("client"), issuer=ROOT)
    yield chain("purpose any below client", leaf(purposes("any"), issuer=middle))
    for name in "client", "server":
        yield chain(f"Netscape {name}", leaf(netscape(name)))
    yield chain("Netscape critical", leaf(netscape("client", critical=True)))
    yield chain("Netscape mail CA", leaf(issuer=authority(netscape("mail CA"))))


def encodings() -> Iterator[Case]:
    unknown = extension("1.2.3.4", der(x509.NULL))
    yield chain("unknown extension", leaf(unknown))
    yield chain("extension twice", leaf(unknown, unknown))
    yield chain("unknown critical", leaf(extension("1.2.3.4", der(x509.NULL), critical=True)))
    yield chain("version 1", leaf(extensions=()))
    yield chain("serial 0", leaf(serial=0))
    yield chain("negative serial", leaf(serial=-5))
    for text in "a_b", "*.b":
        yield chain(f"printable {text}", leaf(subject=common_name(text, x509.PRINTABLE)))
    policy = extension("2.5.29.32", sequence(sequence(oid("1.2.3"))))
    required = extension("2.5.29.36", sequence(integer(0, x509.IMPLICIT)))
    middle = authority(policy, required, issuer=ROOT)
    yield chain("required policy", leaf(policy, issuer=middle))
    yield chain("required policy missing", leaf(issuer=middle))


def algorithms() -> Iterator[Case]:
    for key in x509.KEYS:
        yield chain(f"key {key}", leaf(key=key))
    for key in "P-224", "P-521", "secp256k1", "compressed point":
        yield chain(f"issuer's key {key}", leaf(issuer=authority(issuer=ROOT, key=key)))
    for key in "RSA-1024", "RSA-PSS":
        middle = authority(issuer=ROOT, key=key)
        yield chain(f"issuer's key {key}", leaf(issuer=middle, signature="RSA-PSS"))
    for name in x509.SIGNATURES:
        key = name.partition("-")[0].replace("ECDSA", "P-384")
        middle = authority(issuer=ROOT, key=key)
        yield chain(f"signature {name}", leaf(issuer=middle, signature=name))
    yield chain("root signs itself with SHA-1", leaf(issuer=authority(signature="ECDSA-SHA1")))


def hosts() -> Iterator[Case]:
    for name in "IP:127.0.0.7", "IP:::ffff:127.0.0.1", "DNS:localhost", "DNS:127.0.0.1":
        yield chain(f"only {name}", named(name))
    for name in "DNS:LocalHost", "DNS:localhost.", "DNS:local*", "DNS:*":
        yield chain(f"localhost by {name}", named(HERE, name), "localhost")
    only_common = leaf(subject=common_name("localhost"), extensions=())
    yield chain("localhost by common name", only_common, "localhost")
    for name in "DNS:\xe9.test", "URI:spiffe://a.test/b", "URI:https://a..test", "URI:x://a b":
        yield chain(f"also {name}", named(HERE, name))
    yield chain("critical dirName", leaf(extensions=(names("dirName:a", critical=True),)))


def constraints() -> Iterator[Case]:
    for limit, name in (
        ("DNS:a.test", "DNS:b.a.test"),
        ("DNS:.a.test", "DNS:a.test"),
        ("DNS:b.a.test", "DNS:*.a.test"),
        ("IP:127.0.0.0/8", "DNS:a.test"),
        ("email:a.test", "email:me@b.a.test"),
        ("URI:a.test", "URI:spiffe://b.a.test/c"),
        ("URI:a.test", "URI:spiffe://127.0.0.1/c"),
        ("dirName:leaf", "DNS:a.test"),
    ):
        for verb, tag in ("permits", PERMITTED), ("excludes", EXCLUDED):
            root = authority(constraint(tag, limit))
            yield chain(f"{verb} {limit}, has {name}", named(HERE, name, issuer=root))
    for limit in "DNS:a.test.", "DNS:a..test", "email:me@a.test.", "URI:a.test.", "URI:10.0.0.1":
        middle = authority(constraint(EXCLUDED, limit), issuer=ROOT)
        yield chain(f"excludes the flawed {limit}", named(HERE, "DNS:b.a.test", issuer=middle))
    root = authority(constraint(PERMITTED, "DNS:a.test"))
    yield chain("common name not permitted", leaf(issuer=root, subject=common_name("b.test")))
    root = authority(constraint(PERMITTED, "dirName:other", critical=False))
    yield chain("subject not permitted", leaf(issuer=root))
    for length in 0, 1:
        root = authority(extensions=(is_authority(length),))
        yield chain(f"path length {length}", leaf(issuer=authority(issuer=root)))
        old = authority(extensions=(is_authority(length), key_id(b"old")))
        new = authority(key_id(b"new"), issuer_id(b"old"), issuer=old, subject=old.subject)
        yield chain(f"path length {length}, self-issued", leaf(issuer_id(b"new"), issuer=new))


def authorities() -> Iterator[Case]:
    kinds: dict[str, dict[str, Any]] = {
        "expired": {"years": PAST},
        "future": {"years": FUTURE},
        "version 1": {"extensions": ()},
        "CA:FALSE": {"extensions": (extension("2.5.29.19", sequence()),)},
        "only key usage": {"extensions": (key_usage("certify"),)},
    }
    for name, fields in kinds.items():
        yield chain(f"root {name}", leaf(issuer=authority(**fields)))
        yield chain(f"intermediate {name}", leaf(issuer=authority(issuer=ROOT, **fields)))
        middle = authority(issuer=authority(), **fields)
        yield Case(f"trusted issuer {name}", [leaf(issuer=middle)], [middle])
    yield chain("expired", leaf(years=PAST))
    yield chain("future", leaf(years=FUTURE))
    yield Case("unknown root", [leaf(issuer=authority())], [ROOT])
    other = replace(ROOT, key="P-256#other")
    yield Case("root's name, another key", [leaf(issuer=other), other], [ROOT])
    other = replace(ROOT, subject=ROOT.subject.replace(b"ca", b"CA"))
    yield Case("root's name in capitals", [leaf(issuer=other)], [ROOT])
    yield chain("subject of its issuer", leaf(subject=ROOT.subject))
    root = authority(key_id(b"a"))
    yield chain(
        "subject of its issuer, as by cfssl", leaf(key_id(b"b"), issuer=root, subject=root.subject)
    )
    middle = authority(issuer=ROOT, subject=ROOT.subject)
    yield chain("one subject three times", leaf(issuer=middle, subject=ROOT.subject))
    yield chain("subject of its issuer, expired", leaf(subject=ROOT.subject, years=PAST))
    yield Case("subject of its issuer, forged", [leaf(issuer=None, subject=ROOT.subject)], [ROOT])
    root = authority(constraint(PERMITTED, "DNS:a.test"))
    cert = named(HERE, "DNS:b.test", issuer=root, subject=root.subject)
    yield chain("subject of its issuer, not permitted", cert)
    yield Case("self-signed", [leaf(issuer=None)], [ROOT])
    for name, issuer in ("self-signed", None), ("leaf", authority()):
        cert = leaf(subject=common_name("trusted " + name), issuer=issuer)
        yield Case(f"trusted {name}", [cert], [cert])
        cert = replace(cert, years=PAST)
        yield Case(f"trusted {name} expired", [cert], [cert])
    yield chain("other key identifier", leaf(issuer_id(b"a"), issuer=authority(key_id(b"b"))))
    renewed = authority(key_id(b"a"), serial=2)
    old_name = der(x509.EXPLICIT + 1, der(x509.EXPLICIT + 4, renewed.subject))
    old_id = issuer_id(b"a", old_name, integer(1, x509.IMPLICIT + 2))
    yield chain("root renewed with another serial", leaf(old_id, issuer=renewed))


def paths() -> Iterator[Case]:
    twins: dict[str, dict[str, Any]] = {
        "another key": {"key": "P-256#other"},
        "expired": {"years": PAST},
        "for mail": {"extensions": (is_authority(), purposes("email"))},
    }
    for name, fields in twins.items():
        root = authority()
        yield Case(f"first root {name}", [leaf(issuer=root)], [replace(root, **fields), root])
        root = authority()
        yield Case(f"second root {name}", [leaf(issuer=root)], [root, replace(root, **fields)])
        middle = authority(issuer=ROOT)
        sent = [leaf(issuer=middle), replace(middle, **fields), middle]
        yield Case(f"first intermediate {name}", sent, [ROOT])

    upper = authority(issuer=ROOT, key="P-256#other")
    lower = authority(issuer=upper)
    cert = leaf(issuer=lower)
    yield Case("reversed chain", [cert, ROOT, upper, lower], [ROOT])
    yield Case("gap in the chain", [cert, lower], [ROOT])
    yield Case("doubled chain", [cert, cert, lower, lower, upper], [ROOT])
    yield Case("cycle", [cert, lower, replace(upper, issuer=lower)], [ROOT])
    yield Case("spare expired", [leaf(), authority(years=PAST)], [ROOT])
    yield Case("spare secp256k1", [leaf(), authority(key="secp256k1")], [ROOT])
    middle = authority(issuer=authority())
    yield Case("trusted intermediate", [leaf(issuer=middle)], [middle])
    middle = authority(issuer=ROOT)
    trusted = [replace(middle, years=PAST), ROOT]
    yield Case("trusted intermediate expired", [leaf(issuer=middle), middle], trusted)


GROUPS = usages, encodings, algorithms, hosts, constraints, authorities, paths
CASES = [case for group in GROUPS for case in group()]
