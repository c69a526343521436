#!/usr/bin/env bash
# Builds every file of a release in TARGET_FOLDER (docs/internals/releasing.md). The Maven profile "packages" runs it.
#   package.sh VERSION TARGET_FOLDER     needs spillway/lib and bom.json in TARGET_FOLDER; JAVA_HOME is a JDK 25
set -euo pipefail
umask 022
sources=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd -P)
top=$(cd "$sources/../../.." && pwd -P)
target=$2
work=$target/package
semver=${1/-SNAPSHOT/-$(date -u +%Y%m%d%H%M%S)}
# dpkg and rpm sort a pre-release before its release only if it follows a tilde.
version=${semver/-/\~}
# What our jars need of Java. java.desktop, which two libraries name, is never reached and would double the size.
modules=java.base,java.logging,java.management,java.naming,java.net.http,java.security.jgss,java.sql,java.xml,jdk.incubator.vector,jdk.jfr,jdk.management,jdk.net,jdk.unsupported,jdk.zipfs

rm -rf "$work" "$target"/spillway[-_][0-9]* "$target/SHA256SUMS"
tree=$work/spillway-$version
mkdir -p "$tree/doc"
"$JAVA_HOME/bin/jlink" --add-modules "$modules" --strip-debug --no-header-files --no-man-pages --compress zip-6 --output "$tree/runtime"
cp -r "$target/spillway/lib" "$tree/lib"
cp -r "$target/spillway/lib-ec2" "$tree/lib-ec2"
# Archives keep whole seconds, and the cache below is refused where a jar's time has changed.
touch -d "@$(date +%s)" "$tree"/lib/*.jar
# For the launcher: the directory order, in which the training JVM below expands lib/*.
find "$tree/lib" -name '*.jar' -printf '%f\n' >"$tree/classpath"
install -m 755 "$top/spillway" "$tree/spillway"
install -m 755 "$sources/mount-helper.sh" "$tree/mount.spillway"
install -m 644 "$sources"/{spillway,spillway-mount@}.service "$tree"
install -m 644 "$top"/{README.md,CHANGELOG.md,SECURITY.md,LICENSE} "$tree/doc"
install -D -m 644 -t "$tree/reader/spillway_reader" "$top"/appliance/reader/spillway_reader/*.py
install -m 644 "$top/appliance/reader/requirements.txt" "$tree/reader"
install -m 755 "$top/appliance/reader/spillway-reader.py" "$tree/reader"
# For jfuse. The LGPL requires both texts.
install -m 644 "$sources"/licenses/* "$tree/doc"
cp -r "$top"/docs "$tree/doc"
chmod -R u=rwX,go=rX "$tree/doc"
"$top/appliance/src/package/train.sh" "$tree/runtime" "$tree" "$work/training" >"$target/packages.log" 2>&1 \
    || { tail -n 1 "$target/packages.log" >&2; exit 1; }
grep 'there is no AOT cache' "$target/packages.log" >&2 || true
rm -rf "$work/training"
chmod -R u=rwX,go=rX "$tree"
tar -C "$work" --owner=0 --group=0 --numeric-owner -czf "$target/spillway-$version-linux-$(uname -m).tar.gz" "spillway-$version"

# The files that the .deb, the .rpm and the image have in common.
root=$work/root
mkdir -p "$root"/{etc/spillway,usr/bin,usr/sbin,usr/lib/systemd/system,usr/share/doc}
format=$("$tree/spillway" node version | sed -n 's/^data format //p')
sed "s/@FORMAT@/$format/" "$sources/check-format.sh" >"$work/check-format.sh"
mv "$tree/doc" "$root/usr/share/doc/spillway"
mv "$root/usr/share/doc/spillway/LICENSE" "$root/usr/share/doc/spillway/copyright"
mv "$tree" "$root/usr/lib/spillway"
ln -s ../lib/spillway/spillway "$root/usr/bin/spillway"
ln -s ../lib/spillway/mount.spillway "$root/usr/sbin/mount.spillway"
install -m 644 "$sources/spillway.yaml" "$root/etc/spillway/"
install -m 644 "$sources"/{spillway,spillway-mount@}.service "$root/usr/lib/systemd/system/"

if command -v dpkg-deb >/dev/null; then "$sources/debian/build.sh" "$version" "$work" "$target"; fi
if tools=$("$sources/tools.sh"); then
    rpmbuild -bb --quiet --define "_topdir $work/rpm" --define "_sourcedir $work" --define "_rpmdir $target" \
        --define "spillway_version $version" "$sources/rpm/spillway.spec"
    jq --arg version "$(sed -n 's/^JAVA_VERSION="\(.*\)"/\1/p' "$JAVA_HOME/release")" \
        '.components += [{type: "platform", name: "openjdk", version: $version, purl: "pkg:generic/openjdk@\($version)",
            licenses: [{expression: "GPL-2.0-only WITH Classpath-exception-2.0"}]}]' \
        "$target/bom.json" >"$target/spillway-$semver.cdx.json"
    "$sources/image/build.sh" "$semver" "$work" "$target"
    "$tools/helm" package "$top/appliance/deploy/helm/spillway" --version "$semver" --app-version "$semver" --destination "$target" >/dev/null
else
    echo "package.sh: skipped the .rpm, the image, the chart and the SBOM; the archive is complete" >&2
fi
(cd "$target" && sha256sum spillway[-_][0-9]* >SHA256SUMS)
rm -rf "$work"
