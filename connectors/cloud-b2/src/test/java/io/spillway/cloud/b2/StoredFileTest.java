package io.spillway.cloud.b2;

import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

import com.backblaze.b2.client.structures.B2FileVersion;
import com.backblaze.b2.json.B2Json;
import com.backblaze.b2.json.B2JsonException;
import com.backblaze.b2.util.B2StringUtil;
import io.spillway.cloud.api.CloudKey;
import io.spillway.cloud.api.CloudLabel;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

final class StoredFileTest {
    private static final Map<String, String> OWN = Map.of("large_file_sha1", "0".repeat(40));

    private static Map<String, String> info(String file, int valueLength) {
        Map<String, String> headers = CloudLabel.HEADERS.stream()
                .collect(Collectors.toMap(name -> name, _ -> "x y".repeat(valueLength / 3)));
        return StoredFile.fileInfo(file, new CloudLabel(Optional.of("who"), headers,
                Map.of("a", "%".repeat(valueLength), "b", "b")), OWN);
    }

    /** A bucket with locks or encryption takes no more. */
    @ParameterizedTest
    @ValueSource(ints = {3, 99, 300, 1020})
    void nameAndInfoFitInto2048BytesAsTheyAreSent(int valueLength) {
        String file = "日".repeat(80);
        Map<String, String> info = info(file, valueLength);
        int type = valueLength / 3 * 5;
        int sent = B2StringUtil.percentEncode(file).length() + info.entrySet().stream()
                .mapToInt(pair -> 14 + pair.getKey().length() + B2StringUtil.percentEncode(pair.getValue()).length())
                .sum();
        assertThat(sent + Math.min(type, 600)).isLessThan(2048);
        assertThat(info).containsEntry("spillway-attempt", "who").containsAllEntriesOf(OWN);
    }

    private static Optional<Instant> lockedUntil(String retention, String hold) throws B2JsonException {
        String answer = """
                {"fileId": "4_z", "fileName": "k", "contentLength": 1, "uploadTimestamp": 1, "action": "upload",
                 "fileRetention": {"isClientAuthorizedToRead": %s, "value": %s},
                 "legalHold": {"isClientAuthorizedToRead": %s, "value": %s}}
                """.formatted(!retention.equals("null"), retention, !hold.equals("null"), hold);
        return StoredFile.of(new CloudKey("k"), B2Json.get().fromJson(answer, B2FileVersion.class)).lockedUntil();
    }

    @Test
    void aFileTellsUntilWhenItIsLockedIfTheKeyMayKnow() throws Exception {
        String none = "{\"mode\": null, \"retainUntilTimestamp\": null}";
        assertThat(lockedUntil(none, "\"off\"")).isEmpty();
        assertThat(lockedUntil("{\"mode\": \"governance\", \"retainUntilTimestamp\": 5000}", "\"off\""))
                .hasValue(Instant.ofEpochSecond(5));
        assertThat(lockedUntil(none, "\"on\"")).hasValue(Instant.MAX);
        assertThat(lockedUntil("null", "null")).isEmpty();
    }

    @Test
    void anOrdinaryLabelTravelsWhole() {
        assertThat(info("a/file", 9)).hasSize(8).containsEntry("b2-cache-control", "x yx yx y")
                .containsEntry("a", "%".repeat(9));
    }
}
