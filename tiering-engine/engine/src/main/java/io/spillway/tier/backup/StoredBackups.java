package io.spillway.tier.backup;

import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;

import io.spillway.cloud.api.CloudException;
import io.spillway.cloud.api.CloudReader;
import io.spillway.cloud.api.CloudRef.ExactRef;
import io.spillway.cloud.api.CloudRemover;
import io.spillway.cloud.api.Listing;

/**
 * The backups of one file, as a target lists them. An increment's name has its parent's, so chains need no further
 * request.
 *
 * @param all newest first
 */
public record StoredBackups(List<Entry> all) {
    /** The most objects that a restore of one bucket reads. */
    static final int MAX_CHAIN_LENGTH = 16;
    /** This matches the default grace period of unreferenced remote objects. */
    private static final int RETENTION_DAYS = 7;
    /** With the daily backups, these rules keep at most 40 chains, so that a file's backups fit one listing page. */
    private static final List<Thinning> THINNING = List.of(new Thinning(Duration.ofMinutes(10), 6),
            new Thinning(Duration.ofHours(1), 24));
    /** Damage to a full backup spoils its whole chain, so no chain is continued for longer. */
    private static final Duration MAX_BASE_AGE = Duration.ofDays(30);

    public StoredBackups {
        all = all.stream().sorted(Comparator.comparing(Entry::name).reversed()).toList();
    }

    /** Keeps the last backup of each of the {@code periods} before that of the newest backup. */
    private record Thinning(Duration period, int periods) {
        Collection<BackupName> selectRetained(List<BackupName> newestFirst, BackupName newest) {
            Map<Long, BackupName> last = new HashMap<>();
            for (BackupName name : newestFirst) {
                long age = newest.millis() / period.toMillis() - name.millis() / period.toMillis();
                if (age > 0 && age <= periods) {
                    last.putIfAbsent(age, name);
                }
            }
            return last.values();
        }
    }

    /** @param archived whether the listing shows a class from which a restore cannot read */
    public record Entry(BackupName name, ExactRef ref, long length, boolean archived) {
        public Entry(BackupName name, ExactRef ref, long length) {
            this(name, ref, length, false);
        }

        /** Ignores delete markers: where versions are kept, a backup that somebody else removed is still there. */
        public static Optional<Entry> of(Listing.Item item) {
            return item instanceof Listing.Stored stored
                    ? BackupName.of(stored.key())
                            .map(name -> new Entry(name, stored.ref(), stored.length(), stored.archived()))
                    : Optional.empty();
        }

        @Override
        public String toString() {
            return ref.key().value();
        }
    }

    public static StoredBackups list(CloudReader target, String folder) throws CloudException {
        List<Entry> found = new ArrayList<>();
        target.listAll(folder, CloudRemover.MAX_DELETES).forEach(item -> Entry.of(item).ifPresent(found::add));
        return new StoredBackups(found);
    }

    /** How long deleted inline objects may stay in a chain's base, and then again in the replaced chain. */
    public static Duration retention(Duration eraseWithin) {
        return Duration.ofDays(Math.clamp(eraseWithin.toDays() / 3, RETENTION_DAYS, MAX_BASE_AGE.toDays()));
    }

    Optional<Entry> newest() {
        return all.stream().findFirst();
    }

    /** Returns the backups needed to restore this one, the full backup first, or an empty list if any is missing. */
    public List<Entry> chain(BackupName last) {
        List<Entry> chain = new ArrayList<>();
        BackupName wanted = last;
        // Of several versions of one key, the oldest is Spillway's own.
        for (int i = 0; i < all.size(); i++) {
            Entry entry = all.get(i);
            if (entry.name.compareTo(wanted) == 0 && (i + 1 == all.size() || !all.get(i + 1).name.equals(entry.name))) {
                chain.addFirst(entry);
                if (entry.name.parent().isEmpty()) {
                    return List.copyOf(chain);
                }
                wanted = entry.name.parent().get();
            }
        }
        return List.of();
    }

    /** Whether a restore would take this backup: anybody may have emptied the bucket, or written to it. */
    boolean isRestorable(BackupName name) {
        return newest().filter(entry -> entry.name.equals(name)).isPresent() && !chain(name).isEmpty();
    }

    /** Returns whether the chain's base is old, or smaller than its increments together. */
    boolean isBaseOutgrown(BackupName last, Instant now) {
        List<Entry> chain = chain(last);
        return !chain.isEmpty() && (chain.getFirst().name.createdAt().plus(MAX_BASE_AGE).isBefore(now)
                || chain.stream().skip(1).mapToLong(Entry::length).sum() > chain.getFirst().length);
    }

    /**
     * The part of a chain that the next increment builds on; empty if the chain cannot be continued. A chain at its bound gives up its
     * last increments, back to one that is larger than they are together, so that a change is uploaded again only a
     * logarithmic number of times.
     */
    List<Entry> baseChainForNext(BackupName last, Instant now) {
        List<Entry> chain = chain(last);
        if (chain.isEmpty() || last.isMisdated(now)) {
            return List.of();
        }
        int kept = chain.size();
        long merged = 0;
        while (kept >= MAX_CHAIN_LENGTH || kept > 1 && chain.get(kept - 1).length <= merged) {
            merged += chain.get(--kept).length;
        }
        return chain.subList(0, kept);
    }

    /**
     * The older backups, except the last of each ten minutes for an hour, of each hour for a day, and of each of the
     * last {@value #RETENTION_DAYS} days with one. The end of the previous chain stays too, and what any that stays
     * builds on. Ages count from the newest backup, so a quiet bucket needs no requests.
     *
     * @param horizon a backup that was replaced before this goes even in a quiet bucket: it has the bytes of deleted
     *     inline objects
     */
    List<ExactRef> replacedBy(BackupName newest, Instant horizon) {
        Optional<BackupName> oldest = all.stream().map(Entry::name)
                .filter(name -> name.compareTo(newest) <= 0 && name.createdAt().isBefore(horizon)).findFirst();
        Predicate<BackupName> recent = name -> oldest.filter(last -> name.compareTo(last) < 0).isEmpty();
        Set<LocalDate> days = new HashSet<>(Set.of(newest.day()));
        Set<BackupName> needed = new TreeSet<>(newest.parent().stream().toList());
        BackupName base = newest.parent().flatMap(parent -> chain(parent).stream().findFirst()).map(Entry::name)
                .orElse(newest);
        all.stream().map(Entry::name).filter(name -> name.compareTo(base) < 0 && !chain(name).isEmpty()).findFirst()
                .filter(previous -> newest.parent().isPresent() || previous.parent().isPresent())
                .filter(recent).ifPresent(needed::add);
        List<BackupName> older = all.stream().map(Entry::name).filter(name -> name.compareTo(newest) < 0).filter(recent)
                .toList();
        THINNING.forEach(thinning -> needed.addAll(thinning.selectRetained(older, newest)));
        List<ExactRef> replaced = new ArrayList<>();
        for (Entry entry : all) {
            if (entry.name.compareTo(newest) >= 0
                    || recent.test(entry.name) && days.size() < RETENTION_DAYS && days.add(entry.name.day())
                    || needed.contains(entry.name)) {
                needed.add(entry.name);
                entry.name.parent().ifPresent(needed::add);
            } else {
                replaced.add(entry.ref);
            }
        }
        return replaced;
    }
}
