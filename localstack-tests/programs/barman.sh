#!/usr/bin/env bash
# shellcheck source=postgres.sh
source "$(dirname "$0")/postgres.sh"

# PyPI has psycopg2 only as source.
from_python() {
    from_conda "python=$python_version" pip psycopg2
    pip_install "$@"
}

require_copy python barman==3.20.1 'boto3==1.45.*'
sed -i '1c#!/usr/bin/env python' python/bin/barman*
connect
archive=(--endpoint-url "$AWS_ENDPOINT_URL" s3://barman main)

start_database "barman-cloud-wal-archive ${archive[*]} %p"
add_rows 600000
as_owner barman-cloud-backup --immediate-checkpoint --name nightly "${archive[@]}"
lose_database
as_owner barman-cloud-restore "${archive[@]}" nightly database
echo "restore_command = 'barman-cloud-wal-restore ${archive[*]} %f %p'" >>database/postgresql.conf
as_owner touch database/recovery.signal
chmod 700 database
recover_and_compare
barman-cloud-backup-delete --backup-id nightly "${archive[@]}"
s3 'barman?list-type=2&prefix=main%2Fbase' | grep '<KeyCount>0<'

report "Barman $(version barman-cloud-backup --version)" "cloud backup, WAL archive, restore, recovery, deletion" none
