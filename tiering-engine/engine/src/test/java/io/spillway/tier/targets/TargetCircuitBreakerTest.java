package io.spillway.tier.targets;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;

import io.spillway.cloud.api.CloudException;
import io.spillway.cloud.directory.DirectoryCloudStore;
import io.spillway.cloud.directory.DirectoryTarget;
import io.spillway.cluster.api.alarm.Alarm;
import io.spillway.cluster.api.alarm.AlarmBook;
import io.spillway.tier.encryption.EncryptionKeys;
import io.spillway.tier.node.FaultyCloud;
import io.spillway.tier.node.TestClock;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;

class TargetCircuitBreakerTest {
    private final CloudException timeout = new CloudException.Unavailable("timed out", Duration.ofSeconds(1));

    private final TestClock clock = new TestClock();
    private final AlarmBook alarms = new AlarmBook(clock);
    private final TargetCircuitBreaker breaker = new TargetCircuitBreaker(clock, alarms, Optional::empty);
    private final AtomicInteger probes = new AtomicInteger();
    private final AtomicReference<CloudException> probeFault = new AtomicReference<>();
    private final FaultyCloud.Faults faults = new FaultyCloud.Faults();
    @TempDir
    Path folder;
    private Target target;

    @BeforeEach
    void open() throws Exception {
        target = new Target("cold", "COLD", faults.apply(
                new DirectoryCloudStore(new DirectoryTarget(folder, DirectoryCloudStore.initializeTarget(folder), ""))),
                this::probe, EncryptionKeys.NONE, Compression.off());
    }

    @Test
    void aFewFailuresInARowPauseTheTargetWithOneAlarm() {
        breaker.recordFailure(target, timeout);
        breaker.recordFailure(target, timeout);
        assertThat(breaker.admits(target)).isTrue();
        breaker.recordFailure(target, timeout);
        assertThat(breaker.admits(target)).isFalse();
        breaker.recordFailure(target, timeout);
        assertThat(alarms.activeAlarms()).singleElement().extracting(Alarm::subject).isEqualTo("target cold");
    }

    @Test
    void aSuccessInBetweenForgivesTheFailures() {
        breaker.recordFailure(target, timeout);
        breaker.recordFailure(target, timeout);
        breaker.recordUpload(target);
        breaker.recordFailure(target, timeout);
        breaker.recordFailure(target, timeout);
        assertThat(breaker.admits(target)).isTrue();
    }

    @Test
    void aDenialPausesAtOnce() {
        breaker.recordFailure(target, new CloudException.AccessDenied("the key has expired"));
        assertThat(breaker.admits(target)).isFalse();
        assertThat(alarms.activeAlarms()).singleElement().extracting(Alarm::message).asString()
                .contains("the key has expired");
    }

    /** Each question that fails would begin the pause anew, and nobody would find out that the target is there again. */
    @Test
    void aPausedTargetIsNotAskedForItsRoom() {
        AtomicInteger asked = new AtomicInteger();
        faults.onRoom(_ -> {
            asked.incrementAndGet();
            throw new CloudException.AccessDenied("denied");
        });
        assertThat(breaker.hasFreeSpace(target, 1)).isFalse();
        assertThat(breaker.hasFreeSpace(target, 1)).isFalse();
        assertThat(asked).hasValue(1);
    }

    @Test
    void theAlarmOfATargetThatIsNoMoreGoes() {
        breaker.recordFailure(target, new CloudException.AccessDenied("the key has expired"));
        breaker.remove("cold");
        assertThat(alarms.activeAlarms()).isEmpty();
        assertThat(breaker.usedTargets()).isEmpty();
    }

    @Test
    void whatConcernsTheObjectAlonePausesNothing() {
        for (int i = 0; i < 10; i++) {
            breaker.recordFailure(target, new CloudException.NotFound("no such key"));
            breaker.recordFailure(target, new CloudException.Corrupt("other bytes"));
        }
        assertThat(breaker.admits(target)).isTrue();
    }

    @Test
    void afterThePauseAProbeOpensTheTargetAgainAndClearsTheAlarm() {
        breaker.recordFailure(target, new CloudException.AccessDenied("denied"));
        clock.advance(TargetCircuitBreaker.FIRST_PAUSE);
        assertThat(breaker.admits(target)).isTrue();
        assertThat(probes).hasValue(1);
        assertThat(breaker.admits(target)).isTrue();
        assertThat(probes).hasValue(1);
        assertThat(alarms.activeAlarms()).isEmpty();
    }

    @Test
    void aFailedProbeDoublesThePauseUpToItsLimit() {
        probeFault.set(new CloudException.AccessDenied("still denied"));
        breaker.recordFailure(target, new CloudException.AccessDenied("denied"));
        clock.advance(TargetCircuitBreaker.FIRST_PAUSE);
        assertThat(breaker.admits(target)).isFalse();
        clock.advance(TargetCircuitBreaker.FIRST_PAUSE);
        assertThat(breaker.admits(target)).isFalse();
        assertThat(probes).hasValue(1);
        clock.advance(TargetCircuitBreaker.FIRST_PAUSE);
        assertThat(breaker.admits(target)).isFalse();
        assertThat(probes).hasValue(2);
        for (int i = 0; i < 20; i++) {
            clock.advance(TargetCircuitBreaker.MAX_PAUSE);
            assertThat(breaker.admits(target)).isFalse();
        }
        assertThat(probes).hasValue(22);
    }

    /** Its alarm would come and go with every probe, and each time some objects would be read and sent in vain. */
    @Test
    void aTargetThatCanBeReadAndNotWrittenStaysPausedWithItsAlarm() {
        CloudException readOnly = new CloudException.AccessDenied("the key may not write");
        faults.onPut((_, _, _, _, _) -> {
            throw readOnly;
        });
        breaker.recordFailure(target, readOnly);
        Instant raised = alarms.activeAlarms().getFirst().since();
        for (int i = 0; i < 10; i++) {
            clock.advance(TargetCircuitBreaker.MAX_PAUSE);
            assertThat(breaker.admits(target)).isFalse();
            breaker.recordResponse(target);
            assertThat(alarms.activeAlarms()).singleElement().extracting(Alarm::since).isEqualTo(raised);
        }
        assertThat(probes).hasValue(10);

        faults.none();
        clock.advance(TargetCircuitBreaker.MAX_PAUSE);

        assertThat(breaker.admits(target)).isTrue();
        assertThat(alarms.activeAlarms()).isEmpty();
        assertThat(folder.resolve("spillway-probe")).as("nothing is left behind").satisfiesAnyOf(
                probe -> assertThat(probe).doesNotExist(), probe -> assertThat(probe).isEmptyDirectory());
    }

    /** A time server has corrected the clock by a day. */
    @Test
    void aClockThatIsSetBackEndsThePause() {
        breaker.recordFailure(target, new CloudException.AccessDenied("denied"));
        clock.advance(Duration.ofDays(-1));
        assertThat(breaker.admits(target)).isTrue();
    }

    private void probe() throws CloudException {
        probes.incrementAndGet();
        if (probeFault.get() != null) {
            throw probeFault.get();
        }
    }
}
