package io.spillway.tier.move;

import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

import io.spillway.cloud.api.CloudException;
import io.spillway.cluster.api.encryption.CipherFormat;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.transition.Candidates;
import io.spillway.cluster.api.transition.Intent;
import io.spillway.cluster.api.transition.Intent.IntentId;
import io.spillway.cluster.api.transition.Intent.Movement;
import io.spillway.cluster.api.transition.TransitionState.PackEntry;
import io.spillway.cluster.api.transition.TransitionState.Planned;
import io.spillway.cluster.api.transition.Transitions.Advance;
import io.spillway.cluster.api.transition.Transitions.SharedPack;
import io.spillway.tier.fault.Step;
import io.spillway.tier.pack.Pack;
import io.spillway.tier.pack.PackContent;
import io.spillway.tier.pack.PackContentException;
import io.spillway.tier.pack.PackIdentity;
import io.spillway.tier.target.Target;

/**
 * Carries many small objects to a target as one. Their intents stay planned until they are committed, so whatever ends this in the
 * middle, the rest is met again as if nothing had been.
 */
final class PackMover {
    /** So many files are asked for at a time: a disk answers several sooner than one after the other. */
    private static final int READERS = 8;
    /** The same while clients use the store: one core is left to them. */
    private static final int BESIDE_CLIENTS = 1;
    /** So many are looked up in the directory at once. */
    private static final int TOGETHER = 64;
    /** Bytes that one reader holds. More would outlive the young generation, so larger objects are streamed into the pack. */
    private static final int MAX_WHOLE = 2 * Pack.BLOCK_BYTES;

    private final MoveContext context;
    private final List<Intent> load;
    private final Neighbours fetched;
    private final Target target;
    private final List<Intent> intents = new ArrayList<>();

    /** Bytes that are fetched already need not be read from the store. */
    PackMover(MoveContext context, Target target, List<Intent> load, Neighbours fetched) {
        this.context = context;
        this.load = load;
        this.fetched = fetched;
        this.target = target;
    }

    /**
     * What came of a load.
     *
     * @param sent whether a pack has arrived in the target
     * @param rest each of which needs a look of its own
     */
    record Moved(boolean sent, List<Intent> rest) {}

    /** Moves what can go together. It leaves its place before the upload, if the pack has a buffer of its own. */
    Moved drive(PackRoom.Place place) throws ObjectStoreException, CloudException, IOException {
        Optional<Candidates.ContainerEntry> container = context.packer().container(load.getFirst());
        if (container.isEmpty()) {
            return new Moved(false, load);
        }
        place.enter();
        // An intent does not tell whether its object has authentication tags.
        long bytes = load.stream().mapToLong(intent -> CipherFormat.GCM.storedLength(intent.generation().length()))
                .sum();
        Optional<PackBuffer> own = context.packer().buffer(target, bytes);
        try (PackSender sender = new PackSender(context, target, own.orElseGet(() -> PackBuffer.inMemory(bytes)))) {
            List<Intent> rest = fill(sender, container.get());
            fetched.close();
            if (own.isPresent()) {
                place.close();
            }
            boolean worthAPack = intents.size() > 1;
            rest.addAll(worthAPack
                    ? commit(sender.send(container.get().ref(), intents.getFirst().id(), Optional.empty()))
                    : intents);
            return new Moved(worthAPack, rest);
        }
    }

    /** Has whatever can go together in the pack. Answers what has to go alone. */
    private List<Intent> fill(PackSender sender, Candidates.ContainerEntry container) throws IOException {
        List<Intent> rest = new ArrayList<>();
        int parallel = context.clients().areThere() ? BESIDE_CLIENTS : READERS;
        try (ExecutorService readers = Executors.newFixedThreadPool(parallel,
                Thread.ofPlatform().daemon().name("tiering-read-", 0).factory())) {
            Queue<Reading> readings = new ArrayDeque<>();
            for (int from = 0; from < load.size() || !readings.isEmpty();) {
                if (from < load.size() && readings.size() < parallel) {
                    List<Intent> some = together(from);
                    readings.add(new Reading(container, some, readers.submit(() -> read(container, some))));
                    from += some.size();
                } else {
                    long begun = System.nanoTime();
                    rest.addAll(take(readings.remove(), sender));
                    context.clients().restAfter(begun);
                }
            }
        } catch (ExecutionException e) {
            throw new IllegalStateException("a read for a pack failed by a defect", e.getCause());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("the engine ends");
        }
        return rest;
    }

    /** An object that is streamed stands alone. */
    private List<Intent> together(int from) {
        long bytes = load.get(from).generation().length();
        int to = from + 1;
        for (; to < Math.min(from + TOGETHER, load.size()); to++) {
            bytes += load.get(to).generation().length();
            if (bytes > MAX_WHOLE) {
                break;
            }
        }
        return load.subList(from, to);
    }

    /** Some objects that are being read. */
    private record Reading(Candidates.ContainerEntry container, List<Intent> intents, Future<List<Read>> reads) {}

    private List<Intent> take(Reading reading, PackSender sender)
            throws ExecutionException, InterruptedException, IOException {
        List<Intent> rest = new ArrayList<>();
        List<Read> reads = isStreamed(reading.intents())
                ? List.of(take(reading.container(), reading.intents().getFirst(), (identity, content) -> {
                    sender.add(identity, content);
                    return new Read.Added();
                }))
                : reading.reads().get();
        for (int i = 0; i < reads.size(); i++) {
            switch (reads.get(i)) {
                case Read.Whole(PackIdentity identity, byte[] bytes) -> {
                    intents.add(reading.intents().get(i));
                    sender.add(identity, bytes);
                }
                case Read.Added _ -> intents.add(reading.intents().get(i));
                case Read.Alone _ -> rest.add(reading.intents().get(i));
                case Read.Later _ -> {
                    // The next walk meets it again, and then it goes with a pack.
                }
            }
        }
        return rest;
    }

    /** What came of reading an object for a pack. */
    private sealed interface Read {
        @SuppressWarnings("ArrayRecordComponent") // never compared
        record Whole(PackIdentity identity, byte[] bytes) implements Read {}

        /** It was streamed into the pack. */
        record Added() implements Read {}

        /** It needs a look of its own. */
        record Alone() implements Read {}

        /** What holds it is only away now. */
        record Later() implements Read {}
    }

    private static boolean isStreamed(List<Intent> together) {
        return together.getFirst().generation().length() > MAX_WHOLE;
    }

    private List<Read> read(Candidates.ContainerEntry container, List<Intent> some) {
        if (isStreamed(some)) {
            return List.of();
        }
        List<Optional<byte[]>> here;
        try {
            here = fetched.isEmpty() ? context.packer().read(some) : List.of();
        } catch (ObjectStoreException _) {
            here = List.of();
        }
        List<Read> reads = new ArrayList<>(some.size());
        for (int i = 0; i < some.size(); i++) {
            Optional<byte[]> bytes = here.isEmpty() ? Optional.empty() : here.get(i);
            Intent intent = some.get(i);
            Optional<Read.Whole> whole = bytes
                    .map(found -> new Read.Whole(
                            context.packer().identity(container, intent.generation(), found.length), found))
                    .filter(found -> Pack.holds(found.identity(), found.bytes()));
            reads.add(whole.isPresent() ? whole.get() : take(container, intent, PackMover::whole));
        }
        return reads;
    }

    private static Read whole(PackIdentity identity, PackContent content) throws IOException {
        try (InputStream in = content.open(0)) {
            byte[] bytes = new byte[Math.toIntExact(identity.length())];
            if (in.readNBytes(bytes, 0, bytes.length) < bytes.length || !Pack.holds(identity, bytes)) {
                throw new PackContentException("the version does not match the block checksums in its metadata", null);
            }
            return new Read.Whole(identity, bytes);
        }
    }

    private interface Taker {
        Read take(PackIdentity identity, PackContent content) throws IOException;
    }

    /** Takes the fetched bytes, or else reads as clients do, with all that the store does when something is wrong. */
    private Read take(Candidates.ContainerEntry container, Intent intent, Taker taker) {
        try {
            Optional<PackIdentity> identity = context.packer().identity(container, intent.generation());
            if (identity.isEmpty()) {
                return new Read.Alone();
            }
            try {
                return taker.take(identity.get(),
                        _ -> fetched.open(intent).orElseThrow(() -> new IOException("it was not fetched")));
            } catch (IOException _) {
                return taker.take(identity.get(), context.packer().content(intent, identity.get()));
            }
        } catch (PackContentException e) {
            return e.getCause() instanceof ObjectStoreException.Unavailable ? new Read.Later() : new Read.Alone();
        } catch (IOException | ObjectStoreException | RuntimeException _) {
            // Met again alone, it is told of; the others need not wait for it.
            return new Read.Alone();
        }
    }

    /** Answers those that were not committed. */
    private List<Intent> commit(PackSender.Sent pack) throws ObjectStoreException {
        Map<Intent, String> objections = context.gate().objections(intents);
        List<Intent> agreed = new ArrayList<>();
        List<PackEntry> places = new ArrayList<>();
        for (int i = 0; i < intents.size(); i++) {
            Intent intent = intents.get(i);
            String objection = objections.get(intent);
            if (objection == null) {
                agreed.add(intent);
                places.add(pack.places().get(i));
            } else {
                Advance _ = context.journal().advance(Step.ABANDON, intent,
                        ((Planned) intent.state()).abandon(objection));
            }
        }
        if (agreed.isEmpty()) {
            return agreed;
        }
        Movement.Tier movement = (Movement.Tier) agreed.getFirst().movement();
        Instant releaseDue = context.now().plus(context.releaseGrace(agreed.getFirst())).plus(movement.keepLocal());
        Set<IntentId> committed = context.journal().commit(new SharedPack(pack.expected(), pack.remote(),
                pack.evidence(), releaseDue, intents.size(), PackEntry.bytes(pack.places()), context.deadUntil(),
                agreed, places));
        // With none at all the pack came too late, and the next walk meets them again.
        return committed.isEmpty()
                ? List.of()
                : agreed.stream().filter(intent -> !committed.contains(intent.id())).toList();
    }
}
