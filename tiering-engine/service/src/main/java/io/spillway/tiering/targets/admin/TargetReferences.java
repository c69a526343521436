package io.spillway.tiering.targets.admin;

import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;

import io.spillway.cloud.api.CloudKey;
import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.cluster.api.object.ObjectStat;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.registry.TargetRecords;
import io.spillway.cluster.api.text.Plural;
import io.spillway.cluster.api.transition.Candidates;
import io.spillway.cluster.api.transition.Garbage;
import io.spillway.cluster.api.transition.GarbageNote;
import io.spillway.cluster.api.transition.Intent;
import io.spillway.cluster.api.transition.Intent.Movement;
import io.spillway.cluster.api.transition.RemoteObjects;
import io.spillway.cluster.api.transition.RemoteObjects.RemoteUsage;
import io.spillway.cluster.api.transition.TransitionState;
import io.spillway.cluster.api.transition.TransitionState.Committed;
import io.spillway.cluster.api.transition.TransitionState.RemoteObject;
import io.spillway.cluster.api.transition.Transitions;
import io.spillway.cluster.directory.engine.adapter.DirectoryStream;
import io.spillway.tier.evidence.DeletedHistory;
import io.spillway.tier.evidence.KeptVersions;
import io.spillway.tier.targets.Targets;
import io.spillway.tiering.TierException;
import io.spillway.tiering.policy.PolicyRegistry;

/** Finds the policies, objects and open work that still refer to a target. */
public record TargetReferences(PolicyRegistry policies, Candidates candidates, RemoteObjects remote,
        Transitions transitions, Garbage garbage, DirectoryStream stream) {
    private static final int PAGE_SIZE = 1000;
    /** Finding one sampled object identifies a target, but a few may have been lost. */
    private static final int SAMPLE_SIZE = 8;
    /** Every garbage note is due by this instant. */
    private static final Instant END_OF_TIME = Instant.ofEpochMilli(Long.MAX_VALUE);

    /** Describes everything that still needs the target, with counts and remedies. */
    List<String> of(String target) throws ObjectStoreException {
        List<String> uses = liveReferences(target, false);
        AtomicLong notes = new AtomicLong();
        forEachGarbageNote(target, (_, note) -> notes.incrementAndGet());
        if (notes.get() > 0) {
            uses.add(notes
                    + " deleted or recalled objects still have bytes there (they are removed after tier.garbage-grace;"
                    + " if the target is permanently lost: spillway target remove " + target + " --lost)");
        }
        return uses;
    }

    /** Describes what still needs a lost target, ignoring garbage that awaits deletion. */
    List<String> liveReferences(String target) throws ObjectStoreException {
        return liveReferences(target, true);
    }

    private List<String> liveReferences(String target, boolean targetIsLost) throws ObjectStoreException {
        List<String> uses = new ArrayList<>();
        policies.policiesUsing(target).forEach(policy -> uses.add("policy " + policy
                + (protects(policy, target)
                        ? " protects its buckets there (change its \"protect\" first)"
                        : " has a rule that moves objects there (change the rule first)")));
        long objects = 0;
        long paired = 0;
        long moves = 0;
        for (Candidates.ContainerEntry container : KeptVersions.liveBuckets(candidates)) {
            Map<String, RemoteUsage> stored;
            try {
                stored = remote.usageByTarget(container.ref());
            } catch (ObjectStoreException.Damaged e) {
                // A salvage reads the targets of the bucket's namespace, and the backups in those of the default one.
                if ((container.name().namespace().contains(target) || NamespaceName.DEFAULT.contains(target))
                        && !(targetIsLost && e.isLostBucket())) {
                    throw e;
                }
                continue;
            }
            for (Map.Entry<String, RemoteUsage> there : stored.entrySet()) {
                if (there.getKey().equals(target)) {
                    objects += there.getValue().objects();
                } else if (includesTarget(there.getKey(), target)) {
                    paired += there.getValue().objects();
                }
            }
            moves += countOpenMoves(container.ref(), target);
        }
        DeletedHistory.findInTarget(target, candidates, remote).forEach(history -> uses.add(history.describe()));
        if (objects > 0) {
            uses.add(Plural.count(objects, "object", "is", "are")
                    + " stored there (move them with: spillway target evacuate " + target
                    + " --to OTHER, bring them back with: spillway object recall, or delete them)");
        }
        if (paired > 0) {
            uses.add(Plural.count(paired, "object", "has", "have")
                    + " one of two copies there (move those with: spillway target evacuate "
                    + target + " --to OTHER, or let their rule name other targets)");
        }
        if (moves > 0) {
            uses.add(Plural.count(moves, "object", "is", "are")
                    + " on the way there, or away from it with the final verification still to come (wait for that)");
        }
        return uses;
    }

    List<String> policiesProtectingTo(String target) {
        return policies.policiesUsing(target).stream().filter(policy -> protects(policy, target)).toList();
    }

    private boolean protects(String policy, String target) {
        return policies.newest(policy).flatMap(version -> version.policy().protect().target())
                .equals(Optional.of(target));
    }

    /** @throws TierException if the class would make protecting copies unreadable for hours */
    void requireFitClass(String target, String storageClass) throws TierException {
        Optional<String> policy = policiesProtectingTo(target).stream().findFirst();
        if (policy.isPresent() && ObjectStat.isArchive(storageClass)) {
            throw new TierException("policy " + policy.get() + " protects its buckets to target " + target
                    + ", so its class cannot be an archive; add another target for " + storageClass);
        }
    }

    /** Returns a sample of the remote objects that versions reference in a target. */
    List<RemoteObject> sample(String target) throws ObjectStoreException {
        List<RemoteObject> found = new ArrayList<>();
        for (Candidates.ContainerEntry container : KeptVersions.liveAndDeletedBuckets(candidates)) {
            try {
                for (var held = remote.page(container.ref(), 0, PAGE_SIZE); !held.isEmpty(); held = remote
                        .page(container.ref(), held.getLast().id(), PAGE_SIZE)) {
                    held.stream().filter(each -> each.versions() > 0 && includesTarget(each.object().target(), target))
                            .forEach(each -> found.add(each.object()));
                    if (found.size() >= SAMPLE_SIZE) {
                        return found.subList(0, SAMPLE_SIZE);
                    }
                }
            } catch (ObjectStoreException.Damaged _) {
                // Skip a damaged bucket, because its salvage may need this very target.
            }
        }
        return found;
    }

    /** Objects whose upload to a target has begun and is not committed. */
    long countArriving(String target) throws ObjectStoreException {
        long count = 0;
        for (var buckets = transitions.containersWithOpenIntents(Optional.empty(), PAGE_SIZE); !buckets
                .isEmpty(); buckets = transitions.containersWithOpenIntents(Optional.of(buckets.getLast()),
                        PAGE_SIZE)) {
            for (ContainerRef bucket : buckets) {
                for (var page = transitions.cohorts(bucket, 0, PAGE_SIZE); !page.isEmpty(); page = transitions
                        .cohorts(bucket, page.getLast().number(), PAGE_SIZE)) {
                    count += page.stream()
                            .filter(cohort -> cohort.course().movement() instanceof Movement.Tier tier
                                    && includesTarget(tier.target(), target) && isUnderWay(cohort.course().state()))
                            .mapToLong(cohort -> cohort.intents()).sum();
                }
            }
        }
        return count;
    }

    private static boolean isUnderWay(TransitionState state) {
        return state instanceof TransitionState.Uploading || state instanceof TransitionState.Uploaded
                || state instanceof TransitionState.Verified;
    }

    private long countOpenMoves(ContainerRef container, String target) throws ObjectStoreException {
        long count = 0;
        List<Intent> page = transitions.openIntents(container, Optional.empty(), PAGE_SIZE);
        while (!page.isEmpty()) {
            count += page.stream().filter(intent -> concerns(intent, target)).count();
            page = transitions.openIntents(container, Optional.of(page.getLast().id()), PAGE_SIZE);
        }
        return count;
    }

    private static boolean concerns(Intent intent, String target) {
        return intent.movement() instanceof Movement.Tier tier && (includesTarget(tier.target(), target)
                || intent.state() instanceof Committed there
                        && there.former().filter(former -> includesTarget(former.remote().target(), target))
                                .isPresent());
    }

    /** Whether a place is this target, or a pair that it belongs to. */
    private static boolean includesTarget(String place, String target) {
        return TargetRecords.members(place).contains(target);
    }

    /**
     * The garbage that awaits deletion in a target.
     *
     * @param objects the number of remote objects, each of which may be a pack
     */
    public record PendingGarbage(long objects, long bytes) {}

    PendingGarbage pendingGarbage(String target) throws ObjectStoreException {
        // The map has one entry per pack or large object, which several notes may share.
        Map<String, Long> lengths = new HashMap<>();
        forEachGarbageNote(target, (_, note) -> {
            switch (note) {
                case GarbageNote.RemoteBytes bytes -> lengths.put(bytes.remote().key(), bytes.remote().length());
                case GarbageNote.DeadBytes dead -> lengths.put(dead.remote().key(), dead.remote().length());
                case GarbageNote.RemoteAttempt _,GarbageNote.LocalChunks _,GarbageNote.ExpiredVersions _ -> {
                    // These notes name nothing that is known to be stored in the target.
                }
            }
        });
        return new PendingGarbage(lengths.size(), lengths.values().stream().mapToLong(Long::longValue).sum());
    }

    /** Abandons the garbage in a lost, unreferenced target. Mirrors in other targets are still deleted. */
    void abandonGarbage(String lost, Targets targets) throws ObjectStoreException {
        forEachGarbageNote(lost, (container, note) -> {
            Optional<GarbageNote> other = noteForOtherMirror(note, lost, targets);
            if (other.isPresent()) {
                garbage.defer(container, other.get());
            } else {
                garbage.removeNotes(container, List.of(note.id()));
            }
        });
    }

    /** Returns a garbage note for only the surviving mirror, whatever generation repairs have given it. */
    private static Optional<GarbageNote> noteForOtherMirror(GarbageNote note, String lost, Targets targets) {
        return switch (note) {
            case GarbageNote.RemoteBytes bytes ->
                attempt(note, bytes.remote().target(), bytes.remote().key(), lost, targets);
            case GarbageNote.RemoteAttempt attempt ->
                attempt(note, attempt.target(), attempt.remoteKey(), lost, targets);
            case GarbageNote.DeadBytes _,GarbageNote.LocalChunks _,GarbageNote.ExpiredVersions _ -> Optional.empty();
        };
    }

    private static Optional<GarbageNote> attempt(GarbageNote note, String place, String key, String lost,
            Targets targets) {
        return TargetRecords.members(place).stream().filter(member -> !member.equals(lost)).findFirst()
                .flatMap(targets::find)
                .map(other -> new GarbageNote.RemoteAttempt(note.id(), note.due(), other.name(), other.fingerprint(),
                        other.bucket(), other.bucketKey(new CloudKey(key)), Optional.empty(), Optional.empty(),
                        Optional.empty(), Optional.empty()));
    }

    private interface Visitor {
        void visit(ContainerRef container, GarbageNote note) throws ObjectStoreException;
    }

    /** Visits the target's garbage notes, including those of deleted buckets. */
    private void forEachGarbageNote(String target, Visitor visitor) throws ObjectStoreException {
        List<ContainerRef> containers = garbage.containersWithGarbage(END_OF_TIME, Optional.empty(), PAGE_SIZE);
        while (!containers.isEmpty()) {
            for (ContainerRef container : containers) {
                List<GarbageNote> page = garbage.dueRemoteNotes(container, END_OF_TIME, Optional.empty(), PAGE_SIZE);
                while (!page.isEmpty()) {
                    for (GarbageNote note : page) {
                        if (refersTo(note, target)) {
                            visitor.visit(container, note);
                        }
                    }
                    page = garbage.dueRemoteNotes(container, END_OF_TIME, Optional.of(page.getLast()), PAGE_SIZE);
                }
            }
            containers = garbage.containersWithGarbage(END_OF_TIME, Optional.of(containers.getLast()), PAGE_SIZE);
        }
    }

    private static boolean refersTo(GarbageNote note, String target) {
        return switch (note) {
            case GarbageNote.RemoteBytes bytes -> includesTarget(bytes.remote().target(), target);
            case GarbageNote.DeadBytes dead -> includesTarget(dead.remote().target(), target);
            case GarbageNote.RemoteAttempt attempt -> includesTarget(attempt.target(), target);
            case GarbageNote.LocalChunks _,GarbageNote.ExpiredVersions _ -> false;
        };
    }
}
