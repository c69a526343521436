package io.spillway.tier.backup;

import java.time.Instant;

import io.spillway.cluster.api.change.ContainerRef;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class DueReleasesTest {
    private static final ContainerRef BUCKET = new ContainerRef("0".repeat(64));
    private static final Instant NOW = Instant.parse("2027-01-01T00:00:00Z");
    private static final long MANY = 2 << 20;

    private final DueReleases due = new DueReleases();

    @Test
    void aBackupWaitsForPacksOnceInEachRun() {
        assertThat(due.shouldWaitForPacks(BUCKET, MANY, NOW)).isTrue();
        assertThat(due.shouldWaitForPacks(BUCKET, MANY, NOW.plusSeconds(120))).isFalse();
        assertThat(due.shouldWaitForPacks(BUCKET, MANY, NOW.plusSeconds(121))).isFalse();
        assertThat(due.shouldWaitForPacks(BUCKET, 0, NOW.plusSeconds(122))).isFalse();
        assertThat(due.shouldWaitForPacks(BUCKET, MANY, NOW.plusSeconds(123))).isTrue();
    }

    @Test
    void aWaitingOperatorEndsTheWait() {
        assertThat(due.shouldWaitForPacks(BUCKET, MANY, NOW)).isTrue();
        due.expedite();
        assertThat(due.shouldWaitForPacks(BUCKET, MANY, NOW)).isFalse();
    }
}
