#!/usr/bin/env bash
# shellcheck source=postgres.sh
source "$(dirname "$0")/postgres.sh"

require_copy debian pgbackrest
connect
export PGBACKREST_CONFIG=$PWD/pgbackrest.conf PGBACKREST_STANZA=main
cat >pgbackrest.conf <<CONF
[global]
repo1-type=s3
repo1-s3-bucket=pgbackrest
repo1-s3-endpoint=localhost:$S3_PORT
repo1-s3-region=$AWS_REGION
repo1-s3-key=$S3_ACCESS_KEY
repo1-s3-key-secret=$S3_SECRET_KEY
repo1-s3-uri-style=path
repo1-storage-ca-file=$PWD/s3.crt
lock-path=$PWD
log-path=$PWD
spool-path=$PWD
start-fast=y
[main]
pg1-path=$PWD/database
pg1-socket-path=$PWD
CONF

start_database 'pgbackrest archive-push %p'
as_owner pgbackrest stanza-create
as_owner pgbackrest check
add_rows 600000
as_owner pgbackrest backup --type=full
add_rows 1000
as_owner pgbackrest backup --type=incr
lose_database
as_owner pgbackrest restore
recover_and_compare

report "pgBackRest $(version pgbackrest version)" "full and incremental backup, WAL archive, restore, recovery" "\`repo1-s3-uri-style=path\`"
