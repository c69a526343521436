#!/usr/bin/env bash
# shellcheck source=common.sh
source "$(dirname "$0")/common.sh"

require debian docker-registry skopeo
export LD_LIBRARY_PATH=$prefix/usr/lib/$HOSTTYPE-linux-gnu
connect
# The registry panics on this variable, and reads SSL_CERT_FILE instead.
unset AWS_CA_BUNDLE
cat >registry.yml <<CONF
version: 0.1
http: { addr: "127.0.0.1:0" }
storage:
  s3: { bucket: registry, region: $AWS_REGION, regionendpoint: "$AWS_ENDPOINT_URL" }
CONF
OTEL_TRACES_EXPORTER=none docker-registry serve registry.yml &>registry.log &
server=$!
trap 'tail registry.log; kill "$server"' EXIT
until address=$(grep -oP 'listening on \K[0-9.:]+' registry.log); do
    kill -0 "$server"
    sleep 0.2
done

# Above 32 MiB, the registry moves a layer into place with UploadPartCopy.
sample_files 40M
tar -czf layer.tar.gz original
# The image is unsigned, and the registry itself serves plain HTTP.
skopeo --insecure-policy copy --dest-tls-verify=false tarball:layer.tar.gz "docker://$address/sample:1"
docker-registry garbage-collect registry.yml
skopeo --insecure-policy copy --src-tls-verify=false "docker://$address/sample:1" dir:pulled
cmp layer.tar.gz "pulled/$(sha256sum layer.tar.gz | cut -c1-64)"

report "Distribution registry $(version docker-registry --version)" "push with skopeo, garbage collection, pull" none
