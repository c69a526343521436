package io.spillway.tier.engine;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;

import io.spillway.cloud.api.CloudException;
import io.spillway.cloud.api.CloudKey;
import io.spillway.cloud.api.CloudReader.ReadRange;
import io.spillway.cloud.api.Listing.ListCursor;
import io.spillway.cluster.api.alarm.Alarm;
import io.spillway.cluster.api.location.Location;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.object.ObjectContent;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.tier.encryption.KeyCustody;
import io.spillway.tier.move.PackLimits;
import io.spillway.tier.move.RecallWriter;
import io.spillway.tier.node.TestKeys;
import io.spillway.tier.node.TestNode;
import io.spillway.tier.recall.RecallRequests;
import io.spillway.tier.targets.Compression;
import io.spillway.tier.targets.Target;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** What a target learns of what it holds, and what is left when an account's key is gone. */
class EncryptedTargetTest extends EngineScenario {
    private static final String SECRET = "The merger is on Monday. ";
    private final TestKeys keys = new TestKeys();

    /** Not compressed, which would hide words too. */
    @Override
    TestNode.Setup setup() {
        return super.setup().withKeys(keys).withPacks(new PackLimits(1 << 20, 100, TestNode.DEAD))
                .withCompression(Compression.off());
    }

    private byte[] text(int times) {
        return SECRET.repeat(times).getBytes(StandardCharsets.US_ASCII);
    }

    private void release() throws Exception {
        tier();
        assertThat(node.settle(monthAhead())).isTrue();
    }

    @Test
    void theLocalCopyStaysUntilTheKeyIsConfirmedAndNoSecondWriterDisputesTheTarget() throws Exception {
        keys.setCustody(KeyCustody.UNCONFIRMED);
        release();
        assertThat(node.candidate("k").local()).as("under an unconfirmed key").isTrue();

        keys.setCustody(KeyCustody.SAVED);
        node.disputed.set(true);
        release();
        assertThat(node.candidate("k").local()).as("during a dispute").isTrue();

        node.disputed.set(false);
        release();
        assertThat(node.candidate("k").local()).isFalse();
    }

    /** It is read while it is sent, so the target has most of it by then. */
    @Test
    void aLargeObjectWhoseEndIsDamagedHereLeavesNothingInTheTarget() throws Exception {
        node.put("k", bytes(4, 20 << 20));
        damageLocalChunks();
        tier();

        assertThat(location()).isInstanceOf(Location.Local.class);
        assertThat(node.engine().alarms()).singleElement()
                .satisfies(alarm -> assertThat(alarm.message()).contains("its data is damaged"));
        assertThat(remoteKeys()).isEmpty();
        assertThat(node.cloud().uploads("", ListCursor.START, 10).uploads()).hasSize(1);
        node.clock().advance(TestNode.GARBAGE_GRACE.plus(TestNode.LONGEST_UPLOAD).plusHours(1));
        node.engine().collector().run();
        assertThat(node.cloud().uploads("", ListCursor.START, 10).uploads()).isEmpty();
    }

    /** The store checks 256 KiB at a time, so it needs those, and the blocks of the encryption around them. */
    @Test
    void aClientsRangeAsksTheTargetOnlyForTheBlocksAroundIt() throws Exception {
        node.close();
        node = TestNode.open(folder, setup().withMetachunks(4 << 20));
        byte[] film = bytes(5, 3 << 20);
        node.put("k", film);
        release();
        List<ReadRange> asked = new CopyOnWriteArrayList<>();
        faults.onOpen((store, ref, range) -> {
            asked.add(range);
            return store.open(ref, range);
        });
        int from = (1 << 20) + 70_000;

        ByteBuffer read = ByteBuffer.allocate(4096);
        try (ObjectContent content = node.open("k")) {
            content.select(new ObjectContent.ByteRange(from, read.capacity()));
            while (read.hasRemaining()) {
                assertThat(content.read(read)).isPositive();
            }
        }

        assertThat(read.array()).isEqualTo(Arrays.copyOfRange(film, from, from + read.capacity()));
        assertThat(asked).singleElement().isInstanceOfSatisfying(ReadRange.Part.class, part -> {
            assertThat(part.offset()).isBetween(from - 16_400L, from + 2_000L);
            assertThat(part.length()).isEqualTo(16_400);
        });
    }

    @Test
    void aShortRangeIsNotServedFromTheBlockOfAnotherPlace() throws Exception {
        release();
        faults.onOpen((store, ref, range) -> store.open(ref,
                ReadRange.of(((ReadRange.Part) range).offset() + 16_400, 16_400)));

        ByteBuffer read = ByteBuffer.allocate(100);
        try (ObjectContent content = node.open("k")) {
            content.select(new ObjectContent.ByteRange(5, read.capacity()));
            assertThatThrownBy(() -> content.read(read)).isInstanceOf(ObjectStoreException.Damaged.class);
        }
        assertThat(read.position()).isZero();
    }

    @Test
    void whatWasEncryptedStaysSoWhenItsPackIsRewrittenAfterEncryptionWasTurnedOff() throws Exception {
        node.delete("k");
        for (int i = 0; i < 4; i++) {
            node.put("small-" + i, text(100));
        }
        release();
        String former = remoteKeys().getFirst();
        keys.turnOff();
        node.delete("small-0");
        collectPastTheGrace();

        node.clock().advance(TestNode.DEAD);
        node.engine().collector().run();
        collectPastTheGrace();

        assertThat(remoteKeys()).hasSize(1).doesNotContain(former)
                .allMatch(key -> Target.isEncrypted(new CloudKey(key)));
        assertThat(node.read("small-1")).isEqualTo(text(100));
    }

    @Test
    void aPackThatIsRewrittenIsReadOnceAndNotObjectByObject() throws Exception {
        node.delete("k");
        for (int i = 0; i < 20; i++) {
            node.put("small-" + i, text(100));
        }
        release();
        String former = remoteKeys().getFirst();
        node.delete("small-0");
        collectPastTheGrace();
        List<ReadRange> asked = new CopyOnWriteArrayList<>();
        faults.onOpen((store, ref, range) -> {
            if (ref.key().value().equals(former)) {
                asked.add(range);
            }
            return store.open(ref, range);
        });

        node.clock().advance(TestNode.DEAD);
        node.engine().collector().run();

        assertThat(packOf("small-1")).doesNotEndWith(former);
        assertThat(asked).as("its table, then all of it").hasSize(2);
    }

    /** One bad sector at the provider. */
    @Test
    void aDamagedBlockKeepsItsObjectsInThePackAndNoOthers() throws Exception {
        node.delete("k");
        for (int i = 0; i < 20; i++) {
            node.put("small-%02d".formatted(i), text(1 + i * 100));
        }
        release();
        String former = remoteKeys().getFirst();
        Path file;
        try (Stream<Path> all = Files.walk(folder.resolve("target"))) {
            file = all.filter(each -> each.toString().contains(".pack")).findFirst().orElseThrow();
        }
        byte[] bytes = Files.readAllBytes(file);
        bytes[100_000] ^= 1;
        Files.write(file, bytes);
        List<String> damaged = new ArrayList<>();
        for (String key : node.list()) {
            try {
                node.read(key);
            } catch (ObjectStoreException _) {
                damaged.add(key);
            }
        }
        assertThat(damaged).hasSizeBetween(1, 4).doesNotContain("small-01");
        node.delete("small-01");
        node.clock().advance(TestNode.GARBAGE_GRACE.plusDays(1));
        node.engine().collector().run();
        node.clock().advance(TestNode.DEAD.plusDays(1));

        node.engine().collector().run();

        assertThat(remoteKeys()).as("the old one and a new one").hasSize(2).contains(former);
        for (String key : node.list()) {
            boolean left = !packOf(key).endsWith(former);
            assertThat(left).as(key).isEqualTo(!damaged.contains(key));
        }
        assertThat(node.engine().alarms().stream().map(Alarm::subject).filter(subject -> subject.contains("version")))
                .singleElement().satisfies(subject -> {
                    assertThat(damaged).contains(subject.split(" ", 3)[1]);
                    assertThat(subject.endsWith("and " + (damaged.size() - 1) + " more")).isEqualTo(damaged.size() > 1);
                });
        for (String key : damaged) {
            node.delete(key);
        }
        node.clock().advance(TestNode.GARBAGE_GRACE.plusDays(2));
        node.engine().collector().run();
        assertThat(remoteKeys()).hasSize(1).doesNotContain(former);
    }

    private String packOf(String key) throws Exception {
        return ((Location.Remote) node.directory().metachunks().of(node.bucket().ref(),
                node.candidate(key).generation()).orElseThrow().getFirst().location()).copy().key();
    }

    /** Objects alone and in a pack, and the backups of their names. */
    @Test
    void noPlainByteAndNoNameIsInTheTarget() throws Exception {
        node.put("merger/plan-of-monday", text(20_000));
        node.put("merger/small-1", text(10));
        node.put("merger/small-2", text(11));
        release();
        node.engine().backups().backUp("cold", _ -> {}).orElseThrow();

        List<String> told = List.of("merger", "plan-of-monday", "small-1", TestNode.BUCKET.value());
        int files = 0;
        try (Stream<Path> all = Files.walk(folder.resolve("target"))) {
            for (Path file : all.filter(Files::isRegularFile).toList()) {
                String bytes = Files.readString(file, StandardCharsets.ISO_8859_1).toLowerCase(Locale.ROOT);
                String name = folder.relativize(file).toString();
                for (String word : told) {
                    assertThat(bytes.contains(word)).as("%s in %s", word, name).isFalse();
                    assertThat(bytes.contains(HexFormat.of().formatHex(word.getBytes(StandardCharsets.US_ASCII))))
                            .isFalse();
                    assertThat(name).doesNotContain(word);
                }
                files++;
            }
        }
        assertThat(files).isGreaterThan(3);
        assertThat(node.read("merger/plan-of-monday")).isEqualTo(text(20_000));
        assertThat(node.read("merger/small-1")).isEqualTo(text(10));
    }

    /** An open recall would hold up the wait of every policy run. */
    @Test
    void aRecallOfShreddedObjectsIsAbandoned() throws Exception {
        List<String> names = List.of("large", "small", "small too");
        for (String name : names) {
            node.put(name, text(name.equals("large") ? 20_000 : 1));
        }
        release();
        keys.destroyTheAccounts();

        for (String name : names) {
            assertThat(node.engine().requestedRecalls().recall(node.bucket().ref(), new ObjectKey(name), "request"))
                    .isEqualTo(RecallRequests.Answer.PLANNED);
        }

        assertThat(node.settle(monthAhead(), Duration.ofMinutes(1))).isTrue();
        for (String name : names) {
            assertThat(node.directory().transitions().latest(node.bucket().ref(), node.candidate(name).generation())
                    .flatMap(RecallWriter::failureReason).orElseThrow()).contains("was destroyed");
        }
        assertThat(node.engine().alarms()).isEmpty();
    }

    @Test
    void anEvacuationAbandonsShreddedObjectsAndMovesTheOthers() throws Exception {
        List<String> names = List.of("large", "small", "small too");
        for (String name : names) {
            node.put(name, text(name.equals("large") ? 20_000 : 1));
        }
        release();
        keys.destroyTheAccounts();
        node.put("written later", text(2));
        release();

        node.empty(false);
        for (int round = 0; node.engine().loop().evacuate(); round++) {
            assertThat(round).as("the rounds before the evacuation rests").isLessThan(3);
            assertThat(node.settle(now(), Duration.ofSeconds(20))).isTrue();
        }

        assertThat(node.candidate("written later").target()).contains("deep");
        for (String name : names) {
            assertThat(node.candidate(name).target()).contains("cold");
            assertThat(node.candidate(name).intended()).isFalse();
        }
        assertThat(node.engine().alarms()).isEmpty();
    }

    @Test
    void aDestroyedKeyMakesRemoteBytesUnreadableAndKeepsLocalOnes() throws Exception {
        node.put("gone", text(1));
        node.put("gone too", text(2));
        release();
        node.put("still here", text(3));
        tier();

        node.put("still here too", text(4));
        tier();

        keys.destroyTheAccounts();

        assertThatExceptionOfType(ObjectStoreException.Shredded.class).isThrownBy(() -> node.read("gone"))
                .withMessageContaining("destroyed");
        faults.onPut((store, key, source, condition, journal) -> {
            if (key.value().endsWith(".pack")) {
                throw new CloudException.Unavailable("not now", Duration.ofMillis(1));
            }
            return store.put(key, source, condition, journal);
        });
        node.workUntilAlarm(monthAhead(), "was destroyed");
        assertThat(node.engine().loop().awaitRunMoves("archive", monthAhead(), Duration.ofMillis(500))).isFalse();
        assertThat(node.engine().alarms()).as("one for all")
                .filteredOn(alarm -> !alarm.subject().equals("target cold")).singleElement()
                .satisfies(alarm -> assertThat(alarm.message()).contains("was destroyed", "moved again"));
        faults.none();
        node.clock().advance(Duration.ofMinutes(10));
        assertThat(node.settle(monthAhead())).isTrue();
        assertThat(node.engine().alarms()).isEmpty();
        assertThat(node.candidate("still here").local()).isFalse();
        assertThat(node.read("still here")).as("moved anew, since nobody could read its first copy")
                .isEqualTo(text(3));
    }
}
