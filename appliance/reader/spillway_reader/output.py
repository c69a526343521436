"""Writes verified objects into an empty folder, and never outside it."""

from __future__ import annotations

import os
import sqlite3
import stat
from collections.abc import Iterable
from contextlib import suppress
from pathlib import Path

from .attributes import file_mode, file_type, modification_nanos
from .bucket import Version
from .errors import FAILURES, Report, Unreadable

MAX_LINK_LENGTH = 4095


class OutputFolder:
    def __init__(self, root: Path, report: Report) -> None:
        root.mkdir(mode=0o700, parents=True, exist_ok=True)
        if any(path.name != "lost+found" for path in root.iterdir()):
            raise Unreadable(f"{root} is not empty; extract into a new folder")
        self._root = root
        self._report = report
        self._partial = root / "partial"
        # Folders get their modes and times last. This temporary database spills to disk if there are many.
        self._folders = sqlite3.connect("")
        self._folders.execute("CREATE TABLE folder (path TEXT, mode INTEGER, time TEXT)")

    def write(self, version: Version, pieces: Iterable[bytes]) -> str:
        """Returns the object's path within the folder. The object gets that name only when it is complete."""
        try:
            with self._partial.open("xb") as file:
                file.writelines(pieces)
                file.flush()
                os.fsync(file.fileno())
            try:
                path = self._place(version)
            except FAILURES as failure:
                path = self._make_folders(["unnamed"]) / version.id.hex()
                self._partial.rename(path)
                self._report.problem(version.key, f"saved as unnamed/{path.name}, because {failure}")
        finally:
            self._partial.unlink(missing_ok=True)
        mode, time = file_mode(version), modification_nanos(version)
        if file_type(version) == "folder":
            self._folders.execute("INSERT INTO folder VALUES (?, ?, ?)", [os.fsencode(path), mode, str(time)])
        else:
            self._set_attributes(path, mode, time)
        return str(path.relative_to(self._root))

    def close(self) -> None:
        for path, mode, time in self._folders.execute("SELECT * FROM folder ORDER BY path DESC"):
            self._set_attributes(Path(os.fsdecode(path)), mode, int(time))
        self._folders.close()

    def _place(self, version: Version) -> Path:
        size = self._partial.stat().st_size
        is_folder = file_type(version) == "folder" and size == 0
        key = version.key.removesuffix("/") if is_folder else version.key
        segments = os.fsdecode(key.encode()).split("/")
        if {"", ".", ".."} & set(segments):
            raise Unreadable("its key is not a relative path")
        segments = (["current"] if version.state == "current" else ["versions", version.id.hex()]) + segments
        if is_folder:
            return self._make_folders(segments)
        path = self._make_folders(segments[:-1]) / segments[-1]
        if os.path.lexists(path):
            raise Unreadable("another key has the same path")
        if file_type(version) != "link":
            self._partial.rename(path)
        elif size <= MAX_LINK_LENGTH:
            os.symlink(self._partial.read_bytes(), path)
        else:
            raise Unreadable("it is too long for a symbolic link")
        return path

    def _make_folders(self, segments: list[str]) -> Path:
        path = self._root
        for segment in segments:
            path /= segment
            with suppress(FileExistsError):
                path.mkdir()
            if not stat.S_ISDIR(path.lstat().st_mode):
                raise Unreadable(f"{segment} in its path is a file or a link")
        return path

    def _set_attributes(self, path: Path, mode: int | None, time: int) -> None:
        try:
            os.utime(path, ns=(time, time), follow_symlinks=False)
            if mode is not None and not path.is_symlink():
                path.chmod(stat.S_IMODE(mode) & ~(stat.S_ISUID | stat.S_ISGID))
        except FAILURES as failure:
            self._report.problem(str(path), f"its time or mode was not set: {failure}")
