#!/usr/bin/env bash
# The image's health check: exits with 0 if the node in $SPILLWAY_DATA is ready, else with 1.
admin=$(awk -F= '$1 == "admin" { print $2 }' "$SPILLWAY_DATA/run") || exit 1
# The request stays in the container and carries no credentials, and a certificate would name another host.
wget --quiet --no-proxy --no-hsts --no-check-certificate --tries=1 --timeout=8 --content-on-error -O - "$admin/health/ready" || exit 1
