#!/usr/bin/env bash
# shellcheck source=common.sh
source "$(dirname "$0")/common.sh"

require conda restic=0.18.1
connect_swift
export RESTIC_REPOSITORY=swift:restic:/ RESTIC_PASSWORD=test

restic init
for _ in 1 2; do
    sample_files 20M
    restic backup original
done
restic forget --keep-last 1 --prune
restic check --read-data
restic restore latest --target restored
diff -r original restored/original
