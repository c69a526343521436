package io.spillway.cluster.upkeep;

import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.UserDefinedFileAttributeView;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;

import io.spillway.cluster.ClusterNode;
import io.spillway.cluster.NodeOnDisk;
import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.job.JobContract;
import io.spillway.cluster.api.job.JobState;
import io.spillway.cluster.api.location.Location.ChunkId;
import io.spillway.cluster.api.location.Location.ChunkReplica;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.NodeId;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.name.StoragePolicyName;
import io.spillway.cluster.api.object.Checksum.ChecksumAlgorithm;
import io.spillway.cluster.api.object.KeyRights;
import io.spillway.cluster.api.object.ObjectContent;
import io.spillway.cluster.api.object.ObjectRef;
import io.spillway.cluster.api.object.ObjectSource;
import io.spillway.cluster.api.object.ObjectStat.ObjectAttributes;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.object.ObjectWriter.PutRequest;
import io.spillway.cluster.api.object.ObjectWriter.WriteCondition;
import io.spillway.cluster.api.object.RequestContext;
import io.spillway.cluster.api.object.RequestContext.Principal;
import io.spillway.cluster.api.transition.Candidates.Candidate;
import io.spillway.cluster.api.transition.Candidates.CandidateFilter;
import io.spillway.cluster.api.transition.GarbageNote;
import io.spillway.cluster.api.transition.Intent.Generation;
import io.spillway.cluster.chunk.ChunkDescription;
import io.spillway.cluster.chunk.ChunkVolume;
import io.spillway.cluster.conscience.Mark;
import io.spillway.cluster.directory.ContainerRows.Copies;
import io.spillway.cluster.directory.Outcome;
import io.spillway.cluster.directory.UpkeepCommand.ExpectCopies;
import io.spillway.cluster.directory.UpkeepCommand.TakeCopies;
import io.spillway.cluster.directory.UpkeepCommand.TakeCopies.Exchange;
import io.spillway.cluster.store.AccountAuthoriser;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** One node with two volumes: what is damaged or in the wrong place is put in order. */
@Tag("slow")
class MendingTest {
    private static final ContainerName BUCKET = new ContainerName("bucket");
    private static final RequestContext CONTEXT = new RequestContext(
            new Principal.AccountPrincipal(new AccountName("default"), "key-id", KeyRights.ALL), "test", Instant.MAX);
    private static final byte[] BODY = new byte[300_000];

    @TempDir
    Path folder;
    private NodeOnDisk disk;
    private ClusterNode node;

    @BeforeEach
    void open() throws Exception {
        new Random(1).nextBytes(BODY);
        disk = NodeOnDisk.in(folder).withoutInline();
        node = disk.open(new AccountAuthoriser());
        node.store().createContainer(CONTEXT, BUCKET, Optional.empty());
    }

    @AfterEach
    void close() {
        node.close();
    }

    record Bytes(ByteBuffer bytes) implements ObjectSource {
        @Override
        public OptionalLong length() {
            return OptionalLong.empty();
        }

        @Override
        public int read(ByteBuffer target) {
            if (!bytes.hasRemaining()) {
                return -1;
            }
            int length = Math.min(bytes.remaining(), target.remaining());
            target.put(bytes.slice(bytes.position(), length));
            bytes.position(bytes.position() + length);
            return length;
        }

        @Override
        public Map<ChecksumAlgorithm, byte[]> expectedChecksums() {
            return Map.of();
        }
    }

    private void put(String key, StoragePolicyName policy) throws Exception {
        node.store().put(CONTEXT, new PutRequest(BUCKET, new ObjectKey(key), ObjectAttributes.NONE, Set.of(),
                Optional.of(policy), WriteCondition.ALWAYS), new Bytes(ByteBuffer.wrap(BODY)));
    }

    private byte[] read(String key) throws Exception {
        ByteBuffer all = ByteBuffer.allocate(BODY.length);
        try (ObjectContent content = node.store().get(CONTEXT, ObjectRef.current(BUCKET, new ObjectKey(key)))) {
            while (content.read(all) >= 0) {
                // More comes.
            }
        }
        return all.array();
    }

    private List<Copies> copies() throws Exception {
        return node.directory().copies(node.directory().findContainer(BUCKET).orElseThrow().ref(), "", -1, 100);
    }

    /** Where a chunk file is; its name is made of the chunk's id. */
    private Path file(ChunkReplica copy) throws Exception {
        try (Stream<Path> files = Files.walk(folder)) {
            return files.filter(Files::isRegularFile)
                    .filter(file -> file.toString().replace("/", "").contains(copy.chunk().value())).findFirst()
                    .orElseThrow();
        }
    }

    private void damage(ChunkReplica copy) throws Exception {
        Path file = file(copy);
        byte[] bytes = Files.readAllBytes(file);
        bytes[200_000] ^= 1;
        file.toFile().setWritable(true);
        // In place, since what a chunk says of itself stands beside its bytes.
        try (var channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
            channel.write(ByteBuffer.wrap(bytes));
        }
    }

    @Test
    void aDamagedCopyIsFoundAndReplacedFromTheOther() throws Exception {
        put("key", NodeOnDisk.TWO);
        List<ChunkReplica> before = copies().getFirst().replicas();
        damage(before.getFirst());

        node.verification().runIfDue();

        assertThat(node.verification().progress().count(ChunkScrubber.EXAMINED)).isEqualTo(2);
        assertThat(node.verification().progress().count(ChunkScrubber.REPLACED)).isEqualTo(1);
        List<ChunkReplica> after = copies().getFirst().replicas();
        assertThat(after).hasSize(2).contains(before.getLast()).doesNotContain(before.getFirst());
        // Now the new copy alone has to serve.
        damage(before.getLast());
        assertThat(read("key")).isEqualTo(BODY);
        assertThat(ChunkScrubber.damage(node.directory())).isEmpty();
    }

    /** Reading a folder fails with an error of the system, as reading a bad sector does. */
    private Path makeUnreadable(ChunkReplica copy) throws Exception {
        Path file = file(copy);
        Files.move(file, folder.resolve("aside"), StandardCopyOption.REPLACE_EXISTING);
        return Files.createDirectory(file);
    }

    private AtomicLong reopenWithDaysToAdd() throws Exception {
        node.close();
        AtomicLong days = new AtomicLong();
        InstantSource clock = () -> Instant.now().plus(Duration.ofDays(days.get()));
        node = disk.open(new AccountAuthoriser(), clock.withZone(ZoneOffset.UTC), System::nanoTime);
        return days;
    }

    @Test
    void aCopyThatCannotBeReadIsReplacedFromTheOther() throws Exception {
        put("key", NodeOnDisk.TWO);
        ChunkReplica bad = copies().getFirst().replicas().getFirst();
        makeUnreadable(bad);

        node.verification().runIfDue();

        assertThat(node.verification().progress().count(ChunkScrubber.REPLACED)).isOne();
        assertThat(copies().getFirst().replicas()).hasSize(2).allMatch(ChunkReplica::isMade).doesNotContain(bad);
    }

    @Test
    void twoCopiesThatCannotBeReadAreKeptAndNotCountedAsReplaced() throws Exception {
        put("key", NodeOnDisk.TWO);
        List<ChunkReplica> both = copies().getFirst().replicas();
        for (ChunkReplica copy : both) {
            makeUnreadable(copy);
        }

        node.verification().runIfDue();

        assertThat(node.verification().progress().count(ChunkScrubber.REPLACED)).isZero();
        assertThat(copies().getFirst().replicas()).isEqualTo(both);
    }

    @Test
    void anOnlyCopyThatCannotBeReadIsNamedUntilARunWithinThirtyDaysReadsIt() throws Exception {
        AtomicLong days = reopenWithDaysToAdd();
        put("key", NodeOnDisk.SINGLE);
        Path file = makeUnreadable(copies().getFirst().replicas().getFirst());
        node.verification().runIfDue();
        assertThat(ChunkScrubber.damage(node.directory())).containsOnlyKeys("bucket/key");

        Files.delete(file);
        Files.move(folder.resolve("aside"), file);
        days.set(23);
        node.verification().runIfDue();
        assertThat(ChunkScrubber.damage(node.directory())).as("no run is due").hasSize(1);
        days.set(25);
        node.verification().runIfDue();
        assertThat(ChunkScrubber.damage(node.directory())).isEmpty();
    }

    @Test
    void whatAReaderFindsDamagedIsReplacedSoon() throws Exception {
        put("key", NodeOnDisk.TWO);
        List<ChunkReplica> before = copies().getFirst().replicas();
        damage(before.getFirst());

        assertThat(read("key")).isEqualTo(BODY);
        node.verification().verifySuspects();

        assertThat(copies().getFirst().replicas()).hasSize(2).doesNotContain(before.getFirst());
    }

    @Test
    void anObjectWithoutAnotherCopyIsNamed() throws Exception {
        put("key", NodeOnDisk.SINGLE);
        damage(copies().getFirst().replicas().getFirst());

        node.verification().runIfDue();

        assertThat(ChunkScrubber.damage(node.directory())).containsOnlyKeys("bucket/key");
        node.store().delete(CONTEXT, ObjectRef.current(BUCKET, new ObjectKey("key")), WriteCondition.ALWAYS);
        node.verification().clearStaleDamage();
        assertThat(ChunkScrubber.damage(node.directory())).isEmpty();
    }

    @Test
    void aVolumeThatIsDrainedGetsEmpty() throws Exception {
        for (int i = 0; i < 10; i++) {
            put("key" + i, NodeOnDisk.SINGLE);
        }
        ChunkVolume leaving = node.conscience().volumeOf(copies().getFirst().replicas().getFirst());
        node.repair().runIfDue();
        assertThat(volumes()).contains(leaving.id().toString());

        node.setMark(leaving.id().toString(), Optional.of(new Mark.Draining(false)));
        node.repair().runIfDue();

        assertThat(volumes()).hasSize(1).doesNotContain(leaving.id().toString());
        assertThat(node.repair().isEmpty(leaving.node())).as("the node's other volume has the chunks").isFalse();
        for (int i = 0; i < 10; i++) {
            assertThat(read("key" + i)).isEqualTo(BODY);
        }
        put("another", NodeOnDisk.SINGLE);
        assertThat(volumes()).hasSize(1);
    }

    @Test
    void aDamagedCopyThatADrainMeetsIsReplacedToo() throws Exception {
        put("key", NodeOnDisk.TWO);
        disk.addThirdVolume();
        var _ = reopenWithDaysToAdd();
        List<ChunkReplica> before = copies().getFirst().replicas();
        damage(before.getFirst());
        node.setMark(before.getLast().volume().toString(), Optional.of(new Mark.Draining(false)));

        node.repair().runIfDue();
        node.verification().verifySuspects();

        assertThat(copies().getFirst().replicas()).hasSize(2).doesNotContainAnyElementsOf(before);
        assertThat(read("key")).isEqualTo(BODY);
    }

    @Test
    @Timeout(300)
    void aDrainKeepsItsPaceAndItsCountOverARestart() throws Exception {
        for (int i = 0; i < 3; i++) {
            put("key" + i, NodeOnDisk.TWO);
        }
        String leaving = copies().getFirst().replicas().getFirst().volume().toString();
        node.upkeep().configure(Repair.NAME, false, BODY.length);
        node.setMark(leaving, Optional.of(new Mark.Draining(false)));
        disk.addThirdVolume();
        var _ = reopenWithDaysToAdd();

        long begun = System.nanoTime();
        node.repair().runIfDue();

        assertThat(Duration.ofNanos(System.nanoTime() - begun)).as("a copy a second")
                .isGreaterThan(Duration.ofMillis(1900));
        assertThat(volumes()).hasSize(2).doesNotContain(leaving);
        var _ = reopenWithDaysToAdd();
        assertThat(node.repair().progress().count(Repair.FILES_WRITTEN)).isEqualTo(3);
    }

    @Test
    void aChunkThatSaysAWrongLengthOfItselfIsCopiedAsTheDirectoryKnowsIt() throws Exception {
        put("key", NodeOnDisk.SINGLE);
        ChunkReplica old = copies().getFirst().replicas().getFirst();
        Path file = file(old);
        file.toFile().setWritable(true);
        String said = new String((byte[]) Files.getAttribute(file, "user:spillway.chunk"), StandardCharsets.UTF_8);
        Files.setAttribute(file, "user:spillway.chunk", StandardCharsets.UTF_8.encode(said.replace("length=300000",
                "length=300001")));

        node.setMark(old.volume().toString(), Optional.of(new Mark.Draining(false)));
        node.repair().runIfDue();

        ChunkReplica now = copies().getFirst().replicas().getFirst();
        assertThat(now.volume()).isNotEqualTo(old.volume());
        assertThat(file(now)).hasSize(BODY.length);
        assertThat(read("key")).isEqualTo(BODY);
    }

    @Test
    void copiesThatTookTooLongAreNotTaken() throws Exception {
        put("key", NodeOnDisk.SINGLE);
        ContainerRef bucket = node.directory().findContainer(BUCKET).orElseThrow().ref();
        Copies before = copies().getFirst();
        ChunkReplica fresh = new ChunkReplica(new ChunkId("f".repeat(32)), before.replicas().getFirst().node(),
                before.replicas().getFirst().volume());
        long note = ((Outcome.Drawn) node.directory()
                .propose(new ExpectCopies(bucket, List.of(fresh), Instant.now().plusSeconds(10))).applied()).number();

        assertThat(node.directory().propose(new TakeCopies(bucket,
                List.of(new Exchange(before.owner(), 0, before.replicas(), List.of(fresh))), note)).applied())
                .as("the collector may have removed them").isEqualTo(new Outcome.Moved(0));

        assertThat(copies()).containsExactly(before);
    }

    @Test
    void aCopyThatWasMadeForAnObjectThatHasChangedIsGarbageAndTheOthersAreTaken() throws Exception {
        put("same", NodeOnDisk.SINGLE);
        put("changed", NodeOnDisk.SINGLE);
        ContainerRef bucket = node.directory().findContainer(BUCKET).orElseThrow().ref();
        List<Copies> before = copies();
        List<ChunkReplica> fresh = before.stream().map(Copies::replicas).map(List::getFirst)
                .map(old -> new ChunkReplica(new ChunkId(new StringBuilder(old.chunk().value()).reverse().toString()),
                        old.node(), old.volume()))
                .toList();
        long note = ((Outcome.Drawn) node.directory()
                .propose(new ExpectCopies(bucket, fresh, Instant.now().plusSeconds(3600))).applied()).number();
        assertThat(node.directory().garbage().dueNotes(bucket, Instant.now(), Optional.empty(), 10)).isEmpty();

        assertThat(node.directory().propose(new TakeCopies(bucket,
                List.of(new Exchange(before.getFirst().owner(), 0, before.getFirst().replicas(),
                        List.of(fresh.getFirst())),
                        new Exchange(before.getLast().owner(), 0, List.of(), List.of(fresh.getLast()))),
                note)).applied()).isEqualTo(new Outcome.Moved(1));

        assertThat(copies()).extracting(Copies::replicas).containsExactly(List.of(fresh.getFirst()),
                before.getLast().replicas());
        // The directory's clock may be some milliseconds ahead.
        assertThat(node.directory().garbage().dueNotes(bucket, Instant.now().plusSeconds(1), Optional.empty(), 10))
                .singleElement()
                .satisfies(due -> assertThat(((GarbageNote.LocalChunks) due).replicas())
                        .containsExactlyInAnyOrder(fresh.getLast(), before.getFirst().replicas().getFirst()));
    }

    @Test
    void theFilesFollowTheStoragePolicyThatARuleGives() throws Exception {
        put("key", NodeOnDisk.SINGLE);
        ContainerRef bucket = node.directory().findContainer(BUCKET).orElseThrow().ref();
        for (StoragePolicyName policy : List.of(NodeOnDisk.TWO, NodeOnDisk.SINGLE)) {
            Candidate object = node.directory().candidates().current(bucket, new ObjectKey("key")).orElseThrow();
            assertThat(node.directory().transitions().setStoragePolicy(bucket, policy, List.of(object))).isOne();

            node.repair().runIfDue();

            assertThat(copies().getFirst().replicas()).hasSize(policy.equals(NodeOnDisk.TWO) ? 2 : 1);
            assertThat(volumes()).hasSize(policy.equals(NodeOnDisk.TWO) ? 2 : 1);
            assertThat(read("key")).isEqualTo(BODY);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void ofTwoCopiesTheWholeOneStaysWhenARuleWantsOnlyOne(int damaged) throws Exception {
        put("key", NodeOnDisk.TWO);
        List<ChunkReplica> before = copies().getFirst().replicas();
        damage(before.get(damaged));
        ContainerRef bucket = node.directory().findContainer(BUCKET).orElseThrow().ref();
        Candidate object = node.directory().candidates().current(bucket, new ObjectKey("key")).orElseThrow();
        assertThat(node.directory().transitions().setStoragePolicy(bucket, NodeOnDisk.SINGLE, List.of(object))).isOne();

        node.repair().runIfDue();
        node.verification().verifySuspects();

        assertThat(copies().getFirst().replicas()).contains(before.get(1 - damaged));
        assertThat(read("key")).isEqualTo(BODY);
    }

    @Test
    void aCopyOnAnAbsentDiskIsKeptWhileNoOtherCanBeMade() throws Exception {
        put("key", NodeOnDisk.TWO);
        List<ChunkReplica> before = copies().getFirst().replicas();
        Path volume = file(before.getFirst()).getParent().getParent().getParent();
        node.close();
        Files.move(volume.resolve("spillway-volume"), folder.resolve("unmounted"));
        node = disk.open(new AccountAuthoriser());

        node.repair().runIfDue();

        assertThat(node.repair().progress().count(Repair.DEGRADED)).isOne();
        assertThat(copies().getFirst().replicas()).isEqualTo(before);
    }

    /** With a clock that ends each pass's turn after its first copies. */
    @Test
    void missingCopiesComeFirstAndAreCountedWhileTheyAreMade() throws Exception {
        node.repair().close();
        ContainerRef bucket = node.directory().findContainer(BUCKET).orElseThrow().ref();
        // More than a pass has on their way before the first are made.
        int missing = 600;
        // Passes meet them in this order.
        storeAs(bucket, "surplus", NodeOnDisk.TWO, NodeOnDisk.SINGLE);
        for (int i = 0; i < missing; i++) {
            storeAs(bucket, "missing-" + i, NodeOnDisk.SINGLE, NodeOnDisk.TWO);
        }
        Set<List<Long>> counted = new LinkedHashSet<>();
        AtomicReference<Repair> repair = new AtomicReference<>();
        AtomicLong minutes = new AtomicLong();
        Thread passes = Thread.currentThread();
        repair.set(new Repair(node.directory(), node.conscience(), NodeOnDisk.POLICIES,
                node.conscience().localVolumes().getFirst().node(), () -> {
                    if (repair.get() != null && passes == Thread.currentThread()) {
                        repair.get().lastCompletedPass().ifPresent(
                                pass -> counted
                                        .add(List.of(pass.count(Repair.DEGRADED), pass.count(Repair.MISPLACED))));
                    }
                    return Instant.now().plus(Duration.ofMinutes(minutes.incrementAndGet()));
                }, new Random()));

        repair.get().runIfDue();

        assertThat(counted).as("waiting and leaving").anyMatch(pass -> pass.getFirst() > 0 && pass.getFirst() < missing)
                .allMatch(pass -> pass.getFirst() == 0 || pass.getLast() == 1).endsWith(List.of(0L, 0L));
        assertThat(repair.get().progress().count(Repair.FILES_WRITTEN)).isEqualTo(missing);
    }

    private void storeAs(ContainerRef bucket, String key, StoragePolicyName first, StoragePolicyName then)
            throws Exception {
        node.store().put(CONTEXT, new PutRequest(BUCKET, new ObjectKey(key), ObjectAttributes.NONE, Set.of(),
                Optional.of(first), WriteCondition.ALWAYS), new Bytes(ByteBuffer.allocate(10)));
        Candidate object = node.directory().candidates().current(bucket, new ObjectKey(key)).orElseThrow();
        assertThat(node.directory().transitions().setStoragePolicy(bucket, then, List.of(object))).isOne();
    }

    @Test
    void whatIsOnADiskThatIsOnlyAbsentIsNotCountedAsLost() throws Exception {
        for (int i = 0; i < 20; i++) {
            put("key" + i, NodeOnDisk.SINGLE);
        }
        ChunkReplica away = copies().getFirst().replicas().getFirst();
        long there = copies().stream().filter(one -> one.replicas().getFirst().volume().equals(away.volume())).count();
        Path volume = file(away).getParent().getParent().getParent();
        node.close();
        Files.move(volume.resolve("spillway-volume"), folder.resolve("unmounted"));
        node = disk.open(new AccountAuthoriser());

        node.repair().runIfDue();
        assertThat(node.repair().progress().counts()).containsEntry(Repair.DEGRADED, there)
                .doesNotContainKey(Repair.LOST);

        node.setMark(away.volume().toString(), Optional.of(new Mark.Lost()));
        node.repair().runIfDue();
        assertThat(node.repair().progress().counts()).containsEntry(Repair.LOST, there);
        ContainerRef bucket = node.directory().candidates().containers(Optional.empty(), 1).getFirst().ref();
        List<Generation> all = node.directory().candidates().page(bucket, CandidateFilter.ALL, Optional.empty(), 1000)
                .stream().map(Candidate::generation).toList();
        var faults = node.localChunks().faults(bucket, all);
        assertThat(all).filteredOn(version -> faults.containsKey(version.version())).hasSize((int) there)
                .allSatisfy(version -> {
                    assertThat(version.length()).isEqualTo(BODY.length);
                    assertThatThrownBy(() -> read(version.key().value())).isInstanceOf(ObjectStoreException.class);
                });
    }

    @Test
    void aDiskThatFailsWhileTheNodeRunsNoLongerCountsAfterAMinute() throws Exception {
        node.close();
        AtomicLong seconds = new AtomicLong();
        InstantSource clock = () -> Instant.now().plusSeconds(seconds.get());
        node = disk.open(new AccountAuthoriser(), clock.withZone(ZoneOffset.UTC), System::nanoTime);
        put("key", NodeOnDisk.TWO);
        node.repair().runIfDue();
        Path identity = file(copies().getFirst().replicas().getFirst()).getParent().getParent()
                .resolveSibling("spillway-volume");

        Files.move(identity, folder.resolve("unmounted"));
        for (int waiting : List.of(0, 1)) {
            seconds.addAndGet(61);
            node.repair().runIfDue();
            assertThat(node.repair().lastCompletedPass().orElseThrow().count(Repair.DEGRADED)).isEqualTo(waiting);
        }

        Files.move(folder.resolve("unmounted"), identity);
        seconds.addAndGet(2);
        node.repair().runIfDue();
        assertThat(node.repair().lastCompletedPass().orElseThrow().count(Repair.DEGRADED)).isZero();
    }

    @Test
    void aChunkWithoutADescriptionGetsACopyThatTheSweepKnows() throws Exception {
        put("key", NodeOnDisk.SINGLE);
        ChunkReplica only = copies().getFirst().replicas().getFirst();
        ChunkDescription before = node.conscience().volume(only.volume()).orElseThrow().describe(only.chunk());
        file(only).toFile().setWritable(true);
        Files.getFileAttributeView(file(only), UserDefinedFileAttributeView.class).delete("spillway.chunk");

        node.setMark(only.volume().toString(), Optional.of(new Mark.Draining(false)));
        node.repair().runIfDue();

        ChunkReplica made = copies().getFirst().replicas().getFirst();
        assertThat(made.volume()).isNotEqualTo(only.volume());
        assertThat(node.conscience().volume(made.volume()).orElseThrow().describe(made.chunk()).owner())
                .isEqualTo(before.owner());
        assertThat(read("key")).isEqualTo(BODY);
    }

    @Test
    void aNodeIsNotEmptyWhileABucketCannotBeRead() throws Exception {
        put("key", NodeOnDisk.SINGLE);
        NodeId self = copies().getFirst().replicas().getFirst().node();
        String ref = node.directory().findContainer(BUCKET).orElseThrow().ref().value();
        node.close();
        try (Stream<Path> files = Files.walk(folder)) {
            Files.write(files.filter(file -> file.getFileName().toString().equals(ref + ".db")).findFirst()
                    .orElseThrow(), BODY);
        }
        node = disk.open(new AccountAuthoriser());

        node.repair().runIfDue();

        assertThat(node.repair().lastCompletedPass().orElseThrow().count(Job.UNREADABLE_BUCKETS)).isOne();
        assertThat(node.repair().isEmpty(self)).isFalse();
    }

    private Set<String> volumes() throws Exception {
        Set<String> volumes = new HashSet<>();
        copies().forEach(copies -> copies.replicas().forEach(copy -> volumes.add(copy.volume().toString())));
        return volumes;
    }

    @Test
    void aPausedJobGoesOnWhereItWas() throws Exception {
        for (int i = 0; i < 10; i++) {
            put("key" + i, NodeOnDisk.SINGLE);
        }
        node.upkeep().configure(ChunkScrubber.NAME, true, 0);
        assertThat(node.upkeep().find(ChunkScrubber.NAME).orElseThrow().state()).isEqualTo(JobState.PAUSED);
        assertThat(node.verification().progress().count(ChunkScrubber.EXAMINED)).isZero();
        node.upkeep().configure(ChunkScrubber.NAME, false, 0);
        JobContract.await(() -> Job.progress(node.directory(), ChunkScrubber.NAME).values().stream()
                .anyMatch(run -> run.ended().isPresent()));
        assertThat(node.verification().progress().count(ChunkScrubber.EXAMINED)).isEqualTo(10);
        assertThat(Job.progress(node.directory(), ChunkScrubber.NAME).values())
                .containsExactly(node.verification().progress());
    }

    @Test
    @Timeout(300)
    void aJobKeepsItsPaceAndGoesOnWhereItWasAfterARestart() throws Exception {
        for (int i = 0; i < 10; i++) {
            put("key" + i, NodeOnDisk.SINGLE);
        }
        long begun = System.nanoTime();
        node.upkeep().configure(ChunkScrubber.NAME, false, BODY.length);
        while (Job.progress(node.directory(), ChunkScrubber.NAME).isEmpty()) {
            Thread.sleep(10);
        }
        assertThat(Duration.ofNanos(System.nanoTime() - begun)).as("a file a second")
                .isGreaterThan(Duration.ofMillis(900));
        node.upkeep().close();
        var _ = reopenWithDaysToAdd();
        assertThat(node.verification().progress().count(ChunkScrubber.EXAMINED)).isOne();

        damage(copies().getFirst().replicas().getFirst());
        damage(copies().getLast().replicas().getFirst());
        node.upkeep().configure(ChunkScrubber.NAME, false, 1 << 30);
        node.verification().runIfDue();

        assertThat(node.verification().progress().counts()).as("the first file is not read again")
                .containsEntry(ChunkScrubber.EXAMINED, 10L).containsEntry(ChunkScrubber.DAMAGED, 1L);
    }

    @Test
    void damageBeyondTheLengthOfTheListIsReportedUntilItIsListed() throws Exception {
        for (int i = 0; i < 101; i++) {
            put("key" + i, NodeOnDisk.SINGLE);
        }
        for (Copies row : node.directory().copies(node.directory().findContainer(BUCKET).orElseThrow().ref(), "", -1,
                101)) {
            damage(row.replicas().getFirst());
        }
        node.directory().stateStore().save("job/" + ChunkScrubber.NAME, "running 1000000000");
        node.verification().runIfDue();
        for (String name : ChunkScrubber.damage(node.directory()).keySet()) {
            node.store().delete(CONTEXT, ObjectRef.current(BUCKET, new ObjectKey(name.substring("bucket/".length()))),
                    WriteCondition.ALWAYS);
        }
        node.verification().clearStaleDamage();
        var self = node.conscience().localVolumes().getFirst().node();
        assertThat(UnlistedDamage.report(node.directory(), self)).isPresent();

        node.verification().runIfDue();

        assertThat(ChunkScrubber.damage(node.directory())).hasSize(1);
        assertThat(UnlistedDamage.report(node.directory(), self)).isEmpty();
    }
}
