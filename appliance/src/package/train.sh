#!/usr/bin/env bash
# Runs the appliance in TREE/lib once, and has the JVM write its AOT caches to TREE. They hold for those very jars.
# A failed training kills itself, so that it leaves no cache.
set -euo pipefail

usage="usage: train.sh JAVA_HOME TREE WORK_FOLDER [SECONDS_OF_CLUSTER_LOAD]"
java=${1:?$usage}/bin/java tree=${2:?$usage} work=${3:?$usage}
# No machine code in the cache: it would crash a processor with fewer features.
exec "$java" -XX:+UseSerialGC -Xmx512m "-XX:AOTCacheOutput=$tree/startup.aot" -Xlog:disable -Xlog:all=error:stderr \
    -XX:+UnlockDiagnosticVMOptions -XX:-AOTAdapterCaching "-Dspillway.training.seconds=${4:-0}" \
    --add-exports=java.base/jdk.internal.module=ALL-UNNAMED \
    --enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow -cp "$tree/lib/*" \
    io.spillway.appliance.training.Training "$work" "$tree/commands.aot"
