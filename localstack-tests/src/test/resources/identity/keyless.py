"""Leaves an account that has an IAM user, but no bucket and no key of its own."""
from support import FULL, account_key, admin, client, user

key = account_key("keyless")
user(client("iam", key), "erin", FULL)
admin("keys/" + key["AccessKeyId"], method="DELETE")
