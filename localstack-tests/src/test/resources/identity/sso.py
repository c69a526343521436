"""Logins through real providers. Further arguments: the OpenID issuer, and whether the providers are up or down."""
import base64
import http.cookiejar
import json
import re
import sys
import urllib.error
import urllib.parse
import urllib.request

from support import ADMIN, ROOT, S3, TOKEN, client, refused, role

ISSUER = sys.argv[4]
CALLBACK = ADMIN + "/login/oidc/callback"


class Browser:
    def __init__(self):
        self.opener = urllib.request.build_opener(urllib.request.HTTPCookieProcessor(http.cookiejar.CookieJar()))

    def go(self, url, **form):
        try:
            response = self.opener.open(url, urllib.parse.urlencode(form).encode() or None, timeout=60)
        except urllib.error.HTTPError as error:
            response = error
        self.status, self.url, self.text = response.status, response.url, response.read().decode()
        return self

    def log_in(self, url, name):
        self.go(url).go(self.url, prompt="login", login=name, password="any")
        return self.go(self.url, prompt="consent")

    def role(self):
        if self.go(ADMIN + "/settings/identities").url.endswith("/login"):
            return None
        assert self.status == 200, self.text
        return {200: "operator", 403: "viewer"}[self.go(ADMIN + "/settings/administrators").status]


def id_token(name, audience="spillway"):
    query = {"client_id": audience, "response_type": "code", "scope": "openid profile", "redirect_uri": CALLBACK, "state": "x"}
    browser = Browser().log_in(f"{ISSUER}/auth?{urllib.parse.urlencode(query)}", name)
    code = re.search("code=([^&]+)", browser.url)[1]
    assert browser.role() is None, "a login that the dashboard did not start"
    browser.opener.addheaders = [("Authorization", "Basic " + base64.b64encode(f"{audience}:client+secret".encode()).decode())]
    return json.loads(browser.go(ISSUER + "/token", grant_type="authorization_code", code=code, redirect_uri=CALLBACK).text)["id_token"]


def ldap_session(name, password):
    return Browser().go(S3, Action="AssumeRoleWithLDAPIdentity", RoleArn="arn:aws:iam::default:role/ldap", RoleSessionName="test",
                        LDAPUsername=name, LDAPPassword=password)


if sys.argv[5] == "down":
    assert "IDPCommunicationError" in ldap_session("admin", "admin-password").text
    assert Browser().go(ADMIN + "/login", token=TOKEN).role() == "operator"
    sys.exit()

iam, sts = client("iam", ROOT), client("sts", ROOT)
provider = iam.list_open_id_connect_providers()["OpenIDConnectProviderList"][0]["Arn"]
web = {"RoleSessionName": "test",
       "RoleArn": role(iam, "web", "sts:AssumeRoleWithWebIdentity", Principal={"Federated": provider},
                       Condition={"ForAnyValue:StringEquals": {provider.split("/", 1)[1] + ":groups": "analysts"}})}
role(iam, "ldap", "sts:AssumeRoleWithLDAPIdentity", Principal={"Federated": "arn:aws:iam::default:ldap-provider/default"},
     Condition={"ForAnyValue:StringEquals": {"ldap:groups": "analysts"}})

for name, expected in (("guest", None), ("admin", "operator"), ("analyst", "viewer")):
    assert Browser().log_in(ADMIN + "/login/oidc", name).role() == expected, name
    assert Browser().go(ADMIN + "/login/ldap", user=name, password=name + "-password").role() == expected, name
for name, password in (("admin", ""), ("admin", "wrong"), ("adm*", "admin-password")):
    assert Browser().go(ADMIN + "/login/ldap", user=name, password=password).status == 401, name
assert "not started in this browser" in Browser().go(ADMIN + "/login/oidc").go(CALLBACK + "?state=x&code=y").text
assert Browser().go(urllib.request.Request(ADMIN + "/v1/status", headers={"Authorization": "Bearer sso." + "A" * 20})).status == 401

good, guest = id_token("analyst"), id_token("guest")
client("s3", sts.assume_role_with_web_identity(**web, WebIdentityToken=good)["Credentials"]).create_bucket(Bucket="web")
refused("AccessDenied", sts.assume_role_with_web_identity, **web, WebIdentityToken=guest)
refused("AccessDenied", sts.assume_role_with_web_identity, RoleArn=role(iam, "accounts", "sts:*", Principal={"AWS": "*"}),
        RoleSessionName="test", WebIdentityToken=good)
header, claims, _ = good.split(".")
for token in (id_token("analyst", "another"), f"{header}.{claims}.{guest.split('.')[2]}", f"eyJhbGciOiJub25lIn0.{claims}.", "junk"):
    refused("InvalidIdentityToken", sts.assume_role_with_web_identity, **web, WebIdentityToken=token)

client("s3", dict(re.findall(r"<(\w+)>([^<]+)", ldap_session("analyst", "analyst-password").text))).create_bucket(Bucket="ldap")
assert ldap_session("guest", "guest-password").status == 403
for password in ["wrong"] * 5 + ["analyst-password"]:
    assert ldap_session("analyst", password).status == 403
