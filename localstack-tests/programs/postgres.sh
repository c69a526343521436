# shellcheck shell=bash
# A PostgreSQL server for the backup programs. It listens only on a socket in the working directory.
source "$(dirname "$0")/common.sh"

# PostgreSQL does not run as root.
as_owner() {
    if ((EUID == 0)); then setpriv --reuid nobody --regid nogroup --clear-groups "$@"; else "$@"; fi
}

# Like `require`, but copies the programs to ./SOURCE, because the database's owner may be unable to read the cache.
require_copy() {
    local path=$PATH
    require "$@"
    cp -a "$prefix/." "$1"
    PATH=$PWD/$1/bin:$PWD/$1/usr/bin:$path
}

# start_database ARCHIVE_COMMAND
start_database() {
    export PGDATA=$PWD/database PGHOST=$PWD PGUSER=postgres PGDATABASE=postgres PGCTLTIMEOUT=300 LC_ALL=C.UTF-8
    if ((EUID == 0)); then chown -R nobody .; fi
    as_owner initdb --username postgres --auth trust --no-sync
    printf '%s\n' "listen_addresses = ''" "unix_socket_directories = '$PWD'" "archive_mode = on" \
        "archive_command = '$1'" >>database/postgresql.conf
    trap 'as_owner pg_ctl stop --mode immediate' EXIT
    as_owner pg_ctl start
    psql -c 'CREATE TABLE samples (id uuid)'
}

add_rows() {
    psql -c "INSERT INTO samples SELECT gen_random_uuid() FROM generate_series(1, $1)"
}

# The last rows are only in the WAL archive, which a clean shutdown completes.
lose_database() {
    add_rows 1000
    psql -c 'COPY (TABLE samples ORDER BY id) TO STDOUT' >expected
    as_owner pg_ctl stop
    rm -r database
}

recover_and_compare() {
    as_owner pg_ctl start
    while [[ $(psql -Atc 'SELECT pg_is_in_recovery()') == t ]]; do sleep 0.2; done
    psql -c 'COPY (TABLE samples ORDER BY id) TO STDOUT' | cmp - expected
}

major=$(apt-cache depends postgresql | sed -n 's/.*Depends: postgresql-//p')
require_copy debian "postgresql-$major" "postgresql-client-$major"
PATH=$PWD/debian/usr/lib/postgresql/$major/bin:$PATH
export LD_LIBRARY_PATH=$PWD/debian/usr/lib/$HOSTTYPE-linux-gnu
