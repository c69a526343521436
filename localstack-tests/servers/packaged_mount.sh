#!/usr/bin/env bash
# For PackageIT, on a throwaway machine: writes to the bucket "kept" through an fstab line, then through the commands of the mount unit.
#   packaged_mount.sh ENDPOINT REDACT_WASM
set -eux
credentials=/var/lib/spillway/credentials
export BUCKET=kept DIR=/mnt/kept OPTIONS="--endpoint $1 --credentials $credentials -o allow_other"
spillway function deploy "$2" --name redact --on put:kept/
mkdir -p $DIR

echo "kept $DIR spillway _netdev,allow_other,endpoint=$1,credentials=$credentials 0 0" >/run/fstab
mount -a --fstab /run/fstab
# A second run must recognise the mount.
mount -a --fstab /run/fstab
[[ $(grep -c " $DIR " /proc/mounts) == 1 ]]
echo ann@example.org >$DIR/file
umount $DIR

code=0
mount -t spillway -o "endpoint=$1,credentials=$credentials" absent $DIR || code=$?
[[ $code == 32 ]]

unit() { sed -n "s/[$][$]/$/g; s/^$1=//p" /usr/lib/systemd/system/spillway-mount@.service; }
sh -c "exec $(unit ExecStart)" &
MAINPID=$! sh -c "$(unit ExecStartPost)"
mountpoint $DIR
echo unit >>$DIR/file
kill $!
wait $!
[[ ! -e $DIR/file ]]
