#!/bin/sh
# Refuses a build that cannot read the data, before a file is replaced. The service then goes on with the installed build.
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
