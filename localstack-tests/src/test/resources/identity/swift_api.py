"""python-swiftclient beside boto3. The further arguments are Swift's login URL and the checks to run."""
import hashlib
import json
import os
import pathlib
import sys
import time
from concurrent.futures import ThreadPoolExecutor

import requests
from support import DATA, ROOT, account_key, admin, client, policy, refused
from swiftclient import Connection, shell
from swiftclient.utils import generate_temp_url

AUTH = sys.argv[4]
ORIGIN = AUTH.removesuffix("/auth/v1.0")
ACCOUNT = "/v1/AUTH_default/"
os.chdir(pathlib.Path(DATA).parent)


def login(key):
    connection = Connection(AUTH, key["AccessKeyId"], key["SecretAccessKey"], retries=0)
    connection.get_auth()
    return connection


def call(who, method, path, headers=None, body=None):
    token = {"X-Auth-Token": who.token} if who else {}
    return requests.request(method, ORIGIN + ACCOUNT + path, headers=token | (headers or {}), data=body, timeout=60)


def expect(status, *request):
    response = call(*request)
    assert response.status_code == status, (request, response.status_code, response.text)
    return response


def temporary(path, key, method="GET", seconds=3600):
    return generate_temp_url(ACCOUNT + path, seconds, key, method).removeprefix(ACCOUNT)


def cli(*arguments):
    shell.main(["swift", "-A", AUTH, "-U", ROOT["AccessKeyId"], "-K", ROOT["SecretAccessKey"], *arguments])


def read(bucket, key, **more):
    return s3.get_object(Bucket=bucket, Key=key, **more)["Body"].read()


def names(container, **query):
    return [entry.get("name") or entry["subdir"] for entry in root.get_container(container, **query)[1]]


def large_objects():
    data = os.urandom(300_000)
    pathlib.Path("file").write_bytes(data)
    for kind in "slo", "dlo":
        cli("upload", "--use-" + kind, "--segment-size", "70000", kind, "file")
        manifest = root.head_object(kind, "file").get("x-object-manifest", "")
        root.post_object(kind, "file", {"X-Object-Meta-Colour": "red", "X-Object-Manifest": manifest})
        cli("download", kind, "file", "--output", kind)
        assert pathlib.Path(kind).read_bytes() == read(kind, "file") == data
        assert read(kind, "file", Range="bytes=69999-140000") == data[69999:140001]
        assert s3.head_object(Bucket=kind, Key="file")["Metadata"]["colour"] == "red"
        assert s3.list_objects_v2(Bucket=kind)["Contents"][0]["Size"] == (len(data) if kind == "slo" else 0)
        expect(403, login(account_key("default", bucket=kind)), "GET", kind + "/file")
        s3.copy_object(Bucket=kind, Key="copy", CopySource=kind + "/file",
                       CopySourceIfMatch=s3.head_object(Bucket=kind, Key="file")["ETag"])
        cli("delete", kind, "file")
        assert names(kind + "_segments") == []
        cli("download", kind, "copy")
        assert pathlib.Path("copy").read_bytes() == data
    root.put_object("slo", "part", b"one")
    for name in "broken", "flattened":
        root.put_object("slo", name, json.dumps([{"path": "slo/part"}]), query_string="multipart-manifest=put")
    s3.copy_object(Bucket="slo", Key="flattened", CopySource="slo/flattened", MetadataDirective="REPLACE")
    root.put_object("slo", "part", b"two")
    expect(409, root, "GET", "slo/broken")
    assert read("slo", "flattened") == b"one"
    root.delete_object("slo", "broken")
    cli("delete", "slo")
    for kind in "slo", "dlo":
        cli("upload", "--use-" + kind, "--segment-size", "200000", "--object-name", kind, "exported", "file")
    root.put_object("exported", "plain", b"data")
    root.put_object("exported", "whole", data)
    for name in "broken", "replaced":
        root.put_object("exported", name, json.dumps([{"path": "exported/plain"}]), query_string="multipart-manifest=put")
    s3.rename_object(Bucket="exported", Key="replaced", RenameSource="exported/plain",
                     DestinationIfMatch=s3.head_object(Bucket="exported", Key="replaced")["ETag"])


def objects():
    other = login(account_key("other"))
    for name in "photos", "Été 2026":
        for who in root, other:
            who.put_container(name)
            who.put_object(name, "whose", who.url)
        assert read(root.head_container(name)["x-spillway-bucket"], "whose") == root.url.encode()
    assert [entry["name"] for entry in other.get_account()[1]] == ["photos", "Été 2026"]
    s3.put_object(Bucket="photos", Key="a/b", Body=b"0123456789", Metadata={"from": "s3"})
    root.copy_object("photos", "a/b", "/photos/c")
    assert root.head_object("photos", "c")["x-object-meta-from"] == "s3"
    assert names("photos", delimiter="/", end_marker="w") == ["a/", "c"]
    assert expect(200, root, "GET", "photos?reverse=on&limit=2").text == "whose\nc\n"
    assert '<subdir name="a/">' in expect(200, root, "GET", "photos?format=xml&delimiter=/").text
    assert "bytes 8-9/10\r\n\r\n89\r\n" in expect(206, root, "GET", "photos/c", {"Range": "bytes=0-1,-2"}).text
    etag = hashlib.md5(b"0123456789").hexdigest()
    past = {"If-Unmodified-Since": "Sun Nov  6 08:49:37 1994"}
    for tag in etag, f'W/"{etag}"':
        expect(304, root, "GET", "photos/c", {"If-None-Match": tag})
    expect(200, root, "GET", "photos/c", {"If-Match": etag} | past)
    expect(200, root, "GET", "photos/c", {"Range": "bytes=0-1", "If-Range": "*"})
    for method, query in ("PUT", ""), ("POST", ""), ("DELETE", ""), ("DELETE", "?multipart-manifest=delete"):
        for stale in {"If-Match": "older"}, past:
            expect(412, root, method, "photos/c" + query, stale)
    expect(412, root, "PUT", "photos/d", {"If-Match": "*"})
    expect(412, root, "PUT", "photos/c?version-id=null", {"If-Match": "older"})
    expect(201, root, "PUT", "photos/d", {"X-Copy-From": "photos/c", "If-Match": etag})
    replaced = expect(201, root, "PUT", "photos/d", {"If-Match": etag}, b"new").headers["ETag"]
    expect(204, root, "DELETE", "photos/d", {"If-Match": replaced})
    expect(422, root, "PUT", "photos/c", {"ETag": "0" * 32}, b"x")
    expect(400, root, "PUT", "photos/link", {"X-Symlink-Target": "photos/c"})
    report = expect(200, root, "POST", "?bulk-delete&format=json", {}, "photos/c\nphotos/none\nphotos").json()
    assert (report["Number Deleted"], report["Number Not Found"], len(report["Errors"])) == (1, 1, 1)


def versions():
    root.put_container("archive")
    root.put_container("stack", {"X-Versions-Location": "archive"})
    root.put_container("versions", {"X-Versions-Enabled": "true"})
    for container in "stack", "versions":
        root.put_object(container, "key", b"old")
        root.put_object(container, "key", b"new")
        root.delete_object(container, "key")
    assert read("stack", "key") == b"old"
    oldest = root.get_container("versions", query_string="versions")[1][-1]["version_id"]
    assert read("versions", "key", VersionId=oldest) == b"old"
    s3.create_bucket(Bucket="locked", ObjectLockEnabledForBucket=True)
    version = s3.put_object(Bucket="locked", Key="key", ObjectLockLegalHoldStatus="ON")["VersionId"]
    expect(409, root, "PUT", "locked/large", {"X-Object-Manifest": "stack/k"})
    expect(403, root, "DELETE", "locked/key?version-id=" + version)


def permissions():
    key = account_key("default")
    owner, reader, guest = login(key), login(account_key("default", readOnly=True)), login(account_key("guest"))
    owner.put_container("shared", {"X-Container-Meta-Temp-URL-Key": "secret"})
    owner.put_object("shared", "key", b"data")
    for method in "GET", "HEAD", "PUT", "POST", "DELETE":
        for path in "shared", "shared/key", "missing":
            expect(401, None, method, path)
            expect(401, None, method, path, {"X-Auth-Token": owner.token[:-64] + "0" * 64})
            expect(403, guest, method, path)
    for path in "", "shared", "shared/key":
        expect(403, reader, "POST", path)
    assert "x-container-meta-temp-url-key" not in reader.head_container("shared")
    expect(200, None, "GET", temporary("shared/key", "secret"))
    expect(400, None, "DELETE", temporary("shared/key", "secret", "DELETE") + "&version-id=null")
    expect(401, None, "PUT", temporary("shared/key", "secret"))
    expect(401, None, "GET", temporary("shared/key", "secret", seconds="2020-01-01T00:00:00Z"))
    admin(f"keys/{key['AccessKeyId']}/disable", {})
    expect(401, owner, "GET", "shared/key")
    expect(401, None, "GET", temporary("shared/key", "secret"))

    denial = policy("s3:DeleteObject", "Deny", Principal="*", Resource="arn:aws:s3:::shared/*")
    s3.put_bucket_policy(Bucket="shared", Policy=denial)
    root.post_container("shared", {"X-Container-Read": ".r:*", "X-Container-Write": "guest:*"})
    expect(200, None, "GET", "shared/key")
    expect(401, None, "GET", "shared")
    expect(201, guest, "PUT", "shared/gift")
    expect(403, guest, "PUT", "shared/gift", {"X-Object-Manifest": "photos/w"})
    expect(403, guest, "PUT", "shared/gift", {"X-Delete-After": "60"})
    s3.put_public_access_block(Bucket="shared", PublicAccessBlockConfiguration={
        "BlockPublicPolicy": True, "RestrictPublicBuckets": True})
    expect(401, None, "GET", "shared/key")
    expect(403, root, "POST", "shared", {"X-Container-Read": ".r:*,.rlistings"})


def concurrent_changes():
    """A change of an ACL must not write back the policy that it read before another change."""
    root.put_container("contested")
    with ThreadPoolExecutor(1) as pool:
        for attempt in range(40):
            posted = pool.submit(expect, 204, root, "POST", "contested", {"X-Container-Read": f"guest:user{attempt}"})
            resource = f"arn:aws:s3:::contested/{attempt}/*"
            s3.put_bucket_policy(Bucket="contested", Policy=policy("s3:GetObject", "Deny", Principal="*", Resource=resource))
            posted.result()
            assert resource in s3.get_bucket_policy(Bucket="contested")["Policy"], attempt


def before_restart():
    root.post_account({"X-Account-Meta-Temp-URL-Key": "lasting"})
    for container, versioned in ("expiring", "false"), ("expiring-versions", "true"):
        root.put_container(container, {"X-Versions-Enabled": versioned})
        root.put_object(container, "soon", b"old")
        root.put_object(container, "soon", b"new", headers={"X-Delete-After": "1"})
        root.put_object(container, "later", b"", headers={"X-Delete-After": "3600"})
    while call(root, "HEAD", "expiring/soon").ok:
        time.sleep(0.1)
    refused("NoSuchKey", s3.copy_object, Bucket="expiring", Key="soon", CopySource="expiring/soon",
            MetadataDirective="REPLACE")
    pathlib.Path("token").write_text(root.token)


def after_restart():
    assert admin("status")["swift"] == AUTH
    expect(200, None, "GET", "expiring/later", {"X-Auth-Token": pathlib.Path("token").read_text()})
    expect(200, None, "GET", temporary("expiring/later", "lasting"))
    deadline = time.monotonic() + 120
    for container, remaining in ("expiring", 1), ("expiring-versions", 3):
        while s3.list_objects_v2(Bucket=container)["KeyCount"] != 1:
            assert time.monotonic() < deadline, "the expired object was not deleted"
            time.sleep(0.1)
        expect(404, root, "GET", container + "/soon")
        assert len(s3.list_object_versions(Bucket=container)["Versions"]) == remaining


def secondary_site():
    owner = login(account_key("default"))
    owner.post_account({"X-Account-Meta-Temp-URL-Key": "secret"})
    owner.put_container("Copied", {"X-Container-Meta-Colour": "red"})
    owner.put_object("Copied", "part", b"ab")
    owner.put_object("Copied", "whole", json.dumps([{"path": "Copied/part"}] * 2), query_string="multipart-manifest=put")
    there = pathlib.Path("secondary").read_text().removesuffix("/auth/v1.0") + ACCOUNT
    deadline = time.monotonic() + 120
    while requests.get(there + temporary("Copied/whole", "secret"), timeout=60).content != b"abab":
        assert time.monotonic() < deadline, "the object or the account's key did not arrive"
        time.sleep(0.1)
    headers = {"X-Auth-Token": owner.token, "X-Account-Meta-New": "1", "X-Container-Meta-New": "1"}
    assert requests.head(there + "Copied", headers=headers, timeout=60).headers["X-Container-Meta-Colour"] == "red"
    for request in "POST ", "POST Copied", "PUT fresh", "PUT Copied/part", "POST Copied/part", "DELETE Copied/part":
        method, path = request.split(" ")
        assert requests.request(method, there + path, headers=headers, timeout=60).status_code == 403, request


root = login(ROOT)
s3 = client("s3", ROOT)
for check in sys.argv[5:]:
    globals()[check]()
