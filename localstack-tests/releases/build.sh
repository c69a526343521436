#!/usr/bin/env bash
# Builds a released commit from this repository's history, once, and prints the folder that holds it.
set -euo pipefail

commit=${1:?usage: build.sh COMMIT}
tree=${XDG_CACHE_HOME:-$HOME/.cache}/spillway/releases/$commit
# Tests in several JVMs may ask for the same release.
mkdir -p "$(dirname "$tree")"
exec 9>"$tree.lock"
flock 9
if [[ ! -e $tree/built ]]; then
    rm -rf "$tree"
    mkdir -p "$tree"
    # Its tests and Error Prone would take most of the time, and change nothing in the program.
    git -C "$(dirname "$0")/../.." archive "$commit" | tar -x -C "$tree" --exclude='*/src/test'
    sed -i '/<arg>-Xplugin:ErrorProne/d' "$tree/pom.xml"
    module=appliance
    if [[ -d $tree/appliance/demo ]]; then module=appliance/demo; fi
    (cd "$tree" && ./mvnw -B -q -pl "$module" -am package -Dquick -DskipTests -Dexec.skip -Denforcer.skip -Dspotless.check.skip) >&2
    touch "$tree/built"
fi
echo "$tree"
