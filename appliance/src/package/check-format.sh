#!/bin/sh
# Refuses a build that cannot read the data or the configuration, before a file is replaced. The service then goes on with the installed build.
set -e
identity=/var/lib/spillway/identity
newest=@FORMAT@
if [ -r "$identity" ]; then
    format=$(sed -n 's/^format=//p' "$identity")
    if [ "$format" -gt "$newest" ] || { [ "$format" -lt 23 ] && [ "$format" -ne 1 ]; }; then
        echo "spillway: the data in /var/lib/spillway has format $format, and this package reads format $newest." >&2
        echo "spillway: nothing was changed. Install the release that wrote the data, or move the data directory away first." >&2
        exit 1
    fi
fi

# The new jars are not unpacked yet, so this list repeats Settings.REMOVED_KEYS. A key may be nested, so its last word is matched.
refused=
while read -r key remedy; do
    # The pattern matches the key's variable too, such as SPILLWAY_STORE_KEPT_CHANGES.
    pattern=$(echo "${key#*.}" | tr - .)
    for file in /etc/spillway/spillway.yaml /etc/systemd/system/spillway.service.d/*.conf; do
        if [ -r "$file" ] && [ -n "$(sed -En "s/(^|[[:space:]])#.*//; /(^|[^[:alnum:]-])${pattern}[\"']? *[:=]/Ip" "$file")" ]; then
            echo "spillway: $file: the key $key was removed; $remedy." >&2
            refused=yes
        fi
    done
done <<KEYS
store.kept-changes rename it to store.max-change-backlog
store.longest-retention rename it to store.max-retention
store.readers-grace delete it
tier.beside-clients rename it to tier.busy-rate-limit
tier.longest-upload rename it to tier.max-upload-time
KEYS
if [ -n "$refused" ]; then
    echo "spillway: nothing was changed. Correct the configuration, and install this package again." >&2
    exit 1
fi
