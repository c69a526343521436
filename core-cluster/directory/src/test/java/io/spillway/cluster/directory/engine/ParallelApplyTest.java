package io.spillway.cluster.directory.engine;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.change.Origin;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.object.ObjectWriter.WriteCondition;
import io.spillway.cluster.api.state.LogPosition;
import io.spillway.cluster.directory.Outcome;
import io.spillway.cluster.directory.Writes;
import io.spillway.cluster.directory.command.CommandCodec;
import io.spillway.cluster.directory.container.ContainerFile;
import io.spillway.cluster.directory.engine.apply.FileWorkers;
import io.spillway.cluster.directory.engine.apply.GroupApplier;
import io.spillway.cluster.directory.engine.member.DirectorySettings;
import io.spillway.cluster.directory.engine.storage.DirectoryDiskSpace;
import io.spillway.cluster.directory.engine.storage.GroupFiles;
import io.spillway.cluster.directory.sqlite.VolumeExhaustedException;
import io.spillway.cluster.directory.sqlite.VolumeFailedException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

class ParallelApplyTest {
    @Test
    void aSlowBucketHoldsUpItsEntryButNoOtherBucket(@TempDir Path folder) throws Exception {
        DirectorySettings settings = DirectorySettings.defaultsForFolder(folder);
        Random random = new Random(1);
        List<ContainerRef> buckets = new ArrayList<>();
        List<byte[]> entry = new ArrayList<>();
        try (var directory = DirectoryEngine.open(settings, Clock.systemUTC(), random)) {
            for (int i = 0; i < 6; i++) {
                buckets.add(((Outcome.Created) directory.createContainer(new AccountName("default"),
                        new ContainerName("bucket-" + i), Optional.empty())).container().ref());
            }
            for (int i = 0; i < 12; i++) {
                entry.add(CommandCodec.encode(directory.group().time().newTimestampedOperation(directory.newOperation(),
                        Origin.APPLIANCE,
                        new Writes(random).put(buckets.get(i % 6), "key", 1, WriteCondition.IF_ABSENT))
                        .withLevel(directory.group().level())));
            }
        }
        LogPosition position = new LogPosition(1, 1000);
        try (GroupFiles files = GroupFiles.open(settings, Clock.systemUTC())) {
            var applier = new GroupApplier(files, new DirectoryDiskSpace(settings), _ -> false, new FileWorkers(4));

            List<byte[]> answers = files.containers()
                    .withOpenFile(buckets.getFirst(), slow -> slow.logged().write(_ -> {
                        var applying = CompletableFuture.supplyAsync(() -> applier.apply(position, entry),
                                Thread::startVirtualThread);
                        long end = System.nanoTime() + NodesTogether.PATIENCE.toNanos();
                        while (buckets.stream().skip(1)
                                .anyMatch(other -> files.containers().withOpenFile(other,
                                        ContainerFile::appliedIndex) < 1000)) {
                            assertThat(end - System.nanoTime()).as("the other buckets are applied").isPositive();
                            Thread.onSpinWait();
                        }
                        assertThat(applier.applied()).isEqualTo(LogPosition.START);
                        return applying;
                    })).get();

            assertThat(answers.subList(0, 6)).map(CommandCodec::decodeOutcome)
                    .hasOnlyElementsOfType(Outcome.Written.class);
            assertThat(answers.subList(6, 12)).map(CommandCodec::decodeOutcome)
                    .hasOnlyElementsOfType(Outcome.Refused.class);
            assertThat(applier.applied()).isEqualTo(position);
            assertThat(files.index().uncounted(Optional.empty(), 10)).containsExactlyInAnyOrderElementsOf(buckets);
        }
    }

    @Test
    void aFullDiskDoesNotHideAFailedSync() {
        var failed = new VolumeFailedException("sync", new IOException());
        Thread caller = Thread.currentThread();
        var syncing = new CompletableFuture<Boolean>().orTimeout(2, TimeUnit.MINUTES);
        var full = new CompletableFuture<Boolean>().orTimeout(2, TimeUnit.MINUTES);

        assertThatThrownBy(() -> new FileWorkers(2).forEach(List.of(1, 2), _ -> {
            if (Thread.currentThread().equals(caller)) {
                full.complete(syncing.join());
                throw new VolumeExhaustedException("full", new IOException());
            }
            syncing.complete(true);
            full.join();
            while (caller.getState() == Thread.State.RUNNABLE) {
                Thread.onSpinWait();
            }
            throw failed;
        })).isSameAs(failed);
    }
}
