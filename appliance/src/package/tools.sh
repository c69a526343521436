#!/usr/bin/env bash
# Installs the tools that build the packages, and prints the folder that holds helm and docker-compose.
#   tools.sh [DEBIAN_PACKAGE...]     more packages to install
set -euo pipefail
debian=(debian-archive-keyring fakeroot jq mmdebstrap rpm "$@")
conda=(kubernetes-helm=4.2.0 docker-compose=5.5.1)
prefix=${XDG_CACHE_HOME:-$HOME/.cache}/spillway/package-tools-$(echo "${conda[*]}" | sha256sum | cut -c1-16)

fail() {
    echo "tools.sh: $*" >&2
    exit 1
}

command -v apt-get >/dev/null || fail "the tools come from APT; build on Debian or Ubuntu"
mkdir -p "$(dirname "$prefix")"
exec 9>"$prefix.lock"
flock 9

missing=()
for package in "${debian[@]}"; do
    [[ $(dpkg-query -W -f '${db:Status-Status}' "$package" 2>/dev/null) == installed ]] || missing+=("$package")
done
if ((${#missing[@]})); then
    ((EUID == 0)) || fail "tools are missing; run: sudo apt-get install ${missing[*]}"
    # One unreachable third-party repository fails the update, but not the installation.
    apt-get -qq update >&2 || true
    DEBIAN_FRONTEND=noninteractive apt-get -qq install --no-install-recommends "${missing[@]}" >&2
fi

if [[ ! -e $prefix/complete ]]; then
    command -v micromamba >/dev/null || fail "micromamba is needed to install Helm; see https://mamba.readthedocs.io"
    rm -rf "$prefix"
    micromamba create --yes --quiet --prefix "$prefix" --override-channels --channel conda-forge "${conda[@]}" >&2
    touch "$prefix/complete"
fi
echo "$prefix/bin"
