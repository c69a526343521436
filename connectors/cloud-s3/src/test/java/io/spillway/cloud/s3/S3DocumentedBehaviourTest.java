package io.spillway.cloud.s3;

import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.time.Duration;
import java.util.HexFormat;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

import io.spillway.cloud.api.CloudArchive;
import io.spillway.cloud.api.CloudException;
import io.spillway.cloud.api.CloudKey;
import io.spillway.cloud.api.CloudReader.CloudContent;
import io.spillway.cloud.api.CloudReader.ReadRange;
import io.spillway.cloud.api.CloudRef;
import io.spillway.cloud.api.CloudRef.ExactRef;
import io.spillway.cloud.api.CloudSource;
import io.spillway.cloud.api.CloudSource.BytesSource;
import io.spillway.cloud.api.CloudStore;
import io.spillway.cloud.api.CloudStore.PutCondition;
import io.spillway.cloud.api.Generation;
import io.spillway.cloud.api.PacedCloudStore;
import io.spillway.cloud.api.StoredObject;
import io.spillway.cloud.api.UploadJournal.InMemoryUploadJournal;
import io.spillway.cloud.api.contract.ContractTarget;
import io.spillway.cloud.api.contract.PatternSource;
import io.spillway.cloud.s3.S3CloudStore.S3Credentials;
import io.spillway.cloud.s3.ScriptedServer.Answer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

/** Answers of AWS and other services that LocalStack never gives. */
final class S3DocumentedBehaviourTest {
    private static final CloudKey KEY = new CloudKey("key");
    private static final ExactRef VERSION = new ExactRef(KEY, new Generation.Version("v"));
    private static final Duration SECOND = Duration.ofSeconds(1);

    private static CloudStore store(URI endpoint, String storageClass, Duration attempt, Duration silence) {
        return new S3CloudStore(new S3Target("bucket", "us-east-1", Optional.of(endpoint), ""),
                new S3Settings(storageClass, S3Settings.ConditionalWrites.SUPPORTED, S3Settings.DEFAULT.parts(),
                        new S3Settings.Limits(Duration.ofSeconds(20), silence, attempt, attempt, 1, 4)),
                () -> new S3Credentials("id", "secret", Optional.empty()));
    }

    private static CloudStore store(ScriptedServer server, String storageClass) {
        return store(server.endpoint(), storageClass, Duration.ofMinutes(1), Duration.ofMinutes(1));
    }

    private static StoredObject put(CloudStore store, CloudSource source) throws Exception {
        return store.put(KEY, source, PutCondition.IF_ABSENT, new InMemoryUploadJournal());
    }

    @Test
    void aConditionThatIsNotImplementedIsRefusedForGood() throws Exception {
        try (ScriptedServer server = new ScriptedServer(Answer.error(501, "NotImplemented"));
                CloudStore store = store(server, "STANDARD")) {
            assertThatThrownBy(() -> put(store, new BytesSource(new byte[1])))
                    .isInstanceOf(CloudException.Refused.class);
        }
    }

    @Test
    void aRedirectNamesTheRegion() throws Exception {
        try (ScriptedServer server = new ScriptedServer(Answer.error(301, "PermanentRedirect")
                .with("x-amz-bucket-region", "eu-west-3")); CloudStore store = store(server, "STANDARD")) {
            assertThatThrownBy(store::inspect).hasMessageContaining("add --region eu-west-3");
        }
    }

    /** AWS names the bucket's region in such an answer too. */
    @Test
    void anExpiredTokenIsNamedThoughAnAnswerToHeadHasNoCode() throws Exception {
        try (ScriptedServer server = new ScriptedServer(Answer.error(400, "ExpiredToken")
                .with("x-amz-bucket-region", "us-east-1")); CloudStore store = store(server, "STANDARD")) {
            assertThatThrownBy(store::inspect).isInstanceOf(CloudException.AccessDenied.class)
                    .hasMessageContaining("session token has expired");
            assertThatThrownBy(() -> store.stat(new CloudRef(KEY, new Generation.Tagged("e"))))
                    .isInstanceOf(CloudException.AccessDenied.class);
        }
    }

    @Test
    void aRangeAroundTheWholeObjectNeedsNoContentRange() throws Exception {
        try (ScriptedServer server = new ScriptedServer(Answer.of(200, Map.of(), "0123456789"));
                CloudStore store = store(server, "STANDARD");
                CloudContent content = store.open(CloudRef.newest(KEY), ReadRange.of(0, 10))) {
            assertThat(ContractTarget.rest(content, 10)).asString(UTF_8).isEqualTo("0123456789");
        }
    }

    @ParameterizedTest
    @CsvSource({"INTELLIGENT_TIERING,false", "GLACIER,true"})
    void aRestoreFromIntelligentTieringNamesNoDays(String storageClass, boolean days) throws Exception {
        try (ScriptedServer server = new ScriptedServer(Answer.of(202, Map.of(), ""));
                CloudStore store = store(server, storageClass)) {
            store.restore(VERSION, 3, CloudArchive.Speed.BULK);

            assertThat(server.lastBody().contains("<Days>3</Days>")).isEqualTo(days);
        }
    }

    @Test
    void anInspectionTellsOfArchiveTiers() throws Exception {
        try (ScriptedServer server = new ScriptedServer(Answer.of(200, Map.of(), ""),
                Answer.of(200, Map.of(), "<VersioningConfiguration/>"),
                Answer.of(200, Map.of(), "<List><IntelligentTieringConfiguration><Id>deep</Id><Status>Enabled</Status>"
                        + "</IntelligentTieringConfiguration></List>"),
                Answer.error(404, "NoSuchLifecycleConfiguration"));
                CloudStore store = store(server, "INTELLIGENT_TIERING")) {
            assertThat(store.inspect()).singleElement()
                    .satisfies(finding -> assertThat(finding.what()).contains("\"deep\"", "archive tiers"));
        }
    }

    @Test
    void anOutageDuringDetectionIsNotTakenForAMissingFeature() throws Exception {
        try (ScriptedServer server = new ScriptedServer(Answer.of(200, Map.of(), "<VersioningConfiguration/>"),
                Answer.of(200, Map.of("ETag", "\"e\""), ""), Answer.error(500, "InternalError"))) {
            assertThatThrownBy(
                    () -> S3Detection.dialect(new S3Target("bucket", "us-east-1", Optional.of(server.endpoint()), ""),
                            S3Access.withKeys(() -> new S3Credentials("id", "secret", Optional.empty()))))
                    .isInstanceOf(CloudException.OutcomeUnknown.class);
        }
    }

    /** A source that keeps a rate limit stands for the line: the upload takes longer than any call without a body may. */
    @Test
    void aSlowUploadThatMakesProgressIsNotCutOff() throws Exception {
        BytesSource source = new BytesSource(new byte[512 << 10]);
        try (ScriptedServer server = new ScriptedServer(Answer.of(200, Map.of("ETag", "\"e\"", "x-amz-checksum-crc32c",
                S3Bucket.base64(HexFormat.of().parseHex(source.crc32c()))), ""));
                CloudStore store = new PacedCloudStore(
                        store(server.endpoint(), "STANDARD", Duration.ofMillis(200), Duration.ofMinutes(1)),
                        () -> new PacedCloudStore.Pace(512 << 10, Double.POSITIVE_INFINITY), (_, _) -> {})) {
            assertThat(put(store, source).length()).isEqualTo(source.length());
        }
    }

    @Test
    @Timeout(60)
    void anUploadThatTheServiceStopsTakingEnds() throws Exception {
        try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                CloudStore store = store(URI.create("http://127.0.0.1:" + server.getLocalPort()), "STANDARD", SECOND,
                        SECOND)) {
            var put = CompletableFuture
                    .supplyAsync(() -> catchThrowable(() -> put(store, new PatternSource(30 << 20, 1))));
            try (Socket connection = server.accept()) {
                connection.getOutputStream().write("HTTP/1.1 100 Continue\r\n\r\n".getBytes(UTF_8));

                assertThat(put.get()).isInstanceOf(CloudException.OutcomeUnknown.class).hasMessageContaining("silent");
            }
        }
    }
}
