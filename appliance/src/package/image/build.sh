#!/usr/bin/env bash
# Builds the container image and its SBOM from the files that package.sh has staged. It needs no daemon, registry or root.
#   build.sh VERSION WORK_FOLDER TARGET_FOLDER
# jq writes the OCI layout because the health check is Docker's extension, which OCI tools drop from the configuration.
set -euo pipefail
sources=$(dirname "${BASH_SOURCE[0]}")
version=$1
work=$2
target=$3
suite=bookworm
# For the launcher, the UTF-8 locale, the health check, "kubectl cp", and erasure coding.
packages='base-files,bash,coreutils,mawk,libc-bin,wget,tar,gzip,libisal2'
user=$(jq -r .User "$sources/config.json")
architecture=$(dpkg --print-architecture)
name=localhost/spillway:$version
media=application/vnd.oci.image
base=$work/base
layout=$work/image

# Stores standard input as a blob of the media type $1, and prints its descriptor.
blob() {
    local digest
    digest=$(tee "$work/blob" | sha256sum | cut -d' ' -f1)
    mv "$work/blob" "$layout/blobs/sha256/$digest"
    jq -n --arg type "$media.$1" --arg digest "sha256:$digest" --argjson size "$(stat -c %s "$layout/blobs/sha256/$digest")" \
        '{mediaType: $type, $digest, $size}'
}

# Adds a layer; the arguments are those of tar.
layer() {
    tar --sort=name --numeric-owner -cf "$work/layer.tar" "$@"
    sha256sum <"$work/layer.tar" | jq -R '"sha256:" + .[:64]' >>"$work/diff-ids"
    gzip -n <"$work/layer.tar" | blob layer.v1.tar+gzip >>"$work/layers"
}

# mmdebstrap resolves, downloads and verifies. Its own tree is not used, since it holds this machine's name and resolver.
fakeroot mmdebstrap --quiet --mode=chrootless --variant=extract "--include=$packages" --skip=essential/unlink --skip=cleanup \
    "$suite" "$work/debian"
mkdir -p "$base"/{mnt,var/lib/dpkg} "$layout/blobs/sha256"
for package in "$work"/debian/var/cache/apt/archives/*.deb; do
    dpkg-deb --fsys-tarfile "$package" | tar -xp --no-same-owner -C "$base" --exclude=./usr/share/{locale,man,info}
    # Vulnerability scanners read this file.
    printf '%s\nStatus: install ok installed\n\n' "$(dpkg-deb --field "$package")" >>"$base/var/lib/dpkg/status"
done
find "$base/usr/share/doc" -type f ! -name copyright -delete
ln -s mawk "$base/usr/bin/awk"
ln -s bash "$base/bin/sh"
install -m 755 "$sources/health.sh" "$base/usr/bin/spillway-health"
printf '%s\n' root:x:0:0::/root:/bin/bash "spillway:x:$user::/var/lib/spillway:/bin/bash" >"$base/etc/passwd"
printf '%s\n' root:x:0: "spillway:x:${user#*:}:" >"$base/etc/group"
echo 'hosts: files dns' >"$base/etc/nsswitch.conf"
layer --owner=0 --group=0 -C "$base" .
layer --owner=0 --group=0 -C "$work/root" --exclude=usr/lib/systemd usr
# A new named volume takes its owner from the mount point.
install -d -m 700 "$base"/{var/lib/spillway,mnt/archive}
layer "--owner=${user%:*}" "--group=${user#*:}" -C "$base" var/lib/spillway mnt/archive

config=$(jq --arg architecture "$architecture" --arg version "$version" --slurpfile diff_ids "$work/diff-ids" \
    '{created: (now | todate), $architecture, os: "linux", rootfs: {type: "layers", $diff_ids},
      history: [$diff_ids[] | {created: (now | todate)}],
      config: (.Labels["org.opencontainers.image.version"] = $version)}' "$sources/config.json" | blob config.v1+json)
jq -s --arg type "$media.manifest.v1+json" --argjson config "$config" '{schemaVersion: 2, mediaType: $type, $config, layers: .}' \
    "$work/layers" | blob manifest.v1+json \
    | jq --arg name "$name" '{schemaVersion: 2, manifests: [.annotations =
        {"org.opencontainers.image.ref.name": $name, "io.containerd.image.name": $name}]}' >"$layout/index.json"
echo '{"imageLayoutVersion": "1.0.0"}' >"$layout/oci-layout"
# "docker load" reads this file, unless Docker uses the containerd image store.
jq -s --arg name "$name" --argjson config "$config" 'def file: "blobs/" + (.digest | sub(":"; "/"));
    [{Config: ($config | file), RepoTags: [$name], Layers: map(file)}]' "$work/layers" >"$layout/manifest.json"
image=$target/spillway-$version-$architecture.oci
tar --owner=0 --group=0 --numeric-owner -cf "$image.tar" -C "$layout" oci-layout index.json manifest.json blobs

dpkg-query --admindir="$base/var/lib/dpkg" -W -f '${Package} ${Version} ${Architecture}\n' \
    | jq -R --arg suite "$suite" 'split(" ") as [$name, $version, $arch]
        | {type: "library", $name, $version, purl: @uri "pkg:deb/debian/\($name)@\($version)?arch=\($arch)&distro=\($suite)"}' \
    | jq '.components += [inputs] | .metadata.component.type = "container" | del(.serialNumber)' \
        "$target/spillway-$version.cdx.json" - >"$image.cdx.json"
