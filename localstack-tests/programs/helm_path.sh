#!/usr/bin/env bash
# Installs Helm for ChartValuesIT, and prints its path.
# shellcheck source=common.sh
source "$(dirname "$0")/common.sh"

require conda kubernetes-helm=4.2.0
command -v helm
