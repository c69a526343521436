#!/usr/bin/env python3
"""Starts the reader; see docs/operations/reader.md."""

import sys
from pathlib import Path

# A bytecode cache would remain in the installation after the package is removed.
sys.dont_write_bytecode = True
try:
    from spillway_reader.cli import main
except ModuleNotFoundError as missing:
    sys.exit(f"spillway-reader: {missing}; run: pip install -r {Path(__file__).with_name('requirements.txt')}")
sys.exit(main(sys.argv[1:]))
