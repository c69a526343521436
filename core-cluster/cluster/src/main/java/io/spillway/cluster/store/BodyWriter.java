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
import java.util.OptionalLong;
import java.util.Set;

import io.spillway.cluster.api.encryption.Envelope;
import io.spillway.cluster.api.imports.ObjectImports;
import io.spillway.cluster.api.object.Checksum;
import io.spillway.cluster.api.object.Checksum.ChecksumAlgorithm;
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
    record Order(StoragePolicies.Chosen policy, int part, Set<ChecksumAlgorithm> checksums, long limit,
            Provenance provenance, Optional<BodyKey> key) {
        Order {
            checksums = Set.copyOf(checksums);
        }

        /** Converts a stored length to the length before encryption. */
        long sourceLength(long stored) {
            return key.isPresent() ? key.get().format().plainLength(stored) : stored;
        }

        /** Returns the attributes with the envelope of this body, and without any other. */
        ObjectAttributes describe(ObjectAttributes attributes) {
            return Envelope.replace(attributes, key.map(BodyKey::envelope));
        }
    }

    /**
     * A stored body.
     *
     * @param etag its MD5 in hexadecimal
     * @param checksums the requested checksums
     */
    record Body(long length, String etag, List<Checksum> checksums) {
        private static Body of(long length, Map<ChecksumAlgorithm, byte[]> values, Set<ChecksumAlgorithm> asked) {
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
            return new Body(length, etag, checksums);
        }
    }

    /** Stores a body in a write, which is still to be committed. */
    Body write(RequestContext context, ObjectSource source, Order order, PendingWrite write)
            throws ObjectStoreException, IOException {
        long announced = source.length().orElse(0);
        if (announced > order.limit()) {
            throw new ObjectStoreException.TooLarge("a body of " + announced + " bytes", order.limit());
        }
        node.requireStorable(order.checksums());
        RunningChecksums checksums = new RunningChecksums(order.checksums());
        // The client's checksums cover the plaintext, and those of the blocks the ciphertext.
        ObjectSource stored = order.key().isEmpty()
                ? source
                : new EncryptingSource(order.key().get(), source,
                        (plain, length) -> checksums.update(plain, 0, length));
        RunningChecksums.Slices.Digest digest = order.key().isEmpty() ? checksums::update : (_, _, _) -> {};
        ByteBuffer buffer = node.writeBuffer();
        try (MetachunkSequence metachunks = new MetachunkSequence(node, order, write, stored.length(),
                urgency(context))) {
            long length = 0;
            while (fill(stored, buffer, metachunks.room())) {
                length = order.sourceLength(metachunks.length() + buffer.remaining());
                requireLength(source, length, order.limit());
                if (metachunks.length() == 0 && isInline(order, length)) {
                    metachunks.keepInline(buffer, digest);
                } else {
                    metachunks.write(buffer, digest);
                }
            }
            requireWhole(source, length);
            Map<ChecksumAlgorithm, byte[]> values = checksums.finish();
            Map<ChecksumAlgorithm, byte[]> expected = source.expected();
            compare(expected, values);
            metachunks.finish();
            compareRest(expected, values, order, write);
            return Body.of(length, values, order.checksums());
        } finally {
            node.settings().writeBuffers().give(buffer);
        }
    }

    private static ChunkVolume.Urgency urgency(RequestContext context) {
        return context.principal() instanceof Principal.AccountPrincipal writer
                && writer.accessKeyId().equals(ObjectImports.ACCESS_KEY)
                        ? ChunkVolume.Urgency.BULK
                        : ChunkVolume.Urgency.CLIENT;
    }

    /** Stores a range of an object that the store has. */
    Body copy(RequestContext context, ObjectContent content, ByteRange range, Order order, PendingWrite write)
            throws ObjectStoreException {
        content.select(range);
        try {
            return write(context, new StoredSource(content, range.length()), order, write);
        } catch (UnreadableSource e) {
            throw e.reason;
        } catch (IOException e) {
            throw new IllegalStateException("the store's own content fails with its own exceptions only", e);
        }
    }

    /** An object's content as the body of another write. */
    private record StoredSource(ObjectContent content, long bytes) implements ObjectSource {
        @Override
        public OptionalLong length() {
            return OptionalLong.of(bytes);
        }

        @Override
        public int read(ByteBuffer target) throws IOException {
            try {
                return content.read(target);
            } catch (ObjectStoreException e) {
                throw new UnreadableSource(e);
            }
        }

        @Override
        public Map<ChecksumAlgorithm, byte[]> expected() {
            return Map.of();
        }
    }

    /** Carries the store's own exception through the writer. */
    private static final class UnreadableSource extends IOException {
        private final ObjectStoreException reason;

        UnreadableSource(ObjectStoreException reason) {
            super(reason);
            this.reason = reason;
        }
    }

    /**
     * Returns whether the body is stored inline in the metadata. Chunk files are used if the policy needs more replicas
     * than the metadata group has, if the metadata disk is full, and for all multipart parts.
     */
    private boolean isInline(Order order, long bytes) {
        return order.part() == 0 && node.storesInline(order.policy().policy(), bytes);
    }

    /** Fills the buffer as far as the source has bytes, with no more than {@code room}; false if there was none left. */
    private static boolean fill(ObjectSource source, ByteBuffer buffer, int room) throws IOException {
        buffer.clear().limit(Math.min(buffer.capacity(), room));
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

    private static void requireWhole(ObjectSource source, long received) throws ObjectStoreException {
        if (source.length().isPresent() && received != source.length().getAsLong()) {
            throw new ObjectStoreException.WrongLength(source.length().getAsLong(), received);
        }
    }

    /** Verifies those of the client's checksums that have been computed. */
    private static void compare(Map<ChecksumAlgorithm, byte[]> expected, Map<ChecksumAlgorithm, byte[]> known)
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
    private void compareRest(Map<ChecksumAlgorithm, byte[]> expected, Map<ChecksumAlgorithm, byte[]> known, Order order,
            PendingWrite write) throws ObjectStoreException, IOException {
        Set<ChecksumAlgorithm> rest = EnumSet.noneOf(ChecksumAlgorithm.class);
        rest.addAll(expected.keySet());
        rest.removeAll(known.keySet());
        if (!rest.isEmpty()) {
            write.awaitSealed();
            compare(expected, readBack(write, order, rest));
        }
    }

    /** Checksums of what a write has stored and not yet committed. */
    private Map<ChecksumAlgorithm, byte[]> readBack(PendingWrite write, Order order, Set<ChecksumAlgorithm> algorithms)
            throws ObjectStoreException, IOException {
        RunningChecksums checksums = new RunningChecksums(algorithms);
        ByteBuffer buffer = ByteBuffer.allocate(BlockChecksums.BLOCK_BYTES);
        long length = order.sourceLength(write.metachunks().stream().mapToLong(Metachunk::length).sum());
        Optional<DecryptedBody> plain = order.key().filter(_ -> length > 0)
                .map(key -> new DecryptedBody(() -> DecryptedBody.altered(write.key()), key, length,
                        new ByteRange(0, length)));
        try (Uncommitted stored = new Uncommitted(write.metachunks())) {
            while ((plain.isPresent() ? plain.get().read(stored::read, buffer) : stored.read(buffer)) >= 0) {
                checksums.update(buffer.array(), 0, buffer.position());
                buffer.clear();
            }
        }
        return checksums.finish();
    }

    /** Reads metachunks that the directory does not list yet. */
    private final class Uncommitted implements AutoCloseable {
        private final Iterator<Metachunk> metachunks;
        private Optional<MetachunkReader> reader = Optional.empty();
        private long at;
        private long length;

        Uncommitted(List<Metachunk> metachunks) {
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
