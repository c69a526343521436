package io.spillway.cluster.account;

import java.time.Instant;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;

import io.spillway.cluster.api.account.AccessKeyRegister;
import io.spillway.cluster.api.account.AccessKeys.AccessKey;
import io.spillway.cluster.api.account.Secret;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.state.SecretStore;
import io.spillway.cluster.api.state.StateKind;
import io.spillway.cluster.directory.Directory;
import io.spillway.cluster.directory.NamespaceCommand;
import io.spillway.cluster.directory.NamespaceCommand.AddAccessKey;
import io.spillway.cluster.directory.NamespaceCommand.EndAccessKey;
import io.spillway.cluster.directory.NamespaceCommand.RemoveAccessKey;
import io.spillway.cluster.directory.NamespaceCommand.RemoveAccount;
import io.spillway.cluster.directory.NamespaceCommand.SealAccessKeys;
import io.spillway.cluster.directory.Outcome;
import io.spillway.cluster.directory.RegistryCache;
import io.spillway.cluster.directory.SealedSecret;
import io.spillway.cluster.directory.SharedState;
import io.spillway.cluster.directory.namespace.NamespaceFile.SealedKey;
import io.spillway.keys.MasterKey;
import org.jspecify.annotations.Nullable;

/** Stores access keys encrypted in the directory, and caches them decrypted because every request needs one. */
public final class SealedAccessKeys implements AccessKeyRegister, SecretStore {
    /** Each key takes about half a KB of memory. */
    private static final int MAX_KEYS = 10_000;
    /** A sealed key takes about 100 bytes, and a log entry of the small profile holds 256 KiB. */
    private static final int RESEAL_BATCH_SIZE = 1000;

    private final Directory directory;
    private final MasterKey master;
    private final InstantSource clock;
    private final String rootKeyId;
    private final DeletedRootKeys deleted;
    /** The decrypted keys, at most {@link #MAX_KEYS}. */
    private final RegistryCache<DecryptedKey> keys;
    /** Gives the site that manages a namespace's keys, if it is not this one. */
    private volatile Function<NamespaceName, Optional<String>> primarySite = _ -> Optional.empty();

    private record DecryptedKey(AccessKey key, KeyEntry entry, Optional<Instant> end) {
        DecryptedKey(AccessKey key, KeyEntry entry) {
            this(key, entry, entry.validUntil());
        }

        DecryptedKey stopped(Optional<Instant> at) {
            return new DecryptedKey(key,
                    new KeyEntry(key.id(), key.account(), key.rights(), entry.created(), entry.expires(), at));
        }
    }

    private <D extends Directory & SharedState> SealedAccessKeys(D directory, Supplier<List<SealedKey>> stored,
            MasterKey master,
            InstantSource clock, String rootKeyId) {
        this.directory = directory;
        this.keys = new RegistryCache<>(directory, () -> open(stored.get(), master));
        this.rootKeyId = rootKeyId;
        this.deleted = new DeletedRootKeys(directory);
        this.master = master;
        this.clock = clock;
    }

    /**
     * Loads the stored keys.
     *
     * @param rootKeyId the root key's ID; that key cannot be disabled or removed, which prevents a lockout
     */
    public static <D extends Directory & SharedState> SealedAccessKeys open(D directory,
            Supplier<List<SealedKey>> stored, MasterKey master,
            InstantSource clock, String rootKeyId) {
        return new SealedAccessKeys(directory, stored, master, clock, rootKeyId);
    }

    private static Map<String, DecryptedKey> open(List<SealedKey> stored, MasterKey master) {
        return stored.stream()
                .collect(Collectors.toMap(SealedKey::id, key -> new DecryptedKey(open(key, master), key.entry())));
    }

    /**
     * Makes sure that the keys can be opened.
     *
     * @throws IllegalStateException naming one that was sealed with another master key
     */
    public static void requireDecryptable(List<SealedKey> stored, MasterKey master) {
        stored.forEach(key -> open(key, master));
    }

    private static AccessKey open(SealedKey key, MasterKey master) {
        return new AccessKey(key.id(), master.open(key.secret(), associatedData(key.id())), key.entry().account(),
                key.entry().rights());
    }

    @Override
    public Set<StateKind> sealedKinds() {
        return Set.of(StateKind.ACCESS_KEYS);
    }

    @Override
    public synchronized void reseal() {
        Map<String, SealedSecret> batch = new HashMap<>();
        for (DecryptedKey each : List.copyOf(keys.entries().values())) {
            batch.put(each.key.id(), master.seal(each.key.secret(), associatedData(each.key.id())));
            if (batch.size() == RESEAL_BATCH_SIZE) {
                sealAgain(batch);
                batch.clear();
            }
        }
        sealAgain(batch);
    }

    private void sealAgain(Map<String, SealedSecret> secrets) {
        Outcome.Applied _ = directory.propose(new SealAccessKeys(secrets)).appliedTo("the access keys", "re-encrypted");
    }

    private static String associatedData(String id) {
        return "access key " + id;
    }

    @Override
    public Optional<AccessKey> find(String id) {
        DecryptedKey known = keys.entries().get(id);
        if (known == null) {
            known = findAfterCatchUp(id);
        }
        return known == null || (known.end.isPresent() && !clock.instant().isBefore(known.end.get()))
                ? Optional.empty()
                : Optional.of(known.key);
    }

    /** Whether a key that {@link #find} does not return was disabled or deleted, rather than never registered. */
    public boolean wasWithdrawn(AccessKey key) throws ObjectStoreException.Unavailable {
        directory.awaitCurrent();
        return keys.entries().containsKey(key.id()) || deleted.find(key).isPresent();
    }

    /** When a key stops working; empty for never. One that was deleted has stopped. */
    public Optional<Instant> end(String id) {
        DecryptedKey known = keys.entries().get(id);
        return known == null ? Optional.of(Instant.EPOCH) : known.end;
    }

    /** Retries a lookup after catching up with the log, so that a new key works on every node at once. */
    private @Nullable DecryptedKey findAfterCatchUp(String id) {
        try {
            directory.awaitCurrent();
            return keys.entries().get(id);
        } catch (ObjectStoreException.Unavailable _) {
            return null;
        }
    }

    @Override
    public synchronized void add(AccessKey key, Optional<Instant> expires) {
        requirePrimarySite(key.account());
        add(key, expires, Optional.empty(), Optional.empty());
    }

    @Override
    public synchronized void replace(String id, AccessKey successor, Instant end) {
        requirePrimarySite(successor.account());
        DecryptedKey old = requireUnexpired(id);
        // Rotation never extends the life of the old key.
        Optional<Instant> sooner = old.entry.stopped().filter(end::isAfter).or(() -> Optional.of(end));
        add(successor, old.entry.expires(), Optional.of(id), sooner);
        keys.entries().put(id, old.stopped(sooner));
    }

    private void add(AccessKey key, Optional<Instant> expires, Optional<String> successorOf,
            Optional<Instant> itsEnd) {
        if (keys.entries().size() >= MAX_KEYS) {
            throw new IllegalArgumentException("there are " + MAX_KEYS + " access keys already; delete some");
        }
        propose(key.id(), new AddAccessKey(key.id(), key.account(), master.seal(key.secret(), associatedData(key.id())),
                key.rights(), expires, successorOf, itsEnd));
        keys.entries().put(key.id(), new DecryptedKey(key,
                new KeyEntry(key.id(), key.account(), key.rights(), clock.instant(), expires, Optional.empty())));
    }

    @Override
    public synchronized void disableAt(String id, Optional<Instant> end) {
        requirePrimarySite(requireModifiable(id).key.account());
        DecryptedKey old = end.isPresent() ? requireModifiable(id) : requireUnexpired(id);
        propose(id, new EndAccessKey(id, end));
        keys.entries().put(id, old.stopped(end));
    }

    @Override
    public synchronized void remove(String id) {
        AccessKey key = requireModifiable(id).key;
        requirePrimarySite(key.account());
        deleted.mark(key, DeletedRootKeys.Cause.OPERATOR);
        removeHere(id);
    }

    private void removeHere(String id) {
        DecryptedKey _ = requireModifiable(id);
        propose(id, new RemoveAccessKey(id));
        keys.entries().remove(id);
    }

    @Override
    public synchronized int removeAccount(AccountName account) {
        requirePrimarySite(account);
        List<String> its = keys.entries().values().stream().map(DecryptedKey::key).filter(key -> key.account()
                .equals(account))
                .map(AccessKey::id).toList();
        if (its.contains(rootKeyId)) {
            throw new IllegalArgumentException("account " + account
                    + " has the root access key, which the file credentials in the data directory names; it stays");
        }
        Outcome.Applied _ = directory.propose(new RemoveAccount(account)).appliedTo("account " + account, "removed");
        its.forEach(keys.entries()::remove);
        return its.size();
    }

    /** Rejects local key changes while another site is primary, since keys are replicated from there. */
    public void setPrimarySiteLookup(Function<NamespaceName, Optional<String>> site) {
        primarySite = site;
    }

    private void requirePrimarySite(AccountName account) {
        primarySite.apply(account.namespace()).ifPresent(site -> {
            throw new IllegalArgumentException("access keys are managed at site " + site + "; change them there");
        });
    }

    /** Returns an existing key other than the root key, or throws. */
    private DecryptedKey requireModifiable(String id) {
        if (id.equals(rootKeyId)) {
            throw new IllegalArgumentException("access key " + id
                    + " is the root key, named in the file credentials in the data directory, and is protected to"
                    + " prevent a lockout. To replace it, remove that file and restart, which creates a new root key;"
                    + " then delete this one");
        }
        DecryptedKey known = keys.entries().get(id);
        if (known == null) {
            throw new IllegalArgumentException("there is no access key " + id);
        }
        return known;
    }

    private DecryptedKey requireUnexpired(String id) {
        DecryptedKey known = requireModifiable(id);
        known.entry.expires().filter(expires -> !clock.instant().isBefore(expires)).ifPresent(expires -> {
            throw new IllegalArgumentException("access key " + id + " expired at " + expires
                    + " and cannot be used again; make another with \"spillway key create\"");
        });
        return known;
    }

    /** A key with its secret, for the other site of a pair. */
    public record SharedKey(KeyEntry entry, String secret) {
        @Override
        public String toString() {
            return "access key " + entry.id();
        }
    }

    /** Returns the ID of a key in the namespace other than the root key, if there is one. */
    public synchronized Optional<String> findNonRootKey(NamespaceName namespace) {
        return list().stream().filter(key -> namespace.contains(key.account())).map(KeyEntry::id)
                .filter(id -> !id.equals(rootKeyId)).min(Comparator.naturalOrder());
    }

    /** All keys of these accounts, with their secrets. */
    public synchronized List<SharedKey> exportKeys(Predicate<AccountName> accounts) {
        return keys.entries().values().stream().filter(key -> accounts.test(key.key.account()))
                .map(key -> new SharedKey(key.entry, key.key.secret().reveal()))
                .sorted(Comparator.comparing(key -> key.entry().id())).toList();
    }

    /** Returns this site's root key, unless it was deleted. */
    public Optional<AccessKey> findRoot() {
        return findStored(rootKeyId);
    }

    /** Returns the operations that replace root keys. */
    public RootKeys roots() {
        return new RootKeys(this, deleted, directory);
    }

    /** Returns a key even if it is disabled or has expired. */
    Optional<AccessKey> findStored(String id) {
        return Optional.ofNullable(keys.entries().get(id)).map(DecryptedKey::key);
    }

    /** Adds a root key, also at a secondary site. */
    synchronized void addRoot(AccessKey root) {
        add(root, Optional.empty(), Optional.empty(), Optional.empty());
    }

    /** Deletes a key although it may be the root key, and also at a secondary site. */
    synchronized void removeRoot(AccessKey root, DeletedRootKeys.Cause cause) {
        deleted.mark(root, cause);
        propose(root.id(), new RemoveAccessKey(root.id()));
        keys.entries().remove(root.id());
    }

    public boolean isRoot(String id) {
        return id.equals(rootKeyId);
    }

    /** Stores or removes a key as the other site has. This site's root key stays as it is. */
    public synchronized void applyReplicatedKey(AccountName account, String id, Optional<SharedKey> theirs) {
        if (isRoot(id)) {
            return;
        }
        DecryptedKey known = keys.entries().get(id);
        if (known != null && !account.namespace().contains(known.key.account())) {
            throw new IllegalArgumentException("another namespace has an access key " + id);
        }
        if (known != null && theirs.filter(same -> same.entry().rights().equals(known.entry.rights())
                && same.entry().expires().equals(known.entry.expires())
                && same.secret().equals(known.key.secret().reveal())).isEmpty()) {
            deleted.mark(known.key, DeletedRootKeys.Cause.PEER);
            removeHere(id);
        }
        theirs.ifPresent(key -> {
            KeyEntry entry = key.entry();
            if (!keys.entries().containsKey(id)) {
                var added = new AccessKey(id, new Secret(key.secret()), account, entry.rights());
                if (deleted.find(added).filter(cause -> cause != DeletedRootKeys.Cause.PEER).isPresent()) {
                    // The peer missed the deletion, or has the key as its own root key.
                    return;
                }
                add(added, entry.expires(), Optional.empty(), Optional.empty());
            }
            DecryptedKey now = requireModifiable(id);
            if (!now.entry.stopped().equals(entry.stopped())) {
                propose(id, new EndAccessKey(id, entry.stopped()));
                keys.entries().put(id, now.stopped(entry.stopped()));
            }
        });
    }

    private void propose(String id, NamespaceCommand command) {
        Outcome.Applied _ = directory.propose(command).appliedTo("access key " + id, "changed");
    }

    @Override
    public List<KeyEntry> list() {
        return keys.entries().values().stream().map(DecryptedKey::entry)
                .sorted(Comparator.comparing(KeyEntry::account).thenComparing(KeyEntry::id)).toList();
    }
}
