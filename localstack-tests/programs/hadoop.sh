#!/usr/bin/env bash
# shellcheck source=common.sh
source "$(dirname "$0")/common.sh"

require maven org.apache.hadoop:hadoop-{client-api,client-runtime,aws}:3.5.0 software.amazon.awssdk:bundle:2.35.4 \
    software.amazon.s3.analyticsaccelerator:analyticsaccelerator-s3:1.3.1 org.slf4j:slf4j-{api,simple}:1.7.36 \
    commons-logging:commons-logging:1.3.0 org.apache.commons:commons-lang3:3.18.0 commons-io:commons-io:2.16.1
connect
"$JAVA_HOME/bin/keytool" -importcert -noprompt -file s3.crt -keystore trust.p12 -storepass public
echo '<configuration/>' >core-site.xml

hadoop() {
    "$JAVA_HOME/bin/java" -Djavax.net.ssl.trustStore=trust.p12 -Djavax.net.ssl.trustStorePassword=public \
        -cp ".:$prefix/*" "org.apache.hadoop.$1" "${@:2}"
}

fs() {
    hadoop fs.FsShell -D "fs.s3a.endpoint=$AWS_ENDPOINT_URL" -D "fs.s3a.endpoint.region=$AWS_REGION" \
        -D fs.s3a.path.style.access=true -D "hadoop.tmp.dir=$PWD" "$@"
}

# Above 128 MiB, a rename is a multipart copy.
sample_files 130M
fs -put original s3a://hadoop/staged
fs -mv s3a://hadoop/staged s3a://hadoop/final
fs -get s3a://hadoop/final restored
diff -r original restored
fs -rm -r s3a://hadoop/final
s3 'hadoop?list-type=2' | grep '<KeyCount>0<'

report "Hadoop S3A $(version hadoop util.VersionInfo)" "upload, rename, download and deletion of a directory tree" "\`fs.s3a.path.style.access=true\`"
