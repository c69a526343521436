"""Reads and verifies the bytes of a version (docs/internals/formats/remote-pack.md)."""

from __future__ import annotations

import base64
import re
from collections.abc import Iterable, Iterator
from itertools import islice

import zstandard

from .bucket import Bucket, Metachunk, Pointer, Version
from .ciphers import decrypt_section, decrypt_server_side, encrypted_length
from .crc import crc32c
from .encoding import Fields
from .errors import FAILURES, Unreadable
from .keys import Keyring
from .target import CLUSTER, Target, read_range

BLOCK_SIZE = 256 * 1024
ENVELOPE = "x-spillway-system-sse"
ENCRYPTED_PACK = re.compile(CLUSTER + r"/([0-9a-f]{32})/\d+/\d+/\d+/[^./]+\.([\w-]{54})-\d+\.pack")


def require_size(pieces: Iterable[bytes], size: int) -> Iterator[bytes]:
    total = 0
    for piece in pieces:
        total += len(piece)
        yield piece
    if total != size:
        raise Unreadable(f"it has {total} bytes instead of {size}")


class ContentReader:
    def __init__(self, targets: list[Target], keyring: Keyring) -> None:
        self._targets = targets
        self._keyring = keyring
        self._decompressor = zstandard.ZstdDecompressor()

    def read(self, bucket: Bucket, version: Version) -> Iterator[bytes]:
        """Yields the plaintext. The object is verified only if the iteration ends without an exception."""
        pieces: Iterator[bytes] = (block for one in bucket.metachunks(version) for block in self._read_metachunk(one))
        if ENVELOPE in version.headers:
            pieces = decrypt_server_side(Fields(pieces), self._keyring, version.headers[ENVELOPE], version.part_sizes)
        return require_size(pieces, version.size)

    def _read_metachunk(self, metachunk: Metachunk) -> Iterator[bytes]:
        """Yields verified blocks. Where one copy fails, the next one continues."""
        copies = [("inline bytes", iter([metachunk.body]))] if metachunk.body else []
        copies += [(f"{pointer.name} of target {pointer.target} in {target.root}",
                    self._read_blocks(target, pointer, metachunk.length))
                   for pointer in metachunk.pointers for target in self._targets]
        if not copies and metachunk.body is None:
            raise Unreadable("it was only on the appliance's volumes at the time of the backup")
        if not copies:
            raise Unreadable("this backup leaves out its inline bytes; an encrypted target's backup may have them")
        done = 0
        causes = []
        for place, blocks in copies:
            try:
                for block in islice(blocks, done, None):
                    if crc32c(block).to_bytes(4, "big") != metachunk.checksums[4 * done:4 * done + 4]:
                        raise Unreadable("checksum mismatch")
                    done += 1
                    yield block
                return
            except (*FAILURES, zstandard.ZstdError) as failure:
                causes.append(f"{place}: {failure}")
        raise Unreadable("; ".join(causes))

    def _read_blocks(self, target: Target, pointer: Pointer, length: int) -> Iterator[bytes]:
        source = Fields(self._read_entry(target, pointer))
        sizes = [min(BLOCK_SIZE, length - start) for start in range(0, length, BLOCK_SIZE)]
        stored_sizes = sizes
        if pointer.stored != length:
            stored_sizes = [source.number(4) for _ in sizes] if len(sizes) > 1 else [pointer.stored]
        for size, stored in zip(sizes, stored_sizes):
            if stored > size:
                raise Unreadable("the length of a compressed block is damaged")
            block = source.take(stored)
            if stored < size:
                if zstandard.frame_content_size(block) not in (size, -1):
                    raise Unreadable("a compressed block is damaged")
                block = self._decompressor.decompress(block, max_output_size=size)
            yield block

    def _read_entry(self, target: Target, pointer: Pointer) -> Iterator[bytes]:
        name = target.strip_prefix(pointer.name)
        path = target.find(name)
        if encrypted := ENCRYPTED_PACK.fullmatch(name):
            key = self._keyring.unwrap(encrypted[1], base64.urlsafe_b64decode(encrypted[2] + "=="))
            source = Fields(read_range(path, pointer.offset, encrypted_length(pointer.stored)))
            return decrypt_section(source, key, name, pointer.offset, pointer.stored)
        return read_range(path, pointer.offset, pointer.stored)
