"""The example `redact` guards reads of mail/out/ and writes of .txt files to mail/in/."""

import io
import json
import sys
import urllib.request

from boto3.s3.transfer import TransferConfig
from botocore.exceptions import ClientError
from support import ADMIN, ROOT, client

s3 = client("s3", ROOT)
PLAIN = b"write to ada@example.org soon\n" * 2000
MASKED = b"write to [redacted] soon\n" * 2000


def refused(text, call, **arguments):
    try:
        call(Bucket="mail", **arguments)
    except ClientError as error:
        assert text in str(error), error
    else:
        raise AssertionError(f"not refused: {text}")


def read(name, **arguments):
    return s3.get_object(Bucket="mail", Key=name, **arguments)["Body"].read()


def search(access_key, text):
    request = urllib.request.Request(
        f"{ADMIN}/v1/s3/objects?bucket=mail&view=name&search={text}",
        headers={"Authorization": "Bearer s3:{AccessKeyId}:{SecretAccessKey}".format(**access_key)},
    )
    with urllib.request.urlopen(request) as response:
        return [found["key"] for found in json.load(response)["objects"]]


if sys.argv[4] == "fill":
    s3.create_bucket(Bucket="mail")
    s3.put_object(Bucket="mail", Key="out/a", Body=PLAIN, ServerSideEncryption="AES256", Tagging="kind=letter")
    s3.put_object(Bucket="mail", Key="free", Body=PLAIN, Tagging="kind=letter")
    s3.put_object(Bucket="mail", Key="out/binary", Body=b"\xff\xfe", Tagging="kind=blob")
    sys.exit()

assert read("free") == PLAIN
assert read("out/a") == MASKED
assert read("out/a", Range="bytes=16380-32770") == MASKED[16380:32771]
assert s3.head_object(Bucket="mail", Key="out/a")["ContentLength"] == len(MASKED)
in_parts = io.BytesIO()
s3.download_fileobj("mail", "out/a", in_parts, Config=TransferConfig(20_000, 1, 20_000))
assert in_parts.getvalue() == MASKED
refused("only UTF-8", s3.get_object, Key="out/binary")
assert s3.get_object_tagging(Bucket="mail", Key="out/binary")["TagSet"]
refused("cannot be copied", s3.copy_object, Key="leak", CopySource="mail/out/a")
upload = s3.create_multipart_upload(Bucket="mail", Key="leak")["UploadId"]
refused("cannot be copied", s3.upload_part_copy, Key="leak", UploadId=upload, PartNumber=1, CopySource="mail/out/a")

s3.put_object(Bucket="mail", Key="in/a.txt", Body=PLAIN)
refused("only UTF-8", s3.put_object, Key="in/a.txt", Body=b"\xff")
refused("BadDigest", s3.put_object, Key="in/a.txt", Body=b"x", ChecksumCRC32="AAAAAA==")
refused("handles at most", s3.put_object, Key="in/a.txt", Body=b"x" * (65 << 20))
refused("single PUT", s3.copy_object, Key="in/a.txt", CopySource="mail/free")
refused("single PUT", s3.create_multipart_upload, Key="in/a.txt")
assert read("in/a.txt") == MASKED
s3.copy_object(Bucket="mail", Key="in/a.bin", CopySource="mail/free", TaggingDirective="REPLACE")
assert read("in/a.bin") == PLAIN
s3.create_multipart_upload(Bucket="mail", Key="in/b.bin")

iam = client("iam", ROOT)
iam.create_user(UserName="reader")
statements = [
    {"Effect": "Allow", "Action": "s3:ListBucket", "Resource": "*"},
    {"Effect": "Allow", "Action": "s3:GetObjectTagging", "Resource": "arn:aws:s3:::mail/out/*"},
]
iam.put_user_policy(
    UserName="reader", PolicyName="p", PolicyDocument=json.dumps({"Version": "2012-10-17", "Statement": statements})
)
reader = iam.create_access_key(UserName="reader")["AccessKey"]
assert search(reader, "tag:kind%3Dletter") == ["out/a"]
assert search(reader, "tag:kind") == ["out/a", "out/binary"]
