"""Creates users in three accounts. Run again once two of them have damaged rows, it checks who is still served."""
import json
import pathlib

from support import DATA, FULL, account_key, client, refused, user

saved = pathlib.Path(DATA).with_name("keys.json")
if saved.exists():
    for account, (own, erin) in json.loads(saved.read_text()).items():
        expected = "OK" if account == "intact" else "ServiceUnavailable"
        refused(expected, client("s3", erin).list_buckets)
        refused(expected, client("iam", own).create_user, UserName="frank")
        client("s3", own).list_buckets()
else:
    keys = {}
    for account in ("intact", "document", "revision"):
        own = account_key(account)
        keys[account] = own, user(client("iam", own), "erin", FULL)
    client("iam", keys["document"][0]).create_group(GroupName="staff")
    saved.write_text(json.dumps(keys, default=str))
