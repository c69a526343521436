package io.spillway.cluster.tiered;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;

import io.spillway.cluster.api.location.Location.RemoteCopy;
import io.spillway.cluster.api.location.RemoteChunks;
import io.spillway.cluster.tiered.BlockCursor.Block;
import io.spillway.line.Download;
import io.spillway.line.Lane;
import io.spillway.line.TransferMemory;

/**
 * Tracks the blocks that are downloaded or downloading, within the memory budget. Readers of one block share its
 * download.
 */
final class Downloads {
    /** This exceeds the size of an entry's header in a pack. Encryption adds a thousandth of the entry. */
    private static final int MAX_ENTRY_GAP_BYTES = 4 << 10;

    private final RemoteChunks remote;
    private final Map<Block, BlockSlot> slots = new HashMap<>();

    private record BlockSlot(Request request, int offset, AtomicBoolean delivered) {}

    /** One download, which lives until the last claim on its blocks is closed. */
    private static final class Request {
        private final Download download;
        private final List<Block> blocks;
        private int claims;

        Request(Download download, List<Block> blocks) {
            this.download = download;
            this.blocks = blocks;
        }
    }

    Downloads(RemoteChunks remote) {
        this.remote = remote;
    }

    /** Keeps one block in memory. Close it once. */
    final class Claim implements AutoCloseable {
        private final Block block;
        private final BlockSlot slot;

        private Claim(Block block, BlockSlot slot) {
            this.block = block;
            this.slot = slot;
            slot.request.claims++;
        }

        Block block() {
            return block;
        }

        Download download() {
            return slot.request.download;
        }

        /** Notes a delivery of the block, and returns whether another reader has had it from this download. */
        boolean markDelivered() {
            return slot.delivered.getAndSet(true);
        }

        boolean hasArrived() {
            return download().hasArrived(slot.offset + block.length());
        }

        /** Waits for the block, and fills an empty buffer of its length. */
        void read(ByteBuffer target) throws IOException {
            while (target.hasRemaining()) {
                download().read(slot.offset + target.position(), target);
            }
        }

        @Override
        public void close() {
            Request request = slot.request;
            synchronized (Downloads.this) {
                if (--request.claims > 0) {
                    return;
                }
                request.blocks.forEach(each -> slots.computeIfPresent(each,
                        (_, known) -> known.request.equals(request) ? null : known));
            }
            request.download.close();
        }
    }

    synchronized boolean has(Block block) {
        BlockSlot slot = slots.get(block);
        return slot != null && !slot.request.download.hasFailed();
    }

    /**
     * Claims blocks, and starts the downloads that they need.
     *
     * @param cached blocks that need neither
     * @return false if memory ran out, so that some were left out
     */
    synchronized boolean claim(List<Block> blocks, Lane lane, TransferMemory memory, Predicate<Block> cached,
            Consumer<Claim> claimed) {
        List<Block> missing = new ArrayList<>();
        for (Block block : blocks) {
            if (has(block)) {
                claimed.accept(new Claim(block, Objects.requireNonNull(slots.get(block))));
            } else if (!cached.test(block)) {
                missing.add(block);
            }
        }
        for (List<Block> together : groupIntoRequests(missing)) {
            Optional<Download> download = Download.start(lane, memory, together.stream().mapToInt(Block::length).sum(),
                    (offset, _) -> new RequestStream(remote, together, offset));
            if (download.isEmpty()) {
                return false;
            }
            Request request = new Request(download.get(), together);
            int offset = 0;
            for (Block block : together) {
                BlockSlot slot = new BlockSlot(request, offset, new AtomicBoolean());
                slots.put(block, slot);
                claimed.accept(new Claim(block, slot));
                offset += block.length();
            }
        }
        return true;
    }

    /** One request fetches consecutive blocks of a metachunk, or whole metachunks that are neighbours in a pack. */
    private static List<List<Block>> groupIntoRequests(List<Block> blocks) {
        Map<RemoteCopy, Long> bytes = blocks.stream()
                .collect(Collectors.groupingBy(Block::copy, Collectors.summingLong(Block::length)));
        Predicate<RemoteCopy> whole = copy -> bytes.getOrDefault(copy, 0L) == copy.length();
        List<List<Block>> requests = new ArrayList<>();
        for (Block next : blocks.stream().sorted(Comparator.comparing((Block block) -> block.copy().key())
                .thenComparingLong(block -> block.copy().offset())).toList()) {
            Block last = requests.isEmpty() ? null : requests.getLast().getLast();
            if (last == null || !(last.copy().equals(next.copy())
                    ? last.end() == next.start()
                    : whole.test(last.copy()) && whole.test(next.copy()) && areNeighbours(last.copy(), next.copy()))) {
                requests.add(new ArrayList<>());
            }
            requests.getLast().add(next);
        }
        return requests;
    }

    private static boolean areNeighbours(RemoteCopy first, RemoteCopy second) {
        long gap = second.offset() - first.offset() - first.stored();
        return first.key().equals(second.key()) && first.target().equals(second.target())
                && first.version().equals(second.version()) && first.etag().equals(second.etag()) && gap >= 0
                && gap < MAX_ENTRY_GAP_BYTES + first.stored() / 1000;
    }
}
