package io.spillway.appliance.wiring;

import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;

import io.micronaut.context.BeanProvider;
import io.micronaut.core.util.SupplierUtil;
import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.location.Location.RemoteCopy;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.keys.AccountKeys;
import io.spillway.replication.SitePairs;
import io.spillway.tier.engine.TieringEngine;
import io.spillway.tier.read.CloudRemoteChunks;
import io.spillway.tier.read.ReadableTargets.ReadableTarget;
import io.spillway.tiering.targets.OpenTargets;
import jakarta.inject.Singleton;

/**
 * The dependencies that point from a lower layer to one that is built on it: the store reads tiered objects from
 * targets and asks for the site's role, and the tiering engine asks for the secondary's copies. None is followed before
 * the services start.
 */
@Singleton
final class BackReferences {
    private final Supplier<OpenTargets> targets;
    private final Supplier<TieringEngine> engine;
    private final Supplier<SitePairs> sitePairs;
    private final Supplier<AccountKeys> accountKeys;

    BackReferences(BeanProvider<OpenTargets> targets, BeanProvider<TieringEngine> engine,
            BeanProvider<SitePairs> sitePairs, BeanProvider<AccountKeys> accountKeys) {
        // Memoised to keep bean lookups off the data path.
        this.targets = SupplierUtil.memoized(targets::get);
        this.engine = SupplierUtil.memoized(engine::get);
        this.sitePairs = SupplierUtil.memoized(sitePairs::get);
        this.accountKeys = SupplierUtil.memoized(accountKeys::get);
    }

    /** Looks all beans up now, because S3 requests still drain after the context has stopped. */
    void resolve() {
        List.of(targets, engine, sitePairs, accountKeys).forEach(bean -> Objects.requireNonNull(bean.get()));
    }

    AccountKeys accountKeys() {
        return accountKeys.get();
    }

    SitePairs sitePairs() {
        return sitePairs.get();
    }

    /** Reads tiered objects without a rate limit. */
    CloudRemoteChunks clientReads() {
        return new CloudRemoteChunks(
                name -> targets.get().readable(name).map(target -> withReadMonitoring(name, target)),
                this::noteCorruptRead);
    }

    /** Reads tiered objects within the targets' rate limits. */
    CloudRemoteChunks backgroundReads() {
        return new CloudRemoteChunks(
                name -> targets.get().readableThrottled(name).map(target -> withReadMonitoring(name,
                        target)),
                this::noteCorruptRead);
    }

    private ReadableTarget withReadMonitoring(String name, ReadableTarget target) {
        return new ReadableTarget(target.identity(), engine.get().watch().monitorReads(name, target.reader()),
                target.keys(),
                Optional.of(engine.get().restores()));
    }

    private void noteCorruptRead(ContainerRef bucket, VersionId version, RemoteCopy copy) {
        engine.get().auditor().noteCorruptRead(bucket, version, copy);
    }
}
