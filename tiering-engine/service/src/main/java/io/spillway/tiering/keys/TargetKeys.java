package io.spillway.tiering.keys;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.spillway.cloud.api.Checksum;
import io.spillway.cloud.api.ChecksumCalculation;
import io.spillway.cloud.api.CloudException;
import io.spillway.cloud.api.CloudKey;
import io.spillway.cloud.api.CloudRef.ExactRef;
import io.spillway.cloud.api.CloudRemover.Removal;
import io.spillway.cloud.api.CloudSource;
import io.spillway.cloud.api.CloudSource.BytesSource;
import io.spillway.cloud.api.CloudStore;
import io.spillway.cloud.api.CloudStore.PutCondition;
import io.spillway.cloud.api.Listing;
import io.spillway.cloud.api.StoredObject;
import io.spillway.cloud.api.UploadJournal.InMemoryUploadJournal;
import io.spillway.cluster.api.encryption.EncryptionKey;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.name.ClusterId;
import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.keys.AccountKeys;
import io.spillway.keys.RecoveryKeyStore.RecoveryKeyState;
import io.spillway.keys.StoredKey;
import io.spillway.tier.backup.ClusterFolders;
import io.spillway.tier.encryption.EncryptionKeys;
import io.spillway.tier.encryption.KeyCustody;
import io.spillway.tier.targets.OwnershipCheck;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Provides one target's encryption keys, and uploads each key, wrapped, before it is used there. */
public final class TargetKeys implements EncryptionKeys {
    private static final int PAGE_SIZE = 1000;
    /** Wrapped keys may be deleted from the target, but namespace backups are too frequent to check at each one. */
    private static final Duration FULL_SYNC_INTERVAL = Duration.ofHours(1);
    private static final Logger LOG = LoggerFactory.getLogger(TargetKeys.class);

    private final AccountKeys keys;
    private final CloudStore store;
    private final OwnershipCheck ownership;
    private final ClusterId cluster;
    private final String target;
    private final Encryption encryption;
    private final Location location;
    /** The keys known to be in the target since the last full check, about one per account. */
    private final Set<StoredKey> uploaded = ConcurrentHashMap.newKeySet();
    private volatile long nextFullSync = System.nanoTime();

    /** Whether new bytes are encrypted; what was encrypted before can be read either way. */
    public enum Encryption {
        ON, OFF;

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** Where a target is, which decides what a copy of the recovery key must outlast. */
    public enum Location {
        NODE_DISK, AT_SITE, OFF_SITE
    }

    /** @param ownership verified before each change, because another node may have taken the target over */
    public TargetKeys(AccountKeys keys, CloudStore store, OwnershipCheck ownership, ClusterId cluster,
            String target, Encryption encryption, Location location) {
        this.location = location;
        this.target = target;
        this.keys = keys;
        this.store = store;
        this.ownership = ownership;
        this.cluster = cluster;
        this.encryption = encryption;
    }

    @Override
    public boolean encrypts() {
        return encryption == Encryption.ON;
    }

    @Override
    public KeyCustody custody() {
        return custody(keys, location);
    }

    @Override
    public Set<AccountName> sseAccounts() {
        return keys.sseAccounts();
    }

    /** Judges the copies of the recovery key for a target in this location. */
    public static KeyCustody custody(AccountKeys keys, Location location) {
        if (keys.recoveryKey().isConfirmed()) {
            return KeyCustody.CHECKED;
        }
        boolean savedCopySuffices = switch (keys.recoveryKey().savedCopy()) {
            case NONE -> false;
            case WITH_NODE -> location == Location.NODE_DISK;
            case APART -> location != Location.OFF_SITE;
        };
        return savedCopySuffices ? KeyCustody.SAVED : KeyCustody.UNCONFIRMED;
    }

    @Override
    public Optional<EncryptionKey> keyForAccount(AccountName account) throws CloudException, IOException {
        uploadSseKeys(account);
        return of(account.value());
    }

    /** Each namespace backup calls this, which also uploads new keys to unencrypted targets. */
    @Override
    public Optional<EncryptionKey> keyForNamespace() throws CloudException, IOException {
        if (System.nanoTime() - nextFullSync >= 0) {
            syncAllKeys();
        } else if (keys.wrappingKey().isPresent()) {
            for (StoredKey storedKey : keys.listKeys()) {
                uploadIfNeeded(storedKey);
            }
        }
        return of(AccountKeys.NAMESPACE_OWNER);
    }

    private Optional<EncryptionKey> of(String owner) throws CloudException, IOException {
        if (encryption == Encryption.OFF) {
            return Optional.empty();
        }
        StoredKey storedKey = keys.keyFor(owner);
        uploadIfNeeded(storedKey);
        return Optional.of(storedKey.key());
    }

    @Override
    public void ensureWrappedKey(AccountName account) throws CloudException, IOException {
        uploadSseKeys(account);
        uploadIfNeeded(keys.keyFor(account.value()));
    }

    /** Even an unencrypted target needs the SSE keys before it receives objects or backups that depend on them. */
    private void uploadSseKeys(AccountName account) throws CloudException, IOException {
        for (StoredKey storedKey : keys.sseKeys(account)) {
            uploadIfNeeded(storedKey);
        }
    }

    @Override
    public List<ExactRef> wrappedKeysFor(AccountName account) throws CloudException {
        List<StoredKey> all;
        try {
            all = keys.wrappingKey().isPresent() ? keys.listKeys() : List.of();
        } catch (IOException e) {
            throw new CloudException.Refused("looking for the encryption keys of " + account,
                    String.valueOf(e.getMessage()), e);
        }
        List<ExactRef> needed = new ArrayList<>();
        for (StoredKey storedKey : all) {
            if (storedKey.account().equals(account.value()) || storedKey.owner().equals(AccountKeys.NAMESPACE_OWNER)) {
                needed.addAll(listVersions(WrappedKey.folder(cluster, storedKey.key().id())));
            }
        }
        return needed;
    }

    private void uploadIfNeeded(StoredKey storedKey) throws CloudException, IOException {
        if (!uploaded.contains(storedKey)) {
            ownership.verify();
            uploadKey(storedKey);
        }
    }

    @Override
    public Optional<EncryptionKey> find(String id) {
        return keys.find(id);
    }

    @Override
    public boolean isDestroyed(String id) {
        return keys.destroyedIds().contains(id);
    }

    /**
     * Uploads all wrapped keys, even to an unencrypted target, whose backups may refer to encrypted ones. Deletes
     * destroyed keys, and those wrapped for a former recovery key once the new one is confirmed.
     */
    @Override
    public void syncAllKeys() throws CloudException, IOException {
        Optional<RecoveryKeyState> recovery = keys.wrappingKey();
        if (recovery.isEmpty()) {
            return;
        }
        ownership.verify();
        uploaded.clear();
        for (StoredKey storedKey : keys.listKeys()) {
            uploadKey(storedKey);
        }
        Set<String> destroyed = keys.destroyedIds();
        for (String id : destroyed) {
            writeTombstone(id, recovery.get());
        }
        for (ExactRef copy : listVersions(WrappedKey.folder(cluster))) {
            String name = copy.key().value();
            String id = WrappedKey.id(copy.key());
            // A key that is missing locally may survive only in the target, so it stays.
            boolean former = recovery.get().confirmed().isPresent()
                    && (keys.find(id).isPresent() || destroyed.contains(id))
                    && !name.endsWith(recovery.get().publicHalf().fingerprint());
            if (former || destroyed.contains(id) && name.startsWith(WrappedKey.folder(cluster, id))) {
                remove(copy);
            }
        }
        Set<String> gone = keys.destroyedAtEitherSite();
        for (ExactRef copy : keysOfFormerOwners()) {
            String id = WrappedKey.id(copy.key());
            if (gone.contains(id) || (recovery.get().confirmed().isPresent() && keys.find(id).isPresent()
                    && keys.recoveryKey().isForRetiredKey(copy.key().value()))) {
                remove(copy);
            }
        }
        nextFullSync = System.nanoTime() + FULL_SYNC_INTERVAL.toNanos();
    }

    /** Completes the shreds of which former owners have left a signed note. */
    public void completeShreds() throws CloudException, IOException {
        Optional<byte[]> signing = keys.wrappingKey().map(pair -> HexFormat.of().parseHex(pair.signing().reveal()));
        if (signing.isPresent()) {
            for (ClusterId owner : ClusterFolders.listOtherClusters(cluster, store)) {
                keys.completeShreds(NamespaceName.of(target),
                        RecoveredKeys.readWrappedKeys(store, WrappedKey.folder(owner) + WrappedKey.TOMBSTONE_PREFIX,
                                signing)
                                .stream().filter(WrappedKey::isDestroyed).map(WrappedKey::id)
                                .collect(Collectors.toSet()));
            }
        }
    }

    /** The keys that other clusters have left in the target, without the notes of destroyed ones. */
    private List<ExactRef> keysOfFormerOwners() throws CloudException {
        List<ExactRef> found = new ArrayList<>();
        for (ClusterId owner : ClusterFolders.listOtherClusters(cluster, store)) {
            found.addAll(keysOf(owner));
        }
        return found;
    }

    private List<ExactRef> keysOf(ClusterId owner) throws CloudException {
        return listVersions(WrappedKey.folder(owner)).stream()
                .filter(copy -> copy.key().value().startsWith(WrappedKey.folder(owner, WrappedKey.id(copy.key()))))
                .toList();
    }

    /** Whether a former owner has left keys that this cluster lacks, and that its recovery key does not open. */
    public boolean needsAnotherRecoveryKey(ClusterId owner) throws CloudException {
        Optional<String> mark = keys.wrappingKey().map(pair -> pair.publicHalf().fingerprint());
        return keysOf(owner).stream().map(ExactRef::key).filter(copy -> keys.isUnknown(WrappedKey.id(copy)))
                .collect(Collectors.groupingBy(WrappedKey::id))
                .values().stream()
                .anyMatch(same -> same.stream().noneMatch(copy -> mark.filter(copy.value()::endsWith).isPresent()));
    }

    /**
     * Finds former owners that may have had a key of their own for an account. A copy does not tell whose it is, but a
     * site shares all keys of an account or none, and keeps only that of its namespace to itself.
     *
     * @param ids of the account's keys here
     */
    public List<ClusterId> formerOwnersWithout(Set<String> ids) throws CloudException {
        List<ClusterId> found = new ArrayList<>();
        for (ClusterId owner : ClusterFolders.listOtherClusters(cluster, store)) {
            Set<String> theirs = keysOf(owner).stream().map(copy -> WrappedKey.id(copy.key()))
                    .collect(Collectors.toSet());
            if (Collections.disjoint(theirs, ids) && theirs.stream().filter(keys::isUnknown).count() > 1) {
                found.add(owner);
            }
        }
        return found;
    }

    private void uploadKey(StoredKey storedKey) throws CloudException, IOException {
        RecoveryKeyState recovery = keys.wrappingKey()
                .filter(now -> now.publicHalf().equals(storedKey.recovery()))
                .orElseThrow(
                        () -> new IOException("the recovery key was rotated during the upload, which will be retried"));
        WrappedKey copy = new WrappedKey(storedKey.key().id(), storedKey.recovery(), target, encryption,
                storedKey.wrapped());
        put(copy, recovery);
        if (keys.find(copy.id()).isEmpty()) {
            remove(copy.id());
            throw new IOException("the encryption key was destroyed while it was being uploaded");
        }
        uploaded.add(storedKey);
    }

    /** The tombstone lets a restored node delete the key from targets that were offline when it was destroyed. */
    private void writeTombstone(String id, RecoveryKeyState recovery) throws CloudException, IOException {
        put(new WrappedKey(id, recovery.publicHalf(), target, encryption, ""), recovery);
    }

    private void put(WrappedKey copy, RecoveryKeyState recovery) throws CloudException, IOException {
        CloudSource bytes = new BytesSource(copy.encode(HexFormat.of().parseHex(recovery.signing().reveal())));
        CloudKey name = copy.name(cluster);
        if (listVersions(name.value()).stream().findFirst().filter(newest -> matchesStored(newest, bytes)).isEmpty()) {
            StoredObject _ = store.put(name, bytes, PutCondition.ALWAYS, new InMemoryUploadJournal());
        }
    }

    private boolean matchesStored(ExactRef version, CloudSource copy) {
        try {
            Optional<Checksum> evidence = store.stat(version.ref()).evidence();
            return evidence.isPresent()
                    && ChecksumCalculation.like(evidence.get(), copy).equals(evidence.get());
        } catch (CloudException | IOException e) {
            LOG.warn("the copy {} of an encryption key cannot be checked, and is sent again: {}", version.key(),
                    e.getMessage());
            return false;
        }
    }

    /** Removes every copy of a key that was destroyed, and leaves a note that it was. */
    public void remove(String id) throws CloudException, IOException {
        ownership.verify();
        deleteKeyFiles(id, listAllKeyFiles());
        Optional<RecoveryKeyState> recovery = keys.wrappingKey();
        if (recovery.isPresent()) {
            writeTombstone(id, recovery.get());
        }
    }

    /**
     * Takes the keys out of a target that is being removed, where no later shredding would reach them. The copies of a
     * key that is not here stay: they may be all that is left of it.
     */
    public void deleteKnownKeys() throws CloudException {
        if (keys.wrappingKey().isEmpty()) {
            return;
        }
        List<ExactRef> all = listAllKeyFiles();
        Set<String> ids = all.stream().map(copy -> WrappedKey.id(copy.key()))
                .filter(id -> keys.find(id).isPresent() || isDestroyed(id)).collect(Collectors.toSet());
        for (String id : ids) {
            ownership.verify();
            uploaded.clear();
            deleteKeyFiles(id, all);
        }
    }

    private List<ExactRef> listAllKeyFiles() throws CloudException {
        return Stream.concat(keysOf(cluster).stream(), keysOfFormerOwners().stream()).toList();
    }

    private void deleteKeyFiles(String id, List<ExactRef> among) throws CloudException {
        for (ExactRef copy : among.stream().filter(each -> WrappedKey.id(each.key()).equals(id)).toList()) {
            for (Removal removal : store.delete(List.of(copy))) {
                if (removal instanceof Removal.Failed(ExactRef _, CloudException reason)) {
                    throw reason;
                }
            }
        }
    }

    /** Only logs a failure, so that a locked key file blocks nothing. */
    private void remove(ExactRef copy) throws CloudException {
        for (Removal removal : store.delete(List.of(copy))) {
            if (removal instanceof Removal.Failed(ExactRef _, CloudException reason)) {
                LOG.warn("the copy {} of an encryption key cannot be removed: {}", copy.key(), reason.getMessage());
            }
        }
    }

    /** Lists all versions under the prefix, the newest of each key first. */
    private List<ExactRef> listVersions(String prefix) throws CloudException {
        List<ExactRef> copies = new ArrayList<>();
        for (Listing.Item item : store.listAll(prefix, PAGE_SIZE)) {
            if (item instanceof Listing.Stored stored) {
                copies.add(stored.ref());
            }
        }
        return copies;
    }
}
