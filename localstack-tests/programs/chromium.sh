#!/usr/bin/env bash
# shellcheck source=common.sh
source "$(dirname "$0")/common.sh"

require pypi 'boto3==1.45.*'
connect
sample_files 10M
public_key=$(openssl x509 -in s3.crt -pubkey -noout | openssl pkey -pubin -outform der | openssl sha256 -binary | base64)
options=(--headless --disable-gpu --no-first-run --user-data-dir=profile "--ignore-certificate-errors-spki-list=$public_key"
    --disable-background-networking --disable-component-update --disable-sync --disable-quic --no-proxy-server
    '--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1')
if ((EUID == 0)); then options+=(--no-sandbox); fi

cp "$here/chromium.html" index.html
python "$here/chromium.py" "${CHROMIUM:?}" "${options[@]}"
s3 chromium/put | cmp - original/large
s3 chromium/inbox/r%C3%A9sum%C3%A9%201.bin | cmp - original/large

# No version: Debian replaces it every few weeks.
report Chromium "form POST with redirect; presigned PUT and GET across origins; a DELETE that CORS blocks" "a [CORS rule](../guides/web.md#cors)"
