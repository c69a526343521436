"""Lists, verifies and extracts a bucket from a downloaded Spillway target. It never changes the target."""

from __future__ import annotations

import argparse
import json
import signal
import sqlite3
import sys
from collections.abc import Iterator
from contextlib import ExitStack, closing
from pathlib import Path

from .attributes import file_mode, file_type, modification_nanos
from .backups import Branch, choose_cluster, format_time
from .bucket import Bucket, Version
from .catalog import Catalog
from .content import ContentReader
from .errors import FAILURES, Report, Unreadable, printable
from .keys import Keyring, read_customer_key, read_master_key, read_recovery_key
from .output import OutputFolder
from .swift import SegmentJoiner, size_and_etag
from .target import Target

DONE, FAILED, PARTLY_DONE = 0, 1, 4


def _parse_arguments(arguments: list[str]) -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="spillway-reader", description=__doc__,
                                     epilog="Exit codes: 0 done, 1 failed, 2 usage error, 4 partly done.")
    commands = parser.add_subparsers(dest="command", required=True)
    for name, purpose in (("buckets", "List the buckets."), ("list", "List a bucket's objects without reading them."),
                          ("verify", "Read and check every object."), ("extract", "Write the objects to a folder.")):
        add = commands.add_parser(name, help=purpose, description=purpose).add_argument
        add("--target", type=Path, action="append", required=True, metavar="DIR",
            help="the folder with spillway-owner; repeat it for further targets, which supply packs and keys")
        for option, meaning in (("--recovery-key", "the recovery key"), ("--customer-key", "an SSE-C key"),
                                ("--master-key", "master.key, if the node never had a recovery key")):
            add(option, type=Path, action="append", default=[], metavar="FILE", help=f"{meaning}; repeatable")
        add("--cluster", metavar="ID", help="read the backups of this former owner")
        add("--branch", metavar="NAME", help="the branch of backups, if there are several")
        if name in ("buckets", "list"):
            add("--json", action="store_true", help="print one JSON object on each line")
        if name != "buckets":
            add("bucket", help="a name such as photos or lab~photos, or a reference")
            add("--prefix", default="", help="only keys that begin with this")
            add("--versions", action="store_true", help="include noncurrent versions and delete markers")
            add("--history", action="store_true", help="include what a history keeps, and expired objects")
        if name == "extract":
            add("--to", type=Path, required=True, metavar="DIR", help="a new or empty folder")
    return parser.parse_args(arguments)


def _describe(version: Version) -> dict[str, object]:
    size, etag = size_and_etag(version)
    mode = file_mode(version)
    return {"key": version.key, "versionId": version.id.hex() if version.named else "null", "state": version.state,
            "type": file_type(version), "size": size, "etag": etag, "lastModified": format_time(version.modified),
            "mtimeNanos": modification_nanos(version), "mode": None if mode is None else f"{mode & 0o7777:04o}",
            "headers": {name: value for name, value in version.headers.items() if not name.startswith("x-spillway-")},
            "metadata": version.metadata, "tags": version.tags}


def _print_record(record: dict[str, object], columns: list[str], options: argparse.Namespace) -> None:
    cells = ("-" if record[column] is None else printable(str(record[column])) for column in columns)
    print(json.dumps(record) if options.json else "\t".join(cells))


def _list_buckets(catalog: Catalog, branch: Branch, options: argparse.Namespace, report: Report) -> None:
    for entry in catalog.entries:
        backups = branch.backups(entry.reference)
        record = {**vars(entry), "backup": format_time(backups[0].time) if backups else None}
        _print_record(record, list(record), options)
        if entry.is_live and not backups:
            report.problem(entry.name, "it has no backup in this target and branch")


def _select_versions(bucket: Bucket, options: argparse.Namespace, report: Report) -> Iterator[Version]:
    for table, wanted in (("version", True), ("former", options.versions), ("expired", options.history)):
        for row in bucket.rows(table, options.prefix) if wanted else ():
            try:
                yield bucket.decode(table, row)
            except FAILURES as failure:
                report.problem(repr(row["key"]).removeprefix("b"), failure)


def _read_objects(bucket: Bucket, reader: SegmentJoiner, options: argparse.Namespace, report: Report) -> None:
    with ExitStack() as resources:
        output = manifest = None
        if options.command == "extract":
            output = resources.enter_context(closing(OutputFolder(options.to, report)))
            manifest = resources.enter_context((options.to / "manifest.jsonl").open("x", encoding="utf-8"))
        count = 0
        for version in _select_versions(bucket, options, report):
            result = {}
            try:
                if not version.is_marker:
                    pieces = reader.read(bucket, version)
                    if output:
                        result["path"] = output.write(version, pieces)
                    else:
                        for _ in pieces:
                            pass
                    count += 1
            except FAILURES as failure:
                result["problem"] = str(failure)
                report.problem(f"{version.key} (version {version.id.hex()})", failure)
            if manifest:
                print(json.dumps({**_describe(version), **result}), file=manifest)
    print(f"Objects {'extracted' if output else 'verified'}: {count}. Problems: {report.problems}.")


def _run(options: argparse.Namespace, resources: ExitStack, report: Report) -> int:
    if sqlite3.sqlite_version_info < (3, 37):
        raise Unreadable(f"this Python has SQLite {sqlite3.sqlite_version}; use one with SQLite 3.37 or later")
    targets = [Target(root) for root in options.target]
    secrets = [read_recovery_key(path) for path in options.recovery_key]
    secrets += [secret for path in options.master_key for secret in read_master_key(path)]
    keyring = Keyring(targets, secrets, [read_customer_key(path) for path in options.customer_key])
    branch = Branch(targets[0], choose_cluster(targets[0], options.cluster, report), options.branch, keyring, report)
    catalog = Catalog(branch, targets[1:], resources, report)
    if report.problems and not catalog.entries:
        report.note("spillway-reader: no backup could be read")
        return FAILED
    if options.command == "buckets":
        _list_buckets(catalog, branch, options, report)
    else:
        bucket = catalog.open(catalog.find(options.bucket))
        if options.command == "list":
            columns = ["lastModified", "size", "type", "mode", "state", "versionId", "key"]
            for version in _select_versions(bucket, options, report):
                _print_record(_describe(version), columns, options)
        else:
            _read_objects(bucket, SegmentJoiner(catalog, ContentReader(targets, keyring)), options, report)
    return PARTLY_DONE if report.problems else DONE


def main(arguments: list[str]) -> int:
    options = _parse_arguments(arguments)
    report = Report()
    # SIGTERM unwinds like Ctrl-C, which removes the decrypted backups and a partial file.
    signal.signal(signal.SIGTERM, signal.default_int_handler)
    try:
        with ExitStack() as resources:
            code = _run(options, resources, report)
            sys.stdout.flush()
            return code
    except KeyboardInterrupt:
        report.note("spillway-reader: interrupted")
    except FAILURES as failure:
        report.note(f"spillway-reader: {failure}")
    return FAILED
