package io.spillway.cluster.directory.container;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

import io.spillway.cluster.api.format.FormatLevel;
import io.spillway.cluster.api.transition.GarbageNote;
import io.spillway.cluster.directory.HistoryCommand;
import io.spillway.cluster.directory.TieringCommand;
import io.spillway.cluster.directory.Writes;
import io.spillway.cluster.directory.container.expiry.ExpiryCommands;
import io.spillway.cluster.directory.container.history.HistoryBatches;
import io.spillway.cluster.directory.container.location.GarbageTable;
import io.spillway.cluster.directory.container.transaction.Header;
import io.spillway.cluster.directory.container.transaction.Transaction;
import io.spillway.cluster.directory.container.version.ExpiredTable;
import io.spillway.cluster.directory.container.version.VersionRow;
import io.spillway.cluster.directory.container.version.VersionTable;
import io.spillway.cluster.directory.container.versioning.VersionRetirement;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static io.spillway.cluster.directory.container.BatchedBucket.NOW;
import static io.spillway.cluster.directory.container.BatchedBucket.REF;
import static org.assertj.core.api.Assertions.assertThat;

class ReplicaPurgeTest {
    private static final long HOUR = Duration.ofHours(1).toMillis();

    @Test
    void aLargePurgeEndsOnePageAtOnceAndTheRestAsThatIsCollected(@TempDir Path folder) {
        try (var bucket = new BatchedBucket(folder.resolve("bucket.db"), FormatLevel.V26)) {
            bucket.importAll(bucket.objects("a", 520));
            bucket.apply(new HistoryCommand.ConfigureProtection(REF, Duration.ofDays(365), Optional.empty()));
            bucket.file.logged().write(file -> file.inTransaction(() -> {
                Header header = Header.load(file);
                long time = NOW.toEpochMilli();
                for (VersionRow version : VersionTable.listAfter(file, new byte[0], new byte[0], 520)) {
                    time += HOUR;
                    VersionRetirement.setAside(new Transaction(file, header, time), version, 0);
                }
                var tx = new Transaction(file, header, time);

                HistoryBatches.purgeReplica(tx, time - 3 * HOUR);

                assertThat(collect(tx)).isEqualTo(500);
                assertThat(collect(tx)).isEqualTo(17);
                assertThat(collect(tx)).isZero();
                return assertThat(ExpiredTable.listAfter(file, new byte[0], 520)).hasSize(3);
            }));
        }
    }

    private static int collect(Transaction tx) {
        List<GarbageNote> due = GarbageTable.listDue(tx.file(), tx.now(), tx.now(), Optional.empty(), 1000).stream()
                .filter(GarbageNote.ExpiredVersions.class::isInstance).toList();
        due.forEach(
                note -> ExpiryCommands.purgeBatch(tx, new TieringCommand.RemoveExpired(REF, note.id(), Writes.GRACES)));
        return due.size();
    }
}
