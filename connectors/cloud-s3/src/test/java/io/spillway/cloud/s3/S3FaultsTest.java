package io.spillway.cloud.s3;

import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;

import io.spillway.cloud.api.CloudException;
import io.spillway.cloud.api.CloudKey;
import io.spillway.cloud.api.CloudReader.CloudContent;
import io.spillway.cloud.api.CloudReader.ReadRange;
import io.spillway.cloud.api.CloudRef;
import io.spillway.cloud.api.CloudRef.ExactRef;
import io.spillway.cloud.api.CloudRemover.Removal;
import io.spillway.cloud.api.CloudSource;
import io.spillway.cloud.api.CloudSource.BytesSource;
import io.spillway.cloud.api.CloudStore;
import io.spillway.cloud.api.CloudStore.PutCondition;
import io.spillway.cloud.api.Generation;
import io.spillway.cloud.api.Listing.ListCursor;
import io.spillway.cloud.api.UploadJournal.InMemoryUploadJournal;
import io.spillway.cloud.api.contract.ContractTarget;
import io.spillway.cloud.api.contract.PatternSource;
import io.spillway.cloud.api.probe.ProbeReport;
import io.spillway.cloud.api.probe.ProbeStep;
import io.spillway.cloud.api.probe.TargetProbe;
import io.spillway.cloud.s3.S3CloudStore.S3Credentials;
import io.spillway.cloud.s3.ScriptedServer.Answer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

final class S3FaultsTest {
    private static final String SECRET = "wJalrXUtnFEMI-secret-of-the-test";
    private static final CloudKey KEY = new CloudKey("a/key");
    private static final BytesSource SOURCE = new BytesSource(new byte[10]);

    /** A call to the store, to be looked at for its error. */
    private interface Call {
        void make(CloudStore store) throws Exception;
    }

    private static final Call PUT = store -> store.put(KEY, SOURCE, PutCondition.IF_ABSENT,
            new InMemoryUploadJournal());
    private static final Call STAT = store -> store.stat(CloudRef.newest(KEY));
    private static final Call OPEN = store -> store.open(CloudRef.newest(KEY), ReadRange.WHOLE).close();

    private static CloudStore store(URI endpoint, int attempts) {
        // No test here is about a timeout.
        Duration timeout = Duration.ofMinutes(2);
        S3Settings.Limits limits = new S3Settings.Limits(timeout, timeout, timeout, timeout, attempts, 4);
        S3Settings settings = new S3Settings("STANDARD", S3Settings.ConditionalWrites.SUPPORTED,
                new S3Settings.Parts(5L << 20, 5L << 20), limits);
        return new S3CloudStore(new S3Target("bucket", "eu-central-1", Optional.of(endpoint), "p/"), settings,
                () -> new S3Credentials("AKIDTEST", SECRET, Optional.empty()));
    }

    /** The error of a call; nothing in it or its causes may show the secret. */
    private static Throwable error(Call call, int attempts, Answer... answers) throws IOException {
        try (ScriptedServer server = new ScriptedServer(answers);
                CloudStore store = store(server.endpoint(), attempts)) {
            Throwable thrown = catchThrowable(() -> call.make(store));
            StringWriter text = new StringWriter();
            thrown.printStackTrace(new PrintWriter(text));
            assertThat(text.toString()).doesNotContain(SECRET);
            return thrown;
        }
    }

    /** An open one holds a buffer and a file of the node that sends it. */
    @Test
    void everyStreamOfASourceIsClosedHoweverOftenItIsSent() throws IOException {
        AtomicInteger opened = new AtomicInteger();
        AtomicInteger open = new AtomicInteger();
        CloudSource counted = new CloudSource() {
            @Override
            public long length() {
                return SOURCE.length();
            }

            @Override
            public String crc32c() {
                return SOURCE.crc32c();
            }

            @Override
            public InputStream open(long offset) throws IOException {
                opened.incrementAndGet();
                open.incrementAndGet();
                return new FilterInputStream(SOURCE.open(offset)) {
                    private final AtomicBoolean closed = new AtomicBoolean();

                    @Override
                    public void close() throws IOException {
                        if (!closed.getAndSet(true)) {
                            open.decrementAndGet();
                        }
                        super.close();
                    }
                };
            }
        };

        Throwable thrown = error(
                store -> store.put(KEY, counted, PutCondition.IF_ABSENT, new InMemoryUploadJournal()), 3,
                Answer.error(503, "SlowDown"), Answer.none(), Answer.error(503, "SlowDown"));

        assertThat(thrown).isInstanceOf(CloudException.class);
        assertThat(opened).hasValueGreaterThanOrEqualTo(3);
        assertThat(open).hasValue(0);
    }

    @ParameterizedTest
    @CsvSource({"403,AccessDenied,AccessDenied", "403,SignatureDoesNotMatch,AccessDenied",
            "403,InvalidObjectState,Archived", "400,ExpiredToken,AccessDenied", "400,BadDigest,Corrupt",
            "400,EntityTooLarge,Refused", "404,NoSuchBucket,Refused", "412,PreconditionFailed,PreconditionFailed",
            "409,ConditionalRequestConflict,Unavailable", "503,SlowDown,Unavailable", "429,TooMany,Unavailable",
            "500,InternalError,OutcomeUnknown", "502,BadGateway,OutcomeUnknown", "400,RequestTimeout,Unavailable"})
    void anAnswerToAPutIsClassified(int status, String code, String expected) throws IOException {
        assertThat(error(PUT, 1, Answer.error(status, code)).getClass().getSimpleName()).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({"403,AccessDenied,AccessDenied", "403,InvalidObjectState,Archived", "404,NoSuchKey,NotFound",
            "404,NoSuchVersion,NotFound", "404,NoSuchBucket,Refused", "416,InvalidRange,Corrupt",
            "412,PreconditionFailed,PreconditionFailed", "500,InternalError,Unavailable",
            "503,ServiceUnavailable,Unavailable"})
    void anAnswerToAReadIsClassified(int status, String code, String expected) throws IOException {
        assertThat(error(OPEN, 1, Answer.error(status, code)).getClass().getSimpleName()).isEqualTo(expected);
    }

    @Test
    void theServicesOwnWaitIsPassedOn() throws IOException {
        Throwable thrown = error(OPEN, 1, Answer.error(503, "SlowDown").with("Retry-After", "17"));
        assertThat(thrown).isInstanceOfSatisfying(CloudException.Unavailable.class,
                e -> assertThat(e.retryAfter()).isEqualTo(Duration.ofSeconds(17)));
    }

    @Test
    void aPutWithoutAnAnswerIsUnknownAndAReadUnavailable() throws IOException {
        assertThat(error(PUT, 1, Answer.none())).isInstanceOf(CloudException.OutcomeUnknown.class);
        assertThat(error(OPEN, 1, Answer.none())).isInstanceOf(CloudException.Unavailable.class);
        assertThat(error(STAT, 1, Answer.none())).isInstanceOf(CloudException.Unavailable.class);
    }

    @Test
    void aConditionThatFailsOnlyAtTheSecondTryIsUnknown() throws IOException {
        assertThat(error(PUT, 2, Answer.error(500, "InternalError"), Answer.error(412, "PreconditionFailed")))
                .isInstanceOf(CloudException.OutcomeUnknown.class);
        assertThat(error(PUT, 2, Answer.none(), Answer.error(503, "SlowDown")))
                .isInstanceOf(CloudException.OutcomeUnknown.class);
    }

    @Test
    void theSdkTriesAsOftenAsTheLimitSays() throws Exception {
        try (ScriptedServer server = new ScriptedServer(Answer.error(503, "SlowDown"));
                CloudStore store = store(server.endpoint(), 3)) {
            assertThat(catchThrowable(() -> OPEN.make(store))).isInstanceOf(CloudException.Unavailable.class);
            assertThat(server.requests()).hasSize(3);
        }
    }

    @Test
    void whereNobodyListensNothingWasChanged() throws Exception {
        // Nobody listens at the port of a connected client, and no other test's server can get it meanwhile.
        try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                Socket client = new Socket(server.getInetAddress(), server.getLocalPort());
                CloudStore store = store(URI.create("http://127.0.0.1:" + client.getLocalPort()), 1)) {
            assertThat(catchThrowable(() -> PUT.make(store))).isInstanceOf(CloudException.Unavailable.class);
            assertThat(catchThrowable(() -> OPEN.make(store))).isInstanceOf(CloudException.Unavailable.class);
            assertThat(catchThrowable(store::inspect)).isInstanceOf(CloudException.Unavailable.class);
        }
    }

    /** Whoever listens could send the same headers with other bytes, and so replace what may be replaced. */
    @ParameterizedTest
    @CsvSource({"10,false", "6000000,true"})
    void encryptedBytesAreSignedOverHttpWhereTheyMayBeReplaced(int length, boolean inParts) throws Exception {
        PatternSource source = new PatternSource(length, 1).thatIsAuthentic();
        Answer begun = Answer.of(200, Map.of(),
                "<InitiateMultipartUploadResult><UploadId>u</UploadId></InitiateMultipartUploadResult>");
        Answer refused = Answer.error(503, "SlowDown");
        for (PutCondition condition : List.of(PutCondition.IF_ABSENT, PutCondition.ALWAYS)) {
            try (ScriptedServer server = new ScriptedServer(
                    inParts ? new Answer[]{begun, refused} : new Answer[]{refused});
                    CloudStore store = store(server.endpoint(), 1)) {
                assertThat(catchThrowable(() -> store.put(KEY, source, condition, new InMemoryUploadJournal())))
                        .isInstanceOf(CloudException.Unavailable.class);
                assertThat(server.requests().getLast()).startsWith("PUT");
                assertThat(server.signatures().getLast().contains("UNSIGNED"))
                        .isEqualTo(condition.equals(PutCondition.IF_ABSENT));
            }
        }
    }

    @Test
    void aPutWhoseChecksumIsNotAnsweredIsNotTrusted() throws IOException {
        assertThat(error(PUT, 1, Answer.of(200, Map.of("ETag", "\"e\""), ""))).isInstanceOf(
                CloudException.Corrupt.class).hasMessageContaining("CRC-32C");
    }

    @Test
    void aDescriptionWithoutALengthIsCorrupt() throws IOException {
        assertThat(error(STAT, 1, Answer.of(200, Map.of("ETag", "\"e\""), "")))
                .isInstanceOf(CloudException.Corrupt.class).hasMessageContaining("length");
    }

    @Test
    void aBodyThatIsCutOffIsAnError() throws Exception {
        Answer cut = new Answer(200, Map.of("ETag", "\"e\""), "only ten b", 1000);
        try (ScriptedServer server = new ScriptedServer(cut);
                CloudStore store = store(server.endpoint(), 1);
                CloudContent content = store.open(CloudRef.newest(KEY), ReadRange.WHOLE)) {
            assertThat(catchThrowable(() -> ContractTarget.rest(content, 1000)))
                    .isInstanceOfAny(CloudException.Unavailable.class, CloudException.Corrupt.class);
        }
    }

    @ParameterizedTest
    @CsvSource({"200,''", "206,bytes 0-9/10", "206,bytes 5-8/10"})
    void anAnswerWithAnotherRangeIsCorrupt(int status, String contentRange) throws IOException {
        Map<String, String> headers = contentRange.isEmpty() ? Map.of() : Map.of("Content-Range", contentRange);
        Call range = store -> store.open(CloudRef.newest(KEY), ReadRange.of(5, 5)).close();
        assertThat(error(range, 1, Answer.of(status, headers, "0123456789")))
                .isInstanceOf(CloudException.Corrupt.class);
    }

    @Test
    void aMissingBucketIsNotAMissingObject() throws Exception {
        // HEAD has no body, so the second question, for the bucket, decides.
        try (ScriptedServer server = new ScriptedServer(Answer.of(404, Map.of(), ""));
                CloudStore store = store(server.endpoint(), 1)) {
            assertThat(catchThrowable(() -> STAT.make(store))).isInstanceOf(CloudException.Refused.class)
                    .hasMessageContaining("bucket");
            assertThat(server.requests()).containsExactly("HEAD /bucket/p/a/key", "HEAD /bucket");
        }
        assertThat(error(STAT, 1, Answer.of(404, Map.of(), ""), Answer.of(200, Map.of(), "")))
                .isInstanceOf(CloudException.NotFound.class);
    }

    @ParameterizedTest
    @CsvSource({"404,does not exist,create the bucket", "403,status 403,correct its credentials"})
    void aProbeTellsAMissingBucketFromWrongCredentials(int status, String problem, String remedy) throws Exception {
        try (ScriptedServer server = new ScriptedServer(Answer.of(status, Map.of(), ""));
                CloudStore store = store(server.endpoint(), 1)) {
            ProbeReport report = new TargetProbe(store).run(TargetProbe.Depth.BASIC, _ -> {});
            assertThat(report.step(ProbeStep.Action.INSPECT).outcome()).isInstanceOfSatisfying(ProbeStep.Failed.class,
                    failed -> {
                        assertThat(failed.problem()).contains("bucket", problem);
                        assertThat(failed.remedy()).contains(remedy);
                    });
            assertThat(server.requests()).noneMatch(request -> request.startsWith("PUT"));
        }
    }

    /** Somebody else has written "a" and U+FFFE, which XML cannot hold, beside "a b+c". */
    @ParameterizedTest
    @CsvSource({"Enabled,ListVersionsResult,Version", "Suspended,ListVersionsResult,DeleteMarker",
            ",ListBucketResult,Contents"})
    void aKeyThatXmlCannotHoldEndsNoListing(@Nullable String versioning, String list, String item) throws Exception {
        String entry = "<%1$s><Key>%2$s</Key><VersionId>v</VersionId><ETag>e</ETag><Size>1</Size><IsLatest>true</IsLatest>"
                + "<LastModified>2026-01-01T00:00:00Z</LastModified></%1$s>";
        String listing = "<%1$s><EncodingType>url</EncodingType><IsTruncated>false</IsTruncated>%2$s%3$s</%1$s>"
                .formatted(list, entry.formatted(item, "p/a%EF%BF%BE"), entry.formatted(item, "p/a+b%2Bc"));
        String status = versioning == null ? "" : "<Status>" + versioning + "</Status>";
        try (ScriptedServer server = new ScriptedServer(
                Answer.of(200, Map.of(), "<VersioningConfiguration>" + status + "</VersioningConfiguration>"),
                Answer.of(200, Map.of(), "<" + list + "><Prefix>&#xFFFE;</Prefix></" + list + ">"),
                Answer.of(200, Map.of(), listing)); CloudStore store = store(server.endpoint(), 1)) {
            assertThat(store.list("", ListCursor.START, 10).items()).extracting(found -> found.key().value())
                    .containsExactly("a b+c");
            assertThat(server.requests().getLast()).contains("encoding-type=url");
        }
    }

    @Test
    void anUploadThatXmlCannotNameEndsNoListing() throws Exception {
        String upload = "<Upload><Key>%s</Key><UploadId>u</UploadId><Initiated>2026-01-01T00:00:00Z</Initiated></Upload>";
        try (ScriptedServer server = new ScriptedServer(Answer.of(200, Map.of(),
                "<ListMultipartUploadsResult><Prefix>&#x1;</Prefix></ListMultipartUploadsResult>"),
                Answer.of(200, Map.of(),
                        "<ListMultipartUploadsResult><EncodingType>url</EncodingType><IsTruncated>false</IsTruncated>"
                                + upload.formatted("p/a%01") + upload.formatted("p/a+b%2Bc")
                                + "</ListMultipartUploadsResult>"));
                CloudStore store = store(server.endpoint(), 1)) {
            assertThat(store.uploads("", ListCursor.START, 10).uploads())
                    .extracting(open -> open.upload().key().value()).containsExactly("a b+c");
            assertThat(server.requests().getLast()).contains("encoding-type=url");
        }
    }

    @Test
    void aRefusedRemovalIsTheItemsOwn() throws Exception {
        String versioned = "<VersioningConfiguration><Status>Enabled</Status></VersioningConfiguration>";
        String deleted = "<DeleteResult><Error><Key>p/a/key</Key><VersionId>v1</VersionId><Code>AccessDenied</Code>"
                + "<Message>locked</Message></Error></DeleteResult>";
        ExactRef locked = new ExactRef(KEY, new Generation.Version("v1"));
        ExactRef free = new ExactRef(KEY, new Generation.Version("v2"));
        try (ScriptedServer server = new ScriptedServer(Answer.of(200, Map.of(), versioned),
                Answer.of(200, Map.of(), deleted)); CloudStore store = store(server.endpoint(), 1)) {
            List<Removal> removals = store.delete(List.of(locked, free));
            assertThat(removals.get(0)).isInstanceOfSatisfying(Removal.Failed.class,
                    failed -> assertThat(failed.reason()).isInstanceOf(CloudException.AccessDenied.class));
            assertThat(removals.get(1)).isEqualTo(new Removal.Gone(free));
        }
    }
}
