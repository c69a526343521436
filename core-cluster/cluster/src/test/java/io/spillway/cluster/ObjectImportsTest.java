package io.spillway.cluster;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.imports.ObjectImports;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.object.BytesSource;
import io.spillway.cluster.api.object.Checksum;
import io.spillway.cluster.api.object.KeyRights;
import io.spillway.cluster.api.object.MultipartUploads;
import io.spillway.cluster.api.object.ObjectLock;
import io.spillway.cluster.api.object.ObjectReader.ListRequest;
import io.spillway.cluster.api.object.ObjectRef;
import io.spillway.cluster.api.object.ObjectStat;
import io.spillway.cluster.api.object.ObjectStat.ObjectAttributes;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.object.ObjectWriter.PutRequest;
import io.spillway.cluster.api.object.ObjectWriter.WriteCondition;
import io.spillway.cluster.api.object.RequestContext;
import io.spillway.cluster.api.object.RequestContext.Principal;
import io.spillway.cluster.api.object.SourceHistory;
import io.spillway.cluster.api.transition.Candidates;
import io.spillway.cluster.chunk.ChunkVolume;
import io.spillway.cluster.directory.sqlite.DirectoryCounters;
import io.spillway.cluster.store.AccountAuthoriser;
import io.spillway.policy.fact.Facts.ElapsedFact;
import io.spillway.policy.predicate.Predicate;
import io.spillway.policy.predicate.Relation;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

@Isolated("the directory's counters are those of the process")
class ObjectImportsTest {
    private static final ContainerName BUCKET = new ContainerName("archive");
    private static final ObjectKey KEY = new ObjectKey("report.pdf");
    private static final RequestContext CONTEXT = new RequestContext(
            new Principal.AccountPrincipal(new AccountName("default"), "key-id", KeyRights.ALL), "test", Instant.MAX);
    private static final Instant OLD = Instant.parse("2014-05-06T07:08:09.123Z");

    @TempDir
    Path folder;
    private ClusterNode node;
    private ContainerRef ref;

    @BeforeEach
    void open() throws Exception {
        node = NodeOnDisk.in(folder).withoutInline().open(new AccountAuthoriser());
        node.store().createLockingContainer(CONTEXT, BUCKET, Optional.empty());
        ref = node.directory().findContainer(BUCKET).orElseThrow().ref();
    }

    @AfterEach
    void close() throws Exception {
        node.close();
    }

    private static PutRequest request() {
        return new PutRequest(BUCKET, KEY, ObjectAttributes.NONE, Set.of(), Optional.empty(), WriteCondition.ALWAYS);
    }

    private ObjectStat importAt(Instant time) throws Exception {
        return node.imports().importObject(CONTEXT, request(), SourceHistory.of(time), BytesSource.of(new byte[10]));
    }

    @Test
    void aVersionKeepsItsTimeETagPartsAndAnExpiredRetention() throws Exception {
        ObjectLock lock = new ObjectLock(
                Optional.of(new ObjectLock.Retention(ObjectLock.Mode.COMPLIANCE, OLD.plusSeconds(60))),
                Optional.empty());
        node.imports().importObject(CONTEXT, request().withLock(lock),
                new SourceHistory(OLD, Optional.of("abc-2"), List.of(7L, 3L)), BytesSource.of(new byte[10]));

        ObjectStat stat = node.store().stat(CONTEXT, ObjectRef.current(BUCKET, KEY));
        assertThat(stat.modified()).isEqualTo(OLD);
        assertThat(stat.etag()).isEqualTo("abc-2");
        assertThat(stat.partSizes()).containsExactly(7L, 3L);
        assertThat(stat.lock()).isEqualTo(lock);
        node.store().delete(CONTEXT, stat.ref(), WriteCondition.ALWAYS);
    }

    @Test
    void aMarkerDoesNotHideWhatAClientWroteMeanwhile() throws Exception {
        String imported = importAt(OLD).etag();
        node.store().put(CONTEXT, request(), BytesSource.of(new byte[20]));

        for (WriteCondition stale : List.of(new WriteCondition.IfMatch(imported), WriteCondition.IF_ABSENT)) {
            assertThatThrownBy(() -> node.imports().importMarker(CONTEXT, BUCKET, KEY, OLD, stale))
                    .isInstanceOf(ObjectStoreException.PreconditionFailed.class);
        }
        assertThat(node.store().stat(CONTEXT, ObjectRef.current(BUCKET, KEY)).size()).isEqualTo(20);
    }

    @Test
    void partsThatDoNotAddUpStoreNothing() {
        assertThatThrownBy(() -> node.imports().importObject(CONTEXT, request(),
                new SourceHistory(OLD, Optional.empty(), List.of(7L)), BytesSource.of(new byte[10])))
                .isInstanceOf(ObjectStoreException.WrongLength.class);
        assertThatThrownBy(() -> node.store().stat(CONTEXT, ObjectRef.current(BUCKET, KEY)))
                .isInstanceOf(ObjectStoreException.NoSuchKey.class);
    }

    @Test
    void timesOutsideTheStoresRangeAreMovedIntoIt() throws Exception {
        assertThat(importAt(Instant.MAX).modified()).isBeforeOrEqualTo(Instant.now());
        assertThat(importAt(Instant.MIN).modified()).isEqualTo(Instant.EPOCH);
        List<Candidates.Outline> outlines = node.directory().candidates().outlines(ref).getFirst().next();
        assertThat(outlines).singleElement().extracting(Candidates.Outline::created).isEqualTo(Instant.EPOCH);
    }

    @Test
    void aPolicyThatHasReviewedTheBucketSeesAnOldArrival() throws Exception {
        Candidates candidates = node.directory().candidates();
        Instant now = Instant.now();
        var review = new Candidates.Review("p", 1, now, candidates.scanState(ref).time(), now);
        importAt(OLD);

        var old = new Predicate.ElapsedIs(ElapsedFact.AGE, Relation.GREATER, Duration.ofDays(730));
        Candidates.VersionCursor walk = candidates.scanChanged(ref,
                new Candidates.IncrementalScan(old, List.of(old), review, now));
        assertThat(walk.next(10).orElseThrow()).singleElement().extracting(Candidates.Candidate::created)
                .isEqualTo(OLD);
    }

    @Test
    void aVersionIsNoncurrentSinceItsSuccessorsTimeUnlessThatLiesBeforeItsOwn() throws Exception {
        Instant before = Instant.now().truncatedTo(ChronoUnit.MILLIS);
        VersionId first = importAt(OLD).ref().version().orElseThrow();
        node.imports().importMarker(CONTEXT, BUCKET, KEY, OLD.plusSeconds(100), WriteCondition.ALWAYS);
        VersionId newer = importAt(OLD.plusSeconds(300)).ref().version().orElseThrow();
        importAt(OLD.plusSeconds(200));

        Candidates candidates = node.directory().candidates();
        assertThat(candidates.versionPosition(ref, KEY, first).orElseThrow().replaced())
                .isEqualTo(OLD.plusSeconds(100));
        assertThat(candidates.versionPosition(ref, KEY, newer).orElseThrow().replaced()).isAfterOrEqualTo(before);
    }

    @Test
    void chunksNameTheirVersionOrUploadAndTheSize() throws Exception {
        VersionId version = importAt(OLD).ref().version().orElseThrow();
        var upload = node.store().createUpload(CONTEXT, request(), Checksum.Kind.FULL_OBJECT);
        node.store().putPart(CONTEXT, new MultipartUploads.UploadRef(BUCKET, KEY, upload), 1,
                BytesSource.of(new byte[20]));

        List<Map<String, String>> found = new ArrayList<>();
        for (ChunkVolume volume : node.conscience().volumes()) {
            for (ChunkVolume.StoredChunk chunk : volume.list(Optional.empty(), 10)) {
                found.add(volume.describe(chunk.id()).provenance().lines());
            }
        }
        assertThat(found).containsExactlyInAnyOrder(Map.of("version", version.value(), "size", "10"),
                Map.of("upload", upload.value(), "size", "20"));
    }

    private static PutRequest ifAbsent(String key) {
        return new PutRequest(BUCKET, new ObjectKey(key), ObjectAttributes.NONE, Set.of(), Optional.empty(),
                WriteCondition.IF_ABSENT);
    }

    private long countChunks() throws Exception {
        long chunks = 0;
        for (ChunkVolume volume : node.conscience().volumes()) {
            chunks += volume.list(Optional.empty(), 1000).size();
        }
        return chunks;
    }

    @Test
    void aBatchKeepsWhatAClientWroteMeanwhileAndLeavesNoChunkBehind() throws Exception {
        try (ObjectImports.Batch batch = node.imports().beginBatch(CONTEXT, BUCKET)) {
            for (String key : List.of("a", "taken", "z")) {
                batch.add(CONTEXT, ifAbsent(key), SourceHistory.of(OLD), BytesSource.of(new byte[10]));
            }
            assertThatThrownBy(
                    () -> batch.add(CONTEXT, ifAbsent("short"), new SourceHistory(OLD, Optional.empty(), List.of(7L)),
                            BytesSource.of(new byte[10])))
                    .isInstanceOf(ObjectStoreException.WrongLength.class);
            node.store().put(CONTEXT, ifAbsent("taken"), BytesSource.of(new byte[20]));

            assertThat(batch.commit()).extracting(ObjectKey::value).containsExactlyInAnyOrder("a", "z");
        }
        try (ObjectImports.Batch discarded = node.imports().beginBatch(CONTEXT, BUCKET)) {
            discarded.add(CONTEXT, ifAbsent("never"), SourceHistory.of(OLD), BytesSource.of(new byte[10]));
        }

        assertThat(node.store().list(CONTEXT, BUCKET, new ListRequest("", "", "", 10)).objects())
                .extracting(ObjectStat::size).containsExactly(10L, 20L, 10L);
        assertThat(countChunks()).isEqualTo(3);
    }

    @Test
    void aBatchIsRefusedToOtherAccounts() {
        var other = new RequestContext(new Principal.AccountPrincipal(new AccountName("other"), "key", KeyRights.ALL),
                "test", Instant.MAX);

        assertThatThrownBy(() -> node.imports().beginBatch(other, BUCKET))
                .isInstanceOf(ObjectStoreException.AccessDenied.class);
    }

    @Test
    void aBatchLargerThanALogEntryIsSplit() throws Exception {
        var large = new ObjectAttributes(Map.of(), Map.of("note", "x".repeat(30_000)));
        try (ObjectImports.Batch batch = node.imports().beginBatch(CONTEXT, BUCKET)) {
            for (int i = 0; i < 40; i++) {
                batch.add(CONTEXT, new PutRequest(BUCKET, new ObjectKey("key" + i), large, Set.of(), Optional.empty(),
                        WriteCondition.IF_ABSENT), SourceHistory.of(OLD), BytesSource.of(new byte[10]));
            }

            assertThat(batch.commit()).hasSize(40);
        }
        assertThat(countChunks()).isEqualTo(40);
    }

    @Test
    void anyChoiceOfKeysIsFoundAmongOthers() throws Exception {
        List<String> letters = IntStream.of(0, '/', 'a', 'b', 0xd7ff, 0xe000, 0x10000, Character.MAX_CODE_POINT)
                .mapToObj(Character::toString).toList();
        Random random = new Random(1);
        List<ObjectKey> keys = Stream.generate(() -> random.ints(1 + random.nextInt(4), 0, letters.size())
                .mapToObj(letters::get).collect(Collectors.joining())).distinct().limit(600).map(ObjectKey::new)
                .toList();
        Set<ObjectKey> stored;
        try (ObjectImports.Batch batch = node.imports().beginBatch(CONTEXT, BUCKET)) {
            for (ObjectKey key : keys.subList(0, 400)) {
                batch.add(CONTEXT, ifAbsent(key.value()), SourceHistory.of(OLD), BytesSource.of(new byte[0]));
            }
            long commands = DirectoryCounters.commands();
            stored = batch.commit();
            assertThat(DirectoryCounters.commands() - commands).isLessThan(10);
        }
        assertThat(stored).hasSize(400);
        long statements = DirectoryCounters.statements();
        assertThat(node.batchReads().find(BUCKET, stored)).hasSize(400);
        assertThat(DirectoryCounters.statements() - statements).isLessThan(100);

        for (int oneIn : new int[]{1, 2, 5, 20, 100}) {
            List<ObjectKey> wanted = keys.stream().filter(_ -> random.nextInt(oneIn) == 0).toList();

            assertThat(node.batchReads().find(BUCKET, wanted).keySet())
                    .isEqualTo(wanted.stream().filter(stored::contains).collect(Collectors.toSet()));
        }
    }
}
