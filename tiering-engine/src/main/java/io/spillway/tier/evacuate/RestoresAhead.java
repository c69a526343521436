package io.spillway.tier.evacuate;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.location.Location;
import io.spillway.cluster.api.location.Location.RemoteCopy;
import io.spillway.cluster.api.object.ObjectStat;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.transition.Candidates.Candidate;
import io.spillway.cluster.api.transition.Intent.Generation;
import io.spillway.cluster.api.transition.Metachunks;
import io.spillway.tier.archive.ArchiveRestores;
import io.spillway.tier.evacuate.Evacuator.Directory;
import io.spillway.tier.target.Target;
import io.spillway.tier.target.Targets;
import io.spillway.tier.target.Targets.Evacuation;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Restores archived packs well before their moves are planned. Moves are planned in batches and a restore takes hours,
 * so evacuating many small objects would otherwise take months.
 */
public final class RestoresAhead {
    /** Restored copies stay for a week. To move so much in that time takes 15 MiB/s. */
    private static final long MOST_BYTES = 8L << 40;
    /** One version per this many bytes is remembered, to track the progress of the moves. */
    private static final long MARKED = 1L << 30;
    /** After this time, other restore work gets to run. */
    private static final Duration TURN = Duration.ofSeconds(10);
    private static final Logger LOG = LoggerFactory.getLogger(RestoresAhead.class);

    private final Directory directory;
    private final Metachunks metachunks;
    private final Targets targets;
    private final ArchiveRestores restores;
    /** One scan for each evacuating archive target. */
    private final Map<String, Walk> walks = new HashMap<>();

    /** A walk that is ahead of the planned moves, in the same order. */
    private static final class Walk {
        private final HeldVersions versions;
        /** The current page's versions that are stored only in the target. */
        private final Deque<Generation> next = new ArrayDeque<>();
        private Optional<ContainerRef> container = Optional.empty();
        private String pack = "";
        private boolean over;
        /** The batches that were requested and have not moved yet. */
        private final Deque<Asked> asked = new ArrayDeque<>();
        private long bytes;
        private long unmarked;

        Walk(HeldVersions versions) {
            this.versions = versions;
        }

        /** Goes to the next version in the target; false at the end. */
        boolean isIn(String target) throws ObjectStoreException {
            while (next.isEmpty() && !over) {
                Optional<HeldVersions.Page> page = versions.next();
                over = page.isEmpty();
                container = page.map(found -> found.container().ref());
                page.ifPresent(found -> found.versions().stream()
                        .filter(one -> !one.local() && one.target().filter(target::equals).isPresent())
                        .map(Candidate::generation).forEach(next::add));
            }
            return !next.isEmpty();
        }
    }

    /** A batch of consecutive versions. It counts as moved once its last version has. */
    private record Asked(ContainerRef container, Generation last, long bytes, Instant at) {}

    public RestoresAhead(Directory directory, Metachunks metachunks, Targets targets, ArchiveRestores restores) {
        this.directory = directory;
        this.metachunks = metachunks;
        this.targets = targets;
        this.restores = restores;
    }

    /**
     * Requests the next restores for each evacuating archive. A restart rescans, but requests none twice.
     *
     * @return whether more can be requested at once
     */
    public synchronized boolean ask() throws ObjectStoreException {
        long end = System.nanoTime() + TURN.toNanos();
        for (String name : targets.names()) {
            Optional<Evacuation> evacuation = targets.evacuation(name);
            if (evacuation.isEmpty()) {
                walks.remove(name);
            } else if (!evacuation.get().paused() && targets.find(name).map(Target::storageClass)
                    .filter(ObjectStat::isArchive).isPresent()) {
                ask(name, walks.computeIfAbsent(name, _ -> new Walk(
                        new HeldVersions(directory.candidates(), directory.objects(), name))), end);
            }
        }
        return System.nanoTime() - end >= 0;
    }

    private void ask(String name, Walk walk, long end) throws ObjectStoreException {
        while (System.nanoTime() - end < 0 && hasRoom(name, walk) && walk.isIn(name)) {
            try {
                restore(walk, walk.next.getFirst());
            } catch (ObjectStoreException e) {
                LOG.info("target {} accepts no more restores for now: {}", name, e.getMessage());
                return;
            }
            walk.next.removeFirst();
        }
    }

    /** Returns whether enough restored bytes have moved or expired to request more. */
    private boolean hasRoom(String name, Walk walk) {
        while (walk.bytes >= MOST_BYTES) {
            Asked first = walk.asked.getFirst();
            if (waits(name, first) && first.at().plus(ArchiveRestores.KEPT).isAfter(directory.time().instant())) {
                return false;
            }
            walk.asked.removeFirst();
            walk.bytes -= first.bytes();
        }
        return true;
    }

    private boolean waits(String name, Asked asked) {
        try {
            return directory.candidates().exact(asked.container(), asked.last().key(), asked.last().version())
                    .flatMap(Candidate::target).filter(name::equals).isPresent();
        } catch (ObjectStoreException _) {
            // Its bucket is gone or damaged: there is nothing to wait for.
            return false;
        }
    }

    private void restore(Walk walk, Generation version) throws ObjectStoreException {
        ContainerRef container = walk.container.orElseThrow();
        Optional<RemoteCopy> copy = copy(container, version);
        // Neighbours share a pack.
        if (copy.isPresent() && !copy.get().key().equals(walk.pack)) {
            restores.ahead(copy.get());
            walk.pack = copy.get().key();
        }
        walk.bytes += version.length();
        walk.unmarked += version.length();
        if (walk.unmarked >= MARKED) {
            walk.asked.add(new Asked(container, version, walk.unmarked, directory.time().instant()));
            walk.unmarked = 0;
        }
    }

    /**
     * Returns the location of a version's first bytes, whose remote object holds all of it; empty if its metadata is
     * unreadable.
     */
    private Optional<RemoteCopy> copy(ContainerRef container, Generation version) {
        try {
            return metachunks.of(container, version).flatMap(all -> all.stream().findFirst())
                    .flatMap(first -> first.location() instanceof Location.Remote(RemoteCopy copy)
                            ? Optional.of(copy)
                            : Optional.empty());
        } catch (ObjectStoreException e) {
            LOG.info("could not request a restore of {}: {}", version.key(), e.getMessage());
            return Optional.empty();
        }
    }
}
