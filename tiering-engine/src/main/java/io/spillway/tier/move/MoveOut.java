package io.spillway.tier.move;

import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

import io.spillway.cloud.api.CloudException;
import io.spillway.cloud.api.CloudSource.CorruptSourceException;
import io.spillway.cloud.api.CloudStore;
import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.location.Location.RemoteCopy;
import io.spillway.cluster.api.object.ObjectStat;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.registry.TargetRecords;
import io.spillway.cluster.api.transition.Candidates;
import io.spillway.cluster.api.transition.Candidates.ContainerEntry;
import io.spillway.cluster.api.transition.Intent;
import io.spillway.cluster.api.transition.Intent.Cause;
import io.spillway.cluster.api.transition.Intent.Movement;
import io.spillway.cluster.api.transition.TransitionState.Abandonable;
import io.spillway.cluster.api.transition.TransitionState.Committed;
import io.spillway.cluster.api.transition.TransitionState.Planned;
import io.spillway.cluster.api.transition.TransitionState.RemoteObject;
import io.spillway.cluster.api.transition.Transitions.Advance;
import io.spillway.line.Lane;
import io.spillway.line.Line;
import io.spillway.tier.alarm.AlarmBook;
import io.spillway.tier.archive.ArchiveRestores;
import io.spillway.tier.fault.Step;
import io.spillway.tier.pack.PackContentException;
import io.spillway.tier.target.Target;
import io.spillway.tier.target.TargetCircuitBreaker;
import io.spillway.tier.target.Targets;
import io.spillway.tier.target.Targets.Evacuation;

/**
 * Moves object versions out, and lays each failure at the right door: the object's own (its intent is abandoned), the
 * target's (the target is left alone for a while, the intent waits), or nobody's yet (the intent waits and is looked
 * into). Many threads may drive at once, each another intent.
 */
public final class MoveOut {
    /** Packs in memory at once. More would only wait, since the directory takes their commits one by one. */
    private static final int MOST_PACKS = 4;
    private static final long MIB = 1 << 20;

    private static final Progress RESTORING = new Progress.Waiting(
            "its bytes are being restored from an archive class");

    /** Of the damaged objects of a pack: whoever reads so many names looks at the target. */
    private static final int MOST_NAMED = 10;

    private final Targets targets;
    private final TargetCircuitBreaker breaker;
    private final AlarmBook alarms;
    private final ArchiveRestores restores;
    private final MoveContext context;
    /**
     * A pack is put together in memory, outside the heap, and a rewrite holds the former one in it. So much memory
     * suits a machine that has this heap. Each MiB of a pack takes a permit.
     */
    private final PackRoom room;
    private final long largest;
    private final MarkerReads markers = new MarkerReads();
    /** Of targets where larger packs have failed: as many as there are targets. */
    private final Map<String, Long> smaller = new ConcurrentHashMap<>();

    /** @param restores of bytes that come from a pair of targets, of which only an archive class has them still */
    public MoveOut(MoveContext context, Targets targets, TargetCircuitBreaker breaker, AlarmBook alarms,
            ArchiveRestores restores) {
        this.context = context;
        this.targets = targets;
        this.breaker = breaker;
        this.alarms = alarms;
        this.restores = restores;
        long heap = Runtime.getRuntime().maxMemory();
        this.largest = heap / 12;
        this.room = new PackRoom(Math.clamp(heap / 8 / MIB, 1, Integer.MAX_VALUE), MOST_PACKS, System::nanoTime);
    }

    /** A pass over the open work begins: nothing more goes to a target that was taken over from us. */
    public void passBegins() {
        markers.passBegins();
    }

    /** Drives a tier intent as far as it goes now; blocks while bytes move. */
    public Progress drive(Intent intent) {
        var movement = (Movement.Tier) intent.movement();
        Optional<Target> target = targets.find(movement.target());
        try {
            if (target.isEmpty() && intent.state() instanceof Planned) {
                return abandon(intent, "target " + movement.target() + " is not there any more");
            }
            if (target.isEmpty()) {
                return new Progress.Waiting(
                        "target " + movement.target() + " is not there; add it, or delete the objects");
            }
            if (!target.get().fingerprint().equals(movement.fingerprint())) {
                return abandon(intent, "target " + movement.target() + " is another one than when this was planned");
            }
            // What has begun arrives first: by now it may hold the only copy.
            boolean planned = intent.state() instanceof Planned;
            if (planned && !movement.storageClass().equals(target.get().storageClass())) {
                return abandon(intent, "target " + movement.target() + " has another class than when this was planned");
            }
            if (planned && targets.evacuation(movement.target()).isPresent()) {
                return abandon(intent, "target " + movement.target() + " is being emptied, and takes nothing new");
            }
            // The target that is emptied has the bytes until the commit.
            if (intent.state() instanceof Abandonable && isCalledOff(intent, movement)) {
                return abandon(intent, "no target is emptied into " + movement.target() + " any more");
            }
            if (!breaker.admits(target.get())) {
                return new Progress.Waiting("target " + movement.target() + " is paused");
            }
            if (planned && !breaker.hasRoom(target.get(), intent.generation().length())) {
                return new Progress.Waiting(target.get().members().stream().map(Target::name).filter(breaker::pauses)
                        .findFirst().map(paused -> "target " + paused + " is paused")
                        .orElse("target " + movement.target() + " has no room for it"));
            }
            Optional<RemoteCopy> source = planned && movement.from().isPresent()
                    ? context.packer().source(intent)
                    : Optional.empty();
            if (source.isPresent() && restores.isNeeded(source.get()) && !restores.prepare(source.get())) {
                return RESTORING;
            }
            return through(target.get(), intent);
        } catch (ObjectStoreException e) {
            return new Progress.Waiting(String.valueOf(e.getMessage()));
        }
    }

    /** Whether an object was to move only because its target was to be emptied there, and that is over. */
    private boolean isCalledOff(Intent intent, Movement.Tier movement) {
        // One whose bytes were still here does not say out of which target it was to go.
        return intent.cause() instanceof Cause.ByRequest(String request, var _) && Evacuation.isRequest(request)
                && movement.from().map(List::of).orElseGet(() -> List.copyOf(targets.names())).stream()
                        .flatMap(from -> targets.evacuation(from).stream())
                        .noneMatch(wanted -> TargetRecords.members(movement.target()).contains(wanted.to()));
    }

    /** What goes into a pack to or from a target now: less than usual where memory is short, or large uploads have failed. */
    public PackLimits limits(String target) {
        PackLimits usual = usual(target);
        return new PackLimits(Math.min(usual.bytes(), smaller.getOrDefault(target, largest)), usual.objects(),
                usual.dead());
    }

    private PackLimits usual(String target) {
        PackLimits any = context.settings().packs();
        return targets.find(target).flatMap(Target::packs)
                .map(own -> new PackLimits(Math.min(own.bytes(), largest), own.objects(), any.dead()))
                .orElseGet(() -> new PackLimits(Math.min(any.bytes(), largest), any.objects(), any.dead()));
    }

    /** How many batches like this one keep the lines of their targets full; 0 if the line does not decide that. */
    public int toFillLine(List<Intent> batch) {
        // A large object fills the line by its own parts.
        if (batch.size() == 1 && batch.getFirst().generation().length() > 4 * CloudStore.PART_SIZE) {
            return 0;
        }
        return switch (batch.getFirst().movement()) {
            case Movement.Tier tier when targets.isNearBudget(tier.target()) -> 0;
            case Movement.Tier tier ->
                toFill(tier.target(), Line::uploads) + tier.from().map(from -> toFill(from, Line::downloads)).orElse(0);
            case Movement.Recall(String from) -> toFill(from, Line::downloads);
        };
    }

    /** Some batches are being prepared or committed while the others are on the line. */
    private int toFill(String target, Function<Line, Lane> direction) {
        return targets.find(target).flatMap(found -> found.store().line())
                .map(line -> direction.apply(line).limit() + MOST_PACKS).orElse(0);
    }

    /** Whether small objects travel together to this target. */
    public boolean packs(String target) {
        return targets.find(target).filter(found -> found.layout() == Target.Layout.NATIVE).isEmpty();
    }

    /** Drives small objects that go the same way as one pack; blocks while bytes move. */
    public Progress drive(List<Intent> load) {
        var movement = (Movement.Tier) load.getFirst().movement();
        Optional<Target> found = targets.find(movement.target())
                .filter(target -> target.fingerprint().equals(movement.fingerprint())
                        && target.storageClass().equals(movement.storageClass()) && packs(target.name())
                        && targets.evacuation(target.name()).isEmpty() && !isCalledOff(load.getFirst(), movement));
        long bytes = load.stream().filter(intent -> intent.state() instanceof Planned)
                .mapToLong(intent -> intent.generation().length()).sum();
        if (load.size() == 1 || found.isEmpty() || !breaker.admits(found.get())
                || !breaker.hasRoom(found.get(), bytes)) {
            // What keeps one back keeps all back, or is told of each.
            return each(load);
        }
        Target target = found.get();
        PackMover.Moved moved;
        PackRoom.Place place = room.place(target.name(), mebibytes(target.name()));
        try (Neighbours fetched = new Neighbours(context.packer(), restores, place)) {
            if (!fetch(movement, load, fetched)) {
                return new Progress.Waiting("target " + movement.from().orElseThrow() + " cannot be read now");
            }
            List<Intent> ready = load.stream().filter(intent -> !fetched.waits(intent))
                    .toList();
            if (ready.isEmpty()) {
                return RESTORING;
            }
            markers.prove(target);
            moved = new PackMover(context, target, ready, fetched).drive(place);
            // A pack that was not sent says nothing about the target.
            if (moved.sent()) {
                place.ended(true);
                breaker.worked(target);
                largerPacks(target.name());
            }
        } catch (CloudException e) {
            if (e instanceof CloudException.OutcomeUnknown || e instanceof CloudException.Corrupt) {
                // On a slow or bad line a smaller pack may arrive; at last each object goes alone.
                smaller.put(target.name(), limits(target.name()).bytes() / 2);
            }
            place.ended(false);
            markers.forget(target);
            breaker.failed(target, e);
            return new Progress.Waiting(String.valueOf(e.getMessage()));
        } catch (ObjectStoreException | IOException e) {
            return new Progress.Waiting(String.valueOf(e.getMessage()));
        } finally {
            place.close();
        }
        if (!moved.rest().isEmpty()) {
            return each(moved.rest());
        }
        return moved.sent()
                ? new Progress.Arrived(load.getFirst())
                : new Progress.Waiting("its bytes cannot be read now");
    }

    /** What a pack to or from a target takes of the room. */
    private int mebibytes(String target) {
        return Math.toIntExact(Math.ceilDiv(usual(target).bytes(), MIB));
    }

    /** Fetches objects that come from another target, as far as that has them; false if it cannot be asked now. */
    private boolean fetch(Movement.Tier movement, List<Intent> load, Neighbours into)
            throws ObjectStoreException, IOException {
        Optional<Target> holder = movement.from().flatMap(targets::find);
        // The store also reads from a pair of which only one target is here.
        if (holder.isEmpty() && movement.from().filter(from -> TargetRecords.members(from).size() == 1).isEmpty()) {
            return true;
        }
        // One target of a pair is enough to read from, and the breaker asks for both.
        Optional<Target> source = holder
                .filter(found -> !found.pair().isEmpty() || breaker.admits(found));
        return source.isPresent() && fetch(source.get(), load, 1, into);
    }

    private boolean fetch(Target source, List<Intent> load, int least, Neighbours into)
            throws ObjectStoreException, IOException {
        try {
            into.fetch(source, load, least);
            breaker.answered(source);
            return true;
        } catch (CloudException e) {
            breaker.failed(source, e);
            return false;
        }
    }

    /**
     * Does something with the bytes of small objects of one bucket that are in targets. Those that lie side by side there are
     * fetched before, together; the others are left to be read alone, and so is what is not in order.
     */
    public Progress withNeighbours(String from, List<Intent> load,
            Function<Function<Intent, Optional<InputStream>>, Progress> work) {
        // What goes to the same target waits for itself.
        try (PackRoom.Place place = room.place("from " + from, mebibytes(from));
                Neighbours fetched = new Neighbours(context.packer(), restores, place)) {
            Optional<ContainerEntry> container = context.packer().container(load.getFirst());
            Map<String, List<Intent>> holders = new HashMap<>();
            for (Intent intent : load) {
                context.packer().remote(intent).ifPresent(
                        copy -> holders.computeIfAbsent(copy.target(), _ -> new ArrayList<>()).add(intent));
            }

            for (Map.Entry<String, List<Intent>> holder : holders.entrySet()) {
                Optional<Target> source = targets.find(holder.getKey()).filter(breaker::admits);
                if (source.isPresent() && container.isPresent()) {
                    // A lone object in an archive class takes the way that keeps track of its restore.
                    boolean far = source.get().store().line().isPresent()
                            && !ObjectStat.mayArchive(source.get().storageClass());
                    boolean _ = fetch(source.get(), holder.getValue(), far ? 1 : 2, fetched);
                }
            }
            place.enter();
            return work.apply(fetched::open);
        } catch (ObjectStoreException | IOException e) {
            return new Progress.Waiting(String.valueOf(e.getMessage()));
        }
    }

    /** Moves what is alive in small packs into a common one; see {@link Repacker#merge}. */
    public void merge(Target target, Candidates.ContainerEntry container,
            Map<RemoteObject, List<Candidates.Candidate>> packs, long download)
            throws ObjectStoreException, CloudException, IOException {
        try (var _ = room.take("in " + target.name(), mebibytes(target.name()))) {
            new Repacker(context, target).merge(container, packs, limits(target.name()).bytes(), download);
        }
    }

    /**
     * Moves what is alive in a pack into a new one, so that the dead bytes beside it can go.
     *
     * @return whether nothing that is alive is left there
     */
    public boolean repack(Target target, ContainerRef container, RemoteObject pack)
            throws ObjectStoreException, CloudException, IOException {
        try (var _ = room.take("in " + target.name(), mebibytes(target.name()))) {
            Repacker.Repacked repacked = new Repacker(context, target).repack(container, pack);
            repacked.damaged().stream().limit(MOST_NAMED).forEach(version -> alarms.raise(
                    new AlarmBook.Version(container, version),
                    "its bytes in target " + target.name()
                            + " are damaged, and there are no others; put the object again, or delete it. %d objects of its pack are damaged, and the others have left it"
                                    .formatted(repacked.damaged().size())));
            return !repacked.left();
        }
    }

    /** One that has to wait for itself alone keeps nobody else back. */
    private Progress each(List<Intent> load) {
        Progress last = drive(load.getFirst());
        for (Intent intent : load.subList(1, load.size())) {
            if (last instanceof Progress.Waiting && targets.find(((Movement.Tier) intent.movement()).target())
                    .filter(target -> breaker.admits(target) && breaker.hasRoom(target, 0)).isEmpty()) {
                return last;
            }
            last = drive(intent);
        }
        return last;
    }

    private Progress through(Target target, Intent intent) throws ObjectStoreException {
        try {
            markers.prove(target);
            Progress progress = new Mover(context, target, intent).drive();
            if (progress instanceof Progress.Arrived(var stored) && stored.state() instanceof Committed) {
                breaker.worked(target);
                largerPacks(target.name());
                alarms.clear(stored);
            } else {
                breaker.answered(target);
            }
            return progress;
        } catch (CloudException e) {
            markers.forget(target);
            breaker.failed(target, e);
            return new Progress.Waiting(String.valueOf(e.getMessage()));
        } catch (PackContentException e) {
            return unreadable(intent, e);
        } catch (CorruptSourceException e) {
            return damaged(intent, e);
        } catch (IOException e) {
            return new Progress.Waiting(String.valueOf(e.getMessage()));
        }
    }

    /** Objects that travel alone count too: there may be no packs left to tell that larger ones would arrive. */
    private void largerPacks(String target) {
        long most = usual(target).bytes();
        smaller.computeIfPresent(target, (_, bytes) -> bytes >= most ? null : bytes + most / 64 + 1);
    }

    private Progress unreadable(Intent intent, PackContentException e) throws ObjectStoreException {
        return switch (e.getCause()) {
            case ObjectStoreException.Unavailable away ->
                new Progress.Waiting(String.valueOf(away.getMessage()));
            case ObjectStoreException.NoSuchVersion _,ObjectStoreException.NoSuchKey _,ObjectStoreException.NoSuchContainer _ ->
                abandon(intent, "the version is gone");
            case ObjectStoreException.Archived archived ->
                new Progress.Waiting(String.valueOf(archived.getMessage()));
            case null, default -> damaged(intent, e);
        };
    }

    private Progress damaged(Intent intent, IOException e) throws ObjectStoreException {
        alarms.raise(intent, "cannot be moved, its bytes are not in order: " + e.getMessage());
        return abandon(intent, "its bytes are not in order: " + e.getMessage());
    }

    /** The row may have moved on since it was read, so it is read again first. */
    private Progress abandon(Intent intent, String reason) throws ObjectStoreException {
        Intent stored = context.journal().reread(intent);
        if (!(stored.state() instanceof Abandonable state)) {
            return new Progress.Arrived(stored);
        }
        return switch (context.journal().advance(Step.ABANDON, stored, state.abandon(reason))) {
            case Advance.Advanced _ -> new Progress.Dropped(reason);
            case Advance.Superseded(String other) -> new Progress.Dropped(other);
            case Advance.Conflict(Intent other) -> new Progress.Arrived(other);
            case Advance.NotBackedUp _ -> throw new IllegalStateException("only a release asks for a backup");
        };
    }
}
