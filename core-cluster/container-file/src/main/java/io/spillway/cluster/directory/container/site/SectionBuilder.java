package io.spillway.cluster.directory.container.site;

import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

import io.spillway.cluster.api.change.ChangeLog.Change;
import io.spillway.cluster.api.change.ChangeLog.Mark;
import io.spillway.cluster.api.change.ChangeLog.Slot;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.directory.Section;
import io.spillway.cluster.directory.Section.Ask;
import io.spillway.cluster.directory.Section.Epoch;
import io.spillway.cluster.directory.Section.Item;
import io.spillway.cluster.directory.Section.Settings;
import io.spillway.cluster.directory.Section.Stretch;
import io.spillway.cluster.directory.command.Cbor;
import io.spillway.cluster.directory.container.change.ChangeTable;
import io.spillway.cluster.directory.container.change.FollowerTable;
import io.spillway.cluster.directory.container.change.ReplicationProgressRow;
import io.spillway.cluster.directory.container.object.Listings;
import io.spillway.cluster.directory.container.schema.KeyRange;
import io.spillway.cluster.directory.container.transaction.EpochTable;
import io.spillway.cluster.directory.container.transaction.Header;
import io.spillway.cluster.directory.container.version.RenameTable;
import io.spillway.cluster.directory.container.version.VersionRow;
import io.spillway.cluster.directory.container.version.VersionTable;
import io.spillway.cluster.directory.sqlite.Database;

/** Builds the next replication section for the peer site from one consistent state of the file. */
final class SectionBuilder {
    /** The maximum number of changes, and of slots, read for one section. */
    private static final int MAX_ROWS = Section.MAX_CHANGES;
    /** This many objects are sent in parallel before a section, whatever their size. */
    private static final int PARALLEL_TRANSFERS = 8;
    /** The encoded size of a metachunk description that is sent before the section. */
    private static final int METACHUNK_ENTRY_BYTES = 1_200;
    /** Space reserved per object in the follower's log entry for the object's location there. */
    private static final int LOCATION_RESERVE_BYTES = 300;
    /** Writes that the initial sync will list anyway take at most an eighth of a section. */
    private static final int REPEATED_SHARE = 8;
    /** A mark that ends a key range before its first slot. */
    private static final Mark START = new Mark(new ObjectKey("\u0001"), 0);

    private final Database file;
    private final Header header;
    private final Ask request;
    private final ReplicatedHistory.Outgoing history;
    private final SlotExporter slots;
    private final List<Item> items = new ArrayList<>();
    private final Set<SlotKey> addedSlots = new HashSet<>();
    private final Map<VersionId, Section.Renamed> renamed = new LinkedHashMap<>();
    private final boolean hasRenames;
    /** Whether some slots lack their data here too, because this site was promoted before it arrived. */
    private final boolean hasSlotsWithoutData;
    private int bytes;
    /** The total size and number of the objects whose data is sent before the section. */
    private long transferBytes;
    private int transferCount;
    private Optional<Mark> omitsAfter = Optional.empty();
    private Optional<Long> showAt = Optional.empty();
    /** The first object that an ordered section needs but cannot send now. */
    private Optional<Item> blocker = Optional.empty();

    private SectionBuilder(Database file, Ask request) {
        this.file = file;
        this.header = Header.load(file);
        this.request = request;
        this.history = new ReplicatedHistory.Outgoing(file, header, request.there().received());
        this.hasRenames = RenameTable.hasRenames(file);
        this.hasSlotsWithoutData = ReplicationProgressRow.countLate(file) > 0;
        this.slots = new SlotExporter(file, request.follower(), request.readable(), request.unsendable());
    }

    /** Returns the next section, or empty if the follower is up to date or unknown. */
    static Optional<Section> buildNext(Database file, Ask request) {
        // A log entry holds half as much again as the follower asks for. A long last item or the settings can exceed
        // that.
        for (int maxBytes = request.most();; maxBytes /= 2) {
            Optional<Section> next = new SectionBuilder(file,
                    new Ask(request.follower(), request.there(), request.again(), request.unsendable(),
                            request.readable(), maxBytes,
                            request.data(), request.mayOmit(), request.order(), request.rewrites(),
                            request.checkpoint()))
                    .buildNext();
            // A limit of 1 leaves one item, and 0 only the settings.
            int least = next.filter(section -> section.settings().isPresent() && !section.items().isEmpty()).isPresent()
                    ? 0
                    : 1;
            if (maxBytes <= least || next.filter(
                    section -> section.mayBeLong()
                            && Cbor.encode(section, Section.class).length > request.most() * 3L / 2)
                    .isEmpty()) {
                return next;
            }
        }
    }

    private Optional<Section> buildNext() {
        Optional<FollowerTable.Follower> follower = FollowerTable.followers(file).stream()
                .filter(each -> each.name().equals(request.follower())).findFirst();
        if (follower.isEmpty()) {
            return Optional.empty();
        }
        long from = request.there().received();
        if (header.state == Header.State.FOLLOWING && !ReplicationProgressRow.load(file).initialSyncDone()) {
            // A replica that never finished its initial sync cannot be a source.
            return Optional.empty();
        }
        if ((from > 0 || request.there().whole()) && from >= header.lastChange) {
            // An empty section lets the peer detect that it has diverged, or tells it of a failover after which nothing
            // was written here.
            List<Epoch> epochs = EpochTable.allEpochs(file);
            if (Section.lastCommonPosition(request.there().epochs(), epochs) < from
                    || from == header.lastChange && !request.there().epochs().equals(epochs)) {
                return Optional.of(assembleSection(from, Optional.empty(), Optional.empty()));
            }
            if (from > header.lastChange) {
                return Optional.empty();
            }
        }
        boolean gap = follower.get().dropped() || from < follower.get().position();
        boolean needsInitialSync = !request.there().whole() && request.there().seeded().isEmpty();
        if (gap || needsInitialSync) {
            return Optional
                    .of(assembleSection(header.lastChange, Optional.of(SlotExporter.loadBucketSettings(file, header)),
                            Optional.of(addRange(Optional.empty()))));
        }
        long end = request.checkpoint().map(Section.Checkpoint::position).orElse(header.lastChange);
        List<Change> changes = ChangeTable.listAfter(file, from, MAX_ROWS).stream()
                .takeWhile(change -> change.position() <= end).toList();
        return buildFrom(changes, changes.size() < MAX_ROWS ? end : changes.getLast().position());
    }

    /** @param end the position at which the section ends if all these changes fit */
    private Optional<Section> buildFrom(List<Change> changes, long end) {
        long from = request.there().received();
        var order = new SectionOrder(file, request.order().isPresent() ? changes : List.of(), request.rewrites(),
                request.checkpoint());
        boolean marksLate = request.order().equals(Optional.of(Section.Order.MARK_LATE));
        boolean captures = request.order().equals(Optional.of(Section.Order.CAPTURE));
        if (captures) {
            capture(SectionOrder.findBusySlots(file, request.there().position()), request.most() / 2);
            capture(SectionOrder.findRecentSmallSlots(file, request.there().position()), request.most() * 3 / 4);
            order.waitFor(header.lastChange);
        }
        boolean settings = false;
        int taken = 0;
        for (Change change : changes) {
            // A peer that cannot defer sections gets as many changes as fit, so that fewer slots are late there.
            boolean full = marksLate && order.showAt(change.position() - 1).isPresent()
                    ? bytes >= request.most()
                    : isFull();
            // The secondary stores a deferred section only if it has a change.
            if (full && !(captures && taken == 0)) {
                break;
            }
            // Counted, so that the smallest section holds the settings alone.
            bytes += change.slot().isEmpty() ? 1 : 0;
            bytes += history.add(change);
            if (order.postpone(change)) {
                change.slot().map(Slot::key).ifPresent(this::addRenames);
                bytes += marksLate ? change.slot().map(slot -> SlotExporter.sizeOfPlainItem(slot.key())).orElse(0) : 0;
            } else {
                settings |= change.slot().isEmpty();
                change.slot().map(SlotKey::of)
                        .ifPresent(slot -> addChangedSlot(change.kind(), slot.key(), slot.slot()));
            }
            if (ChangeTable.MAINTENANCE_KINDS.contains(change.kind())) {
                // No client write can depend on a maintenance change, so its object blocks nothing.
                blocker = Optional.empty();
            } else if (blocker.isPresent()) {
                return taken == 0
                        ? Optional.of(assembleSection(from, Optional.empty(), Optional.empty()))
                        : new SectionBuilder(file, request).buildFrom(changes.subList(0, taken), change.position() - 1);
            }
            taken++;
        }
        long to = taken < changes.size() ? changes.get(taken).position() - 1 : end;
        if (to == header.lastChange) {
            request.again().stream().takeWhile(_ -> !isFull()).forEach(late -> addSlot(late.key(), late.slot()));
        } else if (marksLate) {
            order.postponedBeyond(to).forEach(slot -> items.add(new Item.Late(slot.key(), slot.slot(),
                    "it has changed again, and its last change has not arrived yet")));
        } else if (request.order().isPresent() && taken > 0) {
            if (request.checkpoint().filter(checkpoint -> checkpoint.position() == to).isEmpty()) {
                order.endAfter(changes.get(taken - 1), changes.stream().skip(taken).findFirst());
            }
            renamed.values().forEach(version -> order.waitFor(version.stamp()));
            showAt = order.showAt(to);
        }
        Optional<Stretch> stretch = request.there().whole() || to < header.lastChange || isFull()
                ? Optional.empty()
                : Optional.of(addRange(request.there().seeded()));
        return to == from && items.isEmpty() && stretch.isEmpty() && !isFull()
                ? Optional.empty()
                : Optional.of(assembleSection(to,
                        settings ? Optional.of(SlotExporter.loadBucketSettings(file, header)) : Optional.empty(),
                        stretch));
    }

    /** Adds the present state of slots ahead of their changes, until the section has the given size. */
    private void capture(List<SlotKey> likelyToChange, int maxBytes) {
        for (SlotKey slot : likelyToChange) {
            Optional<VersionRow> row = VersionTable.findRow(file, slot.key(), slot.slot());
            // A version that cannot be sent must block only the changes after its own.
            if (bytes < maxBytes && row.map(slots::toItem).filter(Item.Late.class::isInstance).isEmpty()) {
                addSlot(slot.key(), slot.slot(), row);
            }
        }
    }

    /**
     * Adds a changed slot, but leaves a burst of writes ahead of the initial sync to its listing. Otherwise new keys
     * are sent twice, and writes at half the link's rate would keep the sync from finishing. Deletes are always sent,
     * because a deleted bucket is not listed.
     */
    private void addChangedSlot(Change.Kind kind, ObjectKey key, VersionId slot) {
        Optional<Mark> listed = request.there().seeded();
        if (request.mayOmit().isPresent() && kind == Change.Kind.PUT && bytes > request.most() / REPEATED_SHARE
                && listed.filter(mark -> compareKeys(key, mark.key()) > 0).isPresent()) {
            omitsAfter = listed;
        } else {
            addSlot(key, slot);
        }
    }

    private Section assembleSection(long to, Optional<Settings> settings, Optional<Stretch> stretch) {
        long from = request.there().received();
        List<Epoch> epochs = EpochTable.allEpochs(file);
        if (blocker.isPresent()) {
            return new Section(epochs, from, from, Instant.EPOCH, Optional.empty(), Optional.empty(),
                    List.of(blocker.get()), Optional.empty(), Optional.empty(), Optional.empty(), Optional.empty());
        }
        // Nothing has happened between the last change and now.
        Instant complete = Instant
                .ofEpochMilli(to == header.lastChange ? header.lastOperationMillis : ChangeTable.timeOf(file, to));
        // A former primary may have changed its settings alone.
        boolean rejoins = !request.there().epochs().equals(epochs);
        return new Section(epochs, from, to, complete, stretch,
                rejoins ? Optional.of(SlotExporter.loadBucketSettings(file, header)) : settings, items,
                renamed.isEmpty() ? Optional.empty() : Optional.of(List.copyOf(renamed.values())), omitsAfter,
                history.upTo(to), showAt);
    }

    /**
     * Adds as many slots after a mark as fit, plus the slots in that range that await data, which the peer must leave
     * unchanged.
     */
    private Stretch addRange(Optional<Mark> after) {
        Stretch stretch = new Stretch(after, addRows(after));
        if (hasSlotsWithoutData) {
            ReplicationProgressRow.listLate(file, Optional.empty(), Integer.MAX_VALUE).stream()
                    .filter(slot -> after.map(mark -> compareKeys(slot.key(), mark.key()) >= 0).orElse(true)
                            && stretch.last().map(mark -> compareKeys(slot.key(), mark.key()) <= 0).orElse(true))
                    .forEach(slot -> addSlot(slot.key(), slot.slot()));
        }
        return stretch;
    }

    private static int compareKeys(ObjectKey one, ObjectKey other) {
        return Arrays.compareUnsigned(one.utf8(), other.utf8());
    }

    /** Adds slots after a mark. Returns the last one added, or empty at the end of the container. */
    @SuppressWarnings("ReferenceEquality") // tests the position in the list
    private Optional<Mark> addRows(Optional<Mark> after) {
        List<VersionRow> rows = after.isEmpty()
                ? Listings.listVersionRows(file, new byte[0], KeyRange.afterAllKeys(), MAX_ROWS)
                : Listings.listVersionRows(file, after.get().key().utf8(), after.get().position(),
                        KeyRange.afterAllKeys(),
                        MAX_ROWS);
        if (isFull() && !rows.isEmpty() && compareKeys(START.key(), rows.getFirst().key()) < 0) {
            return Optional.of(START);
        }
        for (VersionRow row : rows) {
            addSlot(row.key(), row.publicId(), Optional.of(row));
            if (isFull() && row != rows.getLast()) {
                return Optional.of(Listings.listingPositionOf(row));
            }
        }
        return rows.size() < MAX_ROWS ? Optional.empty() : Optional.of(Listings.listingPositionOf(rows.getLast()));
    }

    private void addSlot(ObjectKey key, VersionId slot) {
        addSlot(key, slot, VersionTable.findRow(file, key, slot));
    }

    private void addSlot(ObjectKey key, VersionId slot, Optional<VersionRow> row) {
        if (addedSlots.add(new SlotKey(key, slot))) {
            boolean lateHere = hasSlotsWithoutData && ReplicationProgressRow.isLate(file, key, slot);
            Item item = lateHere
                    ? new Item.Late(key, slot,
                            "neither site has the complete object: the primary never received its data")
                    : row.map(slots::toItem).orElseGet(() -> new Item.Gone(key, slot));
            items.add(item);
            bytes += SlotExporter.sizeOf(item);
            if (item instanceof Item.Late late && request.order().isPresent() && !lateHere && !request.retries(item)
                    && !late.reason().equals(Section.SHREDDED_REASON)) {
                blocker = blocker.or(() -> Optional.of(item));
            }
            addRenames(key);
            if (item instanceof Item.Version version && version.body().isEmpty()) {
                transferCount++;
                bytes += LOCATION_RESERVE_BYTES;
                transferBytes += version.pointer().isEmpty()
                        ? version.head().size()
                        : version.metachunks() > 1 ? (long) version.metachunks() * METACHUNK_ENTRY_BYTES : 0;
            }
        }
    }

    /**
     * Adds the renames away from a key, transitively, so that the follower moves those versions instead of deleting
     * them. Beyond the size limit it does delete them, and their data is sent again.
     */
    private void addRenames(ObjectKey key) {
        long bound = bytes + request.most() / 4L;
        Deque<ObjectKey> keys = new ArrayDeque<>(List.of(key));
        while (hasRenames && !keys.isEmpty()) {
            for (Section.Renamed left : ChangeTable.renamesFrom(file, keys.remove(), request.there().received())) {
                if (bytes <= bound && renamed.putIfAbsent(left.version(), left) == null) {
                    bytes += Cbor.encode(left).length;
                    keys.add(left.key());
                }
            }
        }
    }

    /**
     * Returns whether the section is full. It is applied only after all its data arrives, so it must not include many
     * large objects.
     */
    private boolean isFull() {
        return bytes >= request.most() || transferCount >= PARALLEL_TRANSFERS
                && transferBytes >= Math.max(request.most(), request.data());
    }

}
