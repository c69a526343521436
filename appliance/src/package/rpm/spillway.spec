# Packs the files that package.sh has staged, unchanged: the JVM rejects its AOT cache if a jar's size or time differs.
%global __os_install_post %{nil}
%global debug_package %{nil}
%global _build_id_links none
%global _buildhost localhost
%global _binary_payload w6.gzdio
%define _rpmfilename %%{NAME}-%%{VERSION}-%%{RELEASE}.%%{ARCH}.rpm

Name: spillway
Version: %{spillway_version}
Release: 1
Summary: S3 object store that moves cold data to the cloud
License: Apache-2.0 AND LGPL-3.0-or-later
AutoReqProv: no
Requires: bash, coreutils, gawk, glibc
Requires(pre): /usr/sbin/useradd, sed
Suggests: fuse3, fuse3-libs

%description
Spillway stores objects on local disks behind the S3 API. Policies move cold
objects to AWS S3, Azure, Backblaze B2 or a folder.
The package includes its own Java.

%install
cp -al "%{_sourcedir}/root/." "%{buildroot}"
mkdir -p "%{buildroot}/var/lib/spillway"

%pre
%include %{_sourcedir}/check-format.sh
if ! getent passwd spillway >/dev/null; then
    # NFS authorises by number, so all nodes should have the same one.
    uid=
    getent passwd 9320 >/dev/null || uid=9320
    useradd --system ${uid:+--uid "$uid" --key SYS_UID_MAX="$uid"} --user-group --home-dir /var/lib/spillway --no-create-home --shell /sbin/nologin spillway
fi
# An upgrade is about to replace the jars of the running service.
if [ "$1" -gt 1 ] && [ -d /run/systemd/system ]; then systemctl stop spillway.service; fi

%preun
if [ "$1" -eq 0 ] && [ -d /run/systemd/system ]; then systemctl disable --now spillway.service || true; fi

%postun
if [ -d /run/systemd/system ]; then systemctl daemon-reload; fi

%posttrans
# Until the transaction ends, the jars of the previous version are still on the class path.
if [ -d /run/systemd/system ]; then
    systemctl daemon-reload
    if systemctl is-enabled --quiet spillway.service; then systemctl restart spillway.service; fi
fi

%files
%defattr(-,root,root,-)
%dir /etc/spillway
%config(noreplace) /etc/spillway/spillway.yaml
/usr/bin/spillway
/usr/lib/spillway
/usr/lib/systemd/system/spillway.service
/usr/lib/systemd/system/spillway-mount@.service
/usr/sbin/mount.spillway
/usr/share/doc/spillway
%dir %attr(700,spillway,spillway) /var/lib/spillway
