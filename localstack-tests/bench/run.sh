#!/usr/bin/env bash
# Measures the packaged appliance on this machine: localstack-tests/bench/target/measurements.md for people, .csv for machines.
#   localstack-tests/bench/run.sh [--rounds N] [--seconds S] [--only PART,...] [--objects N] [--large SIZE]
# "localstack-tests/bench/run.sh --help" names every option. It builds what is missing, listens on loopback only and stops by itself.
#   BENCH_WORK   the folder on the disk to measure (default localstack-tests/bench/target/work)
#   JAVA_HOME    the JDK 25, where several are installed
set -euo pipefail
cd -P "$(dirname "$0")/../.."

# A training in the background would disturb the first measurement.
export SPILLWAY_BUILD=${SPILLWAY_BUILD:-wait}
java=$(.mvn/find-jdk)/bin/java
if ! compgen -G "appliance/target/spillway/lib/appliance-*.jar" >/dev/null || ! compgen -G "localstack-tests/bench/target/bench-*.jar" >/dev/null; then
  echo "bench: building first; a few minutes" >&2
  ./mvnw -B -ntp -q -pl appliance,localstack-tests/bench -am package -Ptrain -DskipTests >&2
fi

# MinIO's nodes refuse loopback addresses, so both sides run in a network namespace that has another address on lo.
isolated=(env)
if [[ " $* " =~ [\ ,=](minio|MINIO)[\ ,] ]]; then
  isolated=(unshare --map-root-user --net sh -c 'ip link set lo up && ip address add 192.0.2.1/32 dev lo && exec "$@"' sh)
fi

# The part "scale" counts the TCP segments of its network namespace.
if [[ ${isolated[0]} == env && " $* " =~ [\ ,=](scale|SCALE)[\ ,] ]]; then
  isolated=(unshare --map-root-user --net sh -c 'ip link set lo up && exec "$@"' sh)
fi

# Installs packages of conda-forge once, and puts their programs on the PATH.
provide() {
  local programs
  programs=${XDG_CACHE_HOME:-$HOME/.cache}/spillway/bench-$(echo "$*" | sha256sum | cut -c1-16)
  if [[ ! -e $programs/complete ]]; then
    if ! command -v micromamba >/dev/null; then
      echo "bench: install micromamba, or name the programs by --minio, and --rclone or --restic" >&2
      exit 2
    fi
    rm -rf "$programs"
    micromamba create --yes --quiet --prefix "$programs" --override-channels --channel conda-forge "$@" >&2
    touch "$programs/complete"
  fi
  PATH=$programs/bin:$PATH
}

if [[ " $* " =~ [\ ,=](line|LINE|protect|PROTECT|shares|SHARES)[\ ,] && ! ($* == *--minio* && $* == *--rclone*) ]] \
  || [[ " $* " =~ [\ ,=](tree|TREE|nightly|NIGHTLY|recovery|RECOVERY)[\ ,] && $* != *--minio* ]]; then
  provide minio-server=2025.01.20.14.49.07 rclone=1.73.3
fi
if [[ " $* " =~ [\ ,=](tree|TREE|nightly|NIGHTLY|recovery|RECOVERY)[\ ,] && $* != *--restic* ]]; then provide restic=0.18.1; fi

exec "${isolated[@]}" "$java" -XX:+UseSerialGC -Xmx128m -XX:MaxDirectMemorySize=512m --enable-native-access=ALL-UNNAMED \
  -cp "localstack-tests/bench/target/*:localstack-tests/bench/target/lib/*" \
  io.spillway.bench.Bench measure --launcher ./spillway --work "${BENCH_WORK:-localstack-tests/bench/target/work}" \
  --report localstack-tests/bench/target/measurements --command "localstack-tests/bench/run.sh $*" \
  --label "$(git describe --always --dirty 2>/dev/null || echo unknown)" "$@"
