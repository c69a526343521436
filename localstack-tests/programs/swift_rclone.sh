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

# An S3 multipart object has no segments for rclone to copy. The attempt must fail, and change neither object.
rclone copyto original/large :s3:parts/large --s3-provider Other --s3-endpoint "$S3_ENDPOINT" \
    --s3-access-key-id "$ST_USER" --s3-secret-access-key "$ST_KEY" --s3-upload-cutoff 5M
echo old | rclone rcat :swift:parts/existing
for command in copyto moveto; do
    for name in new existing; do
        if rclone "$command" --retries 1 :swift:parts/large ":swift:parts/$name"; then
            exit 1
        fi
    done
done
[[ $(rclone lsf :swift:parts | xargs) == "existing large" && $(rclone cat :swift:parts/existing) == old ]]
rclone moveto --disable copy :swift:parts/large :swift:parts/new
rclone cat :swift:parts/new | cmp - original/large
