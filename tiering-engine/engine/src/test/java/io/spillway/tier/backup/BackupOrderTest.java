package io.spillway.tier.backup;

import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** Which of two targets has the newer backup of a bucket. */
class BackupOrderTest {
    private static void assertOrder(BackupName older, BackupName newer) {
        assertThat(newer.isNewerThanInOtherTarget(older)).isTrue();
        assertThat(older.isNewerThanInOtherTarget(newer)).isFalse();
    }

    @Test
    void aBackupThatAFastClockDatedDoesNotHideLaterWrites() {
        assertOrder(new BackupName(10, 2, 600_000), new BackupName(15, 3, 1_000));
    }

    @Test
    void timeDecidesAfterARestoreAndAfterATermWasRaisedInOneTarget() {
        assertOrder(new BackupName(15, 2, 1_000), new BackupName(10, 3, 2_000));
        assertOrder(new BackupName(10, 9, 1_000), new BackupName(15, 3, 2_000));
    }
}
