package io.spillway.cluster.directory.container;

import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.IntStream;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.name.ClusterId;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.state.LogPosition;
import io.spillway.cluster.directory.Directory.OperationId;
import io.spillway.cluster.directory.FileCommand;
import io.spillway.cluster.directory.Outcome;
import io.spillway.cluster.directory.Writes;
import io.spillway.cluster.directory.command.CommandCodec;
import io.spillway.cluster.directory.command.Operation;
import io.spillway.cluster.directory.container.transaction.Header;
import io.spillway.cluster.directory.sqlite.Database;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;

class PrefetchTest {
    private static final ContainerRef BUCKET = new ContainerRef("0".repeat(64));
    private static final int KEYS = 16;

    @TempDir
    Path folder;
    private final Random random = new Random(1);
    private long index;

    private ContainerFile open() {
        Path path = folder.resolve("bucket.db");
        ContainerFile.create(path, new FileCommand.CreateFile(BUCKET, AccountName.DEFAULT,
                new ContainerName("bucket"), new ClusterId(new UUID(0, 0)), false, false), LogPosition.START, 0);
        return ContainerFile.open(path, BUCKET);
    }

    private List<Operation> puts() {
        return IntStream.range(0, KEYS).mapToObj(key -> new Operation(new OperationId(Writes.hex(random, 16)),
                Instant.EPOCH, new Writes(random).inline(BUCKET, "key-" + key, 100))).toList();
    }

    private void overwriteAll(ContainerFile file) {
        assertThat(file.apply(new LogPosition(1, ++index), puts()).outcomes()).map(CommandCodec::decodeOutcome)
                .hasSize(KEYS).hasOnlyElementsOfType(Outcome.Written.class);
    }

    private static void grow(ContainerFile file, int mebibytes) {
        file.logged().write(database -> database.update("INSERT INTO body VALUES (?, zeroblob(?))", -mebibytes,
                mebibytes << 20));
        file.logged().flush();
    }

    /** A prefetch hides its errors, so a query that no longer fits the schema would only cost speed. */
    @Test
    void theQueriesFitTheSchema() {
        try (ContainerFile file = open(); Database reader = file.logged().connect()) {
            overwriteAll(file);
            assertThat(PrefetchQueries.of(puts())).hasSize(KEYS - 1).allSatisfy(query -> query.accept(reader));
        }
    }

    @Test
    void onlyALargeBusyFileIsPrefetchedAndAFailedPrefetchCostsNoWrite() {
        Path wal;
        try (ContainerFile file = open()) {
            wal = Database.walOf(file.logged().path());
            grow(file, 5);
            assertThat(prefetches(file)).isFalse();
            grow(file, 256);
            grow(file, 6);
            assertThat(prefetches(file)).isTrue();

            var begun = new CompletableFuture<Boolean>().orTimeout(1, TimeUnit.MINUTES);
            Consumer<Database> failing = reader -> {
                begun.complete(true);
                reader.execute("SELECT * FROM missing");
            };
            assertThat(file.logged().<Boolean>write(() -> List.of(failing), _ -> begun.join())).isTrue();
            IntStream.range(0, 20).forEach(_ -> overwriteAll(file));
            assertThat(file.logged().read(Header::load).objects).isEqualTo(KEYS);

            while (file.logged().needsFlush()) {
                file.logged().flush();
            }
            assertThat(prefetches(file)).isFalse();
            assertThat(wal).as("no prefetch holds a read transaction").isEmptyFile();
            grow(file, 7);
            overwriteAll(file);
        }
        assertThat(wal).as("the last connection removes it").doesNotExist();
    }

    private static boolean prefetches(ContainerFile file) {
        var asked = new CompletableFuture<Boolean>();
        return file.logged().write(() -> {
            asked.complete(true);
            return List.of();
        }, _ -> asked.isDone());
    }
}
