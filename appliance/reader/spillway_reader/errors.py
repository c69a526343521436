"""The failures that the reader reports, and the record of whether there was one."""

import json
import sqlite3
import struct
import sys


class Unreadable(Exception):
    """Something cannot be read or written. The message names the cause."""


# Malformed stored bytes can raise any of these. They fail one object or one backup, and the reader continues.
FAILURES = (Unreadable, OSError, sqlite3.Error, struct.error, ValueError, LookupError, TypeError, OverflowError)


def printable(text: str) -> str:
    """Escapes control characters, so that a key can neither break a line nor control the terminal."""
    return "".join(letter if letter.isprintable() else json.dumps(letter)[1:-1] for letter in text)


class Report:
    """Writes messages to standard error, and counts those that make the result incomplete."""

    def __init__(self) -> None:
        self.problems = 0

    def note(self, message: str) -> None:
        print(printable(message), file=sys.stderr)

    def problem(self, subject: str, cause: object) -> None:
        self.problems += 1
        self.note(f"problem: {subject}: {cause}")
