package io.spillway.keys;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.spillway.cluster.api.encryption.EncryptionKey;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.cluster.api.schedule.Peers;
import io.spillway.cluster.api.text.SmallFile;
import io.spillway.cluster.datadirectory.PrivateFile;
import io.spillway.cluster.datadirectory.SecretFiles;
import io.spillway.keys.RecoveryKey.RecoveryPublicKey;
import io.spillway.keys.RecoveryKeyStore.RecoveryKeyState;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The accounts' encryption keys, one file each, encrypted with the master key. They stay out of the metadata databases,
 * because a destroyed key must not survive in a backup.
 */
public final class AccountKeys {
    private static final Logger LOG = LoggerFactory.getLogger(AccountKeys.class);
    /** The owner of the key for data that belongs to no account. Its space prevents a clash with account names. */
    public static final String NAMESPACE_OWNER = "the namespace";

    private final Path data;
    private final KeyFolder folder;
    private final RecoveryKeyStore recoveryKey;
    private final MasterKey master;
    private final SecureRandom random;
    private final InstantSource clock;
    /** The keys by ID. */
    private final Map<String, StoredKey> keys = new ConcurrentHashMap<>();
    private volatile Runnable onShred = () -> {};
    /** The IDs of shredded keys. */
    private final Set<String> destroyed = ConcurrentHashMap.newKeySet();
    /** IDs that the other site has destroyed and this one never had. That site repeats them on demand. */
    private final Set<String> destroyedElsewhere = ConcurrentHashMap.newKeySet();
    private final List<Path> damaged = new CopyOnWriteArrayList<>();
    private volatile SupersededKeys superseded = SupersededKeys.NONE;
    private final KeyReplicator replicator;
    private volatile Optional<Peers.Service<KeyCalls>> rootKeyService = Optional.empty();

    interface KeyCalls {
        /** Returns the key's ID, once a majority of the nodes has the key. */
        String create(String owner) throws IOException;
    }

    private AccountKeys(Path data, MasterKey master, KeyReplicator replicator, SecureRandom random,
            InstantSource clock) {
        this.replicator = replicator;
        this.data = data;
        this.folder = new KeyFolder(data.resolve(SecretFiles.ACCOUNT_KEYS), master);
        this.master = master;
        this.random = random;
        this.clock = clock;
        this.recoveryKey = new RecoveryKeyStore(folder, replicator, random, clock, this);
    }

    /** Reads the keys of a data directory. */
    public static AccountKeys open(Path dataDirectory, MasterKey master, SecureRandom random, InstantSource clock)
            throws IOException {
        return open(dataDirectory, master, () -> {}, random, clock);
    }

    /**
     * Opens the keys of a cluster node. {@code replicator} replicates each new key before anything is encrypted with
     * it.
     */
    public static AccountKeys open(Path dataDirectory, MasterKey master, KeyReplicator replicator, SecureRandom random,
            InstantSource clock) throws IOException {
        AccountKeys keys = new AccountKeys(dataDirectory, master, replicator, random, clock);
        if (Files.exists(keys.folder.path())) {
            List<Path> files;
            try (Stream<Path> all = Files.list(keys.folder.path())) {
                // Read tombstones first, so that a destroyed key is never loaded.
                files = all
                        .sorted(Comparator.comparing(file -> !file.toString().endsWith(SecretFiles.TOMBSTONE_SUFFIX)))
                        .toList();
            }
            for (Path file : files) {
                try {
                    keys.read(file);
                } catch (IllegalArgumentException | IllegalStateException | DateTimeException e) {
                    keys.damaged.add(file);
                }
            }
        }
        return keys;
    }

    /** Reloads the key files after another node has changed them. */
    public synchronized void reload() {
        try {
            AccountKeys now = open(data, master, random, clock);
            boolean shredded = destroyed.addAll(now.destroyed);
            keys.keySet().retainAll(now.keys.keySet());
            if (shredded) {
                onShred.run();
            }
            keys.putAll(now.keys);
            recoveryKey.reloadFrom(now.recoveryKey);
            superseded = now.superseded;
            damaged.clear();
            damaged.addAll(now.damaged);
        } catch (IOException e) {
            LOG.warn("the encryption keys that another node has changed cannot be read: {}", e.toString());
        }
    }

    public RecoveryKeyStore recoveryKey() {
        return recoveryKey;
    }

    /** The key that seals these keys. */
    public MasterKey master() {
        return master;
    }

    /** Returns the corrupt key files, whose keys are unavailable until the files are restored. */
    public List<Path> damagedFiles() {
        return List.copyOf(damaged);
    }

    private void read(Path file) throws IOException {
        String name = String.valueOf(file.getFileName());
        String id = name.substring(0, Math.max(0, name.indexOf('.')));
        if (name.endsWith(SecretFiles.TOMBSTONE_SUFFIX)) {
            destroyed.add(id);
        } else if (name.endsWith(SecretFiles.KEY_SUFFIX) && destroyed.contains(id)) {
            Files.delete(file);
        } else if (name.endsWith(SecretFiles.KEY_SUFFIX)) {
            keys.put(id, StoredKey.read(folder, id, file));
        } else if (name.equals(SupersededKeys.FILE)) {
            superseded = SupersededKeys.read(file);
        } else if (name.equals(RecoveryKeyStore.FILE)) {
            recoveryKey.read(file);
        }
    }

    /** Whether objects are encrypted and only the master key opens the copies of their keys in targets. */
    public boolean dependsOnMasterKey() {
        return recoveryKey.current().isEmpty() && !keys.isEmpty() && keys.values().stream().allMatch(StoredKey::isSse);
    }

    public boolean hasCopiesInTargets() {
        return wrappingKey().isPresent();
    }

    /**
     * The pair that copies in targets are wrapped for; empty if there is nothing to copy, or the recovery file is lost.
     */
    public Optional<RecoveryKeyState> wrappingKey() {
        return dependsOnMasterKey() || keys.isEmpty() && !destroyed.isEmpty()
                ? Optional.of(recoveryKey.currentOrDerived())
                : recoveryKey.current();
    }

    /** The account's keys for server-side encryption. Nodes and sites that begin at the same time each create one. */
    public synchronized List<StoredKey> sseKeys(AccountName account) throws IOException {
        List<StoredKey> found = new ArrayList<>();
        for (StoredKey storedKey : List.copyOf(keys.values())) {
            if (storedKey.isSse() && storedKey.account().equals(account.value())) {
                found.add(rewrapIfNeeded(storedKey));
            }
        }
        return found;
    }

    /** Returns a key for server-side encryption that a majority of the nodes has, creating it if needed. */
    EncryptionKey replicatedSseKey(AccountName account) throws IOException {
        String owner = account.value() + StoredKey.SSE_OWNER_SUFFIX;
        StoredKey key;
        synchronized (this) {
            key = keys.values().stream().filter(storedKey -> encryptsFor(owner, storedKey)).findAny().orElse(null);
            if (key == null) {
                key = StoredKey.wrap(owner, EncryptionKey.create(random), recoveryKey.currentOrDerived().publicHalf(),
                        random);
                key.write(folder);
                keys.put(key.key().id(), key);
            }
        }
        // Replicate outside the lock, or two nodes that send each other a key would deadlock while reloading.
        replicator.run();
        return key.key();
    }

    /**
     * Delegates the creation of keys for targets to the root group's leader, because nodes that sent each other new
     * keys would deadlock.
     */
    public AccountKeys createKeysAtRootLeader(Peers peers) {
        rootKeyService = Optional.of(peers.register(KeyCalls.class, owner -> findOrCreate(owner).key().id()));
        return this;
    }

    /** Returns the key of an account or the namespace, creating it on first use. */
    public StoredKey keyFor(String owner) throws IOException {
        if (rootKeyService.isPresent() && keys.values().stream().noneMatch(storedKey -> encryptsFor(owner, storedKey))
                && rootKeyService.get().atRoot(node -> node.create(owner)).filter(id -> !keys.containsKey(id))
                        .isPresent()) {
            throw new IOException("a new encryption key has not reached this node yet");
        }
        return findOrCreate(owner);
    }

    private synchronized StoredKey findOrCreate(String owner) throws IOException {
        Optional<StoredKey> known = keys.values().stream().filter(storedKey -> encryptsFor(owner, storedKey))
                .min(Comparator.comparing(storedKey -> storedKey.key().id()));
        return known.isPresent()
                ? rewrapIfNeeded(known.get())
                : storeAndReplicate(owner, EncryptionKey.create(random), publicHalf(owner));
    }

    private boolean encryptsFor(String owner, StoredKey storedKey) {
        return storedKey.owner().equals(owner) && !isSuperseded(storedKey.key().id());
    }

    boolean isSuperseded(String id) {
        return superseded.contains(id);
    }

    /** Switches the accounts of a namespace to new encryption keys; see {@link SupersededKeys}. */
    public synchronized void supersede(NamespaceName namespace) throws IOException {
        List<String> ids = keys.values().stream()
                .filter(storedKey -> !storedKey.owner().equals(NAMESPACE_OWNER)
                        && namespace.contains(storedKey.account()))
                .map(storedKey -> storedKey.key().id()).toList();
        if (!ids.isEmpty()) {
            superseded = superseded.with(ids, folder.path());
            replicator.run();
        }
    }

    /** Undoes {@link #supersede} for one account. */
    public synchronized void reinstate(AccountName account) throws IOException {
        List<String> ids = keys.values().stream().filter(storedKey -> storedKey.account().equals(account.value()))
                .map(storedKey -> storedKey.key().id()).filter(this::isSuperseded).toList();
        if (!ids.isEmpty()) {
            superseded = superseded.without(ids, folder.path());
            replicator.run();
        }
    }

    /** Destroys those of a namespace's superseded keys that the former primary has destroyed. */
    public synchronized void completeShreds(NamespaceName namespace, Set<String> ids) throws IOException {
        for (String id : ids) {
            StoredKey known = keys.get(id);
            if (known != null && isSuperseded(id) && namespace.contains(known.account())) {
                destroy(id);
                LOG.warn("Destroyed a key of account {}, which was shredded at the former primary", known.account());
            }
        }
    }

    /** Returns all keys, wrapped with the current recovery key. */
    public synchronized List<StoredKey> listKeys() throws IOException {
        List<StoredKey> all = new ArrayList<>();
        for (StoredKey storedKey : List.copyOf(keys.values())) {
            all.add(rewrapIfNeeded(storedKey));
        }
        return all;
    }

    /**
     * Re-encrypts the key files after a master key rotation. Key backups in targets use the recovery key, and do not
     * change.
     */
    public synchronized void sealAgain() throws IOException {
        recoveryKey.sealAgain();
        for (StoredKey storedKey : List.copyOf(keys.values())) {
            // Without a recovery key, the former master key would still open the wrapped form in the file.
            (dependsOnMasterKey() ? rewrapIfNeeded(storedKey) : storedKey).write(folder);
        }
    }

    private StoredKey rewrapIfNeeded(StoredKey storedKey) throws IOException {
        RecoveryPublicKey current = publicHalf(storedKey.owner());
        return storedKey.recovery().equals(current)
                ? storedKey
                : storeAndReplicate(storedKey.owner(), storedKey.key(),
                        current);
    }

    private RecoveryPublicKey publicHalf(String owner) throws IOException {
        if (owner.endsWith(StoredKey.SSE_OWNER_SUFFIX)) {
            return recoveryKey.currentOrDerived().publicHalf();
        }
        return recoveryKey.current().orElseThrow(() -> new IOException(
                "this node has no recovery key, so nothing is encrypted; restore the folder " + folder.path()
                        + " if it was lost, or create a key: spillway key recovery rotate"))
                .publicHalf();
    }

    private StoredKey storeAndReplicate(String owner, EncryptionKey key, RecoveryPublicKey current) throws IOException {
        StoredKey storedKey = StoredKey.wrap(owner, key, current, random);
        storedKey.write(folder);
        replicator.run();
        keys.put(key.id(), storedKey);
        return storedKey;
    }

    /** Whether a key is neither here nor known to be destroyed. */
    public boolean isUnknown(String id) {
        return !keys.containsKey(id) && !destroyed.contains(id) && !destroyedElsewhere.contains(id);
    }

    /**
     * Returns the IDs of destroyed keys, including those that only the other site had, whose copies may be in a target
     * that it has owned.
     */
    public Set<String> destroyedAtEitherSite() {
        return Stream.concat(destroyed.stream(), destroyedElsewhere.stream().filter(id -> !keys.containsKey(id)))
                .collect(Collectors.toSet());
    }

    public Optional<EncryptionKey> find(String id) {
        return Optional.ofNullable(keys.get(id)).map(StoredKey::key);
    }

    /**
     * Destroys an account's key here. Its copies in targets are named by {@link #destroyedIds}.
     *
     * @return false if it has none
     */
    public synchronized boolean destroy(AccountName account) throws IOException {
        boolean any = false;
        for (StoredKey storedKey : List.copyOf(keys.values())) {
            if (storedKey.account().equals(account.value())) {
                destroy(storedKey.key().id());
                any = true;
            }
        }
        return any;
    }

    /** Returns the accounts that have a key for server-side encryption. */
    public Set<AccountName> sseAccounts() {
        return keys.values().stream().filter(StoredKey::isSse).map(key -> new AccountName(key.account()))
                .collect(Collectors.toSet());
    }

    public boolean holdsKeyOf(AccountName account) {
        return keys.values().stream().anyMatch(key -> key.account().equals(account.value()));
    }

    /** Returns the IDs of the destroyed keys whose tombstones name this account. Those of a restore name none. */
    public synchronized Set<String> destroyedIdsOf(AccountName account) throws IOException {
        Set<String> ids = new HashSet<>();
        for (String id : destroyed) {
            Path tombstone = folder.resolve(id + SecretFiles.TOMBSTONE_SUFFIX);
            if (Files.exists(tombstone) && SmallFile.readString(tombstone).equals(account.value())) {
                ids.add(id);
            }
        }
        return ids;
    }

    /** Sets what runs on this node when a key was destroyed, by any node or the other site. */
    public void onShred(Runnable action) {
        onShred = action;
    }

    private void destroy(String id) throws IOException {
        StoredKey key = keys.get(id);
        if (key != null) {
            // Once the tombstone is written, no restart loads the key, even after a crash.
            PrivateFile.write(folder.resolve(id + SecretFiles.TOMBSTONE_SUFFIX), key.account());
            destroyed.add(id);
            keys.remove(id);
            onShred.run();
            PrivateFile.write(folder.resolve(id + SecretFiles.KEY_SUFFIX), "");
            Files.delete(folder.resolve(id + SecretFiles.KEY_SUFFIX));
            replicator.run();
        }
    }

    /** Returns whether a remote object's encryption key was destroyed. A pack's name contains the ID of its key. */
    public boolean isShredded(String remoteKey) {
        return !destroyed.isEmpty() && Arrays.stream(remoteKey.split("/", -1)).anyMatch(destroyed::contains);
    }

    /** Returns the IDs of all destroyed keys, since a target that was offline may still hold a backup of one. */
    public Set<String> destroyedIds() {
        return Set.copyOf(destroyed);
    }

    /** Returns all keys as they are stored, without wrapping any again. */
    List<StoredKey> storedKeys() {
        return List.copyOf(keys.values());
    }

    /** Stores a key of the other site, unless it is here already or was destroyed here. */
    synchronized void addSiteKey(String owner, EncryptionKey key) throws IOException {
        if (!keys.containsKey(key.id()) && !destroyed.contains(key.id())) {
            StoredKey _ = storeAndReplicate(owner, key, publicHalf(owner));
        }
    }

    /** Destroys a key that the other site has destroyed, if its account is one of these. */
    synchronized void followShred(String id, Predicate<AccountName> accounts) throws IOException {
        StoredKey known = keys.get(id);
        if (known == null) {
            destroyedElsewhere.add(id);
        } else if (!known.owner().equals(NAMESPACE_OWNER) && accounts.test(new AccountName(known.account()))) {
            destroy(id);
        }
    }

    /** Imports the keys that a recovery key has unwrapped, and marks that recovery key as confirmed. */
    public synchronized void importRecoveredKeys(RecoveryKey key, Collection<String> shredded,
            Map<EncryptionKey, String> owners, Optional<Instant> confirmed) throws IOException {
        RecoveryPublicKey current = key.publicHalf();
        folder.create();
        if (RecoveryKey.derivedFrom(master).stream().noneMatch(derived -> derived.publicHalf().equals(current))) {
            recoveryKey.save(key, confirmed);
        }
        for (String id : shredded) {
            PrivateFile.write(folder.resolve(id + SecretFiles.TOMBSTONE_SUFFIX), "");
            destroyed.add(id);
        }
        for (Map.Entry<EncryptionKey, String> each : owners.entrySet()) {
            storeAndReplicate(each.getValue(), each.getKey(), current);
        }
    }
}
