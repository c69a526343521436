package io.spillway.tier.engine;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;

import io.spillway.cloud.api.CloudException;
import io.spillway.cloud.api.CloudStore;
import io.spillway.cloud.api.Listing.ListCursor;
import io.spillway.cluster.api.alarm.Alarm;
import io.spillway.cluster.api.location.Location;
import io.spillway.cluster.api.location.Location.RemoteCopy;
import io.spillway.cluster.api.object.ObjectContent;
import io.spillway.cluster.api.object.ObjectContent.ByteRange;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.transition.RemoteObjects.Cause;
import io.spillway.policy.Policy.PolicyVersion;
import io.spillway.tier.audit.AuditReport;
import io.spillway.tier.audit.AuditReport.FaultSummary;
import io.spillway.tier.audit.AuditReport.Figure;
import io.spillway.tier.encryption.EncryptionKeys;
import io.spillway.tier.move.PackLimits;
import io.spillway.tier.node.Policies;
import io.spillway.tier.node.TestNode;
import io.spillway.tier.run.RunRequest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** A rule keeps copies in {@code cold} and {@code deep}: of ten small objects in one pack, and of {@code k}, which is large. */
@Tag("slow")
class PairOfTargetsTest extends EngineScenario {
    private final Map<String, byte[]> put = new TreeMap<>(Map.of("k", BYTES));

    @Override
    TestNode.Setup setup() {
        return super.setup().withPacks(new PackLimits(256 << 10, 100, TestNode.DEAD));
    }

    private static PolicyVersion to(long number, String target) {
        return Policies.version(number, """
                apiVersion: spillway/v1
                policy: archive
                applies: { account: default, containers: ["raw-*"] }
                rules:
                  - { name: old, when: 'object.age > days(30)', then: { tier: %s } }
                """.formatted(target));
    }

    private void run(long number, String target) throws Exception {
        node.engine().runs()
                .run(new RunRequest(node.inForce(to(number, target)), monthAhead(), RunRequest.Reach.EVERYTHING));
    }

    /** All are in both targets, and nowhere else. */
    private void tierAll() throws Exception {
        for (int i = 0; i < 10; i++) {
            put.put("small-" + i, bytes(100 + i, 1 + i * 2_000));
            node.put("small-" + i, put.get("small-" + i));
        }
        run(1, "[deep, cold]");
        settle();
        assertThat(target()).contains(TestNode.PAIR);
    }

    private void settle() throws Exception {
        assertThat(node.settle(now())).isTrue();
        node.clock().advance(TestNode.RELEASE_GRACE.plusMinutes(1));
        assertThat(node.settle(monthAhead())).isTrue();
    }

    /** That all objects are read from; empty if they are here. */
    private Optional<String> target() throws Exception {
        List<Optional<String>> targets = put.keySet().stream().map(key -> {
            try {
                return node.directory().metachunks().of(node.bucket().ref(), node.candidate(key).generation())
                        .orElseThrow().getFirst().location() instanceof Location.Remote(RemoteCopy copy)
                                ? Optional.of(copy.target())
                                : Optional.<String>empty();
            } catch (Exception e) {
                throw new IllegalStateException(e);
            }
        }).distinct().toList();
        assertThat(targets).hasSize(1);
        return targets.getFirst();
    }

    private void everythingReads() throws Exception {
        for (Map.Entry<String, byte[]> object : put.entrySet()) {
            assertThat(node.read(object.getKey())).as(object.getKey()).isEqualTo(object.getValue());
        }
    }

    private static List<String> keys(CloudStore store, String part) throws CloudException {
        return store.list("", ListCursor.START, 100).items().stream().map(item -> item.key().value())
                .filter(key -> key.contains(part)).toList();
    }

    private List<Path> packs(String target) throws Exception {
        try (var files = Files.walk(folder.resolve(target))) {
            return files.filter(file -> file.toString().endsWith(".pack.object")).sorted().toList();
        }
    }

    private AuditReport audit(String target) throws Exception {
        node.engine().auditor().requestAudit(target).orElseThrow();
        node.engine().auditor().runDueAudits();
        return node.engine().auditor().reports().stream().filter(report -> report.target().equals(target)).findFirst()
                .orElseThrow();
    }

    private List<String> alarms() {
        return node.engine().alarms().stream().map(Alarm::subject).toList();
    }

    @Test
    void objectsAndBackupsGoToBothBeforeTheLocalBytesGo() throws Exception {
        tierAll();
        assertThat(keys(node.cloud(), ".pack")).hasSize(2).isEqualTo(keys(node.deep(), ".pack"));
        for (CloudStore store : List.of(node.cloud(), node.deep())) {
            assertThat(keys(store, "/backups/" + node.bucket().ref())).isNotEmpty();
            assertThat(keys(store, "/backups/namespace/")).isNotEmpty();
        }
        everythingReads();
        assertThat(alarms()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"cold", "deep"})
    void readsGoOnWhileOneTargetIsAway(String away) throws Exception {
        tierAll();
        var broken = away.equals("cold") ? faults : node.deepFaults();
        broken.onOpen((_, _, _) -> {
            throw new CloudException.Unavailable("away", Duration.ofSeconds(1));
        });
        everythingReads();
        assertThat(node.engine().requestedRecalls().recall(node.bucket().ref(), node.candidate("k").generation().key(),
                "r")).isNotNull();
        assertThat(node.settle(now())).isTrue();
        broken.none();
        assertThat(node.read("k")).isEqualTo(BYTES);
    }

    /** Encrypted bytes are checked by the reader of the target, plain ones by the store. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void damagedBytesAreReadFromTheOtherTarget(boolean encrypted) throws Exception {
        if (!encrypted) {
            node.close();
            folder = folder.resolve("plain");
            node = TestNode.open(folder, setup().withKeys(EncryptionKeys.NONE));
            node.createBucket();
            node.put("k", BYTES);
        }
        tierAll();
        for (String place : List.of("target", "deep")) {
            for (Path pack : packs(place)) {
                byte[] bytes = Files.readAllBytes(pack);
                bytes[place.equals("deep") ? bytes.length / 3 : bytes.length * 2 / 3] ^= 1;
                Files.write(pack, bytes);
            }
        }
        for (int at = 0; at < BYTES.length - 100; at += 10_000) {
            try (ObjectContent range = node.open("k")) {
                range.select(new ByteRange(at, 100));
                ByteBuffer few = ByteBuffer.allocate(100);
                while (few.hasRemaining()) {
                    assertThat(range.read(few)).isPositive();
                }
                assertThat(few.array()).isEqualTo(Arrays.copyOfRange(BYTES, at, at + 100));
            }
        }
        everythingReads();
        everythingReads();
    }

    /** Compressed bytes have a table of their blocks, frames that zstd refuses, and such that it takes for others. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void damagedCompressedBytesAreReadFromTheOtherTarget(boolean table) throws Exception {
        node.close();
        folder = folder.resolve("plain");
        node = TestNode.open(folder, setup().withKeys(EncryptionKeys.NONE).withMetachunks(1 << 20));
        node.createBucket();
        byte[] text = text(1 << 20);
        put.clear();
        put.put("k", text);
        node.put("k", text);
        run(1, "[deep, cold]");
        settle();
        byte[] whole = Files.readAllBytes(packs("target").getFirst());
        assertThat(whole.length).isLessThan(text.length);
        int content = (int) remote("k").offset();
        int stored = (int) remote("k").stored();
        for (int at = table ? content : content + 16; at < content
                + (table ? 16 : stored); at += table ? 5 : stored / 40) {
            for (String place : List.of("target", "deep")) {
                byte[] bytes = whole.clone();
                bytes[at] ^= 1;
                Files.write(packs(place).getFirst(), bytes);
                everythingReads();
                try (ObjectContent range = node.open("k")) {
                    range.select(new ByteRange(600_000, 10));
                    ByteBuffer ten = ByteBuffer.allocate(10);
                    while (ten.hasRemaining()) {
                        assertThat(range.read(ten)).isPositive();
                    }
                    assertThat(ten.array()).isEqualTo(Arrays.copyOfRange(text, 600_000, 600_010));
                }
                Files.write(packs(place).getFirst(), whole);
            }
        }
    }

    private RemoteCopy remote(String key) throws Exception {
        return ((Location.Remote) node.directory().metachunks()
                .of(node.bucket().ref(), node.candidate(key).generation()).orElseThrow().getFirst().location()).copy();
    }

    private static byte[] text(int length) {
        byte[] text = bytes(7, length);
        for (int i = 0; i < length; i++) {
            text[i] = (byte) ('a' + (text[i] & 7));
        }
        return text;
    }

    @Test
    void nothingGoesWhileOneTargetTakesNothing() throws Exception {
        node.deepFaults().onPut((_, _, _, _, _) -> {
            throw new CloudException.Unavailable("deep is away", Duration.ofSeconds(1));
        });
        run(1, "[cold, deep]");
        node.workUntil(() -> node.engine().alarms().stream()
                .anyMatch(alarm -> alarm.subject().equals("target " + TestNode.PAIR)));
        assertThat(target()).as("still here").isEmpty();
        assertThat(node.engine().alarms()).anySatisfy(alarm -> {
            assertThat(alarm.subject()).isEqualTo("target " + TestNode.PAIR);
            assertThat(alarm.message()).contains("deep is away");
        });

        node.deepFaults().none();
        node.clock().advance(Duration.ofMinutes(10));
        node.engine().targetChecks().checkTargets();
        assertThat(alarms()).isEmpty();
        settle();
        assertThat(target()).contains(TestNode.PAIR);
        collectPastTheGrace();
        assertThat(keys(node.cloud(), ".pack")).as("what cold alone had taken is gone")
                .isEqualTo(keys(node.deep(), ".pack")).hasSize(1);
        assertThat(notes()).isEmpty();
        everythingReads();
    }

    @ParameterizedTest
    @ValueSource(strings = {"cold", "deep"})
    void theAuditOfATargetRepairsItFromTheOther(String name) throws Exception {
        tierAll();
        String place = name.equals("cold") ? "target" : "deep";
        List<Path> packs = packs(place);
        Files.delete(packs.getFirst());
        byte[] bytes = Files.readAllBytes(packs.getLast());
        bytes[bytes.length / 2] ^= 1;
        Files.write(packs.getLast(), bytes);
        node.clock().advance(Duration.ofDays(2));
        for (int i = 0; i < 1000 && alarms().isEmpty(); i++) {
            everythingReads();
        }
        assertThat(alarms()).as("from the first read that the other copy made good")
                .containsExactly("copies in target " + name);

        AuditReport report = audit(name);
        assertThat(report.waits()).isEmpty();
        assertThat(report.count(Figure.REPAIRED)).isEqualTo(2);
        assertThat(report.troubles()).isEmpty();
        assertThat(report.count(Figure.FOREIGN) + report.count(Figure.UNOWNED)).isZero();
        assertThat(alarms()).containsExactly("objects repaired in target " + name);

        // Each copy alone is whole, under the pointers that were there before.
        (name.equals("cold") ? node.deepFaults() : faults).onOpen((_, _, _) -> {
            throw new CloudException.Unavailable("away", Duration.ofSeconds(1));
        });
        everythingReads();
        node.deepFaults().none();
        faults.none();
        AuditReport again = audit(name);
        assertThat(again.count(Figure.REPAIRED)).isZero();
        assertThat(again.count(Figure.OBJECTS)).isEqualTo(2);
        assertThat(alarms()).isEmpty();

        for (String key : put.keySet()) {
            node.delete(key);
        }
        node.clock().advance(TestNode.GARBAGE_GRACE.plus(TestNode.LONGEST_UPLOAD).plusHours(1));
        node.engine().collector().run();
        assertThat(keys(node.cloud(), ".pack")).isEmpty();
        assertThat(keys(node.deep(), ".pack")).isEmpty();
    }

    @Test
    void theAuditMendsObjectsThatAreDamagedInBothTargets() throws Exception {
        tierAll();
        for (String place : List.of("target", "deep")) {
            for (Path pack : packs(place)) {
                byte[] bytes = Files.readAllBytes(pack);
                bytes[place.equals("deep") ? bytes.length / 3 : bytes.length * 2 / 3] ^= 1;
                Files.write(pack, bytes);
            }
        }
        AuditReport report = audit("cold");
        assertThat(report.count(Figure.REPAIRED)).isEqualTo(2);
        assertThat(report.troubles()).isEmpty();
        assertThat(audit("deep").count(Figure.REPAIRED)).isZero();
        for (var away : List.of(faults, node.deepFaults())) {
            away.onOpen((_, _, _) -> {
                throw new CloudException.Unavailable("away", Duration.ofSeconds(1));
            });
            everythingReads();
            away.none();
        }
    }

    /** The process is no more. */
    private static final class Ended extends Error {
        private static final long serialVersionUID = 1;
    }

    @Test
    void aNodeThatEndsBetweenTheTwoCopiesLeavesNothingHalf() throws Exception {
        AtomicInteger ended = new AtomicInteger();
        node.deepFaults().onPut((_, _, _, _, _) -> {
            ended.incrementAndGet();
            throw new Ended();
        });
        run(1, "[cold, deep]");
        node.workUntil(() -> ended.get() > 0);
        assertThat(keys(node.cloud(), ".pack")).as("the first copy").isNotEmpty();
        assertThat(keys(node.deep(), ".pack")).isEmpty();
        node.close();
        node = TestNode.open(folder, setup());
        node.inForce(to(1, "[cold, deep]"));
        settle();
        everythingReads();
        collectPastTheGrace();
        assertThat(keys(node.cloud(), ".pack")).hasSize(1).isEqualTo(keys(node.deep(), ".pack"));
        assertThat(notes()).isEmpty();
        everythingReads();
    }

    @Test
    void deadBytesLeaveBoth() throws Exception {
        tierAll();
        List<String> former = keys(node.deep(), ".pack");
        for (int i = 0; i < 5; i++) {
            node.delete("small-" + i);
            put.remove("small-" + i);
        }
        node.clock().advance(TestNode.DEAD.plusDays(1));
        node.engine().collector().run();
        node.clock().advance(TestNode.DEAD.plusDays(1));
        node.engine().collector().run();
        collectPastTheGrace();
        assertThat(keys(node.cloud(), ".pack")).hasSize(2).isEqualTo(keys(node.deep(), ".pack")).isNotEqualTo(former);
        everythingReads();
    }

    private void evacuate() throws Exception {
        do {
            assertThat(node.settle(now())).isTrue();
        } while (node.engine().loop().evacuate());
    }

    /** Cold is emptied into a third target: deep keeps its copies, and the pointers name deep and the third one. */
    @Test
    void oneCopyMovesToAThirdTargetAndTheOtherOneStays() throws Exception {
        tierAll();
        node.delete("small-3");
        put.remove("small-3");
        List<Path> stay = packs("deep");
        List<String> keys = keys(node.deep(), ".pack");
        AtomicInteger puts = new AtomicInteger();
        node.deepFaults().onPut((store, key, source, condition, journal) -> {
            puts.addAndGet(key.value().endsWith(".pack") ? 1 : 0);
            return store.put(key, source, condition, journal);
        });
        node.emptyInto("far");
        evacuate();

        assertThat(target()).contains(TestNode.OTHER_PAIR);
        assertThat(node.candidate("small-1").target()).contains(TestNode.OTHER_PAIR);
        assertThat(node.stat("small-1").storageClass()).isEqualTo(TestNode.OTHER_PAIR);
        assertThat(puts).as("deep gets nothing").hasValue(0);
        assertThat(packs("deep")).isEqualTo(stay);
        assertThat(keys(node.far(), ".pack")).isEqualTo(keys);
        assertThat(keys(node.far(), "/backups/" + node.bucket().ref())).isNotEmpty();
        assertThat(keys(node.far(), "/backups/namespace/")).isNotEmpty();
        assertThat(node.directory().objects().usageByTarget(node.bucket().ref())).containsOnlyKeys(TestNode.OTHER_PAIR);
        everythingReads();
        assertThat(keys(node.cloud(), ".pack")).as("backups may still point there").isEqualTo(keys);
        collectPastTheGrace();
        assertThat(keys(node.cloud(), ".pack")).isEmpty();
        assertThat(packs("deep")).isEqualTo(stay);
        everythingReads();
        // Each copy alone is whole.
        node.deepFaults().onOpen((_, _, _) -> {
            throw new CloudException.Unavailable("away", Duration.ofSeconds(1));
        });
        everythingReads();
        node.deepFaults().none();
        Files.delete(folder.resolve("emptied"));

        node.clock().advance(TestNode.DEAD.plusDays(1));
        node.engine().collector().run();
        everythingReads();
        for (String key : put.keySet()) {
            node.delete(key);
        }
        collectPastTheGrace();
        assertThat(keys(node.deep(), ".pack")).as("dead bytes have left both of the new pair").isEmpty();
        assertThat(keys(node.far(), ".pack")).isEmpty();
        assertThat(notes()).isEmpty();
    }

    @Test
    void aTargetThatIsLostIsEmptiedFromTheOtherCopies() throws Exception {
        tierAll();
        for (Path pack : packs("target")) {
            Files.delete(pack);
        }
        faults.onStat((_, _) -> {
            throw new CloudException.Unavailable("lost", Duration.ofSeconds(1));
        });
        node.emptyInto("far");
        evacuate();

        assertThat(target()).contains(TestNode.OTHER_PAIR);
        assertThat(keys(node.far(), ".pack")).isEqualTo(keys(node.deep(), ".pack")).hasSize(2);
        everythingReads();
    }

    /** Something may have stood in the third target under that key, and may still come to: both copies are sent anew. */
    @Test
    void aKeyIsNeverUsedTwiceInATarget() throws Exception {
        tierAll();
        List<String> former = keys(node.deep(), ".pack");
        node.emptyInto("far");
        node.farFaults().onPut((_, _, _, _, _) -> {
            throw new CloudException.Unavailable("away", Duration.ofSeconds(1));
        });
        assertThat(node.engine().loop().evacuate()).isFalse();
        assertThat(target()).contains(TestNode.PAIR);
        assertThat(notes()).as("of what may have come to stand there").hasSize(2);
        node.farFaults().none();
        node.clock().advance(Duration.ofMinutes(10));
        evacuate();

        assertThat(target()).contains(TestNode.OTHER_PAIR);
        everythingReads();
        node.clock().advance(TestNode.RELEASE_GRACE.plusMinutes(1));
        assertThat(node.settle(monthAhead())).isTrue();
        collectPastTheGrace();
        collectPastTheGrace();
        assertThat(keys(node.cloud(), ".pack")).isEmpty();
        assertThat(keys(node.deep(), ".pack")).isEqualTo(keys(node.far(), ".pack")).doesNotContainAnyElementsOf(former);
        everythingReads();
        assertThat(notes()).isEmpty();
    }

    /** Changes bytes so that the length and the CRC-32C stay as they were, as anybody can who may write to the target. */
    private void forge(String place) throws Exception {
        long remainder = 1;
        for (int bit = 0; bit < 8; bit++) {
            remainder = (remainder & 1) == 1 ? remainder >>> 1 ^ 0x9A6C_9329_AC4B_C9B5L : remainder >>> 1;
        }
        byte[] change = ByteBuffer.allocate(9).order(ByteOrder.LITTLE_ENDIAN).put((byte) 1).putLong(remainder).array();
        for (Path pack : packs(place)) {
            byte[] bytes = Files.readAllBytes(pack);
            for (int i = 0; i < change.length; i++) {
                bytes[bytes.length / 2 + i] ^= change[i];
            }
            Files.write(pack, bytes);
        }
    }

    @Test
    void aForgedCopyIsNeverMovedInPlaceOfTheGoodOne() throws Exception {
        tierAll();
        forge("deep");
        faults.onOpen((_, _, _) -> {
            throw new CloudException.Unavailable("away", Duration.ofSeconds(1));
        });
        node.emptyInto("far");
        assertThat(node.engine().loop().evacuate()).isFalse();
        assertThat(target()).as("the good copy cannot be read now").contains(TestNode.PAIR);

        faults.none();
        node.clock().advance(Duration.ofMinutes(10));
        evacuate();
        node.clock().advance(TestNode.RELEASE_GRACE.plusMinutes(1));
        assertThat(node.settle(monthAhead())).isTrue();
        collectPastTheGrace();
        assertThat(target()).contains(TestNode.OTHER_PAIR);
        assertThat(keys(node.cloud(), ".pack")).isEmpty();
        everythingReads();
    }

    @Test
    void theAuditFindsAForgedCopyAndWritesItAnew() throws Exception {
        tierAll();
        forge("deep");
        assertThat(audit("deep").count(Figure.REPAIRED)).isEqualTo(2);
        faults.onOpen((_, _, _) -> {
            throw new CloudException.Unavailable("away", Duration.ofSeconds(1));
        });
        everythingReads();
    }

    /** A listing between audits reads nothing that nobody has missed. */
    @Test
    void aForgedCopyThatAReadHasFoundIsWrittenAnewByTheNextListing() throws Exception {
        tierAll();
        assertThat(audit("deep").count(Figure.REPAIRED)).isZero();
        forge("deep");
        faults.onOpen((_, _, _) -> {
            throw new CloudException.Unavailable("away", Duration.ofSeconds(1));
        });
        assertThatThrownBy(() -> node.read("k")).isInstanceOf(ObjectStoreException.class);
        faults.none();
        assertThat(alarms()).contains("copies in target deep");

        node.clock().advance(Duration.ofMinutes(11));
        node.engine().auditor().runDueAudits();

        assertThat(node.engine().auditor().reports()).filteredOn(report -> report.target().equals("deep"))
                .extracting(report -> report.count(Figure.REPAIRED)).containsExactly(1L);
        assertThat(alarms()).containsExactly("objects repaired in target deep");
    }

    @Test
    void nothingIsRepairedFromAForgedCopy() throws Exception {
        tierAll();
        forge("deep");
        for (Path pack : packs("target")) {
            Files.delete(pack);
        }
        for (String name : List.of("cold", "deep", "cold")) {
            AuditReport report = audit(name);
            assertThat(report.count(Figure.REPAIRED)).as(name).isZero();
            assertThat(report.troubles()).extracting(FaultSummary::cause)
                    .containsExactly(name.equals("cold") ? Cause.MISSING : Cause.ALTERED);
        }
        assertThat(packs("target")).isEmpty();
    }

    @Test
    void whatIsDamagedInOneIsNotLostWhileTheOtherIsAway() throws Exception {
        tierAll();
        for (Path pack : packs("target")) {
            byte[] bytes = Files.readAllBytes(pack);
            bytes[bytes.length / 2] ^= 1;
            Files.write(pack, bytes);
        }
        node.deepFaults().onOpen((_, _, _) -> {
            throw new CloudException.Unavailable("away", Duration.ofSeconds(1));
        });

        assertThatThrownBy(() -> node.read("k")).isInstanceOf(ObjectStoreException.Unavailable.class);

        node.deepFaults().none();
        everythingReads();
    }

    @Test
    void whatIsDamagedInBothIsLost() throws Exception {
        tierAll();
        Files.delete(packs("target").getFirst());
        Files.delete(packs("deep").getFirst());
        assertThat(audit("cold").troubles()).hasSize(1);
        assertThat(alarms()).contains("objects missing in target cold");
    }

    @ParameterizedTest
    @ValueSource(strings = {"cold", "deep"})
    void aRuleThatNamesOneOfThemMovesObjectsOutOfThePair(String target) throws Exception {
        tierAll();
        run(2, target);
        settle();
        assertThat(target()).contains(target);
        everythingReads();
        run(3, "[cold, deep]");
        settle();
        assertThat(target()).contains(TestNode.PAIR);
        everythingReads();
        node.clock().advance(TestNode.GARBAGE_GRACE.plus(TestNode.LONGEST_UPLOAD).plusHours(1));
        node.engine().collector().run();
        assertThat(keys(node.cloud(), ".pack")).hasSameSizeAs(keys(node.deep(), ".pack"));
        everythingReads();
    }

    @Test
    void anEvacuationReplacesACopyThatArrivedEmpty() throws Exception {
        put.put("k", bytes(4, 32 << 20));
        node.put("k", put.get("k"));
        run(1, "[deep, cold]");
        settle();
        String emptied = ((Location.Remote) location()).copy().key();
        node.farFaults().empty(emptied);
        node.farFaults().onPut((store, key, source, condition, journal) -> {
            var stored = store.put(key, source, condition, journal);
            if (emptied.endsWith(key.value())) {
                throw new CloudException.OutcomeUnknown("the completion got no answer");
            }
            return stored;
        });
        node.emptyInto("far");

        assertThat(node.engine().loop().evacuate()).as("the pass that finds the empty copy plans its replacement")
                .isTrue();
        assertThat(target()).contains(TestNode.PAIR);
        node.clock().advance(Duration.ofMinutes(10));
        node.workUntil(() -> target().equals(Optional.of(TestNode.OTHER_PAIR)));

        assertThat(((Location.Remote) location()).copy().key()).isNotEqualTo(emptied);
        everythingReads();
    }

    @Test
    void aLargeObjectIsMovedAgainIfOneCopyHasLostItsBytes() throws Exception {
        put.put("k", bytes(4, 32 << 20));
        node.put("k", put.get("k"));
        run(1, "[deep, cold]");
        assertThat(node.settle(now())).isTrue();
        String emptied = ((Location.Both) location()).copy().key();
        node.deepFaults().empty(emptied);

        settle();

        assertThat(location()).isInstanceOfSatisfying(Location.Remote.class,
                remote -> assertThat(remote.copy().key()).isNotEqualTo(emptied));
        everythingReads();
    }
}
