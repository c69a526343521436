package io.spillway.cluster.account;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.UnaryOperator;

import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.state.SecretStore;
import io.spillway.cluster.api.state.StateKind;
import io.spillway.cluster.directory.NamespaceCommand;
import io.spillway.cluster.directory.Outcome;
import io.spillway.cluster.directory.Refusal;
import io.spillway.cluster.directory.SealedSite;
import io.spillway.cluster.directory.engine.port.RegistryDirectory;
import io.spillway.cluster.directory.namespace.IdentityRows;
import io.spillway.cluster.directory.sqlite.DamagedRowException;
import io.spillway.keys.MasterKey;

/**
 * The IAM documents of each account, sealed in the directory, which does not interpret them. Any node may write: a
 * change names the account's revision that it was computed from, and is refused if another change came first.
 */
public final class SealedIdentities implements SecretStore {
    /** The limit is in UTF-8 bytes, and lets an encrypted document fit one log entry of the small profile. */
    public static final int MAX_DOCUMENT_BYTES = 96 << 10;
    private static final int MAX_BATCH_CHARACTERS = 160 << 10;
    private static final int MAX_ATTEMPTS = 10;
    /** Stands for a revision that cannot be read. */
    private static final String DAMAGED = "damaged";

    private final RegistryDirectory directory;
    private final MasterKey master;

    public SealedIdentities(RegistryDirectory directory, MasterKey master) {
        this.directory = directory;
        this.master = master;
    }

    /** Waits until this node has every change that any node has acknowledged. */
    public void awaitCurrent() throws ObjectStoreException.Unavailable {
        directory.awaitCurrentSettings();
    }

    /** Waits until this node's settings are recent; see {@link RegistryDirectory#awaitRecent}. */
    public void awaitRecent() throws ObjectStoreException.Unavailable {
        directory.awaitRecent();
    }

    /** Equals an earlier stamp only if no document has changed since. Answers from memory. */
    public Object stamp() {
        return directory.identityStamp();
    }

    /**
     * Returns the revision of each account that has had documents; all others have the empty revision. Read it before
     * the documents.
     */
    public Map<AccountName, String> revisions() {
        Map<AccountName, String> revisions = new TreeMap<>();
        try {
            directory.stateStore().list(IdentityRows.REVISION_PREFIX).forEach((name, revision) -> revisions
                    .put(new AccountName(name.substring(IdentityRows.REVISION_PREFIX.length())), revision));
        } catch (DamagedRowException _) {
            directory.accounts()
                    .forEach(account -> revision(account).ifPresent(revision -> revisions.put(account, revision)));
        }
        return revisions;
    }

    private Optional<String> revision(AccountName account) {
        try {
            return directory.stateStore().find(IdentityRows.REVISION_PREFIX + account);
        } catch (DamagedRowException _) {
            return Optional.of(DAMAGED);
        }
    }

    /**
     * Returns an account's documents, or empty if any of its rows is damaged, since that row may hold a Deny. The
     * directory reports the damage.
     */
    public Optional<Map<String, String>> intactDocuments(AccountName account) {
        try {
            return revision(account).equals(Optional.of(DAMAGED)) ? Optional.empty() : Optional.of(documents(account));
        } catch (DamagedRowException _) {
            return Optional.empty();
        }
    }

    /** Returns the account's decrypted documents by ID. */
    public Map<String, String> documents(AccountName account) {
        String prefix = IdentityRows.documentPrefix(account);
        Map<String, String> documents = new TreeMap<>();
        directory.stateStore().list(prefix).forEach((name, sealed) -> documents.put(name.substring(prefix.length()),
                SealedStateStore.open(master, name, sealed)));
        return documents;
    }

    /** The other site, if it is the primary and so the place for changes. */
    public Optional<String> primaryElsewhere(AccountName account) {
        return directory.site(account.namespace()).filter(site -> site.role() != SealedSite.Role.WRITES)
                .map(SealedSite::name);
    }

    /**
     * Stores documents by ID; an empty one is removed. What exceeds one log entry is not written atomically.
     *
     * @return false if the account no longer has this revision
     */
    public boolean write(AccountName account, String revision, Map<String, String> documents)
            throws ObjectStoreException {
        String expected = revision;
        for (Map<String, String> batch : seal(account, documents)) {
            String next = directory.newOperation().value();
            Outcome outcome = directory.propose(new NamespaceCommand.ChangeIdentities(account, expected, next, batch));
            if (outcome instanceof Outcome.Refused(Refusal.ConditionFailed _)) {
                return false;
            }
            Outcome.Applied _ = outcome.applied();
            expected = next;
        }
        return true;
    }

    private List<Map<String, String>> seal(AccountName account, Map<String, String> documents) {
        List<Map<String, String>> batches = new ArrayList<>();
        int room = 0;
        for (Map.Entry<String, String> document : documents.entrySet()) {
            String id = document.getKey();
            String sealed = document.getValue().isEmpty()
                    ? ""
                    : SealedStateStore.seal(master, IdentityRows.documentPrefix(account) + id, document.getValue());
            if (id.length() + sealed.length() > room) {
                batches.add(new HashMap<>());
                room = MAX_BATCH_CHARACTERS;
            }
            batches.getLast().put(id, sealed);
            room -= id.length() + sealed.length();
        }
        return batches;
    }

    @Override
    public Set<StateKind> sealedKinds() {
        return Set.of(StateKind.IDENTITIES);
    }

    @Override
    public void reseal() throws IOException {
        for (AccountName account : revisions().keySet()) {
            update(account, documents -> documents);
        }
    }

    private void update(AccountName account, UnaryOperator<Map<String, String>> changes) throws IOException {
        try {
            for (int attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
                awaitCurrent();
                String revision = directory.stateStore().find(IdentityRows.REVISION_PREFIX + account)
                        .orElse(IdentityRows.NEW_ACCOUNT);
                if (write(account, revision, changes.apply(documents(account)))) {
                    return;
                }
            }
        } catch (ObjectStoreException e) {
            throw new IOException("the IAM entities of account " + account + " cannot be stored: " + e.getMessage(), e);
        }
        throw new IOException("the IAM entities of account " + account + " keep changing; try again");
    }
}
