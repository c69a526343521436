package io.spillway.tier.audit;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;

import io.spillway.cloud.api.CloudException;
import io.spillway.cloud.api.CloudKey;
import io.spillway.cloud.api.CloudReader.UploadListing;
import io.spillway.cloud.api.CloudStore.TargetFinding;
import io.spillway.cloud.api.Listing.Item;
import io.spillway.cloud.api.Listing.Stored;
import io.spillway.cloud.api.UploadJournal.UploadId;
import io.spillway.cloud.api.owner.TargetOwnership;
import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.object.ObjectStat;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.transition.Candidates.Candidate;
import io.spillway.cluster.api.transition.Intent;
import io.spillway.cluster.api.transition.Intent.Generation;
import io.spillway.cluster.api.transition.RemoteObjects;
import io.spillway.cluster.api.transition.RemoteObjects.Cause;
import io.spillway.cluster.api.transition.RemoteObjects.Grade;
import io.spillway.cluster.api.transition.RemoteObjects.Note;
import io.spillway.cluster.api.transition.RemoteObjects.Proof;
import io.spillway.cluster.api.transition.TransitionState.Committed;
import io.spillway.cluster.api.transition.TransitionState.RemoteObject;
import io.spillway.cluster.api.transition.Transitions.Advance;
import io.spillway.tier.audit.AuditReport.Figure;
import io.spillway.tier.audit.References.Reference;
import io.spillway.tier.backup.BackupKeys;
import io.spillway.tier.backup.BackupName;
import io.spillway.tier.backup.ClusterFolders;
import io.spillway.tier.evidence.KeptVersions;
import io.spillway.tier.fault.Step;
import io.spillway.tier.pack.NativeName;
import io.spillway.tier.pack.PackName;
import io.spillway.tier.protect.CopyJobs;
import io.spillway.tier.target.Target;
import io.spillway.tier.timeline.Timelines;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs or resumes one audit of a target, by merging its listing with the directory's references in key order. That
 * costs one request per thousand objects; the remaining budget verifies the least recently verified ones. A direct
 * request confirms every fault that the listing suggests.
 */
final class TargetAudit {

    /** After this many keys, the audit saves its results and pauses. */
    private static final int STRETCH = 1000;
    private static final Duration KEPT_EVERY = Duration.ofMinutes(1);
    /** The target has just verified the checksum of an upload this young, so a download would mostly add to the bill. */
    private static final Duration FRESH = Duration.ofDays(1);
    private static final int INTENTS = 500;
    private static final String KEYS = "/keys/";
    private static final String PROBES = "spillway-probe/";

    private static final Logger LOG = LoggerFactory.getLogger(TargetAudit.class);

    private final AuditPorts ports;
    private final Target target;
    private final AuditState state;
    private final Budget budget;
    private final Prover prover;
    /** Objects newer than this may be uploads in progress, and are not counted as orphans. */
    private final Instant settled;
    private final Map<ContainerRef, List<Note>> notes = new HashMap<>();
    private final Keeping keeping;
    private final BooleanSupplier stopped;
    private Budget.Aim aim = new Budget.Aim(Long.MIN_VALUE, 0, 0);
    private long seenOfLastDay;
    private long keptNanos = System.nanoTime();

    /** Saves the audit's progress, so that it resumes after a restart. */
    interface Keeping {
        void keep() throws ObjectStoreException;
    }

    /** @param longestUpload the minimum age of an orphan */
    TargetAudit(AuditPorts ports, Target target, AuditState state, AuditSettings settings, Duration longestUpload,
            Keeping keeping, BooleanSupplier stopped) throws CloudException {
        this.ports = ports;
        this.target = target;
        this.state = state;
        this.budget = new Budget(settings, state);
        // A shorter lock cannot keep deleted data beyond the erasure deadline.
        Instant erased = now().plus(settings.eraseWithin());
        this.prover = new Prover(target, budget, ports,
                stored -> stored.lockedUntil().filter(erased::isBefore).filter(_ -> !state.isLook())
                        .ifPresent(_ -> state.add(Figure.LOCKED, stored.key().value())));
        this.settled = now().minus(longestUpload);
        this.keeping = keeping;
        this.stopped = stopped;
    }

    /**
     * Runs the audit to completion.
     *
     * @throws CutShortException if it is suspended; the results so far are saved
     */
    void run() throws CloudException, ObjectStoreException, IOException, CutShortException, InterruptedException {
        budget.request();
        target.ownership().prove();
        inspect();
        // A resumed audit does not see every referenced key, so it cancels no uploads.
        Map<CloudKey, List<UploadId>> uploads = state.reached().isEmpty() ? oldUploads() : new HashMap<>();
        try (Known known = Known.of(ports, target, state, ports.scratch())) {
            if (!state.isLook()) {
                aim = budget.aim(known.days(), Budget.listing(known.held()), prover.readsAgain() ? 1 : Prover.REQUESTS,
                        prover.readsAgain());
            }
            try {
                compare(known, new Listed(target, budget, state.reached()), uploads.keySet());
            } finally {
                write();
            }
            if (known.isComplete()) {
                cancel(uploads);
            }
        }
    }

    /** Raises an alarm for provider settings that would delete or change objects, while some can still be saved. */
    private void inspect() throws CloudException, CutShortException {
        budget.request();
        String subject = "settings of target " + target.name();
        Optional<TargetFinding> danger = target.store().inspect().stream()
                .filter(finding -> finding.severity() == TargetFinding.Severity.DANGER).findFirst();
        if (danger.isPresent()) {
            ports.alarms().raise(subject, danger.get().what() + "; " + danger.get().remedy());
        } else {
            ports.alarms().clear(subject);
        }
    }

    /** Lists the multipart uploads of packs and backups that are too old to be in progress. */
    private Map<CloudKey, List<UploadId>> oldUploads() throws CloudException, CutShortException {
        budget.request();
        return target.openUploads(ports.cluster() + "/").stream()
                .filter(open -> open.begun().isBefore(settled) && (PackName.of(open.upload().key()).isPresent()
                        || BackupName.of(open.upload().key()).isPresent()))
                .map(UploadListing.Open::upload)
                .collect(Collectors.groupingBy(UploadId::key, HashMap::new, Collectors.toList()));
    }

    /** Cancels abandoned uploads, whose parts are billed. */
    private void cancel(Map<CloudKey, List<UploadId>> uploads) throws CloudException, CutShortException {
        for (List<UploadId> ofKey : uploads.values()) {
            for (UploadId upload : ofKey) {
                budget.request();
                target.store().cancel(upload);
                LOG.info("cancelled the orphaned multipart upload of {} in target {}", upload.key(),
                        target.name());
            }
        }
    }

    /**
     * Merges the listing with the references.
     *
     * @param uploads the keys of stale uploads; referenced keys are removed from it
     */
    private void compare(Known known, Listed listed, Set<CloudKey> uploads)
            throws CloudException, ObjectStoreException, IOException, CutShortException, InterruptedException {
        List<Item> there = listed.next();
        List<Reference> here = known.next();
        Leisure leisure = new Leisure();
        for (int keys = 1; !there.isEmpty() || !here.isEmpty(); keys++) {
            int order = there.isEmpty() ? 1 : here.isEmpty() ? -1 : key(there).compareTo(key(here));
            CloudKey key = order <= 0 ? key(there) : key(here);
            if (order < 0) {
                nobodys(there, known.isComplete());
            } else {
                uploads.remove(key);
                for (Reference reference : here) {
                    if (reference.held().isPresent()) {
                        neededOrDamaged(reference, reference.held().get(), order == 0 ? there : List.of());
                    }
                }
                if (order == 0) {
                    nobodys(unknown(there, here), known.isComplete());
                }
            }
            state.reached(key.value());
            there = order <= 0 ? listed.next() : there;
            here = order >= 0 ? known.next() : here;
            if (keys % STRETCH == 0) {
                write();
                goOn();
                leisure.rest();
            }
        }
    }

    /** Returns the listed generations of a key that no reference matches. */
    private static List<Item> unknown(List<Item> there, List<Reference> here) {
        return there.stream().filter(item -> here.stream().noneMatch(reference -> reference.generation().isEmpty()
                || item instanceof Stored stored && isSame(stored, reference))).toList();
    }

    private static boolean isSame(Stored stored, Reference reference) {
        return stored.ref().generation().toString().equals(reference.generation());
    }

    private static CloudKey key(List<?> same) {
        return switch (same.getFirst()) {
            case Item item -> item.key();
            case Reference reference -> new CloudKey(reference.key());
            default -> throw new IllegalArgumentException("expected a listing entry or a reference");
        };
    }

    private void goOn() throws ObjectStoreException, CutShortException {
        if (System.nanoTime() - keptNanos > KEPT_EVERY.toNanos()) {
            keeping.keep();
            keptNanos = System.nanoTime();
        }
        if (stopped.getAsBoolean()) {
            throw new CutShortException("it was interrupted, and continues from here");
        }
        if (!ports.targets().names().contains(target.name())) {
            throw new CutShortException("target " + target.name() + " was removed, or taken over by the other site");
        }
        if (!ports.breaker().admits(target)) {
            throw new CutShortException("target " + target.name() + " is paused");
        }
    }

    /** Checks a referenced object. Damaged metadata in one bucket does not end the audit. */
    private void neededOrDamaged(Reference reference, Reference.Held held, List<Item> there)
            throws CloudException, ObjectStoreException, CutShortException {
        try {
            needed(reference, held, there);
        } catch (ObjectStoreException.Damaged e) {
            LOG.warn("an object of bucket {} is not audited: {}", held.container(), e.getMessage());
        }
    }

    /** Verifies a referenced object if its listing entry is wrong or missing, or if the plan selects it. */
    private void needed(Reference reference, Reference.Held held, List<Item> there)
            throws CloudException, ObjectStoreException, CutShortException {
        state.add(Figure.OBJECTS, 1);
        state.add(Figure.BYTES, held.length());
        Optional<Stored> found = there.stream().filter(Stored.class::isInstance).map(Stored.class::cast)
                .filter(stored -> isSame(stored, reference) && stored.length() == held.length()).findFirst();
        boolean stands = found.isPresent();
        // A lifecycle rule at the provider may have archived the object.
        boolean archived = found.filter(Stored::archived).isPresent() && !ObjectStat.isArchive(target.storageClass());
        if (!stands || archived || held.doubtful()
                || ports.watch().hasMissed(target.name(), new CloudKey(reference.key()))) {
            prove(reference, held, archived || held.doubtful() ? Grade.SAMPLE : Grade.DIGEST, !archived);
        } else if (held.day() < aim.day() || (held.day() == aim.day() && seenOfLastDay++ < aim.ofLastDay())) {
            boolean whole = ports.random().nextDouble() < aim.whole()
                    && budget.allows(Prover.REQUESTS, held.length());
            if (whole) {
                prove(reference, held, Grade.WHOLE, true);
            } else if (!prover.readsAgain() && budget.allows(Prover.REQUESTS, 0)) {
                prove(reference, held,
                        budget.allows(Prover.REQUESTS, Prover.MOST_OF_A_SAMPLE) ? Grade.SAMPLE : Grade.DIGEST, true);
            }
        }
    }

    private void prove(Reference reference, Reference.Held known, Grade wanted, boolean keptItsClass)
            throws CloudException, ObjectStoreException, CutShortException {
        // It may have been deleted since the directory was read.
        Optional<RemoteObjects.Held> found = ports.objects().find(known.container(), known.id());
        Optional<RemoteObjects.Held> held = found.flatMap(now -> Known.own(target, now))
                .filter(now -> now.versions() > 0
                        && target.exact(now.object()).generation().toString().equals(reference.generation()));
        // The objects of a shredded account are unreadable on purpose.
        if (held.isEmpty() || !target.canRead(held.get().object())) {
            return;
        }
        // Suspect objects are read in full, because a lighter check could miss the damage.
        boolean damaged = ports.watch().hasMissed(target.name(), new CloudKey(reference.key()))
                || held.get().proof().doubt().filter(doubt -> doubt.cause() != Cause.ARCHIVED).isPresent();
        boolean fresh = !state.isRequested() && held.get().first().at().plus(FRESH).isAfter(now());
        Grade grade = fresh && wanted == Grade.WHOLE ? Grade.SAMPLE : wanted;
        Proof proof = prover.prove(known.container(), held.get(), damaged ? Grade.WHOLE : grade, now());
        // Intelligent-Tiering archives packs by design.
        if (keptItsClass && ObjectStat.mayArchive(target.storageClass()) && !damaged
                && proof.doubt().filter(doubt -> doubt.cause() == Cause.ARCHIVED).isPresent()) {
            proof = new Proof(Grade.DIGEST, now(), Optional.empty());
        }
        RemoteObject object = found.orElseThrow().object();
        if (!object.target().equals(target.name()) && (proof.doubt().isPresent() || known.doubtful())) {
            proof = repaired(object, proof);
        }
        if (proof.doubt().isPresent()) {
            state.doubt(known.container());
        } else {
            ports.watch().verified(object.target(), new CloudKey(reference.key()));
            state.add(switch (proof.grade()) {
                case DIGEST -> Figure.DIGESTS;
                case SAMPLE -> Figure.SAMPLES;
                case WHOLE -> Figure.WHOLE;
            }, 1);
        }
        notes.computeIfAbsent(known.container(), _ -> new ArrayList<>())
                .add(new Note(held.get().id(), object.key(), proof));
    }

    /**
     * Repairs an object of a pair from its other mirror, regardless of the budget.
     *
     * @param proof the result for this target's mirror
     * @return that result unchanged if no mirror is intact or a target is unavailable
     */
    private Proof repaired(RemoteObject object, Proof proof) {
        Optional<Target> pair = ports.targets().find(object.target())
                .filter(found -> found.fingerprint().equals(object.fingerprint()) && !found.pair().isEmpty());
        if (pair.isEmpty()) {
            return proof;
        }
        try {
            budget.read(2 * object.length());
            if (pair.get().repair(object)) {
                state.add(Figure.REPAIRED, object.key());
            } else if (proof.doubt().filter(doubt -> doubt.cause() == Cause.ARCHIVED).isPresent()) {
                // The digest matches, but the bytes are archived.
                return proof;
            }
            return new Proof(Grade.DIGEST, now(), Optional.empty());
        } catch (CloudException.Archived _) {
            restore(object);
            return proof;
        } catch (CloudException | IOException e) {
            LOG.warn("object {} failed verification in target {} and was not repaired: {}", object.key(), target.name(),
                    e.getMessage());
            return proof;
        }
    }

    /** Requests a restore of the archived mirror, so that the next audit can repair from it. */
    private void restore(RemoteObject object) {
        try {
            boolean _ = ports.restores().prepare(object);
        } catch (ObjectStoreException e) {
            LOG.warn("the good copy of {} cannot be restored now: {}", object.key(), e.getMessage());
        }
    }

    /** Counts orphaned and foreign objects. They are never deleted, because a restored directory may be incomplete. */
    private void nobodys(List<Item> there, boolean allKnown)
            throws CloudException, ObjectStoreException, CutShortException {
        for (Item item : there) {
            if (item instanceof Stored stored && stored.modified().isBefore(settled) && !isOurs(stored.key())) {
                boolean wasOurs = NativeName.is(stored.key())
                        ? isMarked(stored)
                        : PackName.of(stored.key()).isPresent() || BackupName.of(stored.key()).isPresent();
                if (!wasOurs) {
                    state.add(Figure.FOREIGN, stored.key().value());
                    state.add(Figure.FOREIGN_BYTES, stored.length());
                } else if (allKnown) {
                    state.add(Figure.UNOWNED, stored.key().value());
                    state.add(Figure.UNOWNED_BYTES, stored.length());
                }
            }
        }
    }

    /** Returns whether the object has Spillway's mark. A native name alone does not show who wrote it. */
    private boolean isMarked(Stored stored) throws CloudException, CutShortException {
        budget.request();
        try {
            return target.store().recorded(stored.ref().ref()).mark().isPresent();
        } catch (CloudException.NotFound _) {
            return false;
        }
    }

    /** Returns whether the key is a marker, probe, wrapped key, timeline or backup of Spillway. */
    private boolean isOurs(CloudKey key) throws ObjectStoreException {
        String name = key.value();
        return name.startsWith(TargetOwnership.MARKER.value()) || name.startsWith(PROBES)
                || ClusterFolders.of(key)
                        .filter(cluster -> name.startsWith(cluster + KEYS)
                                || name.startsWith(cluster + Timelines.FOLDER)
                                || name.startsWith(BackupKeys.namespaceFolder(cluster)))
                        .isPresent()
                || isBackup(key);
    }

    /** Returns whether the key is a backup of an existing bucket. */
    private boolean isBackup(CloudKey key) throws ObjectStoreException {
        Optional<ContainerRef> container = BackupKeys.container(key);
        try {
            return container.isPresent() && ports.candidates().container(container.get()).isPresent();
        } catch (ObjectStoreException.Damaged _) {
            return true;
        }
    }

    /** Saves the pending results, and schedules new uploads of bad objects that still have local bytes. */
    private void write() throws ObjectStoreException {
        for (Map.Entry<ContainerRef, List<Note>> each : notes.entrySet()) {
            try {
                write(each.getKey(), each.getValue());
            } catch (ObjectStoreException.Damaged | ObjectStoreException.NoSuchContainer e) {
                LOG.warn("the verification results of bucket {} were not saved: {}", each.getKey(), e.getMessage());
            }
        }
        notes.clear();
    }

    private void write(ContainerRef container, List<Note> proven) throws ObjectStoreException {
        ports.objects().note(container, proven);
        Set<String> wrong = new HashSet<>();
        for (Note note : proven) {
            note.proof().doubt().filter(doubt -> doubt.cause() != Cause.ARCHIVED)
                    .ifPresent(_ -> wrong.add(note.key()));
        }
        // A deleted bucket takes no new copies.
        if (!wrong.isEmpty() && ports.candidates().deleted().stream().noneMatch(gone -> gone.ref().equals(container))) {
            moveAnew(container, wrong);
            copyAgain(container, wrong);
        }
    }

    /** Revokes and replans the moves of bad objects whose local bytes are still intact. */
    private void moveAnew(ContainerRef container, Set<String> wrong) throws ObjectStoreException {
        List<Intent> page = ports.transitions().open(container, Optional.empty(), INTENTS);
        while (!page.isEmpty()) {
            for (Intent intent : page) {
                if (intent.state() instanceof Committed committed && wrong.contains(committed.remote().key())
                        && ports.chunks().holds(container, intent.generation())
                        && ports.journal().advance(Step.REVOKE, intent, committed.revoke("its copy in target "
                                + target.name() + " was missing or wrong")) instanceof Advance.Advanced) {
                    ports.journal().plan(container, intent.generation(), intent.cause(), intent.movement());
                    state.add(Figure.MOVED_ANEW, intent.generation().key().value());
                }
            }
            page = ports.transitions().open(container, Optional.of(page.getLast().id()), INTENTS);
        }
    }

    /** Protected objects whose copy is missing or wrong are copied again, if their local bytes are intact. */
    private void copyAgain(ContainerRef container, Set<String> wrong) throws ObjectStoreException {
        KeptVersions.each(ports.candidates(), container, page -> {
            List<Generation> copied = page.stream().filter(Candidate::hasCopy).map(Candidate::generation).toList();
            List<Generation> damaged = new ArrayList<>();
            for (Generation version : copied) {
                if (ports.objects().holding(container, version.version())
                        .filter(held -> wrong.contains(held.object().key())).isPresent()) {
                    damaged.add(version);
                }
            }
            CopyJobs.dropIfIntact(ports.chunks(), ports.queue(), container, damaged)
                    .forEach(version -> state.add(Figure.MOVED_ANEW, version.key().value()));
        });
    }

    private Instant now() {
        return ports.time().instant();
    }
}
