package io.spillway.tier.audit;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

import io.spillway.cloud.api.CloudKey;
import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.transition.Candidates.ContainerEntry;
import io.spillway.cluster.api.transition.GarbageNote;
import io.spillway.cluster.api.transition.Intent;
import io.spillway.cluster.api.transition.Intent.Movement;
import io.spillway.cluster.api.transition.RemoteObjects;
import io.spillway.cluster.api.transition.TransitionState.Attempted;
import io.spillway.cluster.api.transition.TransitionState.RemoteObject;
import io.spillway.tier.audit.AuditBudget.Totals;
import io.spillway.tier.audit.AuditReport.Figure;
import io.spillway.tier.audit.ReferenceSorter.Reference;
import io.spillway.tier.evidence.KeptVersions;
import io.spillway.tier.proof.RemoteVerifier;
import io.spillway.tier.targets.Target;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** All references from the directory to a target: versions, garbage notes and uploads in progress. */
final class TargetReferences implements AutoCloseable {
    private static final int CONTAINER_PAGE_SIZE = 100;
    private static final int PAGE_SIZE = 500;
    private static final Logger LOG = LoggerFactory.getLogger(TargetReferences.class);

    private final AuditPorts ports;
    private final Target target;
    private final AuditState state;
    private final ReferenceSorter references;
    private final SortedMap<Long, Totals> days = new TreeMap<>();
    private Totals all = Totals.NONE;
    private Totals aheadInTurn = Totals.NONE;
    private boolean complete = true;
    private final HalfDutyThrottle throttle = new HalfDutyThrottle();

    private TargetReferences(AuditPorts ports, Target target, AuditState state, Path folder) {
        this.ports = ports;
        this.target = target;
        this.state = state;
        this.references = new ReferenceSorter(folder);
    }

    /**
     * Scans intents, then garbage notes, then versions. References only move in that direction, so the scan sees each
     * at least once.
     */
    static TargetReferences scan(AuditPorts ports, Target target, AuditState state, Path folder)
            throws ObjectStoreException, IOException, InterruptedException {
        TargetReferences known = new TargetReferences(ports, target, state, folder);
        try {
            known.scanIntents();
            known.scanGarbage();
            known.scanObjects();
            known.references.sort();
            return known;
        } catch (ObjectStoreException | IOException | InterruptedException | RuntimeException e) {
            known.close();
            throw e;
        }
    }

    private interface ContainerScan {
        void read(ContainerRef container) throws ObjectStoreException, IOException, InterruptedException;
    }

    /** Scans one container. A failure marks the scan incomplete, so that its objects are not mistaken for orphans. */
    private void read(ContainerRef container, ContainerScan part)
            throws ObjectStoreException, IOException, InterruptedException {
        try {
            part.read(container);
        } catch (ObjectStoreException.Damaged | ObjectStoreException.Unavailable e) {
            complete = false;
            state.markListingIncomplete();
            state.noteUnaudited("bucket " + container + ": " + e.getMessage());
            LOG.warn("the remote objects of bucket {} are not audited in full: {}", container, e.getMessage());
        }
    }

    private void scanIntents() throws ObjectStoreException, IOException, InterruptedException {
        List<ContainerRef> page = ports.transitions().containersWithOpenIntents(Optional.empty(), CONTAINER_PAGE_SIZE);
        while (!page.isEmpty()) {
            for (ContainerRef container : page) {
                read(container, this::scanIntents);
            }
            page = ports.transitions().containersWithOpenIntents(Optional.of(page.getLast()), CONTAINER_PAGE_SIZE);
        }
    }

    private void scanIntents(ContainerRef container) throws ObjectStoreException, IOException, InterruptedException {
        List<Intent> page = ports.transitions().openIntents(container, Optional.empty(), PAGE_SIZE);
        while (!page.isEmpty()) {
            for (Intent intent : page) {
                if (intent.state() instanceof Attempted attempted && intent.movement() instanceof Movement.Tier tier) {
                    addOptionalReference(tier.target(), tier.fingerprint(), attempted.attempt().remoteKey());
                }
            }
            throttle.pause();
            page = ports.transitions().openIntents(container, Optional.of(page.getLast().id()), PAGE_SIZE);
        }
    }

    private void scanGarbage() throws ObjectStoreException, IOException, InterruptedException {
        state.resetFigure(Figure.REFUSED);
        Instant ever = Instant.ofEpochMilli(Long.MAX_VALUE);
        List<ContainerRef> page = ports.garbage().containersWithGarbage(ever, Optional.empty(), CONTAINER_PAGE_SIZE);
        while (!page.isEmpty()) {
            for (ContainerRef container : page) {
                read(container, each -> scanGarbage(each, ever));
            }
            page = ports.garbage().containersWithGarbage(ever, Optional.of(page.getLast()), CONTAINER_PAGE_SIZE);
        }
    }

    private void scanGarbage(ContainerRef container, Instant ever)
            throws ObjectStoreException, IOException, InterruptedException {
        List<GarbageNote> page = ports.garbage().dueRemoteNotes(container, ever, Optional.empty(), PAGE_SIZE);
        while (!page.isEmpty()) {
            for (GarbageNote note : page) {
                switch (note) {
                    case GarbageNote.LocalChunks _,GarbageNote.ExpiredVersions _ -> {
                        // These notes refer to local chunks or to versions that are scanned later.
                    }
                    case GarbageNote.DeadBytes _ -> {
                        // Versions still refer to this pack, so their scan finds it.
                    }
                    case GarbageNote.RemoteBytes bytes -> {
                        addOptionalReference(bytes.remote());
                        if (bytes.refusal().isPresent() && target.resolveKey(bytes.remote().target(),
                                bytes.remote().fingerprint(), bytes.remote().key()).isPresent()) {
                            state.add(Figure.REFUSED, bytes.remote().key());
                        }
                    }
                    case GarbageNote.RemoteAttempt attempt ->
                        addOptionalReference(attempt.target(), attempt.fingerprint(), attempt.remoteKey());
                }
            }
            throttle.pause();
            page = ports.garbage().dueRemoteNotes(container, ever, Optional.of(page.getLast()), PAGE_SIZE);
        }
    }

    private void addOptionalReference(String name, String fingerprint, String key) throws IOException {
        Optional<CloudKey> here = target.resolveKey(name, fingerprint, key);
        if (here.isPresent()) {
            add(new Reference(here.get().value(), "", Optional.empty()));
        }
    }

    private void addOptionalReference(RemoteObject object) throws IOException {
        if (isPaired(object)) {
            addOptionalReference(object.target(), object.fingerprint(), object.key());
        } else if (object.fingerprint().equals(target.fingerprint())) {
            add(new Reference(target.cloudKey(object.key()).value(), generation(object), Optional.empty()));
        }
    }

    /** Whether it is elsewhere, or in a pair that may include this target. */
    private boolean isPaired(RemoteObject object) {
        return !object.target().equals(target.name());
    }

    private String generation(RemoteObject object) {
        return target.exactRef(object).generation().toString();
    }

    /**
     * Returns the record of a remote object, or of its mirror, as it applies to this target; empty if it is stored
     * elsewhere.
     */
    static Optional<RemoteObjects.Held> resolveInTarget(Target target, RemoteObjects.Held referencedCount) {
        return target.resolve(referencedCount.object()).map(own -> new RemoteObjects.Held(referencedCount.id(), own,
                referencedCount.versions(), referencedCount.dead(),
                target.mirrorChecksum(referencedCount.object()).map(digest -> RemoteVerifier.toEvidence(digest,
                        referencedCount.first().at()))
                        .orElse(referencedCount.first()),
                referencedCount.proof()));
    }

    private void scanObjects() throws ObjectStoreException, IOException, InterruptedException {
        for (ContainerEntry container : KeptVersions.liveAndDeletedBuckets(ports.candidates())) {
            read(container.ref(), this::scanObjects);
        }
    }

    private void scanObjects(ContainerRef container) throws ObjectStoreException, IOException, InterruptedException {
        List<RemoteObjects.Held> page = ports.objects().page(container, 0, PAGE_SIZE);
        while (!page.isEmpty()) {
            for (RemoteObjects.Held object : page) {
                if (object.versions() == 0) {
                    // This is garbage, or a previous location that a move between targets may roll back to.
                    addOptionalReference(object.object());
                } else {
                    Optional<RemoteObjects.Held> own = resolveInTarget(target, object);
                    if (own.isPresent()) {
                        addRequiredReference(container, own.get());
                    }
                    if (isPaired(object.object())) {
                        // A repaired mirror has a different generation from the one in the pointer.
                        addOptionalReference(object.object());
                    }
                }
            }
            throttle.pause();
            page = ports.objects().page(container, page.getLast().id(), PAGE_SIZE);
        }
    }

    private void addRequiredReference(ContainerRef container, RemoteObjects.Held object) throws IOException {
        RemoteObject remote = object.object();
        long day = object.proof().at().getEpochSecond() / Duration.ofDays(1).toSeconds();
        boolean added = add(new Reference(target.cloudKey(remote.key()).value(), generation(remote),
                Optional.of(new Reference.Required(container, object.id(), remote.length(), day,
                        object.proof().doubt().isPresent()))));
        if (added) {
            all = all.plus(remote.length());
            if (ReferenceSorter.compare(target.cloudKey(remote.key()).value(), state.turn()) > 0) {
                aheadInTurn = aheadInTurn.plus(remote.length());
            }
            days.merge(day, new Totals(1, remote.length()), (sum, one) -> sum.plus(one.bytes()));
        }
    }

    /** Adds the reference, unless a resumed audit has already passed its key. */
    private boolean add(Reference reference) throws IOException {
        boolean ahead = ReferenceSorter.compare(reference.key(), state.cursor()) > 0;
        if (ahead) {
            references.add(reference);
        }
        return ahead;
    }

    /** Returns the references to the next key in listing order; empty at the end. */
    List<Reference> next() throws IOException {
        return references.next();
    }

    /** Returns the totals of referenced objects by the day of their last verification. */
    SortedMap<Long, Totals> totalsByDay() {
        return days;
    }

    Totals all() {
        return all;
    }

    /** Returns the totals of the referenced objects that follow the last one that was read in its turn. */
    Totals aheadInTurn() {
        return aheadInTurn;
    }

    /** Returns whether all buckets were readable, so that unreferenced objects are orphans. */
    boolean isComplete() {
        return complete;
    }

    @Override
    public void close() throws IOException {
        references.close();
    }
}
