package io.spillway.tier.move;

import java.io.IOException;
import java.io.InputStream;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Gatherers;

import io.spillway.cluster.api.alarm.AlarmBook;
import io.spillway.cluster.api.location.Location.ChunkReplica;
import io.spillway.cluster.api.location.Location.RemoteCopy;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.transition.Candidates.ContainerEntry;
import io.spillway.cluster.api.transition.Intent;
import io.spillway.cluster.api.transition.Intent.Generation;
import io.spillway.cluster.api.transition.Intent.IntentId;
import io.spillway.cluster.api.transition.Intent.Movement;
import io.spillway.cluster.api.transition.LocalChunks;
import io.spillway.cluster.api.transition.TransitionState;
import io.spillway.cluster.api.transition.TransitionState.Epoch;
import io.spillway.cluster.api.transition.TransitionState.Fetched;
import io.spillway.cluster.api.transition.TransitionState.Fetching;
import io.spillway.cluster.api.transition.TransitionState.Planned;
import io.spillway.cluster.api.transition.Transitions;
import io.spillway.cluster.api.transition.Transitions.Advance;
import io.spillway.tier.fault.Failpoints;
import io.spillway.tier.fault.Step;
import io.spillway.tier.journal.IntentJournal;
import io.spillway.tier.pack.PackContent;
import io.spillway.tier.pack.PackContentException;
import io.spillway.tier.pack.PackIdentity;

/** The pipeline's write, verify and commit stages for recalls, which end on local volumes. */
public record RecallWriter(SourceReader reader, IntentJournal journal, Supplier<Epoch> owner,
        AlarmBook alarms, Failpoints failpoints) {
    /** The stored reason of a recall that a user has cancelled. */
    public static final String CANCELLED_REASON = "the recall was cancelled";
    /** The stored reason of a recall that was interrupted and planned again. */
    private static final String INTERRUPTED_REASON = "cut short while its bytes were brought back";
    /** Inline objects wait on the heap for their commit; this many take 8 MiB at most. */
    private static final int OBJECTS_PER_COMMIT = 512;

    /** Returns why a recall was abandoned, unless it was only interrupted or cancelled. */
    public static Optional<String> failureReason(Intent intent) {
        return intent.movement() instanceof Movement.Recall
                && intent.state() instanceof TransitionState.Abandoned(String reason)
                && !List.of(INTERRUPTED_REASON, CANCELLED_REASON).contains(reason)
                        ? Optional.of(reason)
                        : Optional.empty();
    }

    /** Recalls small objects, and returns the intents that need no attention of their own. */
    Set<IntentId> recallBatch(Batch batch, List<Intent> intents, Runnable heartbeat)
            throws ObjectStoreException, IOException {
        Map<Generation, Intent> byVersion = new LinkedHashMap<>();
        intents.forEach(intent -> byVersion.put(intent.generation(), intent));
        List<Generation> versions = List.copyOf(byVersion.keySet());
        Map<Generation, RemoteCopy> copies = reader.download(batch, versions);
        Set<IntentId> done = new HashSet<>();
        Set<String> packs = new HashSet<>();
        for (List<Generation> part : versions.stream().gather(Gatherers.windowFixed(OBJECTS_PER_COMMIT)).toList()) {
            List<Transitions.LocalCopy> written;
            try (LocalChunks.BatchWrite write = reader.versions().chunks().beginBatch(batch.container.ref(), part)) {
                failpoints.before(Step.STORE);
                reader.read(batch, part, item -> {
                    try (InputStream in = item.content().open(0)) {
                        write.add(Objects.requireNonNull(byVersion.get(item.version())), in, item.identity().length());
                    }
                });
                written = write.sync();
                failpoints.after(Step.STORE);
            }
            Set<IntentId> committed = journal.commitRecalls(written);
            for (Transitions.LocalCopy copy : written) {
                if (committed.contains(copy.intent().id())) {
                    done.add(copy.intent().id());
                    finish(copy.intent(), Optional.ofNullable(copies.get(copy.intent().generation()))
                            .filter(remote -> packs.add(remote.key())));
                    heartbeat.run();
                }
            }
        }
        return done;
    }

    /** Recalls a batch of one, which may be huge, from whichever state its intent has reached. */
    MoveResult recallObject(ContainerEntry container, Intent intent) throws ObjectStoreException, IOException {
        VersionStore versions = reader.versions();
        Optional<RemoteCopy> archived = intent.state() instanceof Planned
                ? versions.findArchivedCopy(container, intent.generation(), reader.restores())
                : Optional.empty();
        if (archived.isPresent() && !reader.restores().ensureRestored(archived.get())) {
            return MovePipeline.AWAITING_RESTORE;
        }
        MoveResult progress = switch (intent.state()) {
            case Planned _ ->
                writeInSteps(container, intent, versions.content(container, intent.generation()));
            case Fetching interrupted -> {
                // Abandoning the intent makes the chunks of its write garbage.
                Advance _ = journal.advance(Step.ABANDON, intent, interrupted.abandon(INTERRUPTED_REASON));
                journal.plan(intent.container(), intent.generation(), intent.cause(), intent.movement());
                yield new MoveResult.Finished(intent);
            }
            case Fetched fetched -> MoveResult.of(journal.advance(Step.RECALL, intent, fetched.recall()));
            default -> new MoveResult.Finished(intent);
        };
        if (isRecalled(progress)) {
            finish(intent, archived);
        }
        return progress;
    }

    private static boolean isRecalled(MoveResult progress) {
        return progress instanceof MoveResult.Finished(Intent intent)
                && intent.state() instanceof TransitionState.Recalled;
    }

    /** Ends the alarm and the archive restore of a remote copy that nobody needs any more. */
    private void finish(Intent intent, Optional<RemoteCopy> copy) {
        alarms.clear(intent);
        copy.filter(remote -> reader.restores().find(remote).isPresent()).ifPresent(reader.restores()::onRecalled);
    }

    /** Stores each step in the intent, so that the orphan sweep spares a write that takes hours. */
    private MoveResult writeInSteps(ContainerEntry container, Intent intent, PackContent content)
            throws ObjectStoreException, IOException {
        try {
            failpoints.before(Step.RECALL_WRITE);
            String write = reader.versions().chunks().beginWrite(container.ref(), intent.generation());
            failpoints.after(Step.RECALL_WRITE);
            Fetching fetching = ((Planned) intent.state()).fetch(owner.get(), write);
            Advance outcome = journal.advance(Step.FETCH, intent, fetching);
            if (outcome instanceof Advance.Advanced(Intent started)) {
                Fetched fetched = fetching.fetched(writeMetachunks(container, started.generation(), write, content));
                outcome = journal.advance(Step.FETCHED, started, fetched);
                if (outcome instanceof Advance.Advanced(Intent complete)) {
                    outcome = journal.advance(Step.RECALL, complete, fetched.recall());
                }
            }
            return MoveResult.of(outcome);
        } catch (ObjectStoreException e) {
            throw new PackContentException(String.valueOf(e.getMessage()), e);
        }
    }

    /** Returns the replicas of a version that is one metachunk. The write itself records those of a larger one. */
    private List<ChunkReplica> writeMetachunks(ContainerEntry container, Generation version, String write,
            PackContent content) throws ObjectStoreException, IOException {
        LocalChunks chunks = reader.versions().chunks();
        List<ChunkReplica> replicas = List.of();
        try (InputStream in = content.open(0)) {
            for (PackIdentity metachunk : reader.versions().packIdentityOf(container, version)) {
                failpoints.before(Step.STORE);
                if (metachunk.metachunks() == 1) {
                    replicas = chunks.store(container.ref(), version, write, new StreamSource(in, metachunk.length()));
                } else {
                    chunks.stage(container.ref(), version, write, metachunk.metachunk(),
                            new StreamSource(in, metachunk.length()));
                }
                failpoints.after(Step.STORE);
            }
        }
        return replicas;
    }
}
