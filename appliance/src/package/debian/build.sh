#!/usr/bin/env bash
# Builds the .deb from the files that package.sh has staged.
#   build.sh VERSION WORK_FOLDER TARGET_FOLDER
set -euo pipefail
sources=$(dirname "${BASH_SOURCE[0]}")
version=$1
work=$2
target=$3

root=$work/deb
cp -al "$work/root" "$root"
install -D -m 755 "$work/check-format.sh" "$root/DEBIAN/preinst"
install -m 755 "$sources"/{postinst,prerm,postrm} "$root/DEBIAN"
echo /etc/spillway/spillway.yaml >"$root/DEBIAN/conffiles"
cat >"$root/DEBIAN/control" <<CONTROL
Package: spillway
Version: $version
Architecture: $(dpkg --print-architecture)
Maintainer: Spillway <spillway@localhost>
Depends: bash, libc6, passwd
Recommends: libisal2
Suggests: fuse3, python3-cryptography, python3-zstandard
Installed-Size: $(du -sk "$root/usr" | cut -f1)
Section: admin
Priority: optional
Description: S3 object store that moves cold data to the cloud
 Spillway keeps objects on local disks behind the S3 API. Rules move cold
 objects to AWS S3, Azure, Backblaze B2 or a folder. Clients notice nothing.
 The package brings its own Java.
CONTROL
dpkg-deb --root-owner-group -Zgzip --build "$root" "$target/spillway_${version}_$(dpkg --print-architecture).deb" >/dev/null
