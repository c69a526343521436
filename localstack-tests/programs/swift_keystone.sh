#!/usr/bin/env bash
# shellcheck source=common.sh
source "$(dirname "$0")/common.sh"

require pypi keystone==30.0.0 python-swiftclient==4.11.0
connect_swift
export OS_KEYSTONE_CONFIG_DIR=$PWD KEYSTONE=http://127.0.0.1:${KEYSTONE_PORT:?}/v3

mkdir -m 700 keys
head -c 32 /dev/urandom | basenc --base64url | tr -d '\n' >keys/0
cat >keystone.conf <<END
[database]
connection = sqlite:///$PWD/keystone.db
[identity]
password_hash_rounds = 4
[fernet_tokens]
key_repository = $PWD/keys
[fernet_receipts]
key_repository = $PWD/keys
END
keystone-manage --config-file keystone.conf db_sync
keystone-manage --config-file keystone.conf bootstrap --bootstrap-password secret --bootstrap-public-url "$KEYSTONE"
python "$here/swift_keystone.py"
