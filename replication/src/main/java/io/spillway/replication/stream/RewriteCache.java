package io.spillway.replication.stream;

import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.format.FormatFeature;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.directory.Rewrites;
import io.spillway.cluster.directory.Section;
import io.spillway.cluster.directory.engine.port.SiteDirectory;

/** Keeps the {@link Rewrites} of buckets with a long backlog, which would otherwise be read for every section. */
final class RewriteCache {
    /** A section reads this many changes by itself in about a millisecond. */
    private static final int SHORT_BACKLOG = 10_000;
    /** One search covers about a hundred sections, and its result takes 5 MB at most. */
    private static final int RANGE = 50_000;

    private final SiteDirectory directory;
    private final Map<ContainerRef, Rewrites> known = new ConcurrentHashMap<>();

    RewriteCache(SiteDirectory directory) {
        this.directory = directory;
    }

    /** Returns what a section from this position needs, or empty if it can search by itself. */
    Optional<Rewrites> find(ContainerRef container, Section.Standing there) throws ObjectStoreException {
        long from = there.received();
        Section.Standing here = directory.stream().replicationState(container);
        if (from == 0 && !there.whole() || here.position() - from < SHORT_BACKLOG
                || !directory.levels().has(FormatFeature.ORDERED_REPLICATION)) {
            known.remove(container);
            return Optional.empty();
        }
        long to = from + Section.MAX_CHANGES;
        Rewrites found = known.get(container);
        if (found == null || !found.covers(from, to) || here.position() - found.asOf() > RANGE
                || !found.epoch().equals(here.epochs().getLast())) {
            found = directory.stream().findRewrites(container, from, from + RANGE);
            known.put(container, found);
        }
        return Optional.of(found).filter(range -> range.covers(from, to)).map(range -> range.slice(from, to));
    }

    void forget(Predicate<ContainerRef> containers) {
        known.keySet().removeIf(containers);
    }
}
