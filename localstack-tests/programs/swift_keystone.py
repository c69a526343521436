"""Serves Keystone in a thread, and uses its tokens and its catalogue with python-swiftclient."""
import os
import threading
import time
from urllib.request import urlopen
from wsgiref.simple_server import make_server

from keystone.wsgi.api import application
from keystoneauth1.identity.v3 import Password
from keystoneauth1.session import Session
from swiftclient import ClientException, Connection, get_object
from swiftclient.utils import generate_temp_url

KEYSTONE = os.environ["KEYSTONE"]
SWIFT = os.environ["ST_AUTH"].removesuffix("/auth/v1.0")


def login(user: str, project: str) -> Session:
    return Session(Password(KEYSTONE, username=user, password="secret", project_name=project,
                            user_domain_id="default", project_domain_id="default"))


def create(kind: str, **fields: str) -> str:
    return str(admin.post(f"{KEYSTONE}/{kind}s", json={kind: fields}).json()[kind]["id"])


def member(name: str, role: str) -> Session:
    user = create("user", name=name, password="secret", domain_id="default")
    admin.put(f"{KEYSTONE}/projects/{project}/users/{user}/roles/{create('role', name=role)}")
    return login(name, "team")


def status(token: str) -> int:
    try:
        get_object(f"{SWIFT}/v1/AUTH_{project}", token, "files", "key")
    except ClientException as error:
        return int(error.http_status)
    return 200


server = make_server("127.0.0.1", int(os.environ["KEYSTONE_PORT"]), application)
threading.Thread(target=server.serve_forever, daemon=True).start()
admin = login("admin", "admin")
create("endpoint", service_id=create("service", type="object-store"), interface="public",
       url=SWIFT + "/v1/AUTH_%(project_id)s")
project = create("project", name="team", domain_id="default")
alice, bob = member("alice", "swiftoperator"), member("bob", "visitor")

swift = Connection(session=alice, retries=0)
assert swift.get_account()[1] == []
swift.put_container("files")
swift.put_object("files", "key", b"data")
swift.post_account({"X-Account-Meta-Temp-URL-Key": "secret"})
assert urlopen(SWIFT + generate_temp_url(f"/v1/AUTH_{project}/files/key", 600, "secret", "GET")).read() == b"data"
assert [status(who.get_token()) for who in (alice, bob, admin)] == [200, 403, 403]
assert status("no-token") == 401
swift.post_container("files", {"X-Container-Read": f"{project}:{bob.get_user_id()},{admin.get_project_id()}:*"})
assert [status(who.get_token()) for who in (bob, admin)] == [200, 200]

admin.delete(KEYSTONE + "/auth/tokens", headers={"X-Subject-Token": bob.get_token()})
deadline = time.monotonic() + 60
while status(bob.get_token()) != 401:
    assert time.monotonic() < deadline, "a revoked token still works"
    time.sleep(0.1)
server.shutdown()
server.server_close()
assert status(bob.get_token()) == 401, "the refusal was not cached"
assert status("unknown") == 503
