#!/usr/bin/env bash
# Builds and runs one release of Release.java, and writes its fixtures beside this script.
set -euo pipefail

cd "$(dirname "$0")/../.."

format=${1:?usage: record.sh FORMAT}
if ((format == 1)); then
    work=$(mktemp -d)
    trap 'rm -rf "$work"' EXIT
    first=$(localstack-tests/releases/build.sh e18dc15f)
    "$(.mvn/find-jdk)/bin/java" --enable-native-access=ALL-UNNAMED -cp "$first/appliance/target/spillway/lib/*" \
        localstack-tests/releases/Format1Workload.java "$work" 1 2000
    tar --owner=0 --group=0 --numeric-owner --exclude=in_use.lock -C "$work" \
        -czf core-cluster/format1-migration/src/test/resources/workload.tar.gz crashed stopped
fi

./mvnw -B -Preleases -pl localstack-tests -am verify "-Dspillway.record=$format" -Dit.test=ReleaseRecorderIT \
    -Dtest=none -Dsurefire.failIfNoSpecifiedTests=false -Dfailsafe.failIfNoSpecifiedTests=false
