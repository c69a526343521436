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
import java.util.function.Consumer;
import java.util.stream.Collectors;

import io.spillway.cloud.api.CloudException;
import io.spillway.cloud.api.CloudKey;
import io.spillway.cloud.api.CloudReader.UploadListing;
import io.spillway.cloud.api.CloudStore.TargetFinding;
import io.spillway.cloud.api.Listing.Item;
import io.spillway.cloud.api.Listing.Stored;
import io.spillway.cloud.api.StoredObject;
import io.spillway.cloud.api.UploadJournal.UploadId;
import io.spillway.cloud.api.owner.TargetOwnership;
import io.spillway.cluster.api.alarm.AlarmKind;
import io.spillway.cluster.api.alarm.AlarmSubject;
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
import io.spillway.cluster.api.verdict.Depth;
import io.spillway.tier.audit.AuditReport.Figure;
import io.spillway.tier.audit.ReferenceSorter.Reference;
import io.spillway.tier.backup.BackupKeys;
import io.spillway.tier.backup.BackupName;
import io.spillway.tier.backup.ClusterFolders;
import io.spillway.tier.evidence.KeptVersions;
import io.spillway.tier.fault.Step;
import io.spillway.tier.pack.NativeName;
import io.spillway.tier.pack.PackName;
import io.spillway.tier.protect.CopyJobs;
import io.spillway.tier.targets.Target;
import io.spillway.tier.timeline.Timelines;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs or resumes one audit of a target, by merging its listing with the directory's references in key order. That
 * costs one request per thousand objects; the remaining budget reads packs in turn, and samples the least
 * recently verified of the others. A direct request confirms every fault that the listing suggests.
 */
final class TargetAudit {

    /** After this many keys, the audit saves its results and pauses. */
    private static final int KEYS_PER_BATCH = 1000;
    /** It also does so after it has read this many bytes. */
    private static final long BYTES_PER_BATCH = 1L << 30;
    private static final Duration CHECKPOINT_INTERVAL = Duration.ofMinutes(1);
    /**
     * The target has just verified the checksum of an upload this young, so a download would mostly add to the bill.
     */
    private static final Duration MIN_AGE_FOR_FULL_READ = Duration.ofDays(1);
    private static final int INTENT_PAGE_SIZE = 500;
    private static final String WRAPPED_KEYS_FOLDER = "/keys/";
    private static final String PROBE_PREFIX = "spillway-probe/";

    private static final Logger LOG = LoggerFactory.getLogger(TargetAudit.class);

    private final AuditPorts ports;
    private final Target target;
    private final AuditState state;
    private final AuditBudget budget;
    private final AuditVerifier verifier;
    /** Present if the audit reads everything: on request, or in a folder, where reading is free. */
    private final Optional<AuditVerifier> unmeteredVerifier;
    /** Objects newer than this may be uploads in progress, and are not counted as orphans. */
    private final Instant orphanCutoff;
    private final Map<ContainerRef, List<Note>> pendingResults = new HashMap<>();
    private final Checkpoint checkpoint;
    private final BooleanSupplier stopped;
    private AuditBudget.VerificationPlan plan = new AuditBudget.VerificationPlan(Long.MIN_VALUE, 0);
    private Optional<ReadingTurn> turn = Optional.empty();
    private long seenOfLastDay;
    private long lastCheckpointNanos = System.nanoTime();

    /** What an audit has learned of the bytes of one object. */
    private enum Coverage {
        /** All were read, or a fault was found. */
        FULL,
        /** The digest matches, and the bytes cannot be read without a retrieval. */
        ARCHIVED,
        PARTIAL,
        /** The object was deleted or shredded, or the target has just verified its upload. */
        NOT_DUE
    }

    /** Saves the audit's progress, so that it resumes after a restart. */
    interface Checkpoint {
        void save() throws ObjectStoreException;
    }

    /** @param longestUpload the minimum age of an orphan */
    TargetAudit(AuditPorts ports, Target target, AuditState state, AuditSettings settings, Depth depth,
            Duration longestUpload,
            Checkpoint checkpoint, BooleanSupplier stopped) throws CloudException {
        this.ports = ports;
        this.target = target;
        this.state = state;
        this.budget = new AuditBudget(settings, state);
        // A shorter lock cannot keep deleted data beyond the erasure deadline.
        Instant erased = now().plus(settings.eraseWithin());
        Consumer<StoredObject> noteLock = stored -> stored.lockedUntil().filter(erased::isBefore)
                .filter(_ -> !state.isListingOnly()).ifPresent(_ -> state.add(Figure.LOCKED, stored.key().value()));
        this.verifier = new AuditVerifier(target, budget, ports, noteLock);
        this.unmeteredVerifier = depth == Depth.FULL
                || (target.store().identity().isFolder() && verifier.statReadsAllBytes())
                        ? Optional.of(new AuditVerifier(target, budget.unmetered(), ports, noteLock))
                        : Optional.empty();
        this.orphanCutoff = now().minus(longestUpload);
        this.checkpoint = checkpoint;
        this.stopped = stopped;
    }

    /**
     * Runs the audit to completion.
     *
     * @throws AuditSuspendedException if it is suspended; the results so far are saved
     */
    void run() throws CloudException, ObjectStoreException, IOException, AuditSuspendedException, InterruptedException {
        budget.chargeRequest();
        target.ownership().verify();
        inspectTargetSettings();
        // A resumed audit does not see every referenced key, so it cancels no uploads.
        Map<CloudKey, List<UploadId>> uploads = state.cursor().isEmpty() ? listStaleUploads() : new HashMap<>();
        try (TargetReferences known = TargetReferences.scan(ports, target, state, ports.scratch())) {
            if (!state.isListingOnly() && unmeteredVerifier.isEmpty()) {
                planVerifications(known);
            }
            try {
                compareListingWithReferences(known, new TargetListing(target, budget, state.cursor()),
                        uploads.keySet());
            } finally {
                saveResults();
            }
            turn.ifPresent(ReadingTurn::finish);
            if (known.isComplete()) {
                cancel(uploads);
            }
        }
    }

    private void planVerifications(TargetReferences known) {
        long affordable = budget.affordableVerifications(AuditBudget.requestsToList(known.all().objects()));
        if (!ObjectStat.isArchive(target.storageClass())) {
            turn = Optional.of(
                    new ReadingTurn(state, known.all(), known.aheadInTurn(), affordable, budget.bytesLeft()));
        }
        plan = AuditBudget.planSamples(known.totalsByDay(), known.all().objects() <= affordable
                ? affordable
                : affordable - turn.map(ReadingTurn::maxObjects).orElse(0L));
    }

    /** Raises an alarm for provider settings that would delete or change objects, while some can still be saved. */
    private void inspectTargetSettings() throws CloudException, AuditSuspendedException {
        budget.chargeRequest();
        AlarmSubject subject = AlarmKind.TARGET_SETTINGS.of(target.name());
        Optional<TargetFinding> danger = target.store().inspect().stream()
                .filter(finding -> finding.severity() == TargetFinding.Severity.DANGER).findFirst();
        if (danger.isPresent()) {
            ports.alarms().raise(subject, danger.get().what() + "; " + danger.get().remedy());
        } else {
            ports.alarms().clear(subject);
        }
    }

    /** Lists the multipart uploads of packs and backups that are too old to be in progress. */
    private Map<CloudKey, List<UploadId>> listStaleUploads() throws CloudException, AuditSuspendedException {
        budget.chargeRequest();
        return target.openUploads(ports.cluster() + "/").stream()
                .filter(open -> open.begun().isBefore(orphanCutoff) && (PackName.of(open.upload().key()).isPresent()
                        || BackupName.of(open.upload().key()).isPresent()))
                .map(UploadListing.Open::upload)
                .collect(Collectors.groupingBy(UploadId::key, HashMap::new, Collectors.toList()));
    }

    /** Cancels abandoned uploads, whose parts are billed. */
    private void cancel(Map<CloudKey, List<UploadId>> uploads) throws CloudException, AuditSuspendedException {
        for (List<UploadId> ofKey : uploads.values()) {
            for (UploadId upload : ofKey) {
                budget.chargeRequest();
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
    private void compareListingWithReferences(TargetReferences known, TargetListing listed, Set<CloudKey> uploads)
            throws CloudException, ObjectStoreException, IOException, AuditSuspendedException, InterruptedException {
        List<Item> items = listed.next();
        List<Reference> references = known.next();
        HalfDutyThrottle throttle = new HalfDutyThrottle();
        long readBefore = state.count(Figure.BYTES_READ);
        for (int keys = 1; !items.isEmpty() || !references.isEmpty(); keys++) {
            int order = items.isEmpty()
                    ? 1
                    : references.isEmpty() ? -1 : keyOfGroup(items).compareTo(keyOfGroup(references));
            CloudKey key = order <= 0 ? keyOfGroup(items) : keyOfGroup(references);
            if (order < 0) {
                countUnreferenced(items, known.isComplete());
            } else {
                uploads.remove(key);
                for (Reference reference : references) {
                    if (reference.required().isPresent()) {
                        tryCheckReferenced(reference, reference.required().get(), order == 0 ? items : List.of());
                    }
                }
                if (order == 0) {
                    countUnreferenced(unreferencedItems(items, references), known.isComplete());
                }
            }
            state.setCursor(key.value());
            items = order <= 0 ? listed.next() : items;
            references = order >= 0 ? known.next() : references;
            if (keys % KEYS_PER_BATCH == 0 || state.count(Figure.BYTES_READ) - readBefore > BYTES_PER_BATCH) {
                readBefore = state.count(Figure.BYTES_READ);
                saveResults();
                checkpointAndCheckStop();
                throttle.pause();
            }
        }
    }

    /** Returns the listed generations of a key that no reference matches. */
    private static List<Item> unreferencedItems(List<Item> items, List<Reference> references) {
        return items.stream().filter(item -> references.stream().noneMatch(reference -> reference.generation().isEmpty()
                || item instanceof Stored stored && isSame(stored, reference))).toList();
    }

    private static boolean isSame(Stored stored, Reference reference) {
        return stored.ref().generation().toString().equals(reference.generation());
    }

    private static CloudKey keyOfGroup(List<?> same) {
        return switch (same.getFirst()) {
            case Item item -> item.key();
            case Reference reference -> new CloudKey(reference.key());
            default -> throw new IllegalArgumentException("expected a listing entry or a reference");
        };
    }

    private void checkpointAndCheckStop() throws ObjectStoreException, AuditSuspendedException {
        if (System.nanoTime() - lastCheckpointNanos > CHECKPOINT_INTERVAL.toNanos()) {
            checkpoint.save();
            lastCheckpointNanos = System.nanoTime();
        }
        if (stopped.getAsBoolean()) {
            throw new AuditSuspendedException("it was interrupted, and continues from here");
        }
        if (!ports.targets().names().contains(target.name())) {
            throw new AuditSuspendedException("target " + target.name()
                    + " was removed, or taken over by the other site");
        }
        if (!ports.breaker().admits(target)) {
            throw new AuditSuspendedException("target " + target.name() + " is paused");
        }
    }

    /** Checks a referenced object. Damaged metadata in one bucket does not end the audit. */
    private void tryCheckReferenced(Reference reference, Reference.Required held, List<Item> items)
            throws CloudException, ObjectStoreException, AuditSuspendedException {
        try {
            Coverage coverage = checkReferenced(reference, held, items);
            if (!state.isListingOnly() && coverage != Coverage.NOT_DUE) {
                state.add(Figure.DUE, 1);
                state.add(Figure.COVERED, coverage == Coverage.FULL ? 1 : 0);
                state.add(Figure.COLD, coverage == Coverage.ARCHIVED ? 1 : 0);
            }
        } catch (ObjectStoreException.Damaged e) {
            state.noteUnaudited("object " + reference.key() + ": " + e.getMessage());
            LOG.warn("an object of bucket {} is not audited: {}", held.container(), e.getMessage());
        }
    }

    /** Verifies a referenced object if its listing entry is wrong or missing, or if the plan selects it. */
    private Coverage checkReferenced(Reference reference, Reference.Required held, List<Item> items)
            throws CloudException, ObjectStoreException, AuditSuspendedException {
        state.add(Figure.OBJECTS, 1);
        state.add(Figure.BYTES, held.length());
        Optional<Stored> found = items.stream().filter(Stored.class::isInstance).map(Stored.class::cast)
                .filter(stored -> isSame(stored, reference) && stored.length() == held.length()).findFirst();
        boolean isListed = found.isPresent();
        // A lifecycle rule at the provider may have archived the object.
        boolean archived = found.filter(Stored::archived).isPresent() && !ObjectStat.isArchive(target.storageClass());
        boolean inTurn = turn.isPresent() && turn.get().takes(reference.key(), held.length());
        if (!isListed || archived || held.doubtful()
                || ports.watch().isBadMirror(target.name(), new CloudKey(reference.key()))) {
            Grade light = archived || held.doubtful() ? Grade.SAMPLE : Grade.DIGEST;
            return verify(verifier, reference, held, inTurn && !archived ? Grade.WHOLE : light, !archived);
        }
        if (unmeteredVerifier.isPresent() && !state.isListingOnly()) {
            return verify(unmeteredVerifier.get(), reference, held, Grade.WHOLE, true);
        }
        if (inTurn) {
            return verify(verifier, reference, held, Grade.WHOLE, true);
        }
        if ((held.day() < plan.day() || (held.day() == plan.day() && seenOfLastDay++ < plan.lastDayLimit()))
                && (!verifier.statReadsAllBytes() || turn.isEmpty())
                && budget.allows(AuditVerifier.MAX_REQUESTS_PER_OBJECT, 0)) {
            boolean sample = budget.allows(AuditVerifier.MAX_REQUESTS_PER_OBJECT,
                    AuditVerifier.MAX_SAMPLE_BYTES + turn.map(ReadingTurn::bytesToKeep).orElse(0L));
            return verify(verifier, reference, held, sample ? Grade.SAMPLE : Grade.DIGEST, true);
        }
        return Coverage.PARTIAL;
    }

    private Coverage verify(AuditVerifier by, Reference reference, Reference.Required known, Grade wanted,
            boolean keptItsClass) throws CloudException, ObjectStoreException, AuditSuspendedException {
        // It may have been deleted since the directory was read.
        Optional<RemoteObjects.Held> found = ports.objects().find(known.container(), known.id());
        Optional<RemoteObjects.Held> held = found.flatMap(now -> TargetReferences.resolveInTarget(target, now))
                .filter(now -> now.versions() > 0
                        && target.exactRef(now.object()).generation().toString().equals(reference.generation()));
        if (held.isEmpty() || target.isShredded(held.get().object())) {
            return Coverage.NOT_DUE;
        }
        if (!target.canDecrypt(held.get().object())) {
            state.noteUnaudited("object " + reference.key() + ": this appliance lacks its encryption key");
            return Coverage.NOT_DUE;
        }
        // Suspect objects are read in full, because a lighter check could miss the damage.
        boolean damaged = ports.watch().isBadMirror(target.name(), new CloudKey(reference.key()))
                || held.get().proof().doubt().filter(doubt -> doubt.cause() != Cause.ARCHIVED).isPresent();
        boolean fresh = !state.isRequested() && held.get().first().at().plus(MIN_AGE_FOR_FULL_READ).isAfter(now());
        Grade grade = fresh && wanted == Grade.WHOLE ? Grade.SAMPLE : wanted;
        Proof proof = by.verify(known.container(), held.get(), damaged ? Grade.WHOLE : grade, now());
        Coverage coverage = Coverage.PARTIAL;
        if (proof.doubt().isPresent() || proof.grade() == Grade.WHOLE) {
            coverage = Coverage.FULL;
        } else if (ObjectStat.isArchive(target.storageClass())) {
            coverage = Coverage.ARCHIVED;
        } else if (grade != wanted) {
            coverage = Coverage.NOT_DUE;
        }
        // Intelligent-Tiering archives packs by design.
        if (keptItsClass && ObjectStat.mayArchive(target.storageClass()) && !damaged
                && proof.doubt().filter(doubt -> doubt.cause() == Cause.ARCHIVED).isPresent()) {
            proof = new Proof(Grade.DIGEST, now(), Optional.empty());
            coverage = Coverage.ARCHIVED;
        }
        RemoteObject object = found.orElseThrow().object();
        if (!object.target().equals(target.name()) && (proof.doubt().isPresent() || known.doubtful())) {
            proof = repairFromMirror(object, proof);
        }
        if (proof.doubt().isPresent()) {
            state.markSuspect(known.container());
        } else {
            ports.watch().onVerified(object.target(), new CloudKey(reference.key()));
            state.add(switch (proof.grade()) {
                case DIGEST -> Figure.DIGESTS;
                case SAMPLE -> Figure.SAMPLES;
                case WHOLE -> Figure.WHOLE;
            }, 1);
        }
        pendingResults.computeIfAbsent(known.container(), _ -> new ArrayList<>())
                .add(new Note(held.get().id(), object.key(), proof));
        return coverage;
    }

    /**
     * Repairs an object of a pair from its other mirror, regardless of the budget.
     *
     * @param proof the result for this target's mirror
     * @return that result unchanged if no mirror is intact or a target is unavailable
     */
    private Proof repairFromMirror(RemoteObject object, Proof proof) {
        Optional<Target> pair = ports.targets().find(object.target())
                .filter(found -> found.fingerprint().equals(object.fingerprint()) && !found.pair().isEmpty());
        if (pair.isEmpty()) {
            return proof;
        }
        try {
            budget.chargeBytes(2 * object.length());
            if (pair.get().repair(object)) {
                state.add(Figure.REPAIRED, object.key());
            } else if (proof.doubt().filter(doubt -> doubt.cause() == Cause.ARCHIVED).isPresent()) {
                // The digest matches, but the bytes are archived.
                return proof;
            }
            return new Proof(Grade.DIGEST, now(), Optional.empty());
        } catch (CloudException.Archived _) {
            requestArchiveRestore(object);
            return proof;
        } catch (CloudException | IOException e) {
            LOG.warn("object {} failed verification in target {} and was not repaired: {}", object.key(), target.name(),
                    e.getMessage());
            return proof;
        }
    }

    /** Requests a restore of the archived mirror, so that the next audit can repair from it. */
    private void requestArchiveRestore(RemoteObject object) {
        try {
            boolean _ = ports.restores().ensureRestored(object);
        } catch (ObjectStoreException e) {
            LOG.warn("the good copy of {} cannot be restored now: {}", object.key(), e.getMessage());
        }
    }

    /** Counts orphaned and foreign objects. They are never deleted, because a restored directory may be incomplete. */
    private void countUnreferenced(List<Item> items, boolean allKnown)
            throws CloudException, ObjectStoreException, AuditSuspendedException {
        for (Item item : items) {
            if (item instanceof Stored stored && stored.modified().isBefore(orphanCutoff)
                    && !isInternalObject(stored.key())) {
                boolean wasOurs = NativeName.isNative(stored.key())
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
    private boolean isMarked(Stored stored) throws CloudException, AuditSuspendedException {
        budget.chargeRequest();
        try {
            return target.store().recorded(stored.ref().ref()).mark().isPresent();
        } catch (CloudException.NotFound _) {
            return false;
        }
    }

    /** Returns whether the key is a marker, probe, wrapped key, timeline or backup of Spillway. */
    private boolean isInternalObject(CloudKey key) throws ObjectStoreException {
        String name = key.value();
        return name.startsWith(TargetOwnership.MARKER.value()) || name.startsWith(PROBE_PREFIX)
                || ClusterFolders.of(key)
                        .filter(cluster -> name.startsWith(cluster + WRAPPED_KEYS_FOLDER)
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
    private void saveResults() throws ObjectStoreException {
        for (Map.Entry<ContainerRef, List<Note>> each : pendingResults.entrySet()) {
            try {
                saveResults(each.getKey(), each.getValue());
            } catch (ObjectStoreException.Damaged | ObjectStoreException.NoSuchContainer e) {
                if (e instanceof ObjectStoreException.Damaged) {
                    state.noteUnaudited("bucket " + each.getKey() + ": " + e.getMessage());
                }
                LOG.warn("the verification results of bucket {} were not saved: {}", each.getKey(), e.getMessage());
            }
        }
        pendingResults.clear();
    }

    private void saveResults(ContainerRef container, List<Note> proven) throws ObjectStoreException {
        ports.objects().saveVerifications(container, proven);
        Set<String> wrong = new HashSet<>();
        for (Note note : proven) {
            note.proof().doubt().filter(doubt -> doubt.cause() != Cause.ARCHIVED)
                    .ifPresent(_ -> wrong.add(note.key()));
        }
        // A deleted bucket takes no new copies.
        if (!wrong.isEmpty() && ports.candidates().deletedContainers().stream().noneMatch(gone -> gone.ref()
                .equals(container))) {
            replanMoves(container, wrong);
            copyAgain(container, wrong);
        }
    }

    /** Revokes and replans the moves of bad objects whose local bytes are still intact. */
    private void replanMoves(ContainerRef container, Set<String> wrong) throws ObjectStoreException {
        List<Intent> page = ports.transitions().openIntents(container, Optional.empty(), INTENT_PAGE_SIZE);
        while (!page.isEmpty()) {
            for (Intent intent : page) {
                if (intent.state() instanceof Committed committed && wrong.contains(committed.remote().key())
                        && ports.chunks().isIntact(container, intent.generation())
                        && ports.journal().advance(Step.REVOKE, intent, committed.revoke("its copy in target "
                                + target.name() + " was missing or wrong")) instanceof Advance.Advanced) {
                    ports.journal().plan(container, intent.generation(), intent.cause(), intent.movement());
                    state.add(Figure.MOVED_ANEW, intent.generation().key().value());
                }
            }
            page = ports.transitions().openIntents(container, Optional.of(page.getLast().id()), INTENT_PAGE_SIZE);
        }
    }

    /** Protected objects whose copy is missing or wrong are copied again, if their local bytes are intact. */
    private void copyAgain(ContainerRef container, Set<String> wrong) throws ObjectStoreException {
        KeptVersions.forEachPage(ports.candidates(), container, page -> {
            List<Generation> copied = page.stream().filter(Candidate::hasProtectionCopy).map(Candidate::generation)
                    .toList();
            List<Generation> damaged = new ArrayList<>();
            for (Generation version : copied) {
                if (ports.objects().findByVersion(container, version.version())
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
