#!/usr/bin/env bash
# Runs Vault from conda-forge on 127.0.0.1, with its data in memory. Needs micromamba.
#   vault.sh run PORT ROOT_TOKEN
# It ends on SIGTERM or when its standard input is closed.
set -euo pipefail

version=2.0.1
programs=${XDG_CACHE_HOME:-$HOME/.cache}/spillway/vault-$version
port=${2:?use: vault.sh run PORT ROOT_TOKEN}

mkdir -p "$(dirname "$programs")"
(
    flock 9
    if [[ ! -e $programs/complete ]]; then
        rm -rf "$programs"
        micromamba create --yes --quiet --prefix "$programs" --override-channels --channel conda-forge "vault=$version" >&2
        touch "$programs/complete"
    fi
) 9>"$programs.lock"

"$programs/bin/vault" server -dev -dev-no-store-token -dev-listen-address="127.0.0.1:$port" -dev-root-token-id="$3" &
server=$!
cat <&0 >/dev/null &
reader=$!
trap 'kill -KILL "$server" "$reader" 2>/dev/null || true' EXIT
trap 'exit 0' TERM INT
wait -n
