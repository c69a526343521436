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
import java.util.stream.Stream;

import io.spillway.policy.Policy;
import io.spillway.policy.Rule;
import io.spillway.policy.forecast.TrafficLog.Purpose;

/** The metadata backups of a replay: before each release, before garbage is removed, and on schedule. */
final class BackupModel {
    /**
     * Measured: the settings of a small appliance, an empty bucket's file, and the rows of a version with a short key.
     */
    private static final double SETTINGS_BYTES = 123_000;
    private static final double EMPTY_FILE_BYTES = 300_000;
    private static final double COMPRESSED_EMPTY_FILE_BYTES = 6000;
    private static final double BYTES_PER_VERSION = 500;
    /** Measured: the share of its rows that is left of a file's backup after compression. */
    private static final double COMPRESSED = 0.4;
    /** A larger file gets increments, and a full backup every {@link #FULL_BACKUP_INTERVAL}. */
    private static final double INCREMENTAL_THRESHOLD = 1 << 20;
    private static final Duration FULL_BACKUP_INTERVAL = Duration.ofDays(30);
    /** The collector renews a backup that is this old. */
    private static final Duration RENEWAL = Duration.ofDays(1);
    static final Duration ROUND = Duration.ofMinutes(1);
    /** Backups omit held inline objects, so under a hold the schedule makes a full one this often. */
    private static final Duration FULL_INTERVAL_WITH_HOLDS = Duration.ofDays(7);
    /** The last backup of each day is retained for this many days. */
    private static final int DAILY_BACKUPS_KEPT = 7;

    private final SimulatedScheduler agenda;
    private final TrafficLog log;
    private final Map<String, Bucket> buckets;
    private final Map<String, BackupFolder> settings = new HashMap<>();
    /** The target to which each change is backed up at once. */
    private final Optional<String> protecting;
    private final boolean holds;
    /** Each backup adds this traffic by checking and advancing the target's timeline. */
    private final Traffic timeline;
    private final Set<String> pendingSettingsBackups = new HashSet<>();

    /** A bucket's metadata file. */
    static final class Bucket {
        private final Map<String, BackupFolder> folders = new TreeMap<>();
        private double bytes;
        /** The part of those bytes that is metadata. The rest is the data of inline objects. */
        private double rows;
        /** By target, the inline bytes that are in its packs and await their release. */
        private final Map<String, Double> packed = new HashMap<>();
        /** Counts the versions that have changed. */
        private double changes;
        private boolean roundDue;

        void add(double versions, double inline) {
            bytes += versions * BYTES_PER_VERSION + inline;
            rows += versions * BYTES_PER_VERSION;
        }

        void join(Bucket other) {
            bytes += other.bytes;
            rows += other.rows;
        }
    }

    /** The backups of one file in one target. */
    private static final class BackupFolder {
        private final Deque<StoredBackup> copies = new ArrayDeque<>();
        private Instant createdAt = Instant.MIN;
        private double changes = -1;
    }

    private record StoredBackup(Instant createdAt, double bytes) {}

    BackupModel(SimulatedScheduler agenda, TrafficLog log, Map<String, Bucket> buckets, Policy policy,
            Conditions conditions) {
        this.timeline = conditions.upkeep().flatMap(Conditions.Upkeep::heartbeat)
                .map(_ -> Traffic.uploading(1, 0, 0).plus(Traffic.metadataRequests(2, 0))).orElse(Traffic.NONE);
        this.protecting = policy.protect().target();
        this.holds = policy.rules().stream().anyMatch(Rule::forbidsCopies);
        this.agenda = agenda;
        this.log = log;
        this.buckets = buckets;
    }

    /** @param inline by how many bytes the data in the bucket's file grows */
    void recordChanges(String name, double versions, double inline) {
        Bucket bucket = bucket(name);
        bucket.changes += versions;
        bucket.bytes = Math.max(0, bucket.bytes + inline);
        if (protecting.isPresent() && !bucket.roundDue) {
            bucket.roundDue = true;
            agenda.scheduleAfter(ROUND, () -> round(bucket, protecting.get()));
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
        uploadBackup(bucket(name), target);
        folder(bucket(name), target).createdAt = agenda.now().minusMillis(1);
    }

    /** How many backups a target keeps of all buckets. */
    int files() {
        return buckets.size() * DAILY_BACKUPS_KEPT;
    }

    /** Returns the traffic of downloading the newest full backup of each bucket and of the settings. */
    Traffic readingNewest(String target) {
        return Stream.concat(buckets.values().stream().flatMap(bucket -> Stream.ofNullable(bucket.folders.get(target))),
                Stream.ofNullable(settings.get(target)))
                .filter(folder -> !folder.copies.isEmpty())
                .map(folder -> Traffic.reading(2, folder.copies.getLast().bytes))
                .reduce(Traffic.NONE, Traffic::plus);
    }

    private void round(Bucket bucket, String target) {
        bucket.roundDue = false;
        if (folder(bucket, target).changes != bucket.changes) {
            uploadBackup(bucket, target);
        }
    }

    /** Lists all backups, and the open uploads too if a bucket is unchanged. */
    void runScheduledBackup(String target, double times) {
        Instant now = agenda.now();
        boolean anyUnchanged = false;
        for (Bucket bucket : buckets.values()) {
            BackupFolder folder = folder(bucket, target);
            boolean unchanged = folder.changes == bucket.changes;
            anyUnchanged |= unchanged;
            if (holds && !folder.copies.isEmpty() && !folder.copies.getLast().createdAt.plus(FULL_INTERVAL_WITH_HOLDS)
                    .isAfter(now)) {
                log.add(target, Purpose.BACKUPS, now, Traffic.metadataRequests(unchanged ? 1 : 0, 0));
                uploadBackup(bucket, target, /* full= */ true);
            } else if (!unchanged) {
                uploadBackup(bucket, target);
            } else if (prune(folder, target, DAILY_BACKUPS_KEPT)) {
                // The newest backup is verified before older ones go.
                log.add(target, Purpose.BACKUPS, now, Traffic.metadataRequests(4, 2));
            }
        }
        log.add(target, Purpose.BACKUPS, now,
                Traffic.metadataRequests((anyUnchanged ? 2 : 1) + Math.floorDiv(buckets.size() * DAILY_BACKUPS_KEPT,
                        AuditModel.PAGE_SIZE), 0)
                        .times(times));
        sendSettings(target, times);
    }

    /** Makes sure that the target has a backup with what was committed then. */
    void ensureBackedUp(String name, String target, Instant committed) {
        for (String member : Destination.members(target)) {
            Instant createdAt = folder(bucket(name), member).createdAt;
            if (createdAt.equals(agenda.now())) {
                continue;
            }
            log.add(member, Purpose.BACKUPS, agenda.now(),
                    createdAt.isAfter(committed) ? Traffic.metadataRequests(1, 2) : Traffic.metadataRequests(0, 1));
            if (!createdAt.isAfter(committed)) {
                uploadBackup(bucket(name), member);
                if (pendingSettingsBackups.add(member)) {
                    agenda.scheduleAfter(Duration.ZERO, () -> {
                        pendingSettingsBackups.remove(member);
                        sendSettings(member, 1);
                    });
                }
            }
        }
    }

    /** Removes garbage once no target's newest backup points to it. */
    void whenUnreferenced(String name, Instant due, Runnable removal) {
        Bucket bucket = bucket(name);
        bucket.folders.forEach((target, folder) -> {
            if (!folder.createdAt.plus(RENEWAL).isAfter(agenda.now())) {
                uploadBackup(bucket, target);
            }
        });
        bucket.folders.values().stream().map(folder -> folder.createdAt).filter(due::isAfter)
                .min(Comparator.naturalOrder())
                .ifPresentOrElse(oldest -> agenda.scheduleAt(oldest.plus(RENEWAL), () -> whenUnreferenced(name, due,
                        removal)),
                        removal);
    }

    private void uploadBackup(Bucket bucket, String target) {
        uploadBackup(bucket, target, /* full= */ false);
    }

    private void uploadBackup(Bucket bucket, String target, boolean full) {
        BackupFolder folder = folder(bucket, target);
        if (EMPTY_FILE_BYTES + bucket.bytes < INCREMENTAL_THRESHOLD) {
            store(folder, target,
                    COMPRESSED_EMPTY_FILE_BYTES + bucket.rows * COMPRESSED + Math.max(0, bucket.bytes - bucket.rows),
                    DAILY_BACKUPS_KEPT, 1);
        } else if (full || folder.copies.isEmpty() || folder.copies.getLast().createdAt.plus(FULL_BACKUP_INTERVAL)
                .isBefore(agenda.now())) {
            double omitted = protecting.isPresent() ? 0 : bucket.packed.getOrDefault(target, 0.0);
            store(folder, target, bucket.rows * COMPRESSED + Math.max(0, bucket.bytes - bucket.rows - omitted), 2, 1);
        } else {
            log.add(target, Purpose.BACKUPS, agenda.now(), Traffic
                    .uploading(1, 0, Math.min(bucket.bytes,
                            (bucket.changes - folder.changes) * BYTES_PER_VERSION) * COMPRESSED)
                    .plus(Traffic.metadataRequests(2, 2)).plus(timeline));
        }
        folder.createdAt = agenda.now();
        folder.changes = bucket.changes;
    }

    private void sendSettings(String target, double times) {
        store(settings.computeIfAbsent(target, _ -> new BackupFolder()), target, SETTINGS_BYTES, DAILY_BACKUPS_KEPT,
                times);
    }

    /** Lists the folder, reads the owner's marker, uploads and verifies. Pruning reads the marker again. */
    private void store(BackupFolder folder, String target, double bytes, int kept, double times) {
        Instant now = agenda.now();
        int listings = folder.copies.isEmpty() ? 2 : 1;
        folder.copies.add(new StoredBackup(now, bytes));
        log.recordStorage(target, Purpose.BACKUPS, now, bytes);
        log.add(target, Purpose.BACKUPS, now,
                Traffic.uploading(1, 0, bytes).plus(Traffic.metadataRequests(listings, prune(folder, target, kept)
                        ? 3
                        : 2))
                        .plus(timeline)
                        .times(times));
    }

    /**
     * Keeps the last backup of each hour for a day and of so many days, but only one that is older than
     * {@link #FULL_BACKUP_INTERVAL}. Returns whether any went.
     */
    private boolean prune(BackupFolder folder, String target, int kept) {
        int before = folder.copies.size();
        Instant dayBefore = folder.copies.getLast().createdAt.truncatedTo(ChronoUnit.HOURS).minus(1, ChronoUnit.DAYS);
        Set<Instant> hours = new HashSet<>();
        Set<Instant> days = new HashSet<>();
        boolean tooOld = false;
        for (Iterator<StoredBackup> copies = folder.copies.descendingIterator(); copies.hasNext();) {
            StoredBackup copy = copies.next();
            boolean ofHour = !copy.createdAt.isBefore(dayBefore)
                    && hours.add(copy.createdAt.truncatedTo(ChronoUnit.HOURS));
            boolean ofDay = days.size() < kept && days.add(copy.createdAt.truncatedTo(ChronoUnit.DAYS));
            if (tooOld || !(ofHour || ofDay)) {
                copies.remove();
                log.recordStorage(target, Purpose.BACKUPS, agenda.now(), -copy.bytes);
            }
            tooOld |= !copy.createdAt.plus(FULL_BACKUP_INTERVAL).isAfter(agenda.now());
        }
        return folder.copies.size() < before;
    }

    private Bucket bucket(String name) {
        return Objects.requireNonNull(buckets.get(name));
    }

    private static BackupFolder folder(Bucket bucket, String target) {
        return bucket.folders.computeIfAbsent(target, _ -> new BackupFolder());
    }
}
