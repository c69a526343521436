package io.spillway.tier.read;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

import io.spillway.cloud.api.CloudException;
import io.spillway.cloud.api.CloudKey;
import io.spillway.cloud.api.CloudReader;
import io.spillway.cloud.api.CloudReader.CloudContent;
import io.spillway.cloud.api.CloudReader.ReadRange;
import io.spillway.cloud.api.CloudRef;
import io.spillway.cloud.api.Generation;
import io.spillway.cluster.api.location.Location.RemoteCopy;
import io.spillway.cluster.api.transition.TransitionState.PackEntry;
import io.spillway.line.Lane;
import io.spillway.line.Line;
import io.spillway.line.Parts;
import io.spillway.tier.encryption.DecryptingReader;
import io.spillway.tier.encryption.EncryptionKeys;
import io.spillway.tier.pack.BlockDecompressor;
import io.spillway.tier.pack.BlockInput;
import io.spillway.tier.pack.BlockStream;
import io.spillway.tier.pack.Pack;
import org.jspecify.annotations.Nullable;

/**
 * Reads many small metachunks from one target. Each run of neighbours in a pack takes one request, and the requests run
 * concurrently on the target's lane for downloads.
 */
public final class BatchReader {
    /** Fetching this many unwanted bytes takes less time than another request. */
    private static final int MAX_GAP = 64 << 10;
    private static final int BUFFER_BYTES = 64 << 10;
    /** A connection may break once in a while; a target that breaks each of them is unavailable. */
    private static final int MAX_RESUMES = 2;

    private final CloudReader target;
    private final DecryptingReader decryption;
    private final String prefix;

    /** @param prefix of the target, with which the keys of its copies begin */
    public BatchReader(CloudReader target, EncryptionKeys keys, String prefix) {
        this.target = target;
        this.decryption = new DecryptingReader(target, keys);
        this.prefix = prefix;
    }

    /** Receives the result for each remote copy at most once, concurrently on the request threads. */
    public interface Receiver {
        /**
         * Takes one metachunk.
         *
         * @param clear valid during this call. If reading it fails, the copy counts as not delivered
         * @throws IOException ends the whole read, unless reading {@code clear} has failed
         */
        void accept(int index, InputStream clear) throws IOException;
    }

    /** @param end the offset behind the entry in its pack */
    private record Entry(int index, RemoteCopy copy, long end) {}

    private record Run(CloudRef pack, List<Entry> entries) {
        long start() {
            return entries.getFirst().copy().offset();
        }

        long end() {
            return entries.getLast().end();
        }
    }

    /**
     * Delivers each copy that can be read, decrypted and decompressed. The caller verifies the checksums. It reads the
     * other copies singly, which tries a second target or reports the damage.
     *
     * @return the copies that must be restored from an archive class first
     * @throws CloudException if the target is unavailable
     */
    public List<RemoteCopy> read(List<RemoteCopy> copies, Receiver receiver)
            throws CloudException, IOException {
        Queue<RemoteCopy> archived = new ConcurrentLinkedQueue<>();
        try (var requests = new Parts<>(target.line().map(Line::downloads).orElseGet(Lane::new),
                CloudException.class)) {
            for (Run run : findRuns(copies)) {
                requests.start(run.end() - run.start(), slot -> {
                    try {
                        readRun(run, slot, receiver);
                    } catch (CloudException.Archived _) {
                        run.entries().forEach(entry -> archived.add(entry.copy()));
                    } catch (CloudException.NotFound | CloudException.PreconditionFailed | CloudException.Corrupt
                            | CloudException.Refused _) {
                        // The caller's single reads report the cause.
                    }
                });
            }
            requests.finish();
        }
        return List.copyOf(archived);
    }

    private List<Run> findRuns(List<RemoteCopy> copies) {
        record PackId(String key, Optional<String> version, Optional<String> etag) {}
        Map<PackId, List<Integer>> packs = new LinkedHashMap<>();
        for (int index = 0; index < copies.size(); index++) {
            RemoteCopy copy = copies.get(index);
            if (copy.key().startsWith(prefix)) {
                packs.computeIfAbsent(new PackId(copy.key(), copy.version(), copy.etag()), _ -> new ArrayList<>())
                        .add(index);
            }
        }
        List<Run> runs = new ArrayList<>();
        packs.forEach((id, indexes) -> {
            CloudRef pack = new CloudRef(new CloudKey(id.key().substring(prefix.length())),
                    Generation.Exact.of(id.version(), id.etag().orElse("")));
            boolean encrypted = DecryptingReader.isEncryptedPack(pack.key());
            indexes.sort(Comparator.comparingLong(index -> copies.get(index).offset()));
            long end = Long.MAX_VALUE;
            for (int index : indexes) {
                RemoteCopy copy = copies.get(index);
                if (copy.offset() < end || copy.offset() - end > MAX_GAP) {
                    runs.add(new Run(pack, new ArrayList<>()));
                }
                end = encrypted ? DecryptingReader.encryptedEnd(PackEntry.of(copy)) : copy.offset() + copy.stored();
                runs.getLast().entries().add(new Entry(index, copy, end));
            }
        });
        return runs;
    }

    private void readRun(Run run, Lane.Slot slot, Receiver receiver) throws CloudException, IOException {
        DecryptingReader.EntryDecrypter decrypter = decryption.entryDecrypter(run.pack().key());
        try (Request request = new Request(run, slot); BlockDecompressor decompressor = new BlockDecompressor()) {
            ByteBuffer block = ByteBuffer.allocate(0);
            for (Entry entry : run.entries()) {
                RemoteCopy copy = entry.copy();
                int blockBytes = (int) Math.min(copy.length(), Pack.BLOCK_BYTES);
                block = block.capacity() < blockBytes ? ByteBuffer.allocate(blockBytes) : block;
                var clear = new ClearEntry(copy,
                        decrypter.decrypt(PackEntry.of(copy), request.openRange(copy.offset(), entry.end())),
                        decompressor,
                        block);
                try {
                    receiver.accept(entry.index(), clear);
                } catch (IOException e) {
                    // A damaged entry does not affect its neighbours.
                    if (!clear.failed) {
                        throw e;
                    }
                }
                if (request.failure != null) {
                    throw request.failure;
                }
            }
            slot.succeeded();
        }
    }

    /** Decompresses an entry with the buffer and the context that its run shares. */
    private static final class ClearEntry extends BlockInput {
        private final RemoteCopy copy;
        private final InputStream stored;
        private final BlockDecompressor decompressor;
        private final ByteBuffer block;
        private @Nullable BlockStream blocks;
        private boolean failed;

        ClearEntry(RemoteCopy copy, InputStream stored, BlockDecompressor decompressor, ByteBuffer block) {
            this.copy = copy;
            this.stored = stored;
            this.decompressor = decompressor;
            this.block = block;
        }

        @Override
        protected ByteBuffer nextBlock() throws IOException {
            try {
                if (blocks == null) {
                    blocks = new BlockStream(stored, copy.length(), copy.stored(), decompressor);
                }
                boolean _ = blocks.readNextBlock(block.clear());
                return block.flip();
            } catch (IOException e) {
                failed = true;
                block.limit(0);
                throw e;
            }
        }
    }

    /** The request for one run. If it breaks off or straggles, another one continues at its offset. */
    private final class Request implements AutoCloseable {
        private final Run run;
        private final Lane.Slot slot;
        /** Holds the bytes before {@link #receivedBytes}, up to its position. */
        private final ByteBuffer buffer;
        private long receivedBytes;
        private int resumeCount;
        private CloudContent content;
        private @Nullable CloudException failure;

        Request(Run run, Lane.Slot slot) throws CloudException {
            this.run = run;
            this.slot = slot;
            buffer = ByteBuffer.allocate((int) Math.min(BUFFER_BYTES, run.end() - run.start()));
            receivedBytes = run.start();
            content = open();
        }

        private CloudContent open() throws CloudException {
            return slot.call(() -> target.open(run.pack(), ReadRange.of(receivedBytes, run.end() - receivedBytes)));
        }

        /** Reads a range of the pack that lies behind all earlier ones. */
        InputStream openRange(long start, long end) {
            return new BlockInput() {
                private long at = start;

                @Override
                protected ByteBuffer nextBlock() throws IOException {
                    try {
                        while (receivedBytes <= at && at < end) {
                            receive();
                        }
                    } catch (CloudException e) {
                        failure = e;
                        throw new IOException(e);
                    }
                    ByteBuffer bytes = buffer.slice(buffer.position() - (int) (receivedBytes - at),
                            (int) (Math.min(receivedBytes, end) - at));
                    at += bytes.remaining();
                    return bytes;
                }
            };
        }

        private void receive() throws CloudException {
            buffer.clear().limit((int) Math.min(buffer.capacity(), run.end() - receivedBytes));
            boolean reopen = slot.repeatAsStraggler();
            try {
                if (!reopen && !content.fill(buffer)) {
                    throw new CloudException.Corrupt("pack " + run.pack().key() + " ends early");
                }
            } catch (CloudException.Unavailable e) {
                if (++resumeCount > MAX_RESUMES) {
                    throw e;
                }
                reopen = true;
            }
            receivedBytes += buffer.position();
            if (reopen && receivedBytes < run.end()) {
                content.close();
                content = open();
            }
        }

        @Override
        public void close() {
            content.close();
        }
    }
}
