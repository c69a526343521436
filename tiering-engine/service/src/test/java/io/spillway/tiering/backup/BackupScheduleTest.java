package io.spillway.tiering.backup;

import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;

import io.spillway.cluster.api.registry.StateStore;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class BackupScheduleTest {
    private static final Duration DAY = Duration.ofDays(1);
    private static final Instant START = Instant.parse("2026-12-17T02:00:00Z");

    private final StateStore texts = new StateStore.InMemoryStateStore();

    private BackupSchedule at(Instant now) {
        return new BackupSchedule(texts, DAY, Clock.fixed(now, ZoneOffset.UTC));
    }

    @Test
    void aNewTargetHasItsFirstTurnAfterOneInterval() {
        assertThat(at(START).of("cold").next()).isEqualTo(START.plus(DAY));
        assertThat(at(START.plus(DAY).minusSeconds(1)).isDue("cold")).as("restarts do not put it off").isFalse();
        assertThat(at(START.plus(DAY)).isDue("cold")).isTrue();
        assertThat(at(START.plus(DAY)).of("cold").last()).isEmpty();
    }

    @Test
    void oneMakesUpForAllThatWereMissed() {
        at(START).recordSuccess("cold", START);
        Instant late = START.plus(DAY.multipliedBy(5));
        assertThat(at(late).isDue("cold")).isTrue();
        at(late).recordSuccess("cold", late);
        assertThat(at(late.plusSeconds(60)).isDue("cold")).isFalse();
        assertThat(at(late).of("cold").last()).contains(late);
        assertThat(at(late).of("cold").next()).isEqualTo(late.plus(DAY));
    }

    @Test
    void aBackupFromTheFutureIsDueNow() {
        Instant ahead = START.plus(DAY.multipliedBy(365));
        at(ahead).recordSuccess("cold", ahead);
        BackupSchedule schedule = at(START);
        assertThat(schedule.isDue("cold")).isTrue();
        schedule.recordFailure("cold");
        assertThat(schedule.isDue("cold")).as("it is tried again after a delay").isFalse();
        assertThat(at(START.plus(DAY)).isDue("cold")).isTrue();
    }

    @Test
    void oneThatWasCancelledIsTriedAgainAfterAnHour() {
        Instant due = START.plus(DAY);
        at(START).recordSuccess("cold", START);
        BackupSchedule schedule = at(due);
        schedule.recordCancellation("cold");
        assertThat(schedule.isDue("cold")).isFalse();
        assertThat(schedule.of("cold").next()).isEqualTo(due.plus(Duration.ofHours(1)));
        assertThat(schedule.of("cold").last()).contains(START);
    }

    @Test
    void aManualBackupThatFailedIsRepeatedAtGrowingIntervalsAndACancelledOneIsNot() {
        BackupSchedule schedule = at(START);
        schedule.recordCancellation("cold");
        assertThat(schedule.of("cold").next()).isEqualTo(START.plus(DAY));

        for (int minutes : new int[]{1, 2, 4, 8, 16, 32, 60, 60}) {
            schedule.recordFailure("cold");
            assertThat(schedule.of("cold").next()).isEqualTo(START.plus(Duration.ofMinutes(minutes)));
        }
        schedule.recordSuccess("cold", START);
        assertThat(schedule.of("cold").next()).isEqualTo(START.plus(DAY));
    }
}
