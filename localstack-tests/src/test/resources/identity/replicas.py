"""Credentials on other nodes. Further arguments: the S3 URL of the standby site, then those of the other nodes."""
import concurrent.futures
import sys
import time

from support import FULL, ROOT, S3, assume, client, outcome, refused, role, user

standby, nodes = sys.argv[4], [S3, *sys.argv[5:]]
iams = [client("iam", ROOT, node) for node in nodes]
key = user(iams[1], "alice", FULL)
session = assume(key, role(iams[2], "worker", Principal={"AWS": "arn:aws:iam::default:user/alice"}))
clients = [client("s3", session, node) for node in nodes]


def await_standby(expected):
    deadline = time.monotonic() + 60
    while outcome(client("s3", session, standby).list_buckets) != expected:
        assert time.monotonic() < deadline, expected
        time.sleep(0.2)


await_standby("OK")
refused("AccessDenied", client("iam", ROOT, standby).create_user, UserName="bob")
for iam in iams * 3:
    for status, code in (("Active", "OK"), ("Inactive", "InvalidToken")):
        iam.update_access_key(UserName="alice", AccessKeyId=key["AccessKeyId"], Status=status)
        assert [outcome(s3.list_buckets) for s3 in clients] == [code] * 3
await_standby("InvalidToken")
with concurrent.futures.ThreadPoolExecutor() as pool:
    assert sorted(pool.map(lambda iam: outcome(iam.create_user, UserName="once"), iams)) == ["EntityAlreadyExists"] * 2 + ["OK"]
