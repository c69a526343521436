package io.spillway.cluster.directory.raft;

import java.nio.file.Path;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;

class LogStateMachineTest {
    /** As after a power cut of all members, when another one has less of the log than this one had in its files. */
    @Test
    void noSnapshotLiesBeforeThatOfTheStart(@TempDir Path folder) {
        LogStateMachine machine = new LogStateMachine((_, operations) -> operations, new DurablePosition(folder),
                new LogPosition(2, 100), new LogFolder(folder), () -> {});

        machine.setPurgeLimit(98);
        assertThat(machine.takeSnapshot()).as("none is taken").isNegative();

        machine.setPurgeLimit(105);
        assertThat(machine.takeSnapshot()).isEqualTo(100);
    }
}
