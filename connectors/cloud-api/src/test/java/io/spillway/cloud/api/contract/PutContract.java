package io.spillway.cloud.api.contract;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import io.spillway.cloud.api.Checksum;
import io.spillway.cloud.api.ChecksumCalculation;
import io.spillway.cloud.api.CloudException;
import io.spillway.cloud.api.CloudKey;
import io.spillway.cloud.api.CloudLabel;
import io.spillway.cloud.api.CloudRef;
import io.spillway.cloud.api.CloudRemover.Removal;
import io.spillway.cloud.api.CloudSource;
import io.spillway.cloud.api.CloudSource.BytesSource;
import io.spillway.cloud.api.CloudSource.CorruptSourceException;
import io.spillway.cloud.api.CloudStore.PutCondition;
import io.spillway.cloud.api.StoredObject;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

/** Storing objects of any key, whole or not at all. */
public interface PutContract extends ContractTarget {
    static List<String> oddKeys() {
        return List.of("plain", "with space/and  two", "plus+and%20percent%", "ünïcödé/日本語/😀", "trailing.dots...",
                ".hidden/.file", "a.object/b.object", "quote'\"double", "semi;colon:and?query#hash&amp;=",
                "~tilde*star[brackets]{}|^`", "UPPER/upper", "upper/upper", "é", "e\u0301", "x".repeat(250),
                "日".repeat(83), "deep" + "/d".repeat(300), ("long" + "l".repeat(195) + "/").repeat(3) + "end",
                "%00", "a%2Fb", "-", "_");
    }

    @ParameterizedTest
    @MethodSource("oddKeys")
    default void everyKeyIsKeptExactly(String key) throws Exception {
        assumeTrue(holds(List.of(key)), "the service is documented not to take this key");
        byte[] bytes = key.getBytes(UTF_8);
        StoredObject stored = put(key, bytes);
        assertThat(stored.key()).isEqualTo(new CloudKey(key));
        assertThat(read(stored.ref().ref())).isEqualTo(bytes);
        assertThat(store().stat(stored.ref().ref()).provesSameAs(stored)).isTrue();
        assertThat(keys("", 1000)).containsExactly(key);
        assertThat(store().delete(List.of(stored.ref()))).containsExactly(new Removal.Gone(stored.ref()));
        assertThat(keys("", 1000)).isEmpty();
    }

    @Test
    default void keysThatLookAlikeDoNotMeet() throws Exception {
        for (String key : held(oddKeys())) {
            put(key, key.getBytes(UTF_8));
        }
        for (String key : held(oddKeys())) {
            assertThat(read(CloudRef.newest(new CloudKey(key)))).asString(UTF_8).isEqualTo(key);
        }
        assertThat(keys("", 7)).containsExactlyElementsOf(
                held(oddKeys()).stream().map(CloudKey::new).sorted().map(CloudKey::value).toList());
    }

    @Test
    default void aKeyCanEndWhereAnotherGoesOn() throws Exception {
        List<String> nested = held(List.of("a", "a/b", "a/b/c"));
        for (String key : nested) {
            put(key, new byte[key.length()]);
        }
        assertThat(keys("", 1000)).containsExactlyElementsOf(nested);
    }

    @Test
    default void theEvidenceIsThatOfTheSource() throws Exception {
        long length = Math.min(100_000, store().capabilities().parts().resumableFrom() - 1);
        CloudSource source = new PatternSource(length, 5);
        StoredObject stored = store().put(new CloudKey("e"), source, PutCondition.ALWAYS, new CountingJournal());
        Checksum evidence = stored.evidence().orElseThrow();
        assertThat(evidence).isEqualTo(ChecksumCalculation.like(evidence, source));
        assertThat(evidence.algorithm()).isEqualTo(store().capabilities().evidence().small());
        assertThat(stored.length()).isEqualTo(length);
        assertThat(evidence).isNotEqualTo(ChecksumCalculation.like(evidence, new PatternSource(length, 6)));
    }

    /** What a target has no room for is left out, and never the mark. */
    @Test
    default void aMarkIsGivenBackWhereKeysHaveVersions() throws Exception {
        if (!keepsVersions()) {
            return;
        }
        Map<String, String> much = IntStream.range(0, 30).boxed()
                .collect(Collectors.toMap(i -> "name-" + i, _ -> "v".repeat(200)));
        CloudLabel label = new CloudLabel(Optional.of("who-1"), Map.of(CloudLabel.CONTENT_TYPE, "text/csv",
                "content-encoding", "identity", "cache-control", "no-cache"), much);
        for (PatternSource bytes : List.of(new PatternSource(1000, 1), largeSource(1))) {
            StoredObject stored = store().put(new CloudKey("marked"), bytes.with(label), PutCondition.ALWAYS,
                    new CountingJournal());
            assertThat(stored.mark()).contains("who-1");
            assertThat(store().stat(stored.ref().ref()).mark()).contains("who-1");
        }
        assertThat(store().stat(put("plain", new byte[1]).ref().ref()).mark()).isEmpty();
    }

    /** Whoever names an object chooses all of this; a target that refused it would be tried again for ever. */
    @Test
    default void aLongNameLeavesLessRoomForALabel() throws Exception {
        Map<String, String> headers = CloudLabel.HEADERS.stream().filter(name -> !name.equals(CloudLabel.CONTENT_TYPE))
                .collect(Collectors.toMap(name -> name, _ -> "h".repeat(1024)));
        CloudLabel label = new CloudLabel(Optional.of("who-2"), headers,
                Map.of("a", "v".repeat(950), "b", "v".repeat(950)));
        CloudKey key = new CloudKey(("日".repeat(83) + "/").repeat(3) + "end");
        for (PatternSource bytes : List.of(new PatternSource(1000, 1), largeSource(1))) {
            StoredObject stored = store().put(key, bytes.with(label), PutCondition.ALWAYS, new CountingJournal());
            assertThat(stored.mark()).isEqualTo(keepsVersions() ? Optional.of("who-2") : stored.mark());
            assertThat(read(stored.ref().ref())).hasSize((int) bytes.length());
        }
    }

    @Test
    default void aSmallPutLeavesTheJournalAlone() throws Exception {
        CountingJournal journal = new CountingJournal();
        store().put(new CloudKey("small"), new BytesSource(new byte[10]), PutCondition.ALWAYS, journal);
        assertThat(journal.recorded()).isEmpty();
    }

    @Test
    default void aSourceThatEndsEarlyIsNotStored() throws Exception {
        BytesSource bytes = new BytesSource(new byte[99]);
        refuses(new ClaimingSource(bytes, 100, bytes.crc32c()), CorruptSourceException.class);
    }

    @Test
    default void aSourceOfAnotherDigestIsNotStored() throws Exception {
        refuses(new ClaimingSource(new BytesSource(new byte[100]), 100, new BytesSource(new byte[99]).crc32c()),
                CorruptSourceException.class);
    }

    @Test
    default void aSourceThatFailsPassesItsErrorOn() throws Exception {
        IOException thrown = refuses(new FailingSource(new BytesSource(new byte[100_000]), 50_000),
                IOException.class);
        assertThat(thrown).hasMessage(FailingSource.MESSAGE);
    }

    private IOException refuses(CloudSource source, Class<? extends IOException> expected) throws Exception {
        StoredObject before = put("kept", "before".getBytes(UTF_8));
        IOException thrown = null;
        try {
            store().put(before.key(), source, PutCondition.ALWAYS, new CountingJournal());
        } catch (IOException e) {
            thrown = e;
        }
        assertThat(thrown).isInstanceOf(expected);
        assertThat(read(CloudRef.newest(before.key()))).asString(UTF_8).isEqualTo("before");
        assertThat(listAll("", 1000)).hasSize(1);
        return thrown;
    }

    @Test
    default void nothingStandsUnderANewKeyAfterAFailedPut() throws Exception {
        CloudKey key = new CloudKey("never");
        CloudSource source = new FailingSource(new BytesSource(new byte[100_000]), 50_000);
        assertThatThrownBy(() -> store().put(key, source, PutCondition.ALWAYS, new CountingJournal()))
                .isInstanceOf(IOException.class);
        assertThatThrownBy(() -> store().stat(CloudRef.newest(key))).isInstanceOf(CloudException.NotFound.class);
        assertThat(listAll("", 1000)).isEmpty();
    }
}
