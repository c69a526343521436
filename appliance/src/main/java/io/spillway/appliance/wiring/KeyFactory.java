package io.spillway.appliance.wiring;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.security.SecureRandom;
import java.time.Clock;
import java.util.List;

import io.micronaut.context.annotation.Factory;
import io.spillway.appliance.configuration.Configuration;
import io.spillway.appliance.node.NodeFolders;
import io.spillway.appliance.node.StartException;
import io.spillway.cluster.ClusterNode;
import io.spillway.cluster.account.SealedAccessKeys;
import io.spillway.cluster.account.SealedFunctions;
import io.spillway.cluster.account.SealedIdentities;
import io.spillway.cluster.account.SealedStateStore;
import io.spillway.cluster.api.registry.TargetRecords;
import io.spillway.cluster.api.schedule.Waits;
import io.spillway.cluster.api.state.SecretStore;
import io.spillway.cluster.directory.Directory;
import io.spillway.cluster.directory.engine.DirectoryEngine;
import io.spillway.cluster.registry.SealedSites;
import io.spillway.cluster.registry.SealedTargets;
import io.spillway.cluster.registry.SealedWebhooks;
import io.spillway.keys.AccountKeys;
import io.spillway.keys.MasterKey;
import io.spillway.keys.MasterKeyRotation;
import io.spillway.keys.MasterKeySource;
import io.spillway.membership.ClusterMembership;
import io.spillway.notifications.alert.ChannelStore;
import io.spillway.share.smb.SmbShares;
import io.spillway.tiering.targets.OpenTargets;
import io.spillway.tiering.targets.admin.KeyRotation;
import io.spillway.transfer.job.JobStore;
import jakarta.inject.Singleton;

/** Assembles the master key and the stores whose secrets it seals. */
@Factory
final class KeyFactory {
    private final Configuration configuration;
    private final Clock clock;
    private final SecureRandom random;
    private final DirectoryEngine directory;

    KeyFactory(Configuration configuration, ClusterNode cluster, Clock clock, SecureRandom random) {
        this.configuration = configuration;
        this.clock = clock;
        this.random = random;
        this.directory = cluster.directory();
    }

    @Singleton
    MasterKey masterKey(ClusterMembership nodes, MasterKeySource source) throws StartException {
        try {
            MasterKey master = MasterKey.load(configuration.node().data().resolve(NodeFolders.MASTER_KEY),
                    !directory.holdsSecrets(), source, random);
            if (!canDecryptAccessKeys(master, directory)) {
                nodes.secrets().fetchMasterKey();
                master.reload();
            }
            return master;
        } catch (IOException e) {
            throw new StartException(String.valueOf(e.getMessage()), e);
        }
    }

    @Singleton
    AccountKeys accountKeys(MasterKey master, ClusterMembership membership) throws IOException {
        return AccountKeys.open(configuration.node().data(), master, membership.secrets()::replicateToMajority, random,
                clock)
                .createKeysAtRootLeader(membership.peers());
    }

    @Singleton
    SealedTargets targetRecords(MasterKey master) {
        return SealedTargets.open(directory, directory::targets, master);
    }

    @Singleton
    SealedWebhooks webhookRecords(MasterKey master) {
        return SealedWebhooks.open(directory, master);
    }

    @Singleton
    SealedSites siteRecords(MasterKey master) {
        return SealedSites.open(directory, master);
    }

    @Singleton
    SealedIdentities identityRecords(MasterKey master) {
        return new SealedIdentities(directory, master);
    }

    @Singleton
    SealedFunctions functionRows(MasterKey master) {
        return new SealedFunctions(directory, master);
    }

    @Singleton
    SealedStateStore sealedTexts(MasterKey master) {
        return new SealedStateStore(directory.stateStore(), master);
    }

    @Singleton
    ChannelStore alertChannels(SealedStateStore stateStore) {
        return new ChannelStore(stateStore);
    }

    @Singleton
    JobStore transferRecords(SealedStateStore stateStore) {
        return new JobStore(stateStore);
    }

    @Singleton
    SmbShares smbShares(SealedStateStore stateStore, Clock clock) {
        return new SmbShares(stateStore, directory.levels(), clock);
    }

    @Singleton
    MasterKeyRotation masterKeyRotation(MasterKey master, List<SecretStore> stores, AccountKeys accounts,
            ClusterMembership membership) {
        var rotation = new MasterKeyRotation(master, stores, accounts, rotationPeers(membership));
        rotation.resume();
        return rotation;
    }

    @Singleton
    KeyRotation keyRotation(AccountKeys keys, OpenTargets targets, TargetRecords records, MasterKeyRotation master) {
        return new KeyRotation(keys, targets, records, master, directory::lockedObject);
    }

    private static boolean canDecryptAccessKeys(MasterKey master, DirectoryEngine directory) {
        try {
            SealedAccessKeys.requireDecryptable(directory.accessKeys(), master);
            return true;
        } catch (IllegalStateException _) {
            return false;
        }
    }

    private static MasterKeyRotation.ClusterPeers rotationPeers(ClusterMembership nodes) {
        return new MasterKeyRotation.ClusterPeers() {
            @Override
            public boolean hasPeers() {
                return nodes.isTogether();
            }

            @Override
            public long term() {
                return nodes.term();
            }

            @Override
            public void syncKeyFiles() throws IOException {
                nodes.secrets().syncAllNodes();
            }

            @Override
            public void awaitWrites() throws IOException {
                // A recently deposed leader keeps trying to write its sealed secrets for this long.
                if (!Waits.sleep(Directory.PROPOSAL_TIMEOUT.plusSeconds(1))) {
                    throw new InterruptedIOException("the appliance is shutting down");
                }
            }
        };
    }
}
