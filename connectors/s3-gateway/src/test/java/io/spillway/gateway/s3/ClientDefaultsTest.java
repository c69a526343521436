package io.spillway.gateway.s3;

import java.io.IOException;
import java.io.OutputStream;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.net.Socket;
import java.time.Clock;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import io.spillway.cluster.api.object.ObjectStore;
import io.spillway.cluster.api.object.ObjectStoreException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;

/** What well-known clients send without being asked to. */
class ClientDefaultsTest {
    private final Semaphore signsOfLife = new Semaphore(0);
    private static final Pattern UPLOAD = Pattern.compile("<UploadId>([^<]+)<");
    private static final Pattern ETAG = Pattern.compile("<ETag>([^<]+)<");

    private GatewayFixture gateway;

    @BeforeEach
    void start() throws IOException {
        gateway = GatewayFixture.start();
        assertThat(send(new RawRequest("PUT", "/bucket")).status()).isEqualTo(200);
    }

    @AfterEach
    void stop() {
        gateway.close();
    }

    private RawConnection.Answer send(RawRequest request) throws IOException {
        return RawConnection.exchange(gateway, request);
    }

    private static String first(Pattern pattern, RawConnection.Answer answer) {
        Matcher found = pattern.matcher(answer.body());
        assertThat(found.find()).as(answer.body()).isTrue();
        return found.group(1);
    }

    /** pyarrow, and whoever else uses the AWS SDK for C++. */
    @Test
    void theVersionOfTheApiMayBeNamed() throws IOException {
        assertThat(send(new RawRequest("PUT", "/bucket/k").header("x-amz-api-version", "2006-03-01").body("x"))
                .status()).isEqualTo(200);
    }

    /** s3fs, and rclone before it purges. */
    @Test
    void aBucketSaysThatItHasNoVersions() throws IOException {
        RawConnection.Answer answer = send(new RawRequest("GET", "/bucket?versioning="));
        assertThat(answer.status()).isEqualTo(200);
        assertThat(answer.body()).contains("<VersioningConfiguration").doesNotContain("<Status>");
        assertThat(send(new RawRequest("GET", "/absent?versioning=")).status()).isEqualTo(404);
    }

    /** Terraform. */
    @Test
    void aBucketMayBeAskedForAsEveryBucketIs() throws IOException {
        assertThat(send(new RawRequest("PUT", "/owned").header("x-amz-object-ownership", "BucketOwnerEnforced")
                .header("x-amz-bucket-object-lock-enabled", "false")).status()).isEqualTo(200);
        RawConnection.Answer refused = send(
                new RawRequest("PUT", "/written").header("x-amz-acl", "public-read"));
        assertThat(refused.status()).isEqualTo(400);
        assertThat(refused.body()).contains("<Code>InvalidBucketAclWithObjectOwnership<");
    }

    @Test
    void aConditionOnAKeyThatIsNotThereIsNotFound() throws IOException {
        assertThat(send(new RawRequest("PUT", "/bucket/k").header("if-match", "\"0123\"").body("x")))
                .satisfies(answer -> assertThat(answer.status()).isEqualTo(404))
                .satisfies(answer -> assertThat(answer.has("NoSuchKey")).isTrue());
        send(new RawRequest("PUT", "/bucket/k").body("x"));
        assertThat(send(new RawRequest("PUT", "/bucket/k").header("if-match", "\"0123\"").body("x")).status())
                .isEqualTo(412);
    }

    /** aws s3 cp between buckets, boto3's copy, rclone, mc. */
    @Test
    void aLargeObjectIsCopiedInParts() throws IOException {
        byte[] body = new byte[6 << 20];
        body[5 << 20] = 'x';
        send(new RawRequest("PUT", "/bucket/from").body(body));
        String upload = first(UPLOAD, send(new RawRequest("POST", "/bucket/to?uploads=")
                .header("x-amz-metadata-directive", "REPLACE").header("x-amz-meta-colour", "green")));
        String one = first(ETAG, send(part(1, upload).header("x-amz-copy-source-range", "bytes=0-5242879")));
        String two = first(ETAG, send(part(2, upload).header("x-amz-copy-source-range", "bytes=5242880-6291455")
                .header("x-amz-copy-source-if-unmodified-since", "Sat, 01 Jan 2089 00:00:00 GMT")));
        assertThat(send(part(3, upload).header("x-amz-copy-source-range", "bytes=6291455-6291456")).has(
                "InvalidArgument")).isTrue();
        assertThat(send(part(3, upload).header("x-amz-copy-source-range", "bytes=0-")).has("InvalidArgument"))
                .isTrue();
        assertThat(send(part(3, upload).header("x-amz-copy-source-if-match", "\"0\"")).status()).isEqualTo(412);
        assertThat(send(new RawRequest("POST", "/bucket/to?uploadId=" + upload).body(
                "<CompleteMultipartUpload><Part><PartNumber>1</PartNumber><ETag>" + one + "</ETag></Part><Part>"
                        + "<PartNumber>2</PartNumber><ETag>" + two + "</ETag></Part></CompleteMultipartUpload>"))
                .status()).isEqualTo(200);
        assertThat(send(new RawRequest("GET", "/bucket/to").header("range", "bytes=5242879-5242881"))).satisfies(
                answer -> assertThat(answer.body()).isEqualTo("\0x\0"),
                answer -> assertThat(answer.headers()).containsEntry("x-amz-meta-colour", "green")
                        .containsEntry("content-range", "bytes 5242879-5242881/6291456"));
    }

    /** boto3's object_versions.delete(), and what else empties a bucket whatever it holds. */
    @Test
    void objectsAreTheirOnlyVersions() throws IOException {
        for (String key : new String[]{"a", "b", "c/d", "c/e"}) {
            send(new RawRequest("PUT", "/bucket/" + key).body("body"));
        }
        assertThat(send(new RawRequest("GET", "/bucket?versions=&delimiter=%2F&max-keys=1&key-marker=a")).body())
                .contains("<Version><Key>b</Key>", "<VersionId>null</VersionId><IsLatest>true</IsLatest>",
                        "<NextKeyMarker>b</NextKeyMarker><NextVersionIdMarker>null</NextVersionIdMarker>")
                .doesNotContain("<Key>a</Key>");
        assertThat(send(new RawRequest("GET", "/bucket?versions=&delimiter=%2F")).body())
                .contains("<CommonPrefixes><Prefix>c/</Prefix></CommonPrefixes>", "<IsTruncated>false<");
        assertThat(send(new RawRequest("GET", "/bucket/a?versionId=null")).body()).isEqualTo("body");
        assertThat(send(new RawRequest("GET", "/bucket/a?versionId=1")).status()).isEqualTo(400);
        assertThat(send(new RawRequest("DELETE", "/bucket/a?versionId=null")).status()).isEqualTo(204);
        assertThat(send(new RawRequest("GET", "/bucket/a")).status()).isEqualTo(404);
    }

    /** The AWS CLI in its second version, before it copies a large object. */
    @Test
    void anObjectSaysThatItHasNoTags() throws IOException {
        send(new RawRequest("PUT", "/bucket/k").body("body"));
        assertThat(send(new RawRequest("GET", "/bucket/k?tagging=")).body()).contains("<TagSet></TagSet>");
        assertThat(send(new RawRequest("GET", "/bucket/absent?tagging=")).has("NoSuchKey")).isTrue();
    }

    /** The AWS SDK for JavaScript presigns a PUT with the checksum of the body that it does not have yet. */
    @Test
    void anAddressWithTheChecksumOfNothingTakesABody() throws IOException {
        RawRequest request = new RawRequest("PUT", "/bucket/k?x-amz-checksum-crc32=AAAAAA%3D%3D&x-amz-meta-a=b"
                + "&x-amz-sdk-checksum-algorithm=CRC32").body("body");
        try (RawConnection connection = new RawConnection(gateway)) {
            assertThat(connection.send(request.presigned()).answer().status()).isEqualTo(200);
        }
        assertThat(send(new RawRequest("GET", "/bucket/k"))).satisfies(
                answer -> assertThat(answer.body()).isEqualTo("body"),
                answer -> assertThat(answer.headers()).containsEntry("x-amz-meta-a", "b"));
        try (RawConnection connection = new RawConnection(gateway)) {
            RawRequest wrong = new RawRequest("PUT", "/bucket/k?x-amz-checksum-crc32=BBBBBB%3D%3D").body("body");
            assertThat(connection.send(wrong.presigned()).answer().has("BadDigest")).isTrue();
        }
    }

    /** pyarrow gives up after three seconds without a byte, boto3 after sixty. */
    @Test
    @Tag("slow")
    void aLongCopyGivesSignsOfLife() throws IOException {
        ObjectStore store = GatewayFixture.store();
        ObjectStore slow = (ObjectStore) Proxy.newProxyInstance(getClass().getClassLoader(),
                new Class<?>[]{ObjectStore.class}, (_, method, arguments) -> {
                    try {
                        if (method.getName().equals("copy")) {
                            signsOfLife.acquire();
                        }
                        return method.invoke(store, arguments);
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                });
        try (GatewayFixture patient = GatewayFixture.start(slow, c -> c, Clock.systemUTC());
                Socket socket = new Socket()) {
            for (RawRequest request : new RawRequest[]{new RawRequest("PUT", "/bucket"),
                    new RawRequest("PUT", "/bucket/k").body("body")}) {
                assertThat(RawConnection.exchange(patient, request).status()).isEqualTo(200);
            }
            socket.connect(patient.address());
            socket.setSoTimeout(120_000);
            OutputStream out = socket.getOutputStream();
            // The second one fails when its answer has begun.
            out.write(new RawRequest("PUT", "/bucket/copy").header("x-amz-copy-source", "bucket/k").bytes());
            out.write(new RawRequest("PUT", "/bucket/copy").header("x-amz-copy-source", "bucket/k")
                    .header("if-none-match", "*").unsignedHeader("connection", "close").bytes());
            String answers = readSlowCopies(socket);
            assertThat(answers).containsSubsequence("HTTP/1.1 200 OK", "chunked", "<?xml", "\r\n1\r\n \r\n",
                    "<CopyObjectResult", "\r\n0\r\n\r\n", "HTTP/1.1 200 OK", "<?xml", "<Error><Code>PreconditionFailed",
                    "\r\n0\r\n\r\n");
        }
    }

    /** Under the status 200, Java's SDK would not try again for ServiceUnavailable. */
    @Test
    @Tag("slow")
    void anOutageDuringALongCopyIsAnErrorThatClientsTryAgain() throws IOException {
        ObjectStore store = GatewayFixture.store();
        ObjectStore cutOff = (ObjectStore) Proxy.newProxyInstance(getClass().getClassLoader(),
                new Class<?>[]{ObjectStore.class}, (_, method, arguments) -> {
                    if (method.getName().equals("copy")) {
                        signsOfLife.acquire();
                        throw new ObjectStoreException.Unavailable("no node leads", Duration.ofSeconds(1));
                    }
                    return method.invoke(store, arguments);
                });
        try (GatewayFixture gateway = GatewayFixture.start(cutOff, c -> c, Clock.systemUTC());
                Socket socket = new Socket()) {
            assertThat(RawConnection.exchange(gateway, new RawRequest("PUT", "/bucket")).status()).isEqualTo(200);
            assertThat(RawConnection.exchange(gateway, new RawRequest("PUT", "/bucket/k").body("body")).status())
                    .isEqualTo(200);
            socket.connect(gateway.address());
            socket.setSoTimeout(120_000);
            socket.getOutputStream().write(new RawRequest("PUT", "/bucket/copy").header("x-amz-copy-source", "bucket/k")
                    .unsignedHeader("connection", "close").bytes());
            assertThat(readSlowCopies(socket)).containsSubsequence("HTTP/1.1 200 OK", "<Error><Code>InternalError",
                    "no node leads");
        }
    }

    /** Lets each copy end once its response has sent a space. */
    private String readSlowCopies(Socket socket) throws IOException {
        StringBuilder read = new StringBuilder();
        int released = -1;
        for (int next = socket.getInputStream().read(); next >= 0; next = socket.getInputStream().read()) {
            int response = read.append((char) next).lastIndexOf("HTTP/1.1 ");
            if (response > released && read.indexOf("\r\n1\r\n \r\n", response) >= 0) {
                released = response;
                signsOfLife.release();
            }
        }
        return read.toString();
    }

    private static RawRequest part(int number, String upload) {
        return new RawRequest("PUT", "/bucket/to?partNumber=" + number + "&uploadId=" + upload)
                .header("x-amz-copy-source", "bucket/from");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            PUT | /bucket/k                           | x-amz-acl                        | bucket-owner-full-control
            PUT | /bucket/k                           | x-amz-acl                        | bucket-owner-read
            PUT | /bucket/k                           | x-amz-request-payer              | requester
            PUT | /bucket/k                           | x-amz-expected-bucket-owner      | default
            PUT | /bucket/k?x-job=nightly             | x-amz-metadata-directive         | REPLACE
            PUT | /more                               | x-amz-object-ownership           | BucketOwnerPreferred
            GET | /bucket?list-type=2&metadata=true   | x-amz-optional-object-attributes | RestoreStatus
            GET | /bucket?versions=                   | x-amz-optional-object-attributes | RestoreStatus
            GET | /?bucket-region=us-east-1           | x-amz-checksum-mode              | ENABLED
            """)
    void harmlessOptionsAreAnswered(String method, String target, String header, String value) throws IOException {
        RawConnection.Answer answer = send(new RawRequest(method, target).header(header, value).body(""));

        assertThat(answer.status()).as(answer.body()).isEqualTo(200);
    }

    @Test
    void optionsThatNarrowARequestAreHonoured() throws IOException {
        assertThat(send(new RawRequest("PUT", "/bucket/k").header("x-amz-expected-bucket-owner", "other").body("x"))
                .has("AccessDenied")).isTrue();
        assertThat(send(new RawRequest("GET", "/bucket/k")).status()).isEqualTo(404);
        assertThat(send(new RawRequest("GET", "/?bucket-region=eu-west-1")).body()).doesNotContain("<Bucket>");
    }

    /** mc, before it changes a rule. */
    @Test
    void lifecycleRulesMayBeAskedForWithTheirTime() throws IOException {
        assertThat(send(new RawRequest("GET", "/bucket?lifecycle=&withUpdatedAt=true"))
                .has("NoSuchLifecycleConfiguration")).isTrue();
    }

    /** The AWS provider of OpenTofu. */
    @Test
    void aBucketIsCreatedWithItsTags() throws IOException {
        assertThat(send(new RawRequest("PUT", "/tagged").body("<CreateBucketConfiguration><Tags><Tag><Key>team</Key>"
                + "<Value>film</Value></Tag></Tags></CreateBucketConfiguration>")).status()).isEqualTo(200);

        assertThat(send(new RawRequest("GET", "/tagged?tagging=")).body()).contains("<Key>team</Key><Value>film<");
    }

    @Test
    void aClassThatCannotBeHonouredIsRefusedBeforeAnythingIsWritten() throws IOException {
        assertThat(send(new RawRequest("PUT", "/bucket/k").header("x-amz-storage-class", "DEEP_ARCHIVE").body("x"))
                .has("InvalidStorageClass")).isTrue();
        assertThat(
                send(new RawRequest("POST", "/bucket/k?uploads=").header("x-amz-storage-class", "ONEZONE_IA")).body())
                .contains("AccessDenied", "spillway target accounts near --add default");
        assertThat(send(new RawRequest("GET", "/bucket/k")).status()).isEqualTo(404);
    }
}
