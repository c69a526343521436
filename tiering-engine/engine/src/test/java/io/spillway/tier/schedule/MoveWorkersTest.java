package io.spillway.tier.schedule;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.transition.Intent;
import io.spillway.cluster.api.transition.Intent.Cause;
import io.spillway.cluster.api.transition.Intent.Generation;
import io.spillway.cluster.api.transition.Intent.IntentId;
import io.spillway.cluster.api.transition.Intent.Movement;
import io.spillway.cluster.api.transition.TransitionState;
import io.spillway.tier.move.MoveResult;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

/** How many moves go at a time, and to which target. */
class MoveWorkersTest {
    private static final long SECOND = Duration.ofSeconds(1).toNanos();

    private int moves;

    private List<Intent> move(String target) {
        return planned(new Movement.Tier(target, "f", target, Duration.ZERO));
    }

    private List<Intent> planned(Movement movement) {
        return List.of(new Intent(new IntentId("%032x".formatted(++moves)), new ContainerRef("ab".repeat(32)),
                new Generation(new ObjectKey("k" + moves), new VersionId("%032x".formatted(moves)), 100,
                        "aa".repeat(32)),
                new Cause.ByRequest("test", Instant.EPOCH),
                movement, Instant.EPOCH, new TransitionState.Planned()));
    }

    private static String target(Intent intent) {
        return switch (intent.movement()) {
            case Movement.Tier tier -> tier.target();
            case Movement.Recall recall -> recall.from();
        };
    }

    /** Neither with moves to it, nor with recalls from it. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aTargetThatHangsKeepsNoOtherWaiting(boolean recalls) throws Exception {
        var hangs = new CountDownLatch(1);
        Queue<String> arrived = new ConcurrentLinkedQueue<>();
        var near = new Semaphore(0);
        var woken = new Semaphore(0);
        var drives = new MoveWorkers(2, Thread.ofPlatform().daemon()::start, _ -> 0, (load, _) -> {
            String target = target(load.getFirst());
            if (target.equals("away")) {
                try {
                    assertThat(hangs.await(1, TimeUnit.MINUTES)).isTrue();
                } catch (InterruptedException e) {
                    throw new IllegalStateException(e);
                }
            }
            arrived.add(target);
            near.release();
            return new MoveResult.Finished(load.getFirst());
        }, woken::release);
        for (int i = 0; i < 4; i++) {
            drives.start(recalls ? planned(new Movement.Recall("away")) : move("away"), Duration.ofMillis(10));
        }

        drives.start(recalls ? planned(new Movement.Recall("near")) : move("near"), Duration.ofMillis(10));

        assertThat(near.tryAcquire(1, TimeUnit.MINUTES)).isTrue();
        assertThat(drives.awaitIdle(Duration.ofMillis(1))).isFalse();
        assertThat(arrived).containsExactly("near");
        assertThat(woken.availablePermits()).isZero();
        hangs.countDown();
        assertThat(drives.awaitIdle(Duration.ofMinutes(1))).isTrue();
        assertThat(arrived).as("two of the four had a slot").containsExactly("near", "away", "away");
        assertThat(woken.tryAcquire(1, TimeUnit.MINUTES)).as("there is a place for the other two").isTrue();
    }

    /** The walk may have read its row while it still ran. */
    @Test
    void aMoveThatEndsDuringAWalkIsStartedAgainOnlyByTheNextWalk() throws Exception {
        var mayEnd = new Semaphore(0);
        var driven = new AtomicLong();
        var drives = new MoveWorkers(2, Thread.ofPlatform().daemon()::start, _ -> 0, (_, _) -> {
            driven.incrementAndGet();
            mayEnd.acquireUninterruptibly();
            return new MoveResult.Waiting("later");
        }, () -> {});
        List<Intent> move = move("cold");
        drives.start(move, Duration.ZERO);

        drives.beginScan();
        mayEnd.release(3);
        assertThat(drives.awaitIdle(Duration.ofMinutes(1))).isTrue();
        drives.start(move, Duration.ZERO);
        assertThat(drives.awaitIdle(Duration.ofMinutes(1))).isTrue();
        assertThat(driven).hasValue(1);

        drives.beginScan();
        drives.start(move, Duration.ZERO);
        assertThat(drives.awaitIdle(Duration.ofMinutes(1))).isTrue();
        assertThat(driven).hasValue(2);
    }

    /** Thousands of small objects that come back with one request take longer than that. */
    @Test
    void aMoveOfWhichPartsAreDoneDoesNotHang() throws Exception {
        var clock = new AtomicLong();
        var slots = new ConcurrencyLimit(1, clock::get);
        assertThat(slots.tryAcquire(Duration.ZERO)).isTrue();
        for (int i = 0; i < 4; i++) {
            clock.addAndGet(ConcurrencyLimit.STALL_TIMEOUT.toNanos() - 1);
            assertThat(slots.isStalled()).isFalse();
            slots.recordProgress();
        }
        clock.addAndGet(ConcurrencyLimit.STALL_TIMEOUT.toNanos());
        assertThat(slots.isStalled()).isTrue();
    }

    /** The target takes so many at a time; more only wait there. */
    @ParameterizedTest
    @CsvSource({"6,16,6", "6,5,5", "100,16,16", "1,16,4"})
    void thereAreMoreMovesAtATimeAsLongAsThatMakesThemFaster(int takes, int most, int expected) throws Exception {
        var clock = new AtomicLong();
        var slots = new ConcurrencyLimit(most, clock::get);
        Queue<Long> underWay = new ArrayDeque<>();
        int largest = 0;
        for (int second = 0; second < 2_000; second++) {
            clock.addAndGet(SECOND);
            while (slots.tryAcquire(Duration.ZERO)) {
                underWay.add(1L << 20);
            }
            for (int i = Math.min(takes, underWay.size()); i > 0; i--) {
                slots.release(underWay.remove());
            }
            largest = Math.max(largest, slots.currentLimit());
        }
        assertThat(slots.currentLimit()).isBetween(expected, expected + 1);
        assertThat(largest).isLessThanOrEqualTo(Math.min(most, Math.max(expected, ConcurrencyLimit.INITIAL_SLOTS) + 1));
    }

    @Test
    void whoFindsNoPlaceAtATargetThatHangsGoesOnAtOnce() throws Exception {
        var clock = new AtomicLong();
        var slots = new ConcurrencyLimit(1, clock::get);
        assertThat(slots.tryAcquire(Duration.ZERO)).isTrue();
        assertThat(slots.isFullAndStalled()).isFalse();
        assertThat(slots.isStalled()).isFalse();

        clock.addAndGet(ConcurrencyLimit.STALL_TIMEOUT.toNanos());

        assertThat(slots.tryAcquire(Duration.ofDays(1))).isFalse();
        assertThat(slots.isFullAndStalled()).isTrue();
        assertThat(slots.isStalled()).isTrue();
        assertThat(slots.release(0)).isFalse();
        assertThat(slots.isStalled()).isFalse();
        assertThat(slots.tryAcquire(Duration.ofDays(1))).isTrue();

        assertThat(slots.tryAcquire(Duration.ofDays(1))).as("nothing has arrived since").isFalse();
        assertThat(slots.awaitIdleUnlessStalled()).isFalse();
        assertThat(slots.release(1)).as("somebody went on without a place").isTrue();
        assertThat(slots.tryAcquire(Duration.ZERO)).isTrue();
        assertThat(slots.isStalled()).isFalse();
        assertThat(slots.release(1)).isFalse();
    }
}
