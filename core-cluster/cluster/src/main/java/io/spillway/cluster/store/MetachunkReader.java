package io.spillway.cluster.store;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;

import io.spillway.cluster.api.location.ErasureCode;
import io.spillway.cluster.api.location.InlineBytes;
import io.spillway.cluster.api.location.Location;
import io.spillway.cluster.api.location.Location.ChunkId;
import io.spillway.cluster.api.location.Location.ChunkReplica;
import io.spillway.cluster.api.location.Location.RemoteCopy;
import io.spillway.cluster.api.location.RemoteChunks;
import io.spillway.cluster.api.object.ObjectContent.ByteRange;
import io.spillway.cluster.api.object.ObjectContent.VerifiedRegion;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.chunk.BlockChecksums;
import io.spillway.cluster.chunk.ChunkDescription.ChunkDigest;
import io.spillway.cluster.chunk.ChunkException;
import io.spillway.cluster.chunk.ChunkReader;
import io.spillway.cluster.chunk.ChunkVolume;
import io.spillway.cluster.directory.Metachunk;
import io.spillway.cluster.erasure.FragmentReader;
import io.spillway.cluster.tiered.TieredRead;
import org.jspecify.annotations.Nullable;

/**
 * Reads one metachunk from the first source that works: inline data, local replicas, then the target. After a replica
 * fails, its volume is reported and the read continues at the same offset on the next source.
 */
final class MetachunkReader implements TieredRead.DirectReader {
    private final LocalNode node;
    private final ChunkOpener opener;
    private final ChunkDigest digest;
    /** The inline data; empty if there is none or it is corrupt. */
    private final Optional<InlineBytes> inline;
    private final boolean hasInline;
    private final Deque<ChunkReplica> untried;
    private final List<ChunkReplica> missing = new ArrayList<>();
    private boolean isDamaged;
    private final Optional<RemoteCopy> remote;
    private @Nullable ChunkReplica replica;
    private @Nullable ChunkReader local;
    private @Nullable RemoteBlockReader remoteReader;
    private Optional<ObjectStoreException> failure = Optional.empty();

    /** Opens a replica on a volume. */
    interface ChunkOpener {
        ChunkReader openChunk(ChunkVolume volume, ChunkId chunk, ChunkDigest expected) throws ChunkException;
    }

    MetachunkReader(LocalNode node, Metachunk metachunk) {
        this(node, metachunk, ChunkVolume::open);
    }

    MetachunkReader(LocalNode node, Metachunk metachunk, ChunkOpener opener) {
        this.opener = opener;
        this.node = node;
        digest = new ChunkDigest(Math.toIntExact(metachunk.length()),
                BlockChecksums.fromBytes(metachunk.blocks().bytes()));
        Optional<InlineBytes> kept = LocalReplicas.inlineOf(metachunk.location());
        inline = kept.filter(this::verifyInline);
        hasInline = kept.filter(bytes -> bytes.length() > 0).isPresent();
        List<ChunkReplica> files = LocalReplicas.of(metachunk.location()).stream().filter(ChunkReplica::isMade)
                .toList();
        Optional<ErasureCode> code = files.isEmpty() ? Optional.empty() : new Location.Local(files).code();
        untried = new ArrayDeque<>(code.isPresent() ? List.of() : node.conscience().nearestFirst(files));
        if (code.isPresent()) {
            local = new FragmentReader(code.get(), files, digest, node.settings().stripeBuffers(),
                    new FragmentAccess());
        }
        remote = LocalReplicas.remoteOf(metachunk.location());
    }

    private final class FragmentAccess implements FragmentReader.Access {
        /** This exceeds a busy hard disk's latency, because reconstruction multiplies the load. */
        private static final Duration SLOW_READ_TIMEOUT = Duration.ofSeconds(1);

        @Override
        public ChunkReader open(ChunkReplica file, ChunkDigest expected) throws ChunkException {
            return opener.openChunk(node.conscience().volumeOf(file), file.chunk(), expected);
        }

        @Override
        public boolean isOffline(ChunkReplica file) {
            return !node.conscience().isReadable(file);
        }

        @Override
        public boolean isLocal(ChunkReplica file) {
            return node.conscience().isThisNode(file.node());
        }

        @Override
        public void reportFailure(ChunkReplica file, ChunkException why) {
            reportFault(file, why);
        }

        @Override
        public Optional<Duration> slowAfter() {
            return Optional.of(SLOW_READ_TIMEOUT);
        }
    }

    /** Verifies inline data, which is at most one block. */
    private boolean verifyInline(InlineBytes bytes) {
        if (bytes.length() == digest.length()
                && digest.blocks().matches(0, bytes.slice(0, bytes.length()))) {
            return true;
        }
        failure = Optional.of(new ObjectStoreException.Damaged("no good copy is left: " + (bytes.length() == 0
                ? "the data was stored inline on the former node, which was restored from backups without it"
                : "the bytes in the bucket's file fail their checksum") + "; put the object again, or delete it"));
        return false;
    }

    /**
     * Reads 1 to {@code wanted} bytes at {@code offset} of the metachunk.
     *
     * @param end the end of the caller's range, which bounds remote requests
     * @throws ObjectStoreException if every source fails
     */
    @Override
    public int read(long offset, int wanted, long end, ByteBuffer target) throws ObjectStoreException {
        if (inline.isPresent()) {
            int read = Math.min(wanted, target.remaining());
            target.put(inline.get().slice(Math.toIntExact(offset), read));
            return read;
        }
        while (local != null || !untried.isEmpty()) {
            try {
                return open().read(offset, wanted, target);
            } catch (ChunkException e) {
                handleFailure(e);
            }
        }
        try {
            return readRemote(offset, wanted, end, target);
        } catch (ObjectStoreException.Shredded e) {
            // Shredding is permanent, so prefer the retryable error of an offline local replica.
            throw failure.filter(ObjectStoreException.Unavailable.class::isInstance).orElse(e);
        }
    }

    /**
     * Returns a verified file region of a replica on this node for zero-copy sending; empty if the caller must use
     * {@link #read}.
     */
    Optional<VerifiedRegion> stretch(long offset, int wanted) {
        while (local != null || !untried.isEmpty()) {
            try {
                return open().zeroCopyRegion(offset, wanted);
            } catch (ChunkException e) {
                handleFailure(e);
            }
        }
        return Optional.empty();
    }

    /** Returns whether the inline data failed its checksum. */
    boolean isInlineDamaged() {
        return inline.isEmpty() && hasInline;
    }

    /** Returns whether any replica failed its checksum. */
    boolean isDamaged() {
        return isDamaged;
    }

    /** Returns the replicas that were not found on their volumes. */
    List<ChunkReplica> missingReplicas() {
        return missing;
    }

    private ChunkReader open() throws ChunkException {
        ChunkReader open = local;
        if (open == null) {
            ChunkReplica next = untried.removeFirst();
            replica = next;
            open = opener.openChunk(node.conscience().volumeOf(next), next.chunk(), digest);
            local = open;
        }
        return open;
    }

    private void handleFailure(ChunkException e) {
        closeLocal();
        failure = Optional.of(ChunkFailures.toReadError(e));
        if (replica != null) {
            reportFault(replica, e);
        }
    }

    private void reportFault(ChunkReplica tried, ChunkException e) {
        if (e instanceof ChunkException.NoSuchChunk) {
            missing.add(tried);
        } else {
            isDamaged |= e instanceof ChunkException.CorruptChunk;
            ChunkFailures.report(node.conscience(), tried.volume(), e);
        }
    }

    private int readRemote(long offset, int wanted, long end, ByteBuffer target) throws ObjectStoreException {
        if (remoteReader == null) {
            if (remote.isEmpty()) {
                throw failure.orElseThrow();
            }
            // A read of the whole metachunk is always verified against the directory's checksums.
            if (wanted == end - offset && wanted <= target.remaining()
                    && wanted < Math.min(BlockChecksums.BLOCK_BYTES, digest.length())
                    && tryReadShortRange(remote.get(), new ByteRange(offset, wanted), target)) {
                return wanted;
            }
            remoteReader = new RemoteBlockReader(node, remote.get(), digest);
        }
        return remoteReader.read(offset, wanted, end, target);
    }

    /** Reads all of a range that is shorter than a block. False if nothing but whole blocks can be checked. */
    private boolean tryReadShortRange(RemoteCopy copy, ByteRange range, ByteBuffer target) throws ObjectStoreException {
        if (!node.remote().checksRanges(copy)) {
            return false;
        }
        try (RemoteChunks.RemoteBytes bytes = node.remote().open(copy, range)) {
            ByteBuffer rest = target.slice(target.position(), (int) range.length());
            while (rest.hasRemaining()) {
                if (bytes.read(rest) < 0) {
                    throw new ObjectStoreException.Damaged("the copy in target " + copy.target() + " is truncated");
                }
            }
            target.position(target.position() + rest.position());
            return true;
        }
    }

    private void closeLocal() {
        if (local != null) {
            local.close();
            local = null;
        }
    }

    @Override
    public void close() {
        closeLocal();
        if (remoteReader != null) {
            remoteReader.close();
            remoteReader = null;
        }
    }

    /** Reads a metachunk from its target in whole blocks and lets no byte out before its block has been checked. */
    private static final class RemoteBlockReader implements AutoCloseable {
        private static final int BLOCK = BlockChecksums.BLOCK_BYTES;

        private final LocalNode node;
        private final RemoteCopy copy;
        private final ChunkDigest expected;
        private RemoteChunks.@Nullable RemoteBytes open;
        /** The next block of the open stream, and its exclusive end block. */
        private int nextBlock;
        private int endBlock;
        private @Nullable ByteBuffer cachedBytes;
        private int cachedBlock = -1;

        RemoteBlockReader(LocalNode node, RemoteCopy copy, ChunkDigest expected) {
            this.node = node;
            this.copy = copy;
            this.expected = expected;
        }

        /** Reads bytes with the contract of {@link MetachunkReader#read}. */
        int read(long offset, int wanted, long end, ByteBuffer target) throws ObjectStoreException {
            int block = (int) (offset / BLOCK);
            int from = (int) (offset % BLOCK);
            int length = lengthOf(block);
            // A caller that holds a read buffer must not wait for a second one.
            if (from == 0 && block != cachedBlock && Math.min(wanted, target.remaining()) >= length) {
                fillVerified(target.slice(target.position(), length), block, end);
                target.position(target.position() + length);
                return length;
            }
            ByteBuffer bytes = loadBlock(block, end);
            int read = Math.min(Math.min(wanted, bytes.limit() - from), target.remaining());
            target.put(bytes.slice(from, read));
            return read;
        }

        private ByteBuffer loadBlock(int block, long end) throws ObjectStoreException {
            ByteBuffer buffer = cachedBytes;
            if (buffer == null) {
                buffer = node.borrowReadBuffer();
                cachedBytes = buffer;
            }
            if (cachedBlock != block) {
                cachedBlock = -1;
                fillVerified(buffer, block, end);
                cachedBlock = block;
            }
            return buffer;
        }

        private void fillVerified(ByteBuffer buffer, int block, long end) throws ObjectStoreException {
            fill(buffer.clear().limit(lengthOf(block)), block, end);
            while (!expected.blocks().matches(block, buffer.flip())) {
                if (open == null || !open.retryFromMirror(lengthOf(block))) {
                    throw new ObjectStoreException.Damaged(
                            "block " + block + " of " + describe() + " fails its CRC32C");
                }
                nextBlock = block;
                fill(buffer.clear().limit(lengthOf(block)), block, end);
            }
        }

        private void fill(ByteBuffer buffer, int block, long end) throws ObjectStoreException {
            RemoteChunks.RemoteBytes bytes = streamAt(block, end);
            while (buffer.hasRemaining()) {
                if (bytes.read(buffer) < 0) {
                    throw new ObjectStoreException.Damaged(describe() + " is truncated");
                }
            }
            nextBlock = block + 1;
        }

        private RemoteChunks.RemoteBytes streamAt(int block, long end) throws ObjectStoreException {
            RemoteChunks.RemoteBytes bytes = open;
            if (bytes == null || nextBlock != block || block >= endBlock) {
                closeStream();
                long from = (long) block * BLOCK;
                endBlock = (int) ((end + BLOCK - 1) / BLOCK);
                long to = Math.min((long) endBlock * BLOCK, expected.length());
                bytes = node.remote().open(copy, new ByteRange(from, to - from));
                open = bytes;
            }
            return bytes;
        }

        private int lengthOf(int block) {
            return Math.min(BLOCK, expected.length() - block * BLOCK);
        }

        private String describe() {
            return "the copy in target " + copy.target() + " at " + copy.key();
        }

        private void closeStream() {
            if (open != null) {
                open.close();
                open = null;
            }
        }

        @Override
        public void close() {
            closeStream();
            ByteBuffer buffer = cachedBytes;
            if (buffer != null) {
                cachedBytes = null;
                node.settings().readBuffers().release(buffer);
            }
        }
    }
}
