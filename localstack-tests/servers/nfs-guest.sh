#!/usr/bin/env bash
# Runs the kernel's NFS server and clients in a User-Mode Linux guest that has no network beyond its own loopback.
# Samba and the tools for the kernel's SMB client are installed there too.
#   nfs-guest.sh SUITE                   builds the guest from the packages of a Debian suite, once
#   nfs-guest.sh SUITE FOLDER [PATH...]  boots it; the guest sees FOLDER as /exchange, and each PATH read-only
# The guest runs /exchange/1.sh, 2.sh and so on as they appear, and answers with N.out, N.err and then N.code. It has
# an empty ext4 file system at /srv. It ends on SIGKILL, or after an hour at the latest. It needs root, cc and mmdebstrap.
set -euo pipefail
suite=$1
packages=user-mode-linux,nfs-kernel-server,kmod,iproute2,mount,procps,e2fsprogs,acl,attr
packages+=,samba,samba-vfs-modules,smbclient,cifs-utils
root=${XDG_CACHE_HOME:-$HOME/.cache}/spillway/nfs-guest-$suite-$(cksum <<<"$packages" | cut -d' ' -f1)

if [[ ! -d $root ]]; then
    mkdir -p "$(dirname "$root")"
    partial=$(mktemp -d "$root.XXXXXX")
    trap 'rm -rf --one-file-system "$partial"' EXIT
    chmod 755 "$partial"
    mmdebstrap --quiet --variant=essential --include="$packages" "$suite" "$partial"
    mv -T "$partial" "$root"
    trap - EXIT
fi
(($# > 1)) || exit 0

if [[ ${NFS_GUEST_ISOLATED-} != true ]]; then
    NFS_GUEST_ISOLATED=true exec unshare --mount --net --pid --fork --kill-child "$0" "$@"
fi

exchange=$2
truncate -s 2G "$exchange/disk"
cat >"$exchange/init" <<'END'
#!/bin/bash
export PATH=/usr/sbin:/usr/bin LC_ALL=C.UTF-8 TZ=UTC HOME=/tmp
# The root is a tmpfs, because NFSv4 cannot export a path through hostfs, and so that the built root stays unchanged.
mount -t tmpfs -o mode=755 tmpfs /staging
cd /staging
cp -a /etc /var /bin /sbin /lib /lib64 .
mkdir -p proc sys dev run mnt srv host etc/exports.d
mkdir -m 1777 tmp
while read -r path; do mkdir -p ".$path" && mount --bind "$path" ".$path"; done </exchange/paths
pivot_root . host
mount -t proc proc /proc
mount -t sysfs sysfs /sys
mount -t devtmpfs devtmpfs /dev
ln -s /proc/self/fd /dev/fd
echo '127.0.0.1 localhost guest' >/etc/hosts
hostname guest
ip link set lo up
mkdir -p /run/kernel/lib/modules /var/lib/nfs/v4recovery /var/lib/nfs/sm /var/lib/nfs/sm.bak
cp -rs "/usr/lib/uml/modules/$(uname -r)" /run/kernel/lib/modules/
depmod -b /run/kernel
modprobe -d /run/kernel -a nfsd nfsv3 nfsv4
mkfs.ext4 -q /dev/ubda && mount /dev/ubda /srv
touch /var/lib/nfs/etab
mount -t nfsd nfsd /proc/fs/nfsd
rpcbind
rpc.statd
rpc.mountd
rpc.nfsd --grace-time 10 --lease-time 10 4
for ((number = 1; ; number++)); do
    until [[ -e /exchange/$number.sh ]]; do sleep 0.1; done
    bash -eu -o pipefail /exchange/$number.sh >/exchange/$number.out 2>/exchange/$number.err </dev/null
    echo $? >/exchange/code && mv /exchange/code /exchange/$number.code
done
END
chmod +x "$exchange/init"
cc -std=c23 -O2 -Wall -Wextra -Werror -shared -fPIC -o "$exchange/uml-xstate.so" "$(dirname "$0")/uml-xstate.c"

printf '%s\n' /usr /exchange "${@:3}" >"$exchange/paths"
mkdir -p "$root/exchange" "$root/staging"
mount --bind "$exchange" "$root/exchange"
for path in "${@:3}"; do
    mkdir -p "$root$path"
    mount --bind -o ro "$path" "$root$path"
done
mount -t proc proc "$root/proc"
# The guest's memory is a file in this folder.
mount -t tmpfs tmpfs "$root/dev/shm"

# The guest switches tasks through the host, which is several times faster on one core.
core=$(grep Cpus_allowed_list /proc/self/status | grep -oE '[0-9]+$')
exec timeout --signal=KILL 1h taskset -c "$core" chroot "$root" \
    env TMPDIR=/dev/shm LD_PRELOAD=/exchange/uml-xstate.so /usr/bin/linux.uml \
    mem=3G seccomp=auto ubd0=/exchange/disk root=/dev/root rootfstype=hostfs rootflags=/ rw con=null con0=null,fd:1 \
    uml_dir=/dev/shm init=/exchange/init
