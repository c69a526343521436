"""Finds buckets by name, with the backup of the namespace (docs/internals/formats/backups.md)."""

from __future__ import annotations

import hashlib
from contextlib import ExitStack
from dataclasses import dataclass

from .backups import NAMESPACE, Branch, format_time, list_backups
from .bucket import Bucket, checked
from .errors import FAILURES, Report, Unreadable
from .target import Target


@dataclass(frozen=True, order=True)
class Entry:
    name: str
    account: str
    state: str
    reference: str

    @property
    def is_live(self) -> bool:
        return self.state in ("active", "unlisted")


class Catalog:
    def __init__(self, branch: Branch, other_targets: list[Target], resources: ExitStack, report: Report) -> None:
        self._branch = branch
        self._other_targets = other_targets
        self._resources = resources
        self._report = report
        self._open: dict[str, Bucket | None] = {}
        references = set(branch.references())
        entries = {}
        try:
            entries = self._read_namespace(references)
        except FAILURES as failure:
            report.problem("the list of buckets", failure)
        for reference in sorted(references - entries.keys()):
            try:
                with ExitStack() as scratch:
                    bucket = Bucket(branch.open_newest(reference, scratch)[0])
                    entries[reference] = Entry(bucket.name, bucket.account, "unlisted", reference)
            except FAILURES as failure:
                report.problem("a bucket of unknown name", failure)
        self.entries = sorted(entries.values())

    def _read_namespace(self, references: set[str]) -> dict[str, Entry]:
        entries = {}
        with ExitStack() as scratch:
            database, _ = self._branch.open_newest(NAMESPACE, scratch)
            for account, name, last in database.execute("SELECT account, name, last FROM incarnation"):
                # The table has no checksums, so the search is bounded. An earlier incarnation appears as unlisted.
                for incarnation in range(1, last + 1)[-1000:]:
                    reference = hashlib.sha256(f"{account}\0{name}\0{incarnation}".encode()).hexdigest()
                    if reference in references:
                        entries[reference] = Entry(name, account, "deleted", reference)
            for row in map(checked, database.execute("SELECT * FROM meta1")):
                entries[row["ref"]] = Entry(row["name"], row["account"], row["state"].lower(), row["ref"])
        return entries

    def find(self, name: str) -> Entry:
        """Finds a bucket by name or reference. Only its reference selects a deleted bucket."""
        matches = [entry for entry in self.entries if name in (entry.name, entry.reference)]
        live = [entry for entry in matches if entry.is_live or entry.reference == name]
        if len(live) == 1:
            return live[0]
        if not matches:
            raise Unreadable(f"no readable backup names a bucket {name}; the command 'buckets' lists them")
        choices = ", ".join(f"{entry.reference} ({entry.state}, account {entry.account})" for entry in matches)
        raise Unreadable(f"name the bucket {name} by its reference: {choices}")

    def open(self, entry: Entry) -> Bucket:
        """Opens a bucket once, and keeps it open: only Swift segments make a command need more than one."""
        if entry.reference not in self._open:
            self._open[entry.reference] = None
            self._open[entry.reference] = self._load(entry)
        bucket = self._open[entry.reference]
        if bucket is None:
            raise Unreadable(f"the bucket {entry.name} has no usable backup")
        return bucket

    def _load(self, entry: Entry) -> Bucket:
        database, backup = self._branch.open_newest(entry.reference, self._resources)
        self._report.note(f"Reading {entry.name} as of its backup of {format_time(backup.time)}.")
        for target in self._other_targets:
            for other in list_backups(target, self._branch.cluster, entry.reference)[:1]:
                terms = other.term - backup.term
                ordered = terms == 0 or terms * (other.sequence - backup.sequence) > 0
                if other.sequence > backup.sequence if ordered else other.time > backup.time:
                    self._report.problem(entry.name, f"{target.root} has a newer backup; name that target first")
        bucket = Bucket(database)
        bucket.check_count(self._report)
        bucket.index_recalled(self._report)
        return bucket
