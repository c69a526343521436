package io.spillway.gateway.s3;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.CRC32;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

/** Versions as S3 makes, names and removes them. */
class VersioningTest {
    private static final String ABSENT = "0123456789abcdef".repeat(2);
    private GatewayFixture gateway;

    @BeforeEach
    void start() throws IOException {
        gateway = GatewayFixture.start();
        send("PUT", "/bucket", "");
    }

    @AfterEach
    void stop() {
        gateway.close();
    }

    private RawConnection.Answer send(RawRequest request) throws IOException {
        return RawConnection.exchange(gateway, request);
    }

    private RawConnection.Answer send(String method, String target, String body) throws IOException {
        return send(new RawRequest(method, target).body(body));
    }

    private RawConnection.Answer head(String target) throws IOException {
        try (RawConnection connection = new RawConnection(gateway)) {
            return connection.send(new RawRequest("HEAD", target).bytes()).answer(false);
        }
    }

    private void set(String status) throws IOException {
        assertThat(send("PUT", "/bucket?versioning=", configuration("<Status>" + status + "</Status>")).status())
                .isEqualTo(200);
        assertThat(send("GET", "/bucket?versioning=", "").body()).contains("<Status>" + status + "</Status>");
    }

    private static String configuration(String elements) {
        return "<VersioningConfiguration xmlns=\"http://s3.amazonaws.com/doc/2006-03-01/\">" + elements
                + "</VersioningConfiguration>";
    }

    private String put(String body) throws IOException {
        return send("PUT", "/bucket/k", body).headers().get("x-amz-version-id");
    }

    @Test
    void theStatusOfABucketIsSetAndWhatCannotBeIsRefused() throws IOException {
        assertThat(send("GET", "/bucket?versioning=", "").body()).doesNotContain("Status");
        set("Enabled");
        set("Suspended");
        set("Enabled");
        assertThat(send("PUT", "/bucket?versioning=",
                configuration("<MfaDelete>Disabled</MfaDelete><Status>Enabled</Status>")).status()).isEqualTo(200);

        assertThat(send("PUT", "/bucket?versioning=",
                configuration("<Status>Enabled</Status><MfaDelete>Enabled</MfaDelete>"))).satisfies(
                        answer -> assertThat(answer.status()).isEqualTo(501),
                        answer -> assertThat(answer.body()).contains("MFA delete is not implemented"));
        assertThat(send("PUT", "/bucket?versioning=", configuration(""))
                .has("IllegalVersioningConfigurationException")).isTrue();
        for (String malformed : new String[]{"", "<Other/>", configuration("<Status>Off</Status>"),
                configuration("<Other/>")}) {
            assertThat(send("PUT", "/bucket?versioning=", malformed).has("MalformedXML")).as(malformed).isTrue();
        }
        assertThat(send("PUT", "/absent?versioning=", configuration("<Status>Enabled</Status>")).has("NoSuchBucket"))
                .isTrue();
        assertThat(send("GET", "/bucket?versioning=", "").body()).contains("<Status>Enabled</Status>");
    }

    @Test
    void eachWriteNamesItsVersionAndEachVersionIsRead() throws IOException {
        assertThat(put("before")).as("a bucket without versions names none").isNull();
        assertThat(send("GET", "/bucket/k", "").headers()).doesNotContainKey("x-amz-version-id");
        set("Enabled");
        assertThat(head("/bucket/k").headers()).containsEntry("x-amz-version-id", "null");
        String one = put("one");
        String two = put("two");

        assertThat(one).isNotEqualTo(two).hasSize(32);
        assertThat(send("GET", "/bucket/k", "")).satisfies(answer -> assertThat(answer.body()).isEqualTo("two"),
                answer -> assertThat(answer.headers()).containsEntry("x-amz-version-id", two));
        assertThat(send("GET", "/bucket/k?versionId=" + one, "")).satisfies(
                answer -> assertThat(answer.body()).isEqualTo("one"),
                answer -> assertThat(answer.headers()).containsEntry("x-amz-version-id", one));
        assertThat(head("/bucket/k?versionId=" + one).headers()).containsEntry("content-length", "3");
        assertThat(send("GET", "/bucket/k?versionId=null", "").body()).isEqualTo("before");

        assertThat(send("GET", "/bucket/k?versionId=" + ABSENT, "")).satisfies(
                answer -> assertThat(answer.status()).isEqualTo(404),
                answer -> assertThat(answer.has("NoSuchVersion")).isTrue());
        for (String invalid : new String[]{"x", "", ABSENT.toUpperCase(Locale.ROOT), ABSENT + "0"}) {
            for (String method : new String[]{"GET", "DELETE"}) {
                assertThat(send(method, "/bucket/k?versionId=" + invalid, "").has("InvalidArgument")).as(invalid)
                        .isTrue();
            }
        }
    }

    @Test
    void aDeleteMarkerHidesTheObjectUntilItIsRemoved() throws IOException {
        set("Enabled");
        String one = put("one");
        RawConnection.Answer deleted = send("DELETE", "/bucket/k", "");
        String marker = deleted.headers().get("x-amz-version-id");

        assertThat(deleted.status()).isEqualTo(204);
        assertThat(deleted.headers()).containsEntry("x-amz-delete-marker", "true");
        for (RawConnection.Answer gone : new RawConnection.Answer[]{send("GET", "/bucket/k", ""), head("/bucket/k")}) {
            assertThat(gone.status()).isEqualTo(404);
            assertThat(gone.headers()).containsEntry("x-amz-delete-marker", "true").containsEntry("x-amz-version-id",
                    marker);
        }
        String exact = "/bucket/k?versionId=" + marker;
        for (RawConnection.Answer there : new RawConnection.Answer[]{send("GET", exact, ""), head(exact),
                send("GET", exact + "&tagging=", "")}) {
            assertThat(there.status()).isEqualTo(405);
            assertThat(there.headers()).containsEntry("x-amz-delete-marker", "true").containsEntry("allow", "DELETE")
                    .containsKey("last-modified");
        }
        assertThat(send("GET", exact, "").has("MethodNotAllowed")).isTrue();
        assertThat(send("GET", "/bucket?list-type=2", "").body()).contains("<KeyCount>0</KeyCount>");
        assertThat(send("DELETE", "/bucket", "").has("BucketNotEmpty")).isTrue();
        assertThat(send(new RawRequest("PUT", "/bucket/copy").header("x-amz-copy-source", "bucket/k?versionId="
                + marker)).has("InvalidRequest")).isTrue();
        assertThat(send(new RawRequest("PUT", "/bucket/copy").header("x-amz-copy-source", "bucket/k")).status())
                .isEqualTo(404);

        assertThat(send("DELETE", exact, "").headers()).containsEntry("x-amz-delete-marker", "true")
                .containsEntry("x-amz-version-id", marker);
        assertThat(send("GET", "/bucket/k", "").body()).isEqualTo("one");
        assertThat(send("DELETE", "/bucket/k?versionId=" + one, "").headers()).containsEntry("x-amz-version-id", one)
                .doesNotContainKey("x-amz-delete-marker");
        assertThat(send("GET", "/bucket/k", "").headers()).doesNotContainKey("x-amz-delete-marker");
        assertThat(send("DELETE", "/bucket", "").status()).isEqualTo(204);
    }

    @Test
    void whileSuspendedTheNullVersionIsReplaced() throws IOException {
        set("Enabled");
        String kept = put("kept");
        set("Suspended");

        assertThat(put("null one")).isNull();
        assertThat(put("null two")).isNull();
        assertThat(send("GET", "/bucket/k", "").headers()).containsEntry("x-amz-version-id", "null");
        assertThat(versions("")).containsExactly("Version k null true", "Version k " + kept + " false");
        assertThat(send("DELETE", "/bucket/k", "").headers()).containsEntry("x-amz-version-id", "null")
                .containsEntry("x-amz-delete-marker", "true");
        assertThat(versions("")).containsExactly("DeleteMarker k null true", "Version k " + kept + " false");
        assertThat(send("DELETE", "/bucket/k?versionId=null", "").status()).isEqualTo(204);
        assertThat(send("GET", "/bucket/k", "").body()).isEqualTo("kept");
    }

    @Test
    void aDeleteThatReliesOnVersioningIsRefusedOnceItIsSuspended() throws Exception {
        assertThat(put("null one")).isNull();
        set("Enabled");
        set("Suspended");
        String batch = "<Delete><Object><Key>k</Key></Object></Delete>";
        String md5 = Base64.getEncoder().encodeToString(MessageDigest.getInstance("MD5").digest(batch.getBytes(UTF_8)));

        assertThat(send(ifVersioned("DELETE", "/bucket/k")).status()).isEqualTo(412);
        assertThat(send(ifVersioned("POST", "/bucket?delete=").header("content-md5", md5).body(batch)).body())
                .contains("<Code>PreconditionFailed</Code>");
        assertThat(send("GET", "/bucket/k", "").body()).isEqualTo("null one");

        set("Enabled");
        assertThat(send(ifVersioned("DELETE", "/bucket/k?versionId=null")).status()).isEqualTo(400);
        assertThat(send(ifVersioned("DELETE", "/bucket/k").header("if-match", "other")).status()).isEqualTo(412);
        assertThat(send(ifVersioned("DELETE", "/bucket/k")).headers()).containsEntry("x-amz-delete-marker", "true");
        assertThat(send("GET", "/bucket/k?versionId=null", "").body()).isEqualTo("null one");
    }

    private static RawRequest ifVersioned(String method, String target) {
        return new RawRequest(method, target).header("x-spillway-if-versioned", "true");
    }

    private static final Pattern ENTRY = Pattern.compile("<(Version|DeleteMarker)><Key>(.*?)</Key>"
            + "<VersionId>(.*?)</VersionId><IsLatest>(.*?)</IsLatest>");

    private List<String> versions(String query) throws IOException {
        Matcher entries = ENTRY.matcher(send("GET", "/bucket?versions=" + query, "").body());
        return entries.results().map(
                entry -> entry.group(1) + " " + entry.group(2) + " " + entry.group(3) + " " + entry.group(4)).toList();
    }

    @Test
    void versionsAreListedPageByPage() throws IOException {
        set("Enabled");
        String one = put("one");
        String two = put("two");
        send("PUT", "/bucket/a%20b/c", "");
        String marker = send("DELETE", "/bucket/z", "").headers().get("x-amz-version-id");

        assertThat(versions("")).hasSize(4).endsWith("Version k " + two + " true", "Version k " + one + " false",
                "DeleteMarker z " + marker + " true");
        String first = send("GET", "/bucket?versions=&max-keys=2&encoding-type=url&delimiter=%2F", "").body();
        assertThat(first).contains("<IsTruncated>true</IsTruncated>", "<NextKeyMarker>k</NextKeyMarker>",
                "<NextVersionIdMarker>" + two + "</NextVersionIdMarker>",
                "<CommonPrefixes><Prefix>a%20b/</Prefix></CommonPrefixes>", "<StorageClass>STANDARD</StorageClass>");
        assertThat(versions("&key-marker=k&version-id-marker=" + two)).containsExactly("Version k " + one + " false",
                "DeleteMarker z " + marker + " true");
        assertThat(versions("&key-marker=k")).containsExactly("DeleteMarker z " + marker + " true");
        assertThat(versions("&prefix=k&max-keys=1")).containsExactly("Version k " + two + " true");
        assertThat(send("GET", "/bucket?versions=&version-id-marker=" + two, "").has("InvalidArgument")).isTrue();
        assertThat(send("GET", "/bucket?versions=&key-marker=k&version-id-marker=x", "").has("InvalidArgument"))
                .isTrue();
    }

    @Test
    void versionsAreCopiedTaggedAndDeletedByTheirIds() throws IOException {
        set("Enabled");
        String one = put("one");
        String two = put("two");

        RawConnection.Answer restored = send(new RawRequest("PUT", "/bucket/k").header("x-amz-copy-source",
                "/bucket/k?versionId=" + one));
        String three = restored.headers().get("x-amz-version-id");
        assertThat(restored.headers()).containsEntry("x-amz-copy-source-version-id", one);
        assertThat(send("GET", "/bucket/k", "").body()).isEqualTo("one");
        assertThat(send(new RawRequest("PUT", "/bucket/k").header("x-amz-copy-source", "/bucket/k"))
                .has("InvalidRequest")).isTrue();

        String tags = "<Tagging><TagSet><Tag><Key>a</Key><Value>b</Value></Tag></TagSet></Tagging>";
        assertThat(send("PUT", "/bucket/k?tagging=&versionId=" + two, tags).headers())
                .containsEntry("x-amz-version-id", two);
        assertThat(send("GET", "/bucket/k?tagging=&versionId=" + two, "").body()).contains("<Key>a</Key>");
        assertThat(send("GET", "/bucket/k?tagging=", "").body()).doesNotContain("<Key>a</Key>");

        String upload = send("POST", "/bucket/k?uploads=", "").body().replaceAll("(?s).*<UploadId>|</UploadId>.*", "");
        RawConnection.Answer part = send(new RawRequest("PUT", "/bucket/k?partNumber=1&uploadId=" + upload)
                .header("x-amz-copy-source", "/bucket/k?versionId=" + two));
        assertThat(part.headers()).containsEntry("x-amz-copy-source-version-id", two);
        String etag = part.body().replaceAll("(?s).*<ETag>|</ETag>.*", "");
        String four = send("POST", "/bucket/k?uploadId=" + upload, "<CompleteMultipartUpload><Part><PartNumber>1"
                + "</PartNumber><ETag>" + etag + "</ETag></Part></CompleteMultipartUpload>").headers()
                .get("x-amz-version-id");
        assertThat(send("GET", "/bucket/k", "").body()).isEqualTo("two");

        RawRequest attributes = new RawRequest("GET", "/bucket/k?attributes=&versionId=" + four);
        assertThat(send(attributes.header("x-amz-object-attributes", "ETag,ObjectParts, ObjectSize"))).satisfies(
                described -> assertThat(described.headers()).containsEntry("x-amz-version-id", four),
                described -> assertThat(described.body()).contains("-1</ETag>", "<PartsCount>1</PartsCount>",
                        "<Part><PartNumber>1</PartNumber><Size>3</Size></Part>", "<ObjectSize>3</ObjectSize>")
                        .doesNotContain("StorageClass"));
        assertThat(send("GET", "/bucket/k?attributes", "").body()).contains("InvalidRequest");
        assertThat(send(attributes.header("x-amz-object-attributes", "Owner")).has("InvalidArgument")).isTrue();

        String marker = send("DELETE", "/bucket/k", "").headers().get("x-amz-version-id");
        String answer = deleteAll(entry("k", two), entry("k", marker), entry("k", ABSENT), "<Object><Key>new</Key>"
                + "</Object>", entry("k", "x"));
        assertThat(answer).contains("<Deleted><Key>k</Key><VersionId>" + two + "</VersionId></Deleted>",
                "<Deleted><Key>k</Key><VersionId>" + marker + "</VersionId><DeleteMarker>true</DeleteMarker>"
                        + "<DeleteMarkerVersionId>" + marker + "</DeleteMarkerVersionId></Deleted>",
                "<Deleted><Key>k</Key><VersionId>" + ABSENT + "</VersionId></Deleted>",
                "<Deleted><Key>new</Key><DeleteMarker>true</DeleteMarker><DeleteMarkerVersionId>",
                "<Error><Key>k</Key><VersionId>x</VersionId><Code>InvalidArgument</Code>");
        assertThat(versions("&prefix=k")).containsExactly("Version k " + four + " true",
                "Version k " + three + " false", "Version k " + one + " false");
    }

    private static String entry(String key, String version) {
        return "<Object><Key>" + key + "</Key><VersionId>" + version + "</VersionId></Object>";
    }

    private String deleteAll(String... entries) throws IOException {
        String document = "<Delete>" + String.join("", entries) + "</Delete>";
        return send(new RawRequest("POST", "/bucket?delete=").header("x-amz-checksum-crc32", crc32(document))
                .body(document)).body();
    }

    private static String crc32(String text) {
        CRC32 sum = new CRC32();
        sum.update(text.getBytes(StandardCharsets.UTF_8));
        return Base64.getEncoder()
                .encodeToString(ByteBuffer.allocate(4).putInt((int) sum.getValue()).array());
    }
}
