package io.spillway.cluster.chunk;

import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

import io.spillway.cluster.chunk.ChunkVolume.Urgency;
import io.spillway.cluster.chunk.FaultyDisk.Step;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import static org.assertj.core.api.Assertions.assertThat;

class SharedSyncTest {
    @TempDir
    Path folder;

    private final FaultyDisk disk = new FaultyDisk();

    private List<Future.State> seal(int files, Urgency urgency, Duration pause) throws Exception {
        SharedSync sync = new SharedSync(disk, folder, pause);
        try (ExecutorService threads = Executors.newCachedThreadPool()) {
            return threads.invokeAll(Collections.<Callable<Path>>nCopies(files, () -> {
                Path name = Files.createTempFile(folder, "", "");
                try (FileChannel file = FileChannel.open(name, StandardOpenOption.WRITE)) {
                    sync.awaitDurable(file, name, urgency);
                }
                return name;
            })).stream().map(Future::state).toList();
        }
    }

    @Test
    void bulkWritesShareOneSyncAndEachIsCheckedAfterIt() throws Exception {
        assertThat(seal(SharedSync.FULL_BATCH_SIZE, Urgency.BULK, Duration.ofHours(1)))
                .containsOnly(Future.State.SUCCESS);

        List<Step> steps = disk.takeSteps();
        assertThat(steps).startsWith(Step.SYNC_FILE_SYSTEM, Step.SYNC);
        assertThat(steps.subList(2, steps.size())).hasSize(SharedSync.FULL_BATCH_SIZE).containsOnly(Step.CHECK);
    }

    @ParameterizedTest
    @EnumSource(names = {"SYNC_FILE_SYSTEM", "SYNC", "CHECK"})
    void aFailureFailsEveryMember(Step step) throws Exception {
        disk.breakAt(step, "Input/output error");

        assertThat(seal(SharedSync.FULL_BATCH_SIZE, Urgency.BULK, Duration.ofHours(1)))
                .containsOnly(Future.State.FAILED);
    }

    @Test
    void aFewSyncTheirOwnFiles() throws Exception {
        assertThat(seal(3, Urgency.BULK, Duration.ofMillis(1))).containsOnly(Future.State.SUCCESS);

        assertThat(disk.takeSteps()).containsExactly(Step.SYNC, Step.SYNC, Step.SYNC);
    }

    @Test
    void clientsNeverWaitForABatchToFill() throws Exception {
        assertThat(seal(50, Urgency.CLIENT, Duration.ofHours(1))).containsOnly(Future.State.SUCCESS);
    }

    @Test
    void withoutDescriptorsEachSyncsItsOwnFile() throws Exception {
        disk.hasDescriptors = false;

        assertThat(seal(SharedSync.FULL_BATCH_SIZE, Urgency.BULK, Duration.ofHours(1)))
                .containsOnly(Future.State.SUCCESS);
        assertThat(Collections.frequency(disk.takeSteps(), Step.SYNC)).isEqualTo(SharedSync.FULL_BATCH_SIZE);
    }
}
