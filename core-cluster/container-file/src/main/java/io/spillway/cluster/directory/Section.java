package io.spillway.cluster.directory;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

import io.spillway.cluster.api.change.ChangeLog.Mark;
import io.spillway.cluster.api.event.NotificationRule;
import io.spillway.cluster.api.format.FormatFeature;
import io.spillway.cluster.api.name.ClusterId;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.object.Containers.StoredLifecycle;
import io.spillway.cluster.api.object.Containers.Versioning;
import io.spillway.cluster.api.object.ObjectLock;
import io.spillway.cluster.api.object.Tags;
import io.spillway.cluster.api.transition.Intent;
import io.spillway.cluster.api.transition.TransitionState.Evidence;
import io.spillway.cluster.api.transition.TransitionState.RemoteObject;

/**
 * A batch of site replication: a container's changes between two change log positions. It carries the current state of
 * each version slot, so ten overwrites are sent once.
 *
 * <p>A section applies only to a container exactly at {@code from}, so a duplicate or reordered section has no effect.
 *
 * @param epochs the container's epochs at the sender
 * @param complete the time up to which the receiver has every change after applying this section
 * @param stretch a key range that is listed in full, if any
 * @param settings the container's settings, if they may have changed
 * @param renamed versions that moved from the items' slots to other keys; absent if none did
 * @param omitsAfter present if changes to keys after this mark are left to later ranges. The receiver's initial sync
 *     must be exactly there, or it would never get those changes.
 * @param history the history of the changes, if the bucket has one
 * @param showAt present if the bucket would be in a state that never existed after this section. The receiver defers
 *     it, and applies it together with the later sections that reach this position.
 */
public record Section(List<Epoch> epochs, long from, long to, Instant complete, Optional<Stretch> stretch,
        Optional<Settings> settings, List<Item> items, Optional<List<Renamed>> renamed, Optional<Mark> omitsAfter,
        Optional<SectionHistory> history, Optional<Long> showAt) {
    /** The maximum number of changes in a section. */
    public static final int MAX_CHANGES = 1_000;
    /** Divergent versions wait for an operator's decision, so they are retained for a hundred years. */
    public static final Duration DIVERGENT_RETENTION = Duration.ofDays(36_500);
    /**
     * The follower that retains the change log from a failover on, so that an operator can see what clients have done
     * since.
     */
    public static final String SINCE_FAILOVER_FOLLOWER = "since-chosen";
    /**
     * The pseudo rule name of versions that diverged before this site became primary again. No log records what clients
     * have done to them since.
     */
    public static final String EARLIER_DIVERGENCE_RULE = "left behind earlier";
    /** The reason reported when an inline object cannot be replicated. */
    public static final String DAMAGED_REASON = "its bytes are damaged at the other site";
    /** The reason reported for an object that nobody can ever read again, and that therefore blocks no bucket. */
    public static final String SHREDDED_REASON = "its encryption key was shredded; delete it at the primary";
    /** The peer site's follower name, which is also the pseudo policy name of versions that it deleted. */
    public static final String SITE_FOLLOWER = "site";
    /** Retaining a replica of this name keeps the container's present packs, which the peer site's copy points to. */
    public static final String SHARED_PACKS = "shared packs";

    public Section {
        epochs = List.copyOf(epochs);
        items = List.copyOf(items);
    }

    /**
     * The present key of a renamed version. A site that holds the version moves it there, and so keeps its bytes.
     *
     * @param origin the key that it was written with
     */
    public record Renamed(VersionId version, ObjectKey origin, ObjectKey key, long stamp) {}

    /** Returns the feature without which a site cannot store this section, if there is one. */
    public Optional<FormatFeature> requiredFeature() {
        if (showAt.isPresent()) {
            return Optional.of(FormatFeature.ORDERED_REPLICATION);
        }
        return items.stream()
                .anyMatch(item -> item instanceof Item.Version version && version.head().lock().freed().isPresent())
                        ? Optional.of(FormatFeature.SHARE_LEDGER)
                        : Optional.empty();
    }

    /** Returns the object that an ordered bucket waits for. A section that names one is not to be sent. */
    public Optional<Item.Late> blocker(Ask ask) {
        return ask.order().isPresent() && from == to && stretch.isEmpty() && items.size() == 1
                && items.getFirst() instanceof Item.Late late && !ask.retries(late)
                        ? Optional.of(late)
                        : Optional.empty();
    }

    /** Only settings, renames, edits and many parts make a section much longer than was asked for. */
    public boolean mayBeLong() {
        boolean edits = history.stream().flatMap(sent -> sent.events().stream())
                .anyMatch(event -> event.before().isPresent());
        return edits || settings.isPresent() || renamed.isPresent() || items.stream()
                .anyMatch(item -> item instanceof Item.Version version && version.head().partSizes().size() > 100);
    }

    /**
     * Names the site that wrote the change log from position {@code first} on. Differing lists of epochs mean that the
     * sites have diverged.
     */
    public record Epoch(long number, ClusterId site, long first) {}

    /** Returns the last position on which two epoch lists agree, which is unbounded if they are equal. */
    public static long lastCommonPosition(List<Epoch> one, List<Epoch> other) {
        int same = 0;
        while (same < one.size() && same < other.size() && one.get(same).equals(other.get(same))) {
            same++;
        }
        return Stream.concat(one.stream().skip(same), other.stream().skip(same)).mapToLong(Epoch::first).min()
                .orElse(Long.MAX_VALUE) - 1;
    }

    /**
     * A range of version slots, ordered by key and then newest first. Slots in the range without an item have been
     * deleted.
     *
     * @param after the exclusive start; empty for the beginning, in which case changes between the positions may be
     *     missing
     * @param last the inclusive end; empty for the end of the container
     */
    public record Stretch(Optional<Mark> after, Optional<Mark> last) {}

    /**
     * The container's replicated settings. Only the primary notifies webhooks.
     *
     * @param documents by kind; absent if there are none
     */
    public record Settings(Versioning versioning, Optional<ObjectLock.Settings> locking, Tags tags,
            Optional<StoredLifecycle> lifecycle, List<NotificationRule> notifications, Optional<Long> mostObjects,
            Optional<Long> mostBytes, Optional<Map<String, String>> documents) {
        public Settings {
            notifications = List.copyOf(notifications);
        }
    }

    /** What a slot holds: a key, and a version id or {@link VersionId#NULL}. */
    public sealed interface Item {
        ObjectKey key();

        VersionId slot();

        record Gone(ObjectKey key, VersionId slot) implements Item {}

        /**
         * A delete marker.
         *
         * @param named as in {@link Version}
         * @param by who deleted
         */
        record Marker(ObjectKey key, VersionId version, boolean named, long stamp, Instant modified, String by)
                implements
                    Item {
            @Override
            public VersionId slot() {
                return named ? version : VersionId.NULL;
            }
        }

        /**
         * A version of an object.
         *
         * @param named whether clients know it by its id, and not as {@link VersionId#NULL}
         * @param stamp the number of the change that it was committed with
         * @param digest SHA-256 over its block checksums
         * @param body of a small object; others' bytes have to be there before
         * @param pointer to the bytes, if both sites read the target that has them
         * @param origin the key that it was written with, if it was ever renamed
         * @param stays until when an operator has exempted it from rules
         * @param lastRead from which rules count its idle time
         * @param reads the counted ones, latest first
         */
        record Version(ObjectHead head, VersionId version, boolean named, long stamp, Instant created,
                Instant modified, String digest, int metachunks, Optional<Metachunk> body,
                Optional<Pointer> pointer, Optional<ObjectKey> origin, Optional<Instant> stays,
                Optional<Instant> lastRead, Optional<List<Instant>> reads) implements Item {
            @Override
            public ObjectKey key() {
                return head.key();
            }

            @Override
            public VersionId slot() {
                return named ? version : VersionId.NULL;
            }
        }

        /** A slot whose new version's data has not arrived. It keeps its old content until then. */
        record Late(ObjectKey key, VersionId slot, String reason) implements Item {}
    }

    /**
     * The location of a version that is stored only in a target.
     *
     * @param storageClass the class that clients see
     * @param evidence how the upload was verified
     * @param first the first metachunk and its position in the object; the others are sent beforehand
     * @param move the intent that moved the version, which records why
     */
    public record Pointer(RemoteObject object, String storageClass, Evidence evidence, Metachunk first,
            Optional<Intent> move) {}

    /**
     * The replication progress of a site replica.
     *
     * @param whole whether the initial sync has finished
     * @param seeded the last slot of an unfinished initial sync
     * @param late the number of slots that await their data
     * @param complete as in {@link Section}
     * @param deferredTo the end of the sections that wait for later ones, see {@link Section#showAt}
     */
    public record Standing(List<Epoch> epochs, long position, boolean whole, Optional<Mark> seeded, long late,
            Instant complete, Optional<Long> deferredTo) {
        public Standing {
            epochs = List.copyOf(epochs);
        }

        /** Returns the position up to which the bucket has all changes of a site; 0 if it only shares the name. */
        public long receivedFrom(ClusterId site) {
            long end = seeded.isPresent() ? 0 : position;
            for (Epoch epoch : epochs.reversed()) {
                if (epoch.site().equals(site)) {
                    return end;
                }
                end = Math.min(end, epoch.first() - 1);
            }
            return 0;
        }

        /** Returns the position at which the next section starts. */
        public long received() {
            return deferredTo.orElse(position);
        }
    }

    /** Determines how an ordered section handles a slot that changes again after the section's end. */
    public enum Order {
        /** The section has {@link Section#showAt}. */
        DEFER,
        /** As {@link #DEFER}, and the section also captures a {@link Checkpoint} at the end of the change log. */
        CAPTURE,
        /** The slot is late until its last change arrives, because one of the sites is below format level 27. */
        MARK_LATE
    }

    /**
     * A position at which the secondary can show a bucket although some keys keep changing. A deferred section has
     * already carried the state that those slots had at this position, so their later writes delay nothing before it.
     */
    public record Checkpoint(long position, List<CapturedSlot> slots) {
        public record CapturedSlot(ObjectKey key, VersionId slot) {}

        public Checkpoint {
            slots = List.copyOf(slots);
        }

        /** Returns the checkpoint of a section that was built with {@link Order#CAPTURE}, if it has to be deferred. */
        public static Optional<Checkpoint> capturedBy(Section section) {
            return section.showAt().map(position -> new Checkpoint(position,
                    section.items().stream().filter(item -> !(item instanceof Item.Late))
                            .map(item -> new CapturedSlot(item.key(), item.slot())).toList()));
        }
    }

    /**
     * A request for the next section.
     *
     * @param follower the peer's cursor in the change log
     * @param there the peer's progress
     * @param again the slots whose data the peer awaits
     * @param unsendable versions whose data cannot be sent now, with reasons
     * @param readable fingerprints of the targets that the peer can read, by name
     * @param most the section's maximum size in bytes, which one item may exceed
     * @param data the maximum object bytes to send before the section; a few objects are always allowed
     * @param mayOmit present if the section may have {@link Section#omitsAfter}
     * @param order present if no change may become visible before an earlier one
     * @param rewrites the result of an earlier search, which spares an ordered section most of its own
     * @param checkpoint the position after the peer's at which the section must end at the latest
     */
    public record Ask(String follower, Standing there, List<LateSlot> again, Map<VersionId, String> unsendable,
            Map<String, String> readable, int most, long data, Optional<Boolean> mayOmit, Optional<Order> order,
            Optional<Rewrites> rewrites, Optional<Checkpoint> checkpoint) {
        public Ask {
            readable = Map.copyOf(readable);
            again = List.copyOf(again);
            unsendable = Map.copyOf(unsendable);
        }

        /** Returns whether a slot is late already, so that waiting for it would preserve no order. */
        public boolean retries(Item item) {
            return again.stream().anyMatch(late -> late.key().equals(item.key()) && late.slot().equals(item.slot()));
        }
    }

    /**
     * A summary of a key range at one position, for comparing two sites.
     *
     * @param remote the number of versions stored only in a target
     * @param digest equal at two sites if everything that clients see is equal
     * @param settings sent with the first range
     * @param exemptions a hash of the exemptions
     * @param reads a hash of the last read times, which each site also records itself
     */
    public record Check(long position, Stretch stretch, long slots, long bytes, long remote, String digest,
            Optional<Settings> settings, Optional<Long> exemptions, Optional<Long> reads) {}

    /** A slot that waits for bytes, and why it does. */
    public record LateSlot(ObjectKey key, VersionId slot, String reason, Instant since) {}
}
