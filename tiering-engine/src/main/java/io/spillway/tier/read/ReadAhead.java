package io.spillway.tier.read;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.LongSupplier;

import io.spillway.cloud.api.CloudException;
import io.spillway.cloud.api.CloudReader;
import io.spillway.cloud.api.CloudReader.CloudContent;
import io.spillway.cloud.api.CloudReader.ReadRange;
import io.spillway.cloud.api.CloudRef;
import io.spillway.cloud.api.pair.PairTag;
import org.jspecify.annotations.Nullable;

/**
 * Lets reads of neighbours in a pack share one request. A client that copies a folder of small objects reads a pack from front to back.
 * Once it has read some in a row, the next ones are fetched together.
 *
 * <p>Bytes from a cloud cost money too. So at most half as much is fetched ahead as was read in a row, and single reads fetch only their
 * own bytes. This is no cache: it gives each range once, and only for some seconds.
 */
@SuppressWarnings("ReferenceEquality") // a window is identified by its instance
final class ReadAhead {
    /** Of a larger read, the request is a tenth of the price or less. */
    private static final int LARGEST_READ = 64 << 10;
    private static final int IN_A_ROW = 8;
    private static final int LARGEST_WINDOW = 512 << 10;
    /** Each may hold two windows. */
    private static final int PACKS = 8;
    /** About what a pack says of each object, between their bytes. */
    private static final int BETWEEN = 512;
    /** Clients ask for some objects at a time, so they come out of order by about so many. */
    private static final int OUT_OF_ORDER = 32;
    private static final long FRESH = Duration.ofSeconds(10).toNanos();

    private final LongSupplier ticks;
    private final Map<CloudRef, Run> runs = new LinkedHashMap<>(16, 0.75f, true) {
        @Override
        protected boolean removeEldestEntry(Map.Entry<CloudRef, Run> eldest) {
            return size() > PACKS;
        }
    };

    /** @param ticks nanoseconds that pass */
    ReadAhead(LongSupplier ticks) {
        this.ticks = ticks;
    }

    /**
     * Bytes of a pack, if they have come with those of a neighbour or are the first of such a request. Empty if they are to be read alone.
     *
     * @throws CloudException.Unavailable if the target is away; other failures may concern only the neighbours
     */
    Optional<ByteBuffer> read(CloudReader reader, CloudRef pack, ReadRange.Part range) throws CloudException {
        if (range.length() > LARGEST_READ) {
            return Optional.empty();
        }
        Run run;
        Window window;
        boolean isNew;
        synchronized (runs) {
            long now = ticks.getAsLong();
            runs.values().removeIf(old -> now - old.last > FRESH);
            run = runs.compute(pack,
                    (_, known) -> known != null && !known.endsLongBefore(range) ? known : new Run(range));
            Window before = run.window;
            window = run.add(range, now);
            isNew = run.window != before;
        }
        if (window == null) {
            return Optional.empty();
        }
        if (isNew) {
            fetch(reader, pack, run, window);
        }
        try {
            byte[] bytes = window.bytes.join();
            return range.end() - window.from > bytes.length
                    ? Optional.empty()
                    : Optional.of(ByteBuffer.wrap(bytes, (int) (range.offset() - window.from), (int) range.length()));
        } catch (CompletionException e) {
            if (e.getCause() instanceof CloudException.Unavailable away) {
                throw away;
            }
            return Optional.empty();
        }
    }

    private void fetch(CloudReader reader, CloudRef pack, Run run, Window window) {
        try {
            if (run.packEnd < 0) {
                // A range past the end is an error. Only a pair's pointer tells it, and to ask a pair would need both targets.
                Optional<PairTag> pair = PairTag.of(pack.generation());
                run.packEnd = pair.isPresent() ? pair.get().length() : reader.recorded(pack).length();
            }
            ByteBuffer bytes = ByteBuffer.allocate((int) Math.max(1, Math.min(window.to, run.packEnd) - window.from));
            CloudContent content = reader.open(pack, ReadRange.of(window.from, bytes.capacity()));
            try (content) {
                boolean _ = content.fill(bytes);
            } catch (CloudException _) {
                // A body that broke off says nothing of the target: each asks for its own bytes, and goes on where those break off.
            }
            window.bytes.complete(bytes.hasRemaining() ? new byte[0] : bytes.array());
        } catch (CloudException e) {
            window.bytes.completeExceptionally(e);
            synchronized (runs) {
                // Those who come next must not hear of a failure that may be over.
                runs.remove(pack, run);
            }
        } finally {
            window.bytes.complete(new byte[0]);
        }
    }

    /** Reads that go through a pack. */
    private static final class Run {
        private final long begin;
        private long end;
        private long bytes;
        private int reads;
        private long last;
        private @Nullable Window window;
        /** The one before, for clients that are late. */
        private @Nullable Window former;
        private volatile long packEnd = -1;

        Run(ReadRange.Part first) {
            begin = first.offset();
            end = first.offset();
        }

        /** How far reads that belong to it may be from its end. */
        private long reach(ReadRange.Part range) {
            return OUT_OF_ORDER * Math.max(range.length() + BETWEEN, bytes / Math.max(1, reads));
        }

        boolean endsLongBefore(ReadRange.Part range) {
            return range.offset() - end > reach(range);
        }

        /** Counts a read, and answers the window that is to serve it, which may be a new one. */
        @Nullable
        Window add(ReadRange.Part range, long now) {
            boolean goesOn = range.offset() >= end;
            // One that comes very late neither counts, nor ends the run for the others.
            if (end - range.offset() <= reach(range)) {
                end = Math.max(end, range.end());
                bytes += range.length() + BETWEEN;
                reads++;
                last = now;
            }
            for (Window known : new Window[]{window, former}) {
                if (known != null && now - known.begun <= FRESH && range.offset() >= known.from
                        && range.end() <= known.to) {
                    return known.given.add(range.offset()) ? known : null;
                }
            }
            // Whoever leaves most objects out would pay for them.
            if (!goesOn || reads < IN_A_ROW || 3 * bytes < 2 * (end - begin)) {
                return null;
            }
            former = window;
            // Who asks side by side is still to come for what lies between the last window and this read.
            long from = former == null
                    ? range.offset()
                    : Math.clamp(former.to - range.length(), Math.max(0, range.offset() - LARGEST_WINDOW / 2),
                            range.offset());
            Window next = new Window(from,
                    range.end() + Math.min(LARGEST_WINDOW, Math.min(bytes, end - begin) / 2), now, new HashSet<>(),
                    new CompletableFuture<>());
            next.given.add(range.offset());
            window = next;
            return next;
        }
    }

    /**
     * Bytes of a pack that come with one request.
     *
     * @param given where the ranges begin that it has served
     */
    private record Window(long from, long to, long begun, Set<Long> given, CompletableFuture<byte[]> bytes) {}
}
