"""A grant ends with the user, role or account that it names, and a Deny must name somebody who exists."""
import json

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
s3.create_bucket(Bucket="namesakes", ObjectOwnership="ObjectWriter")
FILE = {"Bucket": "namesakes", "Key": "file"}
s3.put_object(**FILE)
guests = client("iam", account_key("guests"))


def statement(effect, **principal):
    return {"Effect": effect, "Action": "s3:GetObject", "Resource": "arn:aws:s3:::namesakes/*", **principal}


def share(*statements):
    s3.put_bucket_policy(Bucket="namesakes", Policy=json.dumps({"Statement": statements}))


def named(*arns):
    return {"AWS": ["arn:aws:iam::" + arn for arn in arns]}


def replace(name):
    """Deletes a user of the account default, and returns the key of a new one with its name."""
    for old in iam.list_access_keys(UserName=name)["AccessKeyMetadata"]:
        iam.delete_access_key(UserName=name, AccessKeyId=old["AccessKeyId"])
    iam.delete_user(UserName=name)
    return user(iam, name)


# A deleted user.
ann, ben = user(iam, "ann"), user(iam, "ben")
share(statement("Allow", Principal=named("default:user/ann", "default:user/ben")))
trusting = role(iam, "trusting", Principal=named("default:user/ann"))
client("s3", assume(ann, trusting)).get_object(**FILE)
ann = replace("ann")
refused("AccessDenied", client("s3", ann).get_object, **FILE)
refused("AccessDenied", assume, key=ann, arn=trusting)
client("s3", ben).get_object(**FILE)

# A deleted user's exemption from a Deny.
share(statement("Deny", NotPrincipal=named("default:user/ann")))
ann = replace("ann")
iam.attach_user_policy(UserName="ann", PolicyArn=FULL)
refused("AccessDenied", client("s3", ann).get_object, **FILE)

# A renamed user keeps its grants and denials, and leaves none to its old name.
share(statement("Allow", Principal=named("default:user/ben")), statement("Deny", Principal=named("default:user/ann")))
iam.update_user(UserName="ann", NewUserName="anna")
iam.update_user(UserName="ben", NewUserName="benjamin")
refused("AccessDenied", client("s3", ann).get_object, **FILE)
client("s3", ben).get_object(**FILE)
refused("AccessDenied", client("s3", user(iam, "ben")).get_object, **FILE)

# A deleted role of another account, which a policy names itself and by a session.
visitor = role(guests, "visitor", Principal={"AWS": "default"})
share(statement("Allow", Principal={"AWS": [visitor, "arn:aws:sts::guests:assumed-role/visitor/test"]}))
client("s3", assume(ROOT, visitor)).get_object(**FILE)
guests.detach_role_policy(RoleName="visitor", PolicyArn=FULL)
guests.delete_role(RoleName="visitor")
role(guests, "visitor", Principal={"AWS": "default"})
refused("AccessDenied", client("s3", assume(ROOT, visitor)).get_object, **FILE)

# A misspelt principal in a Deny.
for typo in named("guests:user/nobody"), {"AWS": "arn:aws:sts::guests:assumed-role/visiter/test"}, named("gests:root"):
    refused("MalformedPolicy", lambda typo=typo: share(statement("Deny", Principal=typo)))
    refused("MalformedPolicyDocument", iam.update_assume_role_policy, RoleName="trusting",
            PolicyDocument=policy("sts:AssumeRole", "Deny", Principal=typo))

# A removed account, which policies, a bucket ACL and object ACLs name, and which owns an object.
share(statement("Allow", Principal={"AWS": "guests"}))
iam.update_assume_role_policy(RoleName="trusting", PolicyDocument=policy("sts:AssumeRole", Principal={"AWS": "guests"}))
s3.put_bucket_acl(Bucket="namesakes", GrantFullControl="id=default,id=guests")
s3.put_object_acl(**FILE, GrantFullControl="id=default,id=guests")
client("s3", account_key("guests")).put_object(Bucket="namesakes", Key="gift")
admin("webhooks", {"name": "of-guests", "account": "guests", "url": S3, "inside": True})
admin("targets", {"name": "lent", "type": "directory", "settings": {"path": DATA + "-lent", "encryption": "off"}})
admin("targets/accounts", {"name": "lent", "add": ["guests"]})
admin("accounts/guests", method="DELETE")
assert "guests" not in json.dumps([admin("webhooks"), admin("targets")])
namesake = account_key("guests")
refused("AccessDenied", assume, key=namesake, arn=trusting)
refused("AccessDenied", client("s3", namesake).list_objects_v2, Bucket="namesakes")
for key in "file", "gift":
    refused("AccessDenied", client("s3", namesake).get_object, Bucket="namesakes", Key=key)
    s3.get_object(Bucket="namesakes", Key=key)
