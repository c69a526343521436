package io.spillway.tier.backup;

import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

import io.spillway.cloud.api.CloudException;
import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.schedule.Peers;
import io.spillway.tier.targets.Target;
import io.spillway.tier.targets.Targets;

/**
 * Delegates each file's backup to its group's leader, because two nodes that backed up one file would prune each
 * other's backups.
 */
final class RemoteBackups {
    private final BackupMaker maker;
    private final Targets targets;
    private final Peers peers;
    private final Peers.Service<BackupCalls> otherNodes;
    /** The namespace backups, by target name. */
    private final Map<String, NamespaceBackup> namespaces = new ConcurrentHashMap<>();

    interface BackupCalls {
        /** @param bucket empty for the namespace */
        Backup backUp(Optional<ContainerRef> bucket, String target) throws IOException;
    }

    RemoteBackups(BackupMaker maker, Targets targets, Peers peers) {
        this.maker = maker;
        this.targets = targets;
        this.peers = peers;
        this.otherNodes = peers.register(BackupCalls.class, this::backUpForPeer);
    }

    /** Asks the bucket's leader for a backup; returns empty if this node is that leader. */
    Optional<Backup> backUpBucketAtLeader(ContainerRef bucket, Target target) throws ObjectStoreException,
            CloudException {
        try {
            return otherNodes.atLeader(bucket, node -> node.backUp(Optional.of(bucket), target.name()));
        } catch (IOException e) {
            // A failing target ends a full backup; a failing group costs only its buckets.
            target.ownership().verify();
            throw new ObjectStoreException.Unavailable(String.valueOf(e.getMessage()), Duration.ofSeconds(5), e);
        }
    }

    /** Asks the root's leader for a namespace backup; returns empty if this node is that leader. */
    Optional<Backup> backUpNamespaceAtLeader(Target target) throws IOException {
        return otherNodes.atRoot(node -> node.backUp(Optional.empty(), target.name()));
    }

    private Backup backUpForPeer(Optional<ContainerRef> bucket, String name) throws IOException {
        return peers.runForPeer(() -> {
            Target target = targets.find(name)
                    .orElseThrow(() -> new IOException("target " + name + " cannot be opened"));
            return bucket.isPresent()
                    ? maker.backUpHere(bucket.get(), target)
                    : namespaces.computeIfAbsent(name, _ -> new NamespaceBackup()).ensureBackupSince(System.nanoTime(),
                            target);
        });
    }

    /** Nodes that ask while a backup runs share the next one. */
    private final class NamespaceBackup {
        private Optional<Backup> lastBackup = Optional.empty();
        private long begun;

        synchronized Backup ensureBackupSince(long asked, Target target)
                throws ObjectStoreException, CloudException, IOException {
            if (lastBackup.isEmpty() || begun - asked < 0) {
                long now = System.nanoTime();
                lastBackup = Optional.of(maker.backUpNamespaceLocally(target));
                begun = now;
            }
            return lastBackup.orElseThrow();
        }
    }
}
