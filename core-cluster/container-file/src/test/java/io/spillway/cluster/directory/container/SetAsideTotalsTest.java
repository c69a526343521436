package io.spillway.cluster.directory.container;

import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

import io.spillway.cluster.api.format.FormatLevel;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.transition.Expiry;
import io.spillway.cluster.api.transition.TierTotals;
import io.spillway.cluster.directory.ObjectCommand.CommitObject;
import io.spillway.cluster.directory.TieringCommand;
import io.spillway.cluster.directory.UpkeepCommand;
import io.spillway.cluster.directory.Writes;
import io.spillway.cluster.directory.container.intent.SetAsideTotals;
import io.spillway.cluster.directory.container.version.VersionRow;
import io.spillway.cluster.directory.container.version.VersionTable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static io.spillway.cluster.directory.container.BatchedBucket.NOW;
import static io.spillway.cluster.directory.container.BatchedBucket.REF;
import static io.spillway.cluster.directory.container.BatchedBucket.SIZE;
import static org.assertj.core.api.Assertions.assertThat;

/** The stored sums of the versions that are set aside equal their rows. */
class SetAsideTotalsTest {
    @TempDir
    Path folder;

    @Test
    void aFileOfLevel26IsFilledWhileVersionsExpireReturnAndArePurged() {
        try (var bucket = new BatchedBucket(folder.resolve("old.db"), FormatLevel.V26)) {
            List<CommitObject> tiered = bucket.tiered("tiered", 620);
            List<CommitObject> local = bucket.objects("local", 4);
            bucket.importAll(local);
            expire(bucket, tiered.subList(0, 600));
            expire(bucket, local);
            assertSum(bucket, 600);

            bucket.level = FormatLevel.V27;
            for (int page = 0; page < 3; page++) {
                assertThat(bucket.file.read(ContainerReads::setAsideMovesNeedFill)).isEqualTo(page < 2);
                expire(bucket, tiered.subList(600 + 5 * page, 605 + 5 * page));
                bucket.apply(
                        new TieringCommand.BringBack(REF, versions(tiered.subList(20 * page, 20 * page + 20)), NOW));
                bucket.apply(new TieringCommand.DropExpired(REF,
                        versions(tiered.subList(100 + 30 * page, 130 + 30 * page)), Writes.GRACES));
                bucket.apply(new UpkeepCommand.FillTotals(REF));
                assertSum(bucket, 600 - 45 * (page + 1));
            }

            bucket.apply(new TieringCommand.DropExpired(REF, versions(tiered), Writes.GRACES));
            assertThat(bucket.file.read(ContainerReads::setAsideMoves)).isEmpty();
        }
    }

    @Test
    void aVersionCountsFromItsRelease() {
        try (var bucket = new BatchedBucket(folder.resolve("new.db"), FormatLevel.V27)) {
            List<CommitObject> objects = bucket.objects("key", 4);
            bucket.importAll(objects);
            var intents = bucket.commit(bucket.plan(objects, BatchedBucket.TIER), "pack");
            expire(bucket, objects.subList(0, 3));
            assertThat(bucket.file.read(ContainerReads::setAsideMoves)).isEmpty();

            assertThat(bucket.release(intents, "pack")).hasSize(4);

            assertThat(bucket.file.read(ContainerReads::setAsideMovesNeedFill)).isFalse();
            assertSum(bucket, 3);
        }
    }

    private static void assertSum(BatchedBucket bucket, long versions) {
        List<TierTotals.Moves> sums = bucket.file.read(ContainerReads::setAsideMoves);
        assertThat(sums).isEqualTo(bucket.file.logged().read(SetAsideTotals::scan)).singleElement()
                .extracting(TierTotals.Moves::intents, TierTotals.Moves::bytes)
                .containsExactly(versions, versions * SIZE);
    }

    private static void expire(BatchedBucket bucket, List<CommitObject> objects) {
        bucket.apply(new TieringCommand.ExpireVersions(REF, new Expiry.ByRule("p", 1, "r", 100, Optional.empty()),
                Expiry.UNDELETE_PERIOD, objects.stream().map(object -> new TieringCommand.Expiring(
                        new Expiry.Due(object.head().key(), object.version(), 0, touched(bucket, object)),
                        object.version())).toList()));
    }

    private static Optional<Instant> touched(BatchedBucket bucket, CommitObject object) {
        return bucket.file.logged().read(file -> VersionTable.findRowAnywhere(file, object.head().key(),
                object.version())).map(VersionRow::touched).map(Instant::ofEpochMilli);
    }

    private static List<VersionId> versions(List<CommitObject> objects) {
        return objects.stream().map(CommitObject::version).toList();
    }
}
