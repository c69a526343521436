package io.spillway.cluster.erasure;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.IntStream;

import io.spillway.cluster.api.location.ErasureCode;
import io.spillway.cluster.api.location.Location.ChunkReplica;
import io.spillway.cluster.api.name.VolumeId;
import io.spillway.cluster.api.object.ObjectContent.VerifiedRegion;
import io.spillway.cluster.chunk.BlockBuffers;
import io.spillway.cluster.chunk.ChunkDescription.ChunkDigest;
import io.spillway.cluster.chunk.ChunkException;
import io.spillway.cluster.chunk.ChunkReader;
import io.spillway.erasure.ReedSolomon;
import org.jspecify.annotations.Nullable;

/**
 * Reads an erasure-coded metachunk. A healthy read touches only the fragments that hold its range, or local parity in
 * place of one. A cell that is missing, damaged or slow is rebuilt from its stripe and checked against the object's
 * checksum. A fragment that failed stays a last resort, so damage in different stripes of many fragments is survived.
 */
public final class FragmentReader implements ChunkReader {
    private static final int CELL = ErasureCode.CELL_BYTES;

    private final ErasureCode code;
    private final ChunkDigest digest;
    private final BlockBuffers pool;
    private final Access access;
    private final Map<VolumeId, Integer> hungReadsByVolume;
    private final List<Source> sources = new ArrayList<>();
    /** The fragments whose cell of the current stripe is in memory. */
    private final BitSet loaded = new BitSet();
    /** One buffer while the read is healthy; one for each fragment once it is degraded. */
    private ByteBuffer[] cells = new ByteBuffer[0];
    private int stripe = -1;

    /** How the reader reaches fragments. */
    public interface Access {
        ChunkReader open(ChunkReplica file, ChunkDigest expected) throws ChunkException;

        /** Whether the fragment should be tried only as a last resort. */
        boolean isOffline(ChunkReplica file);

        /** Whether reading the fragment spares the network. */
        default boolean isLocal(ChunkReplica file) {
            return false;
        }

        /** Reports the first failure of each fragment. */
        void reportFailure(ChunkReplica file, ChunkException failure);

        /** How long to wait for a cell before rebuilding it; empty to read on the caller's thread, without a limit. */
        Optional<Duration> slowAfter();
    }

    /**
     * @param files fragments in any order; those that are left out are not read
     * @param digest of the whole metachunk
     */
    public FragmentReader(ErasureCode code, List<ChunkReplica> files, ChunkDigest digest, StripeBuffers buffers,
            Access access) {
        this.code = code;
        this.digest = digest;
        this.pool = buffers.reading();
        this.access = access;
        this.hungReadsByVolume = buffers.hanging();
        files.stream().filter(ChunkReplica::isMade)
                .forEach(file -> sources
                        .add(new Source(file, access.isOffline(file) || hungReadsByVolume.containsKey(file.volume()))));
    }

    @Override
    public int read(long offset, int wanted, ByteBuffer target) throws ChunkException {
        int block = (int) (offset / CELL);
        int fragment = block % code.data();
        if (stripe < 0 && wanted >= code.stripeBytes()) {
            preferLocalParity();
        }
        if (stripe != block / code.data()) {
            stripe = block / code.data();
            loaded.clear();
        }
        if (!loaded.get(fragment) && !loadDirectly(fragment, offset + wanted)) {
            rebuild(fragment, offset + wanted);
        }
        int from = (int) (offset % CELL);
        int length = Math.min(Math.min(wanted, lengthOf(fragment) - from), target.remaining());
        target.put(cells[fragment % cells.length].slice(from, length));
        return length;
    }

    /**
     * With two data fragments elsewhere, decoding from this node's parity halves what crosses the network, and costs
     * less than its TLS.
     */
    private void preferLocalParity() {
        List<Source> remote = sources.stream()
                .filter(one -> one.index < code.data() && !one.suspect && !access.isLocal(one.file)).toList();
        if (code.data() == 2 && remote.size() == 2
                && sources.stream().anyMatch(one -> !one.suspect && access.isLocal(one.file))) {
            remote.getLast().suspect = true;
            sources.sort(Comparator.comparing(one -> !access.isLocal(one.file)));
        }
    }

    private int lengthOf(int fragment) {
        return code.cellLength(digest.length(), stripe, fragment);
    }

    private void reserveBuffers(int buffers) throws ChunkException {
        if (cells.length < buffers) {
            release();
            cells = pool.borrow(buffers).orElseThrow(ChunkException.TooManyReads::new);
        }
    }

    private boolean loadDirectly(int fragment, long end) throws ChunkException {
        for (Source source : sources) {
            if (source.index == fragment && !source.suspect) {
                // With a known failure, keep the stripe from the start, so that no cell is read twice.
                reserveBuffers(sources.stream().filter(one -> one.index < code.data() && !one.suspect)
                        .count() == code.data()
                                ? 1
                                : code.fragments());
                return source.load(end, 1);
            }
        }
        return false;
    }

    private void rebuild(int fragment, long end) throws ChunkException {
        reserveBuffers(code.fragments());
        IntStream.range(0, code.data()).filter(index -> lengthOf(index) == 0).forEach(loaded::set);
        loadFrom(sources.stream().filter(one -> !one.suspect).toList(), fragment, end, 1);
        // Of several slow fragments, one may hang for good. Each gets more time in turn before any is awaited without a
        // limit.
        for (int factor : List.of(8, 64)) {
            List<Source> slow = sources.stream().filter(one -> !loaded.get(one.index) && !one.seemsDown())
                    .sorted(Comparator.comparingInt(one -> one.timeouts)).toList();
            loadFrom(slow.size() > 1 ? slow : List.of(), fragment, end, factor);
        }
        loadFrom(sources.stream().filter(one -> one.suspect)
                .sorted(Comparator.comparing(Source::seemsDown).thenComparing(one -> one.index == fragment)).toList(),
                fragment, end, 0);
        if (loaded.get(fragment)) {
            return;
        }
        if (loaded.cardinality() < code.data()) {
            throw tooFewFragmentsError();
        }
        loaded.stream().forEach(index -> StripeEncoder.pad(cells[index], lengthOf(index), lengthOf(0)));
        ReedSolomon.of(code.data(), code.parity()).reconstruct(cells, loaded, fragment, lengthOf(0));
        if (!digest.blocks().matches(stripe * code.data() + fragment, cells[fragment].slice(0, lengthOf(fragment)))) {
            throw corruptChunkError("stripe " + stripe + " fails its CRC32C after decoding");
        }
        loaded.set(fragment);
    }

    /** Loads cells until the fragment's is there or can be rebuilt. */
    private void loadFrom(List<Source> candidates, int fragment, long end, int factor) {
        for (Source source : candidates) {
            if (!loaded.get(source.index) && !loaded.get(fragment) && loaded.cardinality() < code.data()) {
                boolean _ = source.load(end, factor);
            }
        }
    }

    /** A temporary failure if the fragments that are only unreachable would be enough; otherwise damage. */
    private ChunkException tooFewFragmentsError() {
        List<ChunkException> temporary = sources.stream().filter(source -> !loaded.get(source.index))
                .flatMap(source -> source.failure.stream()).filter(failure -> !failure.isPermanent()).toList();
        return loaded.cardinality() + temporary.size() >= code.data()
                ? temporary.getFirst()
                : corruptChunkError(
                        "erasure(%s) needs %d fragments, and only %d can be read".formatted(code, code.data(),
                                loaded.cardinality()));
    }

    private ChunkException corruptChunkError(String what) {
        ChunkReplica file = sources.stream().filter(source -> source.failure.isPresent()).findFirst()
                .orElse(sources.getFirst()).file;
        return new ChunkException.CorruptChunk(file.volume(), file.chunk(), what);
    }

    /** Tracks the reader and the failures of one fragment file. */
    private final class Source {
        private final ChunkReplica file;
        private final int index;
        private boolean suspect;
        private int timeouts;
        private Optional<ChunkException> failure = Optional.empty();
        private @Nullable ChunkReader reader;

        Source(ChunkReplica file, boolean suspect) {
            this.file = file;
            this.index = file.fragment().orElseThrow().index();
            this.suspect = suspect;
        }

        boolean seemsDown() {
            return failure.isPresent() || access.isOffline(file);
        }

        /**
         * Loads its cell of the current stripe. The end of the caller's range lets another node read ahead.
         *
         * @param factor a multiple of the usual time limit; 0 for no limit
         */
        boolean load(long end, int factor) {
            if (cells.length == 1) {
                loaded.clear();
            }
            ByteBuffer cell = cells[index % cells.length].slice();
            int from = stripe * CELL;
            int length = lengthOf(index);
            int ahead = Math.max(length, code.fragmentLength(end, index) - from);
            // The fetch owns the reader until it returns it, since it may outlive this call.
            ChunkReader open = reader;
            reader = null;
            Optional<Duration> limit = factor == 0
                    ? Optional.empty()
                    : access.slowAfter().map(usual -> usual.multipliedBy(factor));
            CompletableFuture<ChunkReader> fetch = CompletableFuture.supplyAsync(
                    () -> fetchCell(open, from, length, ahead, cell),
                    limit.isPresent() ? Thread::startVirtualThread : Runnable::run);
            try {
                reader = fetch.get(limit.orElse(Duration.ZERO).toNanos(), TimeUnit.NANOSECONDS);
                loaded.set(index);
                return true;
            } catch (TimeoutException _) {
                timeouts++;
                abandonFetch(fetch);
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
                abandonFetch(fetch);
            } catch (ExecutionException e) {
                if (!(e.getCause() instanceof ChunkException cause)) {
                    throw new IllegalStateException("reading fragment " + file.chunk() + " failed", e);
                }
                if (failure.isEmpty()) {
                    access.reportFailure(file, cause);
                }
                failure = Optional.of(cause);
            }
            suspect = true;
            return false;
        }

        private void abandonFetch(CompletableFuture<ChunkReader> fetch) {
            cells[index % cells.length] = pool.replaceAbandoned();
            hungReadsByVolume.merge(file.volume(), 1, Integer::sum);
            var _ = fetch.whenComplete(
                    (_, _) -> hungReadsByVolume.computeIfPresent(file.volume(),
                            (_, reads) -> reads == 1 ? null : reads - 1))
                    .thenAccept(ChunkReader::close);
        }

        private ChunkReader fetchCell(@Nullable ChunkReader known, int from, int length, int ahead, ByteBuffer cell) {
            ChunkReader open = known;
            try {
                open = open == null ? access.open(file, digest.of(file)) : open;
                while (cell.position() < length) {
                    int _ = open.read((long) from + cell.position(), ahead - cell.position(), cell);
                }
                return open;
            } catch (ChunkException | RuntimeException e) {
                if (open != null) {
                    open.close();
                }
                throw new CompletionException(e);
            }
        }
    }

    /** Always empty: a file that the kernel sends could not be given up when it is slow. */
    @Override
    public Optional<VerifiedRegion> zeroCopyRegion(long offset, int wanted) {
        return Optional.empty();
    }

    private void release() {
        Arrays.stream(cells).forEach(pool::release);
        cells = new ByteBuffer[0];
        loaded.clear();
    }

    @Override
    public void close() {
        for (Source source : sources) {
            if (source.reader != null) {
                source.reader.close();
                source.reader = null;
            }
        }
        release();
    }
}
