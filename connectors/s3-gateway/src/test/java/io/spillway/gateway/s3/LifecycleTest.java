package io.spillway.gateway.s3;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.Base64;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;

/** Lifecycle configurations as S3 takes, refuses and answers them. */
class LifecycleTest {
    private static final String TARGET = "/bucket?lifecycle=";
    private static final String SMALL = "x-amz-transition-default-minimum-object-size";
    private static final String EXPIRES = "<Expiration><Days>1</Days></Expiration>";
    private static final String ALL = "<Filter/>";
    private static final String TAG = "<Tag><Key>k</Key><Value>v</Value></Tag>";
    private GatewayFixture gateway;

    @BeforeEach
    void start() throws IOException {
        gateway = GatewayFixture.start();
        RawConnection.exchange(gateway, new RawRequest("PUT", "/bucket"));
    }

    @AfterEach
    void stop() {
        gateway.close();
    }

    private static String rule(String id, String... parts) {
        return "<Rule><ID>" + id + "</ID>" + parts[0] + "<Status>Enabled</Status>"
                + String.join("", Arrays.asList(parts).subList(1, parts.length)) + "</Rule>";
    }

    private static String document(String... rules) {
        return "<LifecycleConfiguration xmlns=\"http://s3.amazonaws.com/doc/2006-03-01/\">" + String.join("", rules)
                + "</LifecycleConfiguration>";
    }

    private RawConnection.Answer put(String document) throws IOException {
        return RawConnection.exchange(gateway, request(document));
    }

    private static RawRequest request(String document) {
        try {
            return new RawRequest("PUT", TARGET).header("content-md5", Base64.getEncoder().encodeToString(
                    MessageDigest.getInstance("MD5").digest(document.getBytes(StandardCharsets.UTF_8)))).body(document);
        } catch (NoSuchAlgorithmException e) {
            throw new AssertionError(e);
        }
    }

    private RawConnection.Answer get() throws IOException {
        return RawConnection.exchange(gateway, new RawRequest("GET", TARGET));
    }

    private void assertRefused(String document, String code, String message) throws IOException {
        RawConnection.Answer answer = put(document);
        assertThat(answer.status()).as(document).isEqualTo(400);
        assertThat(answer.body()).contains("<Code>" + code + "</Code>").contains(message);
    }

    @Test
    void aConfigurationComesBackAsItWasPut() throws IOException {
        String all = document(
                rule("one", "<Filter><And><Prefix>logs/</Prefix><Tag><Key>a</Key><Value>b&amp;c</Value></Tag>" + TAG
                        + "<ObjectSizeGreaterThan>0</ObjectSizeGreaterThan>"
                        + "<ObjectSizeLessThan>100</ObjectSizeLessThan></And></Filter>",
                        "<Expiration><Days>400</Days></Expiration>",
                        "<Transition><Days>0</Days><StorageClass>STANDARD_IA</StorageClass></Transition>",
                        "<Transition><Days>90</Days><StorageClass>GLACIER</StorageClass></Transition>",
                        "<NoncurrentVersionExpiration><NoncurrentDays>60</NoncurrentDays>"
                                + "<NewerNoncurrentVersions>3</NewerNoncurrentVersions></NoncurrentVersionExpiration>",
                        "<NoncurrentVersionTransition><NoncurrentDays>30</NoncurrentDays>"
                                + "<StorageClass>GLACIER</StorageClass></NoncurrentVersionTransition>"),
                rule("two", ALL, "<Expiration><Date>2020-01-01T00:00:00.000Z</Date></Expiration>",
                        "<Transition><Date>2019-12-31T00:00:00.000Z</Date>"
                                + "<StorageClass>GLACIER</StorageClass></Transition>"),
                rule("three", "<Filter><Prefix></Prefix></Filter>",
                        "<Expiration><ExpiredObjectDeleteMarker>true</ExpiredObjectDeleteMarker></Expiration>",
                        "<AbortIncompleteMultipartUpload><DaysAfterInitiation>7</DaysAfterInitiation>"
                                + "</AbortIncompleteMultipartUpload>"),
                rule("four", "<Filter>" + TAG + "</Filter>", EXPIRES).replace("Enabled", "Disabled"));

        RawConnection.Answer answer = put(all);

        assertThat(answer.status()).as(answer.body()).isEqualTo(200);
        assertThat(answer.headers()).containsEntry(SMALL, "all_storage_classes_128K");
        assertThat(get().body())
                .isEqualTo("<?xml version=\"1.0\" encoding=\"UTF-8\"?>" + all.replace(ALL, "<Filter></Filter>"));
        assertThat(get().headers()).containsEntry(SMALL, "all_storage_classes_128K");
    }

    @Test
    void aRuleOfTheOldFormKeepsItsPrefixAndGetsAnId() throws IOException {
        assertThat(put(document("<Rule><Status>Enabled</Status><Prefix>a/</Prefix>" + EXPIRES + "</Rule>")).status())
                .isEqualTo(200);

        String first = get().body();
        assertThat(first).matches(".*<Rule><ID>[A-Za-z0-9+/=]{48}</ID><Prefix>a/</Prefix><Status>Enabled</Status>"
                + EXPIRES + "</Rule>.*");
        assertThat(get().body()).as("the id stays").isEqualTo(first);
    }

    @Test
    void aBucketWithoutAConfigurationSaysSo() throws IOException {
        assertThat(get().status()).isEqualTo(404);
        assertThat(get().has("NoSuchLifecycleConfiguration")).isTrue();
        put(document(rule("a", ALL, EXPIRES)));
        assertThat(get().status()).isEqualTo(200);
        for (int i = 0; i < 2; i++) {
            assertThat(RawConnection.exchange(gateway, new RawRequest("DELETE", TARGET)).status()).isEqualTo(204);
            assertThat(get().has("NoSuchLifecycleConfiguration")).isTrue();
        }
        assertThat(RawConnection.exchange(gateway, new RawRequest("GET", "/absent?lifecycle=")).has("NoSuchBucket"))
                .isTrue();
    }

    @Test
    void theHeaderForSmallObjectsIsKept() throws IOException {
        String document = document(rule("a", ALL, EXPIRES));
        RawConnection.Answer answer = RawConnection.exchange(gateway,
                request(document).header(SMALL, "varies_by_storage_class"));

        assertThat(answer.headers()).containsEntry(SMALL, "varies_by_storage_class");
        assertThat(get().headers()).containsEntry(SMALL, "varies_by_storage_class");
        assertThat(RawConnection.exchange(gateway, request(document).header(SMALL, "64K")).body())
                .contains("InvalidRequest", "Invalid TransitionDefaultMinimumObjectSize found: 64K");
    }

    private RawConnection.Answer send(String method, String target, String... headers) throws IOException {
        RawRequest request = new RawRequest(method, target).header("content-length", "0");
        for (int i = 0; i < headers.length; i += 2) {
            request = request.header(headers[i], headers[i + 1]);
        }
        return RawConnection.exchange(gateway, request);
    }

    @Test
    void answersAboutAnObjectSayWhenItExpires() throws IOException {
        RawConnection.Answer set = put(document(rule("old \u00e9,\"logs\"", "<Filter><Prefix>logs/</Prefix></Filter>",
                EXPIRES)));
        assertThat(set.status()).as(set.body()).isEqualTo(200);
        String value = "expiry-date=\"[A-Z][a-z]{2}, \\d\\d [A-Z][a-z]{2} \\d{4} 00:00:00 GMT\","
                + " rule-id=\"old%20%C3%A9%2C%22logs%22\"";

        assertThat(send("PUT", "/bucket/logs/a").headers().get("x-amz-expiration")).matches(value);
        assertThat(send("GET", "/bucket/logs/a").headers().get("x-amz-expiration")).matches(value);
        assertThat(send("HEAD", "/bucket/logs/a").headers().get("x-amz-expiration")).matches(value);
        assertThat(
                send("PUT", "/bucket/logs/b", "x-amz-copy-source", "/bucket/logs/a").headers().get("x-amz-expiration"))
                .matches(value);
        assertThat(send("PUT", "/bucket/a", "x-amz-copy-source", "/bucket/logs/a").headers())
                .doesNotContainKey("x-amz-expiration");
        assertThat(send("GET", "/bucket/a").headers()).doesNotContainKey("x-amz-expiration");
    }

    @Test
    void answersAboutAnUploadSayWhenItIsAborted() throws IOException {
        put(document(rule("left over", "<Filter><Prefix>big/</Prefix></Filter>", "<AbortIncompleteMultipartUpload>"
                + "<DaysAfterInitiation>7</DaysAfterInitiation></AbortIncompleteMultipartUpload>")));

        RawConnection.Answer begun = send("POST", "/bucket/big/a?uploads=");
        assertThat(begun.headers()).containsEntry("x-amz-abort-rule-id", "left over");
        assertThat(begun.headers().get("x-amz-abort-date")).endsWith(" 00:00:00 GMT");
        String id = begun.body().replaceAll(".*<UploadId>(.*)</UploadId>.*", "$1");
        assertThat(send("GET", "/bucket/big/a?uploadId=" + id).headers())
                .containsEntry("x-amz-abort-date", begun.headers().get("x-amz-abort-date"))
                .containsEntry("x-amz-abort-rule-id", "left over");
        assertThat(send("POST", "/bucket/a?uploads=").headers()).doesNotContainKey("x-amz-abort-date");
    }

    @Test
    void aBodyNeedsAChecksumThatFits() throws IOException {
        String document = document(rule("a", ALL, EXPIRES));
        assertThat(RawConnection.exchange(gateway, new RawRequest("PUT", TARGET).body(document)).body())
                .contains("InvalidRequest", "Content-MD5");
        assertThat(RawConnection.exchange(gateway, request(document).body(document + " ")).has("BadDigest")).isTrue();
        assertThat(get().status()).isEqualTo(404);
    }

    @Test
    void aStorageClassWithoutATargetIsRefusedWithTheRemedy() throws IOException {
        assertRefused(document(rule("a", ALL, "<Transition><Days>1</Days><StorageClass>DEEP_ARCHIVE</StorageClass>"
                + "</Transition>")), "InvalidArgument", "s3.storage-classes.DEEP_ARCHIVE");
    }

    @Test
    void aTargetThatTheAccountMayNotUseIsRefusedWithTheRemedy() throws IOException {
        RawConnection.Answer refused = put(document(rule("a", ALL,
                "<Transition><Days>30</Days><StorageClass>ONEZONE_IA</StorageClass></Transition>")));
        assertThat(refused.status()).isEqualTo(403);
        assertThat(refused.body()).contains("<Code>AccessDenied</Code>",
                "spillway target accounts near --add " + GatewayFixture.KEY.account());
        assertThat(get().status()).as("nothing is kept of it").isEqualTo(404);
    }

    @Test
    void thereAreUpToAThousandRulesWithIdsOfTheirOwn() throws IOException {
        String[] most = IntStream.range(0, 1000).mapToObj(number -> rule("r" + number, ALL, EXPIRES))
                .toArray(String[]::new);
        assertThat(put(document(most)).status()).isEqualTo(200);
        assertRefused(document(String.join("", most), rule("more", ALL, EXPIRES)), "InvalidRequest", "1000");
        assertRefused(document(), "InvalidRequest", "At least one lifecycle rule must be specified");
        assertRefused(document(rule("same", ALL, EXPIRES), rule("same", ALL, EXPIRES)), "InvalidArgument",
                "Rule ID must be unique. Found same ID for more than one rule");
        assertThat(put(document(rule("é".repeat(255), ALL, EXPIRES))).status()).isEqualTo(200);
        assertRefused(document(rule("x".repeat(256), ALL, EXPIRES)), "InvalidArgument",
                "ID length should not exceed allowed limit of 255");
    }

    @Test
    void filtersAreRefusedAsInS3() throws IOException {
        assertRefused(document(rule("a", "", EXPIRES)), "MalformedXML", "needs a Filter");
        assertRefused(document(rule("a", "<Filter/><Prefix/>", EXPIRES)), "MalformedXML", "no Prefix beside it");
        assertRefused(document(rule("a", "<Filter><Prefix/>" + TAG + "</Filter>", EXPIRES)), "MalformedXML", "And");
        assertRefused(document(rule("a", "<Filter><And><Prefix/></And></Filter>", EXPIRES)), "MalformedXML", "And");
        assertRefused(document(rule("a", "<Filter><And>" + TAG + TAG + "</And></Filter>", EXPIRES)), "InvalidRequest",
                "Duplicate Tag Keys are not allowed.");
        assertRefused(document(rule("a", "<Filter><Prefix>" + "é".repeat(513) + "</Prefix></Filter>", EXPIRES)),
                "InvalidRequest", "The maximum size of a prefix is 1024");
        assertRefused(document(rule("a", "<Filter><ObjectSizeLessThan>0</ObjectSizeLessThan></Filter>", EXPIRES)),
                "InvalidRequest", "'ObjectSizeLessThan' should be between 1 and 1099511627776000.");
        assertRefused(document(rule("a", "<Filter><And><ObjectSizeLessThan>5</ObjectSizeLessThan>"
                + "<ObjectSizeGreaterThan>5</ObjectSizeGreaterThan></And></Filter>", EXPIRES)), "InvalidRequest",
                "'ObjectSizeLessThan' has to be a value greater than 'ObjectSizeGreaterThan'.");
        assertRefused(document(rule("a", "<Prefix/>", EXPIRES), rule("b", ALL, EXPIRES)), "InvalidRequest",
                "Filter element can only be used in Lifecycle V2.");
        assertRefused(document(rule("a", ALL, EXPIRES), rule("b", "<Prefix/>", EXPIRES)), "InvalidRequest",
                "Base level prefix cannot be used in Lifecycle V2");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"',
            textBlock = """
                    "" | InvalidRequest | At least one action needs to be specified in a rule
                    <Expiration/> | MalformedXML | Expiration
                    <Expiration><Days>0</Days></Expiration> | InvalidArgument | 'Days' for Expiration action must be a positive integer
                    <Expiration><Days>x</Days></Expiration> | MalformedXML | whole number
                    <Expiration><Days>1</Days><ExpiredObjectDeleteMarker>true</ExpiredObjectDeleteMarker></Expiration> | MalformedXML | one of
                    <Expiration><Date>2026-01-01T01:00:00Z</Date></Expiration> | InvalidArgument | 'Date' must be at midnight GMT
                    <Expiration><Date>Fri, 01 Jan 2016 00:00:00 GMT</Date></Expiration> | MalformedXML | 2027-01-31T00:00:00Z
                    <Transition><Days>1</Days></Transition> | MalformedXML | StorageClass
                    <Transition><Days>1</Days><StorageClass>STANDARD</StorageClass></Transition> | MalformedXML | STANDARD_IA
                    <Transition><Days>-1</Days><StorageClass>GLACIER</StorageClass></Transition> | InvalidArgument | nonnegative
                    <Transition><StorageClass>GLACIER</StorageClass></Transition> | MalformedXML | needs Days or a Date
                    <Transition><Days>1</Days><StorageClass>GLACIER</StorageClass></Transition><Transition><Days>2</Days><StorageClass>GLACIER</StorageClass></Transition> | InvalidArgument | 'StorageClass' must be different for 'Transition' actions in same 'Rule'
                    <Transition><Days>5</Days><StorageClass>GLACIER</StorageClass></Transition><Expiration><Days>5</Days></Expiration> | InvalidArgument | must be greater than 'Days' in the Transition action
                    <Transition><Days>5</Days><StorageClass>GLACIER</StorageClass></Transition><Expiration><Date>2026-01-01</Date></Expiration> | InvalidRequest | Found mixed 'Date' and 'Days' based Expiration and Transition actions in lifecycle rule
                    <NoncurrentVersionExpiration/> | MalformedXML | NoncurrentDays
                    <NoncurrentVersionExpiration><NoncurrentDays>0</NoncurrentDays></NoncurrentVersionExpiration> | InvalidArgument | 'NoncurrentDays' for NoncurrentVersionExpiration action must be a positive integer
                    <AbortIncompleteMultipartUpload><DaysAfterInitiation>0</DaysAfterInitiation></AbortIncompleteMultipartUpload> | InvalidArgument | 'DaysAfterInitiation' for AbortIncompleteMultipartUpload action must be a positive integer
                    <Expire/> | MalformedXML | unknown element Expire
                    """)
    void actionsAreRefusedAsInS3(String actions, String code, String message) throws IOException {
        assertRefused(document(rule("a", ALL, actions)), code, message);
    }

    @Test
    void uploadsAndMarkersHaveNeitherTagsNorSizes() throws IOException {
        String abort = "<AbortIncompleteMultipartUpload><DaysAfterInitiation>1</DaysAfterInitiation>"
                + "</AbortIncompleteMultipartUpload>";
        String marker = "<Expiration><ExpiredObjectDeleteMarker>true</ExpiredObjectDeleteMarker></Expiration>";
        String size = "<Filter><ObjectSizeGreaterThan>5</ObjectSizeGreaterThan></Filter>";
        assertRefused(document(rule("a", "<Filter>" + TAG + "</Filter>", abort)), "InvalidRequest",
                "AbortIncompleteMultipartUpload cannot be specified with Tags.");
        assertRefused(document(rule("a", size, abort)), "InvalidRequest",
                "AbortIncompleteMultipartUpload cannot be specified with Object Size.");
        assertRefused(document(rule("a", "<Filter>" + TAG + "</Filter>", marker)), "InvalidRequest",
                "ExpiredObjectDeleteMarker cannot be specified with Tags.");
        assertRefused(document(rule("a", size, marker)), "InvalidRequest",
                "ExpiredObjectDeleteMarker cannot be specified with Object Size.");
    }

    @Test
    void aDocumentOfAnotherShapeIsMalformed() throws IOException {
        for (String document : new String[]{"", "no xml", "<Lifecycle/>", document("text"), document("<Rules/>"),
                "<!DOCTYPE x [<!ENTITY e SYSTEM 'file:///etc/hostname'>]>" + document(rule("&e;", ALL, EXPIRES)),
                document(rule("a", ALL, EXPIRES).replace("Enabled", "enabled")),
                document(rule("a", ALL, EXPIRES, EXPIRES)), document("<Rule>".repeat(20) + "</Rule>".repeat(20)),
                document(IntStream.range(0, 5000).mapToObj(_ -> "<Rule>").collect(Collectors.joining()))}) {
            assertRefused(document, "MalformedXML", "The XML you provided was not well-formed or did not validate");
        }
    }
}
