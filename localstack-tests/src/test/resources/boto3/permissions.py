"""Arguments: the endpoint, and a folder with the keys owner, guest and reader."""

import json
import re
import sys
import unittest
from contextlib import contextmanager
from pathlib import Path

import boto3
import urllib3
from botocore import UNSIGNED
from botocore.config import Config
from botocore.exceptions import ClientError


def client(name, service="s3"):
    text = Path(sys.argv[2], name).read_text()
    key = dict(re.findall(r"(aws_\w+) = (\S+)", text))
    return boto3.client(service, "us-east-1", endpoint_url=sys.argv[1], **key)


owner, guest, reader = map(client, ("owner", "guest", "reader"))
unsigned = Config(signature_version=UNSIGNED)
anyone = boto3.client("s3", "us-east-1", endpoint_url=sys.argv[1], config=unsigned)


class Permissions(unittest.TestCase):
    def setUp(self):
        self.name = self._testMethodName[5:].replace("_", "-")
        self.b = {"Bucket": self.name}
        self.k = {**self.b, "Key": "k"}
        self.new = {**self.b, "Key": "new"}
        owner.create_bucket(**self.b)
        owner.put_object(**self.k, Body=b"data")

    @contextmanager
    def fails(self, code="AccessDenied"):
        with self.assertRaises(ClientError) as caught:
            yield
        self.assertEqual(caught.exception.response["Error"]["Code"], code)

    def policy(self, actions, path="*", who="guest", effect="Allow", **condition):
        statement = {
            "Effect": effect,
            "Principal": {"AWS": who},
            "Action": ["s3:" + action for action in actions.split()],
            "Resource": "arn:aws:s3:::" + self.name + path,
            "Condition": condition,
        }
        text = json.dumps({"Version": "2012-10-17", "Statement": [statement]})
        owner.put_bucket_policy(**self.b, Policy=text)
        self.assertEqual(owner.get_bucket_policy(**self.b)["Policy"], text)

    def ownership(self, name):
        rules = {"Rules": [{"ObjectOwnership": name}]}
        owner.put_bucket_ownership_controls(**self.b, OwnershipControls=rules)

    def block(self, **on):
        owner.put_public_access_block(**self.b, PublicAccessBlockConfiguration=on)

    def reads(self, who, **more):
        answer = who.get_object(**self.k, **more)
        self.assertEqual(answer["Body"].read(), b"data")
        self.assertNotIn("spillway-system", str(answer))

    def test_private_by_default(self):
        for who in guest, anyone:
            with self.fails():
                self.reads(who)
            with self.fails():
                who.put_bucket_policy(**self.b, Policy="nonsense")
        with self.fails():
            self.policy("GetObject", who="*")
        with self.fails("MalformedPolicy"):
            self.policy("GetObject", "-other/*")
        with self.fails("MalformedPolicy"):
            self.policy("DeleteObject", "", effect="Deny")
        for unknown in "nobody", "arn:aws:iam::owner:user/nobody":
            with self.fails("MalformedPolicy"):
                self.policy("GetObject", who=unknown)
        with self.fails("InvalidRequest"):
            self.block()
        with self.fails("NoSuchBucketPolicy"):
            owner.get_bucket_policy(**self.b)
        with self.fails("AccessControlListNotSupported"):
            owner.put_object(**self.k, ACL="public-read")
        owner.put_object(**self.k, ACL="bucket-owner-read")

    def test_anonymous_access(self):
        self.block(RestrictPublicBuckets=True)
        self.policy("GetObject", who="*")
        with self.fails():
            self.reads(anyone)
        owner.delete_public_access_block(**self.b)
        self.reads(anyone)
        self.assertEqual(urllib3.PoolManager().request("GET", f"{sys.argv[1]}/{self.name}/k?v=3").data, b"data")
        self.assertTrue(owner.get_bucket_policy_status(**self.b)["PolicyStatus"]["IsPublic"])
        owner.put_object(**self.new, Body=b"x", ServerSideEncryption="aws:kms")
        with self.fails():
            anyone.get_object(**self.new)
        for call in anyone.put_object, anyone.delete_object, anyone.get_object_tagging:
            with self.fails():
                call(**self.k)

    def test_anonymous_writers_only_put(self):
        owner.delete_public_access_block(**self.b)
        self.policy("*", who="*")
        anyone.put_object(**self.new)
        with self.fails():
            anyone.create_multipart_upload(**self.new)
        with self.fails():
            anyone.copy_object(**self.new, CopySource=self.k)

    def test_across_accounts(self):
        self.policy("GetObject PutObject")
        self.reads(guest, ExpectedBucketOwner="owner")
        with self.fails():
            self.reads(guest, ExpectedBucketOwner="guest")
        with self.fails():
            reader.put_object(**self.k)
        with self.fails():
            guest.get_object(**self.new)
        self.policy("ListBucket")
        with self.fails("NoSuchKey"):
            guest.get_object(**self.new)
        self.assertEqual(guest.list_objects(**self.b)["Contents"][0]["Owner"]["ID"], "owner")
        owner.delete_bucket_policy(**self.b)
        with self.fails():
            guest.list_objects(**self.b)

    def test_explicit_deny(self):
        self.policy("*", who="*", effect="Deny", IpAddress={"aws:SourceIp": "127.0.0.0/8"})
        with self.fails():
            self.reads(owner)

    def test_copies_need_their_source(self):
        self.policy("PutObject")
        upload = guest.create_multipart_upload(**self.new)["UploadId"]
        with self.fails():
            guest.copy_object(**self.new, CopySource=self.k)
        with self.fails():
            guest.upload_part_copy(**self.new, CopySource=self.k, UploadId=upload, PartNumber=1)
        self.policy("PutObject GetObject")
        guest.copy_object(**self.new, CopySource=self.k)
        owner.put_object(**self.k, Tagging="secret=1")
        with self.fails():
            guest.copy_object(**self.new, CopySource=self.k)
        self.policy("PutObject* GetObject*")
        guest.copy_object(**self.new, CopySource=self.k)

    def test_versions_need_more(self):
        self.policy("GetObject DeleteObject")
        with self.fails():
            self.reads(guest, VersionId="null")
        with self.fails():
            guest.delete_object(**self.k, VersionId="null")
        batch = {"Objects": [{"Key": "k", "VersionId": "null"}, {"Key": "new"}]}
        errors = guest.delete_objects(**self.b, Delete=batch)["Errors"]
        self.assertEqual([error["Key"] for error in errors], ["k"])

    def test_tags_decide(self):
        self.policy("GetObject", StringEquals={"s3:ExistingObjectTag/open": "yes"})
        with self.fails():
            self.reads(guest)
        owner.put_object_tagging(**self.k, Tagging={"TagSet": [{"Key": "open", "Value": "yes"}]})
        self.reads(guest)

    def test_parts_keep_their_conditions(self):
        self.policy("PutObject*", StringEquals={"s3:RequestObjectTag/team": "a"})
        with self.fails():
            guest.create_multipart_upload(**self.k)
        upload = guest.create_multipart_upload(**self.k, Tagging="team=a")["UploadId"]
        etag = guest.upload_part(**self.k, UploadId=upload, PartNumber=1, Body=b"data")["ETag"]
        parts = {"Parts": [{"PartNumber": 1, "ETag": etag}]}
        guest.complete_multipart_upload(**self.k, UploadId=upload, MultipartUpload=parts)
        self.reads(owner)

    def test_object_acls(self):
        self.ownership("ObjectWriter")
        with self.fails():
            owner.put_object_acl(**self.k, ACL="public-read")
        with self.fails("InvalidArgument"):
            owner.put_object_acl(**self.k, GrantRead="id=nobody")
        self.block(IgnorePublicAcls=True)
        owner.put_object_acl(**self.k, ACL="public-read")
        with self.fails():
            self.reads(anyone)
        owner.delete_public_access_block(**self.b)
        self.reads(anyone)
        owner.copy_object(**self.new, CopySource=self.k)
        with self.fails():
            anyone.get_object(**self.new)
        acl = owner.get_object_acl(**self.k)
        del acl["ResponseMetadata"]
        with self.fails("MalformedACLError"):
            owner.put_object_acl(**self.new, AccessControlPolicy={"Owner": acl["Owner"]})
        owner.put_object_acl(**self.new, AccessControlPolicy=acl)
        anyone.head_object(**self.new)
        self.ownership("BucketOwnerEnforced")
        with self.fails():
            self.reads(anyone)

    def test_writers_own_objects(self):
        self.ownership("BucketOwnerPreferred")
        owner.put_bucket_acl(**self.b, GrantWrite="id=guest")
        with self.fails():
            guest.put_object_acl(**self.k, GrantRead="id=guest")
        guest.put_object(**self.k, Body=b"data")
        self.reads(guest)
        self.assertEqual(owner.list_objects(**self.b)["Contents"][0]["Owner"]["ID"], "guest")
        self.assertEqual(owner.list_object_versions(**self.b)["Versions"][0]["Owner"]["ID"], "guest")
        with self.fails():
            self.reads(owner)
        guest.put_object(**self.k, Body=b"data", ACL="bucket-owner-full-control")
        self.reads(owner)
        with self.fails():
            self.reads(guest)
        with self.fails("InvalidBucketAclWithObjectOwnership"):
            self.ownership("BucketOwnerEnforced")

    def test_owner_and_initiator(self):
        self.policy("PutObject")
        for ownership, acl, expected in (
            ("BucketOwnerEnforced", "private", "owner"),
            ("BucketOwnerPreferred", "private", "guest"),
            ("BucketOwnerPreferred", "bucket-owner-full-control", "owner"),
            ("ObjectWriter", "bucket-owner-full-control", "guest"),
        ):
            self.ownership(ownership)
            upload = {**self.new, "UploadId": guest.create_multipart_upload(**self.new, ACL=acl)["UploadId"]}
            for shown in *owner.list_multipart_uploads(**self.b)["Uploads"], guest.list_parts(**upload):
                self.assertEqual((shown["Initiator"]["ID"], shown["Owner"]["ID"]), ("guest", expected))
            guest.abort_multipart_upload(**upload)

    def test_write_grant_and_foreign_uploads(self):
        self.ownership("ObjectWriter")
        owner.put_bucket_acl(**self.b, GrantWrite="id=guest")
        upload = {**self.new, "UploadId": owner.create_multipart_upload(**self.new)["UploadId"]}
        for call in guest.list_parts, guest.abort_multipart_upload:
            with self.fails():
                call(**upload)

    def test_grant_to_the_bucket_owner(self):
        self.ownership("ObjectWriter")
        self.policy("PutObject", StringEquals={"s3:x-amz-grant-full-control": "id=owner"})
        guest.put_object(**self.k, Body=b"data", GrantFullControl="id=owner")
        self.reads(owner)
        with self.fails():
            guest.put_object(**self.k, GrantFullControl="id=owner", GrantRead="id=default")

    def test_inventory_fields(self):
        def put(*fields):
            inventory = {
                "Id": "i",
                "IsEnabled": False,
                "Destination": {"S3BucketDestination": {"Bucket": "arn:aws:s3:::" + self.name, "Format": "CSV"}},
                "IncludedObjectVersions": "All",
                "OptionalFields": fields,
                "Schedule": {"Frequency": "Daily"},
            }
            guest.put_bucket_inventory_configuration(**self.b, Id="i", InventoryConfiguration=inventory)

        for operator in "ForAllValues:StringEquals", "ForAnyValue:StringEquals":
            self.policy("PutInventoryConfiguration", **{operator: {"s3:InventoryAccessibleOptionalFields": "Size"}})
            put("Size")
            with self.fails():
                put("ETag")

    def test_location_constraint(self):
        iam = client("owner", "iam")
        iam.create_user(UserName="builder")
        condition = {"StringEquals": {"s3:LocationConstraint": "us-east-1"}}
        statement = {"Effect": "Allow", "Action": "s3:CreateBucket", "Resource": "*", "Condition": condition}
        text = json.dumps({"Version": "2012-10-17", "Statement": [statement]})
        iam.put_user_policy(UserName="builder", PolicyName="p", PolicyDocument=text)
        key = iam.create_access_key(UserName="builder")["AccessKey"]
        session = boto3.Session(key["AccessKeyId"], key["SecretAccessKey"])
        builder = session.client("s3", "us-east-1", endpoint_url=sys.argv[1])
        with self.fails():
            builder.create_bucket(Bucket="located")
        builder.create_bucket(Bucket="located", CreateBucketConfiguration={"LocationConstraint": "us-east-1"})

    def test_presigned_urls_do_no_more(self):
        http = urllib3.PoolManager()
        url = owner.generate_presigned_url("put_object", self.k)
        self.assertIn("AWSAccessKeyId", url)
        self.assertEqual(http.request("PUT", url, body=b"x").status, 200)
        for more in "&acl", "&legal-hold", "&retention":
            self.assertEqual(http.request("PUT", url + more, body=b"x").status, 403)


unittest.main(argv=sys.argv[:1])
