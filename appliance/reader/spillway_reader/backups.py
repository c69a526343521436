"""Chooses a backup and rebuilds its database (docs/internals/formats/backups.md and target-owner.md)."""

from __future__ import annotations

import re
import sqlite3
from contextlib import ExitStack, closing
from dataclasses import dataclass
from datetime import datetime, timedelta, timezone
from itertools import chain
from pathlib import Path
from tempfile import TemporaryDirectory

import zstandard

from .ciphers import MAGIC, decrypt_file
from .encoding import Fields
from .errors import FAILURES, Report, Unreadable
from .keys import Keyring
from .target import Target

NAMESPACE = "namespace"
HEAD_COMPLEMENT = 999_999_999_999
ZSTD_MAGIC = b"\x28\xb5\x2f\xfd"
NAME = re.compile(r"(\d+)-(\d+)-(\d+)\.(?:sqlite|after-(\d+)-(\d+)-(\d+))")
# These are the values of SQLite's user_version at format levels 23 to 27.
NAMESPACE_FORMATS = range(10, 15)
BUCKET_FORMATS = range(21, 26)
TABLES_READ = ("container", "version", "former", "expired", "attributes", "metachunk", "body", "pack", "garbage")


def format_time(milliseconds: int) -> str:
    time = datetime.fromtimestamp(0, timezone.utc) + timedelta(milliseconds=milliseconds)
    return time.isoformat(timespec="milliseconds").replace("+00:00", "Z")


@dataclass(frozen=True, order=True)
class Backup:
    term: int
    sequence: int
    time: int
    name: str
    parent: tuple[int, int, int] | None


def list_backups(target: Target, cluster: str, reference: str) -> list[Backup]:
    """Returns the backups of all branches, newest first."""
    folder = f"{cluster}/backups/{reference}"
    matches = filter(None, map(NAME.fullmatch, target.names(folder)))
    return sorted((Backup(int(name[2]), int(name[1]), int(name[3]), f"{folder}/{name[0]}",
                          (int(name[5]), int(name[4]), int(name[6])) if name[4] else None) for name in matches),
                  reverse=True)


def choose_cluster(target: Target, wanted: str | None, report: Report) -> str:
    clusters = [cluster for cluster in target.clusters if target.names(f"{cluster}/backups")]
    if not clusters:
        raise Unreadable(f"{target.root} holds no backups; download the whole target")
    if wanted is None:
        try:
            wanted = clusters[0] if len(clusters) == 1 else target.read_text("spillway-owner").split()[3]
        except FAILURES as failure:
            report.note(f"Cannot read spillway-owner: {failure}")
    if wanted is None or wanted not in clusters:
        raise Unreadable(f"choose the owner whose backups to read with --cluster: {', '.join(clusters)}")
    for other in clusters:
        if other != wanted:
            report.note(f"The target also holds the backups of another owner; read them with --cluster {other}")
    return wanted


class Branch:
    """The backups of one branch of one cluster in one target."""

    def __init__(self, target: Target, cluster: str, name: str | None, keyring: Keyring, report: Report) -> None:
        self.cluster = cluster
        self._target = target
        self._name = name or "current"
        self._keyring = keyring
        self._report = report
        timeline = "\n".join(target.names(f"{cluster}/timeline"))
        self._ends = sorted((int(term), int(epoch)) for epoch, term in re.findall(r"branch-(\d+)-(\d+)-", timeline))
        epoch = max((HEAD_COMPLEMENT - int(head) for head in re.findall(r"head-(\d+)-", timeline)), default=0)
        self._disputes = re.findall(rf"dispute-{epoch}-(\d+)-(\d+)", timeline)
        self._folders = target.names(f"{cluster}/backups")
        newest: dict[str, int] = {}
        for folder in self._folders:
            for backup in list_backups(target, cluster, folder):
                for branch in self._branches_of(backup):
                    newest[branch] = max(backup.time, newest.get(branch, 0))
        if not newest:
            raise Unreadable(f"{target.root} holds no backups; download the whole target")
        if self._name not in newest or (name is None and len(newest) > 1):
            choices = ", ".join(f"{branch} (until {format_time(time)})" for branch, time in sorted(newest.items()))
            raise Unreadable(f"choose a branch of backups with --branch: {choices}")

    def _branches_of(self, backup: Backup) -> list[str]:
        abandoned = [f"epoch-{epoch}" for term, epoch in self._ends if backup.term <= term]
        fenced = [f"fenced-{number}" for number, time in self._disputes if backup.time <= int(time)]
        return abandoned[:1] or ["current", *fenced]

    def references(self) -> list[str]:
        return [folder for folder in self._folders if folder != NAMESPACE and self.backups(folder)]

    def backups(self, reference: str) -> list[Backup]:
        every = list_backups(self._target, self.cluster, reference)
        return [one for one in every if self._name in self._branches_of(one)]

    def open_newest(self, reference: str, resources: ExitStack) -> tuple[sqlite3.Connection, Backup]:
        """Opens the newest usable backup until the resources are closed. Each newer one is reported as a problem."""
        backups = self.backups(reference)
        for backup in backups:
            try:
                with ExitStack() as attempt:
                    database = self._rebuild(_chain_of(backup, backups), attempt)
                    _check_database(database, reference, backup)
                    resources.push(attempt.pop_all())
            except FAILURES as failure:
                self._report.problem(f"backup {backup.name}", failure)
                continue
            if backup != backups[0]:
                self._report.note(f"Using the older backup of {format_time(backup.time)}; later changes are missing.")
            return database, backup
        raise Unreadable(f"the branch {self._name} of this target has no usable backup of {reference}")

    def _rebuild(self, files: list[Backup], resources: ExitStack) -> sqlite3.Connection:
        scratch = Path(resources.enter_context(TemporaryDirectory(prefix="spillway-reader-")))
        self._copy(files[0], scratch / "full")
        database = resources.enter_context(closing(sqlite3.connect(scratch / "full", isolation_level=None)))
        database.row_factory = sqlite3.Row
        database.executescript("PRAGMA synchronous=OFF; PRAGMA journal_mode=OFF")
        for increment in files[1:]:
            self._copy(increment, scratch / "increment")
            _apply_increment(database, scratch / "increment")
        return database

    def _copy(self, backup: Backup, destination: Path) -> None:
        rest = self._target.read(backup.name)
        first = next(rest, b"")
        pieces = chain([first], rest)
        with destination.open("wb") as file:
            encrypted = first.startswith(MAGIC)
            file.writelines(decrypt_file(Fields(pieces), self._keyring, backup.name) if encrypted else pieces)
        _decompress(destination)


def _decompress(file: Path) -> None:
    """Replaces a compressed backup by its database. SQLite's integrity check finds one that is cut short."""
    plain = file.with_suffix(".plain")
    with file.open("rb") as source:
        if source.read(len(ZSTD_MAGIC)) != ZSTD_MAGIC:
            return
        source.seek(0)
        try:
            with plain.open("wb") as destination:
                zstandard.ZstdDecompressor().copy_stream(source, destination)
        except zstandard.ZstdError as failure:
            raise Unreadable(f"it cannot be decompressed: {failure}") from failure
    plain.replace(file)


def _chain_of(backup: Backup, backups: list[Backup]) -> list[Backup]:
    unused = {(one.term, one.sequence, one.time): one for one in backups}
    files = [backup]
    while parent := files[0].parent:
        if parent not in unused:
            raise Unreadable(f"it builds on the backup of {format_time(parent[2])}, which is missing")
        files.insert(0, unused.pop(parent))
    return files


def _apply_increment(database: sqlite3.Connection, file: Path) -> None:
    database.execute("ATTACH ? AS increment", [str(file)])
    _check_integrity(database, "increment")
    present = {row[0] for row in database.execute("SELECT name FROM increment.sqlite_master")}
    for table in TABLES_READ:
        key = [row[0] for row in database.execute(
            "SELECT name FROM pragma_table_info(?, 'main') WHERE pk ORDER BY pk", [table])]
        listed = ", ".join(["k1", "k2", "k3"][:len(key)])
        database.execute(f"DELETE FROM main.{table} WHERE ({', '.join(key)}) IN "
                         f"(SELECT {listed} FROM increment.changed WHERE tbl = ?)", [table])
        if table in present:
            database.execute(f"REPLACE INTO main.{table} SELECT * FROM increment.{table}")
    database.execute("DETACH increment")


def _check_integrity(database: sqlite3.Connection, schema: str) -> None:
    (finding,) = database.execute(f"PRAGMA {schema}.integrity_check(1)").fetchall()[0]
    if finding != "ok":
        raise Unreadable(f"the database is damaged: {finding}")


def _check_database(database: sqlite3.Connection, reference: str, backup: Backup) -> None:
    (version,) = database.execute("PRAGMA user_version").fetchone()
    if version not in (NAMESPACE_FORMATS if reference == NAMESPACE else BUCKET_FORMATS):
        raise Unreadable(f"the database has the unknown format {version}; use the reader of the release that wrote it")
    _check_integrity(database, "main")
    if reference != NAMESPACE:
        row = database.execute("SELECT ref, last_change FROM container").fetchone()
        if (row["ref"], row["last_change"]) != (reference, backup.sequence):
            raise Unreadable("its content does not match its name")
