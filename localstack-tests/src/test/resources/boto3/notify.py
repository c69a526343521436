"""Has a bucket tell a webhook of events, as users of boto3 do: python notify.py ENDPOINT WEBHOOK."""
import sys

import boto3
import urllib3
from botocore.exceptions import ClientError

endpoint, webhook = sys.argv[1:]
s3 = boto3.client("s3", endpoint_url=endpoint, region_name="us-east-1")
s3.create_bucket(Bucket="events")


def rules(name):
    return {"QueueConfigurations": [{
        "Id": "photos", "QueueArn": "arn:spillway:sqs:::" + name,
        "Events": ["s3:ObjectCreated:*", "s3:ObjectRemoved:*"],
        "Filter": {"Key": {"FilterRules": [{"Name": "suffix", "Value": ".jpg"}]}}}]}


try:
    s3.put_bucket_notification_configuration(Bucket="events", NotificationConfiguration=rules("absent"))
except ClientError as refused:
    print("refused", refused.response["Error"]["Code"])
s3.put_bucket_notification_configuration(Bucket="events", NotificationConfiguration=rules(webhook))
kept = s3.get_bucket_notification_configuration(Bucket="events")["QueueConfigurations"]
assert kept[0]["Id"] == "photos" and kept[0]["Events"] == ["s3:ObjectCreated:*", "s3:ObjectRemoved:*"], kept
s3.put_object(Bucket="events", Key="beach.png", Body=b"1")
s3.put_object(Bucket="events", Key="beach.jpg", Body=b"12345")
s3.copy_object(Bucket="events", Key="copy.jpg", CopySource="events/beach.jpg")
s3.delete_object(Bucket="events", Key="beach.jpg")
form = s3.generate_presigned_post("events", "form.jpg")
fields = {**form["fields"], "file": ("form.jpg", b"1")}
assert urllib3.PoolManager().request("POST", form["url"], fields=fields).status == 204
print("done")
