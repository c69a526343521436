"""Checks the reader on the targets that SampleTargets wrote into the folder $SAMPLE, and on the recorded releases."""

from __future__ import annotations

import hashlib
import io
import json
import os
import random
import shutil
import sqlite3
import subprocess
import sys
import unittest
from contextlib import closing, redirect_stderr, redirect_stdout
from importlib import import_module
from pathlib import Path
from tempfile import mkdtemp

TOP = Path(__file__).resolve().parents[5]
SAMPLE = Path(os.environ["SAMPLE"])
KEYS = ("--recovery-key", SAMPLE / "recovery-key", "--customer-key", SAMPLE / "customer-key")
sys.path.insert(0, str(TOP / "appliance/reader"))
main = import_module("spillway_reader.cli").main
decompress = import_module("spillway_reader.backups")._decompress
crc32c = import_module("spillway_reader.crc").crc32c


def digests(folder: Path) -> dict[str, str]:
    return {str(path.relative_to(folder)): hashlib.sha256(path.read_bytes()).hexdigest()
            for path in folder.rglob("*") if path.is_file()}


def flip(file: Path, fraction: float = 0.5) -> None:
    data = bytearray(file.read_bytes())
    data[int(len(data) * fraction)] ^= 1
    file.write_bytes(data)


def reference(bucket: str) -> str:
    return hashlib.sha256(f"default\0{bucket}\0{1}".encode()).hexdigest()


def backups(target: Path, bucket: str) -> list[Path]:
    return sorted(target.glob(f"*/backups/{reference(bucket)}/*"))


def edit(backup: Path, statement: str) -> None:
    decompress(backup)
    with closing(sqlite3.connect(backup)) as database:
        database.executescript(statement)


class ReaderTest(unittest.TestCase):
    def scratch(self) -> Path:
        folder = Path(mkdtemp())
        self.addCleanup(shutil.rmtree, folder)
        return folder

    def download(self, target: str) -> Path:
        """Copies a folder target into the form of a downloaded cloud bucket, which has no trailers."""
        copy = self.scratch()
        for file in (SAMPLE / target).rglob("*.object"):
            path = copy / file.relative_to(SAMPLE / target).with_suffix("")
            path.parent.mkdir(parents=True, exist_ok=True)
            path.write_bytes(file.read_bytes()[:-40])
        return copy

    def read(self, code: int, command: str, target: str | Path, *options: object) -> str:
        with redirect_stdout(io.StringIO()) as out, redirect_stderr(io.StringIO()) as err:
            actual = main([*command.split(), "--target", str(SAMPLE / target), *map(str, options)])
        self.messages = err.getvalue()
        self.assertEqual(code, actual, self.messages)
        return out.getvalue()

    def extract(self, code: int, bucket: str, target: str | Path, *options: object) -> Path:
        out = self.scratch() / "out"
        self.read(code, f"extract {bucket}", target, "--to", out, *options)
        self.assertEqual([out], list(out.parent.iterdir()))
        self.assertLessEqual(set(os.listdir(out)), {"current", "versions", "unnamed", "manifest.jsonl"})
        self.manifest = [json.loads(line) for line in (out / "manifest.jsonl").read_text().splitlines()]
        return out

    def assert_extracts(self, code: int, bucket: str, target: str | Path, *options: object) -> set[str]:
        """Asserts that each object is either exact, or absent and named. Returns the keys of the latter."""
        out = self.extract(code, bucket, target, *options)
        failed = {line["key"] for line in self.manifest if "problem" in line}
        for key in failed:
            self.assertIn(f"problem: {key} (", self.messages)
        expected = digests(SAMPLE / "expected" / bucket)
        self.assertEqual({key: expected[key] for key in expected.keys() - failed}, digests(out / "current"))
        return failed

    def test_folded_checksum_equals_the_bytewise_one(self) -> None:
        self.assertEqual(0xE3069283, crc32c(b"123456789"))
        data = random.Random(1).randbytes(1100)
        expected = 0
        for length in range(len(data)):
            self.assertEqual(expected, crc32c(data[:length]))
            expected = crc32c(data[length:length + 1], expected)

    def test_every_kind_of_object(self) -> None:
        self.assert_extracts(0, "plain", "plain", *KEYS)
        self.assert_extracts(0, "encrypted", self.download("encrypted"), *KEYS)

    @unittest.skipUnless((SAMPLE / "share").exists(), "that release frees no share")
    def test_freed_files(self) -> None:
        self.assert_extracts(0, "freed", "encrypted", *KEYS)

    def test_recorded_releases(self) -> None:
        for level in (23, 24, 25, 26):
            fixture, folder = TOP / f"localstack-tests/releases/format-{level}", self.scratch()
            subprocess.run(["tar", "-xzf", fixture / "stored.tar.gz", "-C", folder, "--exclude=./data"], check=True)
            for bucket in ("plain", "encrypted"):
                found = digests(self.extract(0, bucket, folder / bucket, KEYS[0], folder / "recovery-key") / "current")
                self.assertEqual(5, len(found))
                for line in self.manifest:
                    self.assertIn(f"{bucket}/{line['key']} null {line['size']} {found[line['key']]}",
                                  (fixture / "objects.txt").read_text(encoding="utf-8"))
        self.extract(0, "protected", folder / "plain", "--history")
        self.assertIn(("overwritten", "history"), [(line["key"], line["state"]) for line in self.manifest])

    def test_imported_files_from_incremental_backups(self) -> None:
        self.assertIn(".after-", backups(SAMPLE / "encrypted", "files")[-1].name)
        out, source = self.extract(0, "files", "encrypted", *KEYS) / "current", SAMPLE / "expected/files"
        self.assertEqual(digests(source), digests(out))
        self.assertEqual("private/script", os.readlink(out / "link"))
        for name in ("private", "private/script", "hollow", "link"):
            expected, actual = (source / name).lstat(), (out / name).lstat()
            self.assertEqual((expected.st_mode, expected.st_mtime_ns), (actual.st_mode, actual.st_mtime_ns), name)

    def test_versions_and_delete_markers(self) -> None:
        out = self.extract(0, "versioned", "encrypted", "--target", SAMPLE / "plain", "--versions", *KEYS)
        self.assertCountEqual(
            [("kept", "current", False, "second"), ("kept", "noncurrent", True, "first"),
             ("deleted", "noncurrent", False, "hidden"), ("deleted", "noncurrent", False, "delete-marker")],
            [(line["key"], line["state"], line["versionId"] == "null",
              (out / line["path"]).read_text() if "path" in line else line["type"]) for line in self.manifest])
        self.assertEqual("kept", json.loads(self.read(0, "list versioned --json", "plain"))["key"])
        self.assertEqual(2, len(self.read(0, "list versioned --versions --prefix del", "plain").splitlines()))

    def test_swift_large_objects(self) -> None:
        out = self.extract(0, "swift", "plain") / "current"
        self.assertEqual({"dynamic": "hello, world", "static": "hello, or", "nested": "hello, orworld"},
                         {path.name: path.read_text() for path in out.iterdir()})
        target = self.download("plain")
        segments = next(name for name in self.read(0, "buckets", target).split() if name.startswith("swift-"))
        shutil.rmtree(backups(target, segments)[0].parent)
        self.assertIn("verified: 0. Problems: 3", self.read(4, "verify swift", target))
        self.read(4, "buckets", target)

    def test_native_layout_of_another_namespace(self) -> None:
        target = shutil.copytree(SAMPLE / "download/some/prefix", self.scratch() / "copy")
        self.assert_extracts(0, "lab~plain", target)
        flip(next(target.glob("objects/*/as it/is")))
        self.assertEqual({"as it/is"}, self.assert_extracts(4, "lab~plain", target))

    def test_mirrors_complete_each_other(self) -> None:
        self.assert_extracts(0, "mirrored", "mirror")
        first, second = self.download("plain"), self.download("mirror")
        (pack,) = second.rglob("*.pack")
        flip(pack, 0.3)
        flip(first / pack.relative_to(second), 0.9)
        self.assert_extracts(4, "mirrored", first)
        self.assert_extracts(0, "mirrored", first, "--target", second)

    def test_damaged_truncated_and_missing_packs(self) -> None:
        for name, cause in (("plain", "checksum mismatch"), ("encrypted", "fails authentication")):
            target = self.download(name)
            packs = sorted(target.rglob("*.pack"), key=lambda path: -path.stat().st_size)
            packs[0].unlink()
            os.truncate(packs[1], 1000)
            flip(packs[2])
            self.assertEqual(3, len(self.assert_extracts(4, name, target, *KEYS)))
            for text in (cause, "truncated", "missing"):
                self.assertIn(text, self.messages)

    def test_objects_that_are_not_in_the_target(self) -> None:
        self.assertEqual({"untiered"}, self.assert_extracts(4, "local", "plain"))
        self.read(4, "verify files", "plain")
        self.assertIn("leaves out its inline bytes", self.messages)

    def test_missing_keys(self) -> None:
        self.read(1, "verify encrypted", "encrypted")
        self.assertIn("give --recovery-key", self.messages)
        self.read(1, "buckets", "encrypted", "--master-key", SAMPLE / "customer-key")
        self.read(1, "buckets", "encrypted", "--recovery-key", SAMPLE / "customer-key")
        self.assertEqual({"customer", "sse/empty", "sse/tiny +%", "sse/packed", "sse/large", "sse/multipart"},
                         self.assert_extracts(4, "plain", "plain"))

    def test_master_key_stands_in_for_a_recovery_key(self) -> None:
        self.assert_extracts(4, "early", "plain", "--target", SAMPLE / "early")
        self.assert_extracts(0, "early", "plain", "--target", SAMPLE / "early",
                             "--master-key", SAMPLE / "data/master.key")

    def test_an_older_backup_is_never_used_silently(self) -> None:
        target = self.download("encrypted")
        flip(backups(target, "files")[-1])
        self.assertIn("\tmany/2\n", self.read(4, "list files", target, *KEYS))
        self.assertIn("Using the older backup", self.messages)
        backups(target, "files")[-1].unlink()
        self.read(4, "list files", target, "--target", SAMPLE / "encrypted", *KEYS)
        self.assertIn("has a newer backup", self.messages)
        for file in backups(target, "files")[0].parent.glob("*.sqlite"):
            file.unlink()
        self.read(1, "list files", target, *KEYS)

    def test_damaged_metadata(self) -> None:
        target = self.download("plain")
        backup = backups(target, "versioned")[-1]
        intact = backup.read_bytes()
        for damage in ("UPDATE version SET key = x'6a'", "DELETE FROM version", "DELETE FROM metachunk",
                       "UPDATE attributes SET value = x'a0'", "DELETE FROM pack"):
            backup.write_bytes(intact)
            edit(backup, damage)
            self.read(4, "verify versioned --prefix k", target)
        shutil.rmtree(next(target.glob("*/backups/namespace")))
        self.assertEqual(set(), self.assert_extracts(4, "mirrored", target))

    def test_a_deleted_bucket_needs_its_reference(self) -> None:
        target = self.download("plain")
        edit(max(target.glob("*/backups/namespace/*")), "DELETE FROM meta1 WHERE name = 'versioned'")
        self.read(1, "verify versioned", target)
        self.assertIn(reference("versioned") + " (deleted", self.messages)
        self.read(0, "verify " + reference("versioned"), target)

    def test_a_branch_is_never_picked_silently(self) -> None:
        target = self.download("plain")
        cluster = next(target.glob("*/backups")).parent
        (cluster / "timeline").mkdir(exist_ok=True)
        (cluster / "timeline/branch-1-5-1000").touch()
        for file in (backups(target, "mirrored")[-1], max(cluster.glob("backups/namespace/*"))):
            shutil.copy(file, file.with_name(file.name[:19] + "-6-2000.sqlite"))
        self.read(1, "verify mirrored", target)
        self.assertRegex(self.messages, "--branch: current .*, epoch-1 ")
        self.read(0, "verify mirrored --branch current", target)
        self.assertIn("1970", self.messages)
        self.read(0, "verify mirrored --branch epoch-1", target)
        self.assertNotIn("1970", self.messages)
        self.read(1, "verify versioned --branch current", target)

    def test_a_former_owner(self) -> None:
        target = self.download("plain")
        former = next(target.glob("*/backups")).parent.name
        (target / "spillway-owner").unlink()
        subprocess.run(["tar", "-xzf", TOP / "localstack-tests/releases/format-25/stored.tar.gz", "-C", target,
                        "--strip-components=2", "./plain"], check=True)
        self.assertNotIn("mirrored", self.read(0, "buckets", target))
        self.assertIn(f"--cluster {former}", self.messages)
        self.assert_extracts(0, "mirrored", target, "--cluster", former)

    def test_keys_stay_within_the_output_folder(self) -> None:
        out = self.extract(4, "names", "plain")
        self.assertCountEqual(["file", "line\nbreak", "link"], os.listdir(out / "current"))
        self.assertEqual("../..", os.readlink(out / "current/link"))
        self.assertEqual(7, len(os.listdir(out / "unnamed")))
        for line in self.manifest:
            if line["type"] == "file":
                self.assertEqual(line["key"], (out / line["path"]).read_text())
        self.read(1, "extract names", "plain", "--to", out)

    def test_the_program_returns_the_exit_code(self) -> None:
        result = subprocess.run([sys.executable, TOP / "appliance/reader/spillway-reader.py", "verify", "local",
                                 "--target", SAMPLE / "plain"], capture_output=True, check=False)
        self.assertEqual(4, result.returncode, result.stderr)


if __name__ == "__main__":
    unittest.main()
