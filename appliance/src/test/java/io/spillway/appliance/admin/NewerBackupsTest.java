package io.spillway.appliance.admin;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CountDownLatch;

import io.spillway.admin.NewerBackupsAnswer;
import io.spillway.appliance.admin.NewerBackups.Replica;
import io.spillway.cloud.api.CloudKey;
import io.spillway.cloud.api.CloudRef.ExactRef;
import io.spillway.cloud.api.Generation;
import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.name.ClusterId;
import io.spillway.tier.backup.BackupName;
import io.spillway.tier.backup.StoredBackups;
import io.spillway.tier.restore.ClusterBackups;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class NewerBackupsTest {
    private static final Instant RECOVERY_POINT = Instant.parse("2026-03-01T12:00:00Z");
    private static final ClusterId PRIMARY = new ClusterId(UUID.randomUUID());
    private static final ContainerRef BEHIND = bucket('a');
    private static final ContainerRef CURRENT = bucket('b');
    private static final ContainerRef LOCAL = bucket('c');
    private static final ContainerRef DELETED = bucket('d');
    private static final ContainerRef CREATED = bucket('e');

    private final NewerBackups secondary = new NewerBackups(PRIMARY, RECOVERY_POINT,
            Map.of(BEHIND, new Replica("behind", 10), CURRENT, new Replica("current", 10)), Set.of(LOCAL));

    private static ContainerRef bucket(char digit) {
        return new ContainerRef(String.valueOf(digit).repeat(64));
    }

    private static List<StoredBackups.Entry> backup(long lastChange, long secondsLater) {
        var name = new BackupName(lastChange, 1, RECOVERY_POINT.plusSeconds(secondsLater).toEpochMilli());
        return List.of(new StoredBackups.Entry(name,
                new ExactRef(new CloudKey(name.toString()), new Generation.Version("v")), 1));
    }

    @Test
    void onlyABackupWithChangesThatTheSecondaryLacksIsNewer() throws Exception {
        var listed = new ClusterBackups(List.of(), Map.of(BEHIND, backup(26, 72), CURRENT, backup(10, 72), LOCAL,
                backup(99, 72), DELETED, backup(99, -1), CREATED, backup(1, 80)));

        assertThat(secondary.compare(List.of("cold"), (_, _) -> listed, Duration.ofMinutes(1)).describe())
                .hasSize(3)
                .startsWith(
                        "Target cold is newer than this site: its backup of bucket behind is 16 changes and 72 s ahead.",
                        "Target cold is newer than this site: its backup of a bucket that this site lacks is 1 change"
                                + " and 80 s ahead.")
                .last().asString().endsWith("spillway site catch-up");
    }

    @Test
    void aTargetThatFailsOrHangsIsUnknown() throws Exception {
        NewerBackupsAnswer answer = secondary.compare(List.of("hangs", "fails", "empty"), (target, _) -> {
            if (target.equals("fails")) {
                throw new IOException("access denied");
            }
            if (target.equals("hangs")) {
                try {
                    new CountDownLatch(1).await();
                } catch (InterruptedException _) {
                    throw new InterruptedIOException();
                }
            }
            return new ClusterBackups(List.of(), Map.of());
        }, Duration.ofSeconds(2));

        assertThat(answer.describe()).containsExactly(
                "It is unknown whether target hangs is newer than this site: it did not list its backups within 2 s",
                "It is unknown whether target fails is newer than this site: access denied");
    }
}
