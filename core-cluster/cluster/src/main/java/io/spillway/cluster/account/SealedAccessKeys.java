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
import io.spillway.cluster.directory.Remembered;
import io.spillway.cluster.directory.SealedSecret;
import io.spillway.cluster.directory.namespace.NamespaceFile.SealedKey;
import io.spillway.keys.MasterKey;
import org.jspecify.annotations.Nullable;

/** Stores access keys encrypted in the directory, and caches them decrypted because every request needs one. */
public final class SealedAccessKeys implements AccessKeyRegister, SecretStore {
    /** Each key takes about half a KB of memory. */
    private static final int MOST = 10_000;
    /** A sealed key takes about 100 bytes, and a log entry of the small profile holds 256 KiB. */
    private static final int SEALED_AT_ONCE = 1000;

    private final Directory directory;
    private final MasterKey master;
    private final InstantSource clock;
    private final String first;
    /** The decrypted keys, at most {@link #MOST}. */
    private final Remembered<OpenKey> keys;
    /** Gives the site that manages a namespace's keys, if it is not this one. */
    private volatile Function<NamespaceName, Optional<String>> owner = _ -> Optional.empty();

    private record OpenKey(AccessKey key, KeyEntry entry, Optional<Instant> end) {
        OpenKey(AccessKey key, KeyEntry entry) {
            this(key, entry, entry.end());
        }

        OpenKey stopped(Optional<Instant> at) {
            return new OpenKey(key,
                    new KeyEntry(key.id(), key.account(), key.rights(), entry.created(), entry.expires(), at));
        }
    }

    private SealedAccessKeys(Directory directory, Supplier<List<SealedKey>> stored, MasterKey master,
            InstantSource clock, String first) {
        this.directory = directory;
        this.keys = new Remembered<>(directory, () -> open(stored.get(), master));
        this.first = first;
        this.master = master;
        this.clock = clock;
    }

    /**
     * Loads the stored keys.
     *
     * @param first the root key's ID; that key cannot be disabled or removed, which prevents a lockout
     */
    public static SealedAccessKeys open(Directory directory, Supplier<List<SealedKey>> stored, MasterKey master,
            InstantSource clock, String first) {
        return new SealedAccessKeys(directory, stored, master, clock, first);
    }

    private static Map<String, OpenKey> open(List<SealedKey> stored, MasterKey master) {
        return stored.stream()
                .collect(Collectors.toMap(SealedKey::id, key -> new OpenKey(open(key, master), key.entry())));
    }

    /**
     * Makes sure that the keys can be opened.
     *
     * @throws IllegalStateException naming one that was sealed with another master key
     */
    public static void requireOpen(List<SealedKey> stored, MasterKey master) {
        stored.forEach(key -> open(key, master));
    }

    private static AccessKey open(SealedKey key, MasterKey master) {
        return new AccessKey(key.id(), master.open(key.secret(), purpose(key.id())), key.entry().account(),
                key.entry().rights());
    }

    @Override
    public Set<StateKind> sealedKinds() {
        return Set.of(StateKind.ACCESS_KEYS);
    }

    @Override
    public synchronized void sealAgain() {
        Map<String, SealedSecret> batch = new HashMap<>();
        for (OpenKey each : List.copyOf(keys.now().values())) {
            batch.put(each.key.id(), master.seal(each.key.secret(), purpose(each.key.id())));
            if (batch.size() == SEALED_AT_ONCE) {
                sealAgain(batch);
                batch.clear();
            }
        }
        sealAgain(batch);
    }

    private void sealAgain(Map<String, SealedSecret> secrets) {
        Outcome.Applied _ = directory.propose(new SealAccessKeys(secrets)).appliedTo("the access keys", "re-encrypted");
    }

    private static String purpose(String id) {
        return "access key " + id;
    }

    @Override
    public Optional<AccessKey> find(String id) {
        OpenKey known = keys.now().get(id);
        if (known == null) {
            known = madeElsewhere(id);
        }
        return known == null || (known.end.isPresent() && !clock.instant().isBefore(known.end.get()))
                ? Optional.empty()
                : Optional.of(known.key);
    }

    /** When a key stops working; empty for never. One that was deleted has stopped. */
    public Optional<Instant> end(String id) {
        OpenKey known = keys.now().get(id);
        return known == null ? Optional.of(Instant.EPOCH) : known.end;
    }

    /** Retries a lookup after catching up with the log, so that a new key works on every node at once. */
    private @Nullable OpenKey madeElsewhere(String id) {
        try {
            directory.awaitCurrent();
            return keys.now().get(id);
        } catch (ObjectStoreException.Unavailable _) {
            return null;
        }
    }

    @Override
    public synchronized void add(AccessKey key, Optional<Instant> expires) {
        requireOwn(key.account());
        add(key, expires, Optional.empty(), Optional.empty());
    }

    @Override
    public synchronized void replace(String id, AccessKey successor, Instant end) {
        requireOwn(successor.account());
        OpenKey old = unexpired(id);
        // Rotation never extends the life of the old key.
        Optional<Instant> sooner = old.entry.stopped().filter(end::isAfter).or(() -> Optional.of(end));
        add(successor, old.entry.expires(), Optional.of(id), sooner);
        keys.now().put(id, old.stopped(sooner));
    }

    private void add(AccessKey key, Optional<Instant> expires, Optional<String> successorOf,
            Optional<Instant> itsEnd) {
        if (keys.now().size() >= MOST) {
            throw new IllegalArgumentException("there are " + MOST + " access keys already; delete some");
        }
        propose(key.id(), new AddAccessKey(key.id(), key.account(), master.seal(key.secret(), purpose(key.id())),
                key.rights(), expires, successorOf, itsEnd));
        keys.now().put(key.id(), new OpenKey(key,
                new KeyEntry(key.id(), key.account(), key.rights(), clock.instant(), expires, Optional.empty())));
    }

    @Override
    public synchronized void endAt(String id, Optional<Instant> end) {
        requireOwn(known(id).key.account());
        OpenKey old = end.isPresent() ? known(id) : unexpired(id);
        propose(id, new EndAccessKey(id, end));
        keys.now().put(id, old.stopped(end));
    }

    @Override
    public synchronized void remove(String id) {
        requireOwn(known(id).key.account());
        removeHere(id);
    }

    private void removeHere(String id) {
        OpenKey _ = known(id);
        propose(id, new RemoveAccessKey(id));
        keys.now().remove(id);
    }

    @Override
    public synchronized int removeAccount(AccountName account) {
        requireOwn(account);
        List<String> its = keys.now().values().stream().map(OpenKey::key).filter(key -> key.account().equals(account))
                .map(AccessKey::id).toList();
        if (its.contains(first)) {
            throw new IllegalArgumentException("account " + account
                    + " has the root access key, which the file credentials in the data directory names; it stays");
        }
        Outcome.Applied _ = directory.propose(new RemoveAccount(account)).appliedTo("account " + account, "removed");
        its.forEach(keys.now()::remove);
        return its.size();
    }

    /** Rejects local key changes while another site is primary, since keys are replicated from there. */
    public void belongTo(Function<NamespaceName, Optional<String>> site) {
        owner = site;
    }

    private void requireOwn(AccountName account) {
        owner.apply(account.namespace()).ifPresent(site -> {
            throw new IllegalArgumentException("access keys are managed at site " + site + "; change them there");
        });
    }

    /** Returns an existing key other than the root key, or throws. */
    private OpenKey known(String id) {
        if (id.equals(first)) {
            throw new IllegalArgumentException("access key " + id
                    + " is the root key, named in the file credentials in the data directory, and is protected to"
                    + " prevent a lockout. To replace it, remove that file and restart, which creates a new root key;"
                    + " then delete this one");
        }
        OpenKey known = keys.now().get(id);
        if (known == null) {
            throw new IllegalArgumentException("there is no access key " + id);
        }
        return known;
    }

    private OpenKey unexpired(String id) {
        OpenKey known = known(id);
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
    public synchronized Optional<String> made(NamespaceName namespace) {
        return list().stream().filter(key -> namespace.contains(key.account())).map(KeyEntry::id)
                .filter(id -> !id.equals(first)).min(Comparator.naturalOrder());
    }

    /** All keys of these accounts, with their secrets. */
    public synchronized List<SharedKey> share(Predicate<AccountName> accounts) {
        return keys.now().values().stream().filter(key -> accounts.test(key.key.account()))
                .map(key -> new SharedKey(key.entry, key.key.secret().reveal()))
                .sorted(Comparator.comparing(key -> key.entry().id())).toList();
    }

    /**
     * Replaces these accounts' keys with the other site's, except for the root key. Removals are applied first.
     *
     * @param accounts selects the replicated accounts
     */
    public synchronized void takeOver(List<SharedKey> others, Predicate<AccountName> accounts) {
        Set<String> wanted = others.stream().map(key -> key.entry().id()).collect(Collectors.toSet());
        list().stream().filter(key -> accounts.test(key.account()) && !wanted.contains(key.id()))
                .forEach(key -> adopt(key.account(), key.id(), Optional.empty()));
        others.stream().filter(key -> accounts.test(key.entry().account()))
                .forEach(key -> adopt(key.entry().account(), key.entry().id(), Optional.of(key)));
    }

    public boolean isRoot(String id) {
        return id.equals(first);
    }

    /** Stores or removes a key as the other site has. This site's root key stays as it is. */
    public synchronized void adopt(AccountName account, String id, Optional<SharedKey> theirs) {
        if (isRoot(id)) {
            return;
        }
        OpenKey known = keys.now().get(id);
        if (known != null && !account.namespace().contains(known.key.account())) {
            throw new IllegalArgumentException("another namespace has an access key " + id);
        }
        if (known != null && theirs.filter(same -> same.entry().rights().equals(known.entry.rights())
                && same.entry().expires().equals(known.entry.expires())
                && same.secret().equals(known.key.secret().reveal())).isEmpty()) {
            removeHere(id);
        }
        theirs.ifPresent(key -> {
            KeyEntry entry = key.entry();
            if (!keys.now().containsKey(id)) {
                add(new AccessKey(id, new Secret(key.secret()), account, entry.rights()), entry.expires(),
                        Optional.empty(), Optional.empty());
            }
            OpenKey now = known(id);
            if (!now.entry.stopped().equals(entry.stopped())) {
                propose(id, new EndAccessKey(id, entry.stopped()));
                keys.now().put(id, now.stopped(entry.stopped()));
            }
        });
    }

    private void propose(String id, NamespaceCommand command) {
        Outcome.Applied _ = directory.propose(command).appliedTo("access key " + id, "changed");
    }

    @Override
    public List<KeyEntry> list() {
        return keys.now().values().stream().map(OpenKey::entry)
                .sorted(Comparator.comparing(KeyEntry::account).thenComparing(KeyEntry::id)).toList();
    }
}
