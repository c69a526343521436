package io.spillway.cluster.directory.engine;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.util.Optional;
import java.util.Random;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.object.ObjectLock.Bypass;
import io.spillway.cluster.api.object.ObjectLock.Change;
import io.spillway.cluster.api.object.ObjectLock.Mode;
import io.spillway.cluster.api.object.ObjectLock.Retention;
import io.spillway.cluster.api.object.ObjectRef;
import io.spillway.cluster.api.object.ObjectWriter.WriteCondition;
import io.spillway.cluster.directory.ContainerCommand.Graces;
import io.spillway.cluster.directory.ObjectCommand.CommitObject;
import io.spillway.cluster.directory.ObjectCommand.DeleteObject;
import io.spillway.cluster.directory.ObjectCommand.LockObject;
import io.spillway.cluster.directory.Outcome;
import io.spillway.cluster.directory.Refusal;
import io.spillway.cluster.directory.Writes;
import io.spillway.cluster.directory.engine.member.DirectorySettings;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;

/** A clock that is set to another time ends no retention. */
class ClockAndLocksTest {
    private static final Instant START = Instant.parse("2027-01-01T00:00:00Z");
    private static final AccountName ACCOUNT = new AccountName("default");
    private static final ObjectKey KEY = new ObjectKey("k");

    @TempDir
    Path folder;
    private final Random random = new Random(3);
    private final Writes writes = new Writes(random);
    private Instant now = START;
    private long ticks;
    private final Clock clock = ((InstantSource) () -> now).withZone(ZoneOffset.UTC);
    private ContainerRef bucket;
    private VersionId version;

    private DirectoryEngine open() throws IOException {
        return DirectoryEngine.open(DirectorySettings.defaultsForFolder(folder), clock, () -> ticks, random);
    }

    /** Time that really passes. */
    private void pass(Duration time) {
        now = now.plus(time);
        ticks += time.toNanos();
    }

    private void retain(DirectoryEngine directory, Instant until) {
        assertThat(directory.propose(new LockObject(bucket, KEY, Optional.of(version),
                new Change.Retain(Optional.of(new Retention(Mode.COMPLIANCE, until))), Bypass.NONE)))
                .isInstanceOf(Outcome.Done.class);
    }

    private Outcome delete(DirectoryEngine directory) {
        return directory.propose(new DeleteObject(bucket, KEY, Optional.of(version), WriteCondition.ALWAYS,
                VersionId.next(now.toEpochMilli(), random), new Graces(Duration.ZERO), Bypass.GOVERNANCE));
    }

    private void assertLocked(DirectoryEngine directory) {
        assertThat(delete(directory)).isInstanceOfSatisfying(Outcome.Refused.class,
                refused -> assertThat(refused.refusal()).isInstanceOf(Refusal.Locked.class));
    }

    @BeforeEach
    void lockAVersionForTenDays() throws IOException {
        try (DirectoryEngine directory = open()) {
            bucket = ((Outcome.Created) directory.createContainer(ACCOUNT,
                    new ContainerName("bucket"), Optional.empty(), true)).container().ref();
            CommitObject put = writes.put(bucket, KEY.value(), 1);
            version = put.version();
            assertThat(directory.propose(put)).isInstanceOf(Outcome.Written.class);
            retain(directory, START.plus(Duration.ofDays(10)));
        }
    }

    @Test
    void aRetentionEndsInTimeIfNobodyTouchesTheClock() throws Exception {
        try (DirectoryEngine directory = open()) {
            pass(Duration.ofDays(10).minusMillis(1));
            assertLocked(directory);
            assertThat(directory.lockedObject(ACCOUNT)).map(ObjectRef::key).contains(KEY);
            assertThat(directory.propose(writes.put(bucket, KEY.value(), 1))).isInstanceOf(Outcome.Written.class);
            assertThat(directory.lockedObject(ACCOUNT)).as("behind another version").map(ObjectRef::key).contains(KEY);
            pass(Duration.ofMillis(1));
            assertThat(directory.lockedObject(ACCOUNT)).isEmpty();
            assertThat(delete(directory)).isInstanceOf(Outcome.Deleted.class);
        }
    }

    @Test
    void aClockThatIsSetAheadEndsNone() throws IOException {
        try (DirectoryEngine directory = open()) {
            now = START.plus(Duration.ofDays(3650));
            assertLocked(directory);
            // A longer one by the wrong clock is no shorter by the time that passes.
            retain(directory, now.plus(Duration.ofDays(1)));
            pass(Duration.ofDays(2));
            assertLocked(directory);
        }
        try (DirectoryEngine directory = open()) {
            assertLocked(directory);
            now = START;
            pass(Duration.ofDays(7));
            assertLocked(directory);
        }
    }

    @Test
    void afterAClockWasAheadOnceNewDatesAreThoseOfTheRightClock() throws IOException {
        try (DirectoryEngine directory = open()) {
            now = START.plus(Duration.ofDays(3650));
            assertThat(directory.propose(writes.put(bucket, "other", 1))).isInstanceOf(Outcome.Written.class);
            now = START;
            CommitObject put = writes.put(bucket, KEY.value(), 1);
            version = put.version();
            assertThat(directory.propose(put)).isInstanceOf(Outcome.Written.class);
            retain(directory, START.plus(Duration.ofDays(2)));
            pass(Duration.ofDays(2).minusSeconds(1));
            assertLocked(directory);
            pass(Duration.ofSeconds(1));
            assertThat(delete(directory)).isInstanceOf(Outcome.Deleted.class);
        }
    }

    @Test
    void aClockThatIsSetBackEndsNone() throws IOException {
        try (DirectoryEngine directory = open()) {
            now = START.minus(Duration.ofDays(3650));
            assertLocked(directory);
            pass(Duration.ofDays(9));
            assertLocked(directory);
        }
    }

    @Test
    void aClockThatIsSetWhileTheNodeIsOffEndsNoneAndTimeThatWasMissedIsMadeUp() throws IOException {
        now = START.plus(Duration.ofDays(11));
        try (DirectoryEngine directory = open()) {
            assertLocked(directory);
            // A tenth faster than the clock.
            pass(Duration.ofDays(9));
            assertLocked(directory);
            pass(Duration.ofHours(3));
            assertThat(delete(directory)).isInstanceOf(Outcome.Deleted.class);
        }
    }
}
