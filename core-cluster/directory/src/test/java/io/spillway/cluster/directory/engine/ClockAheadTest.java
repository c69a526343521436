package io.spillway.cluster.directory.engine;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.transition.Candidates.Candidate;
import io.spillway.cluster.api.transition.Candidates.IncrementalScan;
import io.spillway.cluster.api.transition.Candidates.Review;
import io.spillway.cluster.api.transition.Candidates.VersionCursor;
import io.spillway.cluster.api.transition.Expiry;
import io.spillway.cluster.api.transition.Expiry.ByRule;
import io.spillway.cluster.api.transition.Expiry.Due;
import io.spillway.cluster.api.transition.Expiry.Result;
import io.spillway.cluster.directory.ObjectCommand.CommitObject;
import io.spillway.cluster.directory.Outcome;
import io.spillway.cluster.directory.Writes;
import io.spillway.cluster.directory.engine.member.DirectorySettings;
import io.spillway.policy.predicate.Predicate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;

class ClockAheadTest {
    @TempDir
    Path folder;
    private final Random random = new Random(3);
    private final Writes writes = new Writes(random);
    private Instant now = Instant.parse("2027-01-01T00:00:00Z");
    private final Clock clock = ((InstantSource) () -> now).withZone(ZoneOffset.UTC);

    private long ticks;

    private DirectoryEngine open() throws IOException {
        return DirectoryEngine.open(DirectorySettings.defaultsForFolder(folder), clock, () -> ticks, random);
    }

    private void pass(Duration time) {
        now = now.plus(time);
        ticks += time.toNanos();
    }

    @Test
    void aClockThatIsAheadForAMomentLeavesWhatCanBeBroughtBack() throws Exception {
        ContainerRef ref;
        try (DirectoryEngine directory = open()) {
            ref = ((Outcome.Created) directory.createContainer(new AccountName("default"), new ContainerName("bucket"),
                    Optional.empty())).container().ref();
            CommitObject put = writes.put(ref, "k", 1);
            directory.propose(put);
            assertThat(directory.expiry().expire(ref, new ByRule("old", 1, "all", 100, Optional.empty()),
                    List.of(new Due(new ObjectKey("k"), put.version(), 1, Optional.empty())))).isEqualTo(
                            new Result(1, 0));
        }
        now = now.plus(Duration.ofDays(10));
        try (DirectoryEngine directory = open()) {
            pass(Duration.ofSeconds(14));
            directory.propose(writes.put(ref, "other", 1));
            assertThat(directory.garbage().dueNotes(ref, now, Optional.empty(), 10)).isEmpty();
        }
        now = now.minus(Duration.ofDays(10));
        try (DirectoryEngine directory = open()) {
            pass(Duration.ofDays(7).minusMinutes(1));
            assertThat(directory.garbage().dueNotes(ref, now, Optional.empty(), 10)).isEmpty();
            pass(Duration.ofMinutes(1));
            assertThat(directory.garbage().dueNotes(ref, now, Optional.empty(), 10)).hasSize(1);
        }
    }

    /** An hour after the first ten, the brake still knows them, whatever the clock says. */
    @Test
    void aClockThatIsSetAheadDoesNotLetGoOfTheBrake() throws Exception {
        try (DirectoryEngine directory = open()) {
            ContainerRef ref = ((Outcome.Created) directory.createContainer(new AccountName("default"),
                    new ContainerName("bucket"), Optional.empty())).container().ref();
            List<Due> due = new ArrayList<>();
            for (int i = 0; i < 20; i++) {
                CommitObject put = writes.put(ref, "k" + i, 1);
                directory.propose(put);
                due.add(new Due(new ObjectKey("k" + i), put.version(), 1, Optional.empty()));
            }
            ByRule rule = new ByRule("old", 1, "all", 10, Optional.empty());
            assertThat(directory.expiry().expire(ref, rule, due.subList(0, 10))).isEqualTo(new Result(10, 0));
            now = now.plus(Duration.ofDays(10));
            assertThat(directory.expiry().expire(ref, rule, due.subList(10, 20))).isEqualTo(new Result(0, 10));
        }
    }

    @Test
    void garbageGoesInTimeAlthoughTheClockWasAYearAheadOnce() throws Exception {
        ContainerRef ref;
        try (DirectoryEngine directory = open()) {
            ref = ((Outcome.Created) directory.createContainer(new AccountName("default"), new ContainerName("bucket"),
                    Optional.empty())).container().ref();
        }
        now = Instant.parse("2026-01-01T00:00:00Z");
        try (DirectoryEngine directory = open()) {
            directory.propose(writes.put(ref, "k", 1));
            directory.propose(writes.put(ref, "k", 1));
            assertThat(directory.garbage().dueNotes(ref, now, Optional.empty(), 10)).isNotEmpty();
            assertThat(directory.garbage().containersWithGarbage(now, Optional.empty(), 10)).containsExactly(ref);
        }
    }

    private Instant write(DirectoryEngine directory, ContainerRef ref, String key) {
        return ((Outcome.Written) directory.propose(writes.put(ref, key, 1))).modified();
    }

    private static ContainerRef bucket(DirectoryEngine directory) {
        return ((Outcome.Created) directory.createContainer(new AccountName("default"), new ContainerName("bucket"),
                Optional.empty())).container().ref();
    }

    /** As with an empty battery, until the time service answers. */
    @Test
    void startsWithAClockThatIsBehindLeaveNoTrace() throws Exception {
        ContainerRef ref;
        try (DirectoryEngine directory = open()) {
            ref = bucket(directory);
        }
        for (int start = 0; start < 3; start++) {
            Instant right = now.plusSeconds(60);
            now = Instant.parse("2006-01-01T00:00:00Z");
            try (DirectoryEngine directory = open()) {
                assertThat(directory.clockSkewWarning()).hasValueSatisfying(
                        wrong -> assertThat(wrong.message()).startsWith("the clock shows 2006-01-01T00:00:00Z"));
                pass(Duration.ofSeconds(30));
                assertThat(write(directory, ref, "early" + start)).as("it must not be old at once")
                        .isBetween(right.minusSeconds(300), right);
                now = right;
                pass(Duration.ofSeconds(30));
                assertThat(write(directory, ref, "k" + start)).isEqualTo(now);
                assertThat(directory.time()).isEqualTo(now);
                assertThat(directory.clockSkewWarning()).isEmpty();
            }
        }
    }

    @Test
    void aClockThatGoesBackAndForwardAgainLeavesNoTrace() throws Exception {
        try (DirectoryEngine directory = open()) {
            ContainerRef ref = bucket(directory);
            Instant right = now;
            now = right.minus(Duration.ofHours(5));
            write(directory, ref, "k");
            now = right.plusSeconds(1);
            assertThat(write(directory, ref, "k")).isEqualTo(now);
            assertThat(directory.time()).isEqualTo(now);
        }
    }

    @Test
    void afterAClockWasAheadNewObjectsHaveTheRightDateAndPoliciesFindThem() throws Exception {
        try (DirectoryEngine directory = open()) {
            ContainerRef ref = bucket(directory);
            now = now.plus(Duration.ofDays(3650));
            write(directory, ref, "ahead");
            now = now.minus(Duration.ofDays(3650));
            Review review = new Review("p", 1, now, directory.candidates().scanState(ref).time(), now);
            pass(Duration.ofDays(1));
            assertThat(write(directory, ref, "k")).isEqualTo(now);
            assertThat(directory.clockSkewWarning()).hasValueSatisfying(
                    wrong -> assertThat(wrong.message()).startsWith("the clock was ahead once"));
            VersionCursor changed = directory.candidates().scanChanged(ref,
                    new IncrementalScan(new Predicate.Constant(true), List.of(), review, now));
            List<Candidate> found = new ArrayList<>();
            for (var page = changed.next(10); page.isPresent(); page = changed.next(10)) {
                found.addAll(page.get());
            }
            assertThat(found).extracting(each -> each.generation().key().value()).contains("k");
        }
    }

    @Test
    void whatAPersonLetsGoExpiresAlthoughTheClockWasAheadOnce() throws Exception {
        try (DirectoryEngine directory = open()) {
            ContainerRef ref = bucket(directory);
            List<Due> due = new ArrayList<>();
            for (int i = 0; i < 30; i++) {
                CommitObject put = writes.put(ref, "k" + i, 1);
                directory.propose(put);
                due.add(new Due(new ObjectKey("k" + i), put.version(), 1, Optional.empty()));
            }
            now = now.plus(Duration.ofDays(700));
            write(directory, ref, "ahead");
            now = now.minus(Duration.ofDays(700));
            ByRule rule = new ByRule("old", 1, "all", 10, Optional.empty());
            assertThat(directory.expiry().expire(ref, rule, due)).isEqualTo(new Result(10, 20));
            assertThat(directory.expiry().listExpired(ref, "", Optional.empty(), 1).getFirst()).satisfies(gone -> {
                assertThat(gone.at()).isEqualTo(now);
                assertThat(gone.until()).isEqualTo(now.plus(Expiry.UNDELETE_PERIOD));
            });

            assertThat(directory.expiry().releaseBrake(ref, Duration.ofDays(1))).hasSize(1);

            pass(Duration.ofHours(23));
            assertThat(directory.expiry().expire(ref, rule, due.subList(10, 20))).isEqualTo(new Result(10, 0));
            pass(Duration.ofHours(1));
            assertThat(directory.expiry().expire(ref, rule, due.subList(20, 30)).waiting()).as("its time is over")
                    .isPositive();
        }
    }
}
