#!/usr/bin/env bash
# The image's health check: exits with 0 if the node in $SPILLWAY_DATA is ready, else with 1.
admin=$(awk -F= '$1 == "admin" { print $2 }' "$SPILLWAY_DATA/run") || exit 1
# Health checks answer plain HTTP even if the port has TLS.
wget --quiet --no-proxy --no-hsts --tries=1 --timeout=8 --content-on-error -O - "${admin/#https:/http:}/health/ready" || exit 1
