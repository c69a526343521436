package io.spillway.replication.failover;

import java.io.IOException;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

import io.spillway.cluster.api.change.ChangeLog;
import io.spillway.cluster.api.change.ChangeLog.Change;
import io.spillway.cluster.api.change.ChangeLog.Feed;
import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.change.Origin;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.directory.DivergentChange;
import io.spillway.cluster.directory.Section;
import io.spillway.cluster.directory.engine.SiteDirectory;
import io.spillway.cluster.upkeep.EncryptionJob;
import io.spillway.replication.protocol.DivergentVersion;

/**
 * What clients changed since this site was promoted. The change log is retained while divergent writes remain; a
 * truncated log, or one from an earlier failover, gives no answer.
 */
final class ChangesSinceFailover {
    private static final int PAGE = 1_000;
    /** What a person has taken back was no client's. */
    static final String TAKEN = DivergentChange.ORIGIN;

    private final Map<Place, Change> last = new HashMap<>();
    private final Set<ContainerRef> known = new HashSet<>();
    private final Set<ContainerRef> unknown = new HashSet<>();

    private record Place(ContainerRef container, ObjectKey key) {}

    /** @param objects that were left behind */
    ChangesSinceFailover(SiteDirectory directory, List<DivergentVersion> objects) throws ObjectStoreException {
        Set<Place> wanted = new HashSet<>();
        objects.forEach(left -> wanted.add(new Place(left.container().ref(), left.key())));
        for (DivergentVersion left : objects) {
            ContainerRef container = left.container().ref();
            if (!isEarlier(left) && !known.contains(container) && !unknown.contains(container)
                    && directory.findContainer(container).isPresent()) {
                (read(directory.changeLog(), container, wanted) ? known : unknown).add(container);
            }
        }
    }

    /** Answers whether the log tells everything. */
    private boolean read(ChangeLog log, ContainerRef container, Set<Place> wanted) throws ObjectStoreException {
        long after = 0;
        while (log.read(Section.SINCE_CHOSEN, container, after, PAGE) instanceof Feed.Changes<Change>(var changes)) {
            for (Change change : changes) {
                change.slot().map(slot -> new Place(container, slot.key()))
                        .filter(place -> wanted.contains(place) && isOfClient(change))
                        .ifPresent(place -> last.put(place, change));
            }
            if (changes.size() < PAGE) {
                return true;
            }
            after = changes.getLast().position();
        }
        return false;
    }

    /** What had been late when this site was chosen, and came later, is older than the choice. */
    private static boolean isOfClient(Change change) {
        return switch (change.kind()) {
            case PUT, MARKER, DELETE, MISSED ->
                !change.origin().by().equals(Origin.APPLIANCE.by()) && !change.origin().by().equals(EncryptionJob.NAME);
            case ACL, ATTRIBUTES, TAGS, UNTAGGED, LOCK, TIERED, RELEASED, RECALLED, RESTORING, RESTORED, STORED,
                    SETTINGS ->
                false;
        };
    }

    /** The site that took writes after that told the other one what there was in the end, and not what was deleted. */
    private static boolean isEarlier(DivergentVersion left) {
        return left.here() || left.earlier();
    }

    /** Whether nobody has touched the key here since, so that what was left behind is the latest of it. */
    boolean isLatest(DivergentVersion left) {
        return known.contains(left.container().ref()) && reason(left).isEmpty();
    }

    /** Why an object does not come back unless a person names it. */
    Optional<String> reason(DivergentVersion left) {
        if (isEarlier(left) || unknown.contains(left.container().ref())) {
            return Optional.of(
                    "it is not known what clients have done to it since; if it is still wanted, take it by"
                            + " its key, and with --as if another object has that key");
        }
        return Optional.ofNullable(last.get(new Place(left.container().ref(), left.key()))).map(change -> {
            String time = " here at " + change.time().truncatedTo(ChronoUnit.SECONDS);
            if (change.kind() != Change.Kind.PUT) {
                return "it was deleted" + time + "; if it is still wanted, take it by its key";
            }
            return (change.origin().by().equals(TAKEN) ? "another version of it was taken" : "it was written again")
                    + time + "; take this one under another key, with --as";
        });
    }

    /**
     * Lets the log go of containers of which nothing is left behind.
     *
     * @param settled whether a container is at both sites what it is here, and nobody has to decide over anything in it
     */
    static void forget(ChangeLog log, Settled settled) throws ObjectStoreException, IOException {
        List<ContainerRef> page = log.pending(Section.SINCE_CHOSEN, Optional.empty(), PAGE);
        while (!page.isEmpty()) {
            for (ContainerRef container : page) {
                if (settled.test(container)) {
                    log.leave(Section.SINCE_CHOSEN, container);
                }
            }
            page = log.pending(Section.SINCE_CHOSEN, Optional.of(page.getLast()), PAGE);
        }
    }

    /** The other site may have to be asked. */
    interface Settled {
        boolean test(ContainerRef container) throws IOException, ObjectStoreException;
    }
}
