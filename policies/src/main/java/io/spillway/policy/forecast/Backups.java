package io.spillway.policy.forecast;

import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

import io.spillway.policy.Policy;
import io.spillway.policy.Rule;
import io.spillway.policy.forecast.TrafficLog.Purpose;

/** The metadata backups of a replay: before each release, before garbage is removed, and on schedule. */
final class Backups {
    /** Measured: the settings of a small appliance, an empty bucket's file, and the rows of a version with a short key. */
    private static final double SETTINGS = 123_000;
    private static final double EMPTY = 300_000;
    private static final double ROW = 500;
    /** Measured: the share of its rows that is left of a large file's backup after compression. */
    private static final double COMPRESSED = 0.4;
    /** A larger file gets increments, and a full backup every {@link #CHAIN}. */
    private static final double INCREMENTAL = 1 << 20;
    private static final Duration CHAIN = Duration.ofDays(30);
    /** The collector renews a backup that is this old. */
    private static final Duration RENEWAL = Duration.ofDays(1);
    static final Duration ROUND = Duration.ofMinutes(1);
    /** Backups omit held inline objects, so under a hold the schedule makes a full one this often. */
    private static final Duration HOLDS_AGAIN = Duration.ofDays(7);
    /** The last backup of each day is retained for this many days. */
    private static final int KEPT = 7;

    private final Agenda agenda;
    private final TrafficLog log;
    private final Map<String, Bucket> buckets;
    private final Map<String, Folder> settings = new HashMap<>();
    /** The target to which each change is backed up at once. */
    private final Optional<String> protecting;
    private final boolean holds;
    /** Each backup adds this traffic by checking and advancing the target's timeline. */
    private final Traffic timeline;
    private final Set<String> owed = new HashSet<>();

    /** A bucket's metadata file. */
    static final class Bucket {
        private final Map<String, Folder> folders = new TreeMap<>();
        private double bytes;
        /** The part of those bytes that is metadata. The rest is the data of inline objects. */
        private double rows;
        /** By target, the inline bytes that are in its packs and await their release. */
        private final Map<String, Double> packed = new HashMap<>();
        /** Counts the versions that have changed. */
        private double changes;
        private boolean roundDue;

        void add(double versions, double inline) {
            bytes += versions * ROW + inline;
            rows += versions * ROW;
        }

        void join(Bucket other) {
            bytes += other.bytes;
            rows += other.rows;
        }
    }

    /** The backups of one file in one target. */
    private static final class Folder {
        private final Deque<Copy> copies = new ArrayDeque<>();
        private Instant made = Instant.MIN;
        private double changes = -1;
    }

    private record Copy(Instant made, double bytes) {}

    Backups(Agenda agenda, TrafficLog log, Map<String, Bucket> buckets, Policy policy, Conditions conditions) {
        this.timeline = conditions.upkeep().flatMap(Conditions.Upkeep::heartbeat)
                .map(_ -> Traffic.uploading(1, 0, 0).plus(Traffic.asking(2, 0))).orElse(Traffic.NONE);
        this.protecting = policy.protect().target();
        this.holds = policy.rules().stream().anyMatch(Rule::isHold);
        this.agenda = agenda;
        this.log = log;
        this.buckets = buckets;
    }

    /** @param inline by how many bytes the data in the bucket's file grows */
    void changed(String name, double versions, double inline) {
        Bucket bucket = bucket(name);
        bucket.changes += versions;
        bucket.bytes = Math.max(0, bucket.bytes + inline);
        if (protecting.isPresent() && !bucket.roundDue) {
            bucket.roundDue = true;
            agenda.after(ROUND, () -> round(bucket, protecting.get()));
        }
    }

    /** Counts inline bytes that a move has packed. Their release passes the negative number. */
    void countPacked(String name, String target, double inline) {
        Destination.members(target).forEach(member -> bucket(name).packed.merge(member, inline, Double::sum));
    }

    /** The backup that follows protecting copies, a moment before what a run does at the same tick. */
    void recoveryPoint(String name, String target) {
        if (!settings.containsKey(target)) {
            sendSettings(target, 1);
        }
        send(bucket(name), target);
        folder(bucket(name), target).made = agenda.now().minusMillis(1);
    }

    /** How many backups a target keeps of all buckets. */
    int files() {
        return buckets.size() * KEPT;
    }

    private void round(Bucket bucket, String target) {
        bucket.roundDue = false;
        if (folder(bucket, target).changes != bucket.changes) {
            send(bucket, target);
        }
    }

    /** Lists all backups, and the open uploads too if a bucket is unchanged. */
    void scheduled(String target, double times) {
        Instant now = agenda.now();
        boolean anyUnchanged = false;
        for (Bucket bucket : buckets.values()) {
            Folder folder = folder(bucket, target);
            boolean unchanged = folder.changes == bucket.changes;
            anyUnchanged |= unchanged;
            if (holds && !folder.copies.isEmpty() && !folder.copies.getLast().made.plus(HOLDS_AGAIN).isAfter(now)) {
                log.add(target, Purpose.BACKUPS, now, Traffic.asking(unchanged ? 1 : 0, 0));
                send(bucket, target, /* full= */ true);
            } else if (!unchanged) {
                send(bucket, target);
            } else if (prune(folder, target, KEPT)) {
                // The newest backup is verified before older ones go.
                log.add(target, Purpose.BACKUPS, now, Traffic.asking(4, 2));
            }
        }
        log.add(target, Purpose.BACKUPS, now,
                Traffic.asking((anyUnchanged ? 2 : 1) + Math.floorDiv(buckets.size() * KEPT, Audits.PAGE), 0)
                        .times(times));
        sendSettings(target, times);
    }

    /** Makes sure that the target has a backup with what was committed then. */
    void cover(String name, String target, Instant committed) {
        for (String member : Destination.members(target)) {
            Instant made = folder(bucket(name), member).made;
            if (made.equals(agenda.now())) {
                continue;
            }
            log.add(member, Purpose.BACKUPS, agenda.now(),
                    made.isAfter(committed) ? Traffic.asking(1, 2) : Traffic.asking(0, 1));
            if (!made.isAfter(committed)) {
                send(bucket(name), member);
                if (owed.add(member)) {
                    agenda.after(Duration.ZERO, () -> {
                        owed.remove(member);
                        sendSettings(member, 1);
                    });
                }
            }
        }
    }

    /** Removes garbage once no target's newest backup points to it. */
    void whenForgotten(String name, Instant due, Runnable removal) {
        Bucket bucket = bucket(name);
        bucket.folders.forEach((target, folder) -> {
            if (!folder.made.plus(RENEWAL).isAfter(agenda.now())) {
                send(bucket, target);
            }
        });
        bucket.folders.values().stream().map(folder -> folder.made).filter(due::isAfter).min(Comparator.naturalOrder())
                .ifPresentOrElse(oldest -> agenda.at(oldest.plus(RENEWAL), () -> whenForgotten(name, due, removal)),
                        removal);
    }

    private void send(Bucket bucket, String target) {
        send(bucket, target, /* full= */ false);
    }

    private void send(Bucket bucket, String target, boolean full) {
        Folder folder = folder(bucket, target);
        if (EMPTY + bucket.bytes < INCREMENTAL) {
            store(folder, target, EMPTY + bucket.bytes, KEPT, 1);
        } else if (full || folder.copies.isEmpty() || folder.copies.getLast().made.plus(CHAIN).isBefore(agenda.now())) {
            double omitted = protecting.isPresent() ? 0 : bucket.packed.getOrDefault(target, 0.0);
            store(folder, target, bucket.rows * COMPRESSED + Math.max(0, bucket.bytes - bucket.rows - omitted), 2, 1);
        } else {
            log.add(target, Purpose.BACKUPS, agenda.now(), Traffic
                    .uploading(1, 0, Math.min(bucket.bytes, (bucket.changes - folder.changes) * ROW) * COMPRESSED)
                    .plus(Traffic.asking(2, 2)).plus(timeline));
        }
        folder.made = agenda.now();
        folder.changes = bucket.changes;
    }

    private void sendSettings(String target, double times) {
        store(settings.computeIfAbsent(target, _ -> new Folder()), target, SETTINGS, KEPT, times);
    }

    /** Lists the folder, reads the owner's marker, uploads and verifies. Pruning reads the marker again. */
    private void store(Folder folder, String target, double bytes, int kept, double times) {
        Instant now = agenda.now();
        int listings = folder.copies.isEmpty() ? 2 : 1;
        folder.copies.add(new Copy(now, bytes));
        log.store(target, Purpose.BACKUPS, now, bytes);
        log.add(target, Purpose.BACKUPS, now,
                Traffic.uploading(1, 0, bytes).plus(Traffic.asking(listings, prune(folder, target, kept) ? 3 : 2))
                        .plus(timeline)
                        .times(times));
    }

    /**
     * Keeps the last backup of each hour for a day and of so many days, but only one that is older than {@link #CHAIN}. Returns whether
     * any went.
     */
    private boolean prune(Folder folder, String target, int kept) {
        int before = folder.copies.size();
        Instant dayBefore = folder.copies.getLast().made.truncatedTo(ChronoUnit.HOURS).minus(1, ChronoUnit.DAYS);
        Set<Instant> hours = new HashSet<>();
        Set<Instant> days = new HashSet<>();
        boolean tooOld = false;
        for (Iterator<Copy> copies = folder.copies.descendingIterator(); copies.hasNext();) {
            Copy copy = copies.next();
            boolean ofHour = !copy.made.isBefore(dayBefore) && hours.add(copy.made.truncatedTo(ChronoUnit.HOURS));
            boolean ofDay = days.size() < kept && days.add(copy.made.truncatedTo(ChronoUnit.DAYS));
            if (tooOld || !(ofHour || ofDay)) {
                copies.remove();
                log.store(target, Purpose.BACKUPS, agenda.now(), -copy.bytes);
            }
            tooOld |= !copy.made.plus(CHAIN).isAfter(agenda.now());
        }
        return folder.copies.size() < before;
    }

    private Bucket bucket(String name) {
        return Objects.requireNonNull(buckets.get(name));
    }

    private static Folder folder(Bucket bucket, String target) {
        return bucket.folders.computeIfAbsent(target, _ -> new Folder());
    }
}
