package io.spillway.replication;

import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.ToDoubleFunction;

import io.spillway.cluster.api.location.RemoteChunks;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.keys.AccountKeys;
import io.spillway.keys.SiteKeyExchange;
import io.spillway.replication.site.LocalTargets;

/** A site without targets, which has keys only for server-side encryption. */
record NoTargets(AccountKeys accountKeys) implements LocalTargets {
    @Override
    public Map<String, String> fingerprints() {
        return Map.of();
    }

    @Override
    public List<String> readOnly() {
        return List.of();
    }

    @Override
    public void refreshOwnership() {
        // There is nothing to look at.
    }

    @Override
    public RemoteChunks chunks() {
        return RemoteChunks.NONE;
    }

    @Override
    public String keys(Set<AccountName> accounts) {
        return "";
    }

    @Override
    public String sseKeys(Set<AccountName> accounts) {
        return new SiteKeyExchange(accountKeys).exportSseKeys(accounts);
    }

    @Override
    public boolean lacksKey(String id) {
        return accountKeys.isUnknown(id);
    }

    @Override
    public void importKeys(String keys, Predicate<AccountName> shared) throws IOException {
        new SiteKeyExchange(accountKeys).merge(NamespaceName.DEFAULT, keys, shared);
    }

    @Override
    public Set<String> shred(AccountName account) throws IOException {
        boolean _ = accountKeys.destroy(account);
        return accountKeys.destroyedIdsOf(account);
    }

    @Override
    public ToDoubleFunction<Instant> parseBandwidth(Map<String, String> settings) {
        throw new UnsupportedOperationException("the appliance's tests cover bandwidth limits");
    }
}
