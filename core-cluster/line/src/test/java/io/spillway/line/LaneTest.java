package io.spillway.line;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;

/** Runs a lane against a simulated line, in steps of a millisecond. */
class LaneTest {
    private static final double MIB = 1 << 20;

    private long now;
    private Lane lane = new Lane(64, () -> now);
    private final List<Request> running = new ArrayList<>();
    private final Random random = new Random(1);
    private double longestSeconds;

    private static final class Request {
        Lane.Slot slot;
        long begun;
        double waitMillis;
        double left;
    }

    /** Returns MiB/s. Round trips vary from the given one to twice as much. */
    private double run(int seconds, double line, double connection, int roundTrip, double size) {
        double moved = 0;
        Lane.Slot next = lane.enqueue((long) (size * MIB));
        for (int step = 0; step < seconds * 1000; step++) {
            for (; next.isAdmitted(); next = lane.enqueue((long) (size * MIB))) {
                Request request = new Request();
                request.slot = next;
                request.begun = now;
                request.waitMillis = roundTrip * (1 + random.nextDouble());
                request.left = size;
                running.add(request);
            }
            now += 1_000_000;
            List<Request> sending = running.stream().filter(request -> request.waitMillis-- <= 0).toList();
            for (Request request : sending) {
                double some = Math.min(request.left, Math.min(connection, line / sending.size()) / 1000);
                moved += some;
                request.left -= some;
                if (request.left <= 0) {
                    longestSeconds = Math.max(longestSeconds, (now - request.begun) / 1e9);
                    running.remove(request);
                    request.slot.succeeded();
                }
            }
        }
        next.close();
        return moved / seconds;
    }

    @ParameterizedTest
    @CsvSource({"110, 16, 60, 16", "110, 16, 150, 16", "110, 16, 60, 4", "110, 16, 150, 1", "1100, 50, 20, 16",
            "110, 110, 60, 4", "30, 16, 60, 0.1"})
    void itFillsTheLineWithinSecondsAndKeepsItFull(double line, double connection, int roundTrip, double size) {
        run(3, line, connection, roundTrip, size);

        assertThat(run(5, line, connection, roundTrip, size)).isGreaterThan(0.93 * line);
        assertThat(run(60, line, connection, roundTrip, size)).isGreaterThan(0.95 * line);
    }

    @Test
    void aFullLineGetsNoMoreConnections() {
        run(120, 110, 16, 60, 16);

        assertThat(lane.limit()).isBetween(8, 20);
    }

    @Test
    void largePartsOnASlowLineStayFewAfterSmallRequestsHaveRaisedTheLimit() {
        run(5, 2, 2, 60, 0.001);
        assertThat(lane.limit()).isGreaterThan(32);

        assertThat(run(200, 2, 2, 60, 16)).isGreaterThan(1.9);
        assertThat(longestSeconds).isLessThan(35);
    }

    @Test
    void itFollowsALineThatChanges() {
        run(10, 110, 16, 60, 4);
        run(60, 110, 4, 300, 4);

        assertThat(run(30, 110, 4, 300, 4)).isGreaterThan(100);
    }

    @Test
    void aBurstOfRefusalsHalvesTheLimitOnceAndItRecoversSlowly() {
        run(10, 5000, 16, 60, 16);
        lane.throttled();
        lane.throttled();
        assertThat(lane.limit()).isEqualTo(32);

        run(5, 5000, 16, 60, 16);
        assertThat(lane.limit()).isBetween(33, 40);
    }

    @Test
    void stragglersAreRepeatedOnceAndNotAllOfThem() {
        run(10, 110, 16, 60, 16);
        assertThat(running).noneMatch(request -> request.slot.repeatAsStraggler());

        now += Duration.ofSeconds(20).toNanos();

        assertThat(running.stream().filter(request -> request.slot.repeatAsStraggler())).hasSize(3);
        assertThat(running).noneMatch(request -> request.slot.repeatAsStraggler());
    }

    @Test
    void aLargePartIsNotJudgedByTinyRequests() throws Exception {
        Lane.Slot marker = lane.take(100);
        now += Duration.ofMillis(60).toNanos();
        marker.succeeded();
        Lane.Slot part = lane.take(16 << 20);
        now += Duration.ofSeconds(30).toNanos();

        assertThat(part.repeatAsStraggler()).isFalse();
    }

    @Test
    void largeRequestsDoNotInheritTheLimitOfSmallOnes() {
        run(5, 110, 16, 60, 0.1);
        running.forEach(request -> request.slot.close());
        running.clear();

        assertThat(run(20, 110, 16, 60, 16)).isGreaterThan(105);
        assertThat(longestSeconds).isLessThan(4);
    }

    @Test
    void aThrottledRequestThatWaitsForItsRetryIsNoStraggler() {
        lane.takeNow(1 << 20).succeeded();
        Lane.Slot throttled = lane.takeNow(1 << 20);
        Lane.Slot stalled = lane.takeNow(1 << 20);
        throttled.call(() -> {
            Lane.answered(503);
            return true;
        });
        now += Duration.ofSeconds(10).toNanos();

        assertThat(throttled.repeatAsStraggler()).isFalse();
        assertThat(stalled.repeatAsStraggler()).isTrue();
    }

    @Test
    void theLimitsOfAServerFillTenGigabitsAndThoseOfSmallNodesStay() {
        long memory = TransferMemory.capacityFor(4L << 30, 16);
        lane = new Lane(Lane.maxStreams(memory, 16), () -> now);

        assertThat(run(30, 1190, 16, 60, 4)).isGreaterThan(1190 * 0.9);
        assertThat(lane.limit() * 4L << 20).isLessThanOrEqualTo(memory);
        assertThat(TransferMemory.capacityFor(320 << 20, 16)).isEqualTo(80 << 20);
        assertThat(Lane.maxStreams(TransferMemory.capacityFor(4L << 30, 2), 2)).isEqualTo(64);
    }

    @Test
    void oneStreamIsTriedOnlyForANearServiceAndKeptOnlyIfItIsFast() {
        SingleStream stream = lane.singleStream();
        run(5, 400, 400, 1, 4);
        answerAfter(Duration.ofMillis(15));
        assertThat(stream.isPreferred()).isFalse();
        answerAfter(Duration.ofMillis(3));
        for (long rate : List.of(350L, 90L)) {
            assertThat(stream.isPreferred()).isTrue();
            stream.measure(() -> {
                now += 1_000_000_000L * 1024 / rate;
                return 1 << 30;
            });
        }
        answerAfter(Duration.ofMillis(3));
        assertThat(stream.isPreferred()).isFalse();
        now += Duration.ofMinutes(10).toNanos();
        assertThat(stream.isPreferred()).isTrue();
    }

    private void answerAfter(Duration time) {
        try (Lane.Slot slot = lane.takeNow(1)) {
            slot.call(() -> now += time.toNanos());
        }
    }
}
