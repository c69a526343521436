package io.spillway.keys;

import java.io.IOException;
import java.io.StringReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.SecureRandom;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.spillway.cluster.api.account.Secret;
import io.spillway.cluster.api.encryption.EncryptionKey;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.cluster.api.schedule.Peers;
import io.spillway.cluster.api.text.SmallFile;
import io.spillway.cluster.datadirectory.PrivateFile;
import io.spillway.cluster.datadirectory.SecretFiles;
import io.spillway.cluster.directory.SealedSecret;
import io.spillway.keys.RecoveryKey.RecoveryPublicKey;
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
    private static final String RECOVERY = "recovery";
    private static final String RETIRED = "retired";
    /** The owner suffix of server-side encryption keys. Keys without it encrypt data in targets. */
    static final String SSE_OWNER_SUFFIX = "/sse";

    private final Path data;
    private final Path folder;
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
    private volatile Optional<RecoveryKeyState> recovery;
    /** The public keys of earlier recovery keys, one per rotation. */
    private volatile List<String> retired = List.of();
    /** The namespace whose other site the recovery key came from; empty if it was made here. */
    private volatile String adoptedIn = "";
    private volatile SupersededKeys superseded = SupersededKeys.NONE;
    private volatile SavedCopy savedCopy = SavedCopy.NONE;
    private final KeyReplicator replicator;
    private volatile Optional<Peers.Service<KeyCalls>> rootKeyService = Optional.empty();

    interface KeyCalls {
        /** Returns the key's ID, once a majority of the nodes has the key. */
        String create(String owner) throws IOException;
    }

    /** Replicates this node's key files to the other nodes. */
    @FunctionalInterface
    public interface KeyReplicator {
        /** @throws IOException if the files did not reach a majority */
        void run() throws IOException;
    }

    /**
     * An account key and its wrapped form for targets.
     *
     * @param recovery the public recovery key that wraps it
     */
    public record StoredKey(String owner, EncryptionKey key, RecoveryPublicKey recovery, String wrapped) {
        boolean isSse() {
            return owner.endsWith(SSE_OWNER_SUFFIX);
        }

        public String account() {
            return isSse() ? owner.substring(0, owner.length() - SSE_OWNER_SUFFIX.length()) : owner;
        }
    }

    /**
     * The stored part of the recovery key; the operator keeps the private key.
     *
     * @param signing the secret that signs key backups
     * @param confirmed when the operator proved possession of the private key
     */
    public record RecoveryKeyState(RecoveryPublicKey publicHalf, Secret signing, Instant made,
            Optional<Instant> confirmed) {}

    /** Where the file is to which a client wrote the current recovery key when it was made. */
    public enum SavedCopy {
        NONE, WITH_NODE, APART
    }

    private AccountKeys(Path data, MasterKey master, KeyReplicator replicator, SecureRandom random,
            InstantSource clock) {
        this.replicator = replicator;
        this.data = data;
        this.folder = data.resolve(SecretFiles.ACCOUNT_KEYS);
        this.master = master;
        this.random = random;
        this.clock = clock;
        this.recovery = Optional.empty();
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
        if (Files.exists(keys.folder)) {
            List<Path> files;
            try (Stream<Path> all = Files.list(keys.folder)) {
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
            recovery = now.recovery;
            retired = now.retired;
            superseded = now.superseded;
            adoptedIn = now.adoptedIn;
            savedCopy = now.savedCopy;
            damaged.clear();
            damaged.addAll(now.damaged);
        } catch (IOException e) {
            LOG.warn("the encryption keys that another node has changed cannot be read: {}", e.toString());
        }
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
            Properties lines = readProperties(file);
            String owner = lines.getProperty("owner", "");
            RecoveryPublicKey wrappedFor = new RecoveryPublicKey(lines.getProperty("recovery", ""));
            String wrapped = lines.getProperty("wrapped", "");
            Secret secret = decrypt(lines.getProperty("sealed", ""), associatedData(id, owner, wrappedFor, wrapped));
            keys.put(id, new StoredKey(owner, new EncryptionKey(id, HexFormat.of().parseHex(secret.reveal())),
                    wrappedFor,
                    wrapped));
        } else if (name.equals(SupersededKeys.FILE)) {
            superseded = SupersededKeys.read(file);
        } else if (name.equals(RECOVERY)) {
            Properties lines = readProperties(file);
            RecoveryPublicKey half = new RecoveryPublicKey(lines.getProperty("public", ""));
            retired = words(lines.getProperty(RETIRED, ""));
            adoptedIn = lines.getProperty("adopted", "");
            savedCopy = SavedCopy.valueOf(lines.getProperty("saved", SavedCopy.NONE.name()));
            recovery = Optional.of(new RecoveryKeyState(half, decrypt(lines.getProperty("signing", ""), RECOVERY + " "
                    + half),
                    Instant.parse(lines.getProperty("made", "")),
                    Optional.ofNullable(lines.getProperty("confirmed")).map(Instant::parse)));
        }
    }

    private static List<String> words(String line) {
        return Stream.of(line.split(" ", -1)).filter(word -> !word.isEmpty()).toList();
    }

    private static Properties readProperties(Path file) throws IOException {
        Properties lines = new Properties();
        lines.load(new StringReader(SmallFile.readString(file)));
        return lines;
    }

    private Secret decrypt(String sealed, String purpose) {
        return master.open(new SealedSecret(HexFormat.of().parseHex(sealed)), purpose);
    }

    private String encrypt(Secret secret, String purpose) {
        return HexFormat.of().formatHex(master.seal(secret, purpose).bytes());
    }

    /** Builds associated data from every field of the file, so that any corruption is detected. */
    private static String associatedData(String id, String owner, RecoveryPublicKey wrappedFor, String wrapped) {
        return String.join(" ", "encryption key", id, "of", owner, "for", wrappedFor.hex(), "as", wrapped);
    }

    /** Returns the public recovery key and its confirmation; empty until the first encrypted target is added. */
    public Optional<RecoveryKeyState> recovery() {
        return recovery;
    }

    public SavedCopy savedCopy() {
        return savedCopy;
    }

    /** Returns whether an operator has shown a copy of the current recovery key. */
    public boolean isRecoveryKeyChecked() {
        return recovery.flatMap(RecoveryKeyState::confirmed).isPresent();
    }

    /** Whether a copy in a target is wrapped for a recovery key that the current one has replaced. */
    public boolean isForRetiredKey(String copy) {
        return retired.stream().anyMatch(half -> half.startsWith(copy.substring(copy.lastIndexOf('-') + 1)));
    }

    /** Whether objects are encrypted and only the master key opens the copies of their keys in targets. */
    public boolean dependsOnMasterKey() {
        return recovery.isEmpty() && !keys.isEmpty() && keys.values().stream().allMatch(StoredKey::isSse);
    }

    public boolean hasCopiesInTargets() {
        return wrappingKey().isPresent();
    }

    /**
     * The pair that copies in targets are wrapped for; empty if there is nothing to copy, or the recovery file is lost.
     */
    public Optional<RecoveryKeyState> wrappingKey() {
        return dependsOnMasterKey() || keys.isEmpty() && !destroyed.isEmpty()
                ? Optional.of(recoveryOrDerived())
                : recovery;
    }

    /** The derived pair is never stored or confirmed, so it cannot displace a real recovery key or its copies. */
    private RecoveryKeyState recoveryOrDerived() {
        return recovery.orElseGet(() -> {
            RecoveryKey derived = RecoveryKey.derivedFrom(master).getFirst();
            return new RecoveryKeyState(derived.publicHalf(),
                    new Secret(HexFormat.of().formatHex(derived.signingSecret())),
                    Instant.EPOCH, Optional.empty());
        });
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
        String owner = account.value() + SSE_OWNER_SUFFIX;
        StoredKey key;
        synchronized (this) {
            key = keys.values().stream().filter(storedKey -> encryptsFor(owner, storedKey)).findAny().orElse(null);
            if (key == null) {
                key = wrap(owner, EncryptionKey.create(random), recoveryOrDerived().publicHalf());
                store(key);
                keys.put(key.key().id(), key);
            }
        }
        // Replicate outside the lock, or two nodes that send each other a key would deadlock while reloading.
        replicator.run();
        return key.key();
    }

    /** Creates the recovery key if there is none. The returned private key is stored nowhere. */
    public synchronized Optional<RecoveryKey> createRecoveryKeyIfAbsent() throws IOException {
        return recovery.isPresent() ? Optional.empty() : Optional.of(rotateRecoveryKey());
    }

    /** Rotates the recovery key. The previous one keeps working until the new one is confirmed. */
    public synchronized RecoveryKey rotateRecoveryKey() throws IOException {
        RecoveryKey fresh = RecoveryKey.create(random);
        saveRecoveryKey(fresh, Optional.empty());
        return fresh;
    }

    /**
     * Confirms the recovery key if the given public key matches, which ends reminders and allows the previous key to be
     * retired.
     */
    public synchronized boolean confirmRecoveryKey(RecoveryPublicKey given) throws IOException {
        Optional<RecoveryKeyState> right = recovery.filter(pair -> pair.publicHalf().equals(given));
        if (right.isPresent()) {
            saveRecoveryKey(new RecoveryKeyState(given, right.get().signing(), right.get().made(),
                    Optional.of(clock.instant())));
        }
        return right.isPresent();
    }

    /** Records that the recovery key was written to a file. Returns false if the given key is not the current one. */
    public synchronized boolean recordSavedCopy(RecoveryPublicKey given, SavedCopy place) throws IOException {
        Optional<RecoveryKeyState> right = recovery.filter(pair -> pair.publicHalf().equals(given));
        if (right.isPresent()) {
            saveRecoveryKey(right.get(), adoptedIn, place);
        }
        return right.isPresent();
    }

    /** Returns whether {@link #supplyRecoveryKey} would take this key. A key that a rotation has replaced never returns. */
    public boolean acceptsRecoveryKey(RecoveryKey given) {
        return !retired.contains(given.publicHalf().hex()) && recovery
                .filter(pair -> pair.confirmed().isPresent() && !pair.publicHalf().equals(given.publicHalf()))
                .isEmpty();
    }

    /**
     * Makes an operator's own key the confirmed recovery key. It replaces a key that nobody has confirmed.
     *
     * @return false if another key is confirmed already, or has replaced this one
     */
    public synchronized boolean supplyRecoveryKey(RecoveryKey given) throws IOException {
        boolean accepted = acceptsRecoveryKey(given);
        if (accepted && !confirmRecoveryKey(given.publicHalf())) {
            saveRecoveryKey(given, Optional.of(clock.instant()));
        }
        return accepted;
    }

    private void saveRecoveryKey(RecoveryKey key, Optional<Instant> confirmed) throws IOException {
        saveRecoveryKey(new RecoveryKeyState(key.publicHalf(),
                new Secret(HexFormat.of().formatHex(key.signingSecret())), clock.instant(),
                confirmed), "");
    }

    private void saveRecoveryKey(RecoveryKeyState pair) throws IOException {
        saveRecoveryKey(pair, adoptedIn);
    }

    private void saveRecoveryKey(RecoveryKeyState pair, String adopted) throws IOException {
        boolean same = recovery.filter(former -> former.publicHalf().equals(pair.publicHalf())).isPresent();
        saveRecoveryKey(pair, adopted, same ? savedCopy : SavedCopy.NONE);
    }

    private void saveRecoveryKey(RecoveryKeyState pair, String adopted, SavedCopy saved) throws IOException {
        List<String> replaced = Stream
                .concat(retired.stream(), recovery.stream().map(former -> former.publicHalf().hex()))
                .filter(half -> !half.equals(pair.publicHalf().hex())).toList();
        makeFolder();
        PrivateFile.write(folder.resolve(RECOVERY),
                """
                        # The public half of the recovery key: it wraps keys and opens none.
                        public=%s
                        signing=%s
                        made=%s
                        retired=%s
                        adopted=%s
                        %s""".formatted(pair.publicHalf(),
                        encrypt(pair.signing(), RECOVERY + " " + pair.publicHalf()),
                        pair.made(), String.join(" ", replaced), adopted,
                        pair.confirmed().map(at -> "confirmed=" + at + "\n")
                                .orElse(saved == SavedCopy.NONE ? "" : "saved=" + saved.name() + "\n")));
        replicator.run();
        recovery = Optional.of(pair);
        retired = replaced;
        adoptedIn = adopted;
        savedCopy = saved;
    }

    private void makeFolder() throws IOException {
        Files.createDirectories(folder,
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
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
            superseded = superseded.with(ids, folder);
            replicator.run();
        }
    }

    /** Undoes {@link #supersede} for one account. */
    public synchronized void reinstate(AccountName account) throws IOException {
        List<String> ids = keys.values().stream().filter(storedKey -> storedKey.account().equals(account.value()))
                .map(storedKey -> storedKey.key().id()).filter(this::isSuperseded).toList();
        if (!ids.isEmpty()) {
            superseded = superseded.without(ids, folder);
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
        if (recovery.isPresent()) {
            saveRecoveryKey(recovery.get());
        }
        for (StoredKey storedKey : List.copyOf(keys.values())) {
            // Without a recovery key, the former master key would still open the wrapped form in the file.
            store(dependsOnMasterKey() ? rewrapIfNeeded(storedKey) : storedKey);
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
        if (owner.endsWith(SSE_OWNER_SUFFIX)) {
            return recoveryOrDerived().publicHalf();
        }
        return recovery.orElseThrow(() -> new IOException(
                "this node has no recovery key, so nothing is encrypted; restore the folder " + folder
                        + " if it was lost, or create a key: spillway key recovery rotate"))
                .publicHalf();
    }

    private StoredKey wrap(String owner, EncryptionKey key, RecoveryPublicKey current) {
        String secret = HexFormat.of().formatHex(key.secret());
        String wrapped = HexFormat.of().formatHex(
                current.wrap((owner + "\n" + secret).getBytes(StandardCharsets.US_ASCII), key.id(), random));
        return new StoredKey(owner, key, current, wrapped);
    }

    private StoredKey storeAndReplicate(String owner, EncryptionKey key, RecoveryPublicKey current) throws IOException {
        StoredKey storedKey = wrap(owner, key, current);
        store(storedKey);
        replicator.run();
        keys.put(key.id(), storedKey);
        return storedKey;
    }

    private void store(StoredKey storedKey) throws IOException {
        String id = storedKey.key().id();
        String purpose = associatedData(id, storedKey.owner(), storedKey.recovery(), storedKey.wrapped());
        makeFolder();
        PrivateFile.write(folder.resolve(id + SecretFiles.KEY_SUFFIX),
                """
                        # An encryption key, sealed with the master key. Never copy this file: "spillway account \
                        shred" destroys it.
                        owner=%s
                        sealed=%s
                        recovery=%s
                        wrapped=%s
                        """
                        .formatted(storedKey.owner(),
                                encrypt(new Secret(HexFormat.of().formatHex(storedKey.key().secret())), purpose),
                                storedKey.recovery(), storedKey.wrapped()));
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

    /** Returns the public keys of earlier recovery keys. */
    List<String> retiredRecoveryKeys() {
        return retired;
    }

    /** Returns whether the recovery key came from the other site of this namespace. */
    boolean isRecoveryKeyFrom(NamespaceName namespace) {
        return namespace.value().equals(adoptedIn);
    }

    /** Makes the recovery key of a namespace's other site this site's too. */
    synchronized void adoptRecoveryKey(RecoveryKeyState pair, NamespaceName namespace) throws IOException {
        boolean same = recovery.filter(own -> own.publicHalf().equals(pair.publicHalf())).isPresent();
        saveRecoveryKey(pair, same ? adoptedIn : namespace.value());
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
        makeFolder();
        if (RecoveryKey.derivedFrom(master).stream().noneMatch(derived -> derived.publicHalf().equals(current))) {
            saveRecoveryKey(key, confirmed);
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
