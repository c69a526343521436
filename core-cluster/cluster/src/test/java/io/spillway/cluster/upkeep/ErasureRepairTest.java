package io.spillway.cluster.upkeep;

import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Optional;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.location.ErasureCode;
import io.spillway.cluster.api.location.Location;
import io.spillway.cluster.api.location.Location.ChunkReplica;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.name.StoragePolicyName;
import io.spillway.cluster.api.object.ObjectContent;
import io.spillway.cluster.api.object.ObjectRef;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.transition.Candidates.Candidate;
import io.spillway.cluster.api.transition.Candidates.CandidateFilter;
import io.spillway.cluster.api.transition.ContainerBackups;
import io.spillway.cluster.api.transition.Intent.Generation;
import io.spillway.cluster.api.transition.TransitionState.RemoteObject;
import io.spillway.cluster.api.view.FaultTolerance;
import io.spillway.cluster.chunk.ChunkDescription;
import io.spillway.cluster.conscience.Mark;
import io.spillway.cluster.placement.DataSecurity;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

@Tag("slow")
class ErasureRepairTest extends ManyVolumes {
    private static final int SIZE = 2 << 20;

    private void damage(ChunkReplica fragment, int offset) throws Exception {
        Path file = onDisk(fragment.volume().toString()).stream()
                .filter(path -> path.endsWith(fragment.chunk().value())).findFirst().orElseThrow();
        assertThat(file.toFile().setWritable(true)).isTrue();
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
            channel.write(ByteBuffer.allocate(16), offset);
        }
    }

    private Optional<String> code() throws Exception {
        return new Location.Local(files()).code().map(ErasureCode::toString);
    }

    private List<String> lost() throws Exception {
        ContainerRef bucket = node.directory().candidates().containers(Optional.empty(), 1).getFirst().ref();
        List<Generation> all = node.directory().candidates().page(bucket, CandidateFilter.ALL, Optional.empty(), 1000)
                .stream().map(Candidate::generation).toList();
        var faults = node.localChunks().faults(bucket, all);
        return all.stream().filter(version -> faults.containsKey(version.version()))
                .map(version -> version.key().value()).toList();
    }

    @Test
    void aPutWritesSelfDescribingFragmentsAndASmallOneCopies() throws Exception {
        open(6);
        put("large", "wide", SIZE);
        ChunkReplica parity = files().getLast();
        ChunkDescription description = node.conscience().volumeOf(parity).describe(parity.chunk());
        assertThat(description.position().fragment()).hasValue(5);
        assertThat(description.provenance().lines()).containsEntry("code", "4+2/" + SIZE);
        assertThat(onDisk("")).hasSize(6).allSatisfy(file -> assertThat(file).hasSize(SIZE / 4));

        put("small", "wide", 1000);

        assertThat(onDisk("")).hasSize(9);
        assertThat(repair().count(Repair.ROWS_READ)).isZero();
        assertThat(repair.tolerance()).contains(new FaultTolerance(2, 0, SIZE + 1000, SIZE * 3 / 2 + 3000, 0, 0));
        assertAllReadable();
    }

    @Test
    void lostFragmentsAreRebuiltAndALossTooManyNamesTheObject() throws Exception {
        open(8);
        put("key", "wide", SIZE + 12_345);
        lose(files().getFirst().volume());
        lose(files().getLast().volume());
        assertAllReadable();

        assertThat(repair().count(Repair.FILES_WRITTEN)).isEqualTo(2);

        lose(files().get(1).volume());
        lose(files().get(2).volume());
        assertAllReadable();
        assertThat(repair().count(Repair.DEGRADED)).as("no volume is spare").isOne();
        assertThat(repair.tolerance().orElseThrow().volumes()).isZero();
        assertThat(lost()).isEmpty();

        lose(files().get(3).volume());
        assertThatThrownBy(this::assertAllReadable).isInstanceOf(ObjectStoreException.Damaged.class);
        assertThat(repair().count(Repair.LOST)).isOne();
        assertThat(lost()).containsExactly("key");
    }

    @Test
    void aScrubReplacesDamagedDataAndParity() throws Exception {
        open(3);
        put("key", "narrow", SIZE);
        List<ChunkReplica> before = files();
        damage(before.getFirst(), 0);
        damage(before.getLast(), ErasureCode.CELL_BYTES);

        node.verification().runIfDue();

        assertThat(files()).doesNotContain(before.getFirst(), before.getLast());
        lose(before.get(1).volume());
        assertAllReadable();
    }

    @Test
    void aScrubNamesAnObjectWithTooMuchDamageAndKeepsItsFragments() throws Exception {
        open(3);
        put("key", "narrow", SIZE);
        List<ChunkReplica> before = files();
        damage(before.getFirst(), 0);
        damage(before.getLast(), 0);

        node.verification().runIfDue();

        assertThat(lost()).containsExactly("key");
        assertThat(files()).isEqualTo(before);
    }

    @Test
    void aDrainMovesOneFragment() throws Exception {
        open(4);
        put("key", "narrow", SIZE);
        List<ChunkReplica> before = files();
        node.setMark(before.getLast().volume().toString(), Optional.of(new Mark.Draining(false)));

        assertThat(repair().count(Repair.volumeCounter(before.getLast().volume()))).isZero();

        assertThat(files()).startsWith(before.get(0), before.get(1));
        lose(before.getFirst().volume());
        lose(before.getLast().volume());
        assertAllReadable();
    }

    @Test
    @Timeout(300)
    void theStoreRuleConvertsInBothDirectionsAndLeavesNoFileBehind() throws Exception {
        open(6);
        put("key", "single", SIZE + 1);
        for (String policy : List.of("wide", "narrow", "double", "narrow")) {
            DataSecurity wanted = POLICIES.get(new StoragePolicyName(policy)).policy().security();
            store("key", policy);

            assertThat(repair().count(Repair.MISPLACED)).isZero();

            assertThat(RepairGoal.storedScheme(rows().getFirst())).isEqualTo(wanted);
            while (onDisk("").size() > wanted.volumes()) {
                int _ = node.collector().run();
            }
            assertAllReadable();
            assertThat(repair().count(Repair.ROWS_READ)).isZero();
        }
    }

    @Test
    void aDamagedOnlyCopyIsNotConverted() throws Exception {
        open(3);
        put("key", "single", SIZE);
        List<ChunkReplica> before = files();
        damage(before.getFirst(), SIZE - 100);
        store("key", "narrow");

        assertThat(repair().count(Repair.MISPLACED)).isOne();
        assertThat(files()).isEqualTo(before);
    }

    @ParameterizedTest
    @CsvSource({"5,4+2", "4,"})
    void aWriteWithTooFewVolumesIsCompletedLater(int writable, String writtenAs) throws Exception {
        open(6);
        writeTo(volumes.subList(0, writable));
        put("key", "wide", SIZE);
        assertThat(code()).isEqualTo(Optional.ofNullable(writtenAs));
        assertThat(repair().count(writtenAs == null ? Repair.MISPLACED : Repair.DEGRADED)).isOne();
        assertAllReadable();

        writeTo(volumes);
        repair();

        assertThat(code()).contains("4+2");
        lose(files().get(0).volume());
        lose(files().get(1).volume());
        assertAllReadable();
    }

    @Test
    void anOpenReadKeepsTheFragmentsOfAnOverwrittenObject() throws Exception {
        open(3);
        put("key", "narrow", SIZE);
        try (ObjectContent _ = node.store().get(CONTEXT, ObjectRef.current(BUCKET, new ObjectKey("key")))) {
            put("key", "single", 1);
            while (node.collector().pinnedBytes().isEmpty()) {
                assertThat(node.collector().run()).isZero();
            }
        }
    }

    @Test
    void aConversionMakesTheMetadataBackupDue() throws Exception {
        open(3);
        put("key", "single", SIZE);
        store("key", "narrow");
        ContainerBackups backups = node.directory().backups();
        long sequence = backups.copyTo(bucket, folder.resolve("backup"));
        RemoteObject backup = new RemoteObject("cold", "f1", "vault", "b/1", Optional.of("v1"), Optional.empty(), 1,
                "bb".repeat(32));
        backups.recordBackup(bucket, backup, sequence, Optional.empty());
        assertThat(backups.latestBackups(bucket).getFirst().complete()).isTrue();

        repair();

        for (boolean complete : List.of(false, false, true)) {
            assertThat(backups.latestBackups(bucket).getFirst().complete()).isEqualTo(complete);
            backups.recordBackup(bucket, backup, sequence, Optional.empty());
        }
    }

    @Test
    void anObjectOnTooManyUnmountedDisksIsUnavailableAndNotLost() throws Exception {
        open(3);
        put("key", "narrow", SIZE);
        for (int away = 0; away < 2; away++) {
            node.close();
            Files.move(folder.resolve(volumes.get(away).toString()), folder.resolve("unmounted-" + away));
            open(3);
            assertThat(repair().count(Repair.UNAVAILABLE)).isEqualTo(away);
        }
        assertThat(lost()).isEmpty();
    }
}
