package io.spillway.tier.engine;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

import io.spillway.cloud.api.CloudException;
import io.spillway.cluster.api.location.Location;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.object.ArchivedObjects.Restoration;
import io.spillway.cluster.api.object.ArchivedObjects.Speed;
import io.spillway.cluster.api.object.ObjectRef;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.tier.move.PackLimits;
import io.spillway.tier.node.ArchivingCloud;
import io.spillway.tier.node.FaultyCloud;
import io.spillway.tier.node.Policies;
import io.spillway.tier.node.TestNode;
import io.spillway.tier.run.RunRequest;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/** A rule keeps copies in {@code cold}, an archive class, and in {@code deep}, which is read at once until it is lost. */
class PairWithArchiveTest extends EngineScenario {
    private static final Duration TAKES = Duration.ofHours(5);
    private static final int PACKS = 2;

    private final TestNode.Setup plain = TestNode.Setup.plain();
    private final ArchivingCloud cloud = new ArchivingCloud(plain.clock(), TAKES);
    private final Map<String, byte[]> put = new TreeMap<>(Map.of("k", BYTES));

    @Override
    TestNode.Setup setup() {
        return plain.withArchive(cloud).withPacks(new PackLimits(256 << 10, 100, TestNode.DEAD));
    }

    @BeforeEach
    void moveAll() throws Exception {
        for (int i = 0; i < 5; i++) {
            put.put("small-" + i, bytes(100 + i, 1_000 + i));
            node.put("small-" + i, put.get("small-" + i));
        }
        run(1, "[cold, deep]");
        assertThat(node.settle(now())).isTrue();
        node.clock().advance(TestNode.RELEASE_GRACE.plusMinutes(1));
        assertThat(node.settle(monthAhead())).isTrue();
        assertThat(location("k")).isInstanceOf(Location.Remote.class);
        everythingReads();
    }

    private void run(long number, String target) throws Exception {
        node.engine().runs().run(new RunRequest(node.inForce(Policies.version(number, """
                apiVersion: spillway/v1
                policy: archive
                applies: { account: default, containers: ["raw-*"] }
                rules:
                  - { name: old, when: 'object.age > days(30)', then: { tier: %s } }
                """.formatted(target))), monthAhead(), RunRequest.Reach.EVERYTHING));
    }

    private Location location(String key) throws Exception {
        return node.directory().metachunks().of(node.bucket().ref(), node.candidate(key).generation()).orElseThrow()
                .getFirst().location();
    }

    private void everythingReads() throws Exception {
        for (Map.Entry<String, byte[]> object : put.entrySet()) {
            assertThat(node.read(object.getKey())).as(object.getKey()).isEqualTo(object.getValue());
        }
    }

    private List<Path> packsOfDeep() throws Exception {
        try (var files = Files.walk(folder.resolve("deep"))) {
            return files.filter(file -> file.toString().endsWith(".pack.object")).toList();
        }
    }

    private void lose() throws Exception {
        for (Path pack : packsOfDeep()) {
            Files.delete(pack);
        }
    }

    private void pass(Duration time) {
        node.clock().advance(time);
        node.engine().restores().pollRestores();
    }

    private Optional<Restoration> restore(String key) throws Exception {
        return node.cluster().store().restore(node.context(), ref(key), 2, Speed.STANDARD);
    }

    private static ObjectRef ref(String key) {
        return ObjectRef.current(TestNode.BUCKET, new ObjectKey(key));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aRestoreMakesTheCopyReadableThatIsLeft(boolean lost) throws Exception {
        assertThatExceptionOfType(ObjectStoreException.NotArchived.class).isThrownBy(() -> restore("small-0"));
        if (lost) {
            lose();
        } else {
            node.deepFaults().onOpen((_, _, _) -> {
                throw new CloudException.Unavailable("away", Duration.ofSeconds(1));
            });
            FaultyCloud.StatFault away = (_, _) -> {
                throw new CloudException.Unavailable("away", Duration.ofSeconds(1));
            };
            node.deepFaults().onStat(away);
            node.deepFaults().onRecorded(away);
        }
        for (String key : put.keySet()) {
            assertThatExceptionOfType(lost
                    ? ObjectStoreException.Archived.class
                    : ObjectStoreException.Unavailable.class).as("it may be back soon")
                    .isThrownBy(() -> node.read(key));
            assertThat(restore(key).isPresent()).isEqualTo(key.startsWith("small") && !key.equals("small-0"));
            assertThat(node.stat(key).mayBeRestored()).isTrue();
            assertThat(node.cluster().store().restoration(node.context(), ref(key)))
                    .contains(new Restoration.InProgress());
        }
        assertThat(cloud.requests()).hasSize(PACKS);
        pass(TAKES.plusMinutes(1));
        everythingReads();
        assertThat(restore("k")).as("for longer").containsInstanceOf(Restoration.Done.class);
    }

    @Test
    void aRecallRestoresWhatIsLeft() throws Exception {
        for (String key : List.of("k", "small-0")) {
            node.engine().requestedRecalls().recall(node.bucket().ref(), new ObjectKey(key), "test");
            assertThat(node.settle(now())).isTrue();
            assertThat(location(key)).isInstanceOf(Location.Local.class);
        }
        assertThat(cloud.requests()).as("both were read at once").isEmpty();
        lose();
        node.engine().requestedRecalls().recall(node.bucket().ref(), new ObjectKey("small-1"), "test");
        node.engine().requestedRecalls().recall(node.bucket().ref(), new ObjectKey("small-2"), "test");
        assertThat(node.settle(now())).as("it takes hours, for which nobody waits").isTrue();
        assertThat(location("small-1")).isInstanceOf(Location.Remote.class);
        pass(TAKES.plusMinutes(1));
        assertThat(node.settle(now())).isTrue();
        for (String key : List.of("small-1", "small-2")) {
            // The two recalls may run as one batch, which is stored inline, or apart, as chunks.
            assertThat(location(key)).isInstanceOfAny(Location.Inline.class, Location.Local.class);
            assertThat(node.read(key)).isEqualTo(put.get(key));
        }
        assertThat(cloud.requests()).hasSize(1);
    }

    /** The node may have been restored from the archive, and not have the other one at all. */
    @ParameterizedTest
    @ValueSource(strings = {"deep", "cold"})
    void aRuleThatNamesAnotherTargetMovesWhatIsLeft(String target) throws Exception {
        lose();
        if (target.equals("cold")) {
            node.forgetDeep();
        }
        run(2, target);
        assertThat(node.settle(now())).as("it takes hours, for which nobody waits").isTrue();
        assertThat(((Location.Remote) location("k")).copy().target()).isEqualTo(TestNode.PAIR);
        cloud.awaitRequests(PACKS);
        while (node.engine().restores().runningCount() < PACKS) {
            // The cloud knows of a request before it is noted here.
            TimeUnit.MILLISECONDS.sleep(10);
        }
        pass(TAKES.plusMinutes(1));
        assertThat(node.settle(now())).isTrue();
        for (String key : put.keySet()) {
            assertThat(((Location.Remote) location(key)).copy().target()).as(key).isEqualTo(target);
        }
        assertThat(cloud.requests()).hasSize(PACKS);
    }

    @Test
    void theAuditRestoresWhatIsLeftAndThenCopiesIt() throws Exception {
        lose();
        node.clock().advance(Duration.ofDays(2));
        audit();
        assertThat(packsOfDeep()).isEmpty();
        assertThat(cloud.requests()).hasSize(PACKS);
        pass(TAKES.plusMinutes(1));
        audit();
        assertThat(packsOfDeep()).hasSize(PACKS);
        pass(Duration.ofDays(30));
        everythingReads();
        assertThat(cloud.requests()).hasSize(PACKS);
    }

    private void audit() throws Exception {
        node.engine().auditor().requestAudit("deep").orElseThrow();
        node.engine().auditor().runDueAudits();
    }
}
