package io.spillway.replication.failover;

import java.io.IOException;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.BiConsumer;

import io.spillway.cluster.api.change.ChangeLog;
import io.spillway.cluster.api.change.ChangeLog.Change;
import io.spillway.cluster.api.change.ChangeLog.Feed;
import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.change.Origin;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.directory.DivergentChange;
import io.spillway.cluster.directory.Section;
import io.spillway.cluster.directory.engine.port.SiteDirectory;
import io.spillway.cluster.upkeep.EncryptionJob;
import io.spillway.replication.protocol.DivergentVersion;

/**
 * What clients changed since this site was promoted. The change log is retained while divergent writes remain; a
 * truncated log, or one from an earlier failover, gives no answer.
 */
final class ChangesSinceFailover {
    private static final int PAGE_SIZE = 1_000;
    /** The origin of writes that an operator recovered, which distinguishes them from client writes. */
    static final String RECOVERY_ORIGIN = DivergentChange.ORIGIN;

    private final Map<BucketKey, Change> lastChanges = new HashMap<>();
    private final Set<ContainerRef> completeLogs = new HashSet<>();
    private final Set<ContainerRef> truncatedLogs = new HashSet<>();

    private record BucketKey(ContainerRef container, ObjectKey key) {}

    /** @param objects that were left behind */
    ChangesSinceFailover(SiteDirectory directory, List<DivergentVersion> objects) throws ObjectStoreException {
        Set<BucketKey> wanted = new HashSet<>();
        objects.forEach(left -> wanted.add(new BucketKey(left.container().ref(), left.key())));
        for (DivergentVersion left : objects) {
            ContainerRef container = left.container().ref();
            if (!isFromEarlierFailover(left) && !completeLogs.contains(container) && !truncatedLogs.contains(container)
                    && directory.findContainer(container).isPresent()) {
                (readLog(directory.changeLog(), container, wanted) ? completeLogs : truncatedLogs).add(container);
            }
        }
    }

    /** Reads a container's change log, and returns whether it is complete. */
    private boolean readLog(ChangeLog log, ContainerRef container, Set<BucketKey> wanted) throws ObjectStoreException {
        return readClientWrites(log, container, 0, (key, change) -> {
            var place = new BucketKey(container, key);
            if (wanted.contains(place)) {
                lastChanges.put(place, change);
            }
        }).isPresent();
    }

    /** Reports the client writes after a position, and returns the log's end. The result is empty if the log has a gap. */
    static OptionalLong readClientWrites(ChangeLog log, ContainerRef container, long from,
            BiConsumer<ObjectKey, Change> listener) throws ObjectStoreException {
        long after = from;
        while (log.read(Section.SINCE_FAILOVER_FOLLOWER, container, after,
                PAGE_SIZE) instanceof Feed.Changes<Change>(var changes)) {
            for (Change change : changes) {
                change.slot().filter(_ -> isClientWrite(change)).ifPresent(slot -> listener.accept(slot.key(), change));
                after = change.position();
            }
            if (changes.size() < PAGE_SIZE) {
                return OptionalLong.of(after);
            }
        }
        return OptionalLong.empty();
    }

    /** Late objects that the appliance fetched after the failover were written before it, so they do not count. */
    private static boolean isClientWrite(Change change) {
        return switch (change.kind()) {
            case PUT, MARKER, DELETE, MISSED ->
                !change.origin().by().equals(Origin.APPLIANCE.by()) && !change.origin().by().equals(EncryptionJob.NAME);
            case ACL, ATTRIBUTES, TAGS, UNTAGGED, LOCK, TIERED, RELEASED, RECALLED, RESTORING, RESTORED, STORED,
                    SETTINGS ->
                false;
        };
    }

    /**
     * The log says nothing about a version from an earlier failover: the next primary replicated only its final state,
     * without the deletes.
     */
    private static boolean isFromEarlierFailover(DivergentVersion left) {
        return left.here() || left.earlier();
    }

    /** Returns whether the key's last change was made by an operator who recovered a write. */
    boolean wasTaken(DivergentVersion left) {
        return Optional.ofNullable(lastChanges.get(new BucketKey(left.container().ref(), left.key())))
                .filter(change -> change.origin().by().equals(RECOVERY_ORIGIN)).isPresent();
    }

    /** Returns whether the key is unchanged since the failover, so that the divergent version is its latest. */
    boolean isLatest(DivergentVersion left) {
        return completeLogs.contains(left.container().ref()) && conflictOf(left).isEmpty();
    }

    /** Returns why an object is recovered only if an operator names its key. */
    Optional<String> conflictOf(DivergentVersion left) {
        if (isFromEarlierFailover(left) || truncatedLogs.contains(left.container().ref())) {
            return Optional.of(
                    "clients may have changed it since the failover; if it is still wanted, take it by its key, and"
                            + " with --as if another object has that key");
        }
        return Optional.ofNullable(lastChanges.get(new BucketKey(left.container().ref(), left.key()))).map(change -> {
            String time = " here at " + change.time().truncatedTo(ChronoUnit.SECONDS);
            if (change.kind() != Change.Kind.PUT) {
                return "it was deleted" + time + "; if it is still wanted, take it by its key";
            }
            return (change.origin().by().equals(RECOVERY_ORIGIN)
                    ? "another version of it was taken"
                    : "it was written again")
                    + time + "; take this one under another key, with --as";
        });
    }

    /**
     * Stops retaining the change log of containers that have no divergent writes.
     *
     * @param settled whether both sites agree on a container, and nothing in it awaits an operator
     */
    static void releaseLogs(ChangeLog log, SettledCheck settled) throws ObjectStoreException, IOException {
        List<ContainerRef> page = log.containersWithChanges(Section.SINCE_FAILOVER_FOLLOWER, Optional.empty(),
                PAGE_SIZE);
        while (!page.isEmpty()) {
            for (ContainerRef container : page) {
                if (settled.test(container)) {
                    log.unfollow(Section.SINCE_FAILOVER_FOLLOWER, container);
                }
            }
            page = log.containersWithChanges(Section.SINCE_FAILOVER_FOLLOWER, Optional.of(page.getLast()), PAGE_SIZE);
        }
    }

    /** Tests whether a container has no divergent writes left. It may call the peer. */
    interface SettledCheck {
        boolean test(ContainerRef container) throws IOException, ObjectStoreException;
    }
}
