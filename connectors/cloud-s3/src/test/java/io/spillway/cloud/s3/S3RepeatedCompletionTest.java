package io.spillway.cloud.s3;

import java.net.URI;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import io.spillway.cloud.api.CloudException;
import io.spillway.cloud.api.CloudKey;
import io.spillway.cloud.api.CloudSource.BytesSource;
import io.spillway.cloud.api.CloudStore;
import io.spillway.cloud.api.CloudStore.PutCondition;
import io.spillway.cloud.api.UploadJournal.InMemoryUploadJournal;
import io.spillway.cloud.api.UploadJournal.UploadId;
import io.spillway.cloud.s3.ScriptedServer.Answer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** Each script answers an upload of one part: its start, the part, the completions, any GET, and HEAD. */
@Tag("slow")
class S3RepeatedCompletionTest {
    private static final CloudKey KEY = new CloudKey("a");
    private static final int LENGTH = (int) CloudStore.MULTIPART_THRESHOLD;
    private static final Map<String, String> RANGE = Map.of("Content-Range",
            "bytes %d-%d/%d".formatted(LENGTH - 1, LENGTH - 1, LENGTH));
    private static final Answer OK = Answer.of(200, Map.of(),
            "<Result><UploadId>id</UploadId><ETag>tag</ETag></Result>");
    private static final Answer BYTE = Answer.of(206, RANGE, "x");
    private static final Answer NO_BODY = new Answer(206, RANGE, "", 1);

    private final BytesSource source = new BytesSource(new byte[LENGTH]);
    private final String crc = S3Bucket.base64(HexFormat.of().parseHex(source.crc32c()));
    private final Answer part = Answer.of(200, Map.of("ETag", "\"part\"", "x-amz-checksum-crc32c", crc), "");
    private final Answer head = Answer.of(200, Map.of("ETag", "\"tag\"", "x-amz-checksum-crc32c", crc,
            "x-amz-checksum-type", "FULL_OBJECT", "Content-Length", Integer.toString(LENGTH)), "");
    private final InMemoryUploadJournal journal = new InMemoryUploadJournal();
    private String storageClass = "STANDARD";

    @Test
    void aProxyMayHaveRepeatedTheCompletion() {
        assertThatThrownBy(() -> put(OK, part, OK, NO_BODY)).isInstanceOf(CloudException.Corrupt.class)
                .hasMessageContaining("last byte");
    }

    @Test
    void aRetryThatEmptiesTheObjectIsNoSuccess() {
        for (Answer first : List.of(Answer.none(), Answer.error(504, "GatewayTimeout"))) {
            journal.clear();
            assertThatThrownBy(() -> put(OK, part, first, OK, NO_BODY))
                    .isInstanceOf(CloudException.Corrupt.class).hasMessageContaining("last byte");
        }
    }

    @Test
    void aResumedUploadMayHaveBeenCompletedBefore() {
        journal.record(new UploadId(KEY, "id"));

        assertThatThrownBy(() -> put(OK, part, OK, NO_BODY)).isInstanceOf(CloudException.Corrupt.class)
                .hasMessageContaining("last byte");
    }

    @Test
    void oneBrokenReadDoesNotCostAnUpload() throws Exception {
        assertThat(put(OK, part, Answer.none(), OK, NO_BODY, BYTE, head)).endsWith("GET", "GET", "HEAD");
    }

    @Test
    void anOutageLeavesTheOutcomeUnknown() {
        assertThatThrownBy(() -> put(OK, part, Answer.none(), OK, NO_BODY, Answer.none()))
                .isInstanceOf(CloudException.OutcomeUnknown.class);
    }

    @ParameterizedTest
    @CsvSource({"InternalError,OutcomeUnknown", "SlowDown,OutcomeUnknown", "AccessDenied,AccessDenied",
            "EntityTooSmall,Refused"})
    void anErrorInsideStatus200IsClassifiedByItsCode(String code, String expected) {
        storageClass = "GLACIER";

        assertThatThrownBy(() -> put(OK, part, Answer.error(200, code))).hasMessageContaining(code)
                .extracting(failure -> failure.getClass().getSimpleName()).isEqualTo(expected);
    }

    @Test
    void anArchivedObjectIsAcceptedByItsChecksum() throws Exception {
        storageClass = "GLACIER";

        assertThat(put(OK, part, OK, head)).containsExactly("POST", "PUT", "POST", "HEAD");
    }

    @Test
    void anArchivedObjectIsNeverCompletedTwice() {
        storageClass = "GLACIER";
        Answer archived = Answer.error(403, "InvalidObjectState");
        Answer allParts = Answer.of(200, Map.of(), """
                <ListPartsResult><Part><PartNumber>1</PartNumber><ETag>part</ETag><Size>%d</Size>\
                <ChecksumCRC32C>%s</ChecksumCRC32C></Part></ListPartsResult>""".formatted(LENGTH, crc));

        assertThatThrownBy(() -> put(OK, part, Answer.error(504, "GatewayTimeout"), OK, archived, head))
                .isInstanceOf(CloudException.OutcomeUnknown.class).hasMessageContaining("504");
        assertThatThrownBy(() -> put(allParts, OK, archived, head)).isInstanceOf(CloudException.Corrupt.class)
                .hasMessageContaining("may still be completing");
    }

    @Test
    void anArchivedObjectThatLacksPartsIsResumed() throws Exception {
        storageClass = "GLACIER";
        journal.record(new UploadId(KEY, "id"));

        assertThat(put(OK, part, OK, head)).containsExactly("GET", "PUT", "POST", "HEAD");
    }

    @ParameterizedTest
    @CsvSource({",true", "https://bucket.vpce-1a.s3.us-east-1.vpce.amazonaws.com,true",
            "https://s3.cn-north-1.amazonaws.com.cn,true",
            "https://s3.amazonaws.com.example,false", "http://127.0.0.1:4566,false"})
    void awsIsRecognisedByItsEndpoint(URI endpoint, boolean aws) {
        assertThat(new S3Target("bucket", "us-east-1", Optional.ofNullable(endpoint), "").isAws()).isEqualTo(aws);
    }

    /** Returns the methods of the requests. */
    private List<String> put(Answer... script) throws Exception {
        try (ScriptedServer server = new ScriptedServer(script);
                CloudStore store = new S3CloudStore(
                        new S3Target("bucket", "eu-central-1", Optional.of(server.endpoint()), ""),
                        new S3Settings(storageClass, S3Settings.ConditionalWrites.SUPPORTED,
                                new S3Settings.Parts(LENGTH, LENGTH), S3Settings.Limits.DEFAULT),
                        () -> new S3CloudStore.S3Credentials("key", "secret", Optional.empty()))) {
            store.put(KEY, source, PutCondition.ALWAYS, journal);
            return server.requests().stream().map(request -> request.substring(0, request.indexOf(' '))).toList();
        }
    }
}
