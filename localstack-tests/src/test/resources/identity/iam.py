"""IAM and STS through boto3, and through the AWS CLI of the Python that the fourth argument names."""
import datetime
import json
import os
import pathlib
import subprocess
import sys
import urllib.request

from support import (
    DATA,
    FULL,
    ROOT,
    S3,
    account_key,
    admin,
    assume,
    client,
    policy,
    refused,
    role,
    user,
)

iam, s3 = client("iam", ROOT), client("s3", ROOT)
s3.create_bucket(Bucket="home", ObjectLockEnabledForBucket=True)
FILE = {"Bucket": "home", "Key": "alice/file"}
now = datetime.datetime.now().astimezone()

# A user has what its policies and groups allow.
key = user(iam, "alice")
alice = client("s3", key)
refused("AccessDenied", alice.put_object, **FILE)
refused("AccessDenied", client("iam", key).attach_user_policy, UserName="alice", PolicyArn=FULL)
own = policy("s3:*", Resource="arn:aws:s3:::home/${aws:username}/*")
managed = iam.create_policy(PolicyName="own", PolicyDocument=own)["Policy"]["Arn"]
iam.create_group(GroupName="staff")
iam.attach_group_policy(GroupName="staff", PolicyArn=managed)
iam.add_user_to_group(GroupName="staff", UserName="alice")
iam.update_group(GroupName="staff", NewGroupName="team")
alice.put_object(**FILE, Body=b"text")
refused("AccessDenied", alice.put_object, Bucket="home", Key="bob/file")
for name, allowed in (("alice/file", True), ("bob/file", False)):
    explained = admin(f"access?bucket=home&key={name}&action=PutObject&accessKey=arn:aws:iam::default:user/alice")
    assert explained["decision"]["allowed"] == allowed, explained
deny = policy("s3:GetObject", "Deny", Resource="*")
iam.put_user_policy(UserName="alice", PolicyName="no", PolicyDocument=deny)
assert iam.get_user_policy(UserName="alice", PolicyName="no")["PolicyDocument"] == json.loads(deny)
refused("AccessDenied", alice.get_object, **FILE)
iam.delete_user_policy(UserName="alice", PolicyName="no")
iam.create_policy_version(PolicyArn=managed, PolicyDocument=deny, SetAsDefault=True)
refused("AccessDenied", alice.get_object, **FILE)
assert [version["VersionId"] for version in iam.list_policy_versions(PolicyArn=managed)["Versions"]] == ["v2", "v1"]
iam.set_default_policy_version(PolicyArn=managed, VersionId="v1")
iam.delete_policy_version(PolicyArn=managed, VersionId="v2")

# Listings, limits and errors.
iam.create_user(UserName="Bob", Path="/a/", Tags=[{"Key": "k", "Value": "v"}])
assert list(iam.get_paginator("list_users").paginate(PaginationConfig={"PageSize": 1}).search("Users[].UserName")) == ["alice", "Bob"]
assert iam.list_user_tags(UserName="bob")["Tags"] == [{"Key": "k", "Value": "v"}]
assert iam.list_entities_for_policy(PolicyArn=managed)["PolicyGroups"][0]["GroupName"] == "team"
assert iam.get_user()["User"]["Arn"] == "arn:aws:iam::default:root"
iam.delete_user(UserName="bob")
iam.create_access_key(UserName="alice")
refused("LimitExceeded", iam.create_access_key, UserName="alice")
refused("EntityAlreadyExists", iam.create_user, UserName="ALICE")
refused("DeleteConflict", iam.delete_policy, PolicyArn=managed)
refused("MalformedPolicyDocument", iam.create_policy, PolicyName="bad", PolicyDocument="{")
refused("ValidationError", iam.create_user, UserName="bob", PermissionsBoundary=FULL)
refused("NoSuchEntity", iam.get_user, UserName="bob")
refused("NoSuchEntity", iam.delete_access_key, AccessKeyId=ROOT["AccessKeyId"])
refused("SignatureDoesNotMatch", client("iam", {**ROOT, "SecretAccessKey": "wrong"}).list_users)

# Sessions.
arn = role(iam, "worker", Principal={"AWS": "default"})
refused("AccessDenied", assume, key=key, arn=arn)
named = role(iam, "named", Principal={"AWS": "arn:aws:iam::default:user/alice"}, Condition={"StringEquals": {"sts:ExternalId": "id"}})
refused("AccessDenied", assume, key=key, arn=named)
session = assume(key, named, ExternalId="id", Policy=policy("s3:GetObject", Resource="*"))
refused("AccessDenied", client("s3", session).put_object, **FILE)
for signature in ("s3", "s3v4"):
    url = client("s3", session, signature_version=signature).generate_presigned_url("get_object", FILE)
    assert urllib.request.urlopen(url, timeout=60).read() == b"text"
wide = assume(ROOT, arn)
for token in (wide["SessionToken"], session["SessionToken"][:-1], "a.b.c"):
    refused("InvalidToken", client("s3", {**session, "SessionToken": token}).get_object, **FILE)
cli = subprocess.check_output([sys.argv[4], "-m", "awscli", "--endpoint-url", S3, "--region", "us-east-1", "sts", "get-caller-identity"],
                              env={**os.environ, "AWS_ACCESS_KEY_ID": wide["AccessKeyId"],
                                   "AWS_SECRET_ACCESS_KEY": wide["SecretAccessKey"], "AWS_SESSION_TOKEN": wide["SessionToken"]})
assert json.loads(cli)["Arn"] == "arn:aws:sts::default:assumed-role/worker/test"

# No key gains anything.
for limits in ({"readOnly": True}, {"bucket": "elsewhere"}):
    limited = account_key("default", **limits)
    refused("AccessDenied", client("iam", limited).create_user, UserName="more")
    for derived in (assume(limited, arn), client("sts", limited).get_session_token()["Credentials"]):
        refused("AccessDenied", client("s3", derived).put_object, **FILE)
expiring = account_key("default", expires="20m")
refused("AccessDenied", client("iam", expiring).create_access_key)
assert assume(expiring, arn)["Expiration"] < now + datetime.timedelta(minutes=40)
plain = account_key("default")
version = s3.put_object(**FILE, ObjectLockMode="GOVERNANCE", ObjectLockRetainUntilDate=now + datetime.timedelta(days=1))["VersionId"]
for derived in (assume(plain, arn), user(client("iam", plain), "carol", FULL), client("iam", plain).create_access_key()["AccessKey"]):
    client("s3", derived).head_object(**FILE)
    refused("AccessDenied", client("s3", derived).delete_object, **FILE, VersionId=version, BypassGovernanceRetention=True)
client("s3", wide).delete_object(**FILE, VersionId=version, BypassGovernanceRetention=True)

# Secrets are sealed, and survive a rotation of the master key.
admin("master-key/renewals", {})
temporary = client("sts", key).get_session_token()["Credentials"]
for credentials in (key, session, temporary):
    client("s3", credentials).head_object(**FILE)
for path in [*pathlib.Path(DATA).glob("directory/directory.db*"), *pathlib.Path(DATA).glob("logs/*")]:
    assert key["SecretAccessKey"].encode() not in path.read_bytes(), path

# Revocation.
iam.update_access_key(UserName="alice", AccessKeyId=key["AccessKeyId"], Status="Inactive")
refused("InvalidAccessKeyId", alice.get_object, **FILE)
admin("identities/revocations", {"arn": arn})
for credentials in (session, temporary, wide):
    refused("InvalidToken", client("s3", credentials).get_object, **FILE)
other = account_key("other")
refused("AccessDenied", assume, key=other, arn=arn)
dave = client("s3", user(client("iam", other), "dave", FULL))
refused("AccessDenied", dave.get_object, **FILE)
partner = role(iam, "partner", Principal={"AWS": "other"})
client("s3", assume(other, partner)).head_object(**FILE)
erin = user(client("iam", other), "erin")
refused("AccessDenied", assume, key=erin, arn=partner)
client("iam", other).put_user_policy(UserName="erin", PolicyName="visit", PolicyDocument=policy("sts:AssumeRole", Resource=partner))
client("s3", assume(erin, partner)).head_object(**FILE)
s3.put_bucket_policy(Bucket="home", Policy=policy("s3:GetObject", Resource="arn:aws:s3:::home/*",
                                                  Principal={"AWS": [partner, "arn:aws:iam::default:user/alice", "arn:aws:iam::other:user/dave"]}))
dave.head_object(**FILE)
admin("accounts/other", method="DELETE")
assert client("iam", account_key("other")).list_users()["Users"] == []
refused("InvalidAccessKeyId", dave.list_buckets)
