package io.spillway.cluster.directory.raft;

import java.nio.file.Path;

import io.spillway.cluster.api.state.LogPosition;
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

    /** A group that is founded before entry 0 stores its members at index -1, and Ratis cannot start it. */
    @Test
    void aNewLogIsReadyOnlyOnceItsFirstEntryCountsAsApplied(@TempDir Path folder) {
        LogStateMachine machine = new LogStateMachine((_, operations) -> operations, new DurablePosition(folder),
                null, new LogFolder(folder), () -> {});
        var appliedWhenReady = machine.ready().thenApply(_ -> machine.getLastAppliedTermIndex().getIndex());

        // Ratis reports a leader's first entry in this order.
        machine.notifyLeaderReady();
        machine.notifyTermIndexUpdated(1, 0);

        assertThat(appliedWhenReady).isCompletedWithValue(0L);
    }
}
