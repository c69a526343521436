package io.spillway.tier.evacuate;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Future;

import io.spillway.cloud.api.CloudException;
import io.spillway.cloud.api.CloudKey;
import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.registry.TargetRecords;
import io.spillway.cluster.api.transition.Candidates.ContainerEntry;
import io.spillway.cluster.api.transition.Garbage;
import io.spillway.cluster.api.transition.GarbageNote;
import io.spillway.cluster.api.transition.Intent.Cause;
import io.spillway.cluster.api.transition.RemoteObjects;
import io.spillway.cluster.api.transition.RemoteObjects.Held;
import io.spillway.line.Parallel;
import io.spillway.line.meter.TransferId;
import io.spillway.line.meter.TransferMeters;
import io.spillway.line.meter.Work;
import io.spillway.tier.backup.Backup;
import io.spillway.tier.backup.BackupMaker;
import io.spillway.tier.evacuate.Evacuator.Directory;
import io.spillway.tier.evidence.KeptVersions;
import io.spillway.tier.move.MovePipeline;
import io.spillway.tier.move.PairRoute;
import io.spillway.tier.run.PolicyVersions;
import io.spillway.tier.targets.Target;
import io.spillway.tier.targets.Targets;
import io.spillway.tier.targets.Targets.Evacuation;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Moves mirrors out of an evacuating member of a pair. It stores no progress, because the directory shows which mirrors
 * remain.
 */
public final class MirrorEvacuator {
    private static final int PAGE_SIZE = 500;
    /** This matches the initial concurrency of other moves. */
    private static final int MAX_CONCURRENT_MOVES = 4;
    /** The pause after a scan that moved nothing. */
    private static final Duration IDLE_PAUSE = Duration.ofMinutes(5);
    /** A time at which all garbage notes are due. */
    private static final Instant FAR_FUTURE = Instant.ofEpochMilli(Long.MAX_VALUE);
    private static final Logger LOG = LoggerFactory.getLogger(MirrorEvacuator.class);

    private final Directory directory;
    private final Garbage garbage;
    private final PolicyVersions policies;
    private final Targets targets;
    private final MovePipeline pipeline;
    private final BackupMaker backups;
    /** The evacuations in effect during the last idle scan. */
    private Map<String, Evacuation> idleEvacuations = Map.of();
    private Instant pausedUntil = Instant.MIN;

    public MirrorEvacuator(Directory directory, Garbage garbage, PolicyVersions policies, Targets targets,
            MovePipeline pipeline,
            BackupMaker backups) {
        this.directory = directory;
        this.garbage = garbage;
        this.policies = policies;
        this.targets = targets;
        this.pipeline = pipeline;
        this.backups = backups;
    }

    /** Moves mirrors, unless a recent scan found nothing to do. */
    public void moveIfDue() throws ObjectStoreException, InterruptedException {
        Map<String, Evacuation> wanted = new HashMap<>();
        targets.names().forEach(name -> targets.evacuation(name).filter(evacuation -> !evacuation.paused())
                .ifPresent(evacuation -> wanted.put(name, evacuation)));
        Instant now = directory.time().instant();
        if (!wanted.isEmpty() && !(wanted.equals(idleEvacuations) && pausedUntil.isAfter(now))) {
            idleEvacuations = move() ? Map.of() : wanted;
            pausedUntil = now.plus(IDLE_PAUSE);
        }
    }

    /** Moves all mirrors that can move now, blocking until done. Returns whether any moved. */
    public synchronized boolean move() throws ObjectStoreException, InterruptedException {
        boolean any = false;
        for (String name : targets.names()) {
            Optional<Evacuation> evacuation = targets.evacuation(name).filter(wanted -> !wanted.paused());
            if (evacuation.isPresent()) {
                any |= move(name, evacuation.get());
            }
        }
        return any;
    }

    private boolean move(String source, Evacuation evacuation) throws ObjectStoreException, InterruptedException {
        boolean any = false;
        for (ContainerEntry container : KeptVersions.liveBuckets(directory.candidates())) {
            try {
                any |= move(container, source, evacuation);
            } catch (ObjectStoreException.Damaged | ObjectStoreException.Unavailable e) {
                LOG.warn("bucket {} is skipped while copies leave target {}: {}", container.name(), source,
                        e.getMessage());
            }
        }
        if (any) {
            backUp(evacuation.to(), backups::backUpNamespace);
        }
        return any;
    }

    private boolean move(ContainerEntry container, String source, Evacuation evacuation)
            throws ObjectStoreException, InterruptedException {
        Cause cause = new Cause.ByRequest(Evacuation.requestId(source, evacuation.to()),
                directory.time().instant());
        boolean any = false;
        Optional<Set<CloudKey>> used = Optional.empty();
        List<Held> page = directory.objects().page(container.ref(), 0, RemoteObjects.PAGE_SIZE);
        while (!page.isEmpty() && targets.evacuation(source).equals(Optional.of(evacuation))) {
            List<Held> copies = page.stream()
                    .filter(held -> held.versions() > 0 && isPairWith(held.object().target(), source)).toList();
            if (!copies.isEmpty()) {
                used = used.isPresent() ? used : Optional.of(garbageKeys(container.ref(), evacuation.to()));
                any |= move(container, copies, source, evacuation.to(), used.get(), cause);
            }
            page = directory.objects().page(container.ref(), page.getLast().id(), RemoteObjects.PAGE_SIZE);
        }
        if (any) {
            // The destination needs a backup, in case the pair's other member is lost.
            backUp(evacuation.to(), target -> backups.backUp(container.ref(), target));
        }
        return any;
    }

    private static boolean isPairWith(String name, String target) {
        List<String> members = TargetRecords.members(name);
        return members.size() == 2 && members.contains(target);
    }

    private boolean move(ContainerEntry container, List<Held> copies, String source, String destination,
            Set<CloudKey> used,
            Cause cause) throws InterruptedException {
        List<Future<Boolean>> moves = Parallel.runAll(copies, MAX_CONCURRENT_MOVES,
                Thread.ofPlatform().daemon().name("tiering-copy-", 0).factory(), copy -> {
                    Optional<PairRoute> route = targets.movePause(destination).isEmpty()
                            ? findRoute(copy.object().target(), source, destination).filter(found -> !policies
                                    .dropsOffSiteCopy(container, found.from().name(), found.to().name()))
                            : Optional.empty();
                    try (var _ = TransferMeters.NODE.of(new TransferId(TransferId.Kind.EVACUATION, source, ""))
                            .begin(Work.Point.UPLOAD, copy.object().length(), 1)) {
                        boolean moved = route.isPresent() && route.get().move(pipeline, container, copy,
                                used.contains(new CloudKey(copy.object().key())), cause);
                        Work.recordCompleted(0, moved ? copy.object().length() : 0);
                        return moved;
                    }
                });
        if (Thread.interrupted()) {
            throw new InterruptedException();
        }
        boolean any = false;
        for (Future<Boolean> move : moves) {
            if (move.state() == Future.State.SUCCESS) {
                any |= move.resultNow();
            } else {
                LOG.warn("could not move a mirror out of target {}; will retry: {}", source,
                        String.valueOf(move.exceptionNow()));
            }
        }
        return any;
    }

    /**
     * Returns a mirror's route; empty if a target is unavailable, or the destination already holds the other mirror.
     */
    private Optional<PairRoute> findRoute(String pair, String source, String destination) {
        String stays = TargetRecords.members(pair).stream().filter(member -> !member.equals(source)).findFirst()
                .orElseThrow();
        Optional<Target> from = targets.find(pair);
        Optional<Target> gaining = targets.find(destination);
        Optional<Target> to = targets.find(TargetRecords.pairName(stays, destination));
        return stays.equals(destination) || from.isEmpty() || gaining.isEmpty() || to.isEmpty()
                ? Optional.empty()
                : from.get().members().stream().filter(member -> member.name().equals(source)).findFirst()
                        .map(leaving -> new PairRoute(from.get(), leaving, gaining.get(), to.get()));
    }

    /** Returns the keys in a target that the bucket's garbage occupies or may occupy. */
    private Set<CloudKey> garbageKeys(ContainerRef container, String name) throws ObjectStoreException {
        Set<CloudKey> used = new HashSet<>();
        Optional<Target> target = targets.find(name);
        List<GarbageNote> page = garbage.dueRemoteNotes(container, FAR_FUTURE, Optional.empty(), PAGE_SIZE);
        while (target.isPresent() && !page.isEmpty()) {
            for (GarbageNote note : page) {
                switch (note) {
                    case GarbageNote.RemoteBytes bytes -> target.get().resolveKey(bytes.remote().target(),
                            bytes.remote().fingerprint(), bytes.remote().key()).ifPresent(used::add);
                    case GarbageNote.RemoteAttempt attempt -> target.get().resolveKey(attempt.target(),
                            attempt.fingerprint(), attempt.remoteKey()).ifPresent(used::add);
                    case GarbageNote.DeadBytes _,GarbageNote.LocalChunks _,GarbageNote.ExpiredVersions _ -> {
                        // These notes refer to live packs or local data.
                    }
                }
            }
            page = garbage.dueRemoteNotes(container, FAR_FUTURE, Optional.of(page.getLast()), PAGE_SIZE);
        }
        return used;
    }

    private interface BackupAction {
        Backup backUpTo(Target target) throws ObjectStoreException, CloudException, IOException;
    }

    /** Tries a backup. A failure loses nothing, because the old mirrors stay until one succeeds. */
    private void backUp(String name, BackupAction backing) {
        Optional<Target> target = targets.find(name);
        try {
            if (target.isPresent()) {
                Backup _ = backing.backUpTo(target.get());
            }
        } catch (CloudException | IOException | ObjectStoreException e) {
            LOG.warn("backup to target {} failed; will retry: {}", name, e.getMessage());
        }
    }
}
