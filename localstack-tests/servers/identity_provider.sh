#!/usr/bin/env bash
# Runs Debian's slapd or npm's oidc-provider on 127.0.0.1. They are unpacked into the user's cache, not installed.
#   identity_provider.sh run PORT ldap|oidc FOLDER
# slapd requires StartTLS, with the certificate FOLDER/ldap.pem. The server ends on SIGTERM or when standard input is closed.
set -euo pipefail

here=$(cd "$(dirname "$0")" && pwd)
port=$2
work=$4
programs=${XDG_CACHE_HOME:-$HOME/.cache}/spillway/$3-$(cat "$0" "$here"/oidc_provider/* | sha256sum | cut -c1-16)

install_ldap() {
    # slapd needs exactly its own version of libldap, and the installed one may be older.
    apt-get -qq -o APT::Sandbox::User= download slapd libldap-2.5-0 libltdl7 libwrap0 libodbc2
    for package in *.deb; do dpkg-deb -x "$package" .; done
}

install_oidc() {
    cp "$here"/oidc_provider/* .
    npm ci --silent --ignore-scripts --no-audit
}

start_ldap() {
    openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=ldap -addext subjectAltName=IP:127.0.0.1 \
        -keyout "$work/ldap.key" -out "$work/ldap.pem" 2>/dev/null
    mkdir "$work/ldap"
    cat >"$work/slapd.conf" <<CONF
include $programs/etc/ldap/schema/core.schema
TLSCertificateFile $work/ldap.pem
TLSCertificateKeyFile $work/ldap.key
security tls=1
allow bind_anon_dn
database ldif
suffix o=test
directory $work/ldap
access to * by dn.exact=uid=service,o=test read by * auth
CONF
    LD_LIBRARY_PATH=$(echo "$programs"/usr/lib/*-linux-*)
    export LD_LIBRARY_PATH
    {
        printf '%s\n' "dn: o=test" "objectClass: organization" "o: test" ""
        for user in service admin analyst guest; do
            printf '%s\n' "dn: uid=$user,o=test" "objectClass: person" "objectClass: uidObject" "uid: $user" "cn: $user" \
                "sn: $user" "userPassword: $user-password" "" \
                "dn: cn=${user}s,o=test" "objectClass: groupOfNames" "cn: ${user}s" "member: uid=$user,o=test" ""
        done
    } | usr/sbin/slapd -T add -f "$work/slapd.conf"
    usr/sbin/slapd -f "$work/slapd.conf" -h "ldap://127.0.0.1:$port" -d none &
}

start_oidc() {
    node server.mjs "$port" &
}

mkdir -p "$programs"
cd "$programs"
exec 9>lock
flock 9
if [[ ! -e complete ]]; then
    "install_$3"
    touch complete
fi
exec 9>&-

"start_$3"
server=$!
cat <&0 >/dev/null &
reader=$!
trap 'kill "$server" "$reader" 2>/dev/null || true; wait' EXIT
trap 'exit 0' TERM INT
wait -n
