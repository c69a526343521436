package io.spillway.cluster.store;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.IntStream;

import io.spillway.cluster.api.digest.Digests;
import io.spillway.cluster.api.encryption.CipherFormat;
import io.spillway.cluster.api.imports.DirectObject;
import io.spillway.cluster.api.imports.DirectPack;
import io.spillway.cluster.api.location.Location;
import io.spillway.cluster.api.object.Checksum.ChecksumAlgorithm;
import io.spillway.cluster.api.object.ChecksumDigest;
import io.spillway.cluster.api.object.ObjectSource;
import io.spillway.cluster.directory.BlockCrcs;
import io.spillway.cluster.directory.Metachunk;
import io.spillway.cluster.encryption.BodyKey;
import io.spillway.cluster.encryption.EncryptingSource;
import io.spillway.line.BulkInput;

/**
 * A body that stays at its source. The first read takes its checksums. Every later read verifies each block before it
 * yields the block, so a source that changes can neither corrupt the upload nor have two texts sent under one nonce.
 */
final class StreamedBody implements DirectObject.Content {
    private static final int BLOCK_BYTES = 256 << 10;

    private final DirectObject.Content plaintext;
    private final Optional<BodyKey> key;
    private final long metachunkBytes;
    private final long length;
    private final String etag;
    /** Holds four bytes for each block, which is 16 MiB for each TiB. */
    private final List<ByteBuffer> checksums = new ArrayList<>();

    StreamedBody(ObjectSource source, DirectObject.Content plaintext, Optional<BodyKey> key, long metachunkBytes)
            throws IOException {
        this.plaintext = plaintext;
        this.key = key;
        this.metachunkBytes = metachunkBytes;
        ChecksumDigest md5 = ChecksumDigest.start(ChecksumAlgorithm.MD5);
        ObjectSource stored = key.isPresent()
                ? new EncryptingSource(key.get(), source, (plain, count) -> md5.update(plain, 0, count))
                : source;
        length = stored.length().orElseThrow();
        InputStream in = PackedBatch.asStream(stored, key.isPresent() ? (_, _, _) -> {} : md5::update);
        ByteBuffer block = ByteBuffer.allocate(BLOCK_BYTES);
        for (long position = 0; position < length; position += block.limit()) {
            if (position % metachunkBytes == 0) {
                checksums.add(ByteBuffer
                        .allocate((int) Math.ceilDiv(lengthOf(checksums.size()), BLOCK_BYTES) * Integer.BYTES));
            }
            checksums.getLast().putInt(readBlock(in, position, block));
        }
        etag = HexFormat.of().formatHex(md5.finish());
    }

    /** Reads the block that starts at a position, and returns its checksum. */
    private int readBlock(InputStream in, long position, ByteBuffer block) throws IOException {
        int wanted = (int) Math.min(BLOCK_BYTES,
                Math.min(length - position, metachunkBytes - position % metachunkBytes));
        if (in.readNBytes(block.array(), block.arrayOffset(), wanted) < wanted) {
            throw new DirectObject.ChangedException();
        }
        return Digests.crc32c(block.clear().limit(wanted).duplicate());
    }

    private long lengthOf(int metachunk) {
        return Math.min(metachunkBytes, length - metachunk * metachunkBytes);
    }

    private BlockCrcs blocksOf(int metachunk) {
        return new BlockCrcs(checksums.get(metachunk).array());
    }

    String etag() {
        return etag;
    }

    List<DirectObject.Extent> extents() {
        return IntStream.range(0, checksums.size())
                .mapToObj(index -> new DirectObject.Extent(lengthOf(index),
                        checksums.get(index).asReadOnlyBuffer().clear().asIntBuffer(), blocksOf(index).digest()))
                .toList();
    }

    Metachunk locate(int index, DirectPack.Uploaded pack) {
        var remote = pack.receipt().remote();
        var entry = pack.entries().get(index);
        return new Metachunk(index, index * metachunkBytes, lengthOf(index), blocksOf(index),
                new Location.Remote(new Location.RemoteCopy(remote.target(), remote.fingerprint(), remote.bucket(),
                        remote.key(), remote.version(), remote.etag(), entry.offset(), lengthOf(index),
                        entry.length())));
    }

    @Override
    public InputStream open(long offset) throws IOException {
        if (offset == length) {
            return InputStream.nullInputStream();
        }
        long start = offset - offset % metachunkBytes % BLOCK_BYTES;
        long cipherBlockBytes = key.map(body -> body.format().storedLength(CipherFormat.BLOCK_BYTES)).orElse(1L);
        long cipherBlock = start / cipherBlockBytes;
        InputStream plain = plaintext.open(key.isPresent() ? cipherBlock * CipherFormat.BLOCK_BYTES : start);
        try {
            InputStream stored = key.isPresent()
                    ? PackedBatch.asStream(EncryptingSource.fromBlock(cipherBlock, key.get(), new Rest(plain)),
                            (_, _, _) -> {})
                    : plain;
            stored.skipNBytes(start % cipherBlockBytes);
            InputStream verified = new VerifiedStream(stored, plain, start);
            verified.skipNBytes(offset - start);
            return verified;
        } catch (IOException e) {
            plain.close();
            throw e;
        }
    }

    private final class VerifiedStream extends BulkInput {
        private final InputStream stored;
        private final InputStream plain;
        private final ByteBuffer block = ByteBuffer.allocate(BLOCK_BYTES).limit(0);
        private long next;

        VerifiedStream(InputStream stored, InputStream plain, long start) {
            this.stored = stored;
            this.plain = plain;
            this.next = start;
        }

        @Override
        public int read(byte[] into, int offset, int wanted) throws IOException {
            if (!block.hasRemaining()) {
                if (next == length) {
                    return wanted == 0 ? 0 : -1;
                }
                if (readBlock(stored, next, block) != checksums.get((int) (next / metachunkBytes))
                        .getInt((int) (next % metachunkBytes / BLOCK_BYTES) * Integer.BYTES)) {
                    block.limit(0);
                    throw new DirectObject.ChangedException();
                }
                next += block.limit();
            }
            int count = Math.min(wanted, block.remaining());
            block.get(into, offset, count);
            return count;
        }

        @Override
        public void close() throws IOException {
            plain.close();
        }
    }

    /** The rest of the plaintext, for the cipher's heap buffer. */
    private record Rest(InputStream in) implements ObjectSource {
        @Override
        public OptionalLong length() {
            return OptionalLong.empty();
        }

        @Override
        public int read(ByteBuffer target) throws IOException {
            int read = in.read(target.array(), target.arrayOffset() + target.position(), target.remaining());
            target.position(target.position() + Math.max(0, read));
            return read;
        }

        @Override
        public Map<ChecksumAlgorithm, byte[]> expectedChecksums() {
            return Map.of();
        }
    }
}
