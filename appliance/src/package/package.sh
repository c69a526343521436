#!/usr/bin/env bash
# Makes the packages: an archive that runs in any folder, and a .deb where dpkg-deb is installed. Both bring their own Java.
#   package.sh VERSION TARGET_FOLDER     after the jars are gathered in TARGET_FOLDER/spillway/lib; JAVA_HOME is a JDK 25
set -euo pipefail
sources=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd -P)
top=$(cd "$sources/../../.." && pwd -P)
target=$2
work=$target/package
# A snapshot is older than its release, and newer than the snapshot before.
version=${1/-SNAPSHOT/\~$(date -u +%Y%m%d%H%M%S)}
# What our jars need of Java. java.desktop, which two libraries name, is never reached and would double the size.
modules=java.base,java.logging,java.management,java.naming,java.net.http,java.security.jgss,java.sql,java.xml,jdk.jfr,jdk.management,jdk.net,jdk.unsupported,jdk.zipfs

rm -rf "$work"
tree=$work/spillway-$version
mkdir -p "$tree/doc"
"$JAVA_HOME/bin/jlink" --add-modules "$modules" --strip-debug --no-header-files --no-man-pages --compress zip-6 --output "$tree/runtime"
cp -r "$target/spillway/lib" "$tree/lib"
cp -r "$target/spillway/lib-ec2" "$tree/lib-ec2"
# Archives keep whole seconds, and the cache below is refused where a jar's time has changed.
touch -d "@$(date +%s)" "$tree"/lib/*.jar
install -m 755 "$top/spillway" "$tree/spillway"
install -m 644 "$sources/spillway.service" "$tree/spillway.service"
install -m 644 "$top"/{README.md,CHANGELOG.md,LICENSE} "$top"/docs/*.md "$tree/doc"
"$tree/runtime/bin/java" -XX:+UseSerialGC -Xmx512m "-XX:AOTCacheOutput=$tree/startup.aot" -Xlog:disable -Xlog:all=error:stderr \
    -XX:+UnlockDiagnosticVMOptions -XX:-AOTAdapterCaching \
    --enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow -cp "$tree/lib/*" \
    io.spillway.appliance.training.Training "$work/training" "$tree/commands.aot" >"$target/packages.log" 2>&1
grep 'there is no AOT cache' "$target/packages.log" >&2 || true
rm -rf "$work/training"
chmod -R u=rwX,go=rX "$tree"
tar -C "$work" --owner=0 --group=0 --numeric-owner -czf "$target/spillway-$version-linux-$(uname -m).tar.gz" "spillway-$version"

if ! command -v dpkg-deb >/dev/null; then
    echo "dpkg-deb is not installed, so there is no .deb; the archive is complete" >&2
    exit 0
fi
root=$work/deb
mkdir -p "$root"/{DEBIAN,etc/spillway,usr/bin,usr/lib/systemd/system,usr/share/doc}
format=$("$tree/spillway" version | sed -n 's/^data format //p')
mv "$tree/doc" "$root/usr/share/doc/spillway"
mv "$root/usr/share/doc/spillway/LICENSE" "$root/usr/share/doc/spillway/copyright"
mv "$tree" "$root/usr/lib/spillway"
ln -s ../lib/spillway/spillway "$root/usr/bin/spillway"
install -m 644 "$sources/spillway.yaml" "$root/etc/spillway/"
install -m 644 "$sources/spillway.service" "$root/usr/lib/systemd/system/"
for script in preinst postinst prerm postrm; do
    sed "s/@FORMAT@/$format/" "$sources/debian/$script" >"$root/DEBIAN/$script"
    chmod 755 "$root/DEBIAN/$script"
done
echo /etc/spillway/spillway.yaml >"$root/DEBIAN/conffiles"
cat >"$root/DEBIAN/control" <<CONTROL
Package: spillway
Version: $version
Architecture: $(dpkg --print-architecture)
Maintainer: Spillway <spillway@localhost>
Depends: bash, libc6, passwd
Installed-Size: $(du -sk "$root/usr" | cut -f1)
Section: admin
Priority: optional
Description: S3 object store that moves cold data to the cloud
 Spillway keeps objects on local disks behind the S3 API. Rules move cold
 objects to AWS S3, to Backblaze B2 or to a folder. Clients notice nothing.
 The package brings its own Java.
CONTROL
dpkg-deb --root-owner-group -Zgzip --build "$root" "$target/spillway_${version}_$(dpkg --print-architecture).deb" >/dev/null
rm -rf "$work"
