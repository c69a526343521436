package io.spillway.tier.engine;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;

import io.spillway.cloud.api.CloudException;
import io.spillway.cloud.api.CloudKey;
import io.spillway.cloud.api.CloudReader;
import io.spillway.cloud.api.CloudReader.ReadRange;
import io.spillway.cloud.api.CloudRef;
import io.spillway.cloud.api.CloudStore;
import io.spillway.cluster.api.alarm.Alarm;
import io.spillway.cluster.api.alarm.AlarmBook;
import io.spillway.cluster.api.location.Location;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.tier.targets.Compression;
import io.spillway.tier.targets.Target;
import io.spillway.tier.targets.TargetCircuitBreaker;
import io.spillway.tier.targets.TargetWatch;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** Faults of a target are alarms before users call, and go with their causes. */
class TargetWatchTest extends EngineScenario {
    @BeforeEach
    void release() throws Exception {
        tier();
        assertThat(node.settle(monthAhead())).isTrue();
        assertThat(node.engine().alarms()).isEmpty();
    }

    @Test
    void aFolderThatIsNotMountedIsAnAlarmUntilItIsBack() throws Exception {
        Path target = folder.resolve("target");
        Path elsewhere = Files.move(target, folder.resolve("elsewhere"));
        Files.createDirectory(target);

        node.engine().targetChecks().checkTargets();

        assertThat(node.engine().alarms()).singleElement().extracting(Alarm::subject).isEqualTo("target cold");
        Files.delete(target);
        Files.move(elsewhere, target);
        node.clock().advance(Duration.ofMinutes(6));
        node.engine().targetChecks().checkTargets();
        assertThat(node.engine().alarms()).isEmpty();
    }

    @Test
    void anObjectThatSomebodyRemovedIsAnAlarmOnceItIsReadUntilItIsBack() throws Exception {
        Path pack = pack();
        byte[] bytes = Files.readAllBytes(pack);
        Files.delete(pack);
        readFails();

        node.engine().targetChecks().checkTargets();

        assertThat(node.engine().alarms()).singleElement()
                .satisfies(alarm -> assertThat(alarm.message()).contains("raw-2026/k"));
        assertThat(location()).as("the pointer stays").isInstanceOf(Location.Remote.class);
        node.engine().targetChecks().checkTargets();
        assertThat(node.engine().alarms()).hasSize(1);
        Files.write(pack, bytes);
        node.engine().targetChecks().checkTargets();
        assertThat(node.engine().alarms()).isEmpty();
        assertThat(node.read("k")).isEqualTo(BYTES);
    }

    @Test
    void aDamagedBucketDoesNotEndTheLook() throws Exception {
        Files.delete(pack());
        readFails();
        node.damage(node.bucket().ref());
        node.engine().targetChecks().checkTargets();
        assertThat(node.engine().alarms()).singleElement()
                .satisfies(alarm -> assertThat(alarm.message()).contains("reads of an object fail"));
    }

    @Test
    void theAlarmGoesWithTheObject() throws Exception {
        CloudKey key = new CloudKey(remoteKeys().getFirst());
        node.cloud().delete(java.util.List.of(node.cloud().stat(CloudRef.newest(key)).ref()));
        readFails();
        node.engine().targetChecks().checkTargets();
        assertThat(node.engine().alarms()).hasSize(1);
        node.delete("k");
        node.engine().targetChecks().checkTargets();
        assertThat(node.engine().alarms()).isEmpty();
    }

    /** Each call to a target that hangs takes minutes. */
    @Test
    void twoReadsWithoutAnAnswerAndOneFailedLookAreAnAlarm() throws Exception {
        var looks = new AtomicInteger();
        faults.onOpen((_, _, _) -> {
            throw new CloudException.Unavailable("no answer", Duration.ofSeconds(1));
        });
        CloudStore store = faults.apply(node.cloud());
        var slow = new Target("slow", "SLOW", store, () -> {
            looks.incrementAndGet();
            throw new CloudException.Unavailable("no answer", Duration.ofSeconds(1));
        }, setup().keys(), Compression.off());
        var alarms = new AlarmBook(node.clock());
        var breaker = new TargetCircuitBreaker(node.clock(), alarms, Optional::empty);
        breaker.recordUpload(slow);
        var watch = new TargetWatch(_ -> Optional.of(slow), breaker, alarms, new TargetWatch.Directory(
                node.directory().candidates(), node.directory().transitions(), node.directory().metachunks(),
                node.directory().objects()), node.clock(), System::nanoTime);
        CloudReader reader = watch.monitorReads("slow", store);
        for (int i = 0; i < 2; i++) {
            assertThatThrownBy(() -> reader.open(CloudRef.newest(new CloudKey("k")), ReadRange.of(0, 1)))
                    .isInstanceOf(CloudException.Unavailable.class);
        }

        watch.checkAll();

        assertThat(looks).hasValue(1);
        assertThat(alarms.activeAlarms()).singleElement().extracting(Alarm::subject).isEqualTo("target slow");
        assertThat(breaker.isPaused("slow")).isTrue();
    }

    @Test
    @Tag("slow")
    void aTargetThatHangsIsToldOfAndKeepsNoOtherFromBeingLookedAt() throws Exception {
        var answers = new Semaphore(0);
        var looks = new AtomicInteger();
        var hangs = new Target("hangs", "SLOW", node.cloud(), answers::acquireUninterruptibly, setup().keys(),
                Compression.off());
        var works = new Target("works", "FAST", node.cloud(), looks::incrementAndGet, setup().keys(),
                Compression.off());
        var alarms = new AlarmBook(node.clock());
        var breaker = new TargetCircuitBreaker(node.clock(), alarms, Optional::empty);
        breaker.recordUpload(hangs);
        breaker.recordUpload(works);
        var nanos = new AtomicLong();
        var watch = new TargetWatch(name -> Stream.of(hangs, works).filter(target -> target.name().equals(name))
                .findFirst(), breaker, alarms, new TargetWatch.Directory(node.directory().candidates(),
                        node.directory().transitions(), node.directory().metachunks(), node.directory().objects()),
                node.clock(), nanos::get);

        watch.checkAll();

        assertThat(looks).hasValue(1);
        assertThat(watch.unresponsiveSince("works")).isEmpty();
        nanos.addAndGet(Duration.ofSeconds(11).toNanos());
        assertThat(watch.unresponsiveSince("hangs")).isPresent();
        assertThat(alarms.activeAlarms()).isEmpty();

        nanos.addAndGet(Duration.ofSeconds(50).toNanos());
        watch.checkAll();

        assertThat(looks).hasValue(2);
        assertThat(alarms.activeAlarms()).singleElement().satisfies(alarm -> {
            assertThat(alarm.subject()).isEqualTo("target hangs");
            assertThat(alarm.message()).startsWith("does not answer since ");
        });

        answers.release(10);
        for (int i = 0; i < 6000 && !alarms.activeAlarms().isEmpty(); i++) {
            Thread.sleep(10);
        }
        assertThat(alarms.activeAlarms()).isEmpty();
    }

    @Test
    void aRunDoesNotWaitForARecallFromATargetThatIsAway() throws Exception {
        // Failures that came at once could pause the target before the first assertion.
        CountDownLatch timedOut = new CountDownLatch(1);
        faults.onOpen((_, _, _) -> {
            FarTargetScenario.await(timedOut);
            throw new CloudException.Unavailable("no answer", Duration.ofSeconds(1));
        });
        node.engine().requestedRecalls().recall(node.bucket().ref(), new ObjectKey("k"), "r");
        assertThat(node.engine().loop().awaitRunMoves("other", now(), Duration.ofMillis(50))).as("it may be a moment")
                .isFalse();
        timedOut.countDown();
        // Not earlier: any background call that meets the empty folder pauses the target at once.
        Path target = folder.resolve("target");
        Path elsewhere = Files.move(target, folder.resolve("elsewhere"));
        Files.createDirectory(target);

        node.engine().targetChecks().checkTargets();

        assertThat(node.engine().loop().awaitRunMoves("other", now(), Duration.ofMinutes(1))).isTrue();
        Files.delete(target);
        Files.move(elsewhere, target);
        faults.none();
        node.clock().advance(Duration.ofMinutes(6));
        node.workUntil(() -> location() instanceof Location.Local);
    }

    private void readFails() {
        assertThatThrownBy(() -> node.read("k")).isInstanceOf(ObjectStoreException.Damaged.class);
    }

    private Path pack() throws Exception {
        try (var files = Files.walk(folder.resolve("target"))) {
            return files.filter(file -> file.toString().endsWith(".pack.object")).findFirst().orElseThrow();
        }
    }
}
