package io.spillway.appliance.recovery;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

import io.spillway.cluster.api.job.JobState;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;

class RecoveryTestJobsTest {
    private static final Instant DUE = Instant.parse("2027-01-12T00:00:00Z");

    @ParameterizedTest
    @CsvSource({"RUNNING, 0, 23, false", "RUNNING, 0, 25, true", "PAUSED, 0, 23, false", "PAUSED, 0, 25, true",
            "RUNNING, 100, 101, false", "PAUSED, 100, 101, true"})
    void aTestIsOverdueADayAfterItWasDueUnlessItHasJustBegun(JobState state, int begunHours, int nowHours,
            boolean overdue) {
        var open = new RecoveryTestJob("id", "cold", DUE.plus(Duration.ofHours(begunHours)), state, Optional.empty(),
                RecoveryTestJob.Findings.NONE);

        assertThat(RecoveryTestJobs
                .describeDelay(Optional.of(DUE), Optional.of(open), DUE.plus(Duration.ofHours(nowHours))).get()
                .isPresent()).isEqualTo(overdue);
    }
}
