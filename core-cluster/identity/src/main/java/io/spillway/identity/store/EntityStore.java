package io.spillway.identity.store;

import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

import io.spillway.cluster.account.SealedIdentities;
import io.spillway.cluster.api.access.Authorship;
import io.spillway.cluster.api.access.Lineage;
import io.spillway.cluster.api.account.IamException;
import io.spillway.cluster.api.account.IamException.Code;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.state.RowCodec;
import io.spillway.cluster.api.state.RowLayout;

/**
 * The IAM entities of all accounts. They are loaded on first use, and an account is loaded again when it has changed.
 */
public final class EntityStore {
    private static final RowCodec<Entity> ROWS = RowLayout.IAM_ENTITY
            .of((_, text) -> StoredJson.decode(text, Entity.class), StoredJson::encode);
    private static final int MAX_ACCOUNT_BYTES = 2 << 20;
    /** Every node holds all entities in memory, and they are sent to the standby in one call. */
    private static final int MAX_TOTAL_BYTES = 8 << 20;
    /** Deactivating a key adds a byte, and must work at the limits. */
    private static final int MINOR_GROWTH = 16;
    /** The authorship record and the largest entity must fit one log entry together. */
    private static final int MAX_AUTHORS_BYTES = 20 << 10;

    private final SealedIdentities documents;
    private volatile Snapshot snapshot = new Snapshot(new Object(), Map.of(), Map.of(), Set.of());

    /** An access key with its account and owner. */
    public record OwnedKey(AccountEntities account, Entity owner, Entity.Key key) {}

    private record Snapshot(Object stamp, Map<AccountName, AccountEntities> accounts, Map<String, OwnedKey> keys,
            Set<AccountName> damaged) {}

    public EntityStore(SealedIdentities documents) {
        this.documents = documents;
    }

    /** For requests with known credentials, which a large cluster serves without asking its root group. */
    public void awaitRecent() throws IamException {
        try {
            documents.awaitRecent();
        } catch (ObjectStoreException.Unavailable e) {
            throw new IamException(Code.UNAVAILABLE, String.valueOf(e.getMessage()));
        }
    }

    /** Makes the reads that follow see every change that any node has acknowledged. */
    public void awaitCurrent() throws IamException {
        try {
            documents.awaitCurrent();
        } catch (ObjectStoreException.Unavailable e) {
            throw new IamException(Code.UNAVAILABLE, String.valueOf(e.getMessage()));
        }
    }

    /** Fails if a row of the account is damaged. */
    public AccountEntities account(AccountName name) throws IamException {
        Snapshot now = current();
        if (now.damaged.contains(name)) {
            throw damaged();
        }
        AccountEntities known = now.accounts.get(name);
        return known == null ? new AccountEntities(name, "", Map.of(), Map.of(), 0) : known;
    }

    /** Call it before reporting that a key or entity does not exist: a damaged account may have it. */
    public void requireIntact() throws IamException {
        if (!current().damaged.isEmpty()) {
            throw damaged();
        }
    }

    private static IamException damaged() {
        return new IamException(Code.UNAVAILABLE,
                "IAM data that this request needs is damaged on this node; the operator finds the cause with:"
                        + " spillway status");
    }

    /** Omits damaged accounts. */
    public List<AccountEntities> accounts() {
        return List.copyOf(current().accounts.values());
    }

    public Optional<OwnedKey> key(String id) {
        return Optional.ofNullable(current().keys.get(id));
    }

    /** Adds or replaces an entity; false if the account has changed since this snapshot of it. */
    public boolean put(AccountEntities account, Entity entity, Lineage author, long now) throws IamException {
        String document = ROWS.encode(entity);
        int growth = bytes(document) - account.byId(entity.id()).map(old -> bytes(ROWS.encode(old))).orElse(0);
        boolean revokes = growth <= MINOR_GROWTH
                && account.byId(entity.id()).filter(old -> !old.keys().equals(entity.keys())).isPresent();
        EntityAuthors former = account.authors(entity);
        EntityAuthors authors = former.after(account.byId(entity.id()), entity, author, now);
        int authorBytes = bytes(authors.encode());
        int totalGrowth = growth + authorBytes - bytes(former.encode());
        try {
            if (totalGrowth > 0) {
                requireWithinLimit("one entity", bytes(document), SealedIdentities.MAX_DOCUMENT_BYTES);
                requireWithinLimit("one account", account.bytes() + totalGrowth, MAX_ACCOUNT_BYTES);
                requireWithinLimit("all accounts", accounts().stream().mapToLong(AccountEntities::bytes).sum()
                        + totalGrowth,
                        MAX_TOTAL_BYTES);
            }
        } catch (IamException full) {
            if (growth > 0 && !revokes) {
                throw full;
            }
            authorBytes = Integer.MAX_VALUE;
        }
        if (authorBytes > MAX_AUTHORS_BYTES) {
            authors = former.after(account.byId(entity.id()), entity, Lineage.of(Lineage.UNKNOWN, now), now);
        }
        return write(account, rows(entity.id(), document, authors));
    }

    /** Removes an entity; false if the account has changed since this snapshot of it. */
    public boolean remove(AccountEntities account, Entity entity) throws IamException {
        return write(account, rows(entity.id(), "", EntityAuthors.NONE));
    }

    /**
     * Stores what is left of an account after grants were removed, regardless of the limits; false if the account has changed
     * since this snapshot.
     *
     * @param authors of the entities that have changed
     */
    public boolean reduce(AccountEntities account, Map<String, Entity> left, Map<String, EntityAuthors> authors)
            throws IamException {
        Map<String, String> rows = new LinkedHashMap<>();
        account.entities().forEach((id, before) -> {
            Entity after = left.get(id);
            if (after == null) {
                rows.putAll(rows(id, "", EntityAuthors.NONE));
            } else if (!after.equals(before)) {
                rows.putAll(rows(id, ROWS.encode(after), authors.getOrDefault(id, account.authors(before))));
            }
        });
        return rows.isEmpty() || write(account, rows);
    }

    /** The entity comes first: if a large revocation is interrupted, what is left still has its record. */
    private Map<String, String> rows(String id, String document, EntityAuthors authors) {
        Map<String, String> rows = new LinkedHashMap<>(Map.of(id, document));
        rows.put(id + Authorship.SUFFIX, authors.encode());
        return rows;
    }

    /** Refuses a change at a secondary site. */
    public void requirePrimarySite(AccountName account) throws IamException {
        Optional<String> primary = documents.primaryElsewhere(account);
        if (primary.isPresent()) {
            throw new IamException(Code.ACCESS_DENIED,
                    "This site is a standby; make the change at site " + primary.get() + ".");
        }
    }

    private boolean write(AccountEntities account, Map<String, String> rows) throws IamException {
        requirePrimarySite(account.name());
        try {
            return documents.write(account.name(), account.revision(), rows);
        } catch (ObjectStoreException e) {
            throw new IamException(Code.UNAVAILABLE, String.valueOf(e.getMessage()));
        }
    }

    private static void requireWithinLimit(String scope, long bytes, int limit) throws IamException {
        if (bytes > limit) {
            throw new IamException(Code.LIMIT_EXCEEDED, "The IAM data of " + scope + " may take " + limit / 1024
                    + " KiB; delete unused entities, policies or policy versions.");
        }
    }

    private static int bytes(String document) {
        return document.getBytes(StandardCharsets.UTF_8).length;
    }

    private Snapshot current() {
        Snapshot known = snapshot;
        return known.stamp.equals(documents.stamp()) ? known : reload();
    }

    private synchronized Snapshot reload() {
        Object stamp = documents.stamp();
        if (!snapshot.stamp.equals(stamp)) {
            Map<AccountName, AccountEntities> accounts = new HashMap<>();
            Map<String, OwnedKey> keys = new HashMap<>();
            Set<AccountName> damaged = new HashSet<>();
            documents.revisions().forEach((name, revision) -> {
                AccountEntities known = snapshot.accounts.get(name);
                AccountEntities account = known != null && known.revision().equals(revision)
                        ? known
                        : documents.intactDocuments(name).map(stored -> decode(name, revision, stored))
                                .orElse(null);
                if (account == null) {
                    damaged.add(name);
                    return;
                }
                accounts.put(name, account);
                for (Entity owner : account.entities().values()) {
                    owner.keys().forEach(key -> keys.put(key.id(), new OwnedKey(account, owner, key)));
                }
            });
            snapshot = new Snapshot(stamp, accounts, keys, damaged);
        }
        return snapshot;
    }

    private static AccountEntities decode(AccountName name, String revision, Map<String, String> stored) {
        Map<String, Entity> entities = new HashMap<>();
        Map<String, EntityAuthors> authors = new HashMap<>();
        stored.forEach((id, text) -> {
            if (id.endsWith(Authorship.SUFFIX)) {
                authors.put(id.replace(Authorship.SUFFIX, ""), EntityAuthors.decode(name + "/" + id, text));
            } else {
                entities.put(id, ROWS.decode(name + "/" + id, text));
            }
        });
        return new AccountEntities(name, revision, entities, authors,
                stored.values().stream().mapToLong(EntityStore::bytes).sum());
    }
}
