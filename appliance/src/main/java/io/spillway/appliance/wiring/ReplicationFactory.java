package io.spillway.appliance.wiring;

import java.security.SecureRandom;
import java.time.Clock;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

import io.micronaut.context.annotation.Factory;
import io.spillway.appliance.configuration.Configuration;
import io.spillway.cluster.ClusterNode;
import io.spillway.cluster.account.SealedAccessKeys;
import io.spillway.cluster.account.SealedFunctions;
import io.spillway.cluster.account.SealedIdentities;
import io.spillway.cluster.account.SealedStateStore;
import io.spillway.cluster.api.alarm.AlarmBook;
import io.spillway.cluster.api.alarm.AlarmSubject;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.cluster.api.registry.PolicyRecords;
import io.spillway.cluster.api.registry.TargetRecords;
import io.spillway.cluster.api.state.StateTable;
import io.spillway.cluster.api.transition.SiteReplicaVerifier;
import io.spillway.cluster.datadirectory.NodeIdentity;
import io.spillway.cluster.registry.SealedSites;
import io.spillway.cluster.registry.SealedWebhooks;
import io.spillway.cluster.registry.WebhookTable;
import io.spillway.keys.AccountKeys;
import io.spillway.membership.ClusterMembership;
import io.spillway.replication.SitePair;
import io.spillway.replication.SitePairs;
import io.spillway.replication.site.AlarmSink;
import io.spillway.replication.site.BucketSelector;
import io.spillway.replication.site.LocalSettings;
import io.spillway.replication.site.SiteContext;
import io.spillway.statistics.UsageLedger;
import io.spillway.tier.engine.TieringEngine;
import io.spillway.tiering.TierException;
import io.spillway.tiering.backup.BackupScheduler;
import io.spillway.tiering.policy.LifecyclePauseTable;
import io.spillway.tiering.policy.PolicyRegistry;
import io.spillway.tiering.policy.PolicyTable;
import io.spillway.tiering.targets.admin.KeyRotation;
import io.spillway.tiering.targets.admin.TargetTables;
import jakarta.inject.Singleton;

/** Assembles replication to a second site. */
@Factory
final class ReplicationFactory {
    private final NodeIdentity identity;
    private final ClusterNode cluster;
    private final Clock clock;
    private final SecureRandom random;
    private final ShutdownStack shutdown;

    ReplicationFactory(NodeIdentity identity, ClusterNode cluster, Clock clock, SecureRandom random,
            ShutdownStack shutdown) {
        this.identity = identity;
        this.cluster = cluster;
        this.clock = clock;
        this.random = random;
        this.shutdown = shutdown;
    }

    @Singleton
    SiteReplicaVerifier standbyCopies(BackReferences above) {
        return (site, container, versions, read) -> cluster.directory().findContainer(container)
                .flatMap(bucket -> above.sitePairs().find(bucket.name().namespace())).map(SitePair::copies)
                .orElse(SiteReplicaVerifier.NONE).verifyReplicas(site, container, versions, read);
    }

    @Singleton
    LocalSettings settings(PolicyRegistry policies, PolicyRecords records, TargetTables targets,
            SealedWebhooks webhooks, UsageLedger ledger, SealedStateStore stateStore,
            TieringEngine engine, BackupScheduler backups, Configuration configuration) {
        List<StateTable> tables = new ArrayList<>(targets.tables());
        tables.addAll(List.of(new PolicyTable(policies, records, cluster.directory(), clock),
                new LifecyclePauseTable(records, cluster.directory()), new WebhookTable(webhooks), ledger));
        return LocalSettings.of(tables, stateStore, enabledFeatures(configuration), (peer, target) -> {
            Optional<List<String>> warnings = targets.takeOver(peer, target);
            if (warnings.isPresent()) {
                engine.targetChecks().scheduleTargetCheck();
                try {
                    var _ = backups.begin(target);
                } catch (TierException e) {
                    return Stream
                            .concat(warnings.get().stream(),
                                    Stream.of(
                                            "target " + target + " has no backup of this site yet: " + e.getMessage()))
                            .toList();
                }
            }
            return warnings.orElse(List.of());
        });
    }

    /**
     * The configuration keys without which clients of the primary would be refused, or less protected, after a
     * failover.
     */
    private static Set<String> enabledFeatures(Configuration configuration) {
        Map<String, Boolean> on = new HashMap<>(Map.of("sso.oidc", configuration.sso().oidc().isPresent(), "sso.ldap",
                configuration.sso().ldap().isPresent(),
                "swift.address", configuration.swift().address().isPresent(), "swift.keystone.url",
                configuration.swift().keystone().isPresent(),
                "encryption.always", configuration.encryption().always(), "encryption.vault.address",
                configuration.encryption().vault().isPresent(),
                "s3.domain", configuration.s3().domain().isPresent(), "functions.allowed-hosts",
                !configuration.functionHosts().isEmpty()));
        configuration.s3().storageClasses().keySet().forEach(name -> on.put("s3.storage-classes." + name, true));
        on.values().removeIf(set -> !set);
        return Set.copyOf(on.keySet());
    }

    @Singleton
    SitePairs sitePairs(LocalSettings settings, SealedSites sites, SealedAccessKeys keys, SealedIdentities identities,
            SealedFunctions functions,
            TargetRecords targets, AccountKeys accountKeys, KeyRotation rotation, TieringEngine engine,
            PolicyRegistry policies,
            AlarmBook alarms, ClusterMembership membership, BackReferences above, Configuration configuration) {
        var pairs = shutdown.add("site replication", new SitePairs(cluster.directory().namespaces(), sites,
                namespace -> new SiteContext(cluster, cluster.reader(above.clientReads()),
                        sites.forNamespace(namespace), keys,
                        identities, functions,
                        new ReplicatedTargets(namespace, targets, accountKeys, above.backgroundReads(), engine,
                                rotation),
                        settings, identity.cluster(), chosenBy(policies), alarms(namespace, alarms),
                        membership.forwarding()::forwardSiteCall,
                        clock,
                        random, configuration.rpo())));
        membership.forwarding().setSiteHandler(pairs::handleForwardedCall);
        return pairs;
    }

    private static BucketSelector chosenBy(PolicyRegistry policies) {
        return new BucketSelector() {
            @Override
            public boolean isSelected(String site, AccountName account, ContainerName bucket) {
                return policies.isReplicated(account.value(), bucket.value(), site);
            }

            @Override
            public boolean isGoverned(AccountName account, ContainerName bucket) {
                return policies.governingPolicy(account.value(), bucket.value()).isPresent();
            }
        };
    }

    static AlarmSink alarms(NamespaceName namespace, AlarmBook book) {
        String option = namespace.isDefault() ? "" : " (with --namespace " + namespace + ")";
        return new AlarmSink() {
            @Override
            public void raise(AlarmSubject subject, String message) {
                book.raise(subject.in(namespace), message + option);
            }

            @Override
            public void clear(AlarmSubject subject) {
                book.clear(subject.in(namespace));
            }
        };
    }
}
