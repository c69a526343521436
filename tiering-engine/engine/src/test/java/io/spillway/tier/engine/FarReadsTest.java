package io.spillway.tier.engine;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;

import io.spillway.cloud.api.CloudException;
import io.spillway.cloud.api.CloudReader.CloudContent;
import io.spillway.cloud.api.CloudReader.ReadRange;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.object.ObjectContent;
import io.spillway.cluster.api.object.ObjectFilters;
import io.spillway.cluster.api.object.ObjectReader.ListRequest;
import io.spillway.cluster.api.object.ObjectStat;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.object.RequestContext;
import io.spillway.line.TransferMemory;
import io.spillway.tier.node.TestNode;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** Concurrent ranges and read-ahead, without a cache. */
@Tag("slow")
class FarReadsTest extends FarTargetScenario {
    private static final int OBJECTS = 400;
    private static final int LENGTH = 10_000;

    private final byte[] large = bytes(3, 14 * MIB + 5);

    private void archiveLarge() throws Exception {
        node.put("large", large);
        archive();
    }

    private static String key(int object) {
        return "folder/%03d".formatted(object);
    }

    /** Every third one is compressed. */
    private static byte[] small(int object) {
        byte[] bytes = bytes(object, LENGTH);
        Arrays.fill(bytes, 0, object % 3 == 0 ? LENGTH / 4 : 0, (byte) 0);
        return bytes;
    }

    private void archiveSmall(int objects) throws Exception {
        for (int i = 0; i < objects; i++) {
            node.put(key(i), small(i));
        }
        archive();
    }

    private void read(IntStream objects) throws Exception {
        for (int object : objects.toArray()) {
            assertReads(key(object), small(object));
        }
    }

    /** Cuts each first request for a range that ends at a new place. */
    private void breakBodies() {
        Set<String> broken = ConcurrentHashMap.newKeySet();
        faults.onOpen((store, ref, range) -> {
            CloudContent content = store.open(ref, range);
            return !(range instanceof ReadRange.Part part && broken.add(ref + " " + part.end()))
                    ? content
                    : new CloudContent() {
                        private long left = content.length() / 3;

                        @Override
                        public long length() {
                            return content.length();
                        }

                        @Override
                        public int read(ByteBuffer target) throws CloudException {
                            if (left < 0) {
                                throw new CloudException.Unavailable("connection reset", Duration.ZERO);
                            }
                            int read = content.read(target);
                            left -= read;
                            return read;
                        }

                        @Override
                        public void close() {
                            content.close();
                        }
                    };
        });
    }

    @Test
    void aLargeObjectComesOnceByConcurrentRanges() throws Exception {
        archiveLarge();
        CountDownLatch together = new CountDownLatch(4);
        faults.onOpen((store, ref, range) -> {
            together.countDown();
            await(together);
            return store.open(ref, range);
        });

        assertReads("large", large);

        assertThat(fetched()).isBetween((long) large.length, large.length * 1002L / 1000);
    }

    @Test
    void aLongReadFromANearTargetUsesOneStreamUntilThatFallsBehind() throws Exception {
        keys.turnOff();
        byte[] huge = bytes(5, 66 * MIB);
        node.put("huge", huge);
        archive();
        assertReads("huge", huge);
        assertThat(fetched()).as("the change to one stream fetches nothing twice").isEqualTo(huge.length);

        Thread reader = Thread.currentThread();
        AtomicInteger streamed = new AtomicInteger();
        faults.onOpen((store, ref, range) -> {
            if (Thread.currentThread().equals(reader) && streamed.incrementAndGet() == 10) {
                clientNanos.addAndGet(Duration.ofSeconds(5).toNanos());
            }
            return store.open(ref, range);
        });
        assertReads(node.context(), "huge", huge, 7, huge.length - 9);
        assertThat(streamed).as("ranges take over after the slow request").hasValue(10);
    }

    @ParameterizedTest
    @CsvSource({"true, true", "true, false", "false, true", "false, false"})
    void anyRangeIsRightWithBrokenBodiesAndShortMemory(boolean encrypted, boolean compressed) throws Exception {
        if (!encrypted) {
            keys.turnOff();
        }
        for (int i = 0; compressed && i < large.length; i++) {
            large[i] &= 7;
        }
        archiveLarge();
        breakBodies();
        Random random = new Random(1);
        for (int i = 0; i < 30; i++) {
            int from = random.nextBoolean() ? random.nextInt(large.length) : 3 * MIB - random.nextInt(3);
            int length = 1 + random.nextInt(Math.min(large.length - from, 1 << random.nextInt(14, 25)));
            long free = TransferMemory.NODE.capacity() - TransferMemory.NODE.used();
            try (var _ = TransferMemory.NODE.reserve(i % 3 == 0 ? Math.max(0, free - i % 2 * 2L * MIB) : 0)
                    .orElseThrow()) {
                assertReads(node.context(), "large", large, from, length);
            }
        }
    }

    @Test
    void aLoneReadFetchesOnlyItsBlocksAndRangesInOrderAreFetchedAhead() throws Exception {
        archiveLarge();
        assertReads(node.context(), "large", large, 13 * MIB + 100, 1000);
        assertReads(node.context(), "large", large, 11 * MIB + 100, MIB / 2);
        assertThat(fetched()).isEqualTo(49L * ((16 << 10) + 16));
        assertThat(asked).hasSize(2);

        asked.clear();
        for (int from = 0; from < 10 * MIB; from += MIB / 2) {
            assertReads(node.context(), "large", large, from, MIB / 2);
        }
        assertThat(fetched()).isBetween(10L * MIB + MIB / 4, 11L * MIB);
    }

    @Test
    void aFolderInOrderSharesRequestsAndWastesUnderATenthWheneverItStops() throws Exception {
        archiveSmall(OBJECTS);
        for (int i = 0; i < OBJECTS; i++) {
            read(IntStream.of(i));
            assertThat(fetched()).isLessThan((i + 1L) * LENGTH * 11 / 10);
        }
        assertThat(asked).hasSizeLessThan(OBJECTS / 3);
        assertThat(fetched()).as("nothing of the next folder").isLessThan((long) OBJECTS * LENGTH);

        asked.clear();
        var export = new RequestContext(ObjectFilters.EXPORT, "export", Instant.MAX);
        for (int i = 0; i < OBJECTS; i++) {
            assertReads(export, key(i), small(i), 0, LENGTH);
        }
        assertThat(asked).hasSizeLessThan(OBJECTS / 15);
        assertThat(fetched()).isLessThan((long) OBJECTS * LENGTH);
    }

    /** As the ten threads of the AWS CLI ask. */
    @Test
    void readsThatOvertakeEachOtherShareRequestsAndScatteredOnesDoNot() throws Exception {
        archiveSmall(OBJECTS);
        List<Integer> all = new ArrayList<>(IntStream.range(0, OBJECTS).boxed().toList());
        Random random = new Random(3);
        for (int from = 0; from < OBJECTS; from += 10) {
            Collections.shuffle(all.subList(from, from + 10), random);
        }
        read(all.stream().mapToInt(Integer::intValue));
        assertThat(asked).hasSizeLessThan(OBJECTS * 2 / 3);
        assertThat(fetched()).isLessThan((long) OBJECTS * LENGTH);

        asked.clear();
        read(IntStream.range(0, OBJECTS / 4).map(i -> 4 * i));
        read(random.ints(100, 0, OBJECTS));
        assertThat(fetched()).isLessThan(200L * LENGTH);
        assertThat(asked).hasSize(200);
    }

    @Test
    void troubleWithASharedRequestConcernsNoObject() throws Exception {
        archiveSmall(150);
        breakBodies();
        read(IntStream.range(0, 100));
        faults.onOpen((store, ref, range) -> {
            if (((ReadRange.Part) range).length() > LENGTH + 16) {
                throw new CloudException.Corrupt("a block further on is damaged");
            }
            return store.open(ref, range);
        });
        read(IntStream.range(100, 150));
    }

    @Test
    void anOutageAndDamageAreReportedOnlyAsLongAsTheyLast() throws Exception {
        keys.turnOff();
        archiveLarge();
        faults.onOpen((_, _, _) -> {
            throw new CloudException.Unavailable("timed out", Duration.ofSeconds(5));
        });
        assertThatThrownBy(() -> node.read("large")).isInstanceOf(ObjectStoreException.Unavailable.class);
        faults.onOpen((store, ref, range) -> store.open(ref,
                ReadRange.of(((ReadRange.Part) range).offset() + 1, ((ReadRange.Part) range).length())));
        assertThatThrownBy(() -> node.read("large")).isInstanceOf(ObjectStoreException.Damaged.class);
        faults.none();
        assertReads("large", large);
    }

    @Test
    void packsTravelThroughTheDiskWhileMemoryIsTakenAndABrokenOneResumes() throws Exception {
        try (var _ = TransferMemory.NODE.reserve(TransferMemory.NODE.capacity() / 2).orElseThrow()) {
            archiveSmall(40);
            breakBodies();
            for (int i = 0; i < 40; i++) {
                node.engine().requestedRecalls().recall(node.bucket().ref(), new ObjectKey(key(i)), "job");
            }
            node.workUntil(
                    () -> node.directory().transitions().openIntents(node.bucket().ref(), Optional.empty(), 1)
                            .isEmpty());
        }
        read(IntStream.range(0, 40));
        assertThat(asked).hasSize(2);
    }

    /** The node has 64 read buffers, which local reads need too. */
    @Test
    void aReadWithoutTransferMemoryHoldsOneReadBuffer() throws Exception {
        archiveLarge();
        List<ObjectContent> reads = new ArrayList<>();
        try (var _ = TransferMemory.NODE.reserve(TransferMemory.NODE.capacity() - TransferMemory.NODE.used())
                .orElseThrow()) {
            for (int i = 0; i < 50; i++) {
                reads.add(node.open("large"));
                assertThat(reads.getLast().read(ByteBuffer.allocate(10))).isEqualTo(10);
            }
        } finally {
            reads.forEach(ObjectContent::close);
        }
    }

    @Test
    void bulkReadsLeaveTheLastQuarterOfTheMemoryToClients() throws Exception {
        archiveLarge();
        try (var _ = TransferMemory.NODE.reserve(TransferMemory.NODE.capacity() * 3 / 4).orElseThrow()) {
            assertReads(new RequestContext(ObjectFilters.EXPORT, "export", Instant.MAX), "large", large, 0, 6 * MIB);
            assertThat(asked).as("one stream for each metachunk").hasSize(2);
            asked.clear();
            assertReads(node.context(), "large", large, 0, 6 * MIB);
            assertThat(asked).hasSize(6);
        }
    }

    @Test
    void streamedEntriesAreCompressedWhereverThatPaysAndComeBack() throws Exception {
        List<byte[]> objects = List.of(bytes(0, 550_000), bytes(1, 550_001), bytes(2, 550_002));
        Arrays.fill(objects.get(1), 0, 250_000, (byte) 0);
        Arrays.fill(objects.get(2), 300_000, 550_000, (byte) 0);
        for (int i = 0; i < 3; i++) {
            node.put("z" + i, objects.get(i));
        }
        archive();
        for (int i = 0; i < 3; i++) {
            node.engine().requestedRecalls().recall(node.bucket().ref(), new ObjectKey("z" + i), "job");
        }
        node.workUntil(
                () -> node.directory().transitions().openIntents(node.bucket().ref(), Optional.empty(), 1).isEmpty());

        for (int i = 0; i < 3; i++) {
            assertReads("z" + i, objects.get(i));
        }
        assertThat(asked).hasSize(1);
        assertThat(fetched()).isBetween(1_150_000L, 1_160_000L);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aBatchReadsItsPackOnceAndLeavesOutADamagedObject(boolean encrypted) throws Exception {
        if (!encrypted) {
            keys.turnOff();
        }
        archiveSmall(50);
        List<ObjectStat> objects = node.cluster().store()
                .list(node.context(), TestNode.BUCKET, new ListRequest("folder/", "", "", 50)).objects();
        // The flipped bit is in the second object, which is not compressed.
        faults.onOpen((store, ref, range) -> flipBit(store.open(ref, range), LENGTH * 3 / 2));

        List<Optional<ObjectContent>> contents = node.cluster().batchReads().fetch(TestNode.BUCKET, objects);

        assertThat(asked).hasSize(1);
        assertThat(contents.get(1)).isEmpty();
        for (int i : IntStream.range(0, 50).filter(object -> object != 1).toArray()) {
            ByteBuffer read = ByteBuffer.allocate(LENGTH);
            contents.get(i).orElseThrow().read(read);
            assertThat(read.array()).isEqualTo(small(i));
        }
    }

    private static CloudContent flipBit(CloudContent content, int offset) {
        return new CloudContent() {
            private int position;

            @Override
            public long length() {
                return content.length();
            }

            @Override
            public int read(ByteBuffer target) throws CloudException {
                int index = target.position() + offset - position;
                int read = content.read(target);
                if (position <= offset && offset < position + read) {
                    target.put(index, (byte) (target.get(index) ^ 1));
                }
                position += read;
                return read;
            }

            @Override
            public void close() {
                content.close();
            }
        };
    }
}
