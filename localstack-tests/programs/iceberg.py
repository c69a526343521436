"""Changes an Iceberg table, and reads its current and its first snapshot."""

import os

import pyarrow as pa
from pyiceberg.catalog import load_catalog

# Without a region, PyIceberg would ask AWS for the bucket's.
storage = {"s3.endpoint": os.environ["AWS_ENDPOINT_URL"], "s3.region": os.environ["AWS_REGION"]}
catalog = load_catalog("test", uri="sqlite:///catalog.db", warehouse="s3://iceberg", **storage)
rows = pa.Table.from_pylist([{"id": i, "shop": f"a & b/{i % 2}", "body": os.urandom(1000)} for i in range(30_000)])

catalog.create_namespace("sales")
table = catalog.create_table("sales.orders", rows.schema)
table.update_spec().add_identity("shop").commit()
table.append(rows)
first = table.current_snapshot().snapshot_id
table.delete("id < 1000")

table = catalog.load_table("sales.orders")
assert table.scan().to_arrow().sort_by("id").to_pylist() == rows.slice(1000).to_pylist()
assert table.scan(snapshot_id=first).to_arrow().sort_by("id").to_pylist() == rows.to_pylist()
