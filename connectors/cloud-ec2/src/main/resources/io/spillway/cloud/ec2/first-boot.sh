# Makes a new machine a site that follows, or restores it from a target. cloud-init runs this as root, once, at the first start; `spillway site launch`
# has written its settings above. What it says is in the console's log of the instance.
set -euo pipefail
say() { echo "spillway-launch: $*"; }
trap 'say "failed: $BASH_COMMAND"' ERR

say "fetching the package"
archive=$(mktemp /var/tmp/spillway.XXXXXX)
curl --fail --silent --show-error --retry 8 --retry-connrefused --max-time 1200 --output "$archive" "$package"
if ! echo "$sha256  $archive" | sha256sum --check --status; then
    say "failed: the package is not the one that was sent; nothing was installed"
    exit 1
fi

say "installing it"
home=/usr/lib/spillway
mkdir -p "$home" /etc/spillway
tar -xzf "$archive" --strip-components=1 --no-same-owner -C "$home"
rm "$archive"
ln -sf "$home/spillway" /usr/bin/spillway
id spillway >/dev/null 2>&1 \
    || useradd --system --user-group --home-dir /var/lib/spillway --no-create-home --shell /usr/sbin/nologin spillway
cat >/etc/spillway/spillway.yaml <<CONFIGURATION
# The administration port stays on this machine. Before clients come over the internet, give the S3 port a certificate:
# s3.tls: {certificate: /etc/spillway/tls.crt, key: /etc/spillway/tls.key}
data: /var/lib/spillway
s3.address: 0.0.0.0:$port
CONFIGURATION

if [ -n "${restore:-}" ]; then
    say "restoring"
    # In memory, so that the recovery key never reaches the disk.
    secrets=$(mktemp -d /dev/shm/spillway.XXXXXX)
    trap 'rm -rf "$secrets"' EXIT
    curl --fail --silent --show-error --retry 8 --retry-connrefused --max-time 300 --output "$secrets/sealed" "$restore"
    openssl enc -d -aes-256-ctr -K "$restore_key" -iv 00000000000000000000000000000000 -in "$secrets/sealed" -out "$secrets/order"
    if ! echo "$restore_sha256  $secrets/order" | sha256sum --check --status; then
        say "failed: the keys are not those that were sent; nothing was restored"
        exit 1
    fi
    arguments=()
    # shellcheck source=/dev/null
    . "$secrets/order"
    chown -R spillway: "$secrets"
    chmod -R go= "$secrets"
    install -d -m 700 -o spillway -g spillway /var/lib/spillway
    report=/var/log/spillway-restore.log
    install -m 600 /dev/null "$report"
    cd /
    code=0
    runuser -u spillway -- "$home/spillway" backup restore --config /etc/spillway/spillway.yaml --yes --wait "${arguments[@]}" \
        >"$report" 2>&1 || code=$?
    # With 4, the report names what is missing, and the rest is served.
    if [ "$code" != 0 ] && [ "$code" != 4 ]; then
        say "failed: $(tail -n 5 "$report" | tr '\n' ' ')"
        exit 1
    fi
fi

install -m 644 "$home/spillway.service" /etc/systemd/system/
systemctl daemon-reload
systemctl enable --now spillway.service

if [ -n "${restore:-}" ]; then
    # systemctl returns before the service listens, and also if it then fails to start.
    deadline=$((SECONDS + 3600))
    until curl --silent --noproxy '*' --output /dev/null --max-time 10 "http://127.0.0.1:$port/"; do
        if ((SECONDS > deadline)) || ! systemctl is-active --quiet spillway.service; then
            say "failed: the service does not start on the restored data; its log is in: journalctl -u spillway"
            exit 1
        fi
        sleep 2
    done
    if [ "$code" = 0 ]; then say "restored"; else say "restored in part"; fi
    exit 0
fi

invite() {
    if [ "$namespace" != default ]; then
        spillway namespace create "$namespace" --region "$namespace_region" || return
    fi
    SPILLWAY_NAMESPACE=$namespace spillway site invite --invitation "$invitation"
}

say "waiting for the first site"
# The service needs some seconds until it answers.
for attempt in $(seq 60); do
    if refusal=$(invite 2>&1 >/dev/null); then
        say "ready"
        exit 0
    fi
    sleep 2
done
say "failed: $refusal"
exit 1
