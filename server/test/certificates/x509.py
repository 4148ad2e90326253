# SPDX-License-Identifier: Apache-2.0
"""Encodes certificates (RFC 5280). The program openssl only makes keys and signatures: its releases
add different extensions to a certificate, and refuse to write some that the tests need."""

from __future__ import annotations

import ipaddress
import ssl
import subprocess
from dataclasses import dataclass
from pathlib import Path

BOOLEAN, INTEGER, BITS, OCTETS, NULL, OID = range(1, 7)
UTF8, PRINTABLE, TIME, SEQUENCE, SET = 0x0C, 0x13, 0x18, 0x30, 0x31
IMPLICIT, EXPLICIT = 0x80, 0xA0
EMAIL, DNS, URI, IP = 0x81, 0x82, 0x86, 0x87


def der(tag: int, *parts: bytes) -> bytes:
    body = b"".join(parts)
    size = len(body)
    if size < 0x80:
        return bytes([tag, size]) + body
    width = (size.bit_length() + 7) // 8
    return bytes([tag, 0x80 + width]) + size.to_bytes(width, "big") + body


def sequence(*parts: bytes) -> bytes:
    return der(SEQUENCE, *parts)


def integer(value: int, tag: int = INTEGER) -> bytes:
    return der(tag, value.to_bytes(value.bit_length() // 8 + 1, "big", signed=True))


def oid(text: str) -> bytes:
    first, second, *rest = map(int, text.split("."))
    body = [40 * first + second]
    for arc in rest:
        body += [0x80 | arc >> shift & 0x7F for shift in (21, 14, 7) if arc >> shift]
        body.append(arc & 0x7F)
    return der(OID, bytes(body))


def common_name(text: str, tag: int = UTF8) -> bytes:
    return sequence(der(SET, sequence(oid("2.5.4.3"), der(tag, text.encode()))))


def extension(name: str, value: bytes, critical: bool = False) -> bytes:
    flag = der(BOOLEAN, b"\xff") if critical else b""
    return sequence(oid(name), flag, der(OCTETS, value))


def general_name(text: str) -> bytes:
    """Encodes a name in OpenSSL's notation, such as DNS:localhost or IP:10.0.0.0/8."""
    kind, _, value = text.partition(":")
    if kind == "dirName":
        return der(EXPLICIT + 4, common_name(value))
    if kind == "IP" and "/" in value:
        network = ipaddress.ip_network(value)
        return der(IP, network.network_address.packed, network.netmask.packed)
    if kind == "IP":
        return der(IP, ipaddress.ip_address(value).packed)
    return der({"email": EMAIL, "DNS": DNS, "URI": URI}[kind], value.encode())


def pss(salt_bytes: int) -> bytes:
    sha256 = sequence(oid("2.16.840.1.101.3.4.2.1"), der(NULL))
    mask = sequence(oid("1.2.840.113549.1.1.8"), sha256)
    fields = [sha256, mask, integer(salt_bytes)]
    tagged = [der(EXPLICIT + number, field) for number, field in enumerate(fields)]
    return oid("1.2.840.113549.1.1.10") + sequence(*tagged)


PSS_OPTIONS = "-digest sha256 -pkeyopt rsa_padding_mode:pss -pkeyopt rsa_pss_saltlen:"
# Each algorithm's identifier, and its options for `openssl pkeyutl`.
SIGNATURES = {
    "ECDSA-SHA1": (oid("1.2.840.10045.4.1"), "-digest sha1"),
    "ECDSA-SHA224": (oid("1.2.840.10045.4.3.1"), "-digest sha224"),
    "ECDSA-SHA256": (oid("1.2.840.10045.4.3.2"), "-digest sha256"),
    "ECDSA-SHA384": (oid("1.2.840.10045.4.3.3"), "-digest sha384"),
    "RSA-MD5": (oid("1.2.840.113549.1.1.4") + der(NULL), "-digest md5"),
    "RSA-SHA1": (oid("1.2.840.113549.1.1.5") + der(NULL), "-digest sha1"),
    "RSA-SHA512": (oid("1.2.840.113549.1.1.13") + der(NULL), "-digest sha512"),
    "RSA-SHA3": (oid("2.16.840.1.101.3.4.3.14") + der(NULL), "-digest sha3-256"),
    "RSA-PSS": (pss(32), PSS_OPTIONS + "32"),
    "RSA-PSS-long-salt": (pss(64), PSS_OPTIONS + "64"),
    "Ed25519": (oid("1.3.101.112"), ""),
    "Ed448": (oid("1.3.101.113"), ""),
}
CURVES = ("P-224", "P-256", "P-384", "P-521", "secp256k1", "brainpoolP256r1")
# The options for `openssl genpkey -algorithm`.
KEYS = {
    **{curve: "EC -pkeyopt ec_paramgen_curve:" + curve for curve in CURVES},
    "explicit curve": "EC -pkeyopt ec_paramgen_curve:P-256 -pkeyopt ec_param_enc:explicit",
    "compressed point": "EC -pkeyopt ec_paramgen_curve:P-256",
    "RSA": "RSA -pkeyopt rsa_keygen_bits:2048",
    "RSA-1024": "RSA -pkeyopt rsa_keygen_bits:1024",
    "RSA-large-exponent": "RSA -pkeyopt rsa_keygen_pubexp:4294967297",
    "RSA-PSS": "RSA-PSS",
    "Ed25519": "Ed25519",
    "Ed448": "Ed448",
}


@dataclass(frozen=True)
class Cert:
    subject: bytes
    key: str  # one of KEYS; a suffix such as "#2" gives another key of that kind
    issuer: Cert | None = None  # None: self-signed
    extensions: tuple[bytes, ...] = ()  # none: a certificate of version 1
    signature: str = "ECDSA-SHA256"
    years: tuple[int, int] = (2000, 9999)
    serial: int = 1


def openssl(*args: str | Path) -> bytes:
    return subprocess.run(["openssl", *args], capture_output=True, check=True).stdout


class Files:
    """Writes certificates and keys into a folder. Makes each of them once."""

    def __init__(self, folder: Path) -> None:
        self.folder = folder
        self.public_keys: dict[str, bytes] = {}
        self.texts: dict[Cert, str] = {}

    def key(self, name: str) -> Path:
        path = self.folder / f"{name}.key"
        if name not in self.public_keys:
            kind = name.partition("#")[0]
            openssl("genpkey", "-algorithm", *KEYS[kind].split(), "-out", path)
            options = ["-pubout", "-outform", "DER"]
            if kind == "compressed point":
                options += ["-ec_conv_form", "compressed"]
            self.public_keys[name] = openssl("pkey", "-in", path, *options)
        return path

    def bundle(self, name: str, certs: list[Cert]) -> Path:
        for cert in certs:
            if cert not in self.texts:
                self.texts[cert] = ssl.DER_cert_to_PEM_cert(self.encode(cert))
        path = self.folder / f"{name}.pem"
        path.write_text("".join(self.texts[cert] for cert in certs), encoding="ascii")
        return path

    def encode(self, cert: Cert) -> bytes:
        issuer = cert.issuer or cert
        algorithm, options = SIGNATURES[cert.signature]
        dates = [der(TIME, b"%d0101000000Z" % year) for year in cert.years]
        self.key(cert.key)
        fields = [integer(cert.serial), sequence(algorithm), issuer.subject, sequence(*dates)]
        fields += [cert.subject, self.public_keys[cert.key]]
        if cert.extensions:
            fields.insert(0, der(EXPLICIT, integer(2)))
            fields.append(der(EXPLICIT + 3, sequence(*cert.extensions)))

        body = sequence(*fields)
        path = self.folder / "unsigned"
        path.write_bytes(body)
        key = self.key(issuer.key)
        signed = openssl("pkeyutl", "-sign", "-rawin", "-in", path, "-inkey", key, *options.split())
        return sequence(body, sequence(algorithm), der(BITS, b"\0", signed))
