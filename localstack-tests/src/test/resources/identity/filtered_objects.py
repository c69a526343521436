"""Objects that are not read as they are stored. The example `redact` guards reads of box/g/."""
import json
import sys

from support import ROOT, client, policy, refused
from swiftclient import ClientException, Connection

s3 = client("s3", ROOT)
swift = Connection(sys.argv[4], ROOT["AccessKeyId"], ROOT["SecretAccessKey"], retries=0)
PLAIN = b"write to ada@example.org soon\n"


def etag(key):
    return s3.head_object(Bucket="box", Key=key)["ETag"]


def read(key):
    return s3.get_object(Bucket="box", Key=key)["Body"].read()


def static(key):
    swift.put_object("box", key, json.dumps([{"path": "box/segment"}]), query_string="multipart-manifest=put")
    return etag(key)


def dynamic(key):
    swift.put_object("box", key, b"", headers={"X-Object-Manifest": "box/segment"})
    return etag(key)


def transformed(call, *arguments, **more):
    try:
        call(*arguments, **more)
    except ClientException as error:
        assert b"a function transforms reads" in error.http_response_content, error
    else:
        raise AssertionError(f"not refused: {arguments}")


def fill():
    swift.put_container("box")
    for key in "segment", "g/plain":
        swift.put_object("box", key, PLAIN)
    static("g/static")
    dynamic("g/dynamic")


def functions():
    for key in "g/plain", "g/static", "g/dynamic":
        transformed(swift.copy_object, "box", key, headers={"X-Object-Meta-A": "b"})
        transformed(swift.put_object, "box", "copy", b"", headers={"X-Copy-From": "box/" + key},
                    query_string="multipart-manifest=get")
        transformed(swift.post_object, "box", key, {"X-Object-Meta-A": "b"})
        refused("InvalidRequest", s3.copy_object, Bucket="box", Key="copy", CopySource="box/" + key, CopySourceIfMatch=etag(key))
        refused("CopyRequired", s3.rename_object, Bucket="box", Key="copy", RenameSource="box/" + key, SourceIfMatch=etag(key))
        refused("PreconditionFailed", s3.put_object, Bucket="box", Key=key, Body=b"x", IfMatch=etag(key))
    swift.put_container("old")
    swift.post_container("box", {"X-History-Location": "old"})
    transformed(swift.delete_object, "box", "g/plain")
    swift.post_container("box", {"X-Remove-History-Location": "x"})


def large_objects():
    target = {"Bucket": "box", "Key": "large"}
    for write in static, dynamic:
        joined = write("large")
        refused("PreconditionFailed", s3.put_object, **target, IfMatch='"other-1"')
        s3.put_object(**target, Body=b"new", IfMatch=joined)
        refused("PreconditionFailed", s3.put_object, **target, IfMatch=joined)
        s3.copy_object(**target, CopySource="box/large", MetadataDirective="REPLACE", IfMatch=write("large"))
        assert read("large") == PLAIN
        upload = s3.create_multipart_upload(**target)["UploadId"]
        part = s3.upload_part(**target, UploadId=upload, PartNumber=1, Body=b"part")["ETag"]
        s3.complete_multipart_upload(**target, UploadId=upload, IfMatch=write("large"),
                                     MultipartUpload={"Parts": [{"PartNumber": 1, "ETag": part}]})
        assert read("large") == b"part"
        s3.delete_object(**target, IfMatch=write("large"))
        refused("NoSuchKey", s3.get_object, **target)


def deny_writes():
    s3.upload_file(sys.argv[5], "box", "picture")
    s3.put_bucket_policy(Bucket="box", Policy=policy("s3:PutObject*", "Deny", Principal="*", Resource="arn:aws:s3:::box/*"))


for check in sys.argv[6:]:
    globals()[check]()
