#!/usr/bin/env bash
# shellcheck source=common.sh
source "$(dirname "$0")/common.sh"

require conda rclone=1.73.3
connect_swift
export RCLONE_SWIFT_ENV_AUTH=true

sample_files 20M
rclone sync original :swift:Plain
rclone sync --swift-chunk-size 8M original :swift:segmented
for container in Plain segmented; do
    rclone moveto ":swift:$container/large" ":swift:$container/moved"
    rclone moveto ":swift:$container/moved" ":swift:$container/large"
    rclone touch ":swift:$container/large"
    rclone check original ":swift:$container"
    rclone copy ":swift:$container" "$container"
    diff -r original "$container"
    rclone purge ":swift:$container"
done
[[ -z $(rclone ls :swift:segmented_segments) ]]
