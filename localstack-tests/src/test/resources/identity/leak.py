"""Leaves grants that come from one key, for IamIT to revoke. A second run checks the result."""
import json
import pathlib

from support import DATA, FULL, ROOT, account_key, client, policy, refused, user

saved = pathlib.Path(DATA).with_name("leak.json")
outsider = client("s3", ROOT)
DENY = {"Effect": "Deny", "Principal": "*", "Action": "s3:DeleteObject", "Resource": "arn:aws:s3:::by-policy/*"}


def grant(bucket: str) -> str:
    return str(policy("s3:ListBucket", Principal={"AWS": "arn:aws:iam::default:root"}, Resource="arn:aws:s3:::" + bucket))


if saved.exists():
    keys = json.loads(saved.read_text())
    for name in "leaked", "second", "child":
        refused("InvalidAccessKeyId", client("s3", keys[name]).list_buckets)
    for name in "by-policy", "by-acl":
        refused("AccessDenied", outsider.list_objects_v2, Bucket=name)
    outsider.list_objects_v2(Bucket="by-owner")
    assert json.loads(client("s3", keys["owner"]).get_bucket_policy(Bucket="by-policy")["Policy"])["Statement"] == [DENY]
else:
    keys = {"owner": account_key("leaky"), "leaked": account_key("leaky")}
    keys["second"] = client("iam", keys["leaked"]).create_access_key()["AccessKey"]
    keys["child"] = user(client("iam", keys["second"]), "child", FULL)
    owner, child = client("s3", keys["owner"]), client("s3", keys["child"])
    owner.create_bucket(Bucket="by-owner")
    owner.create_bucket(Bucket="by-policy")
    owner.create_bucket(Bucket="by-acl", ObjectOwnership="ObjectWriter")
    owner.put_bucket_policy(Bucket="by-owner", Policy=grant("by-owner"))
    mixed = json.loads(grant("by-policy"))
    mixed["Statement"].append(DENY)
    child.put_bucket_policy(Bucket="by-policy", Policy=json.dumps(mixed))
    child.delete_public_access_block(Bucket="by-acl")
    child.put_bucket_acl(Bucket="by-acl", ACL="public-read")
    for name in "by-policy", "by-acl":
        outsider.list_objects_v2(Bucket=name)
    saved.write_text(json.dumps(keys, default=str))
