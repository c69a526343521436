package io.spillway.tier.target;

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
 * An open target. It belongs to whoever gave it, who closes it.
 *
 * @param storageClass what readers see as the class of objects that are here only
 * @param store with the bytes as they stand in the target
 * @param keys that some or all of them are encrypted with
 * @param compression of what comes there from now on
 * @param layout of the same
 * @param packs how much of it travels together; empty for as much as to any target
 * @param pair the two targets that this one is made of; none if it is one by itself
 */
public record Target(String name, String storageClass, CloudStore store, OwnershipProof ownership,
        EncryptionKeys keys, Compression compression, Layout layout, Optional<PackSize> packs, List<Target> pair) {
    /** How objects stand in a target. */
    public enum Layout {
        /** Small ones together, and large ones alone, in packs that say themselves what is in them. */
        PACKS,
        /** Each under its own name with its own bytes, as far as its name can stand there. The target keeps versions. */
        NATIVE
    }

    /**
     * How large a pack of small objects is at most.
     *
     * @param bytes an object that has so many travels alone
     * @param objects with 1, each travels alone
     */
    public record PackSize(long bytes, int objects) {
        private static PackSize both(PackSize first, PackSize second) {
            return new PackSize(Math.min(first.bytes, second.bytes), Math.min(first.objects, second.objects));
        }
    }

    private static final CloudKey PROBE = new CloudKey("spillway-probe/writable");

    public Target {
        pair = List.copyOf(pair);
    }

    /** One by itself, with packs. */
    public Target(String name, String storageClass, CloudStore store, OwnershipProof ownership, EncryptionKeys keys,
            Compression compression) {
        this(name, storageClass, store, ownership, keys, compression, Layout.PACKS, Optional.empty(), List.of());
    }

    /** The same in which objects stand so from now on. */
    public Target with(Layout other, Optional<PackSize> size) {
        return new Target(name, storageClass, store, ownership, keys, compression, other, size, pair);
    }

    /**
     * Two targets as one, in the order of their names. It is used only while both are there and ours. Its objects are packs,
     * whatever layout each of them has.
     *
     * @param store over those of the two
     */
    public static Target pair(Target first, Target second, PairedCloudStore store) {
        String name = first.name() + "+" + second.name();
        // If one of them can be read at once, so can the pair.
        String shown = ObjectStat.isArchive(first.storageClass()) && ObjectStat.isArchive(second.storageClass())
                ? first.storageClass()
                : NamespaceName.local(name);
        return new Target(name, shown, store, () -> {
            first.ownership().prove();
            second.ownership().prove();
        }, EncryptionKeys.both(first.keys(), second.keys()),
                Compression.both(first.compression(), second.compression()),
                Layout.PACKS,
                Stream.of(first, second).flatMap(member -> member.packs().stream()).reduce(PackSize::both),
                List.of(first, second));
    }

    /** Those that hold the bytes: both of a pair, or this one. */
    public List<Target> members() {
        return pair.isEmpty() ? List.of(this) : pair;
    }

    /** Reads the bytes as they were before they were encrypted. */
    public DecryptingReader reader() {
        return new DecryptingReader(store, keys);
    }

    /**
     * An object's bytes as they stand in the target, to be copied or proven. Encrypted ones are given only if they are those that
     * were written.
     */
    public CloudSource stored(RemoteObject remote) throws CloudException {
        return reader().stored(exact(remote).ref(), remote.length(), remote.crc32c());
    }

    /**
     * Proves both copies of an object of this pair, and writes anew what is missing or damaged.
     *
     * @return whether any had to be written
     * @throws CloudException as of {@link PairedCloudStore#repair}
     */
    public boolean repair(RemoteObject remote) throws CloudException, IOException {
        if (!(store instanceof PairedCloudStore both)) {
            throw new IllegalStateException("target " + name + " is no pair");
        }
        return isEncrypted(cloudKey(remote.key()))
                ? both.repair(exact(remote), remote.crc32c(), (member, object, length, crc32c) -> new DecryptingReader(
                        member, keys).stored(object, length, crc32c))
                : both.repair(exact(remote), remote.crc32c());
    }

    /** A pack as it is before it is encrypted, if the name that an attempt has made tells a key. */
    public static Pack clear(CloudKey key, PackLayout layout, PackContent content) throws IOException {
        if (!isEncrypted(key)) {
            return Pack.of(layout, content);
        }
        // Compressed entries are decompressed once as a check. Others are checked while they are sent.
        return layout.isCompressed() ? Pack.toEncrypt(layout, content) : Pack.unread(layout, content);
    }

    public static boolean isEncrypted(CloudKey key) {
        return PackName.of(key).flatMap(PackName::keyId).isPresent();
    }

    /**
     * The bytes as they are to stand in the target: encrypted, if the name that an attempt has made tells a key.
     *
     * @throws CloudException.Corrupt if the key was destroyed meanwhile; the next attempt has another
     */
    public CloudSource asStored(CloudKey key, Pack clear) throws CloudException, IOException {
        Optional<PackName> name = PackName.of(key);
        Optional<String> id = name.flatMap(PackName::keyId);
        if (id.isEmpty()) {
            return clear;
        }
        EncryptionKey secret = keys.find(id.get()).orElseThrow(() -> new CloudException.Corrupt(
                "the encryption key of \"" + key + "\" was destroyed before its bytes arrived"));
        return EncryptedSource.under(key, clear, clear.layout(), secret);
    }

    /** Whether an object there is plain, or its key is here. */
    public boolean canRead(RemoteObject remote) {
        return PackName.of(cloudKey(remote.key())).flatMap(PackName::keyId).filter(id -> keys.find(id).isEmpty())
                .isEmpty();
    }

    /** Makes sure that objects can be put there, with a small one of no meaning, which goes again if it may. */
    public void proveWritable() throws CloudException {
        try {
            StoredObject stored = store.put(PROBE, new BytesSource(new byte[1]), PutCondition.ALWAYS,
                    new InMemoryUploadJournal());
            // Whoever may not remove hears of it when something is to be removed.
            List<Removal> _ = store.delete(List.of(stored.ref()));
        } catch (IOException e) {
            throw new UncheckedIOException("a byte in memory can be read", e);
        }
    }

    public String fingerprint() {
        return store.identity().fingerprint();
    }

    public String bucket() {
        return store.identity().container();
    }

    /** The key in the bucket, as pointers keep it, of a key under this target's prefix. */
    public String bucketKey(CloudKey key) {
        return store.identity().prefix() + key.value();
    }

    /**
     * What a pointer names as it stands in this very target: the object itself, or its copy if it is in a pair that this target
     * belongs to. Empty if it is elsewhere.
     */
    public Optional<RemoteObject> own(RemoteObject remote) {
        if (remote.target().equals(name)) {
            return Optional.of(remote).filter(known -> known.fingerprint().equals(fingerprint()));
        }
        return half(remote).map(half -> new RemoteObject(name, fingerprint(), bucket(),
                bucketKey(new CloudKey(remote.key())),
                half.generation() instanceof Generation.Version(String id) ? Optional.of(id) : Optional.empty(),
                half.generation() instanceof Generation.Tagged(String etag) ? Optional.of(etag) : Optional.empty(),
                remote.length(), remote.crc32c()));
    }

    /** The digest by which a copy in a pair is known here. */
    public Optional<Checksum> evidence(RemoteObject paired) {
        return half(paired).flatMap(PairTag.Half::evidence);
    }

    private Optional<PairTag.Half> half(RemoteObject remote) {
        return half(remote.target(), remote.fingerprint(), new Generation.Tagged(remote.etag().orElse("-")));
    }

    private Optional<PairTag.Half> half(String pairName, String pairFingerprint, Generation generation) {
        int index = place(pairName, pairFingerprint);
        return index < 0 ? Optional.empty() : PairTag.of(generation).flatMap(tag -> tag.halves().get(index));
    }

    /** The object here that is in this target, or of which a pair with this target has a copy here. */
    public Optional<ExactRef> find(String target, String fingerprint, String key, Generation.Exact generation) {
        return target.equals(name)
                ? Optional.of(fingerprint).filter(fingerprint()::equals)
                        .map(_ -> new ExactRef(cloudKey(key), generation))
                : half(target, fingerprint, generation).map(half -> new ExactRef(new CloudKey(key), half.generation()));
    }

    /** Which member of a pair this target is; below 0 if it is none. */
    private int place(String pairName, String pairFingerprint) {
        List<String> names = TargetRecords.members(pairName);
        int index = names.size() == 2 ? names.indexOf(name) : -1;
        return index >= 0 && pairFingerprint.split("\\+", -1)[index].equals(fingerprint()) ? index : -1;
    }

    /** The key here of something that is, or may be, in this target or in a pair that it belongs to. */
    public Optional<CloudKey> keyHere(String target, String fingerprint, String bucketKey) {
        return target.equals(name) && fingerprint.equals(fingerprint())
                ? Optional.of(cloudKey(bucketKey))
                : Optional.of(bucketKey).filter(_ -> place(target, fingerprint) >= 0).map(CloudKey::new);
    }

    /** The other way round; a key outside the prefix is a bug, since the fingerprint covers the prefix. */
    public CloudKey cloudKey(String bucketKey) {
        String prefix = store.identity().prefix();
        if (!bucketKey.startsWith(prefix)) {
            throw new IllegalArgumentException(
                    "key " + bucketKey + " is not under the prefix " + prefix + " of target " + name);
        }
        return new CloudKey(bucketKey.substring(prefix.length()));
    }

    /**
     * The pointer to what a put or a stat has answered.
     *
     * @param length and digest of what was sent; a proof compares them with what stands there
     */
    public RemoteObject remote(StoredObject stored, long length, String crc32c) {
        return new RemoteObject(name, fingerprint(), bucket(), bucketKey(stored.key()), stored.version(),
                Optional.of(stored.etag()), length, crc32c);
    }

    /** Uploads under this beginning of keys that are not over; at most {@link CloudRemover#MAX_DELETES}, the first ones. */
    public List<UploadListing.Open> openUploads(String prefix) throws CloudException {
        return store.uploads(prefix, ListCursor.START, CloudRemover.MAX_DELETES).uploads();
    }

    /**
     * What stands under a key and has this mark, newest first. Others may write there too, so each version is asked for.
     */
    public List<StoredObject> marked(CloudKey key, String mark) throws CloudException {
        return marked(versions(key)).stream().filter(stored -> stored.mark().equals(Optional.of(mark))).toList();
    }

    /** Those of the versions that have any mark. Their bytes are not verified, so damaged ones are included. */
    public List<StoredObject> marked(List<ExactRef> versions) throws CloudException {
        List<StoredObject> marked = new ArrayList<>();
        for (ExactRef version : versions) {
            try {
                StoredObject stored = store.recorded(version.ref());
                if (stored.mark().isPresent()) {
                    marked.add(stored);
                }
            } catch (CloudException.NotFound _) {
                // It went meanwhile.
            }
        }
        return marked;
    }

    /** All objects that stand under a key, newest first. */
    public List<ExactRef> versions(CloudKey key) throws CloudException {
        List<ExactRef> versions = new ArrayList<>();
        Optional<ListCursor> at = Optional.of(ListCursor.START);
        while (at.isPresent()) {
            Listing page = store.list(key.value(), at.get(), CloudRemover.MAX_DELETES);
            for (Listing.Item item : page.items()) {
                // The keys that go on behind it come after it.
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

    /** Exactly the object that the pointer names. */
    public ExactRef exact(RemoteObject remote) {
        return new ExactRef(cloudKey(remote.key()),
                Generation.Exact.of(remote.version(), remote.etag().orElse("")));
    }
}
