package io.spillway.cluster.store;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HexFormat;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

import io.spillway.cluster.api.encryption.Envelope;
import io.spillway.cluster.api.imports.ObjectImports;
import io.spillway.cluster.api.object.Checksum;
import io.spillway.cluster.api.object.Checksum.ChecksumAlgorithm;
import io.spillway.cluster.api.object.ContentSource;
import io.spillway.cluster.api.object.ObjectContent;
import io.spillway.cluster.api.object.ObjectContent.ByteRange;
import io.spillway.cluster.api.object.ObjectSource;
import io.spillway.cluster.api.object.ObjectStat.ObjectAttributes;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.object.RequestContext;
import io.spillway.cluster.api.object.RequestContext.Principal;
import io.spillway.cluster.chunk.BlockChecksums;
import io.spillway.cluster.chunk.ChunkDescription.Provenance;
import io.spillway.cluster.chunk.ChunkVolume;
import io.spillway.cluster.directory.Metachunk;
import io.spillway.cluster.encryption.BodyKey;
import io.spillway.cluster.encryption.DecryptedBody;
import io.spillway.cluster.encryption.EncryptingSource;
import io.spillway.cluster.placement.StoragePolicies;

/**
 * Splits a request body into metachunks, writes and seals them, and verifies the client's length and checksums. A small
 * body is stored inline with the commit.
 */
final class BodyWriter {
    private final LocalNode node;

    BodyWriter(LocalNode node) {
        this.node = node;
    }

    /**
     * Describes how to store a body.
     *
     * @param part the part number, or 0
     * @param limit the maximum size in bytes
     * @param key empty to store the bytes unchanged
     */
    record WriteOptions(StoragePolicies.NamedPolicy policy, int part, Set<ChecksumAlgorithm> checksums, long limit,
            Provenance provenance, Optional<BodyKey> key) {
        WriteOptions {
            checksums = Set.copyOf(checksums);
        }

        /** Converts a stored length to the length before encryption. */
        long sourceLength(long stored) {
            return key.isPresent() ? key.get().format().plainLength(stored) : stored;
        }

        /** Returns the attributes with the envelope of this body, and without any other. */
        ObjectAttributes withEnvelope(ObjectAttributes attributes) {
            return Envelope.replace(attributes, key.map(BodyKey::envelope));
        }
    }

    /**
     * A stored body.
     *
     * @param etag its MD5 in hexadecimal
     * @param checksums the requested checksums
     */
    record StoredBody(long length, String etag, List<Checksum> checksums) {
        private static StoredBody of(long length, Map<ChecksumAlgorithm, byte[]> values, Set<ChecksumAlgorithm> asked) {
            String etag = "";
            List<Checksum> checksums = new ArrayList<>();
            for (Map.Entry<ChecksumAlgorithm, byte[]> one : values.entrySet()) {
                String value = HexFormat.of().formatHex(one.getValue());
                if (one.getKey() == ChecksumAlgorithm.MD5) {
                    etag = value;
                }
                if (asked.contains(one.getKey())) {
                    checksums.add(new Checksum(one.getKey(), value, Checksum.Kind.FULL_OBJECT));
                }
            }
            return new StoredBody(length, etag, checksums);
        }
    }

    /** Stores a body in a write, which is still to be committed. */
    StoredBody write(RequestContext context, ObjectSource source, WriteOptions options, PendingWrite write)
            throws ObjectStoreException, IOException {
        long announced = source.length().orElse(0);
        if (announced > options.limit()) {
            throw new ObjectStoreException.TooLarge("a body of " + announced + " bytes", options.limit());
        }
        RunningChecksums checksums = new RunningChecksums(options.checksums());
        // The client's checksums cover the plaintext, and those of the blocks the ciphertext.
        ObjectSource stored = options.key().isEmpty()
                ? source
                : new EncryptingSource(options.key().get(), source,
                        (plain, length) -> checksums.update(plain, 0, length));
        RunningChecksums.DigestFeeder.Digest digest = options.key().isEmpty() ? checksums::update : (_, _, _) -> {};
        ByteBuffer buffer = node.borrowWriteBuffer();
        try (MetachunkSequence metachunks = new MetachunkSequence(node, options, write, stored.length(),
                urgency(context))) {
            long length = 0;
            while (fill(stored, buffer, metachunks.remainingInMetachunk())) {
                length = options.sourceLength(metachunks.length() + buffer.remaining());
                requireLength(source, length, options.limit());
                if (metachunks.length() == 0 && isInline(options, length)) {
                    metachunks.writeInline(buffer, digest);
                } else {
                    metachunks.write(buffer, digest);
                }
            }
            requireExactLength(source, length);
            Map<ChecksumAlgorithm, byte[]> values = checksums.finish();
            Map<ChecksumAlgorithm, byte[]> expected = source.expectedChecksums();
            verifyChecksums(expected, values);
            metachunks.finish();
            verifyUnannouncedChecksums(expected, values, options, write);
            return StoredBody.of(length, values, options.checksums());
        } finally {
            node.settings().writeBuffers().release(buffer);
        }
    }

    private static ChunkVolume.Urgency urgency(RequestContext context) {
        return context.principal() instanceof Principal.AccountPrincipal writer
                && writer.accessKeyId().equals(ObjectImports.ACCESS_KEY)
                        ? ChunkVolume.Urgency.BULK
                        : ChunkVolume.Urgency.CLIENT;
    }

    /** Stores a range of an object that the store has. */
    StoredBody copy(RequestContext context, ObjectContent content, ByteRange range, WriteOptions options,
            PendingWrite write)
            throws ObjectStoreException {
        content.select(range);
        try {
            return write(context, new ContentSource(content, range.length()), options, write);
        } catch (ContentSource.Unreadable e) {
            throw e.reason();
        } catch (IOException e) {
            throw new IllegalStateException("the store's own content fails with its own exceptions only", e);
        }
    }

    /**
     * Returns whether the body is stored inline in the metadata. Chunk files are used if the policy needs more replicas
     * than the metadata group has, if the metadata disk is full, and for all multipart parts.
     */
    private boolean isInline(WriteOptions options, long bytes) {
        return options.part() == 0 && node.storesInline(options.policy().policy(), bytes);
    }

    /**
     * Fills the buffer as far as the source has bytes, with no more than {@code maxBytes}; false if there was none
     * left.
     */
    private static boolean fill(ObjectSource source, ByteBuffer buffer, int maxBytes) throws IOException {
        buffer.clear().limit(Math.min(buffer.capacity(), maxBytes));
        int read = 0;
        while (read >= 0 && buffer.hasRemaining()) {
            read = source.read(buffer);
        }
        buffer.flip();
        return buffer.hasRemaining();
    }

    private static void requireLength(ObjectSource source, long received, long limit) throws ObjectStoreException {
        if (received > limit) {
            throw new ObjectStoreException.TooLarge("the request body", limit);
        }
        if (source.length().isPresent() && received > source.length().getAsLong()) {
            throw new ObjectStoreException.WrongLength(source.length().getAsLong(), received);
        }
    }

    private static void requireExactLength(ObjectSource source, long received) throws ObjectStoreException {
        if (source.length().isPresent() && received != source.length().getAsLong()) {
            throw new ObjectStoreException.WrongLength(source.length().getAsLong(), received);
        }
    }

    /** Verifies those of the client's checksums that have been computed. */
    private static void verifyChecksums(Map<ChecksumAlgorithm, byte[]> expected, Map<ChecksumAlgorithm, byte[]> known)
            throws ObjectStoreException.ChecksumMismatch {
        for (Map.Entry<ChecksumAlgorithm, byte[]> one : expected.entrySet()) {
            byte[] value = known.get(one.getKey());
            if (value != null && !MessageDigest.isEqual(one.getValue(), value)) {
                throw new ObjectStoreException.ChecksumMismatch(one.getKey());
            }
        }
    }

    /**
     * Verifies the remaining checksums by reading the body back, since a client may send one in a trailer without
     * announcing it.
     */
    private void verifyUnannouncedChecksums(Map<ChecksumAlgorithm, byte[]> expected,
            Map<ChecksumAlgorithm, byte[]> known, WriteOptions options,
            PendingWrite write) throws ObjectStoreException, IOException {
        Set<ChecksumAlgorithm> rest = EnumSet.noneOf(ChecksumAlgorithm.class);
        rest.addAll(expected.keySet());
        rest.removeAll(known.keySet());
        if (!rest.isEmpty()) {
            write.awaitSealed();
            verifyChecksums(expected, readBack(write, options, rest));
        }
    }

    /** Checksums of what a write has stored and not yet committed. */
    private Map<ChecksumAlgorithm, byte[]> readBack(PendingWrite write, WriteOptions options,
            Set<ChecksumAlgorithm> algorithms)
            throws ObjectStoreException, IOException {
        RunningChecksums checksums = new RunningChecksums(algorithms);
        ByteBuffer buffer = ByteBuffer.allocate(BlockChecksums.BLOCK_BYTES);
        long length = options.sourceLength(write.metachunks().stream().mapToLong(Metachunk::length).sum());
        Optional<DecryptedBody> plain = options.key().filter(_ -> length > 0)
                .map(key -> new DecryptedBody(() -> DecryptedBody.tamperedError(write.key()), key, length,
                        new ByteRange(0, length)));
        try (UncommittedReader stored = new UncommittedReader(write.metachunks())) {
            while ((plain.isPresent() ? plain.get().read(stored::read, buffer) : stored.read(buffer)) >= 0) {
                checksums.update(buffer.array(), 0, buffer.position());
                buffer.clear();
            }
        }
        return checksums.finish();
    }

    /** Reads metachunks that the directory does not list yet. */
    private final class UncommittedReader implements AutoCloseable {
        private final Iterator<Metachunk> metachunks;
        private Optional<MetachunkReader> reader = Optional.empty();
        private long at;
        private long length;

        UncommittedReader(List<Metachunk> metachunks) {
            this.metachunks = metachunks.iterator();
        }

        int read(ByteBuffer target) throws ObjectStoreException {
            if (at == length) {
                if (!metachunks.hasNext()) {
                    return -1;
                }
                close();
                Metachunk next = metachunks.next();
                reader = Optional.of(new MetachunkReader(node, next));
                at = 0;
                length = next.length();
            }
            int read = reader.orElseThrow().read(at, (int) (length - at), length, target);
            at += read;
            return read;
        }

        @Override
        public void close() {
            reader.ifPresent(MetachunkReader::close);
        }
    }
}
