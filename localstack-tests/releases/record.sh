#!/usr/bin/env bash
# Writes the fixtures beside this script again: each release in Release.java is built, run and recorded.
set -euo pipefail

cd "$(dirname "$0")/../.."

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
first=$(localstack-tests/releases/build.sh e18dc15f)
"$(.mvn/find-jdk)/bin/java" --enable-native-access=ALL-UNNAMED -cp "$first/appliance/target/spillway/lib/*" \
    localstack-tests/releases/Format1Workload.java "$work" 1 2000
tar --owner=0 --group=0 --numeric-owner --exclude=in_use.lock -C "$work" \
    -czf core-cluster/format1-migration/src/test/resources/workload.tar.gz crashed stopped

./mvnw -B -Preleases -pl localstack-tests -am verify -Dspillway.record=true -Dit.test=ReleaseRecorderIT \
    -Dtest=none -Dsurefire.failIfNoSpecifiedTests=false -Dfailsafe.failIfNoSpecifiedTests=false
