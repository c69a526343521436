"""Decodes the values within rows: fields, CBOR and places (docs/internals/formats/log-commands.md)."""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from typing import Any

from .errors import Unreadable

CBOR_BREAK = object()
CBOR_SIMPLE_VALUES = {20: False, 21: True, 22: None, 31: CBOR_BREAK}
COMPACT_ATTRIBUTES = b"\x01"
ATTRIBUTE_WORDS = (
    "content-type", "application/octet-stream", "application/x-directory", "text/plain", "mtime", "atime", "mode",
    "uid", "gid", "file-mtime", "file-atime", "file-permissions", "file-owner", "file-group", "link-target", "100644",
    "100755", "40755", "FULL_OBJECT", "CRC32", "CRC32C", "CRC64NVME")


class Fields:
    """Reads consecutive big-endian fields from a sequence of byte strings."""

    def __init__(self, pieces: Iterable[bytes]) -> None:
        self._pieces = iter(pieces)
        self._buffer = bytearray()

    def has(self, count: int) -> bool:
        while len(self._buffer) < count:
            piece = next(self._pieces, None)
            if piece is None:
                return False
            self._buffer += piece
        return True

    def take(self, count: int) -> bytes:
        if not self.has(count):
            raise Unreadable("the data is truncated")
        taken = bytes(self._buffer[:count])
        del self._buffer[:count]
        return taken

    def number(self, width: int) -> int:
        return int.from_bytes(self.take(width), "big")

    def text(self) -> str:
        """Reads UTF-8 behind its length. Java's variant writes NUL in two bytes, and each surrogate separately."""
        text = self.take(self.number(2)).replace(b"\xc0\x80", b"\0").decode("utf-8", "surrogatepass")
        return text.encode("utf-16", "surrogatepass").decode("utf-16")

    def varint(self) -> int:
        value = shift = 0
        while True:
            byte = self.number(1)
            value |= (byte & 0x7F) << shift
            shift += 7
            if byte < 0x80:
                return (value >> 1) ^ -(value & 1)

    def cbor(self) -> Any:
        major, argument = divmod(self.number(1), 32)
        if major == 7:
            return CBOR_SIMPLE_VALUES[argument]
        if argument == 31:
            items = list(iter(self.cbor, CBOR_BREAK))
            if major in (2, 3):
                return b"".join(items) if major == 2 else "".join(items)
        else:
            count = argument if argument < 24 else self.number(1 << (argument - 24))
            if major in (0, 1):
                return count if major == 0 else -1 - count
            if major in (2, 3):
                return self.take(count) if major == 2 else self.take(count).decode()
            if major == 6:
                return self.cbor()
            items = [self.cbor() for _ in range(count if major == 4 else 2 * count)]
        return items if major == 4 else {items[i]: items[i + 1] for i in range(0, len(items), 2)}


def decode_attributes(data: bytes) -> Any:
    """Returns either form of an attributes row as its CBOR map (docs/internals/formats/container-file.md)."""
    if not data.startswith(COMPACT_ATTRIBUTES):
        return Fields([data]).cbor()
    fields = Fields([data[1:]])

    def text() -> str:
        length = fields.varint()
        return ATTRIBUTE_WORDS[-1 - length] if length < 0 else fields.take(length).decode()

    def pairs() -> dict[str, str]:
        return {text(): text() for _ in range(fields.varint())}

    return {"attributes": {"headers": pairs(), "metadata": pairs()},
            "partSizes": [fields.varint() for _ in range(fields.varint())]}


def decode_places(data: bytes) -> Iterator[tuple[int, int]]:
    """Yields the offset and stored length of each metachunk."""
    fields = Fields([data])
    end = gap = length = 0
    while fields.has(1):
        gap_change, length_change = fields.varint(), fields.varint()
        gap += gap_change
        length += length_change
        for _ in range(1 if gap_change or length_change else fields.varint()):
            yield end + gap, length
            end += gap + length
