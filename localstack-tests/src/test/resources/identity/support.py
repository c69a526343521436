"""Shared by the scripts of this folder. Their first arguments are a node's S3 URL, admin URL and data directory."""
import configparser
import json
import pathlib
import sys
import urllib.request

import boto3
from botocore.config import Config
from botocore.exceptions import ClientError

S3, ADMIN, DATA = sys.argv[1:4]
TOKEN = pathlib.Path(DATA, "admin-token").read_text().strip()
FULL = "arn:aws:iam::aws:policy/AmazonS3FullAccess"
file = configparser.ConfigParser()
file.read(DATA + "/credentials")
ROOT = {"AccessKeyId": file["default"]["aws_access_key_id"], "SecretAccessKey": file["default"]["aws_secret_access_key"]}


def client(service, key, endpoint=S3, **config):
    return boto3.client(service, "us-east-1", endpoint_url=endpoint, aws_access_key_id=key["AccessKeyId"],
                        aws_secret_access_key=key["SecretAccessKey"], aws_session_token=key.get("SessionToken"),
                        config=Config(retries={"total_max_attempts": 1}, **config))


def admin(route, body=None, method=None):
    request = urllib.request.Request(f"{ADMIN}/v1/{route}", None if body is None else json.dumps(body).encode(),
                                     {"Authorization": "Bearer " + TOKEN, "Content-Type": "application/json"}, method=method)
    return json.load(urllib.request.urlopen(request, timeout=120))


def account_key(account, **limits):
    key = admin("keys", {"account": account, **limits})
    return {"AccessKeyId": key["accessKeyId"], "SecretAccessKey": key["secretAccessKey"]}


def policy(action, effect="Allow", **more):
    return json.dumps({"Version": "2012-10-17", "Statement": [{"Effect": effect, "Action": action, **more}]})


def outcome(call, **arguments):
    try:
        call(**arguments)
    except ClientError as error:
        return error.response["Error"]["Code"]
    return "OK"


def refused(code, call, **arguments):
    actual = outcome(call, **arguments)
    assert actual == code, actual


def user(iam, name, *attached):
    iam.create_user(UserName=name)
    for arn in attached:
        iam.attach_user_policy(UserName=name, PolicyArn=arn)
    return iam.create_access_key(UserName=name)["AccessKey"]


def role(iam, name, action="sts:AssumeRole", **trust):
    arn = iam.create_role(RoleName=name, AssumeRolePolicyDocument=policy(action, **trust))["Role"]["Arn"]
    iam.attach_role_policy(RoleName=name, PolicyArn=FULL)
    return arn


def assume(key, arn, **more):
    return client("sts", key).assume_role(RoleArn=arn, RoleSessionName="test", **more)["Credentials"]
