package io.spillway.tier.timeline;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import io.spillway.cloud.api.CloudException;
import io.spillway.cloud.api.CloudKey;
import io.spillway.cloud.api.CloudRef.ExactRef;
import io.spillway.cloud.api.CloudRemover;
import io.spillway.cloud.api.CloudSource.BytesSource;
import io.spillway.cloud.api.CloudStore;
import io.spillway.cloud.api.Listing;
import io.spillway.cloud.api.UploadJournal.InMemoryUploadJournal;
import io.spillway.cluster.api.name.ClusterId;
import io.spillway.tier.targets.OwnershipCheck;

/** The empty objects whose names record a cluster's timeline in a target (docs/internals/formats/target-owner.md). */
record TimelineFolder(CloudStore store, ClusterId cluster) {
    /** Heads are named by the complement of their numbers, so that a listing begins with the newest. */
    private static final long HEAD_NUMBER_COMPLEMENT = 999_999_999_999L;
    private static final int PAGE_SIZE = 100;
    private static final Pattern NAME_PATTERN = Pattern
            .compile("(branch|dispute|head)-(\\d{1,12})-(\\d{1,18})-(\\d{1,15})(?:-([0-9a-f]{32}))?");

    sealed interface Entry {
        String name();

        static Optional<Entry> parse(String name) {
            Matcher parts = NAME_PATTERN.matcher(name);
            if (!parts.matches()) {
                return Optional.empty();
            }
            long first = Long.parseLong(parts.group(2));
            long second = Long.parseLong(parts.group(3));
            Instant time = Instant.ofEpochMilli(Long.parseLong(parts.group(4)));
            return switch (parts.group(1)) {
                case "branch" -> Optional.of(new BranchEnd(first, second, time));
                case "dispute" -> Optional.of(new Dispute(first, second, time));
                default -> Optional.ofNullable(parts.group(5))
                        .map(nonce -> new Head(HEAD_NUMBER_COMPLEMENT - first, HEAD_NUMBER_COMPLEMENT - second, time,
                                nonce));
            };
        }
    }

    /** One step of the timeline. Its time is for people and for restores, and never decides who may write. */
    record Head(long epoch, long sequence, Instant time, String nonce) implements Entry {
        @Override
        public String name() {
            return String.format(Locale.ROOT, "head-%012d-%012d-%d-%s", HEAD_NUMBER_COMPLEMENT - epoch,
                    HEAD_NUMBER_COMPLEMENT - sequence,
                    time.toEpochMilli(), nonce);
        }
    }

    /** A fenced copy, which remembers the timeline up to this head, may be the original and still needs its data. */
    record Dispute(long epoch, long sequence, Instant time) implements Entry {
        @Override
        public String name() {
            return "dispute-" + epoch + "-" + sequence + "-" + time.toEpochMilli();
        }
    }

    /** A takeover ended this epoch, and left the backups up to {@code lastTerm} to another copy. */
    record BranchEnd(long epoch, long lastTerm, Instant time) implements Entry {
        @Override
        public String name() {
            return "branch-" + epoch + "-" + lastTerm + "-" + time.toEpochMilli();
        }
    }

    /** All branches and disputes, and the newest heads, in the order of the listing. */
    record Contents(Map<ExactRef, Entry> entries) {
        <T extends Entry> Stream<T> entriesOfType(Class<T> kind) {
            return entries.values().stream().filter(kind::isInstance).map(kind::cast).distinct();
        }

        List<ExactRef> refs(Predicate<Entry> wanted) {
            return entries.entrySet().stream().filter(entry -> wanted.test(entry.getValue())).map(Map.Entry::getKey)
                    .toList();
        }

        long lastAbandonedTerm() {
            return entriesOfType(BranchEnd.class).mapToLong(BranchEnd::lastTerm).max().orElse(OwnershipCheck.NO_TERM);
        }
    }

    Contents list() throws CloudException {
        Map<ExactRef, Entry> entries = new LinkedHashMap<>();
        Contents contents = new Contents(entries);
        Optional<Listing.ListCursor> next = Optional.of(Listing.ListCursor.START);
        // The second head shows whether the newest has a rival of the same number.
        while (next.isPresent() && contents.entriesOfType(Head.class).count() < 2) {
            Listing page = store.list(prefix(), next.get(), PAGE_SIZE);
            for (Listing.Item item : page.items()) {
                if (item instanceof Listing.Stored stored) {
                    Entry.parse(stored.key().value().substring(prefix().length()))
                            .ifPresent(entry -> entries.put(stored.ref(), entry));
                }
            }
            next = page.next();
        }
        return contents;
    }

    void put(Entry entry) throws CloudException {
        try {
            var _ = store.put(new CloudKey(prefix() + entry.name()), new BytesSource(new byte[0]),
                    CloudStore.PutCondition.ALWAYS, new InMemoryUploadJournal());
        } catch (IOException e) {
            throw new UncheckedIOException("an empty source in memory cannot fail", e);
        }
    }

    void delete(List<ExactRef> refs) throws CloudException {
        for (int from = 0; from < refs.size(); from += CloudRemover.MAX_DELETES) {
            for (CloudRemover.Removal removal : store
                    .delete(refs.subList(from, Math.min(refs.size(), from + CloudRemover.MAX_DELETES)))) {
                if (removal instanceof CloudRemover.Removal.Failed failed) {
                    throw failed.reason();
                }
            }
        }
    }

    private String prefix() {
        return cluster + Timelines.FOLDER;
    }
}
