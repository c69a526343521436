#!/usr/bin/env bash
# shellcheck source=common.sh
source "$(dirname "$0")/common.sh"

require pypi 'pyiceberg[pyarrow,sql-sqlite,pyiceberg-core]==0.12.0'
connect
python "$here/iceberg.py"

report "PyIceberg $(version python -m pip show pyiceberg)" "partitioned table in a SQL catalog: append, delete, scan, time travel" none
