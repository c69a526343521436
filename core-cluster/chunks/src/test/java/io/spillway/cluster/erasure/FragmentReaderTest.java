package io.spillway.cluster.erasure;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;

import io.spillway.cluster.api.location.ErasureCode;
import io.spillway.cluster.api.location.Location.ChunkReplica;
import io.spillway.cluster.api.name.NodeId;
import io.spillway.cluster.api.name.VolumeId;
import io.spillway.cluster.api.object.ObjectContent.VerifiedRegion;
import io.spillway.cluster.chunk.ChunkDescription.ChunkDigest;
import io.spillway.cluster.chunk.ChunkDigester;
import io.spillway.cluster.chunk.ChunkException;
import io.spillway.cluster.chunk.ChunkReader;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

class FragmentReaderTest {
    private static final int CELL = ErasureCode.CELL_BYTES;

    /** Exactly one stripe of the widest code, so that a leaked buffer fails a later read. */
    private final StripeBuffers buffers = new StripeBuffers(20, Duration.ZERO);

    /** Encoded bytes in memory, with faults. */
    private final class Fragments implements FragmentReader.Access {
        private final ErasureCode code;
        private final byte[] body;
        private final ChunkDigest digest;
        private final List<byte[]> stored;
        private final List<ChunkReplica> files;
        private final Set<Integer> opened = ConcurrentHashMap.newKeySet();
        private final Semaphore hanging = new Semaphore(0);
        private int lost;
        private int local = -1;
        private int unreachable;
        private int slow;
        private int slowOnce;
        /** The reads, counted from 0, that have a short limit. The others have none that a slow machine could miss. */
        private Set<Integer> impatient = Set.of();
        private int reads;
        private boolean checks = true;

        Fragments(int data, int parity, int length) throws ChunkException {
            code = new ErasureCode(data, parity);
            body = new byte[length];
            new SplittableRandom(length).nextBytes(body);
            ChunkDigester digester = new ChunkDigester();
            digester.update(body, 0, length);
            digest = digester.finish();
            List<ByteBuffer> outputs = IntStream.range(0, code.fragments())
                    .mapToObj(index -> ByteBuffer.allocate(code.fragmentLength(length, index))).toList();
            try (var encoder = new StripeEncoder<RuntimeException>(code, buffers,
                    (index, cell) -> outputs.get(index).put(cell))) {
                for (int at = 0; at < length; at += 100_003) {
                    encoder.write(ByteBuffer.wrap(body, at, Math.min(100_003, length - at)));
                }
                files = encoder.finish().stream()
                        .map(fragment -> ChunkReplica
                                .anyOn(new NodeId(new UUID(1, 1)), new VolumeId(new UUID(1, fragment.index())))
                                .asFragment(fragment))
                        .toList();
            }
            assertThat(outputs).noneMatch(ByteBuffer::hasRemaining);
            stored = outputs.stream().map(ByteBuffer::array).toList();
        }

        void assertReads(int from, int to) throws ChunkException {
            ByteBuffer read = ByteBuffer.allocate(to - from);
            try (ChunkReader reader = new FragmentReader(code, files, digest, buffers, this)) {
                while (read.hasRemaining()) {
                    int _ = reader.read((long) from + read.position(), read.remaining(), read);
                }
            }
            assertThat(read.flip().mismatch(ByteBuffer.wrap(body, from, to - from)))
                    .as("%s, bytes %d to %d, lost %s", code, from, to, Integer.toBinaryString(lost)).isEqualTo(-1);
        }

        @Override
        public ChunkReader open(ChunkReplica file, ChunkDigest expected) throws ChunkException {
            int index = file.fragment().orElseThrow().index();
            boolean first = opened.add(index);
            if ((lost >> index & 1) == 1) {
                throw new ChunkException.NoSuchChunk(file.volume(), file.chunk());
            }
            if ((unreachable >> index & 1) == 1) {
                throw new ChunkException.VolumeFailed(file.volume(), "unplugged");
            }
            if (((first ? slow | slowOnce : slow) >> index & 1) == 1) {
                hanging.acquireUninterruptibly();
            }
            return new ChunkReader() {
                @Override
                public int read(long offset, int wanted, ByteBuffer target) throws ChunkException {
                    assertThat(offset + wanted).isLessThanOrEqualTo(expected.length());
                    ByteBuffer cell = ByteBuffer.wrap(stored.get(index), (int) offset, Math.min(CELL, wanted));
                    if (checks && !expected.blocks().matches((int) (offset / CELL), cell)) {
                        throw new ChunkException.CorruptChunk(file.volume(), file.chunk(), "checksum");
                    }
                    target.put(cell.duplicate());
                    return cell.remaining();
                }

                @Override
                public Optional<VerifiedRegion> zeroCopyRegion(long offset, int wanted) {
                    return Optional.empty();
                }

                @Override
                public void close() {}
            };
        }

        @Override
        public boolean isOffline(ChunkReplica file) {
            return false;
        }

        @Override
        public boolean isLocal(ChunkReplica file) {
            return file.fragment().orElseThrow().index() == local;
        }

        @Override
        public void reportFailure(ChunkReplica file, ChunkException failure) {}

        @Override
        public Optional<Duration> slowAfter() {
            if (slow == 0) {
                return Optional.empty();
            }
            // Abandoned reads have reached their fragment before the next begins.
            while (hanging.getQueueLength() < impatient.stream().filter(read -> read < reads).count()) {
                LockSupport.parkNanos(1_000_000);
            }
            return Optional.of(impatient.contains(reads++) ? Duration.ofMillis(1) : Duration.ofHours(1));
        }
    }

    @ParameterizedTest
    @CsvSource({"2,1,1", "2,1,524288", "2,1,524289", "2,2,900000", "3,2,300000", "4,2,1400000", "3,3,800000"})
    void everyPatternOfUpToMLossesIsReadAndOneMoreIsAnError(int data, int parity, int length) throws Exception {
        Fragments fragments = new Fragments(data, parity, length);
        for (int lost = 0; lost < 1 << (data + parity); lost++) {
            fragments.lost = lost;
            if (Integer.bitCount(lost) <= parity) {
                fragments.assertReads(0, length);
            } else if (length >= data * CELL) {
                assertThatThrownBy(() -> fragments.assertReads(0, length))
                        .isInstanceOf(ChunkException.CorruptChunk.class)
                        .hasMessageContaining("needs " + data + " fragments");
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"8,3", "16,4"})
    void seededLossesAndRangesOfWideCodes(int data, int parity) throws Exception {
        Random random = new Random(data);
        int length = data * CELL + random.nextInt(data * CELL);
        Fragments fragments = new Fragments(data, parity, length);
        for (int round = 0; round < 12; round++) {
            fragments.lost = random.ints(0, data + parity).distinct().limit(parity).map(index -> 1 << index).sum();
            int from = random.nextInt(length);
            fragments.assertReads(from, random.nextInt(from, length) + 1);
        }
    }

    @Test
    void aRangeOpensOnlyItsFragments() throws Exception {
        Fragments fragments = new Fragments(4, 2, 8 * CELL);
        fragments.assertReads(6 * CELL - 1, 6 * CELL + 1);
        assertThat(fragments.opened).containsExactlyInAnyOrder(1, 2);
    }

    @Test
    void damageInDifferentStripesOfAllFragmentsIsSurvived() throws Exception {
        Fragments fragments = new Fragments(2, 1, 6 * CELL);
        for (int index = 0; index < 3; index++) {
            fragments.stored.get(index)[index * CELL]++;
        }
        fragments.assertReads(0, 6 * CELL);
    }

    @Test
    @Timeout(60)
    void aHangingFragmentIsRebuilt() throws Exception {
        Fragments fragments = new Fragments(2, 1, 4 * CELL);
        fragments.slow = 0b010;
        fragments.impatient = Set.of(1);
        fragments.assertReads(0, 4 * CELL);
        assertThat(fragments.opened).contains(2);

        fragments.opened.clear();
        fragments.assertReads(0, 4 * CELL);
        assertThat(fragments.opened).as("the next reader avoids it").doesNotContain(1);
        fragments.hanging.release();
    }

    @Test
    @Timeout(60)
    void aFragmentThatWasSlowOnceIsTriedAgainWhileAnotherHangs() throws Exception {
        Fragments fragments = new Fragments(2, 1, 2 * CELL);
        fragments.slowOnce = 0b001;
        fragments.slow = 0b010;
        fragments.impatient = Set.of(0, 1);
        fragments.assertReads(0, 2 * CELL);
        fragments.hanging.release(2);
    }

    @Test
    void anUnreachableFragmentIsNoDataLoss() throws Exception {
        Fragments fragments = new Fragments(2, 1, 2 * CELL);
        fragments.lost = 0b001;
        fragments.unreachable = 0b100;
        assertThatThrownBy(() -> fragments.assertReads(0, 1)).isInstanceOf(ChunkException.VolumeFailed.class);
    }

    @Test
    void wrongParityThatPassesItsOwnChecksumIsNeverServed() throws Exception {
        Fragments fragments = new Fragments(2, 1, 2 * CELL);
        fragments.checks = false;
        fragments.stored.get(2)[7]++;
        fragments.lost = 0b001;
        assertThatThrownBy(() -> fragments.assertReads(0, 1)).hasMessageContaining("after decoding");
    }

    @Test
    void localParityReplacesARemoteFragmentWhichStaysALastResort() throws Exception {
        Fragments fragments = new Fragments(2, 1, 5 * CELL + 7);
        fragments.local = 2;

        fragments.assertReads(CELL + 3, 5 * CELL + 7);
        assertThat(fragments.opened).containsExactlyInAnyOrder(0, 2);

        fragments.opened.clear();
        fragments.assertReads(CELL, CELL + 9);
        assertThat(fragments.opened).containsExactly(1);

        for (int lost = 0; lost < 3; lost++) {
            fragments.lost = 1 << lost;
            fragments.assertReads(0, 5 * CELL + 7);
        }
    }
}
