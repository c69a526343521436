package io.spillway.replication.failover;

import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.registry.SyncRecord;
import io.spillway.replication.site.SiteContext;

/**
 * The shreds that a reverted or cloned primary learns of when it rejoins. A clone may have made them, and this site then
 * has the last copy of the keys. So it keeps them until an operator repeats the shred, or unpairs the sites.
 */
public final class WithheldShreds {
    private static final String EXPECTED_ROW = "diverged-keys";
    private static final String ACCOUNT_PREFIX = "withheld-shred/";

    private final SiteContext site;
    private final SyncRecord record;

    public WithheldShreds(SiteContext site) {
        this.site = site;
        this.record = new SyncRecord(site.directory(), site.namespace());
    }

    /** Withholds every shred that arrives from now until {@link #endRejoin}. */
    void beginRejoin() throws ObjectStoreException {
        record.setFlag(EXPECTED_ROW, true);
    }

    /** Call it once the primary's first announcement, which names all destroyed keys, has been imported. */
    public void endRejoin() throws ObjectStoreException {
        record.setFlag(EXPECTED_ROW, false);
    }

    /** Imports the primary's keys, and destroys those that it has destroyed unless their shred is withheld. */
    public void importKeys(String keys, Predicate<AccountName> following) throws IOException, ObjectStoreException {
        boolean rejoins = record.has(EXPECTED_ROW);
        Set<AccountName> found = new HashSet<>();
        site.targets().importKeys(keys, account -> {
            if (rejoins && following.test(account)) {
                found.add(account);
            }
            return !rejoins && following.test(account) && !record.has(ACCOUNT_PREFIX + account);
        });
        for (AccountName account : found) {
            site.targets().spareKeys(account);
            record.setFlag(ACCOUNT_PREFIX + account, true);
        }
    }

    /** Keeps a forced promotion of this site from completing the withheld shreds. */
    void reinstateWithheldKeys() throws IOException {
        for (AccountName account : accounts()) {
            site.targets().spareKeys(account);
        }
    }

    /** Records that an operator has shredded the account here. */
    public void confirmShred(AccountName account) throws ObjectStoreException {
        record.setFlag(ACCOUNT_PREFIX + account, false);
    }

    private List<AccountName> accounts() {
        return record.list(ACCOUNT_PREFIX).keySet().stream().map(AccountName::new).toList();
    }

    /** Returns what an operator has to decide, in words that hold at either site. */
    public Optional<String> problem() {
        List<AccountName> accounts = accounts();
        return accounts.stream().findFirst().map(first -> "account " + first
                + (accounts.size() == 1 ? "" : ", like " + (accounts.size() - 1) + " more,")
                + " was shredded by a clone of the former primary, or after its snapshot, and only that site still has"
                + " the keys. To keep the objects, read them from there, or run spillway site remove there. To destroy"
                + " all keys of the account, run at the primary: spillway account shred " + first);
    }
}
