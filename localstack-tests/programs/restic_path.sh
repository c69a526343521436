#!/usr/bin/env bash
# Installs restic for ResticRecoveryIT, and prints its path.
# shellcheck source=common.sh
source "$(dirname "$0")/common.sh"

require conda restic=0.18.1
command -v restic
