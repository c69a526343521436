"""Removes both layers of encryption (docs/internals/formats/encrypted-object.md and server-side-encryption.md)."""

from __future__ import annotations

import base64
import struct
from collections.abc import Iterator

from cryptography.exceptions import InvalidTag
from cryptography.hazmat.primitives.ciphers import Cipher, algorithms, modes
from cryptography.hazmat.primitives.ciphers.aead import AESGCM

from .crc import crc32c
from .encoding import Fields
from .errors import Unreadable
from .keys import Keyring

MAGIC = b"SPILCRYP"
HEADER = struct.Struct(">8sII16s40sI")
BLOCK_SIZE = 16384
TAG_SIZE = 16


def encrypted_length(length: int) -> int:
    return length + TAG_SIZE * len(range(0, length, BLOCK_SIZE))


def _decrypt(cipher: AESGCM, nonce: bytes, block: bytes, associated: bytes) -> bytes:
    try:
        return bytes(cipher.decrypt(nonce, block, associated))
    except InvalidTag:
        raise Unreadable("an encrypted block fails authentication") from None


def decrypt_section(source: Fields, key: bytes, name: str, offset: int, length: int) -> Iterator[bytes]:
    cipher = AESGCM(key)
    for number, start in enumerate(range(0, length, BLOCK_SIZE)):
        block = source.take(min(BLOCK_SIZE, length - start) + TAG_SIZE)
        nonce = (offset + encrypted_length(start)).to_bytes(12, "big")
        yield _decrypt(cipher, nonce, block, name.encode() + struct.pack(">QI", offset, number))


def decrypt_file(source: Fields, keyring: Keyring, name: str) -> Iterator[bytes]:
    header = source.take(HEADER.size)
    _, version, sections, key_id, wrapped, checksum = HEADER.unpack(header)
    if crc32c(header[:-4]) != checksum or version != 2:
        raise Unreadable("the encryption header is damaged, or of a newer format")
    key = keyring.unwrap(key_id.hex(), wrapped)
    table = b"".join(decrypt_section(source, key, name, HEADER.size, 4 * sections))
    offset = HEADER.size + encrypted_length(len(table))
    for (length,) in struct.iter_unpack(">I", table):
        yield from decrypt_section(source, key, name, offset, length)
        offset += encrypted_length(length)
    if source.has(1):
        raise Unreadable("the file is longer than its sections")


def decrypt_server_side(source: Fields, keyring: Keyring, envelope: str, sizes: list[int]) -> Iterator[bytes]:
    """Yields the plaintext of an object, given the plaintext sizes of its parts."""
    version, _, holder, wrapped, encoded_nonces = envelope.split(" ")
    key_id, _, data_key = wrapped.partition(":")
    if holder == "BUILT_IN":
        key = keyring.unwrap(key_id, base64.b64decode(data_key))
    elif holder == "CUSTOMER":
        key = keyring.unwrap_for_customer(base64.b64decode(wrapped))
    else:
        raise Unreadable(f"{holder} holds its key {key_id}; only a restored appliance can ask for it")
    if (version, len(key)) not in (("1", 32), ("2", 64)):
        raise Unreadable(f"its server-side encryption has the unknown format {version}")
    nonces = base64.b64decode(encoded_nonces)
    bodies = [(nonces[9 * i:9 * i + 9], size) for i, size in enumerate(sizes)] if nonces else [(b"", sum(sizes))]
    if version == "2" and any(one[0][:2] >= following[0][:2] for one, following in zip(bodies, bodies[1:])):
        raise Unreadable("its encrypted parts are out of order")
    for nonce, size in bodies:
        yield from (_decrypt_gcm if version == "2" else _decrypt_ctr)(source, key[:32], nonce, size)
    if source.has(1):
        raise Unreadable("its stored bytes are longer than its parts")


def _decrypt_gcm(source: Fields, key: bytes, nonce: bytes, size: int) -> Iterator[bytes]:
    cipher = AESGCM(key)
    for number, start in enumerate(range(0, size, BLOCK_SIZE)):
        block = source.take(min(BLOCK_SIZE, size - start) + TAG_SIZE)
        is_last = start + BLOCK_SIZE >= size
        yield _decrypt(cipher, nonce + number.to_bytes(12 - len(nonce), "big"), block, bytes([is_last]))


def _decrypt_ctr(source: Fields, key: bytes, nonce: bytes, size: int) -> Iterator[bytes]:
    cipher = Cipher(algorithms.AES(key), modes.CTR(nonce.ljust(16, b"\0"))).decryptor()
    for start in range(0, size, BLOCK_SIZE):
        yield cipher.update(source.take(min(BLOCK_SIZE, size - start)))
