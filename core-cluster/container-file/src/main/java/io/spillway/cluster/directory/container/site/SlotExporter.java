package io.spillway.cluster.directory.container.site;

import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;

import io.spillway.cluster.api.digest.Digests;
import io.spillway.cluster.api.location.Location;
import io.spillway.cluster.api.location.Location.RemoteCopy;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.object.ObjectStat.ObjectAttributes;
import io.spillway.cluster.api.object.Tags;
import io.spillway.cluster.api.transition.Intent.Movement;
import io.spillway.cluster.api.transition.TransitionState.Planned;
import io.spillway.cluster.directory.Metachunk;
import io.spillway.cluster.directory.ObjectVersion;
import io.spillway.cluster.directory.Section;
import io.spillway.cluster.directory.Section.Ask;
import io.spillway.cluster.directory.Section.Item;
import io.spillway.cluster.directory.Section.Pointer;
import io.spillway.cluster.directory.Section.Settings;
import io.spillway.cluster.directory.command.Cbor;
import io.spillway.cluster.directory.container.change.FollowerTable;
import io.spillway.cluster.directory.container.intent.IntentTable;
import io.spillway.cluster.directory.container.location.MetachunkTable;
import io.spillway.cluster.directory.container.location.VerificationTable;
import io.spillway.cluster.directory.container.setting.LifecycleTable;
import io.spillway.cluster.directory.container.setting.NotificationTable;
import io.spillway.cluster.directory.container.setting.SettingTable;
import io.spillway.cluster.directory.container.setting.TagTable;
import io.spillway.cluster.directory.container.transaction.Header;
import io.spillway.cluster.directory.container.version.AttributeTable;
import io.spillway.cluster.directory.container.version.ReadTable;
import io.spillway.cluster.directory.container.version.RenameTable;
import io.spillway.cluster.directory.container.version.VersionRow;
import io.spillway.cluster.directory.container.version.VersionRow.Placement;
import io.spillway.cluster.directory.container.version.VersionTable;
import io.spillway.cluster.directory.sqlite.Database;

/** Converts a bucket's version rows and settings into the form in which sections carry them to the peer site. */
final class SlotExporter {
    /** The encoded size of a plain object with all checksums, without its key and data. */
    private static final int PLAIN_ITEM_BYTES = 1_000;

    private final Database file;
    private final Map<String, String> readable;
    private final Map<VersionId, String> unsendable;
    private final boolean hasRenames;
    /** Whether remote objects are retained while the follower references them. If not, it is sent no pointers. */
    private final boolean sendsPointers;

    /** The parameters have the same meaning as in {@link Ask}. */
    SlotExporter(Database file, String follower, Map<String, String> readable, Map<VersionId, String> unsendable) {
        this.file = file;
        this.readable = readable;
        this.unsendable = unsendable;
        this.hasRenames = RenameTable.hasRenames(file);
        this.sendsPointers = !readable.isEmpty() && FollowerTable.followers(file).stream()
                .anyMatch(each -> each.name().equals(follower) && each.points() && !each.dropped());
    }

    /** Returns a slot's version for a site that lacks it, or empty if it is missing or damaged. */
    static Optional<Item.Version> exportVersion(Database file, ObjectKey key, VersionId slot) {
        return VersionTable.findRow(file, key, slot).map(new SlotExporter(file, "", Map.of(), Map.of())::toItem)
                .filter(Item.Version.class::isInstance).map(Item.Version.class::cast);
    }

    /** Returns an upper bound on an item's encoded size. Plain objects are estimated without encoding. */
    static int sizeOf(Item item) {
        return item instanceof Item.Version version && version.head().attributes().equals(ObjectAttributes.NONE)
                && version.pointer().isEmpty() && version.origin().isEmpty() && version.head().partSizes().isEmpty()
                && version.head().tags().equals(Tags.NONE)
                        ? sizeOfPlainItem(version.key())
                                + version.body().map(body -> (int) body.length()).orElse(0)
                        : Cbor.encode(item, Item.class).length;
    }

    static int sizeOfPlainItem(ObjectKey key) {
        return PLAIN_ITEM_BYTES + 3 * key.value().length();
    }

    Item toItem(VersionRow row) {
        if (row.isMarker()) {
            return new Item.Marker(row.key(), row.version(), row.value().named(), row.value().stamp(), row.modified(),
                    row.value().policy());
        }
        String reason = unsendable.get(row.version());
        if (reason != null) {
            return new Item.Late(row.key(), row.publicId(), reason);
        }
        Optional<Metachunk> body = inlineBodyOf(row);
        if (body.filter(small -> !hasValidChecksum(small)).isPresent()) {
            return new Item.Late(row.key(), row.publicId(), Section.DAMAGED_REASON);
        }
        ObjectVersion version = AttributeTable.loadVersion(file, row);
        return new Item.Version(version.head(), row.version(), row.value().named(), row.value().stamp(),
                Instant.ofEpochMilli(row.created()), row.modified(), row.digest(), row.value().metachunks(), body,
                remotePointerOf(row),
                hasRenames ? RenameTable.find(file, row.version()).map(RenameTable.Keys::origin) : Optional.empty(),
                Optional.ofNullable(row.exemptUntil()).map(Instant::ofEpochMilli),
                Optional.ofNullable(row.lastRead()).map(Instant::ofEpochMilli), ReadTable.find(file, row));
    }

    /** Returns the location of a remote-only version, if the follower can read its target. */
    private Optional<Pointer> remotePointerOf(VersionRow row) {
        if (!sendsPointers || row.value().placement() != Placement.REMOTE
                || !readable.containsKey(String.valueOf(row.value().target()))) {
            return Optional.empty();
        }
        return VerificationTable.find(file, MetachunkTable.packIdOf(file, row.rawId()))
                .filter(held -> held.object().fingerprint().equals(readable.get(held.object().target())))
                .map(held -> new Pointer(held.object(),
                        row.value().storageClass() == null ? "" : row.value().storageClass(), held.first(),
                        MetachunkTable.listFromOffset(file, row.rawId(), 0, 1).getFirst(),
                        IntentTable.findLatestForVersion(file, row.version())
                                .filter(move -> move.movement() instanceof Movement.Tier)
                                .map(move -> IntentTable.withState(move, new Planned()))));
    }

    /** Verifies the checksum of an inline body, which is a single block. */
    private static boolean hasValidChecksum(Metachunk small) {
        return ByteBuffer.wrap(small.blocks().bytes()).getInt() == Digests
                .crc32c(ByteBuffer.wrap(((Location.Inline) small.location()).bytes().bytes()));
    }

    /** The bytes of a small object, if they are in the file. */
    private Optional<Metachunk> inlineBodyOf(VersionRow row) {
        if (row.value().metachunks() != 1) {
            return Optional.empty();
        }
        Metachunk only = MetachunkTable.of(file, row.rawId()).getFirst();
        Location near = only.location() instanceof Location.Both(Location.Near here, RemoteCopy _)
                ? here
                : only.location();
        return near instanceof Location.Inline
                ? Optional.of(new Metachunk(only.index(), only.offset(), only.length(), only.blocks(), near))
                : Optional.empty();
    }

    static Settings loadBucketSettings(Database file, Header header) {
        return new Settings(header.versioning, Optional.ofNullable(header.locking), TagTable.load(file),
                LifecycleTable.find(file), NotificationTable.load(file), Optional.ofNullable(header.maxObjects),
                Optional.ofNullable(header.maxBytes),
                Optional.of(SettingTable.load(file)).filter(documents -> !documents.isEmpty()));
    }
}
