"""Derives a file's type, mode and time from user metadata (docs/internals/formats/file-extensions.md)."""

from __future__ import annotations

import re
import stat
from contextlib import suppress
from datetime import datetime
from decimal import Decimal

from .bucket import Version

SECOND = 10**9
UNITS = {"ns": 1, "ms": 10**6, "": SECOND}
FOLDER_TYPES = ("application/directory", "application/x-directory", "httpd/unix-directory")


def file_mode(version: Version) -> int | None:
    text = version.metadata.get("mode") or version.metadata.get("file-permissions", "")
    # s3fs writes the modes of files, folders and links in decimal. Other tools write octal.
    if re.fullmatch("[1-9][0-9]{4}", text) and int(text) <= 0xFFFF:
        mode = int(text)
        if stat.S_ISREG(mode) or stat.S_ISDIR(mode) or mode == stat.S_IFLNK | 0o777:
            return mode
    return int(text, 8) & 0xFFFF if re.fullmatch("[0-7]{1,7}", text) else None


def file_type(version: Version) -> str:
    mode = file_mode(version) or 0
    if version.is_marker:
        return "delete-marker"
    if version.size == 0 and (version.key.endswith("/") or stat.S_ISDIR(mode)
                              or version.headers.get("content-type") in FOLDER_TYPES):
        return "folder"
    return "link" if stat.S_ISLNK(mode) else "file"


def modification_nanos(version: Version) -> int:
    for name in ("mtime", "file-mtime"):
        text = version.metadata.get(name, "")
        if number := re.fullmatch(r"(-?[0-9]{1,19}(?:\.[0-9]+)?)(ns|ms|)", text):
            nanos = int(Decimal(number[1]) * UNITS[number[2]])
            if abs(nanos) < 2**63:
                return nanos
        elif date := re.fullmatch(r"(.{19})(\.[0-9]+)?(Z|[+-]\d\d:\d\d)", text):
            with suppress(ValueError):
                seconds = int(datetime.fromisoformat(date[1] + date[3].replace("Z", "+00:00")).timestamp())
                return seconds * SECOND + int(Decimal(date[2] or 0) * SECOND)
    return version.modified * UNITS["ms"]
