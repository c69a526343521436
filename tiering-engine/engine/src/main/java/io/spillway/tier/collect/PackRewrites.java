package io.spillway.tier.collect;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.function.Function;
import java.util.function.Supplier;

import io.spillway.cloud.api.CloudException;
import io.spillway.cluster.api.alarm.AlarmBook;
import io.spillway.cluster.api.alarm.AlarmKind;
import io.spillway.cluster.api.alarm.AlarmSubject;
import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.object.ObjectStat;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.schedule.Hardware;
import io.spillway.cluster.api.transition.Garbage.Worn;
import io.spillway.cluster.api.transition.GarbageNote.DeadBytes;
import io.spillway.cluster.api.transition.TransitionState.RemoteObject;
import io.spillway.policy.bill.MovePrice;
import io.spillway.policy.price.Tariff;
import io.spillway.tier.archive.ArchiveRestores;
import io.spillway.tier.move.MovePipeline;
import io.spillway.tier.targets.Target;

/**
 * Compacts a pack by moving its live objects into a new one, when its dead bytes are due for erasure or earlier if that
 * is cheaper.
 */
public final class PackRewrites {
    /** Each rewrite holds a pack in memory. At least two may run, because one may hang. */
    private static final int MAX_CONCURRENT_REWRITES = Hardware.detect().poolSize(2, 8, 1024);
    /** With this limit, all early rewrites of a pack together move less than its original size. */
    private static final double MAX_LIVE_FRACTION = 0.5;
    /** A folder target has a cost for space and none for requests. */
    private static final Tariff FOLDER_TARIFF = Tariff.disks(1, "");

    private final MovePipeline moves;
    private final Supplier<Instant> compactionDeadline;
    private final ArchiveRestores restores;
    private final Function<String, Optional<MovePrice>> prices;
    private final Duration grace;
    private final AlarmBook alarms;
    private final Semaphore slots = new Semaphore(MAX_CONCURRENT_REWRITES);

    /**
     * @param restores restores archived packs
     * @param prices the prices by target name
     * @param grace how long a pack is kept after its rewrite
     */
    public PackRewrites(MovePipeline moves, Supplier<Instant> compactionDeadline, ArchiveRestores restores,
            Function<String, Optional<MovePrice>> prices,
            Duration grace, AlarmBook alarms) {
        this.moves = moves;
        this.compactionDeadline = compactionDeadline;
        this.restores = restores;
        this.prices = prices;
        this.grace = grace;
        this.alarms = alarms;
    }

    /** Returns the compaction deadline for bytes that become dead now. */
    Instant compactionDeadline() {
        return compactionDeadline.get();
    }

    /**
     * Whether a pack is mostly dead, and a rewrite now is cheaper than to wait. Never in an archive class, or at
     * unknown prices.
     */
    boolean isEarlyRewriteCheaper(Target target, Worn pack, Instant now) {
        if (pack.alive() >= MAX_LIVE_FRACTION
                || target.members().stream().map(Target::storageClass).anyMatch(ObjectStat::isArchive)) {
            return false;
        }
        boolean isFolder = target.members().stream()
                .allMatch(member -> member.store().identity().isFolder());
        return prices.apply(target.name()).map(MovePrice::tariff).or(() -> Optional.of(FOLDER_TARIFF)
                .filter(_ -> isFolder))
                .filter(tariff -> tariff.rewritePays(pack.note().remote().length(), pack.alive(),
                        Duration.between(pack.stored(), now), Duration.between(now, pack.note().due()), grace))
                .isPresent();
    }

    /**
     * Rewrites a pack, and returns whether all live objects have left it.
     *
     * @throws IOException on a failure that is not the target's
     */
    boolean rewrite(Target target, ContainerRef container, RemoteObject pack) throws CloudException, IOException {
        slots.acquireUninterruptibly();
        try {
            try {
                return moves.compact(target, container, pack);
            } catch (CloudException.Archived _) {
                return restores.ensureRestored(pack) && moves.compact(target, container, pack);
            }
        } catch (ObjectStoreException e) {
            throw new IOException(e.getMessage(), e);
        } finally {
            slots.release();
        }
    }

    /**
     * Raises an alarm if a due rewrite fails repeatedly; {@code tier.erase-within} allows some days for retries. A
     * destroyed key raises none, because the dead bytes are then unreadable.
     */
    void reportFailure(Optional<Target> target, DeadBytes note, String reason) {
        if (note.refusal().isPresent()
                && target.map(known -> known.canDecrypt(note.remote())).orElse(true)) {
            alarms.raise(alarmSubject(note.remote()), "are due to leave target " + note.remote().target()
                    + " (tier.erase-within), and the objects beside them cannot be moved out of their pack: " + reason
                    + ". It is tried again each day");
        }
    }

    /** Clears the alarm of a pack that has no live objects left. */
    void clearAlarm(RemoteObject pack) {
        alarms.clear(alarmSubject(pack));
    }

    private static AlarmSubject alarmSubject(RemoteObject pack) {
        return AlarmKind.DELETED_OBJECTS_IN_PACK.of(pack.key());
    }
}
