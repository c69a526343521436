"""Joins the segments of Swift large objects (docs/internals/formats/swift.md)."""

from __future__ import annotations

import base64
import hashlib
import json
import re
from collections.abc import Iterator
from typing import Any
from urllib.parse import unquote

from .bucket import Bucket, Version
from .catalog import Catalog
from .content import ContentReader, require_size
from .errors import Unreadable

MANIFEST = "x-spillway-system-manifest"
# The appliance reads no deeper either.
MAX_DEPTH = 10


def size_and_etag(version: Version) -> tuple[int, str]:
    """Returns what a listing shows: the joined values of a static large object, and otherwise the version's own."""
    kind, *words = version.headers.get(MANIFEST, "").split(" ")
    return (int(words[0]), words[1]) if kind == "static" else (version.size, version.etag)


class SegmentJoiner:
    def __init__(self, catalog: Catalog, content: ContentReader) -> None:
        self._catalog = catalog
        self._content = content

    def read(self, bucket: Bucket, version: Version, depth: int = 0) -> Iterator[bytes]:
        """Yields what a GET of any version returns."""
        kind, _, argument = version.headers.get(MANIFEST, "").partition(" ")
        if not kind:
            yield from self._content.read(bucket, version)
        elif depth > MAX_DEPTH:
            raise Unreadable("its manifests are nested too deeply")
        elif kind == "static":
            segments = json.loads(b"".join(self._content.read(bucket, version)))
            pieces = (piece for segment in segments for piece in self._read_listed(bucket.account, segment, depth))
            yield from require_size(pieces, size_and_etag(version)[0])
        elif depth > 0:
            raise Unreadable("a dynamic large object cannot be read as a segment; join its segments by hand")
        else:
            source, prefix = self._resolve(bucket.account, unquote(argument))
            if next(source.rows("version", prefix), None) is None:
                raise Unreadable(f"the backup of {source.name} has no segments below {prefix}")
            for row in source.rows("version", prefix):
                segment = source.decode("version", row)
                if segment.id == version.id:
                    yield from self._content.read(source, segment)
                else:
                    yield from self._read_segment(source, segment, depth)

    def _read_listed(self, account: str, segment: dict[str, Any], depth: int) -> Iterator[bytes]:
        if "data" in segment:
            yield base64.b64decode(segment["data"])
            return
        bucket, key = self._resolve(account, segment["name"].removeprefix("/"))
        version = bucket.current(key)
        size, etag = size_and_etag(version)
        if size != segment["bytes"] or etag.partition("-")[0] != segment["hash"].partition("-")[0]:
            raise Unreadable(f"segment {segment['name']} has changed since the manifest was written")
        first, last = map(int, segment["range"].split("-")) if "range" in segment else (0, size - 1)
        position = 0
        for piece in self._read_segment(bucket, version, depth):
            yield piece[max(0, first - position):max(0, last + 1 - position)]
            position += len(piece)

    def _read_segment(self, bucket: Bucket, version: Version, depth: int) -> Iterator[bytes]:
        try:
            yield from self.read(bucket, version, depth + 1)
        except Unreadable as failure:
            raise Unreadable(f"segment {bucket.name}/{version.key}: {failure}") from failure

    def _resolve(self, account: str, path: str) -> tuple[Bucket, str]:
        container, _, key = path.partition("/")
        stem = re.sub("[^A-Za-z0-9]+", "-", container + "-").removeprefix("-")[:40].lower()
        derived = stem + hashlib.sha256(f"{account}/{container}".encode()).hexdigest()[:16]
        for entry in self._catalog.entries:
            if entry.is_live and entry.account == account and entry.name.rpartition("~")[2] in (container, derived):
                return self._catalog.open(self._catalog.find(entry.name)), key
        raise Unreadable(f"the container {container} of its segments is not in the backups")
