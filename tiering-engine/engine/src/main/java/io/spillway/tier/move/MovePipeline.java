package io.spillway.tier.move;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

import io.spillway.cloud.api.CloudException;
import io.spillway.cloud.api.CloudSource.CorruptSourceException;
import io.spillway.cluster.api.alarm.AlarmBook;
import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.encryption.CipherFormat;
import io.spillway.cluster.api.location.Location.RemoteCopy;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.transition.Candidates.Candidate;
import io.spillway.cluster.api.transition.Candidates.ContainerEntry;
import io.spillway.cluster.api.transition.Intent;
import io.spillway.cluster.api.transition.Intent.Generation;
import io.spillway.cluster.api.transition.Intent.IntentId;
import io.spillway.cluster.api.transition.Intent.Movement;
import io.spillway.cluster.api.transition.TransitionState.Attempt;
import io.spillway.cluster.api.transition.TransitionState.Committed;
import io.spillway.cluster.api.transition.TransitionState.Planned;
import io.spillway.cluster.api.transition.TransitionState.RemoteObject;
import io.spillway.cluster.api.transition.Transitions.CompactedPack;
import io.spillway.tier.pack.PackContentException;
import io.spillway.tier.pack.PackIdentity;
import io.spillway.tier.pack.PackLayout;
import io.spillway.tier.pack.PackName;
import io.spillway.tier.targets.Target;

/**
 * Moves batches of object versions. Each kind of move is the same stages with different ends:
 *
 * <pre>
 *                        select        read          encode, write, verify  commit
 * tier-out, protection,  Admission     SourceReader  PackWriter, Uploader   Committer
 *   evacuation
 * compaction, merge      PackContents  SourceReader  PackWriter, Uploader   Committer
 * recall                 (scheduler)   SourceReader  RecallWriter           RecallWriter
 * </pre>
 *
 * <p>The intents of a batch stay planned until its commit, so after any failure a later scan simply finds them again.
 * A batch of one may be huge, and stores each step instead ({@link ResumableUpload}). An object that a batch cannot
 * take is retried as a batch of one, which reports its fault. Threads may move different batches concurrently.
 *
 * @param scratch the folder for temporary files
 */
public record MovePipeline(Admission admission, SourceReader reader, Uploader uploader, Committer committer,
        RecallWriter recalls, AlarmBook alarms, Path scratch) {
    static final MoveResult AWAITING_RESTORE = new MoveResult.Waiting("it is being restored from an archive class");
    private static final String VERSION_GONE = "the version is gone";
    /** The limit applies per pack. More alarms would tell an operator nothing new. */
    private static final int MAX_DAMAGE_ALARMS = 10;

    /**
     * Moves intents that share a bucket and a movement, and blocks meanwhile.
     *
     * @param heartbeat run as objects complete, so that a slow batch is not taken for a target that hangs
     */
    public MoveResult move(List<Intent> intents, Runnable heartbeat) {
        Intent first = intents.getFirst();
        try {
            Optional<ContainerEntry> container = reader.versions().candidates().container(first.container());
            if (container.isEmpty()) {
                return abandonAll(intents, VERSION_GONE);
            }
            try {
                return switch (first.movement()) {
                    case Movement.Recall _ when intents.size() == 1 -> recalls.recallObject(container.get(), first);
                    case Movement.Recall(String from) -> recallBatch(container.get(), from, intents, heartbeat);
                    case Movement.Tier _ -> upload(container.get(), intents, heartbeat);
                };
            } catch (PackContentException | CorruptSourceException e) {
                return intents.size() == 1 ? handleUnreadable(first, e) : new MoveResult.Waiting(e);
            }
        } catch (ObjectStoreException | IOException e) {
            return new MoveResult.Waiting(e);
        }
    }

    private MoveResult upload(ContainerEntry container, List<Intent> intents, Runnable heartbeat)
            throws ObjectStoreException, IOException {
        long bytes = intents.stream().mapToLong(intent -> intent.generation().length()).sum();
        return switch (admission.decide(intents.getFirst(), bytes)) {
            case Admission.Decision.Abandon(String reason) -> abandonAll(intents, reason);
            // A target that is too full for the batch may still take some of its objects.
            case Admission.Decision.Defer(String reason) ->
                intents.size() == 1 ? new MoveResult.Waiting(reason) : moveSingly(intents, heartbeat);
            case Admission.Decision.Proceed(Target target) -> {
                try {
                    if (intents.size() == 1) {
                        yield uploadObject(container, target, intents.getFirst());
                    }
                    yield target.layout() == Target.Layout.PACKS
                            ? uploadBatch(container, target, intents, heartbeat)
                            : moveSingly(intents, heartbeat);
                } catch (CloudException e) {
                    admission.recordFailure(target, intents.size(), e);
                    yield new MoveResult.Waiting(e);
                }
            }
        };
    }

    private MoveResult uploadBatch(ContainerEntry container, Target target, List<Intent> intents, Runnable heartbeat)
            throws ObjectStoreException, CloudException, IOException {
        Optional<String> source = ((Movement.Tier) intents.getFirst().movement()).from();
        if (source.filter(admission::isSourcePaused).isPresent()) {
            return new MoveResult.Waiting("its source target is paused");
        }
        List<Generation> versions = intents.stream().map(Intent::generation).distinct().toList();
        Batch batch = admission.openBatch(container, Admission.Direction.TO, target.name());
        Set<IntentId> done = Set.of();
        try (batch) {
            if (source.isPresent()) {
                reader.download(batch, versions);
            }
            if (batch.awaitingRestore.size() == versions.size()) {
                return AWAITING_RESTORE;
            }
            admission.verifyOwnership(target);
            batch.memory.acquire();
            Optional<PackBuffer> spare = batch.memory.allocateSpare(target, bufferSize(versions));
            try (var writer = new PackWriter(target,
                    spare.orElseGet(() -> batch.memory.allocate(bufferSize(versions))))) {
                reader.read(batch, versions, writer);
                batch.discardDownloads();
                // Release the memory, so that the next batch is encoded during this upload.
                spare.ifPresent(_ -> batch.memory.close());
                if (writer.versions().size() > 1) {
                    Attempt attempt = uploader.attempts().forSharedPack(intents.getFirst().id(), container.account(),
                            target,
                            Optional.empty());
                    done = committer.commitPack(intents, uploader.uploadPack(container.ref(), target, attempt, writer));
                    admission.recordUpload(target);
                }
            }
        }
        return moveRemainder(batch, intents, done, heartbeat);
    }

    /** Allows for the authentication tags of encrypted objects, of which an intent does not tell. */
    private static long bufferSize(List<Generation> versions) {
        return versions.stream().mapToLong(version -> CipherFormat.GCM.storedLength(version.length())).sum();
    }

    private MoveResult uploadObject(ContainerEntry container, Target target, Intent intent)
            throws ObjectStoreException, CloudException, IOException {
        VersionStore versions = reader.versions();
        List<PackIdentity> identities = versions.packIdentityOf(container, intent.generation());
        if (identities.isEmpty()) {
            return committer.abandon(intent, VERSION_GONE);
        }
        if (intent.state() instanceof Planned && ((Movement.Tier) intent.movement()).from().isPresent()) {
            Optional<RemoteCopy> copy = versions.findRemoteCopy(container.ref(), intent.generation());
            if (copy.isPresent() && reader.restores().isNeeded(copy.get()) && !reader.restores()
                    .ensureRestored(copy.get())) {
                return AWAITING_RESTORE;
            }
        }
        admission.verifyOwnership(target);
        try (var source = new UploadSource(versions, uploader, scratch, target, container, intent,
                PackLayout.of(identities))) {
            MoveResult progress = new ResumableUpload(uploader, committer, source, target, intent).run();
            if (progress instanceof MoveResult.Finished(Intent stored) && stored.state() instanceof Committed) {
                admission.recordUpload(target);
                alarms.clear(stored);
            } else {
                admission.recordAnswer(target);
            }
            return progress;
        }
    }

    private MoveResult recallBatch(ContainerEntry container, String source, List<Intent> intents, Runnable heartbeat)
            throws ObjectStoreException, IOException {
        Batch batch = admission.openBatch(container, Admission.Direction.FROM, source);
        Set<IntentId> done;
        try (batch) {
            done = recalls.recallBatch(batch, intents, heartbeat);
        }
        return moveRemainder(batch, intents, done, heartbeat);
    }

    private MoveResult moveRemainder(Batch batch, List<Intent> intents, Set<IntentId> done, Runnable heartbeat) {
        MoveResult last = moveSingly(intents.stream().filter(intent -> !done.contains(intent.id()))
                .filter(intent -> !batch.isDeferred(intent.generation()) || batch.isShredded(intent.generation()))
                .toList(), heartbeat);
        return done.isEmpty() ? last : new MoveResult.Finished(intents.getFirst());
    }

    private MoveResult moveSingly(List<Intent> intents, Runnable heartbeat) {
        MoveResult last = new MoveResult.Waiting("its data cannot be read now");
        for (Intent intent : intents) {
            last = move(List.of(intent), heartbeat);
            if (!(last instanceof MoveResult.Waiting)) {
                heartbeat.run();
            } else if (intent.movement() instanceof Movement.Tier
                    && admission.decide(intent, 0) instanceof Admission.Decision.Defer) {
                break;
            }
        }
        return last;
    }

    private MoveResult abandonAll(List<Intent> intents, String reason) throws ObjectStoreException {
        for (Intent intent : intents) {
            MoveResult _ = committer.abandon(intent, reason);
        }
        return new MoveResult.Dropped(reason);
    }

    private MoveResult handleUnreadable(Intent intent, IOException e) throws ObjectStoreException {
        Throwable cause = e.getCause();
        if (cause instanceof ObjectStoreException.NoSuchVersion || cause instanceof ObjectStoreException.NoSuchKey
                || cause instanceof ObjectStoreException.NoSuchContainer) {
            return committer.abandon(intent, VERSION_GONE);
        }
        // A destroyed key never returns, and its loss was intended, so it needs neither a retry nor an alarm.
        if (cause instanceof ObjectStoreException.Shredded) {
            return committer.abandon(intent, String.valueOf(e.getMessage()));
        }
        if (intent.movement() instanceof Movement.Recall(String source)) {
            if (!(cause instanceof ObjectStoreException.Damaged)) {
                return new MoveResult.Waiting(e);
            }
            MoveResult abandoned = committer.abandon(intent, String.valueOf(e.getMessage()));
            // A missing pack has an alarm of its own, which ends when the pack is back.
            if (!(cause.getCause() instanceof CloudException.NotFound
                    || cause.getCause() instanceof CloudException.PreconditionFailed)) {
                alarms.raiseCorruptInTarget(new AlarmBook.Version(intent.container(), intent.generation()),
                        "cannot be recalled, because its copy in target " + source + " is corrupt; repair the target"
                                + " and recall it again, upload the object again, or delete it");
            }
            return abandoned;
        }
        if (cause instanceof ObjectStoreException.Unavailable || cause instanceof ObjectStoreException.Archived) {
            return new MoveResult.Waiting(e);
        }
        alarms.raiseDamagedSource(intent,
                cause instanceof ObjectStoreException read ? read.failedTarget() : Optional.empty(),
                "cannot be moved, because its data is damaged: " + e.getMessage());
        return committer.abandon(intent, "its data is damaged: " + e.getMessage());
    }

    /** Rewrites the live versions of a pack, and returns whether all have left it. */
    public boolean compact(Target target, ContainerRef ref, RemoteObject pack)
            throws ObjectStoreException, CloudException, IOException {
        if (!target.canDecrypt(pack)) {
            throw new IOException("its encryption key was destroyed, so its deleted data is unreadable; it is removed"
                    + " with its last object");
        }
        ContainerEntry container = reader.versions().candidates().container(ref)
                .orElseThrow(() -> new IOException("the bucket is gone"));
        try (Batch batch = admission.openBatch(container, Admission.Direction.WITHIN, target.name())) {
            List<Generation> live = new PackContents(reader.versions(), ref, target, pack).downloadLive(batch);
            long moved = rewrite(batch, target, List.of(pack), live);
            live.stream().filter(batch.failures::containsKey).limit(MAX_DAMAGE_ALARMS)
                    .forEach(version -> alarms.raiseCorruptInTarget(new AlarmBook.Version(ref, version),
                            "its bytes in target "
                                    + target.name()
                                    + " are damaged, and there are no others; put the object again, or delete"
                                    + " it. " + batch.failures.size()
                                    + " objects of its pack are damaged, and the others have left it"));
            return moved == live.size();
        }
    }

    /**
     * Merges small packs of one encryption key. A damaged version stays in its pack, where the audit finds it.
     *
     * @param maxDownload the largest pack that is downloaded if one of its versions has no local copy
     */
    public void merge(Target target, ContainerEntry container, Map<RemoteObject, List<Candidate>> packs,
            long maxDownload) throws ObjectStoreException, CloudException, IOException {
        try (Batch batch = admission.openBatch(container, Admission.Direction.WITHIN, target.name())) {
            List<RemoteObject> merged = new ArrayList<>();
            List<Generation> live = new ArrayList<>();
            long capacity = admission.packLimits(target.name()).bytes();
            for (Map.Entry<RemoteObject, List<Candidate>> pack : packs.entrySet()) {
                List<Generation> versions = pack.getValue().stream().map(Candidate::generation).toList();
                long bytes = versions.stream().mapToLong(Generation::length).sum();
                boolean local = pack.getValue().stream().allMatch(Candidate::local);
                if (bytes <= capacity && (local || pack.getKey().length() <= maxDownload) && reader.versions()
                        .metachunks().remoteCopies(container.ref(), versions).size() == versions.size()) {
                    live.addAll(local
                            ? versions
                            : new PackContents(reader.versions(), container.ref(), target, pack.getKey())
                                    .downloadLive(batch));
                    merged.add(pack.getKey());
                    capacity -= bytes;
                }
            }
            long _ = merged.size() > 1 ? rewrite(batch, target, merged, live) : 0;
        }
    }

    /** Moves versions into as few new packs as the size of a command allows, and returns how many moved. */
    private long rewrite(Batch batch, Target target, List<RemoteObject> formers, List<Generation> live)
            throws ObjectStoreException, CloudException, IOException {
        PackName name = PackName.of(target.cloudKey(formers.getFirst().key())).orElseThrow();
        ContainerRef container = batch.container.ref();
        long moved = 0;
        for (List<Generation> versions : CompactedPack.partition(live)) {
            try (var writer = new PackWriter(target, batch.memory.allocate(bufferSize(versions)))) {
                reader.read(batch, versions, writer);
                for (IOException failure : batch.failures.values()) {
                    if (!(failure.getCause() instanceof ObjectStoreException.Damaged)) {
                        throw failure;
                    }
                }
                if (!writer.versions().isEmpty()) {
                    Attempt attempt = uploader.attempts().forSharedPack(new IntentId(name.intent()),
                            batch.container.account(), target, name.keyId());
                    moved += committer.commitRewrite(container, target, formers,
                            uploader.uploadPack(container, target, attempt, writer));
                }
            }
        }
        return moved;
    }
}
