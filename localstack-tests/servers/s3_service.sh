#!/usr/bin/env bash
# Runs a real S3-compatible server from conda-forge on 127.0.0.1, with its data in a temporary folder.
#   s3_service.sh install                                  needs micromamba; prints the folder of the programs
#   s3_service.sh run PORT minio|seaweedfs|garage PORT...  SeaweedFS takes seven more free ports, Garage one
# It prints "ready ACCESS_KEY SECRET_KEY", and ends on SIGTERM or when its standard input is closed.
set -euo pipefail

packages=(minio-server=2025.01.20.14.49.07 seaweedfs=4.18 garage=2.2.0)
programs=${XDG_CACHE_HOME:-$HOME/.cache}/spillway/s3-services-$(echo "${packages[*]}" | sha256sum | cut -c1-16)

fail() {
    echo "s3_service.sh: $*" >&2
    exit 1
}

install() {
    mkdir -p "$(dirname "$programs")"
    exec 9>"$programs.lock"
    flock 9
    if [[ ! -e $programs/complete ]]; then
        command -v micromamba >/dev/null || fail "micromamba is needed to install the servers; see https://mamba.readthedocs.io"
        rm -rf "$programs"
        micromamba create --yes --quiet --prefix "$programs" --override-channels --channel conda-forge "${packages[@]}" >&2
        touch "$programs/complete"
    fi
    exec 9>&-
}

# Repeats a command until it succeeds, for two minutes at most.
await() {
    local deadline=$((SECONDS + 120))
    until "$@" >/dev/null 2>&1; do
        if ! kill -0 "$server" || ((SECONDS > deadline)); then fail "the server did not start: $(tail -n 20 "$work/log")"; fi
        sleep 0.2
    done
}

listens() {
    : <"/dev/tcp/127.0.0.1/$1"
}

hex() {
    od -An -N"$1" -tx1 /dev/urandom | tr -d ' \n'
}

start_minio() {
    MINIO_ROOT_USER=$key MINIO_ROOT_PASSWORD=$secret MINIO_UPDATE=off MINIO_BROWSER=off MINIO_CI_CD=on HOME=$work \
        "$programs/bin/minio" server --address "127.0.0.1:$port" "$work/data" >"$work/log" 2>&1 &
    server=$!
    await grep -q '^API:' "$work/log"
}

start_seaweedfs() {
    cat >"$work/s3.json" <<JSON
{"identities": [{"name": "test", "credentials": [{"accessKey": "$key", "secretKey": "$secret"}], "actions": ["Admin", "Read", "Write", "List"]}]}
JSON
    "$programs/bin/weed" -logtostderr server -dir="$work/data" -ip=127.0.0.1 -ip.bind=127.0.0.1 -master.telemetry=false \
        -master.port="$1" -master.port.grpc="$2" -volume.port="$3" -volume.port.grpc="$4" -filer.port="$5" -filer.port.grpc="$6" \
        -master.volumeSizeLimitMB=1024 -volume.max=100 -volume.minFreeSpace=0 -volume.preStopSeconds=0 \
        -s3 -s3.port="$port" -s3.port.grpc="$7" -s3.port.iceberg=0 -s3.config="$work/s3.json" >"$work/log" 2>&1 &
    server=$!
}

start_garage() {
    export GARAGE_CONFIG_FILE=$work/garage.toml
    cat >"$GARAGE_CONFIG_FILE" <<TOML
metadata_dir = "$work/metadata"
data_dir = "$work/data"
db_engine = "sqlite"
replication_factor = 1
rpc_bind_addr = "127.0.0.1:$1"
rpc_public_addr = "127.0.0.1:$1"
rpc_secret = "$(hex 32)"
[s3_api]
s3_region = "garage"
api_bind_addr = "127.0.0.1:$port"
TOML
    local garage=$programs/bin/garage
    "$garage" server >"$work/log" 2>&1 &
    server=$!
    await "$garage" status
    await "$garage" layout assign --zone here --capacity 10G "$("$garage" node id --quiet | cut -d@ -f1)"
    await "$garage" layout apply --version 1
    await "$garage" key import --yes -n test "$key" "$secret"
    await "$garage" key allow --create-bucket test
}

stop() {
    # Nothing of it is kept, so nothing has to be shut down in order.
    kill -KILL "${server:-}" "${reader:-}" 2>/dev/null || true
    wait 2>/dev/null || true
    rm -rf "$work"
}

case ${1:-}:${3:-} in
    install:)
        install
        echo "$programs"
        ;;
    run:minio | run:seaweedfs | run:garage)
        install
        port=$2
        key=GK$(hex 12)
        secret=$(hex 32)
        work=$(mktemp -d)
        trap stop EXIT
        trap 'exit 0' TERM INT
        mkdir "$work/data"
        case $3 in
            minio) start_minio ;;
            seaweedfs) start_seaweedfs "${@:4}" ;;
            garage) start_garage "${@:4}" ;;
        esac
        await listens "$port"
        echo "ready $key $secret"
        cat <&0 >/dev/null &
        reader=$!
        wait -n
        ;;
    *) fail "use: s3_service.sh install | run PORT minio|seaweedfs|garage PORT..." ;;
esac
