#!/usr/bin/env bash
# Runs the appliance in TREE/lib once, and has the JVM write its AOT caches to TREE. They hold for those very jars.
# A failed training kills itself, so that it leaves no cache.
set -euo pipefail

usage="usage: train.sh JAVA_HOME TREE WORK_FOLDER"
java=${1:?$usage}/bin/java tree=${2:?$usage} parent=${3:?$usage}
# Appliances may start, and another training may run, while this one writes. So the caches get their names only when complete.
mkdir -p "$parent"
work=$(mktemp -d "$parent/run.XXXXXX")
# Job control gives the JVM and its children a process group, so that one signal ends them all.
set -m
trap '[[ -z $(jobs -rp) ]] || kill -9 -- "-$!" 2>/dev/null || true; rm -rf "$work"' EXIT

# The user's settings, such as addresses, belong to the real appliance.
unset "${!SPILLWAY_@}"

# The tests' nodes use only the classes of the caches. Most of a training's time goes into its method profiles.
if [[ ${TRAIN_CLASSES_ONLY-} == true ]]; then
    export JAVA_TOOL_OPTIONS="${JAVA_TOOL_OPTIONS-} -XX:TieredStopAtLevel=1 -Dspillway.training.files=100"
fi

# No machine code in the cache: it would crash a processor with fewer features.
"$java" -XX:+UseSerialGC -Xmx512m "-XX:AOTCacheOutput=$work/startup.aot" -Xlog:disable -Xlog:all=error:stderr \
    -XX:+UnlockDiagnosticVMOptions -XX:-AOTAdapterCaching \
    --add-exports=java.base/jdk.internal.module=ALL-UNNAMED \
    --enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow -cp "$tree/lib/*" \
    io.spillway.appliance.training.Training "$work/appliance" "$work/commands.aot" </dev/null &
wait $!
find "$work" -maxdepth 1 -name '*.aot' -size +0 -exec mv -f {} "$tree" ';'
# JDK 25 exits with 0 and leaves an empty file if it cannot write a cache.
if [[ -e $work/startup.aot ]]; then
    echo "the JVM could not write the AOT cache, which holds at most 24,576 method types; see CONTRIBUTING.md" >&2
    exit 1
fi
