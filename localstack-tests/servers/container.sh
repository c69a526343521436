#!/usr/bin/env bash
# Runs a command in an unpacked image: as its user, on a read-only root file system, with only the given environment.
#   container.sh ROOTFS UID:GID WORKDIR [SOURCE:MOUNT_POINT[:ro]...] -- [NAME=VALUE...] COMMAND...
# It needs root and shares this machine's network. Its processes end with the command.
set -euo pipefail
if (($$ != 1)); then exec unshare --mount --pid --fork --kill-child "$0" "$@"; fi
root=$1
user=$2
workdir=$3
shift 3

mount --bind "$root" "$root"
mount -t proc proc "$root/proc"
mount -t tmpfs -o noexec tmpfs "$root/tmp"
for pair in /dev/null:/dev/null /dev/random:/dev/random /dev/urandom:/dev/urandom "$@"; do
    if [[ $pair == -- ]]; then break; fi
    point=$root${pair#*:}
    point=${point%:ro}
    mkdir -p "$(dirname "$point")"
    if [[ -d ${pair%%:*} ]]; then mkdir -p "$point"; else touch "$point"; fi
    mount --bind "${pair%%:*}" "$point"
    if [[ $pair == *:ro ]]; then mount -o remount,bind,ro "$point"; fi
done
while [[ $1 != -- ]]; do shift; done
mount -o remount,bind,ro "$root"
# No exec: a change of user would cancel --kill-child.
chroot "--userspec=$user" "$root" /usr/bin/env -i -C "$workdir" "$@"
