package io.spillway.replication.failover;

import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

import io.spillway.cluster.api.change.ChangeLog;
import io.spillway.cluster.api.change.ChangeLog.Change;
import io.spillway.cluster.api.change.ChangeLog.Feed;
import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.directory.DivergentChange;
import io.spillway.cluster.directory.ObjectHead;
import io.spillway.cluster.directory.Section;
import io.spillway.cluster.directory.engine.port.SiteDirectory;
import io.spillway.replication.protocol.DivergenceQuery;
import io.spillway.replication.protocol.DivergentChangePage.Entry;

/** Decides which divergent metadata changes of a page would undo what clients did since the failover. */
final class MetadataConflicts {
    private static final int PAGE_SIZE = 1_000;
    private static final Set<Change.Kind> METADATA = Set.of(Change.Kind.TAGS, Change.Kind.UNTAGGED,
            Change.Kind.ACL, Change.Kind.ATTRIBUTES, Change.Kind.SETTINGS);

    private final SiteDirectory directory;
    private final DivergenceQuery wanted;
    private final Set<VersionId> versions;
    /** The page's versions that no client has changed; {@link VersionId#NULL} stands for the bucket's settings. */
    private final Map<ContainerRef, Set<VersionId>> unchanged = new HashMap<>();

    MetadataConflicts(SiteDirectory directory, DivergenceQuery wanted, List<Entry> page) {
        this.directory = directory;
        this.wanted = wanted;
        this.versions = page.stream().map(entry -> entry.change().version()).collect(Collectors.toSet());
    }

    /** Returns why a change must not be applied, and what the operator can do. */
    Optional<String> findConflict(Entry entry) throws ObjectStoreException {
        if (directory.findContainer(entry.container().ref()).isEmpty()) {
            return Optional.of("the bucket does not exist here");
        }
        boolean named = wanted.key().isPresent();
        return switch (entry.change().kind()) {
            case LOCK -> unless(entry.change().stays().isPresent() || hasSameLock(entry),
                    "the lock here differs, and stays in force; drop this entry");
            case MARKER -> unless(named, "it is a delete; take it by its key, or drop it");
            case DELETE -> unless(wanted.version().isPresent(),
                    "it is a permanent delete; take it by its key and --version-id, or drop it");
            case ACL, TAGS, ATTRIBUTES -> unless(named || isUnchanged(entry),
                    "its metadata may have changed here since the failover; take it by its key, or drop it");
            case SETTINGS -> unless(wanted.version().isPresent() || isUnchanged(entry),
                    "the settings may have changed here since the failover; take or drop them with --settings");
        };
    }

    private static Optional<String> unless(boolean allowed, String reason) {
        return allowed ? Optional.empty() : Optional.of(reason);
    }

    private boolean hasSameLock(Entry entry) throws ObjectStoreException {
        ObjectHead head = entry.change().head().orElseThrow();
        return directory.findVersionById(entry.container().ref(), head.key(), entry.change().version())
                .filter(version -> version.head().lock().equals(head.lock())).isPresent();
    }

    private boolean isUnchanged(Entry entry) throws ObjectStoreException {
        ContainerRef container = entry.container().ref();
        // The change log reaches back to the latest failover only.
        if (directory.stream().replicationState(container).epochs().getLast().first() != entry.change().position()
                + 1) {
            return false;
        }
        if (!unchanged.containsKey(container)) {
            unchanged.put(container, readLog(container));
        }
        return unchanged.get(container).contains(entry.change().version());
    }

    private Set<VersionId> readLog(ContainerRef container) throws ObjectStoreException {
        Set<VersionId> left = new HashSet<>(versions);
        long after = 0;
        while (directory.changeLog().read(Section.SINCE_FAILOVER_FOLLOWER, container, after,
                PAGE_SIZE) instanceof Feed.Changes<Change>(var changes)) {
            for (Change change : changes) {
                if (METADATA.contains(change.kind()) && !change.origin().by().equals(DivergentChange.ORIGIN)) {
                    left.remove(change.slot().map(ChangeLog.Slot::version).orElse(VersionId.NULL));
                }
                after = change.position();
            }
            if (changes.size() < PAGE_SIZE) {
                return Collections.unmodifiableSet(left);
            }
        }
        return Set.of();
    }
}
