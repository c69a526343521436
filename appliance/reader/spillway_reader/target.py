"""Finds objects in a folder target (docs/internals/formats/directory-target.md) or in a downloaded bucket."""

from __future__ import annotations

import re
from collections.abc import Iterator
from contextlib import suppress
from pathlib import Path

from .crc import crc32c
from .errors import Unreadable

CLUSTER = r"[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}"
SUFFIX = ".object"
TRAILER_SIZE = 40
READ_SIZE = 256 * 1024


def read_range(path: Path, offset: int, length: int) -> Iterator[bytes]:
    with path.open("rb") as file:
        file.seek(offset)
        while length > 0:
            piece = file.read(min(length, READ_SIZE))
            if not piece:
                raise Unreadable("the file is truncated; download it again")
            length -= len(piece)
            yield piece


class Target:
    """Names are relative to the target's prefix. Those that Spillway gives to a folder target need no escaping."""

    def __init__(self, root: Path) -> None:
        self.root = root
        self.clusters = sorted(path.name for path in root.iterdir() if re.fullmatch(CLUSTER, path.name))
        if not self.clusters and not (root / "objects").is_dir():
            raise Unreadable(f"{root} is not a target; name the folder with spillway-owner, including any prefix")

    def names(self, folder: str) -> list[str]:
        path = self.root / folder
        return sorted(child.name.removesuffix(SUFFIX) for child in path.iterdir()) if path.is_dir() else []

    def find(self, name: str) -> Path:
        if not {"", ".", ".."} & set(name.split("/")):
            for path in (self.root / name, self.root / (name + SUFFIX)):
                if path.is_file():
                    return path
        raise Unreadable("the file is missing")

    def read(self, name: str) -> Iterator[bytes]:
        """Yields a backup, key or marker. In a folder target, the trailer's checksum is compared at the end."""
        path = self.find(name)
        size = path.stat().st_size
        if path.suffix != SUFFIX:
            yield from read_range(path, 0, size)
            return
        size = max(0, size - TRAILER_SIZE)
        trailer = b"".join(read_range(path, size, TRAILER_SIZE))
        if trailer[:16] != b"SPLWOBJ1" + size.to_bytes(8, "big"):
            raise Unreadable("the file has no valid trailer, so it is truncated or of data format 1")
        checksum = 0
        for piece in read_range(path, 0, size):
            checksum = crc32c(piece, checksum)
            yield piece
        if checksum.to_bytes(4, "big") != trailer[32:36]:
            raise Unreadable("checksum mismatch")

    def read_text(self, name: str) -> str:
        if self.find(name).stat().st_size > READ_SIZE:
            raise Unreadable("the file is too long")
        return b"".join(self.read(name)).decode()

    def strip_prefix(self, key: str) -> str:
        """Returns the name below the prefix for a pointer's key. The prefix itself may contain such a name's start."""
        for start in re.finditer(rf"(?<![^/])(?:{CLUSTER}|objects)/", key):
            with suppress(Unreadable):
                self.find(key[start.start():])
                return key[start.start():]
        raise Unreadable("the file is missing; download it, or add its target with --target")
