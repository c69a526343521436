package io.spillway.appliance.wiring;

import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.location.RemoteChunks;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.registry.TargetRecords;
import io.spillway.cluster.api.registry.TargetRecords.TargetRecord;
import io.spillway.cluster.api.transition.Candidates;
import io.spillway.keys.AccountKeys;
import io.spillway.keys.SiteKeyExchange;
import io.spillway.replication.site.LocalTargets;
import io.spillway.tier.engine.TieringEngine;
import io.spillway.tier.evidence.LostVersions;
import io.spillway.tiering.TierException;
import io.spillway.tiering.targets.TargetRateLimit;
import io.spillway.tiering.targets.TargetRequest;
import io.spillway.tiering.targets.admin.KeyRotation;

/** Gives site replication access to this site's targets and their encryption keys. */
public record ReplicatedTargets(NamespaceName namespace, TargetRecords records, AccountKeys accountKeys,
        RemoteChunks chunks,
        TieringEngine engine, KeyRotation rotation) implements LocalTargets {
    @Override
    public void refreshOwnership() {
        engine.targetChecks().scheduleTargetCheck();
    }

    @Override
    public Map<String, String> fingerprints() {
        return records.list().stream().filter(record -> namespace.contains(record.name()))
                .filter(record -> !record.settings().containsKey(TargetRequest.REPLICA))
                .collect(Collectors.toMap(TargetRecord::name, TargetRecord::fingerprint));
    }

    @Override
    public boolean hasAny() {
        return records.list().stream().anyMatch(record -> namespace.contains(record.name()));
    }

    @Override
    public List<String> readOnly() {
        return records.list().stream().filter(record -> namespace.contains(record.name()))
                .filter(record -> TargetRequest.isReadOnly(record.settings()))
                .map(TargetRecord::name).toList();
    }

    @Override
    public String keys(Set<AccountName> accounts) {
        return new SiteKeyExchange(accountKeys).exportTargetKeys(accounts);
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
        new SiteKeyExchange(accountKeys).merge(namespace, keys, shared);
    }

    @Override
    public void supersedeKeys() throws IOException {
        accountKeys.supersede(namespace);
    }

    @Override
    public void spareKeys(AccountName account) throws IOException {
        accountKeys.reinstate(account);
    }

    @Override
    public Set<String> destroyedKeys() {
        return accountKeys.destroyedIds();
    }

    @Override
    public Set<String> shred(AccountName account) throws IOException, ObjectStoreException {
        if (!namespace.contains(account)) {
            throw new IOException("the sites are paired for namespace " + namespace + " only");
        }
        try {
            rotation.shredAtSecondary(account);
        } catch (TierException e) {
            throw new IOException(e.getMessage(), e);
        }
        return accountKeys.destroyedIdsOf(account);
    }

    @Override
    public void completeShreds(Set<String> ids) throws IOException {
        accountKeys.completeShreds(namespace, ids);
    }

    @Override
    public String toString() {
        return "targets " + fingerprints().keySet();
    }

    @Override
    public boolean hasPacks(ContainerRef bucket) throws ObjectStoreException {
        return !engine.readability().packs().objects().page(bucket, 0, 1).isEmpty();
    }

    @Override
    public Optional<String> findLost(Candidates.ContainerEntry bucket) throws ObjectStoreException {
        return new LostVersions(engine.readability()).firstKnownLoss(bucket);
    }

    @Override
    public Optional<String> findUnreadable(Candidates.ContainerEntry bucket) throws ObjectStoreException {
        return new LostVersions(engine.readability()).firstProblem(bucket);
    }

    @Override
    public ToDoubleFunction<Instant> parseBandwidth(Map<String, String> settings) {
        TargetRateLimit limit = TargetRateLimit.of(settings);
        return time -> limit.at(time).bytes();
    }
}
