"""Reads versions and their locations from a bucket's database (docs/internals/formats/container-file.md)."""

from __future__ import annotations

import hashlib
import sqlite3
import struct
from collections.abc import Iterable, Iterator
from dataclasses import dataclass

from .crc import crc32c
from .encoding import Fields, decode_attributes, decode_places
from .errors import FAILURES, Report, Unreadable

STATES = {"version": "current", "former": "noncurrent", "expired": "history"}
VALUE = struct.Struct(">qqIIBB32s")
NAMED, LOCKED = 1, 2
LOCK_SIZE = 18
# This bit of a lock's second byte means that a ledger entry follows the lock.
FREED = 0x10
NO_PLACEMENT = 3


def _checksum(columns: Iterable[int | str | bytes | None]) -> int:
    encoded = b""
    for column in columns:
        if column is None:
            encoded += struct.pack(">i", -1)
        elif isinstance(column, int):
            encoded += struct.pack(">q", column)
        else:
            data = column.encode() if isinstance(column, str) else column
            encoded += struct.pack(">i", len(data)) + data
    return crc32c(encoded) or 1


def checked(row: sqlite3.Row | None) -> sqlite3.Row:
    if row is None or _checksum(row[:-1]) != row["crc"] & 0xFFFFFFFF:
        raise Unreadable("a row of its metadata is damaged")
    return row


def _skip_lock(value: Fields) -> None:
    """Skips a version's lock, and the ledger entry of a freed file: its flags, prefix length, share and job."""
    if value.take(LOCK_SIZE)[1] & FREED:
        value.take(3)
        value.text()
        value.text()


@dataclass(frozen=True)
class Version:
    key: str
    id: bytes
    named: bool
    state: str
    is_marker: bool
    size: int
    modified: int
    etag: str
    digest: bytes
    headers: dict[str, str]
    metadata: dict[str, str]
    tags: dict[str, str]
    part_sizes: list[int]


@dataclass(frozen=True)
class Pointer:
    target: str
    name: str
    offset: int
    stored: int


@dataclass(frozen=True)
class Metachunk:
    length: int
    checksums: bytes
    # This is None unless the object is inline, and empty if the backup left its bytes out.
    body: bytes | None
    pointers: list[Pointer]


class Bucket:
    def __init__(self, database: sqlite3.Connection) -> None:
        self._database = database
        self.account: str
        self.name: str
        self.account, self.name = database.execute("SELECT account, name FROM container").fetchone()

    def check_count(self, report: Report) -> None:
        """Detects rows that have vanished, which no row's checksum can."""
        expected, found = self._database.execute(
            "SELECT objects, (SELECT count(*) FROM version) + (SELECT count(*) FROM former) FROM container").fetchone()
        if expected != found:
            report.problem(self.name, f"the backup counts {expected} versions but holds {found}")

    def index_recalled(self, report: Report) -> None:
        """Finds the former remote copies of recalled versions, which only garbage notes point to."""
        self._database.execute("CREATE TEMP TABLE recalled (version, idx, target, name, place, stored)")
        self._database.execute("CREATE INDEX temp.recalled_version ON recalled (version, idx)")
        for row in self._database.execute("SELECT * FROM garbage WHERE pack IS NOT NULL"):
            try:
                note = Fields([checked(row)["note"]]).cbor()
                for way_back in filter(None, [note.get("wayBack"), *note.get("moreWaysBack", [])]):
                    self._database.executemany("INSERT INTO recalled VALUES (?, ?, ?, ?, ?, ?)", (
                        (way_back["generation"]["version"], i, note["remote"]["target"], note["remote"]["key"], *place)
                        for i, place in enumerate(decode_places(way_back["entries"]))))
            except FAILURES as failure:
                report.problem(f"garbage note {row['id']} of {self.name}", failure)

    def rows(self, table: str, prefix: str) -> Iterator[sqlite3.Row]:
        """Yields the rows below a prefix in key order, and a damaged row beside them, whose key may have matched."""
        first = prefix.encode()
        end = first + b"\xff"
        # A row with marked = 1 only repeats a delete marker of the table former.
        wanted = "marked != 1" if table == "expired" else "1"
        yield from self._database.execute(
            f"SELECT * FROM {table} WHERE key >= ? AND key < ? AND {wanted} ORDER BY key", [first, end])
        for side, bound in (("< ? ORDER BY key DESC", first), (">= ? ORDER BY key", end)):
            for row in self._database.execute(f"SELECT * FROM {table} WHERE key {side} LIMIT 1", [bound]):
                try:
                    checked(row)
                except FAILURES:
                    yield row

    def current(self, key: str) -> Version:
        row = self._database.execute("SELECT * FROM version WHERE key = ?", [key.encode()]).fetchone()
        if row is None:
            raise Unreadable(f"the backup of {self.name} has no object {key}")
        return self.decode("version", row)

    def decode(self, table: str, row: sqlite3.Row) -> Version:
        value = Fields([checked(row)["value"]])
        modified, _, _, attributes_checksum, flags, placement, digest = VALUE.unpack(value.take(VALUE.size))
        if flags & LOCKED:
            _skip_lock(value)
        texts = []
        while value.has(1):
            texts.append(value.text())
        details = {}
        if attributes_checksum:
            stored = self._database.execute(
                "SELECT value FROM attributes WHERE version = ?", [row["version"]]).fetchone()
            if stored is None or _checksum(stored) != attributes_checksum:
                raise Unreadable("its attributes are damaged")
            details = decode_attributes(stored["value"])
        attributes = details.get("attributes", {})
        return Version(
            key=row["key"].decode(), id=row["version"], named=bool(flags & NAMED), state=STATES[table],
            is_marker=placement == NO_PLACEMENT, size=row["size"], modified=modified, etag=texts[0], digest=digest,
            headers=attributes.get("headers", {}), metadata=attributes.get("metadata", {}),
            tags=dict(zip(texts[4::2], texts[5::2])), part_sizes=details.get("partSizes") or [row["size"]])

    def metachunks(self, version: Version) -> Iterator[Metachunk]:
        """Yields the metachunks in order, and then fails unless they were exactly those of the version."""
        digest = hashlib.sha256()
        for row in self._database.execute("SELECT * FROM metachunk WHERE owner = ? ORDER BY idx", [version.id]):
            digest.update(checked(row)["blocks"])
            body = None
            if row["body"] is not None:
                inline = self._database.execute("SELECT bytes FROM body WHERE id = ?", [row["body"]]).fetchone()
                body = inline["bytes"] if inline else b""
            yield Metachunk(row["length"], row["blocks"], body, self._pointers(row))
        if digest.digest() != version.digest:
            raise Unreadable("its metachunks do not match its digest")

    def _pointers(self, metachunk: sqlite3.Row) -> list[Pointer]:
        pointers = [Pointer(*row) for row in self._database.execute(
            "SELECT target, name, place, stored FROM recalled WHERE version = ? AND idx = ?", metachunk[:2])]
        if metachunk["pack"] is not None:
            pack = checked(self._database.execute("SELECT * FROM pack WHERE id = ?", [metachunk["pack"]]).fetchone())
            fields = Fields([pack["object"]])
            target, _, _, name = (fields.text() for _ in range(4))
            pointers.insert(0, Pointer(target, name, metachunk["place"], metachunk["stored"]))
        return pointers
