package io.spillway.cluster.directory.container;

import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.IntStream;

import io.spillway.cluster.api.account.Usage;
import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.name.ClusterId;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.HexId;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.state.LogPosition;
import io.spillway.cluster.directory.Directory.OperationId;
import io.spillway.cluster.directory.FileCommand;
import io.spillway.cluster.directory.Writes;
import io.spillway.cluster.directory.command.Operation;
import io.spillway.cluster.directory.sqlite.DamagedFileException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

class ContainerFilesTest {
    private static final ContainerRef FIRST = new ContainerRef("0".repeat(64));

    @TempDir
    Path folder;

    private static ContainerRef create(ContainerFiles files, int number) {
        ContainerRef ref = new ContainerRef("%064d".formatted(number));
        files.create(new FileCommand.CreateFile(ref, AccountName.DEFAULT, new ContainerName("bucket"),
                new ClusterId(new UUID(0, 0)), false, false), LogPosition.START, 0);
        return ref;
    }

    @Test
    void onlyTheAlarmNamesThePathOfALostFile() {
        try (var files = new ContainerFiles(folder, 8, InstantSource.system())) {
            var lost = catchThrowableOfType(DamagedFileException.class,
                    () -> files.withOpenFile(FIRST, ContainerFile::work));
            assertThat(files.clientMessage(FIRST, lost)).contains("is missing", "spillway bucket salvage")
                    .doesNotContain(folder.toString());
            assertThat(files.damages().get(FIRST).message()).contains(folder.toString(), "spillway bucket salvage");
        }
    }

    @Test
    void aWalkOverAllBucketsLeavesABusyOneOpen() {
        try (var files = new ContainerFiles(folder, 8, InstantSource.system())) {
            for (int i = 0; i < 8; i++) {
                files.withOpenFile(create(files, i), ContainerFile::work);
            }
            ContainerFile busy = files.withOpenFile(FIRST, file -> file);
            for (int i = 0; i < 100; i++) {
                files.withOpenFile(FIRST, ContainerFile::work);
            }
            for (int i = 8; i < 60; i++) {
                ContainerRef visited = create(files, i);
                IntStream.range(0, 20).forEach(_ -> files.withOpenFile(visited, ContainerFile::work));
            }

            assertThat(files.<ContainerFile>withOpenFile(FIRST, file -> file)).isSameAs(busy);
            assertThat(files.size()).isLessThanOrEqualTo(8);
        }
    }

    @Test
    void aRecountAndASearchForKeysAreExactBesideWrites() {
        Random random = new Random(1);
        Writes writes = new Writes(random);
        AtomicLong index = new AtomicLong();
        try (var files = new ContainerFiles(folder, 8, InstantSource.system())) {
            ContainerFile file = files.withOpenFile(create(files, 0), open -> open);
            Consumer<IntStream> put = keys -> file.apply(new LogPosition(1, index.incrementAndGet()),
                    keys.mapToObj(key -> new Operation(new OperationId(HexId.timeOrdered(0, random)), Instant.EPOCH,
                            writes.inline(FIRST, "key-" + key, 1 + random.nextInt(50)))).toList());
            put.accept(IntStream.range(0, 6000));
            var writer = CompletableFuture
                    .runAsync(() -> IntStream.range(0, 500).forEach(_ -> put.accept(random.ints(1, 0, 9000))));
            do {
                assertThat(file.readOnNewConnection(ContainerReads::miscount)).isEqualTo(Usage.NONE);
            } while (!writer.isDone());
            writer.join();

            ObjectKey last = new ObjectKey("key-999");
            String version = file.read(reads -> reads.current(last)).orElseThrow().version().value();
            assertThat(file.readOnNewConnection(reads -> reads.keysOf(Set.of(version))).values()).containsExactly(last);
        }
    }
}
