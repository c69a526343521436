package io.spillway.appliance.admin;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

import io.spillway.admin.NewerBackupsAnswer;
import io.spillway.admin.NewerBackupsAnswer.NewerBackup;
import io.spillway.admin.NewerBackupsAnswer.UnknownTarget;
import io.spillway.cloud.api.CloudException;
import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.name.ClusterId;
import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.directory.ContainerEntries.ContainerEntry;
import io.spillway.cluster.directory.engine.port.SiteDirectory;
import io.spillway.replication.status.PairStatus;
import io.spillway.tier.backup.BackupName;
import io.spillway.tier.restore.ClusterBackups;

/**
 * Compares a secondary's buckets with the primary's backups. The sites number a bucket's changes alike, and a backup's
 * name has the number of its last change, so a listing suffices.
 */
final class NewerBackups {
    /** A failover waits no longer for a target, which the same disaster may have struck. */
    static final Duration TIMEOUT = Duration.ofSeconds(5);

    private final ClusterId primary;
    private final Instant recoveryPoint;
    private final Map<ContainerRef, Replica> replicas;
    /** Those of other namespaces, and those that this site writes itself. */
    private final Set<ContainerRef> unrelated;

    /** @param position the primary's last change that it has */
    record Replica(String name, long position) {}

    interface Lister {
        ClusterBackups list(String target, ClusterId cluster) throws CloudException, IOException;
    }

    NewerBackups(ClusterId primary, Instant recoveryPoint, Map<ContainerRef, Replica> replicas,
            Set<ContainerRef> unrelated) {
        this.primary = primary;
        this.recoveryPoint = recoveryPoint;
        this.replicas = Map.copyOf(replicas);
        this.unrelated = Set.copyOf(unrelated);
    }

    /** Notes how far the secondary has come. After a promotion, its own changes continue the numbers. */
    static NewerBackups capture(SiteDirectory directory, PairStatus secondary) {
        Map<ContainerRef, Replica> replicas = new HashMap<>();
        Set<ContainerRef> unrelated = new HashSet<>();
        for (ContainerEntry bucket : directory.accounts().stream()
                .flatMap(account -> directory.containersOf(account).stream()).toList()) {
            try {
                if (RequestNamespace.contains(bucket.account()) && !directory.stream().isWriting(bucket.ref())) {
                    var state = directory.stream().replicationState(bucket.ref());
                    replicas.put(bucket.ref(),
                            new Replica(bucket.name().localName(), state.whole() ? state.position() : 0));
                } else {
                    unrelated.add(bucket.ref());
                }
            } catch (ObjectStoreException _) {
                // Any backup has more than a replica that cannot be read.
                replicas.put(bucket.ref(), new Replica(bucket.name().localName(), 0));
            }
        }
        return new NewerBackups(secondary.site().id(), secondary.complete(), replicas, unrelated);
    }

    /** Lists the targets at the same time. One that fails or takes too long is reported as unknown. */
    NewerBackupsAnswer compare(List<String> targets, Lister lister, Duration timeout) throws InterruptedException {
        ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
        List<Future<ClusterBackups>> listings;
        try {
            listings = threads.invokeAll(
                    targets.stream().<Callable<ClusterBackups>>map(name -> () -> lister.list(name, primary)).toList(),
                    timeout.toMillis(), TimeUnit.MILLISECONDS);
        } finally {
            // Closing it would wait for a request that hangs.
            threads.shutdownNow();
        }
        List<NewerBackup> newer = new ArrayList<>();
        List<UnknownTarget> unknown = new ArrayList<>();
        for (int i = 0; i < targets.size(); i++) {
            String target = NamespaceName.local(targets.get(i));
            Future<ClusterBackups> listing = listings.get(i);
            if (listing.state() == Future.State.SUCCESS) {
                listing.resultNow().containers().forEach(
                        (bucket, backups) -> findLead(target, bucket, backups.getFirst().name()).ifPresent(newer::add));
            } else {
                unknown.add(new UnknownTarget(target, listing.state() == Future.State.FAILED
                        ? String.valueOf(listing.exceptionNow().getMessage())
                        : "it did not list its backups within " + timeout.toSeconds() + " s"));
            }
        }
        newer.sort(Comparator.comparing((NewerBackup backup) -> backup.bucket() == null)
                .thenComparing(NewerBackup::made, Comparator.reverseOrder()));
        return new NewerBackupsAnswer(primary.toString(), newer, unknown);
    }

    private Optional<NewerBackup> findLead(String target, ContainerRef bucket, BackupName backup) {
        Replica replica = replicas.get(bucket);
        long changes = backup.sequence() - (replica == null ? 0 : replica.position());
        // A deleted bucket keeps its backups for a while. Those of one that the secondary has seen deleted are older.
        if (changes <= 0
                || replica == null && (unrelated.contains(bucket) || !backup.createdAt().isAfter(recoveryPoint))) {
            return Optional.empty();
        }
        return Optional.of(new NewerBackup(target, replica == null ? null : replica.name(), backup.createdAt(),
                recoveryPoint.equals(Instant.EPOCH)
                        ? null
                        : Long.valueOf(Math.max(0, Duration.between(recoveryPoint, backup.createdAt()).toMillis())),
                changes));
    }
}
