package io.spillway.cluster.tiered;

import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.Function;

import io.spillway.cluster.api.location.Location.RemoteCopy;
import io.spillway.cluster.api.location.RemoteChunks;
import io.spillway.cluster.api.object.ObjectContent.ByteRange;
import io.spillway.cluster.api.object.ObjectFilters;
import io.spillway.cluster.api.object.RequestContext.Principal;
import io.spillway.cluster.api.schedule.PeriodicTask;
import io.spillway.cluster.chunk.BlockBuffers;
import io.spillway.cluster.directory.ContainerRows;
import io.spillway.cluster.directory.Metachunk;
import io.spillway.cluster.tiered.BlockCursor.Block;
import io.spillway.cluster.tiered.Downloads.Claim;
import io.spillway.line.Lane;
import io.spillway.line.TransferMemory;
import org.jspecify.annotations.Nullable;

/**
 * The cache, downloads and read-ahead state that a store's reads from targets share. It uses no thread or memory while
 * idle.
 */
public final class TieredReads {
    private static final int MAX_SEQUENCES = 32;
    private static final Duration SEQUENCE_TIMEOUT = Duration.ofSeconds(10);
    /** When memory is short, a sequence that has been idle for so long gives its memory up. */
    private static final Duration IDLE_RELEASE_DELAY = Duration.ofSeconds(2);

    private final ContainerRows directory;
    private final RemoteChunks remote;
    private final BlockBuffers buffers;
    private final Downloads downloads;
    private final List<ReadAhead> sequences = new CopyOnWriteArrayList<>();
    private volatile Optional<ReadCache> cache = Optional.empty();
    private @Nullable PeriodicTask expiry;

    enum ReaderKind {
        /** Uses the cache, and may stop at any time. */
        CLIENT,
        /** An export or a site's first sync, which reads on through the bucket once. */
        BULK,
        /** Other work of the appliance. An audit or a drill must see what the target holds now. */
        SINGLE;

        static ReaderKind of(Principal principal) {
            return switch (principal) {
                case Principal.AccountPrincipal _ -> CLIENT;
                case Principal.SystemPrincipal(String component) ->
                    principal.equals(ObjectFilters.EXPORT) || component.equals("site") ? BULK : SINGLE;
            };
        }
    }

    public TieredReads(ContainerRows directory, RemoteChunks remote, BlockBuffers buffers) {
        this.directory = directory;
        this.remote = remote;
        this.buffers = buffers;
        downloads = new Downloads(remote);
    }

    public void setCache(ReadCache installed) {
        cache = Optional.of(installed);
        // What was fetched ahead must not outlive a shred either.
        installed.onClear(() -> sequences.forEach(this::closeSequence));
    }

    /** Begins a read up to {@code end}; empty if the copy's target has no line, and is read directly. */
    public Optional<TieredRead> open(Principal principal, TieredObject object, RemoteCopy copy, long end,
            Function<Metachunk, TieredRead.DirectReader> direct) {
        ReaderKind reader = ReaderKind.of(principal);
        // Open the cache before the key is checked, so that a concurrent shred keeps this read out of it.
        Optional<ReadCache.Access> cached = cache(reader).map(found -> found.access(object, copy.target()));
        return lane(reader, copy).filter(_ -> !principal.equals(RemoteChunks.STREAMING))
                .map(lane -> new TieredRead(this, reader, object, end, lane, cached, direct));
    }

    Optional<Lane> lane(ReaderKind reader, RemoteCopy copy) {
        return remote.line(copy).map(line -> reader == ReaderKind.CLIENT ? line.clients() : line.downloads());
    }

    ContainerRows directory() {
        return directory;
    }

    BlockBuffers buffers() {
        return buffers;
    }

    Optional<ReadCache> cache(ReaderKind reader) {
        return reader == ReaderKind.CLIENT ? cache : Optional.empty();
    }

    boolean hasDownload(Block block) {
        return downloads.has(block);
    }

    boolean verifiesRanges(Block block) {
        return remote.checksRanges(block.copy());
    }

    public boolean isCached(TieredObject object) {
        return cache.filter(found -> found.containsAll(object)).isPresent();
    }

    boolean isCached(ReaderKind reader, Block block) {
        return cache(reader).filter(found -> found.contains(block.object(), block.start(), block.length())).isPresent();
    }

    /** Claims downloads of the blocks within the reader's memory budget; see {@link Downloads#claim}. */
    boolean claim(ReaderKind reader, List<Block> blocks, Lane lane, Consumer<Claim> claimed) {
        TransferMemory memory = reader == ReaderKind.CLIENT ? TransferMemory.NODE : TransferMemory.NODE.forBulk();
        boolean all = downloads.claim(blocks, lane, memory, block -> isCached(reader, block), claimed);
        if (!all) {
            sequences.stream().filter(each -> each.idleNanos() > IDLE_RELEASE_DELAY.toNanos())
                    .forEach(ReadAhead::releaseAll);
        }
        return all;
    }

    /**
     * The sequence that a request continues, or a new one. The longest wins, or concurrent requests would keep two
     * alive.
     */
    ReadAhead sequenceOf(ReaderKind reader, TieredObject object, ByteRange range) {
        ReadAhead best = null;
        long longest = -1;
        for (ReadAhead sequence : sequences) {
            long weight = sequence.weightFor(reader, object, range);
            if (weight > longest) {
                best = sequence;
                longest = weight;
            }
        }
        if (best == null) {
            best = new ReadAhead(this, reader, object, range.offset());
            if (reader != ReaderKind.SINGLE) {
                register(best);
            }
        }
        return best;
    }

    private synchronized void register(ReadAhead sequence) {
        if (sequences.size() >= MAX_SEQUENCES) {
            // Random reads displace each other first.
            closeSequence(Collections.max(sequences, Comparator.comparing((ReadAhead each) -> !each.isSequential())
                    .thenComparingLong(ReadAhead::idleNanos)));
        }
        sequences.add(sequence);
        if (expiry == null) {
            expiry = PeriodicTask.of("end read-ahead", IDLE_RELEASE_DELAY, this::expire).start();
        }
    }

    private synchronized void expire() {
        sequences.stream().filter(each -> each.idleNanos() > SEQUENCE_TIMEOUT.toNanos()).forEach(this::closeSequence);
        if (sequences.isEmpty() && expiry != null) {
            expiry.close();
            expiry = null;
        }
    }

    private void closeSequence(ReadAhead sequence) {
        sequences.remove(sequence);
        sequence.close();
    }
}
