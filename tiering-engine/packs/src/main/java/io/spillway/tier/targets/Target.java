package io.spillway.tier.targets;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

import io.spillway.cloud.api.Checksum;
import io.spillway.cloud.api.CloudException;
import io.spillway.cloud.api.CloudKey;
import io.spillway.cloud.api.CloudReader.UploadListing;
import io.spillway.cloud.api.CloudRef.ExactRef;
import io.spillway.cloud.api.CloudRemover;
import io.spillway.cloud.api.CloudRemover.Removal;
import io.spillway.cloud.api.CloudSource;
import io.spillway.cloud.api.CloudSource.BytesSource;
import io.spillway.cloud.api.CloudStore;
import io.spillway.cloud.api.CloudStore.PutCondition;
import io.spillway.cloud.api.Generation;
import io.spillway.cloud.api.Listing;
import io.spillway.cloud.api.Listing.ListCursor;
import io.spillway.cloud.api.StoredObject;
import io.spillway.cloud.api.UploadJournal.InMemoryUploadJournal;
import io.spillway.cloud.api.pair.PairTag;
import io.spillway.cloud.api.pair.PairedCloudStore;
import io.spillway.cluster.api.encryption.EncryptionKey;
import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.cluster.api.object.ObjectStat;
import io.spillway.cluster.api.registry.TargetRecords;
import io.spillway.cluster.api.transition.TransitionState.RemoteObject;
import io.spillway.tier.encryption.DecryptingReader;
import io.spillway.tier.encryption.EncryptedSource;
import io.spillway.tier.encryption.EncryptionKeys;
import io.spillway.tier.pack.Pack;
import io.spillway.tier.pack.PackContent;
import io.spillway.tier.pack.PackLayout;
import io.spillway.tier.pack.PackName;

/**
 * An open target, which its provider closes.
 *
 * @param storageClass the class that clients see for objects stored only here
 * @param store accesses the stored bytes
 * @param compression applies to new objects
 * @param layout applies to new objects
 * @param packs the pack size; empty for the default
 * @param pair the two members; empty for a single target
 */
public record Target(String name, String storageClass, CloudStore store, OwnershipCheck ownership,
        EncryptionKeys keys, Compression compression, Layout layout, Optional<PackSize> packs, List<Target> pair) {
    /** How objects are stored in a target. */
    public enum Layout {
        /** Self-describing packs, each with many small objects or one large one. */
        PACKS,
        /**
         * Each object is stored unmodified under its own name, where the name is valid. The target must be versioned.
         */
        NATIVE
    }

    /**
     * The maximum size of a pack.
     *
     * @param bytes an object this large is uploaded singly
     * @param objects 1 disables packing
     */
    public record PackSize(long bytes, int objects) {
        private static PackSize min(PackSize first, PackSize second) {
            return new PackSize(Math.min(first.bytes, second.bytes), Math.min(first.objects, second.objects));
        }
    }

    private static final CloudKey PROBE_KEY = new CloudKey("spillway-probe/writable");

    public Target {
        pair = List.copyOf(pair);
    }

    /** Creates a single target with the pack layout. */
    public Target(String name, String storageClass, CloudStore store, OwnershipCheck ownership, EncryptionKeys keys,
            Compression compression) {
        this(name, storageClass, store, ownership, keys, compression, Layout.PACKS, Optional.empty(), List.of());
    }

    /** Returns this target with another layout and pack size for new objects. */
    public Target withLayout(Layout other, Optional<PackSize> size) {
        return new Target(name, storageClass, store, ownership, keys, compression, other, size, pair);
    }

    /**
     * Combines two targets, ordered by name, into a mirrored pair. It is usable only while both are available and ours,
     * and always uses packs.
     *
     * @param store wraps both members' stores
     */
    public static Target pair(Target first, Target second, PairedCloudStore store) {
        String name = first.name() + "+" + second.name();
        // A pair counts as archived only if both members are.
        String shown = ObjectStat.isArchive(first.storageClass()) && ObjectStat.isArchive(second.storageClass())
                ? first.storageClass()
                : NamespaceName.local(name);
        return new Target(name, shown, store, () -> {
            first.ownership().verify();
            second.ownership().verify();
        }, EncryptionKeys.forPair(first.keys(), second.keys()),
                Compression.forPair(first.compression(), second.compression()),
                Layout.PACKS,
                Stream.of(first, second).flatMap(member -> member.packs().stream()).reduce(PackSize::min),
                List.of(first, second));
    }

    /** Returns both members of a pair, or else this target. */
    public List<Target> members() {
        return pair.isEmpty() ? List.of(this) : pair;
    }

    /** Returns a reader that decrypts this target's objects. */
    public DecryptingReader reader() {
        return new DecryptingReader(store, keys);
    }

    /**
     * Returns an object's stored bytes for copying or verification. Encrypted bytes are authenticated as they are read.
     */
    public CloudSource storedSource(RemoteObject remote) throws CloudException {
        return reader().storedSource(exactRef(remote).ref(), remote.length(), remote.crc32c());
    }

    /**
     * Verifies both mirrors of an object, and rewrites one that is missing or damaged.
     *
     * @return whether one was rewritten
     * @throws CloudException see {@link PairedCloudStore#repair}
     */
    public boolean repair(RemoteObject remote) throws CloudException, IOException {
        if (!(store instanceof PairedCloudStore both)) {
            throw new IllegalStateException("target " + name + " is not a pair");
        }
        return isEncrypted(cloudKey(remote.key()))
                ? both.repair(exactRef(remote), remote.crc32c(), (member, object, length,
                        crc32c) -> new DecryptingReader(
                                member, keys).storedSource(object, length, crc32c))
                : both.repair(exactRef(remote), remote.crc32c());
    }

    /** Builds the plaintext pack for a remote key, whose name shows whether it will be encrypted. */
    public static Pack plaintextPack(CloudKey key, PackLayout layout, PackContent content) throws IOException {
        if (!isEncrypted(key)) {
            return Pack.of(layout, content);
        }
        // Compressed entries are decompressed once as a check. Others are checked while they are sent.
        return layout.isCompressed() ? Pack.forEncryption(layout, content) : Pack.verifiedOnRead(layout, content);
    }

    public static boolean isEncrypted(CloudKey key) {
        return PackName.of(key).flatMap(PackName::keyId).isPresent();
    }

    /**
     * Returns the bytes to upload, encrypted if the pack's name contains a key.
     *
     * @throws CloudException.Corrupt if that key was destroyed meanwhile; the next attempt gets a new one
     */
    public CloudSource asStored(CloudKey key, Pack clear) throws CloudException, IOException {
        Optional<PackName> name = PackName.of(key);
        Optional<String> id = name.flatMap(PackName::keyId);
        if (id.isEmpty()) {
            return clear;
        }
        EncryptionKey secret = keys.find(id.get()).orElseThrow(() -> new CloudException.Corrupt(
                "the encryption key of \"" + key + "\" was destroyed before its bytes arrived"));
        return EncryptedSource.forPack(key, clear, clear.layout(), secret);
    }

    /** Returns whether the object is unencrypted, or its key is available. */
    public boolean canDecrypt(RemoteObject remote) {
        return PackName.of(cloudKey(remote.key())).flatMap(PackName::keyId).filter(id -> keys.find(id).isEmpty())
                .isEmpty();
    }

    /** Returns whether the object is unreadable on purpose, because the key of its account was destroyed. */
    public boolean isShredded(RemoteObject remote) {
        return PackName.of(cloudKey(remote.key())).flatMap(PackName::keyId).filter(keys::isDestroyed).isPresent();
    }

    /** Verifies write access by uploading a one-byte probe, and tries to delete it. */
    public void verifyWritable() throws CloudException {
        try {
            StoredObject stored = store.put(PROBE_KEY, new BytesSource(new byte[1]), PutCondition.ALWAYS,
                    new InMemoryUploadJournal());
            // A missing delete permission is reported when a real deletion fails.
            List<Removal> _ = store.delete(List.of(stored.ref()));
        } catch (IOException e) {
            throw new UncheckedIOException("an in-memory source cannot fail", e);
        }
    }

    public String fingerprint() {
        return store.identity().fingerprint();
    }

    public String bucket() {
        return store.identity().container();
    }

    /** Adds the target's prefix to a key, which gives the form stored in pointers. */
    public String bucketKey(CloudKey key) {
        return store.identity().prefix() + key.value();
    }

    /**
     * Resolves a pointer to the object in this target, or to its mirror if this target is in its pair. Empty if it is
     * elsewhere.
     */
    public Optional<RemoteObject> resolve(RemoteObject remote) {
        if (remote.target().equals(name)) {
            return Optional.of(remote).filter(known -> known.fingerprint().equals(fingerprint()));
        }
        return mirrorTag(remote).map(half -> new RemoteObject(name, fingerprint(), bucket(),
                bucketKey(new CloudKey(remote.key())),
                half.generation() instanceof Generation.Version(String id) ? Optional.of(id) : Optional.empty(),
                half.generation() instanceof Generation.Tagged(String etag) ? Optional.of(etag) : Optional.empty(),
                remote.length(), remote.crc32c()));
    }

    /** Returns the checksum of this target's mirror of a paired object. */
    public Optional<Checksum> mirrorChecksum(RemoteObject paired) {
        return mirrorTag(paired).flatMap(PairTag.MirrorTag::evidence);
    }

    private Optional<PairTag.MirrorTag> mirrorTag(RemoteObject remote) {
        return mirrorTag(remote.target(), remote.fingerprint(), new Generation.Tagged(remote.etag().orElse("-")));
    }

    private Optional<PairTag.MirrorTag> mirrorTag(String pairName, String pairFingerprint, Generation generation) {
        int index = indexInPair(pairName, pairFingerprint);
        return index < 0 ? Optional.empty() : PairTag.of(generation).flatMap(tag -> tag.mirrors().get(index));
    }

    /** Resolves a location to the exact object or mirror in this target. */
    public Optional<ExactRef> find(String target, String fingerprint, String key, Generation.Exact generation) {
        return target.equals(name)
                ? Optional.of(fingerprint).filter(fingerprint()::equals)
                        .map(_ -> new ExactRef(cloudKey(key), generation))
                : mirrorTag(target, fingerprint, generation).map(half -> new ExactRef(new CloudKey(key),
                        half.generation()));
    }

    /** Returns this target's index in a pair, or -1. */
    private int indexInPair(String pairName, String pairFingerprint) {
        List<String> names = TargetRecords.members(pairName);
        int index = names.size() == 2 ? names.indexOf(name) : -1;
        return index >= 0 && pairFingerprint.split("\\+", -1)[index].equals(fingerprint()) ? index : -1;
    }

    /** Returns the relative key if the location is in this target, or in a pair that includes it. */
    public Optional<CloudKey> resolveKey(String target, String fingerprint, String bucketKey) {
        return target.equals(name) && fingerprint.equals(fingerprint())
                ? Optional.of(cloudKey(bucketKey))
                : Optional.of(bucketKey).filter(_ -> indexInPair(target, fingerprint) >= 0).map(CloudKey::new);
    }

    /** Strips the target's prefix. A key outside it is a bug, since the fingerprint covers the prefix. */
    public CloudKey cloudKey(String bucketKey) {
        String prefix = store.identity().prefix();
        if (!bucketKey.startsWith(prefix)) {
            throw new IllegalArgumentException(
                    "key " + bucketKey + " is not under the prefix " + prefix + " of target " + name);
        }
        return new CloudKey(bucketKey.substring(prefix.length()));
    }

    /**
     * Builds a pointer from the result of a put or stat. The length and CRC describe the uploaded bytes, for later
     * verification.
     */
    public RemoteObject toRemoteObject(StoredObject stored, long length, String crc32c) {
        return new RemoteObject(name, fingerprint(), bucket(), bucketKey(stored.key()), stored.version(),
                Optional.of(stored.etag()), length, crc32c);
    }

    /** Lists the first {@link CloudRemover#MAX_DELETES} unfinished multipart uploads under a prefix. */
    public List<UploadListing.Open> openUploads(String prefix) throws CloudException {
        return store.uploads(prefix, ListCursor.START, CloudRemover.MAX_DELETES).uploads();
    }

    /**
     * Returns a key's versions with this mark, newest first. It checks each one, because others may write to the key.
     */
    public List<StoredObject> markedVersions(CloudKey key, String mark) throws CloudException {
        return markedVersions(versions(key)).stream().filter(stored -> stored.mark().equals(Optional.of(mark)))
                .toList();
    }

    /** Returns the versions that have any mark. Their bytes are not verified, so damaged ones are included. */
    public List<StoredObject> markedVersions(List<ExactRef> versions) throws CloudException {
        List<StoredObject> marked = new ArrayList<>();
        for (ExactRef version : versions) {
            try {
                StoredObject stored = store.recorded(version.ref());
                if (stored.mark().isPresent()) {
                    marked.add(stored);
                }
            } catch (CloudException.NotFound _) {
                // The version was deleted after the listing.
            }
        }
        return marked;
    }

    /** Lists all versions of a key, newest first. */
    public List<ExactRef> versions(CloudKey key) throws CloudException {
        List<ExactRef> versions = new ArrayList<>();
        Optional<ListCursor> at = Optional.of(ListCursor.START);
        while (at.isPresent()) {
            Listing page = store.list(key.value(), at.get(), CloudRemover.MAX_DELETES);
            for (Listing.Item item : page.items()) {
                // Longer keys with this prefix sort after it, so no more versions follow.
                if (!item.key().equals(key)) {
                    return versions;
                }
                if (item instanceof Listing.Stored stored) {
                    versions.add(stored.ref());
                }
            }
            at = page.next();
        }
        return versions;
    }

    /** Returns a reference to the exact generation that a pointer names. */
    public ExactRef exactRef(RemoteObject remote) {
        return new ExactRef(cloudKey(remote.key()),
                Generation.Exact.of(remote.version(), remote.etag().orElse("")));
    }
}
