package io.spillway.cluster.chunk;

import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.OptionalInt;
import java.util.SortedMap;
import java.util.TreeMap;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.encryption.Envelope;
import io.spillway.cluster.api.location.Location.ChunkReplica;
import io.spillway.cluster.api.location.Location.Fragment;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.name.StoragePolicyName;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.object.MultipartUploads.UploadId;
import io.spillway.cluster.api.object.ObjectStat.ObjectAttributes;
import io.spillway.cluster.directory.WriteId;

/** The metadata stored with each chunk, so that a volume can be interpreted without the directory. */
public record ChunkDescription(ChunkOwner owner, ChunkPosition position, StoragePolicyName policy,
        ChunkDigest digest, Provenance provenance) {
    public ChunkDescription(ChunkOwner owner, ChunkPosition position, StoragePolicyName policy, ChunkDigest digest) {
        this(owner, position, policy, digest, Provenance.NONE);
    }

    /** Derives the description of one replica or fragment from this description of its metachunk. */
    public ChunkDescription of(ChunkReplica file) {
        SortedMap<String, String> lines = new TreeMap<>(provenance.lines());
        lines.compute("code",
                (_, _) -> file.fragment().map(fragment -> fragment.code() + "/" + digest.length()).orElse(null));
        return new ChunkDescription(owner, new ChunkPosition(position.part(), position.metachunk(),
                file.fragment().stream().mapToInt(Fragment::index).findFirst()), policy, digest.of(file),
                new Provenance(lines));
    }

    /**
     * What salvage needs to put an object together without the directory, as far as the writer knew it. Lines that a
     * later release adds are kept here too, so that a copy of the chunk has them.
     */
    public record Provenance(SortedMap<String, String> lines) {
        public static final Provenance NONE = new Provenance(new TreeMap<>());
        /** The line with the envelope of ciphertext, or with one of the next two words. Plaintext has none. */
        public static final String ENCRYPTION = "sse";
        public static final String KEY_OMITTED = "omitted";
        public static final String UNKNOWN = "unknown";
        /** The extended attribute space available for the object key and the envelope together. */
        private static final int KEY_AND_ENVELOPE_BYTES = 1400;

        public Provenance {
            lines = Collections.unmodifiableSortedMap(new TreeMap<>(lines));
        }

        public static Provenance of(VersionId version) {
            return NONE.withField("version", version.value());
        }

        public static Provenance of(UploadId upload) {
            return NONE.withField("upload", upload.value());
        }

        /** @param bytes the size of the whole object or part */
        public Provenance withSize(long bytes) {
            return withField("size", Long.toString(bytes));
        }

        /** @param envelope the encryption envelope, with only this part's nonce */
        public Provenance withEncryption(ObjectKey key, Envelope envelope) {
            String text = envelope.text();
            boolean fits = key.utf8().length + text.getBytes(StandardCharsets.UTF_8).length <= KEY_AND_ENVELOPE_BYTES;
            return withField(ENCRYPTION, fits && text.lines().count() == 1 ? text : KEY_OMITTED);
        }

        /**
         * Returns the provenance for stored bytes that are rewritten as one body, which loses the boundaries of
         * encrypted parts.
         */
        public Provenance ofStored(ObjectKey key, ObjectAttributes attributes) {
            return Envelope.of(attributes)
                    .map(envelope -> envelope.nonces().isEmpty()
                            ? withEncryption(key, envelope)
                            : withField(ENCRYPTION, KEY_OMITTED))
                    .orElse(this);
        }

        public Provenance withUnknownEncryption() {
            return withField(ENCRYPTION, UNKNOWN);
        }

        private Provenance withField(String name, String value) {
            SortedMap<String, String> more = new TreeMap<>(lines);
            more.put(name, value);
            return new Provenance(more);
        }
    }

    /**
     * The object and write that a chunk belongs to.
     *
     * @param reference the container's incarnation, since names can be reused
     * @param write the write whose state in the directory decides whether the chunk may be swept
     */
    public record ChunkOwner(AccountName account, ContainerName container, ContainerRef reference, ObjectKey key,
            WriteId write) {}

    /**
     * Where a chunk stands in its object.
     *
     * @param part the part's number in a multipart object; 0 in any other
     * @param metachunk counted from 0 in the object or part
     * @param fragment which piece of an erasure code it is, from 0; empty for a whole copy
     */
    public record ChunkPosition(int part, int metachunk, OptionalInt fragment) {
        /** Creates the position of a full replica. */
        public ChunkPosition(int part, int metachunk) {
            this(part, metachunk, OptionalInt.empty());
        }

        public ChunkPosition {
            if (part < 0 || metachunk < 0) {
                throw new IllegalArgumentException("a position counts from 0, not part " + part + ", metachunk "
                        + metachunk);
            }
        }
    }

    /** A chunk's length and block checksums. */
    public record ChunkDigest(int length, BlockChecksums blocks) {
        public ChunkDigest {
            if (length < 0 || length > ChunkVolume.MAX_CHUNK_BYTES) {
                throw new IllegalArgumentException(
                        "a chunk has 0 to " + ChunkVolume.MAX_CHUNK_BYTES + " bytes, not " + length);
            }
            if (blocks.count() != BlockChecksums.blocksOf(length)) {
                throw new IllegalArgumentException(
                        length + " bytes have " + BlockChecksums.blocksOf(length) + " blocks, not " + blocks.count());
            }
        }

        /** The digest of one file of the metachunk that has this digest. */
        public ChunkDigest of(ChunkReplica file) {
            return file.fragment()
                    .map(fragment -> new ChunkDigest(fragment.code().fragmentLength(length, fragment.index()),
                            blocks.of(fragment)))
                    .orElse(this);
        }
    }
}
