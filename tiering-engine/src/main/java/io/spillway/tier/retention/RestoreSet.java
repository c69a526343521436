package io.spillway.tier.retention;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.stream.Stream;

import io.spillway.cloud.api.CloudException;
import io.spillway.cloud.api.CloudRef.ExactRef;
import io.spillway.cloud.api.Listing;
import io.spillway.cloud.api.Listing.ListCursor;
import io.spillway.cloud.api.owner.TargetOwnership;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.name.ClusterId;
import io.spillway.cluster.api.transition.ContainerBackups.Recorded;
import io.spillway.tier.backup.BackupKeys;
import io.spillway.tier.backup.BackupName;
import io.spillway.tier.target.Target;

/**
 * What a restore needs of one target to bring back one bucket, besides its packs: a backup of the bucket that knows them, a backup of the
 * namespace, the copies of the encryption keys, and the owner's marker.
 */
final class RestoreSet {
    private static final int PAGE = 1000;

    private final TargetLocks locks;
    private final ClusterId cluster;
    private Instant until = Instant.MIN;
    /** The change of the bucket that the next backup to be locked has to hold; empty if the last one knows all locked packs. */
    private OptionalLong wanted = OptionalLong.empty();
    private Optional<ExactRef> backup = Optional.empty();
    private Optional<ExactRef> namespace = Optional.empty();
    private boolean incomplete;

    RestoreSet(TargetLocks locks, ClusterId cluster) {
        this.locks = locks;
        this.cluster = cluster;
    }

    /** Notes that packs were locked, which the bucket knows since this change at the latest. */
    synchronized void require(Instant retention, long change) {
        until = retention.isAfter(until) ? retention : until;
        wanted = OptionalLong.of(Math.max(change, wanted.orElse(change)));
        incomplete = true;
    }

    /**
     * Locks the set until the latest retention. A locked backup is paid for until then, so a further one is locked only when it is the
     * first that knows further packs; until it is there, the lock of the last one is extended.
     *
     * @param newest of the bucket's backups in the target
     */
    synchronized void lock(Target target, AccountName account, Optional<Recorded> newest) throws CloudException {
        boolean knowsAll = wanted.isPresent() && newest.filter(one -> one.sequence() >= wanted.getAsLong()).isPresent();
        if (!incomplete && !knowsAll) {
            return;
        }
        if (knowsAll || backup.isEmpty()) {
            backup = newest.map(one -> target.exact(one.object()));
        }
        if (namespace.isEmpty()) {
            namespace = newestOfNamespace(target);
        }
        List<ExactRef> all = new ArrayList<>(target.keys().copiesFor(account));
        Stream.of(backup, namespace, target.versions(TargetOwnership.MARKER).stream().findFirst())
                .forEach(one -> one.ifPresent(all::add));
        for (ExactRef one : all) {
            boolean _ = locks.lock(target, one, until);
        }
        incomplete = false;
        wanted = knowsAll ? OptionalLong.empty() : wanted;
    }

    private Optional<ExactRef> newestOfNamespace(Target target) throws CloudException {
        TreeMap<BackupName, ExactRef> copies = new TreeMap<>();
        for (Listing.Item item : target.store().list(BackupKeys.namespaceFolder(cluster), ListCursor.START, PAGE)
                .items()) {
            if (item instanceof Listing.Stored stored) {
                BackupName.of(stored.key()).ifPresent(name -> copies.put(name, stored.ref()));
            }
        }
        return Optional.ofNullable(copies.lastEntry()).map(Map.Entry::getValue);
    }
}
