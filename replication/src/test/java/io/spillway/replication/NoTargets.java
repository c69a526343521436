package io.spillway.replication;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

import io.spillway.cluster.api.location.RemoteChunks;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.replication.site.LocalTargets;
/** Of a site without any. */
public final class NoTargets implements LocalTargets {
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
        return "";
    }

    @Override
    public boolean lacksKey(String id) {
        return true;
    }

    @Override
    public void importKeys(String keys, Predicate<AccountName> shared) {
        // Nothing is encrypted with them here.
    }
}
