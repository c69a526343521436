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
import io.spillway.tier.targets.Target;
import io.spillway.tier.targets.Targets;
import io.spillway.tier.targets.Targets.Evacuation;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Restores archived packs well before their moves are planned. Moves are planned in batches and a restore takes hours,
 * so evacuating many small objects would otherwise take months.
 */
public final class RestorePrefetcher {
    /** Restored copies stay for a week. To move so much in that time takes 15 MiB/s. */
    private static final long MAX_RESTORED_BYTES = 8L << 40;
    /** One version per this many bytes is remembered, to track the progress of the moves. */
    private static final long BATCH_BYTES = 1L << 30;
    /** After this time, other restore work gets to run. */
    private static final Duration TIME_SLICE = Duration.ofSeconds(10);
    private static final Logger LOG = LoggerFactory.getLogger(RestorePrefetcher.class);

    private final Directory directory;
    private final Metachunks metachunks;
    private final Targets targets;
    private final ArchiveRestores restores;
    /** One scan for each evacuating archive target. */
    private final Map<String, Scan> scans = new HashMap<>();

    /** A walk that is ahead of the planned moves, in the same order. */
    private static final class Scan {
        private final TargetVersionScanner versions;
        /** The current page's versions that are stored only in the target. */
        private final Deque<Generation> next = new ArrayDeque<>();
        private Optional<ContainerRef> container = Optional.empty();
        private String pack = "";
        private boolean finished;
        /** The batches that were requested and have not moved yet. */
        private final Deque<RequestedBatch> requested = new ArrayDeque<>();
        private long bytes;
        private long batchBytes;

        Scan(TargetVersionScanner versions) {
            this.versions = versions;
        }

        /** Goes to the next version in the target; false at the end. */
        boolean advanceIn(String target) throws ObjectStoreException {
            while (next.isEmpty() && !finished) {
                Optional<TargetVersionScanner.Page> page = versions.next();
                finished = page.isEmpty();
                container = page.map(found -> found.container().ref());
                page.ifPresent(found -> found.versions().stream()
                        .filter(one -> !one.local() && one.target().filter(target::equals).isPresent())
                        .map(Candidate::generation).forEach(next::add));
            }
            return !next.isEmpty();
        }
    }

    /** A batch of consecutive versions. It counts as moved once its last version has. */
    private record RequestedBatch(ContainerRef container, Generation last, long bytes, Instant at) {}

    public RestorePrefetcher(Directory directory, Metachunks metachunks, Targets targets, ArchiveRestores restores) {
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
    public synchronized boolean requestRestores() throws ObjectStoreException {
        long end = System.nanoTime() + TIME_SLICE.toNanos();
        for (String name : targets.names()) {
            Optional<Evacuation> evacuation = targets.evacuation(name);
            if (evacuation.isEmpty()) {
                scans.remove(name);
            } else if (!evacuation.get().paused() && targets.find(name).map(Target::storageClass)
                    .filter(ObjectStat::isArchive).isPresent()) {
                requestRestores(name, scans.computeIfAbsent(name, _ -> new Scan(
                        new TargetVersionScanner(directory.candidates(), directory.objects(), name))), end);
            }
        }
        return System.nanoTime() - end >= 0;
    }

    private void requestRestores(String name, Scan scan, long end) throws ObjectStoreException {
        while (System.nanoTime() - end < 0 && isBelowByteLimit(name, scan) && scan.advanceIn(name)) {
            try {
                restore(scan, scan.next.getFirst());
            } catch (ObjectStoreException e) {
                LOG.info("target {} accepts no more restores for now: {}", name, e.getMessage());
                return;
            }
            scan.next.removeFirst();
        }
    }

    /** Returns whether enough restored bytes have moved or expired to request more. */
    private boolean isBelowByteLimit(String name, Scan scan) {
        while (scan.bytes >= MAX_RESTORED_BYTES) {
            RequestedBatch first = scan.requested.getFirst();
            if (isStillInTarget(name, first) && first.at().plus(ArchiveRestores.RESTORED_COPY_LIFETIME)
                    .isAfter(directory.time().instant())) {
                return false;
            }
            scan.requested.removeFirst();
            scan.bytes -= first.bytes();
        }
        return true;
    }

    private boolean isStillInTarget(String name, RequestedBatch requested) {
        try {
            return directory.candidates().findVersion(requested.container(), requested.last().key(),
                    requested.last().version())
                    .flatMap(Candidate::target).filter(name::equals).isPresent();
        } catch (ObjectStoreException _) {
            // Its bucket is gone or damaged: there is nothing to wait for.
            return false;
        }
    }

    private void restore(Scan scan, Generation version) throws ObjectStoreException {
        ContainerRef container = scan.container.orElseThrow();
        Optional<RemoteCopy> copy = remoteLocation(container, version);
        // Neighbours share a pack.
        if (copy.isPresent() && !copy.get().key().equals(scan.pack)) {
            restores.requestInAdvance(copy.get());
            scan.pack = copy.get().key();
        }
        scan.bytes += version.length();
        scan.batchBytes += version.length();
        if (scan.batchBytes >= BATCH_BYTES) {
            scan.requested.add(new RequestedBatch(container, version, scan.batchBytes, directory.time().instant()));
            scan.batchBytes = 0;
        }
    }

    /**
     * Returns the location of a version's first bytes, whose remote object holds all of it; empty if its metadata is
     * unreadable.
     */
    private Optional<RemoteCopy> remoteLocation(ContainerRef container, Generation version) {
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
