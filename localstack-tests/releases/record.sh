#!/usr/bin/env bash
# Writes the fixtures beside this script again: each release in Release.java is built, run and recorded.
set -euo pipefail

cd "$(dirname "$0")/../.."
exec ./mvnw -B -Preleases -pl localstack-tests -am verify -Dspillway.record=true -Dit.test=ReleaseRecorderIT \
    -Dtest=none -Dsurefire.failIfNoSpecifiedTests=false -Dfailsafe.failIfNoSpecifiedTests=false
