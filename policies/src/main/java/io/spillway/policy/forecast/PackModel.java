package io.spillway.policy.forecast;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.ToIntFunction;
import java.util.stream.Stream;

import io.spillway.policy.forecast.Conditions.Upkeep;
import io.spillway.policy.forecast.TrafficLog.Purpose;

/** The packs of a replay: how versions are packed, read, and removed or rewritten when they have died. */
final class PackModel {
    /** About what a pack stores besides each version's data. */
    private static final double ENTRY_OVERHEAD_BYTES = 180;
    /** Versions that are closer together are fetched with one request. */
    private static final double MAX_GAP_BYTES = 64 << 10;
    /** A large object is fetched in ranges of this size. */
    private static final double RANGE_BYTES = 4 << 20;
    private static final long MONTH = Duration.ofDays(30).toSeconds();
    /** The tolerance for floating-point sums, which do not return to exactly zero. */
    private static final double EPSILON = 1e-9;

    private final SimulatedScheduler agenda;
    private final TrafficLog log;
    private final BackupModel backups;
    private final Conditions conditions;
    private final Function<String, Destination> destinations;
    private final Map<String, Set<Pack>> live = new HashMap<>();

    /** One pack, or several over which the same cohorts are spread evenly. */
    static final class Pack {
        final Instant stored;
        double count;
        double versions;
        double bytes;
        private final Destination target;
        private final String bucket;
        private final Purpose purpose;
        private boolean shared;
        /** Bytes that versions point to; {@code kept} adds those in their grace period. */
        private double referenced;
        private double kept;
        /** The deadline for compacting the pack. */
        private Optional<Instant> due = Optional.empty();
        private Optional<Pack> successor = Optional.empty();

        Pack(Destination target, String bucket, Instant stored, Purpose purpose) {
            this.target = target;
            this.bucket = bucket;
            this.stored = stored;
            this.purpose = purpose;
        }

        private boolean isNeeded() {
            return referenced > EPSILON * bytes;
        }
    }

    /** A cohort's position in a pack. */
    record PackSlice(Pack first, double offset) {
        Pack pack() {
            Pack pack = first;
            while (pack.successor.isPresent()) {
                pack = pack.successor.get();
            }
            return pack;
        }

        String target() {
            return first.target.name();
        }
    }

    /** Cohorts that are transferred together. */
    static final class TransferBatch {
        final List<Cohort> cohorts = new ArrayList<>();
        private final Destination to;
        private double versions;
        private double bytes;
        private double fill;

        TransferBatch(Destination to) {
            this.to = to;
        }

        private TransferBatch add(Cohort cohort) {
            cohorts.add(cohort);
            versions += cohort.count;
            bytes += cohort.bytes;
            fill += cohort.count / Math.clamp(to.packBytes() / Math.max(1, cohort.size()), 1, to.packObjects());
            return this;
        }

        private boolean hasSpaceFor(double moreVersions, double moreBytes) {
            return versions + moreVersions <= to.packObjects() && bytes + moreBytes <= to.packBytes();
        }

        double packs() {
            return Math.min(versions, hasSpaceFor(0, 0) ? 1 : Math.ceil(fill));
        }

        double packsOf(Cohort cohort) {
            return packs() * cohort.bytes / bytes;
        }
    }

    PackModel(SimulatedScheduler agenda, TrafficLog log, BackupModel backups, Conditions conditions,
            Function<String, Destination> destinations) {
        this.agenda = agenda;
        this.log = log;
        this.backups = backups;
        this.conditions = conditions;
        this.destinations = destinations;
    }

    /** Groups versions as the tiering engine does: by the age of the version, then by that of its file. */
    static int ageGroup(Instant created, Optional<Instant> fileTime, Instant now) {
        return ageClass(created, now) * Long.SIZE + fileTime.map(time -> ageClass(time, now)).orElse(0);
    }

    /** 0 in the first month, 1 in the second, then one for 2 months, for 4 and so on. */
    private static int ageClass(Instant created, Instant now) {
        return Long.SIZE
                - Long.numberOfLeadingZeros(Math.max(0, (now.getEpochSecond() - created.getEpochSecond()) / MONTH));
    }

    /** Fills packs in order, each with one class of age, and joins what is left. */
    static List<TransferBatch> groupIntoBatches(List<Cohort> cohorts, Destination to, ToIntFunction<Cohort> age) {
        List<TransferBatch> loads = new ArrayList<>();
        Map<Integer, TransferBatch> open = new TreeMap<>();
        for (Cohort cohort : cohorts) {
            if (cohort.size() >= to.packBytes()) {
                loads.add(new TransferBatch(to).add(cohort));
                continue;
            }
            TransferBatch load = open.computeIfAbsent(age.applyAsInt(cohort), _ -> new TransferBatch(to));
            if (cohort.count <= 1 && load.hasSpaceFor(0, 0) && !load.hasSpaceFor(cohort.count, cohort.bytes)) {
                loads.add(load);
                open.put(age.applyAsInt(cohort), new TransferBatch(to).add(cohort));
            } else {
                load.add(cohort);
            }
        }
        int full = loads.size();
        for (TransferBatch rest : open.values()) {
            if (loads.size() > full && loads.getLast().hasSpaceFor(rest.versions, rest.bytes)) {
                rest.cohorts.forEach(loads.getLast()::add);
            } else {
                loads.add(rest);
            }
        }
        return loads;
    }

    Stream<Pack> livePacksIn(String target) {
        return live.getOrDefault(target, Set.of()).stream().filter(Pack::isNeeded);
    }

    /** Takes a load as being in its target, past the minimum duration. */
    void addExisting(TransferBatch load) {
        place(load, Instant.EPOCH, Purpose.EXISTING);
    }

    /** Uploads a load, and points its cohorts there. An object that travels alone is verified at once. */
    void upload(TransferBatch load) {
        Pack pack = place(load, agenda.now(), Purpose.MOVES);
        log.add(load.to.name(), Purpose.MOVES, agenda.now(),
                Traffic.uploading(pack.count, load.cohorts.stream().mapToDouble(Cohort::parts).sum(), pack.bytes));
        log.add(load.to.name(), Purpose.AUDITS, agenda.now(), Traffic.reading(pack.shared ? 0 : pack.count, 0));
        log.recordStorage(load.to.name(), Purpose.MOVES, agenda.now(), pack.bytes);
    }

    private Pack place(TransferBatch load, Instant stored, Purpose purpose) {
        Pack pack = new Pack(load.to, load.cohorts.getFirst().traits.bucket(), stored, purpose);
        for (Cohort cohort : load.cohorts) {
            cohort.share = Optional.of(new PackSlice(pack, pack.bytes));
            pack.bytes += stored(cohort);
        }
        pack.count = load.packs();
        pack.versions = load.versions;
        pack.shared = pack.versions > pack.count;
        register(pack);
        return pack;
    }

    private void register(Pack pack) {
        pack.referenced = pack.bytes;
        pack.kept = pack.bytes;
        Destination.members(pack.target.name())
                .forEach(member -> live.computeIfAbsent(member, _ -> new LinkedHashSet<>()).add(pack));
    }

    private static double stored(Cohort cohort) {
        return cohort.bytes + cohort.count * ENTRY_OVERHEAD_BYTES;
    }

    /** Fetches a load from where it is, and returns the requests. */
    double download(TransferBatch load) {
        Map<Pack, Double> reached = new HashMap<>();
        double all = 0;
        for (Cohort cohort : load.cohorts) {
            PackSlice share = cohort.share.orElseThrow();
            Pack pack = share.pack();
            double gap = share.offset - reached.getOrDefault(pack, Double.NEGATIVE_INFINITY);
            boolean beside = gap >= 0 && gap < MAX_GAP_BYTES;
            double requests = pack.shared
                    ? (pack.count > 1 ? pack.count * stored(cohort) / pack.bytes : beside ? 0 : 1)
                    : cohort.count * Math.ceil(cohort.size() / RANGE_BYTES);
            log.add(source(pack), Purpose.MOVES, agenda.now(),
                    Traffic.reading(requests, cohort.bytes + (beside ? gap : 0)));
            reached.put(pack, share.offset + stored(cohort));
            all += requests;
        }
        return all;
    }

    /** Returns the target from which a pack is read, preferring the member of a pair that is not an archive. */
    private String source(Pack pack) {
        return Destination.members(pack.target.name()).stream()
                .min(Comparator.comparing(member -> destinations.apply(member).isArchive())).orElseThrow();
    }

    /** The cohort no longer points to this share, which becomes garbage. */
    void drop(Cohort cohort, PackSlice share, Duration grace) {
        drop(share.pack(), stored(cohort), grace);
    }

    private void drop(Pack pack, double bytes, Duration grace) {
        pack.referenced -= bytes;
        agenda.scheduleAfter(grace,
                () -> backups.whenUnreferenced(pack.bucket, agenda.now(), () -> {
                    pack.kept -= bytes;
                    if (!pack.shared) {
                        remove(pack, bytes / pack.bytes);
                    } else if (pack.kept <= EPSILON * pack.bytes) {
                        remove(pack, 1);
                    } else if (conditions.upkeep().isPresent()) {
                        // This is deferred until all other deletions at this instant have happened.
                        agenda.scheduleAfter(Duration.ZERO, () -> considerCompaction(pack));
                    }
                }));
    }

    private void remove(Pack pack, double part) {
        Instant now = agenda.now();
        double bytes = pack.bytes * part;
        log.add(pack.target.name(), Purpose.COMPACTION, now, Traffic.metadataRequests(0, pack.count * part));
        log.recordStorage(pack.target.name(), pack.purpose, now, -bytes);
        for (String member : Destination.members(pack.target.name())) {
            Instant paid = pack.stored.plus(Duration
                    .ofDays(destinations.apply(member).tariff().map(prices -> prices.minimums().days()).orElse(0)));
            if (paid.isAfter(now)) {
                log.recordStorage(member, Purpose.MINIMUM, now, bytes);
                log.recordStorage(member, Purpose.MINIMUM, paid, -bytes);
            }
        }
    }

    private void considerCompaction(Pack pack) {
        Instant now = agenda.now();
        if (pack.due.isEmpty()) {
            pack.due = Optional.of(now.plus(conditions.delay(Upkeep::dead)));
            agenda.scheduleAt(pack.due.get(), () -> rewrite(pack));
        }
        double alive = pack.referenced / pack.bytes;
        boolean inGrace = pack.kept - pack.referenced > EPSILON * pack.bytes;
        if (alive < 0.5 && !inGrace && pack.isNeeded() && !pack.target.isArchive()
                && pack.target.tariff().filter(prices -> prices.rewritePays(
                        Math.round(pack.bytes / pack.count), alive, Duration.between(pack.stored, now),
                        Duration.between(now, pack.due.orElseThrow()), conditions.delay(Upkeep::garbageGrace)))
                        .isPresent()) {
            rewrite(pack);
        }
    }

    private void rewrite(Pack old) {
        if (!old.isNeeded()) {
            if (old.successor.isEmpty() && old.kept > EPSILON * old.bytes) {
                // Its last versions are in their grace period. The engine reads it to find that none is alive.
                log.add(source(old), Purpose.COMPACTION, agenda.now(),
                        Traffic.reading(old.count, old.bytes).plus(Traffic.metadataRequests(0, old.count)));
            }
            return;
        }
        Instant now = agenda.now();
        Pack pack = new Pack(old.target, old.bucket, now, old.purpose);
        pack.bytes = old.referenced;
        pack.versions = old.versions * old.referenced / old.bytes;
        pack.count = Math.min(old.count, Math.ceil(pack.versions));
        pack.shared = true;
        register(pack);
        old.successor = Optional.of(pack);
        log.add(source(old), Purpose.COMPACTION, now, Traffic.reading(pack.count, old.bytes * pack.count / old.count));
        log.add(old.target.name(), Purpose.COMPACTION, now,
                Traffic.uploading(pack.count, 0, pack.bytes).plus(Traffic.metadataRequests(0, pack.count)));
        log.recordStorage(old.target.name(), old.purpose, now, pack.bytes);
        backups.recordChanges(old.bucket, pack.versions, 0);
        drop(old, old.referenced, conditions.delay(Upkeep::garbageGrace));
    }
}
