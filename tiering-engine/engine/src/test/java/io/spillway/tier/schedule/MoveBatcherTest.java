package io.spillway.tier.schedule;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.transition.Intent;
import io.spillway.cluster.api.transition.Intent.Cause;
import io.spillway.cluster.api.transition.Intent.Generation;
import io.spillway.cluster.api.transition.Intent.IntentId;
import io.spillway.cluster.api.transition.Intent.Movement;
import io.spillway.cluster.api.transition.TransitionState;
import io.spillway.tier.move.PackLimits;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** Which objects share a pack. */
class MoveBatcherTest {
    private static final Instant NOW = Instant.parse("2026-12-22T00:00:00Z");
    private static final Movement COLD = new Movement.Tier("cold", "f", "COLD", Duration.ZERO);

    private final Random random = new Random(5);
    private final MoveBatcher loads = new MoveBatcher(
            target -> new PackLimits(1000, target.equals("small") ? 2 : 4, Duration.ZERO), _ -> true);

    private Intent intent(int days, int length, Movement movement) {
        VersionId version = VersionId.next(NOW.minus(Duration.ofDays(days)).toEpochMilli(), random);
        return new Intent(new IntentId(version.value()), new ContainerRef("ab".repeat(32)),
                new Generation(new ObjectKey("k"), version, length, "aa".repeat(32)),
                new Cause.ByRule("archive", 1, "old", NOW), movement, NOW, new TransitionState.Planned());
    }

    private static List<Long> ages(List<Intent> load) {
        return load.stream()
                .map(intent -> Duration.between(intent.generation().version().writtenAt(), intent.planned()).toDays())
                .toList();
    }

    @Test
    void oldAndYoungObjectsFillPacksOfTheirOwn() {
        List<List<Long>> full = new ArrayList<>();
        for (int i = 0; i < 5; i++) {
            loads.add(intent(40, 10, COLD)).map(MoveBatcherTest::ages).ifPresent(full::add);
            loads.add(intent(900, 10, COLD)).map(MoveBatcherTest::ages).ifPresent(full::add);
        }

        assertThat(full).containsExactly(List.of(40L, 40L, 40L, 40L), List.of(900L, 900L, 900L, 900L));
        assertThat(loads.drainPartialBatches()).as("what fills no pack is not worth two").singleElement()
                .satisfies(rest -> assertThat(ages(rest)).containsExactly(40L, 900L));
    }

    @Test
    void theRestKeepsTheLimitsOfAPack() {
        for (int days : new int[]{10, 40, 900}) {
            assertThat(loads.add(intent(days, 450, COLD))).isEmpty();
            assertThat(loads.add(intent(days, 50, COLD))).isEmpty();
        }

        assertThat(loads.drainPartialBatches()).extracting(List::size).containsExactly(4, 2);
    }

    @Test
    void eachTargetHasPacksOfItsOwnSize() {
        Movement small = new Movement.Tier("small", "f", "SMALL", Duration.ZERO);
        for (int i = 0; i < 3; i++) {
            assertThat(loads.add(intent(10, 10, COLD))).isEmpty();
        }

        assertThat(loads.add(intent(10, 10, small))).isEmpty();
        assertThat(loads.add(intent(10, 10, small))).isEmpty();
        assertThat(loads.add(intent(10, 10, small))).hasValueSatisfying(full -> assertThat(full).hasSize(2));
    }

    @Test
    void recallsAreGatheredAndLargeObjectsGoAlone() {
        Intent large = intent(40, 1000, COLD);
        assertThat(loads.add(large)).isEqualTo(Optional.of(List.of(large)));
        assertThat(loads.add(intent(40, 10, new Movement.Recall("cold")))).isEmpty();
        assertThat(loads.add(intent(900, 10, new Movement.Recall("cold")))).isEmpty();

        assertThat(loads.add(intent(40, 10, new Movement.Recall("deep")))).isEmpty();

        assertThat(loads.drainPartialBatches()).as("one target may hang").extracting(List::size)
                .containsExactlyInAnyOrder(2, 1);
    }
}
