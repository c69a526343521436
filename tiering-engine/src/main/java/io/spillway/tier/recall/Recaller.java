package io.spillway.tier.recall;

import java.io.IOException;
import java.io.InputStream;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.location.Location;
import io.spillway.cluster.api.location.Location.ChunkReplica;
import io.spillway.cluster.api.location.Location.RemoteCopy;
import io.spillway.cluster.api.object.ArchivedObjects.Speed;
import io.spillway.cluster.api.object.ObjectReader;
import io.spillway.cluster.api.object.ObjectRef;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.object.RequestContext;
import io.spillway.cluster.api.object.RequestContext.Principal;
import io.spillway.cluster.api.transition.Candidates;
import io.spillway.cluster.api.transition.Intent;
import io.spillway.cluster.api.transition.Intent.Generation;
import io.spillway.cluster.api.transition.LocalChunks;
import io.spillway.cluster.api.transition.Metachunks;
import io.spillway.cluster.api.transition.TransitionState;
import io.spillway.cluster.api.transition.TransitionState.Abandonable;
import io.spillway.cluster.api.transition.TransitionState.Epoch;
import io.spillway.cluster.api.transition.TransitionState.Fetched;
import io.spillway.cluster.api.transition.TransitionState.Fetching;
import io.spillway.cluster.api.transition.TransitionState.Planned;
import io.spillway.cluster.api.transition.Transitions.Advance;
import io.spillway.line.Lane;
import io.spillway.tier.alarm.AlarmBook;
import io.spillway.tier.archive.ArchiveRestores;
import io.spillway.tier.fault.Failpoints;
import io.spillway.tier.fault.Step;
import io.spillway.tier.journal.IntentJournal;
import io.spillway.tier.move.MoveOut;
import io.spillway.tier.move.Progress;
import io.spillway.tier.move.VersionContent;
import io.spillway.tier.pack.PackContentException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Drives recalls. One that is found while fetching was cut short: it is given up, which makes its chunks garbage, and
 * planned anew.
 */
public final class Recaller {
    static final String CANCELLED = "the recall was cancelled";
    private static final String CUT_SHORT = "cut short while its bytes were brought back";
    private static final Logger LOG = LoggerFactory.getLogger(Recaller.class);
    /** Objects of one load. Each takes four log entries, which concurrent ones sync together. */
    private static final int AT_ONCE = Lane.MAX_STREAMS / 2;

    private final IntentJournal journal;
    private final LocalChunks chunks;
    private final Metachunks metachunks;
    private final Source source;
    private final Tools tools;

    /**
     * Where the bytes come from.
     *
     * @param moves which fetches small objects together
     */
    public record Source(Candidates candidates, ObjectReader objects, ArchiveRestores restores, MoveOut moves) {}

    /** Who drives, and what is injected so that tests own it. */
    public record Tools(Supplier<Epoch> owner, AlarmBook alarms, Clock clock, Failpoints failpoints) {}

    public Recaller(IntentJournal journal, LocalChunks chunks, Metachunks metachunks, Source source, Tools tools) {
        this.journal = journal;
        this.chunks = chunks;
        this.metachunks = metachunks;
        this.source = source;
        this.tools = tools;
    }

    /**
     * Drives recalls of one bucket from one target as far as they go now; blocks while bytes move. What lies side by side in a
     * target comes with one request.
     *
     * @param partDone run after each object
     */
    public Progress drive(String from, List<Intent> load, Runnable partDone) {
        if (load.size() == 1) {
            return drive(load.getFirst(), Optional.empty());
        }
        return source.moves().withNeighbours(from, load, fetched -> {
            AtomicInteger arrived = new AtomicInteger();
            try (ExecutorService threads = Executors.newFixedThreadPool(AT_ONCE,
                    Thread.ofPlatform().daemon().name("recall-", 0).factory())) {
                load.forEach(intent -> threads.execute(() -> {
                    if (drive(intent, fetched.apply(intent)) instanceof Progress.Arrived) {
                        arrived.incrementAndGet();
                        partDone.run();
                    }
                }));
            }
            return arrived.get() == 0
                    ? new Progress.Waiting("none of " + load.size() + " objects can be read there now")
                    : new Progress.Arrived(load.getFirst());
        });
    }

    private Progress drive(Intent intent, Optional<InputStream> fetched) {
        Progress progress = driven(intent, fetched);
        if (progress instanceof Progress.Arrived(Intent stored) && stored.state() instanceof TransitionState.Recalled) {
            // Whatever was wrong with its remote bytes, nobody needs them any more.
            tools.alarms().clear(stored);
        }
        return progress;
    }

    private Progress driven(Intent intent, Optional<InputStream> bytes) {
        try (InputStream _ = bytes.orElse(null)) {
            return switch (intent.state()) {
                case Planned planned when bytes.isPresent() -> bring(intent, planned, bytes);
                case Planned planned -> begin(intent, planned);
                case Fetching fetching -> again(intent, fetching);
                case Fetched fetched -> advance(Step.RECALL, intent, fetched.recall());
                case TransitionState.Uploading _,TransitionState.Uploaded _,TransitionState.Verified _,TransitionState.Committed _,TransitionState.Released _,TransitionState.Recalled _,TransitionState.Abandoned _ ->
                    new Progress.Arrived(intent);
            };
        } catch (ObjectStoreException.NoSuchVersion | ObjectStoreException.NoSuchKey
                | ObjectStoreException.NoSuchContainer e) {
            return giveUp(intent, "the version is gone");
        } catch (ObjectStoreException.Damaged e) {
            return giveUp(intent, String.valueOf(e.getMessage()));
        } catch (ObjectStoreException | IOException e) {
            // A stream reports a lost or damaged remote copy as the cause of its failure.
            return e instanceof PackContentException && e.getCause() instanceof ObjectStoreException.Damaged
                    ? giveUp(intent, String.valueOf(e.getMessage()))
                    : new Progress.Waiting(String.valueOf(e.getMessage()));
        }
    }

    private Progress begin(Intent intent, Planned planned) throws ObjectStoreException, IOException {
        Optional<RemoteCopy> archived = archived(intent.container(), intent.generation());
        if (archived.isPresent() && !source.restores().prepare(archived.get())) {
            return new Progress.Waiting("its bytes are being restored from an archive class");
        }
        Progress end = bring(intent, planned, Optional.empty());
        if (end instanceof Progress.Arrived(Intent over) && over.state() instanceof TransitionState.Recalled) {
            archived.ifPresent(source.restores()::recalled);
        }
        return end;
    }

    private Progress bring(Intent intent, Planned planned, Optional<InputStream> bytes)
            throws ObjectStoreException, IOException {
        tools.failpoints().before(Step.RECALL_WRITE);
        String write = chunks.begin(intent.container(), intent.generation());
        tools.failpoints().after(Step.RECALL_WRITE);
        Progress fetching = advance(Step.FETCH, intent, planned.fetch(tools.owner().get(), write));
        if (!(fetching instanceof Progress.Arrived(Intent named)) || !(named.state() instanceof Fetching own)
                || !own.writeId().equals(write)) {
            return fetching;
        }
        Progress fetched = advance(Step.FETCHED, named, own.fetched(fetch(named, own, bytes)));
        return fetched instanceof Progress.Arrived(Intent complete) && complete.state() instanceof Fetched whole
                ? advance(Step.RECALL, complete, whole.recall())
                : fetched;
    }

    /** Why a recall was given up, unless it was only interrupted or cancelled. */
    public static Optional<String> failure(Intent intent) {
        return intent.movement() instanceof Intent.Movement.Recall
                && intent.state() instanceof TransitionState.Abandoned(String reason)
                && !List.of(CUT_SHORT, CANCELLED).contains(reason) ? Optional.of(reason) : Optional.empty();
    }

    /** Asks at this speed for the restore that the version needs, if it needs one. What fails here is asked again later. */
    void hurry(ContainerRef container, Generation version, Speed speed) {
        try {
            Optional<RemoteCopy> copy = archived(container, version);
            if (copy.isPresent()) {
                source.restores().hurry(copy.get(), speed);
            }
        } catch (ObjectStoreException | IOException e) {
            LOG.debug("{} is restored later: {}", version.key(), e.getMessage());
        }
    }

    boolean mayNeedRestore(ContainerRef container, Generation version) {
        try {
            return archived(container, version).isPresent();
        } catch (ObjectStoreException | IOException _) {
            return true;
        }
    }

    /** Any piece tells, since all are in one remote object. */
    private Optional<RemoteCopy> archived(ContainerRef container, Generation version)
            throws ObjectStoreException, IOException {
        var context = new RequestContext(new Principal.SystemPrincipal("recall"), "recall", Instant.MAX);
        boolean archived = source.objects().stat(context, exact(container, version)).isArchived();
        Optional<RemoteCopy> copy = pieces(container, version).stream().map(Metachunks.Metachunk::location)
                .filter(Location.Remote.class::isInstance).map(location -> ((Location.Remote) location).copy())
                .findFirst();
        return archived || (copy.isPresent() && source.restores().isNeeded(copy.get())) ? copy : Optional.empty();
    }

    private Progress again(Intent intent, Fetching cutShort) throws ObjectStoreException {
        Progress over = advance(Step.ABANDON, intent, cutShort.abandon(CUT_SHORT));
        journal.plan(intent.container(), intent.generation(), intent.cause(), intent.movement());
        return over;
    }

    /** Answers the chunks of a version that is one piece; those of a large one are known to the write. */
    private List<ChunkReplica> fetch(Intent intent, Fetching fetching, Optional<InputStream> bytes)
            throws ObjectStoreException, IOException {
        if (bytes.isPresent()) {
            try {
                return store(intent, fetching, bytes.get());
            } catch (ObjectStoreException.Damaged | IOException e) {
                LOG.debug("{} is read again on its own: {}", intent.generation().key(), e.getMessage());
            }
        }
        try (InputStream in = new VersionContent(source.objects(), () -> context(intent),
                exact(intent.container(), intent.generation())).open(0)) {
            return store(intent, fetching, in);
        }
    }

    private List<ChunkReplica> store(Intent intent, Fetching fetching, InputStream in)
            throws ObjectStoreException, IOException {
        List<Metachunks.Metachunk> pieces = pieces(intent.container(), intent.generation());
        List<ChunkReplica> replicas = List.of();
        for (int i = 0; i < pieces.size(); i++) {
            StreamSource piece = new StreamSource(in, pieces.get(i).length());
            tools.failpoints().before(Step.STORE);
            if (pieces.size() == 1) {
                replicas = chunks.store(intent.container(), intent.generation(), fetching.writeId(), piece);
            } else {
                chunks.stage(intent.container(), intent.generation(), fetching.writeId(), i, piece);
            }
            tools.failpoints().after(Step.STORE);
        }
        return replicas;
    }

    private List<Metachunks.Metachunk> pieces(ContainerRef container, Generation version)
            throws ObjectStoreException, IOException {
        return metachunks.of(container, version)
                .orElseThrow(() -> new IOException("the version is gone"));
    }

    private ObjectRef exact(ContainerRef container, Generation version) throws ObjectStoreException, IOException {
        Candidates.ContainerEntry entry = source.candidates().container(container)
                .orElseThrow(() -> new IOException("the bucket is gone"));
        return ObjectRef.current(entry.name(), version.key()).at(version.version());
    }

    private Progress advance(Step step, Intent intent, TransitionState next) throws ObjectStoreException {
        return switch (journal.advance(step, intent, next)) {
            case Advance.Advanced(Intent advanced) -> new Progress.Arrived(advanced);
            case Advance.Superseded(String reason) -> new Progress.Dropped(reason);
            case Advance.Conflict(Intent stored) -> new Progress.Arrived(stored);
            case Advance.NotBackedUp _ -> throw new IllegalStateException("only a release asks for a backup");
        };
    }

    private Progress giveUp(Intent intent, String reason) {
        try {
            Intent stored = journal.reread(intent);
            if (stored.state() instanceof Abandonable state) {
                return advance(Step.ABANDON, stored, state.abandon(reason));
            }
            return new Progress.Arrived(stored);
        } catch (ObjectStoreException e) {
            return new Progress.Waiting(String.valueOf(e.getMessage()));
        }
    }

    private RequestContext context(Intent intent) {
        return new RequestContext(new Principal.SystemPrincipal("recall"), intent.id().value(),
                tools.clock().instant().plus(Duration.ofDays(1)));
    }
}
