"""Serves the working directory with presigned requests, and runs the browser in the arguments until it reaches /done."""

import json
import subprocess
import sys
from http.server import SimpleHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from queue import Queue
from threading import Thread

import boto3

outcomes: Queue[str] = Queue()


class Site(SimpleHTTPRequestHandler):
    def do_GET(self) -> None:
        if self.path.startswith("/done"):
            outcomes.put(self.path)
        super().do_GET()


server = ThreadingHTTPServer(("127.0.0.1", 0), Site)
Thread(target=server.serve_forever, daemon=True).start()
origin = f"http://127.0.0.1:{server.server_port}"

s3 = boto3.client("s3", config=boto3.session.Config(signature_version="s3v4"))
rule = {"AllowedOrigins": [origin], "AllowedMethods": ["GET", "PUT"], "AllowedHeaders": ["*"], "ExposeHeaders": ["ETag"]}
s3.put_bucket_cors(Bucket="chromium", CORSConfiguration={"CORSRules": [rule]})
signed = {
    method: s3.generate_presigned_url(f"{method}_object", {"Bucket": "chromium", "Key": "put"})
    for method in ("put", "get", "delete")
}
redirect = {"success_action_redirect": f"{origin}/done"}
signed["form"] = s3.generate_presigned_post("chromium", "inbox/${filename}", Fields=redirect, Conditions=[redirect])
Path("signed.json").write_text(json.dumps(signed))

with subprocess.Popen([*sys.argv[1:], origin]) as browser:
    try:
        outcome = outcomes.get(timeout=120)
    finally:
        browser.terminate()
assert "bucket=chromium" in outcome, outcome
