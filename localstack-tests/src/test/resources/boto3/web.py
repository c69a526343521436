"""CORS, forms, websites and bucket settings through boto3 and plain HTTP. Argument: the endpoint."""

import base64
import hashlib
import json
import os
import sys
from collections.abc import Callable
from functools import partial
from typing import Any
from xml.etree import ElementTree

import boto3
import urllib3
from botocore.config import Config
from botocore.exceptions import ClientError

ENDPOINT = sys.argv[1]
# boto3 would retry BadDigest for many seconds.
s3 = boto3.client("s3", endpoint_url=ENDPOINT, region_name="us-east-1", config=Config(retries={"max_attempts": 0}))
v4 = boto3.client("s3", endpoint_url=ENDPOINT, region_name="us-east-1", config=Config(signature_version="s3v4"))
request = partial(urllib3.PoolManager().request, redirect=False, retries=False)


def fails(code: str, call: Callable[..., Any], **arguments: Any) -> None:
    actual = "success"
    try:
        call(**arguments)
    except ClientError as error:
        actual = error.response["Error"]["Code"]
    assert actual == code, (code, actual, arguments)


def expect(response: Any, status: int, text: str = "") -> Any:
    assert response.status == status, (response.status, response.data)
    assert text in response.data.decode(), response.data
    return response.headers


def publish(bucket: str, action: str, pattern: str) -> None:
    statement = {"Effect": "Allow", "Principal": "*", "Action": action, "Resource": f"arn:aws:s3:::{bucket}/{pattern}"}
    s3.delete_public_access_block(Bucket=bucket)
    s3.put_bucket_policy(Bucket=bucket, Policy=json.dumps({"Version": "2012-10-17", "Statement": [statement]}))


def unconfigured(bucket: str) -> None:
    fails("NoSuchCORSConfiguration", s3.get_bucket_cors, Bucket=bucket)
    fails("NoSuchWebsiteConfiguration", s3.get_bucket_website, Bucket=bucket)
    fails("ReplicationConfigurationNotFoundError", s3.get_bucket_replication, Bucket=bucket)
    fails("NoSuchBucket", s3.get_bucket_replication, Bucket="web-absent")
    for kind in ("analytics", "metrics", "inventory", "intelligent_tiering"):
        assert not getattr(s3, f"list_bucket_{kind}_configurations")(Bucket=bucket)["IsTruncated"]
        fails("NoSuchConfiguration", getattr(s3, f"get_bucket_{kind}_configuration"), Bucket=bucket, Id="a")
    assert "Status" not in s3.get_bucket_accelerate_configuration(Bucket=bucket)
    assert "LoggingEnabled" not in s3.get_bucket_logging(Bucket=bucket)
    rules = {"Role": "r", "Rules": [{"Status": "Enabled", "Destination": {"Bucket": "arn:aws:s3:::b"}}]}
    fails("NotImplemented", s3.put_bucket_replication, Bucket=bucket, ReplicationConfiguration=rules)
    s3.delete_bucket_replication(Bucket=bucket)


def recreation(bucket: str) -> None:
    s3.delete_public_access_block(Bucket=bucket)
    s3.create_bucket(Bucket=bucket)
    fails("BucketAlreadyOwnedByYou", s3.create_bucket, Bucket=bucket, ObjectLockEnabledForBucket=True)
    fails("BucketAlreadyOwnedByYou", s3.create_bucket, Bucket=bucket, ObjectOwnership="ObjectWriter")
    fails("NoSuchPublicAccessBlockConfiguration", s3.get_public_access_block, Bucket=bucket)
    fails("ObjectLockConfigurationNotFoundError", s3.get_object_lock_configuration, Bucket=bucket)


def cors(bucket: str) -> None:
    url = v4.generate_presigned_url("put_object", {"Bucket": bucket, "Key": "k"})
    origin = {"Origin": "https://app.example.com"}
    ask = {**origin, "Access-Control-Request-Method": "PUT", "Access-Control-Request-Headers": "X-App-Id"}
    expect(request("OPTIONS", url), 400)
    expect(request("OPTIONS", url, headers=ask), 403, "not enabled")
    rules = [
        {"AllowedMethods": ["PUT"], "AllowedOrigins": ["https://*.example.com"], "AllowedHeaders": ["x-app-*"]},
        {"AllowedMethods": ["GET"], "AllowedOrigins": ["*"], "ExposeHeaders": ["ETag"], "MaxAgeSeconds": 5},
    ]
    s3.put_bucket_cors(Bucket=bucket, CORSConfiguration={"CORSRules": rules})
    assert s3.get_bucket_cors(Bucket=bucket)["CORSRules"] == rules
    assert expect(request("OPTIONS", url, headers=ask), 200)["access-control-allow-headers"] == "x-app-id"
    for name, value in zip(ask, ("https://example.com", "DELETE", "x-app-id, other"), strict=True):
        expect(request("OPTIONS", url, headers={**ask, name: value}), 403, "AccessForbidden")
    written = expect(request("PUT", url, body=b"x", headers=origin), 200)
    assert written["access-control-allow-origin"] == origin["Origin"]
    refused = expect(request("GET", url, headers=origin), 403)
    assert refused["access-control-allow-origin"] == "*"
    assert "access-control-allow-credentials" not in refused
    invalid = [{"AllowedMethods": ["PATCH"], "AllowedOrigins": ["*"]}]
    fails("InvalidRequest", s3.put_bucket_cors, Bucket=bucket, CORSConfiguration={"CORSRules": invalid})
    fails("MalformedXML", s3.put_bucket_cors, Bucket=bucket, CORSConfiguration={"CORSRules": []})
    s3.delete_bucket_cors(Bucket=bucket)
    expect(request("OPTIONS", url, headers=ask), 403)


def forms(bucket: str) -> None:
    def post(fields: dict[str, str], body: bytes = b"abc") -> Any:
        return request("POST", f"{ENDPOINT}/{bucket}", fields={**fields, "file": ("ä.txt", body), "submit": "Go"})

    free = ("success_action_status", "success_action_redirect", "x-amz-meta-a", "tagging")
    conditions = [["content-length-range", 2, 300_000], *(["starts-with", f"${name}", ""] for name in free)]
    for client, signature in ((s3, "signature"), (v4, "x-amz-signature")):
        form = client.generate_presigned_post(bucket, "up/${filename}", Conditions=list(conditions))["fields"]
        assert signature in form
        expect(post({**form, "success_action_status": "201"}), 201, "<Key>up/ä.txt</Key>")
        moved = expect(post({**form, "success_action_redirect": f"{ENDPOINT}/?a"}), 303)
        assert moved["location"].startswith(f"{ENDPOINT}/?a&bucket={bucket}&key=up%2F%C3%A4.txt&etag=%22")
        content = os.urandom(299_996) + b"\r\n--"
        tags = "<Tagging><TagSet><Tag><Key>a b</Key><Value>+</Value></Tag></TagSet></Tagging>"
        expect(post({**form, "X-Amz-Meta-A": "b", "tagging": tags}, content), 204)
        expect(post(form, content + b"x"), 400, "EntityTooLarge")
        expect(post(form, b"x"), 400, "EntityTooSmall")
        expect(post({**form, signature: "0"}), 403, "SignatureDoesNotMatch")
        expect(post({name: form[name] for name in form if name != signature}), 400, "InvalidArgument")
        expect(post({**form, "key": "elsewhere"}), 403, "Policy Condition failed")
        expect(post({**form, "Content-Type": "text/html"}), 403, "Extra input fields")
        expect(post({**form, "x-amz-meta-a": "a\r\nb"}), 400, "InvalidArgument")
        expect(post({**form, "x-amz-checksum-crc32": "AAAAAA=="}), 400, "BadDigest")
        expect(post({**form, "x-ignore-a": "a" * 21_000}), 400, "MaxPostPreDataLengthExceeded")
        expect(post(client.generate_presigned_post(bucket, "k", ExpiresIn=-1)["fields"]), 403, "expired")
        expect(post({**client.generate_presigned_post("other", "k")["fields"], "bucket": "other"}), 403, "$bucket")
        whole, kind = urllib3.encode_multipart_formdata({**form, "file": ("ä.txt", b"x" * 999)})
        cut = request("POST", f"{ENDPOINT}/{bucket}", body=whole[:-99], headers={"Content-Type": kind})
        expect(cut, 400, "MalformedPOSTRequest")
        stored = s3.get_object(Bucket=bucket, Key="up/ä.txt")
        assert (stored["Body"].read(), stored["Metadata"], stored["TagCount"]) == (content, {"a": "b"}, 1)
    publish(bucket, "s3:PutObject", "drop/*")
    expect(post({"key": "k"}), 403, "AccessDenied")
    expect(post({"key": "drop/k"}), 204)


def chunked(bucket: str) -> None:
    pieces = [os.urandom(1 << 20) for _ in range(5)]
    url = v4.generate_presigned_url("put_object", {"Bucket": bucket, "Key": "k"})
    expect(request("PUT", url, body=iter(pieces), chunked=True), 200)
    assert s3.get_object(Bucket=bucket, Key="k")["Body"].read() == b"".join(pieces)


def checksums(bucket: str) -> None:
    where = {"Bucket": bucket, "Key": "k"}
    upload = s3.create_multipart_upload(**where, ChecksumAlgorithm="SHA512")["UploadId"]
    parts = []
    for number, body in enumerate((bytes(5 << 20), b"tail"), 1):
        part = {"PartNumber": number, "ChecksumSHA512": base64.b64encode(hashlib.sha512(body).digest()).decode()}
        parts.append({**part, "ETag": s3.upload_part(**where, **part, UploadId=upload, Body=body)["ETag"]})
    completion = {**where, "UploadId": upload, "MultipartUpload": {"Parts": parts}}
    fails("BadDigest", s3.complete_multipart_upload, **completion, ChecksumSHA512=parts[0]["ChecksumSHA512"])
    s3.complete_multipart_upload(**completion)
    s3.copy_object(**where, CopySource=where, MetadataDirective="REPLACE")
    listed = s3.get_object_attributes(**where, ObjectAttributes=["ObjectParts"])["ObjectParts"]["Parts"]
    assert [part["ChecksumSHA512"] for part in listed] == [part["ChecksumSHA512"] for part in parts]
    assert "-" not in s3.get_object_attributes(**where, ObjectAttributes=["Checksum"])["Checksum"]["ChecksumSHA512"]
    last = s3.get_object(**where, PartNumber=2)
    assert (last["ChecksumSHA512"], last["ChecksumType"]) == (parts[1]["ChecksumSHA512"], "COMPOSITE")
    md5, wrong = (base64.b64encode(hashlib.md5(body).digest()).decode() for body in (b"x", b"y"))
    assert s3.put_object(**where, Body=b"x", ChecksumMD5=md5)["ChecksumMD5"] == md5
    fails("BadDigest", s3.put_object, **where, Body=b"x", ChecksumMD5=wrong, ContentMD5=md5)


def website(bucket: str) -> None:
    host = f"{bucket}.s3-website.localhost"

    def visit(path: str, method: str = "GET", **headers: str) -> Any:
        return request(method, ENDPOINT + path, headers={"Host": host, **headers})

    expect(visit("/"), 404, "<li>Code: NoSuchWebsiteConfiguration</li>")
    rules = [
        {"Condition": {"KeyPrefixEquals": "old/"}, "Redirect": {"ReplaceKeyPrefixWith": "new/"}},
        {
            "Condition": {"KeyPrefixEquals": "app/", "HttpErrorCodeReturnedEquals": "403"},
            "Redirect": {"HostName": "other.localhost", "Protocol": "https", "HttpRedirectCode": "307"},
        },
    ]
    site = {"IndexDocument": {"Suffix": "index.html"}, "ErrorDocument": {"Key": "error.html"}, "RoutingRules": rules}
    s3.put_bucket_website(Bucket=bucket, WebsiteConfiguration=site)
    assert s3.get_bucket_website(Bucket=bucket)["RoutingRules"] == rules
    for key in ("index.html", "docs/index.html", "error.html", "private"):
        s3.put_object(Bucket=bucket, Key=key, Body=key.encode())
    s3.put_object(Bucket=bucket, Key="moved.html", WebsiteRedirectLocation="/docs/")
    s3.copy_object(Bucket=bucket, Key="copy.html", CopySource=f"{bucket}/moved.html")
    assert expect(visit("/"), 403, "AccessDenied")["content-type"].startswith("text/html")
    publish(bucket, "s3:GetObject", "*.html")
    etag = expect(visit("/?utm=1&versionId=2"), 200, "index.html")["etag"]
    expect(visit("/", **{"If-None-Match": etag}), 304)
    expect(visit("/", **{"If-None-Match": "W/" + etag}), 304)
    expect(visit("/", Range="bytes=0-1", **{"If-Range": etag}), 206)
    expect(visit("/", Range="bytes=0-1", **{"If-Range": '"older"'}), 200, "index.html")
    expect(visit("/moved.html", **{"If-None-Match": "*"}), 301)
    expect(visit("/", "HEAD"), 200)
    expect(visit("/index.html", "DELETE"), 405)
    expect(visit("/docs/"), 200, "docs/index.html")
    expect(visit("/private", Range="bytes=0-1"), 403, "error.html")
    expect(visit("/absent.html"), 403, "error.html")
    expect(visit("/copy.html"), 200)
    assert expect(visit("/docs"), 302)["location"] == "/docs/"
    assert expect(visit("/moved.html"), 301)["location"] == "/docs/"
    assert expect(visit("/old/a%20b"), 301)["location"] == f"http://{host}/new/a%20b"
    assert expect(visit("/app/a"), 307)["location"] == "https://other.localhost/app/a"
    s3.delete_bucket_website(Bucket=bucket)
    expect(visit("/"), 404)


def payment(bucket: str) -> None:
    publish(bucket, "s3:GetObject", "*")
    for payer, status in (("Requester", 403), ("BucketOwner", 200)):
        s3.put_bucket_request_payment(Bucket=bucket, RequestPaymentConfiguration={"Payer": payer})
        assert s3.get_bucket_request_payment(Bucket=bucket)["Payer"] == payer
        s3.put_object(Bucket=bucket, Key="k")
        expect(request("GET", f"{ENDPOINT}/{bucket}/k", headers={"x-amz-request-payer": "requester"}), status)


def veeam(bucket: str) -> None:
    folder = ".system-d26a9498-cb7c-4a87-a44a-8ae204f5ba6c"
    s3.put_object(Bucket=bucket, Key="k", Body=bytes(1000))
    assert b"<CapacityInfo>true<" in s3.get_object(Bucket=bucket, Key=f"{folder}/system.xml")["Body"].read()
    document = s3.get_object(Bucket=bucket, Key=f"{folder}/capacity.xml")["Body"].read()
    sizes = {element.tag: int(element.text or "") for element in ElementTree.fromstring(document)}
    assert sizes["Used"] == 1000 < sizes["Available"] < sizes["Capacity"] < 1 << 60, sizes
    expect(request("GET", f"{ENDPOINT}/{bucket}/{folder}/capacity.xml"), 403)


for step in (unconfigured, cors, chunked, checksums, veeam, forms, recreation, website, payment):
    s3.create_bucket(Bucket=f"web-{step.__name__}")
    step(f"web-{step.__name__}")
    print("ok", step.__name__, flush=True)
