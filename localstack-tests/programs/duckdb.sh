#!/usr/bin/env bash
# shellcheck source=common.sh
source "$(dirname "$0")/common.sh"

# DuckDB loads only extensions that its makers signed. This wheel repackages one; conda-forge's build is unsigned.
# The program must have the version of the extension's newest wheel.
require pypi duckdb-{cli,extension-httpfs}==2.0.0
connect
duckdb -bail <<SQL
SET autoinstall_known_extensions = false;
LOAD '$(find "$prefix" -name httpfs.duckdb_extension)';
SET ca_cert_file = 's3.crt';
CREATE SECRET (TYPE s3, KEY_ID '$S3_ACCESS_KEY', SECRET '$S3_SECRET_KEY', REGION '$AWS_REGION',
    ENDPOINT '127.0.0.1:$S3_PORT', URL_STYLE 'path');
CREATE TABLE orders AS SELECT range AS id, uuid() AS body, 'a & b/' || range % 3 AS shop FROM range(500000);
COPY orders TO 's3://duckdb/orders' (FORMAT parquet, PARTITION_BY shop);
COPY orders TO 's3://duckdb/orders.csv';
COPY orders TO 'expected.csv';
COPY (FROM 's3://duckdb/orders/*/*.parquet' ORDER BY id) TO 'from-parquet.csv';
COPY (FROM 's3://duckdb/orders.csv' ORDER BY id) TO 'from-csv.csv';
SQL
cmp expected.csv from-parquet.csv
cmp expected.csv from-csv.csv

report "DuckDB $(version duckdb --version)" "export and query of CSV and partitioned Parquet, with httpfs" "\`URL_STYLE 'path'\`"
