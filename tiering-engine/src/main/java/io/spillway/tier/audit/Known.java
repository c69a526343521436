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
import io.spillway.tier.audit.AuditReport.Figure;
import io.spillway.tier.audit.Budget.SameDay;
import io.spillway.tier.audit.References.Reference;
import io.spillway.tier.evidence.KeptVersions;
import io.spillway.tier.proof.Proofs;
import io.spillway.tier.target.Target;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** All references from the directory to a target: versions, garbage notes and uploads in progress. */
final class Known implements AutoCloseable {
    private static final int CONTAINERS = 100;
    private static final int ROWS = 500;
    private static final Logger LOG = LoggerFactory.getLogger(Known.class);

    private final AuditPorts ports;
    private final Target target;
    private final AuditState state;
    private final References references;
    private final SortedMap<Long, SameDay> days = new TreeMap<>();
    private long held;
    private boolean complete = true;
    private final Leisure leisure = new Leisure();

    private Known(AuditPorts ports, Target target, AuditState state, Path folder) {
        this.ports = ports;
        this.target = target;
        this.state = state;
        this.references = new References(folder);
    }

    /**
     * Scans intents, then garbage notes, then versions. References only move in that direction, so the scan sees each
     * at least once.
     */
    static Known of(AuditPorts ports, Target target, AuditState state, Path folder)
            throws ObjectStoreException, IOException, InterruptedException {
        Known known = new Known(ports, target, state, folder);
        try {
            known.moves();
            known.garbage();
            known.objects();
            known.references.sort();
            return known;
        } catch (ObjectStoreException | IOException | InterruptedException | RuntimeException e) {
            known.close();
            throw e;
        }
    }

    private interface Part {
        void read(ContainerRef container) throws ObjectStoreException, IOException, InterruptedException;
    }

    /** Scans one container. A failure marks the scan incomplete, so that its objects are not mistaken for orphans. */
    private void read(ContainerRef container, Part part)
            throws ObjectStoreException, IOException, InterruptedException {
        try {
            part.read(container);
        } catch (ObjectStoreException.Damaged | ObjectStoreException.Unavailable e) {
            complete = false;
            state.leavesOut();
            LOG.warn("the remote objects of bucket {} are not audited in full: {}", container, e.getMessage());
        }
    }

    private void moves() throws ObjectStoreException, IOException, InterruptedException {
        List<ContainerRef> page = ports.transitions().containersWithOpenIntents(Optional.empty(), CONTAINERS);
        while (!page.isEmpty()) {
            for (ContainerRef container : page) {
                read(container, this::moves);
            }
            page = ports.transitions().containersWithOpenIntents(Optional.of(page.getLast()), CONTAINERS);
        }
    }

    private void moves(ContainerRef container) throws ObjectStoreException, IOException, InterruptedException {
        List<Intent> page = ports.transitions().open(container, Optional.empty(), ROWS);
        while (!page.isEmpty()) {
            for (Intent intent : page) {
                if (intent.state() instanceof Attempted attempted && intent.movement() instanceof Movement.Tier tier) {
                    perhaps(tier.target(), tier.fingerprint(), attempted.attempt().remoteKey());
                }
            }
            leisure.rest();
            page = ports.transitions().open(container, Optional.of(page.getLast().id()), ROWS);
        }
    }

    private void garbage() throws ObjectStoreException, IOException, InterruptedException {
        state.forget(Figure.REFUSED);
        Instant ever = Instant.ofEpochMilli(Long.MAX_VALUE);
        List<ContainerRef> page = ports.garbage().containersWithGarbage(ever, Optional.empty(), CONTAINERS);
        while (!page.isEmpty()) {
            for (ContainerRef container : page) {
                read(container, each -> garbage(each, ever));
            }
            page = ports.garbage().containersWithGarbage(ever, Optional.of(page.getLast()), CONTAINERS);
        }
    }

    private void garbage(ContainerRef container, Instant ever)
            throws ObjectStoreException, IOException, InterruptedException {
        List<GarbageNote> page = ports.garbage().remoteDue(container, ever, Optional.empty(), ROWS);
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
                        perhaps(bytes.remote());
                        if (bytes.refusal().isPresent() && target.keyHere(bytes.remote().target(),
                                bytes.remote().fingerprint(), bytes.remote().key()).isPresent()) {
                            state.add(Figure.REFUSED, bytes.remote().key());
                        }
                    }
                    case GarbageNote.RemoteAttempt attempt ->
                        perhaps(attempt.target(), attempt.fingerprint(), attempt.remoteKey());
                }
            }
            leisure.rest();
            page = ports.garbage().remoteDue(container, ever, Optional.of(page.getLast()), ROWS);
        }
    }

    private void perhaps(String name, String fingerprint, String key) throws IOException {
        Optional<CloudKey> here = target.keyHere(name, fingerprint, key);
        if (here.isPresent()) {
            add(new Reference(here.get().value(), "", Optional.empty()));
        }
    }

    private void perhaps(RemoteObject object) throws IOException {
        if (isPaired(object)) {
            perhaps(object.target(), object.fingerprint(), object.key());
        } else if (object.fingerprint().equals(target.fingerprint())) {
            add(new Reference(target.cloudKey(object.key()).value(), generation(object), Optional.empty()));
        }
    }

    /** Whether it is elsewhere, or in a pair that may include this target. */
    private boolean isPaired(RemoteObject object) {
        return !object.target().equals(target.name());
    }

    private String generation(RemoteObject object) {
        return target.exact(object).generation().toString();
    }

    /**
     * Returns the record of a remote object, or of its mirror, as it applies to this target; empty if it is stored
     * elsewhere.
     */
    static Optional<RemoteObjects.Held> own(Target target, RemoteObjects.Held held) {
        return target.own(held.object()).map(own -> new RemoteObjects.Held(held.id(), own, held.versions(), held.dead(),
                target.evidence(held.object()).map(digest -> Proofs.evidence(digest, held.first().at()))
                        .orElse(held.first()),
                held.proof()));
    }

    private void objects() throws ObjectStoreException, IOException, InterruptedException {
        for (ContainerEntry container : KeptVersions.buckets(ports.candidates())) {
            read(container.ref(), this::objects);
        }
    }

    private void objects(ContainerRef container) throws ObjectStoreException, IOException, InterruptedException {
        List<RemoteObjects.Held> page = ports.objects().page(container, 0, ROWS);
        while (!page.isEmpty()) {
            for (RemoteObjects.Held object : page) {
                if (object.versions() == 0) {
                    // This is garbage, or a previous location that a move between targets may roll back to.
                    perhaps(object.object());
                } else {
                    Optional<RemoteObjects.Held> own = own(target, object);
                    if (own.isPresent()) {
                        held(container, own.get());
                    }
                    if (isPaired(object.object())) {
                        // A repaired mirror has a different generation from the one in the pointer.
                        perhaps(object.object());
                    }
                }
            }
            leisure.rest();
            page = ports.objects().page(container, page.getLast().id(), ROWS);
        }
    }

    private void held(ContainerRef container, RemoteObjects.Held object) throws IOException {
        RemoteObject remote = object.object();
        long day = object.proof().at().getEpochSecond() / Duration.ofDays(1).toSeconds();
        boolean added = add(new Reference(target.cloudKey(remote.key()).value(), generation(remote),
                Optional.of(new Reference.Held(container, object.id(), remote.length(), day,
                        object.proof().doubt().isPresent()))));
        if (added) {
            held++;
            days.merge(day, new SameDay(1, remote.length()), (sum, one) -> sum.plus(one.bytes()));
        }
    }

    /** Adds the reference, unless a resumed audit has already passed its key. */
    private boolean add(Reference reference) throws IOException {
        boolean ahead = References.compare(reference.key(), state.reached()) > 0;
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
    SortedMap<Long, SameDay> days() {
        return days;
    }

    long held() {
        return held;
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
