package io.spillway.cluster.salvage;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;

import io.spillway.cluster.api.digest.Digests;
import io.spillway.cluster.api.encryption.Envelope;
import io.spillway.cluster.api.object.Checksum.ChecksumAlgorithm;
import io.spillway.cluster.api.object.ObjectSource;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.chunk.BlockChecksums;
import io.spillway.cluster.directory.BlockCrcs;
import io.spillway.cluster.directory.ObjectHead;

/**
 * The bytes of one version. Each metachunk is spooled and verified first, so that a source that fails halfway can be
 * replaced.
 */
final class SalvagedBytes implements ObjectSource, AutoCloseable {
    private final Iterator<Piece> pieces;
    private final long size;
    private final FileChannel spool;
    /** The MD5 of each part. */
    private final SortedMap<Integer, MessageDigest> parts = new TreeMap<>();
    private int part;

    /** Reads a metachunk from one location that may hold it. */
    interface Source {
        void writeTo(OutputStream out) throws ObjectStoreException, IOException;
    }

    /** @param blocks the metachunk's checksums, if the backup has them */
    record Piece(int part, long length, Optional<BlockCrcs> blocks, List<Source> sources) {}

    /** No source has a metachunk. */
    static final class Unreadable extends IOException {
        private final boolean temporary;

        Unreadable(String reason, boolean temporary) {
            super(reason);
            this.temporary = temporary;
        }

        boolean isTemporary() {
            return temporary;
        }
    }

    SalvagedBytes(List<Piece> pieces, Path scratch) throws IOException {
        this.pieces = pieces.iterator();
        this.size = pieces.stream().mapToLong(Piece::length).sum();
        this.spool = FileChannel.open(Files.createTempFile(scratch, "spool", ""), StandardOpenOption.READ,
                StandardOpenOption.WRITE,
                StandardOpenOption.DELETE_ON_CLOSE);
    }

    @Override
    public OptionalLong length() {
        return OptionalLong.of(size);
    }

    @Override
    public int read(ByteBuffer target) throws IOException {
        if (spool.position() == spool.size() && pieces.hasNext()) {
            load(pieces.next());
        }
        int read = spool.read(target);
        if (read > 0) {
            parts.computeIfAbsent(part, _ -> Digests.md5()).update(target.slice(target.position() - read, read));
        }
        return read;
    }

    private void load(Piece piece) throws IOException {
        part = piece.part;
        var failure = new Unreadable(
                "no intact data was found: it was stored inline, deleted or overwritten after the backup, or is lost",
                false);
        for (Source source : piece.sources) {
            try {
                source.writeTo(Channels.newOutputStream(spool.truncate(0)));
                if (spool.size() == piece.length && (piece.blocks.isEmpty() || matches(piece.blocks.get()))) {
                    spool.position(0);
                    return;
                }
            } catch (ObjectStoreException.Damaged | ObjectStoreException.Shredded e) {
                failure.addSuppressed(e);
            } catch (ObjectStoreException e) {
                failure = new Unreadable(String.valueOf(e.getMessage()), true);
            }
        }
        throw failure;
    }

    private boolean matches(BlockCrcs blocks) throws IOException {
        BlockChecksums expected = BlockChecksums.fromBytes(blocks.bytes());
        InputStream in = Channels.newInputStream(spool.position(0));
        for (int block = 0; block < expected.count(); block++) {
            if (!expected.matches(block, ByteBuffer.wrap(in.readNBytes(BlockChecksums.BLOCK_BYTES)))) {
                return false;
            }
        }
        return true;
    }

    /**
     * S3's ETag of what has been read. That of ciphertext takes the multipart form, which clients do not compare with
     * the content.
     */
    String etag(ObjectHead head) {
        if (head.partSizes().isEmpty() && !Envelope.isIn(head.attributes())) {
            return HexFormat.of().formatHex(parts.getOrDefault(0, Digests.md5()).digest());
        }
        MessageDigest all = Digests.md5();
        parts.values().forEach(one -> all.update(one.digest()));
        return HexFormat.of().formatHex(all.digest()) + "-" + parts.size();
    }

    @Override
    public Map<ChecksumAlgorithm, byte[]> expectedChecksums() {
        return Map.of();
    }

    @Override
    public void close() throws IOException {
        spool.close();
    }
}
