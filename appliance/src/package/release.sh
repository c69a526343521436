#!/usr/bin/env bash
# Builds a release of the current commit in target/release/VERSION. It changes no tracked file and publishes nothing.
#   release.sh VERSION
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../../.."

fail() {
    echo "release.sh: $*" >&2
    exit 1
}

number='(0|[1-9][0-9]*)'
[[ $# == 1 && $1 =~ ^$number\.$number\.$number(-(alpha|beta|rc)\.$number)?$ ]] \
    || fail "give one version number, such as 2.3.0 or 2.3.0-rc.1"
version=$1
release=$PWD/target/release/$version
changes=$(git status --porcelain)
[[ -z $changes ]] || fail "the checkout has uncommitted changes, which the release would lack; commit or stash them"
[[ ! -e $release ]] || fail "$release exists; choose another version, or delete the folder"
appliance/src/package/tools.sh >/dev/null

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
git archive HEAD | tar -x -C "$work"
cd "$work"
./mvnw -B -q org.codehaus.mojo:versions-maven-plugin:2.26.1:set "-DnewVersion=$version" -DgenerateBackupPoms=false
./mvnw -B -pl appliance -am package -Pchecks,packages -DskipTests
if grep "there is no AOT cache" appliance/target/packages.log >&2; then
    fail "the packages would start slowly; build the release again on an idle machine"
fi

mkdir -p "$release"
mv appliance/target/{spillway[-_][0-9]*,SHA256SUMS} "$release"
cd "$release"
sha256sum --check SHA256SUMS
echo "Spillway $version is in $release"
