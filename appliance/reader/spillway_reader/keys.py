"""Unwraps the account keys that a target holds (docs/internals/formats/encrypted-object.md)."""

from __future__ import annotations

import base64
import hashlib
import hmac
import re
from pathlib import Path

from cryptography.exceptions import InvalidTag
from cryptography.hazmat.primitives.asymmetric import x25519
from cryptography.hazmat.primitives.ciphers.aead import AESGCM
from cryptography.hazmat.primitives.keywrap import InvalidUnwrap, aes_key_unwrap

from .errors import FAILURES, Unreadable
from .target import Target


def _hkdf(secret: bytes, info: str, salt: bytes = b"") -> bytes:
    return hmac.digest(hmac.digest(salt, secret, "sha256"), info.encode() + b"\x01", "sha256")


def _read_key_file(path: Path) -> bytes:
    limit = 64 << 10
    with path.open("rb") as file:
        content = file.read(limit + 1)
    if len(content) > limit:
        raise Unreadable(f"{path} is far too large for a key; name the right file")
    return content


def read_recovery_key(path: Path) -> bytes:
    # Without its byte order mark and zero bytes, a key in UTF-16 is ASCII.
    letters = re.sub(rb"^(\xef\xbb\xbf|\xff\xfe|\xfe\xff)|[\s\0-]", b"", _read_key_file(path)).upper()
    decoded = base64.b32decode(letters) if re.fullmatch(rb"[A-Z2-7]{56}", letters) else b""
    if hashlib.sha256(decoded[:32]).digest()[:3] != decoded[32:]:
        raise Unreadable(f"{path} holds no recovery key; check its 14 groups of four characters for a typing error")
    return decoded[:32]


def read_master_key(path: Path) -> list[bytes]:
    """Returns the recovery secrets that a node derives from its master keys until it has a recovery key."""
    keys = _read_key_file(path)
    if not keys or len(keys) % 32:
        raise Unreadable(f"{path} is no master key, or Vault wraps it; give the key's 32 bytes, or the recovery key")
    return [_hkdf(keys[i:i + 32], "spillway recovery of master key 1") for i in range(0, len(keys), 32)]


def read_customer_key(path: Path) -> bytes:
    key = _read_key_file(path)
    if re.fullmatch(rb"[A-Za-z0-9+/]{43}=\s*", key):
        return base64.b64decode(key)
    if len(key) != 32:
        raise Unreadable(f"{path} holds no SSE-C key; give its 32 bytes, or their Base64")
    return key


def _unwrap(keys: list[bytes], wrapped: bytes, failure: str) -> bytes:
    for key in keys:
        try:
            return bytes(aes_key_unwrap(key, wrapped))
        except InvalidUnwrap:
            continue
    raise Unreadable(failure)


class Keyring:
    def __init__(self, targets: list[Target], secrets: list[bytes], customer_keys: list[bytes]) -> None:
        self._secrets = secrets
        self._customer_keys = customer_keys
        self._account_keys: dict[str, bytes] = {}
        self._copies = [(target, f"{cluster}/keys/{name}") for target in targets for cluster in target.clusters
                        for name in target.names(f"{cluster}/keys")]

    def unwrap(self, key_id: str, wrapped: bytes) -> bytes:
        if key_id not in self._account_keys:
            self._account_keys[key_id] = self._find_account_key(key_id)
        return _unwrap([self._account_keys[key_id]], wrapped, "the wrapped data key is damaged")

    def unwrap_for_customer(self, wrapped: bytes) -> bytes:
        return _unwrap(self._customer_keys, wrapped, "it is encrypted with SSE-C; give its key with --customer-key")

    def _find_account_key(self, key_id: str) -> bytes:
        cause = "the target has no copy of it"
        for target, name in self._copies:
            if f"/keys/{key_id}-" in name:
                try:
                    return self._open_copy(key_id, target.read_text(name))
                except (*FAILURES, InvalidTag) as failure:
                    cause = str(failure)
        if any(f"/keys/destroyed-{key_id}-" in name for _, name in self._copies):
            cause = "its account was shredded"
        raise Unreadable(f"the encryption key {key_id} is unavailable: {cause}")

    def _open_copy(self, key_id: str, text: str) -> bytes:
        lines = dict(line.split("=", 1) for line in text.splitlines())
        signed = "\n".join([key_id, lines["target"], lines["encryption"], lines["key"]]).encode()
        for secret in self._secrets:
            if hmac.digest(_hkdf(secret, "spillway recovery signing 1"), signed, "sha256").hex() == lines["signed"]:
                wrapped = bytes.fromhex(lines["key"])
                shared = x25519.X25519PrivateKey.from_private_bytes(secret).exchange(
                    x25519.X25519PublicKey.from_public_bytes(wrapped[:32]))
                cipher = AESGCM(_hkdf(shared, "spillway recovery 1 " + lines["recovery"], wrapped[:32]))
                return bytes.fromhex(cipher.decrypt(bytes(12), wrapped[32:], key_id.encode()).decode().split("\n")[-1])
        raise Unreadable("no given key opens it; give --recovery-key, or --master-key if the node never had one")
