# shellcheck shell=bash
# Shared by the scripts that ProgramsIT runs. Each starts in an empty folder with the appliance's certificate s3.crt,
# and with S3_PORT, S3_ACCESS_KEY and S3_SECRET_KEY. It calls `require`, then `connect`, and ends with `report`.
set -euo pipefail

here=$(cd "$(dirname "$0")" && pwd)
program=$(basename "$0" .sh)
# This is 3.14 until PyIceberg, and the psycopg2 that Barman needs, have builds for 3.15.
python_version=$(<"$here/../../.python-version")
trap 'echo "$program.sh: line $LINENO failed: $BASH_COMMAND" >&2' ERR

from_conda() {
    micromamba create --yes --quiet --prefix "$prefix" --override-channels --channel conda-forge "$@"
}

pip_install() {
    "$prefix/bin/python" -m pip install --quiet --no-compile --only-binary :all: "$@"
}

from_pypi() {
    from_conda "python=$python_version" pip
    pip_install "$@"
}

# Unpacks the packages and their missing dependencies, which needs no root and starts no service.
from_debian() {
    mkdir -p "$prefix/archives/partial"
    apt-get -qq -o Debug::NoLocking=1 -o "Dir::Cache::archives=$prefix/archives" -o APT::Sandbox::User= \
        --no-install-recommends --download-only --reinstall install "$@"
    for package in "$prefix"/archives/*.deb; do dpkg-deb -x "$package" "$prefix"; done
    rm -r "$prefix/archives"
}

from_maven() {
    for artifact; do
        (cd "$here/../.." && ./mvnw -q -N dependency:copy "-Dartifact=$artifact" "-DoutputDirectory=$prefix")
    done
}

# require SOURCE PACKAGE...: installs once, with from_SOURCE, into the user's cache, and sets $prefix and PATH.
require() {
    prefix=${XDG_CACHE_HOME:-$HOME/.cache}/spillway/programs/$1-$(echo "$* $python_version" | sha256sum | cut -c1-16)
    mkdir -p "$(dirname "$prefix")"
    (
        flock 9
        if [[ ! -e $prefix/complete ]]; then
            rm -rf "$prefix"
            "from_$1" "${@:2}"
            touch "$prefix/complete"
        fi
    ) 9>"$prefix.lock"
    PATH=$prefix/bin:$prefix/usr/bin:$PATH
}

# Replaces the user's configuration with the appliance's, and creates a bucket named after the program.
connect() {
    unset "${!AWS_@}" "${!PG@}" "${!XDG_@}" "${!RESTIC_@}" {http,https,all}_proxy {HTTP,HTTPS,ALL}_PROXY
    export HOME=$PWD TMPDIR=$PWD AWS_EC2_METADATA_DISABLED=true AWS_ENDPOINT_URL=https://127.0.0.1:${S3_PORT:?}
    export AWS_ACCESS_KEY_ID=${S3_ACCESS_KEY:?} AWS_SECRET_ACCESS_KEY=${S3_SECRET_KEY:?}
    export {AWS_REGION,AWS_DEFAULT_REGION}=us-east-1 {AWS_CA_BUNDLE,CURL_CA_BUNDLE,SSL_CERT_FILE}="$PWD/s3.crt"
    s3 "$program" -X PUT
}

# Drops the user's configuration for the scripts of SwiftIT, which get ST_AUTH, ST_USER and ST_KEY.
connect_swift() {
    unset "${!AWS_@}" "${!OS_@}" "${!XDG_@}" "${!RESTIC_@}" "${!RCLONE_@}" {http,https,all}_proxy {HTTP,HTTPS,ALL}_PROXY
    export HOME=$PWD TMPDIR=$PWD AWS_EC2_METADATA_DISABLED=true
}

# s3 BUCKET[/KEY] [CURL OPTION]...
s3() {
    curl --silent --show-error --fail-with-body --aws-sigv4 aws:amz:us-east-1:s3 --user "$S3_ACCESS_KEY:$S3_SECRET_KEY" \
        --header x-amz-content-sha256:UNSIGNED-PAYLOAD "$AWS_ENDPOINT_URL/$1" "${@:2}"
}

# sample_files SIZE: fills the folder `original`, with names that need escaping and one file of SIZE.
sample_files() {
    mkdir -p original/year=2026
    head -c "$1" /dev/urandom >original/large
    echo small >'original/year=2026/a+b & c'
    touch original/empty
}

# Prints the first major.minor in a command's output.
version() {
    "$@" | grep -oE '[0-9]+\.[0-9]+' | sed -n 1p
}

# report PROGRAM ROUND_TRIP SETTINGS: the row that docs/reference/s3.md must contain.
report() {
    echo "| $1 | $2 | $3 |" >row.md
}
