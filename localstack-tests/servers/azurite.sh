#!/usr/bin/env bash
# Runs Azurite, Microsoft's emulator of Azure Blob Storage, on 127.0.0.1, for the tests and the demo.
#   azurite.sh install              needs Node 26 or newer with npm, or else micromamba; prints the folder
#   azurite.sh run PORT CONTAINER   prints a connection string when it is ready; port 0 takes a free one
# It ends on SIGTERM or when its standard input is closed, and its blobs go with it.
set -euo pipefail

here=$(cd "$(dirname "$0")" && pwd)
cache=${XDG_CACHE_HOME:-$HOME/.cache}/spillway
node_version=26.10.0
node=$cache/node-$node_version
programs=$cache/azurite-$(sha256sum "$here/azurite/package-lock.json" | cut -c1-16)

fail() {
    echo "azurite.sh: $*" >&2
    exit 1
}

install_node() {
    command -v micromamba >/dev/null ||
        fail "Azurite needs Node 26 or newer with npm; install it, or micromamba (https://mamba.readthedocs.io), which fetches it"
    rm -rf "$node"
    micromamba create --yes --quiet --prefix "$node" --override-channels --channel conda-forge "nodejs=$node_version"
    touch "$node/complete"
}

install() {
    mkdir -p "$programs"
    exec 9>"$cache/azurite.lock"
    flock 9
    if ! command -v npm >/dev/null || ! node -e 'process.exit(parseInt(process.versions.node) >= 26 ? 0 : 1)'; then
        [[ -e $node/complete ]] || install_node
        PATH=$node/bin:$PATH
    fi
    if [[ ! -e $programs/complete ]]; then
        echo "installing Azurite into $programs (once)"
        cp "$here"/azurite/package*.json "$programs"
        (cd "$programs" && npm ci --loglevel error --ignore-scripts --no-audit --no-fund --no-update-notifier) ||
            fail "Azurite could not be installed; see npm's message above"
        touch "$programs/complete"
    fi
    exec 9>&-
} >&2 </dev/null

case ${1:-}:$# in
    install:1)
        install
        echo "$programs"
        ;;
    run:3)
        install
        exec env -i PATH="$PATH" TMPDIR="${TMPDIR:-/tmp}" NODE_PATH="$programs/node_modules" node "$here/azurite/server.cjs" "$2" "$3"
        ;;
    *) fail "use: azurite.sh install | run PORT CONTAINER" ;;
esac
