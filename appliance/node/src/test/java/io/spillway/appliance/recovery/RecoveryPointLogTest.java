package io.spillway.appliance.recovery;

import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.util.List;
import java.util.Optional;
import java.util.function.IntFunction;

import io.spillway.appliance.recovery.RecoveryPointLog.Ages;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.registry.StateStore;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class RecoveryPointLogTest {
    private static final ContainerName BUCKET = new ContainerName("films");
    private static final Instant START = Instant.parse("2027-01-31T23:50:00Z");

    private final StateStore store = new StateStore.InMemoryStateStore();
    private final RecoveryPointLog log = new RecoveryPointLog(store);

    private void sample(int from, int to, IntFunction<Optional<Integer>> point) throws Exception {
        for (int second = from; second <= to; second += 10) {
            log.record(START.plusSeconds(second), List.of(new RecoveryPointLog.Sample(BUCKET,
                    point.apply(second).map(START::plusSeconds), Duration.ofMinutes(3))));
        }
    }

    @Test
    void theWorstAgeIsNeverUnderstatedAndLapsesSurviveAChangeOfLeader() throws Exception {
        sample(0, 30, _ -> Optional.empty());
        sample(40, 300, second -> Optional.of(second / 60 * 60 - 5));
        assertThat(log.since(BUCKET, LocalDate.EPOCH)).isEqualTo(new Ages(65, 180, 300, 0, 30));

        sample(310, 900, _ -> Optional.of(295));

        assertThat(log.since(BUCKET, LocalDate.EPOCH)).isEqualTo(new Ages(605, 180, 900, 430, 30));
        assertThat(log.since(BUCKET, LocalDate.of(2027, 2, 1)).observed()).isEqualTo(310);
        assertThat(new RecoveryPointLog(store).since(BUCKET, LocalDate.EPOCH).late()).isBetween(370L, 430L);
    }

    @Test
    void aPauseIsNotObservedAndOldMonthsGo() throws Exception {
        sample(0, 10, Optional::of);
        sample(400, 410, Optional::of);
        assertThat(log.since(BUCKET, LocalDate.EPOCH)).isEqualTo(new Ages(10, 180, 20, 0, 0));

        log.record(START.plus(Duration.ofDays(370)), List.of());

        assertThat(log.since(BUCKET, LocalDate.EPOCH)).isEqualTo(Ages.NONE);
    }
}
