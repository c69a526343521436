package io.spillway.tier.read;

import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;

import io.spillway.cloud.api.CloudException;
import io.spillway.cloud.api.CloudKey;
import io.spillway.cloud.api.CloudReader.CloudContent;
import io.spillway.cloud.api.CloudReader.ReadRange;
import io.spillway.cloud.api.CloudStore;
import io.spillway.cloud.api.CloudStore.PutCondition;
import io.spillway.cloud.api.StoredObject;
import io.spillway.cloud.api.TargetIdentity;
import io.spillway.cloud.api.UploadJournal.InMemoryUploadJournal;
import io.spillway.cloud.api.pair.PairTag;
import io.spillway.cloud.api.pair.PairedReader;
import io.spillway.cluster.api.location.Location.RemoteCopy;
import io.spillway.cluster.api.location.RemoteChunks.RemoteBytes;
import io.spillway.cluster.api.object.ObjectContent.ByteRange;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.transition.TransitionState.PackEntry;
import io.spillway.tier.encryption.EncryptedSource;
import io.spillway.tier.encryption.EncryptionKey;
import io.spillway.tier.node.FaultyCloud;
import io.spillway.tier.node.FolderTarget;
import io.spillway.tier.node.TestKeys;
import io.spillway.tier.node.TestNode;
import io.spillway.tier.node.TestPacks;
import io.spillway.tier.pack.Pack;
import io.spillway.tier.pack.PackName;
import io.spillway.tier.read.ReadableTargets.ReadableTarget;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** Clients read the small objects of one encrypted pack, in a target that charges for requests. */
class ReadAheadTest {
    private static final int OBJECTS = 400;
    private static final int LENGTH = 10_000;

    @TempDir
    Path folder;

    private final byte[] clear = new byte[OBJECTS * LENGTH];
    private final FaultyCloud.Faults faults = new FaultyCloud.Faults();
    private final Queue<Long> asked = new ConcurrentLinkedQueue<>();
    private final AtomicLong ticks = new AtomicLong();
    private TargetIdentity identity = new TargetIdentity("s3", "", "bucket", "");
    private final TestKeys keys = new TestKeys();
    private CloudStore store;
    private StoredObject pack;
    private List<PackEntry> entries;
    private CloudRemoteChunks chunks;

    @BeforeEach
    void putPack() throws Exception {
        new Random(1).nextBytes(clear);
        EncryptionKey key = keys.of(TestNode.ACCOUNT).orElseThrow();
        CloudKey name = new PackName(TestNode.CLUSTER.toString(), Optional.of(key.newDataKey()), "2026/12/25", "intent",
                PackName.SHARED).key();
        store = new FolderTarget().open(folder);
        Pack packed = TestPacks.of(clear, IntStream.range(0, OBJECTS).map(_ -> LENGTH).toArray());
        entries = EncryptedSource.entries(packed.layout());
        pack = store.put(name, EncryptedSource.under(name, packed, packed.layout(), key), PutCondition.ALWAYS,
                new InMemoryUploadJournal());
        count();
        CloudStore reader = faults.apply(store);
        chunks = new CloudRemoteChunks(_ -> Optional.of(new ReadableTarget(identity, reader, keys)), ticks::get);
    }

    private void count() {
        faults.onOpen((target, ref, range) -> {
            asked.add(((ReadRange.Part) range).length());
            return target.open(ref, range);
        });
    }

    @AfterEach
    void close() {
        store.close();
    }

    private RemoteBytes open(int object) throws ObjectStoreException {
        return chunks.open(new RemoteCopy("cold", identity.fingerprint(), "bucket", pack.key().value(), pack.version(),
                Optional.of(pack.etag()), entries.get(object).offset(), LENGTH), new ByteRange(0, LENGTH));
    }

    private void assertGives(RemoteBytes bytes, int object) throws ObjectStoreException {
        ByteBuffer read = ByteBuffer.allocate(LENGTH + 1);
        while (bytes.read(read) >= 0) {
            // More comes.
        }
        assertThat(read.flip()).isEqualTo(ByteBuffer.wrap(clear, object * LENGTH, LENGTH));
    }

    private void read(int... objects) throws ObjectStoreException {
        for (int object : objects) {
            try (RemoteBytes bytes = open(object)) {
                assertGives(bytes, object);
            }
        }
    }

    private long fetched() {
        return asked.stream().mapToLong(Long::longValue).sum();
    }

    @Test
    void readsInARowShareRequestsUpToTheEndOfThePack() throws Exception {
        read(IntStream.range(0, OBJECTS).toArray());
        assertThat(asked).hasSizeLessThan(OBJECTS / 15);
        assertThat(fetched()).isLessThan(clear.length * 12L / 10);
    }

    @Test
    void readsInARowGoOnWhileOneTargetOfAPairIsAway() throws Exception {
        Path other = Files.createDirectory(folder.resolve("other"));
        try (CloudStore away = new FolderTarget().open(other)) {
            Files.move(other, folder.resolve("not-mounted"));
            var half = Optional.of(new PairTag.Half(pack.ref().generation(), pack.evidence()));
            pack = new StoredObject(pack.key(), Optional.empty(),
                    new PairTag(pack.length(), List.of(half, half)).toString(),
                    pack.length(), pack.evidence(), pack.modified());
            var both = new PairedReader(away, faults.apply(store));
            chunks = new CloudRemoteChunks(_ -> Optional.of(new ReadableTarget(identity, both, keys)), ticks::get);

            read(IntStream.range(0, OBJECTS).toArray());
        }

        assertThat(asked).hasSizeLessThan(OBJECTS / 15);
    }

    @Test
    void clientsThatAskSideBySideWaitForTheSameRequest() throws Exception {
        try (ExecutorService clients = Executors.newFixedThreadPool(8)) {
            for (Future<Integer> done : clients.invokeAll(IntStream.range(0, OBJECTS)
                    .<Callable<Integer>>mapToObj(object -> () -> {
                        read(object);
                        return object;
                    }).toList())) {
                done.get();
            }
        }
        assertThat(asked).hasSizeLessThan(OBJECTS / 2);
    }

    /** As the ten threads of the AWS CLI ask. */
    @Test
    void readsThatOvertakeEachOtherShareRequestsToo() throws Exception {
        List<Integer> all = new ArrayList<>(IntStream.range(0, OBJECTS).boxed().toList());
        Random random = new Random(3);
        for (int from = 0; from < OBJECTS; from += 10) {
            Collections.shuffle(all.subList(from, from + 10), random);
        }

        for (int late = 50; late < 300; late += 50) {
            all.add(late + 60, all.remove(late));
        }

        read(all.stream().mapToInt(Integer::intValue).toArray());

        assertThat(asked).hasSizeLessThan(OBJECTS / 8);
        assertThat(fetched()).isLessThan(clear.length * 14L / 10);
    }

    @Test
    void whoReadsHereAndThereOrLeavesMostOutFetchesOnlyTheirOwn() throws Exception {
        List<Integer> all = new ArrayList<>(IntStream.range(0, OBJECTS).boxed().toList());
        Collections.shuffle(all, new Random(2));
        read(all.stream().mapToInt(Integer::intValue).toArray());
        read(IntStream.range(0, OBJECTS / 4).map(i -> 4 * i).toArray());
        assertThat(asked).hasSize(OBJECTS + OBJECTS / 4).allMatch(length -> length == LENGTH + 16);
    }

    @Test
    void aFolderIsNotReadAhead() throws Exception {
        identity = new TargetIdentity(TargetIdentity.FOLDER, "", "bucket", "");
        read(IntStream.range(0, 30).toArray());
        assertThat(asked).hasSize(30);
    }

    @Test
    void whatCameAheadIsGivenOnceAndNotForLong() throws Exception {
        read(IntStream.range(0, 9).toArray());
        assertThat(asked).as("the last one came with the one before").hasSize(8);
        read(8);
        assertThat(asked).hasSize(9);
        ticks.addAndGet(Duration.ofSeconds(11).toNanos());
        read(9);
        assertThat(asked).hasSize(10);
    }

    @Test
    void damageAmongTheNeighboursDoesNotConcernAnObject() throws Exception {
        faults.onOpen((target, ref, range) -> {
            if (((ReadRange.Part) range).length() > 2 * (17 << 10)) {
                throw new CloudException.Corrupt("a block further on is damaged");
            }
            return target.open(ref, range);
        });
        read(IntStream.range(0, 30).toArray());
    }

    @Test
    void aTargetThatIsAwayIsToldOnlyAsLongAsItIs() throws Exception {
        read(IntStream.range(0, 7).toArray());
        faults.onOpen((_, _, _) -> {
            throw new CloudException.Unavailable("timed out", Duration.ofSeconds(5));
        });
        assertThatThrownBy(() -> read(7)).isInstanceOf(ObjectStoreException.Unavailable.class);
        count();
        read(7, 8, 9);
    }

    @Test
    void whenASharedRequestBreaksOffEachReadsAlone() throws Exception {
        faults.onOpen((target, ref, range) -> {
            CloudContent content = target.open(ref, range);
            if (((ReadRange.Part) range).length() <= 2 * (17 << 10)) {
                return content;
            }
            content.close();
            return (CloudContent) Proxy.newProxyInstance(getClass().getClassLoader(),
                    new Class<?>[]{CloudContent.class}, (_, method, arguments) -> {
                        if (method.getName().equals("fill")) {
                            throw new CloudException.Unavailable("connection reset", Duration.ofSeconds(5));
                        }
                        return method.invoke(content, arguments);
                    });
        });
        read(IntStream.range(0, 30).toArray());
    }

    @Test
    void bytesThatFailTheirChecksumAreAskedForAlone() throws Exception {
        read(IntStream.range(0, 8).toArray());
        try (RemoteBytes bytes = open(8)) {
            assertGives(bytes, 8);
            assertThat(asked).hasSize(8);
            assertThat(bytes.again(LENGTH)).isTrue();
            assertGives(bytes, 8);
            assertThat(asked).hasSize(9);
            assertThat(bytes.again(LENGTH)).as("there is no other copy").isFalse();
        }
    }
}
