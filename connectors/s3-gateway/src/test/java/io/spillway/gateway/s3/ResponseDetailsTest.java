package io.spillway.gateway.s3;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;

import io.spillway.gateway.s3.date.HttpDates;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.model.CompletedPart;

import static org.assertj.core.api.Assertions.assertThat;

/** Headers, elements and messages of S3's responses that programs rely on. */
class ResponseDetailsTest extends OnTieredNode {
    private RawConnection.Answer send(RawRequest request) throws IOException {
        return RawConnection.exchange(gateway, request);
    }

    private static RawRequest get(String header, String value) {
        return new RawRequest("GET", "/bucket/k").header(header, value);
    }

    @Test
    void readsServeCachesAndResumedDownloads() throws IOException {
        String etag = s3.putObject(b -> b.bucket(BUCKET).key("k").cacheControl("max-age=9").contentEncoding("br, zstd"),
                RequestBody.fromString("abcde")).eTag();

        assertThat(send(get("if-none-match", etag)).headers()).containsEntry("cache-control", "max-age=9");
        assertThat(send(get("if-none-match", "W/" + etag)).status()).isEqualTo(304);
        assertThat(send(get("if-match", "W/" + etag)).status()).isEqualTo(412);
        assertThat(send(get("if-match", etag)).headers()).containsEntry("content-encoding", "br, zstd");
        assertThat(send(get("range", "bytes=0-1,3-4")).body()).isEqualTo("abcde");
        assertThat(send(get("range", "bytes=3-").header("if-range", etag)).body()).isEqualTo("de");
        assertThat(send(get("range", "bytes=3-").header("if-range", "\"older\"")).body()).isEqualTo("abcde");
    }

    @Test
    void listingsNameChecksumsAndTaggingNamesTheVersion() throws IOException {
        s3.putBucketVersioning(b -> b.bucket(BUCKET).versioningConfiguration(v -> v.status("Enabled")));
        String version = s3
                .putObject(b -> b.bucket(BUCKET).key("k").checksumAlgorithm("SHA1"), RequestBody.fromString("x"))
                .versionId();

        for (String query : new String[]{"", "?list-type=2", "?versions"}) {
            assertThat(send(new RawRequest("GET", "/bucket" + query)).body())
                    .contains("<ChecksumAlgorithm>SHA1</ChecksumAlgorithm><ChecksumType>FULL_OBJECT</ChecksumType>");
        }
        assertThat(s3.deleteObjectTagging(b -> b.bucket(BUCKET).key("k")).versionId()).isEqualTo(version);
    }

    @Test
    void anUploadNamesItsLastPartAndItsUrl() {
        String id = s3.createMultipartUpload(b -> b.bucket(BUCKET).key("a b")).uploadId();
        String etag = s3
                .uploadPart(b -> b.bucket(BUCKET).key("a b").uploadId(id).partNumber(7), RequestBody.fromString("x"))
                .eTag();

        assertThat(s3.listParts(b -> b.bucket(BUCKET).key("a b").uploadId(id)).nextPartNumberMarker()).isEqualTo(7);
        assertThat(s3
                .completeMultipartUpload(b -> b.bucket(BUCKET).key("a b").uploadId(id)
                        .multipartUpload(u -> u.parts(CompletedPart.builder().partNumber(7).eTag(etag).build())))
                .location()).isEqualTo(gateway.endpoint() + "/bucket/a%20b");
    }

    @Test
    void errorsHaveAmazonsWordingAndNameTheResource() throws IOException {
        assertThat(send(new RawRequest("GET", "/bucket/k")).body())
                .contains("<Message>The specified key does not exist.</Message>", "<Key>k</Key>");
        assertThat(send(new RawRequest("GET", "/absent")).body())
                .contains("<Message>The specified bucket does not exist</Message>", "<BucketName>absent</BucketName>");
        assertThat(send(new RawRequest("POST", "/bucket/k")).status()).isEqualTo(405);
    }

    @Test
    void requestsAsTheSdkForGoWritesThem() throws IOException {
        s3.putObject(b -> b.bucket(BUCKET).key("a é"), RequestBody.fromString("x"));
        send(new RawRequest("PUT", "/bucket/k").header("x-amz-copy-source", "bucket/a é"));

        try (RawConnection connection = new RawConnection(gateway)) {
            assertThat(connection.send(new RawRequest("GET", "/bucket/k?X-Amz-Checksum-Mode=ENABLED").presigned())
                    .answer().headers()).containsKey("x-amz-checksum-crc32");
            String twice = new String(new RawRequest("GET", "/bucket/k?attributes")
                    .header("x-amz-object-attributes", "ETag,ObjectSize").head(), StandardCharsets.UTF_8)
                    .replace("ETag,", "ETag\r\nx-amz-object-attributes: ");
            assertThat(connection.send(twice).answer().body()).contains("<ETag>", "<ObjectSize>1<");
        }
    }

    @Test
    void aSignatureMayUseTheDateHeaderAndNeedNotListThePayloadHash() throws IOException {
        Instant now = Instant.now();
        TestSigner signer = new RawRequest("GET", "/").at(now).signer();
        String headers = "date:" + HttpDates.formatForHeader(now) + "\nhost:127.0.0.1\n";
        String request = ("GET / HTTP/1.1\n" + headers
                + "x-amz-content-sha256:UNSIGNED-PAYLOAD\nauthorization:AWS4-HMAC-SHA256 Credential="
                + signer.key().id() + "/" + signer.scope() + ",SignedHeaders=date;host,Signature="
                + signer.sign("GET\n/\n\n" + headers + "\ndate;host\nUNSIGNED-PAYLOAD") + "\n\n").replace("\n", "\r\n");

        try (RawConnection connection = new RawConnection(gateway)) {
            assertThat(connection.send(request).answer().status()).isEqualTo(200);
            assertThat(connection.send(request.replace("UNSIGNED-PAYLOAD", "0".repeat(64))).answer().body())
                    .contains("SignatureDoesNotMatch");
        }
    }
}
