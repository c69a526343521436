package io.spillway.cluster.directory;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

import io.spillway.cluster.api.access.BucketAccess;
import io.spillway.cluster.api.change.ChangeLog.Mark;
import io.spillway.cluster.api.encryption.Envelope;
import io.spillway.cluster.api.event.NotificationRule;
import io.spillway.cluster.api.format.FormatLevel;
import io.spillway.cluster.api.name.ClusterId;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.object.Checksum;
import io.spillway.cluster.api.object.Containers.StoredLifecycle;
import io.spillway.cluster.api.object.Containers.Versioning;
import io.spillway.cluster.api.object.ObjectFilters;
import io.spillway.cluster.api.object.ObjectLock;
import io.spillway.cluster.api.object.ObjectStat.ObjectAttributes;
import io.spillway.cluster.api.object.Tags;
import io.spillway.cluster.api.transition.Intent;
import io.spillway.cluster.api.transition.TransitionState.Evidence;
import io.spillway.cluster.api.transition.TransitionState.RemoteObject;

/**
 * What one site tells another about a container: everything that has happened behind one position and up to another. It says
 * what the slots hold now, not what was done to them, so that ten overwrites travel once.
 *
 * <p>A section counts only for a container that stands exactly at {@code from}. So one that comes twice, late, or out of order
 * changes nothing.
 *
 * @param epochs of the container's positions, at the site that sends
 * @param complete up to which time nothing is missing once this is taken in
 * @param stretch a part of the container that is listed in full, if any
 * @param settings of the container itself, if they may have changed
 * @param renamed versions that have left the slots of the items for other keys; absent if there are none
 * @param omitsAfter present if changes to keys after this mark are left to later stretches. The section then counts only for a
 *        container whose initial sync stands exactly there, since any other would never get those changes.
 * @param history of the changes, if the bucket has one; a site below format level 26 ignores it
 */
public record Section(List<Epoch> epochs, long from, long to, Instant complete, Optional<Stretch> stretch,
        Optional<Settings> settings, List<Item> items, Optional<List<Renamed>> renamed, Optional<Mark> omitsAfter,
        Optional<SectionHistory> history) {
    /** What is set aside for a person to decide over is no rule's; it goes after a hundred years. */
    public static final Duration LEFT_BEHIND = Duration.ofDays(36_500);
    /** Follows a container from where this site was chosen, so that what clients did since is known when a person decides. */
    public static final String SINCE_CHOSEN = "since-chosen";
    /**
     * Stands in the place of a rule for what was left behind before clients wrote here again. No log tells what they have done to it
     * since, at two sites.
     */
    public static final String LEFT_EARLIER = "left behind earlier";
    /** Why a small object is late whose bytes are in the directory. */
    public static final String DAMAGED = "its bytes are damaged at the other site";
    /** The other site, as a follower of containers, and in the place of a policy for what it had removed. */
    public static final String SITE = "site";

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

    /** The lowest format level at which a site can store all of it. */
    public FormatLevel minimumLevel() {
        if (omitsAfter.isPresent() || encrypted().anyMatch(head -> Envelope.level(head.attributes()) == FormatLevel.V25)
                || settings.flatMap(Settings::documents).stream().flatMap(documents -> documents.entrySet().stream())
                        .anyMatch(document -> BucketAccess.needsLevel25(document.getKey(), document.getValue()))) {
            return FormatLevel.V25;
        }
        if (renamed.isPresent() || items.stream().anyMatch(
                item -> item instanceof Item.Version version && (Checksum.needLevel24(version.head().checksums())
                        || version.origin().isPresent()
                        || version.head().attributes().system(ObjectFilters.MANIFEST).isPresent()
                        || hasLongSystemAttribute(version.head().attributes())))) {
            return FormatLevel.V24;
        }
        boolean namesTarget = settings.flatMap(Settings::lifecycle).filter(StoredLifecycle::namesTarget).isPresent();
        return namesTarget || encrypted().findAny().isPresent() || settings.flatMap(Settings::documents).isPresent()
                ? FormatLevel.V24
                : FormatLevel.BASE;
    }

    /** Format 23 returns system attributes as headers, and clients and proxies refuse long ones. */
    private static boolean hasLongSystemAttribute(ObjectAttributes attributes) {
        return attributes.headers().entrySet().stream().anyMatch(header -> header.getValue().length() > 2048
                && !attributes.visible().headers().containsKey(header.getKey()));
    }

    /** Only settings, renames, edits and many parts make a section much longer than was asked for. */
    public boolean mayBeLong() {
        boolean edits = history.stream().flatMap(sent -> sent.events().stream())
                .anyMatch(event -> event.before().isPresent());
        return edits || settings.isPresent() || renamed.isPresent() || items.stream()
                .anyMatch(item -> item instanceof Item.Version version && version.head().partSizes().size() > 100);
    }

    /** The versions with server-side encryption. */
    private Stream<ObjectHead> encrypted() {
        return items.stream().filter(Item.Version.class::isInstance).map(item -> ((Item.Version) item).head())
                .filter(head -> Envelope.isIn(head.attributes()));
    }

    /** Which site has given the positions from {@code first} on. Where two lists differ, two sites have both written. */
    public record Epoch(long number, ClusterId site, long first) {}

    /** The last position that two lists give to the same change; without end if neither knows of another. */
    public static long common(List<Epoch> one, List<Epoch> other) {
        int same = 0;
        while (same < one.size() && same < other.size() && one.get(same).equals(other.get(same))) {
            same++;
        }
        return Stream.concat(one.stream().skip(same), other.stream().skip(same)).mapToLong(Epoch::first).min()
                .orElse(Long.MAX_VALUE) - 1;
    }

    /**
     * Slots by key, and of each key the latest first. Those in here that no item names are gone.
     *
     * @param after the last slot before it; empty from the beginning, and then the changes between the positions may be missing
     * @param last the last slot in it; empty if it reaches to the end
     */
    public record Stretch(Optional<Mark> after, Optional<Mark> last) {}

    /**
     * What belongs to the container itself. Webhooks are told of events only where clients write.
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

        /** The slot keeps what it has until the bytes of its new version come. */
        record Late(ObjectKey key, VersionId slot, String reason) implements Item {}
    }

    /**
     * Where the bytes of a version are that are in a target only.
     *
     * @param storageClass that clients see
     * @param evidence what proved the object when it came to stand there
     * @param first metachunk, with its place in the object; others are told before
     * @param move that brought it there, as it was planned: it tells why
     */
    public record Pointer(RemoteObject object, String storageClass, Evidence evidence, Metachunk first,
            Optional<Intent> move) {}

    /**
     * How far a site has come with a container that it takes from another one.
     *
     * @param whole whether everything was listed to it once
     * @param seeded the last slot that was, if something was and not everything
     * @param late slots that wait for their bytes
     * @param complete as in {@link Section}
     */
    public record Standing(List<Epoch> epochs, long position, boolean whole, Optional<Mark> seeded, long late,
            Instant complete) {
        public Standing {
            epochs = List.copyOf(epochs);
        }
    }

    /**
     * What is asked for.
     *
     * @param follower by whose place in the change log the site may be told anything
     * @param there how far the site is
     * @param again slots that it waits for
     * @param unsendable versions whose bytes cannot be sent now, and why
     * @param readable fingerprints of the targets that the site reads too, by name
     * @param most bytes of the section; an item more may be in it
     * @param data bytes of objects that may have to go before the section; a few objects always may
     * @param mayOmit present if the section may have {@link Section#omitsAfter}
     */
    public record Ask(String follower, Standing there, List<LateSlot> again, Map<VersionId, String> unsendable,
            Map<String, String> readable, int most, long data, Optional<Boolean> mayOmit) {
        public Ask {
            readable = Map.copyOf(readable);
            again = List.copyOf(again);
            unsendable = Map.copyOf(unsendable);
        }
    }

    /**
     * What the slots of a stretch hold, at a position.
     *
     * @param remote versions whose bytes are in a target only
     * @param digest equal at two sites if everything that clients see is
     * @param settings with the first stretch; earlier releases send none
     * @param exemptions a hash of them; absent from earlier releases
     * @param reads a hash of the times of last reads, which each site also notes itself
     */
    public record Check(long position, Stretch stretch, long slots, long bytes, long remote, String digest,
            Optional<Settings> settings, Optional<Long> exemptions, Optional<Long> reads) {}

    /** A slot that waits for bytes, and why it does. */
    public record LateSlot(ObjectKey key, VersionId slot, String reason, Instant since) {}
}
