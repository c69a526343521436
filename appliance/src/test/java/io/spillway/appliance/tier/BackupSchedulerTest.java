package io.spillway.appliance.tier;

import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;

import io.spillway.appliance.wiring.TierOnDisk;
import io.spillway.cluster.api.job.JobState;
import io.spillway.tiering.backup.BackupRun;
import io.spillway.tiering.backup.BackupScheduler;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;

class BackupSchedulerTest {
    @TempDir
    Path folder;

    /** Whoever writes into the folder {@code far} opens its lock first, and a pipe opens only when somebody reads from it. */
    @Test
    void aTargetThatHangsHoldsUpNoBackupToAnother() throws Exception {
        Path lock = folder.resolve("far/.spillway/lock");
        try (TierOnDisk node = TierOnDisk.open(folder)) {
            node.createBucket("one");
            for (String target : List.of("near", "far")) {
                node.addFolderTarget(target, folder.resolve(target));
            }
            Files.delete(lock);
            assertThat(new ProcessBuilder("mkfifo", lock.toString()).start().waitFor()).isZero();
            try {
                BackupScheduler backups = node.routes().backups();
                BackupRun far = backups.begin("far");
                BackupRun near = backups.begin("near");
                long end = System.nanoTime() + Duration.ofMinutes(1).toNanos();
                while (backups.find(near.id()).orElseThrow().state() == JobState.RUNNING) {
                    assertThat(System.nanoTime()).as("the backup to near ends").isLessThan(end);
                    Thread.sleep(10);
                }
                assertThat(backups.find(near.id()).orElseThrow().state()).isEqualTo(JobState.DONE);
                assertThat(backups.find(far.id()).orElseThrow().state()).isEqualTo(JobState.RUNNING);
            } finally {
                try (FileChannel _ = FileChannel.open(lock, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
                    Files.delete(lock);
                }
            }
        }
    }
}
