package io.spillway.cluster.directory.container.site;

import java.util.Arrays;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

import io.spillway.cluster.api.change.ChangeLog.Change;
import io.spillway.cluster.api.change.ChangeLog.Mark;
import io.spillway.cluster.api.encryption.Envelope;
import io.spillway.cluster.api.format.FormatFeature;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.directory.ContainerCommand.Graces;
import io.spillway.cluster.directory.Outcome;
import io.spillway.cluster.directory.Section;
import io.spillway.cluster.directory.Section.Item;
import io.spillway.cluster.directory.Section.Settings;
import io.spillway.cluster.directory.Section.Stretch;
import io.spillway.cluster.directory.SectionHistory;
import io.spillway.cluster.directory.StreamCommand.Arrived;
import io.spillway.cluster.directory.StreamCommand.TakeLate;
import io.spillway.cluster.directory.StreamCommand.TakeSection;
import io.spillway.cluster.directory.container.change.ChangeTable;
import io.spillway.cluster.directory.container.change.DeferredSections;
import io.spillway.cluster.directory.container.change.FollowerTable;
import io.spillway.cluster.directory.container.change.ReplicationProgressRow;
import io.spillway.cluster.directory.container.history.HistoryBatches;
import io.spillway.cluster.directory.container.history.HistoryLog;
import io.spillway.cluster.directory.container.history.HistoryTable;
import io.spillway.cluster.directory.container.history.VersionGaps;
import io.spillway.cluster.directory.container.object.Listings;
import io.spillway.cluster.directory.container.policy.Exemptions;
import io.spillway.cluster.directory.container.setting.LifecycleTable;
import io.spillway.cluster.directory.container.setting.NotificationTable;
import io.spillway.cluster.directory.container.setting.SettingTable;
import io.spillway.cluster.directory.container.setting.TagTable;
import io.spillway.cluster.directory.container.transaction.EpochTable;
import io.spillway.cluster.directory.container.transaction.Header;
import io.spillway.cluster.directory.container.transaction.ReplayRule;
import io.spillway.cluster.directory.container.transaction.Transaction;
import io.spillway.cluster.directory.container.version.AttributeTable;
import io.spillway.cluster.directory.container.version.ExpiredTable;
import io.spillway.cluster.directory.container.version.ExpiryBatchTable;
import io.spillway.cluster.directory.container.version.NoncurrentTable;
import io.spillway.cluster.directory.container.version.RenameTable;
import io.spillway.cluster.directory.container.version.VersionRow;
import io.spillway.cluster.directory.container.version.VersionRow.RowTable;
import io.spillway.cluster.directory.container.version.VersionTable;
import io.spillway.cluster.directory.container.versioning.VersionRetirement;
import io.spillway.cluster.directory.container.versioning.VersionWriter;

/** Applies the primary's sections to a site replica, and the versions that arrive after a promotion. */
public final class SectionApplier {
    private static final int PAGE_SIZE = 500;

    private final Transaction tx;
    private final Graces graces;
    private final ReceivedContent data;
    private final Set<ObjectKey> changedKeys = new LinkedHashSet<>();
    private ReplicationProgressRow replicationProgress;
    /** Present while applying a section whose replaced versions go into the history. */
    private Optional<SectionHistory> history = Optional.empty();

    private SectionApplier(Transaction tx, List<Arrived> arrived, Graces graces, boolean followsDeferred) {
        this.tx = tx;
        this.graces = graces;
        this.data = new ReceivedContent(tx, arrived, graces, followsDeferred);
        this.replicationProgress = ReplicationProgressRow.load(tx.file());
    }

    /** Applies a section if it matches the container's position. It always returns the replication progress. */
    public static Outcome applyReplicated(Transaction tx, TakeSection command) {
        if (tx.header().state == Header.State.FOLLOWING) {
            ReplicationProgressRow stream = ReplicationProgressRow.load(tx.file());
            if (DeferredSections.areContinuedBy(tx, command.section())) {
                deferOrApply(tx, command, stream);
            } else if (canApply(tx, command.section(), stream)) {
                DeferredSections.discard(tx);
                deferOrApply(tx, command, stream);
            }
        }
        return new Outcome.Stands(ReplicationProgressRow.progress(tx.file(), tx.header()));
    }

    /** An initial sync defers nothing, because the bucket has no state worth keeping until its last section. */
    private static void deferOrApply(Transaction tx, TakeSection command, ReplicationProgressRow stream) {
        if (stream.initialSyncDone() && DeferredSections.defer(tx, command)) {
            return;
        }
        long shown = tx.header().lastChange;
        while (tx.header().lastChange < command.section().from()) {
            var earlier = DeferredSections.find(tx.file(), tx.header().lastChange).orElseThrow();
            apply(tx, earlier.section(), earlier.arrived(), command.graces(), shown);
        }
        DeferredSections.discard(tx);
        apply(tx, command.section(), command.arrived(), command.graces(), shown);
    }

    /** @param shown the position of the bucket when the section was received */
    private static void apply(Transaction tx, Section section, List<Arrived> arrived, Graces graces, long shown) {
        new SectionApplier(tx, arrived, graces, section.from() > shown).applyReplicated(section);
    }

    private static boolean canApply(Transaction tx, Section section, ReplicationProgressRow stream) {
        boolean next = section.from() == tx.header().lastChange;
        // A range sent to a fully synced container repairs a difference.
        boolean listed = section.stretch().flatMap(Stretch::after)
                .map(after -> stream.initialSyncDone() || after.equals(stream.seeded())).orElse(true);
        // After a lost response, the initial sync is further along than the sender believes.
        boolean getsOmitted = section.omitsAfter().map(mark -> mark.equals(stream.seeded())).orElse(true);
        // An empty container cannot have diverged.
        return next && listed && getsOmitted && !isFrozen(tx) && (section.from() == 0
                || section.from() <= Section.lastCommonPosition(EpochTable.allEpochs(tx.file()), section.epochs()));
    }

    /**
     * Returns whether this replica is frozen, because the other site may have deleted objects in reliance on it. A
     * timed-out section may still arrive; checking in log order keeps it from changing a verified replica.
     */
    static boolean isFrozen(Transaction tx) {
        return FollowerTable.hasFrozenReplica(tx.file(), Section.SITE_FOLLOWER);
    }

    /** Applies a version whose data arrived only after this site's promotion. The slot is then replicated again. */
    public static Outcome applyLateVersion(Transaction tx, TakeLate command) {
        Item.Version version = command.version();
        boolean hasOtherKey = VersionTable.findRenamedRow(tx.file(), version.version())
                .filter(row -> !row.key().equals(version.key())).isPresent();
        if (!hasOtherKey && tx.header().state == Header.State.OPEN
                && ReplicationProgressRow.isLate(tx.file(), version.key(), version.slot())) {
            var applier = new SectionApplier(tx, command.arrived(), command.graces(), /* followsDeferred= */ false);
            applier.applyReplicated(version);
            applier.resolveCurrent();
            VersionTable.findRow(tx.file(), version.key(), version.slot())
                    .filter(row -> row.version().equals(version.version()))
                    .ifPresent(row -> {
                        ReplicationProgressRow.clearLate(tx, version.key(), version.slot());
                        ChangeTable.recordChange(tx, Change.Kind.PUT, row);
                    });
        }
        return new Outcome.Stands(ReplicationProgressRow.progress(tx.file(), tx.header()));
    }

    private void applyReplicated(Section section) {
        EpochTable.replaceEpochs(tx.file(), section.epochs());
        section.settings().ifPresent(this::applySettings);
        boolean lists = !replicationProgress.initialSyncDone()
                || section.stretch().filter(stretch -> stretch.after().isEmpty())
                        .isPresent();
        history = ReplicatedHistory.applySection(tx, section, lists) ? section.history() : Optional.empty();
        ReplicatedRenames.apply(tx, section, this::removeOrSetAside, changedKeys::add);
        section.renamed().orElse(List.of()).forEach(renamed -> noteStamp(renamed.stamp()));
        resolveCurrent();
        section.items().forEach(this::applyReplicated);
        resolveCurrent();
        section.stretch().ifPresent(stretch -> removeUnlisted(section, stretch));
        resolveCurrent();
        history.flatMap(SectionHistory::purgedBefore)
                .ifPresent(before -> HistoryBatches.purgeReplica(tx, before));
        boolean isRepair = replicationProgress.initialSyncDone()
                && section.stretch().flatMap(Stretch::after).isPresent();
        boolean whole = isRepair
                || section.stretch().map(stretch -> stretch.last().isEmpty())
                        .orElse(replicationProgress.initialSyncDone());
        // A bucket that was set aside whole is listed because of the present failover.
        boolean rejoins = section.from() == 0 && tx.header().level.has(FormatFeature.COMPLETE_DIVERGENCE);
        if (replicationProgress.initialSyncDone() && !whole && !rejoins) {
            // The peer's change log was truncated, and no promotion can close the current divergence before the resync
            // finishes.
            ExpiryBatchTable.markEarlierDivergence(tx);
        }
        Mark seeded = whole
                ? null
                : section.stretch().isPresent()
                        ? section.stretch().get().last().orElse(null)
                        : replicationProgress.seeded();
        tx.header().lastChange = section.to();
        tx.header().lastCountedChange = Math.min(tx.header().lastCountedChange, section.to() - 1);
        new ReplicationProgressRow(Math.max(replicationProgress.highestStamp(), section.to()), whole, seeded,
                ReplicationProgressRow.countLate(tx.file()),
                Math.max(replicationProgress.complete(), section.complete().toEpochMilli())).store(tx);
    }

    private void applySettings(Settings settings) {
        Header header = tx.header();
        VersionGaps.noteVersioning(tx, settings.versioning());
        header.versioning = settings.versioning();
        header.locking = settings.locking().orElse(null);
        header.maxObjects = settings.mostObjects().orElse(null);
        header.maxBytes = settings.mostBytes().orElse(null);
        TagTable.replace(tx, settings.tags());
        SettingTable.replace(tx, settings.documents().orElse(Map.of()));
        LifecycleTable.replace(tx, settings.lifecycle());
        NotificationTable.replace(tx, settings.notifications());
    }

    private void applyReplicated(Item item) {
        Optional<VersionRow> held = VersionTable.findRow(tx.file(), item.key(), item.slot());
        boolean taken = switch (item) {
            case Item.Gone _ -> remove(held);
            case Item.Marker marker -> {
                if (held.filter(row -> row.version().equals(marker.version())).isEmpty() && remove(held)) {
                    if (tx.replays(ReplayRule.PLAIN_HISTORY)
                            || VersionRetirement.restoreAsNoncurrent(tx, marker.key(), marker.version()).isEmpty()) {
                        VersionWriter.insertMarker(tx, marker);
                    }
                    changedKeys.add(marker.key());
                }
                yield true;
            }
            case Item.Version version -> applyReplicated(version, held);
            case Item.Late(ObjectKey key, VersionId slot, String reason) -> {
                ReplicationProgressRow.markLate(tx, key, slot, reason);
                yield false;
            }
        };
        if (taken && replicationProgress.late() > 0) {
            ReplicationProgressRow.clearLate(tx, item.key(), item.slot());
        }
        noteStamp(switch (item) {
            case Item.Marker marker -> marker.stamp();
            case Item.Version version -> version.stamp();
            case Item.Gone _,Item.Late _ -> 0;
        });
    }

    private void noteStamp(long stamp) {
        replicationProgress = new ReplicationProgressRow(Math.max(replicationProgress.highestStamp(), stamp),
                replicationProgress.initialSyncDone(),
                replicationProgress.seeded(), replicationProgress.late(),
                replicationProgress.complete());
    }

    private boolean applyReplicated(Item.Version version, Optional<VersionRow> held) {
        Optional<VersionRow> same = held.filter(row -> row.version().equals(version.version()));
        Optional<String> missing = Optional.empty();
        if (same.isEmpty()) {
            Optional<VersionRow> replaced = unlessRescued(held);
            if (replaced.filter(this::isLocked).isPresent()) {
                return false;
            }
            Optional<VersionRow> aside = ExpiredTable.find(tx.file(), version.key(), version.version());
            if (aside.isPresent()) {
                DivergentTable.saveDivergentMetadata(tx, aside.get(), version.head());
            } else {
                missing = data.verify(version);
                if (missing.isPresent()) {
                    ReplicationProgressRow.markLate(tx, version.key(), version.slot(), missing.get());
                    return false;
                }
                data.attach(version);
            }
            if (history.isPresent() && replaced.filter(row -> isEncryptionOf(row, version)).isPresent()) {
                VersionRow plaintext = replaced.get();
                HistoryTable.replaceVersion(tx, HistoryLog.keysOf(tx, plaintext), plaintext, version.version());
                VersionRetirement.remove(tx, plaintext, graces);
                changedKeys.add(plaintext.key());
            } else {
                boolean _ = remove(replaced);
            }
            same = VersionRetirement.restoreAsNoncurrent(tx, version.key(), version.version());
            same.ifPresent(row -> DivergentTable.saveDivergentLock(tx, row, version.head().lock()));
        }
        if (same.isPresent() && !data.hasSameLocation(version, same.get())) {
            missing = data.verify(version);
            if (missing.isPresent()) {
                ReplicationProgressRow.markLate(tx, version.key(), version.slot(), missing.get());
            } else {
                same = Optional.of(data.replaceBytes(version, same.get()));
            }
        }
        if (same.isEmpty() && supersedeIfLatest(version)) {
            VersionWriter.storeReplicated(tx, version, RowTable.CURRENT);
        } else {
            VersionWriter.storeReplicated(tx, version, same);
            changedKeys.add(version.key());
        }
        Exemptions.applyReplicated(tx, version);
        version.origin()
                .ifPresent(origin -> RenameTable.saveKeys(tx, version.version(),
                        new RenameTable.Keys(origin, version.key())));
        return missing.isEmpty();
    }

    /** Whether the primary has only encrypted an object. The history must not keep its plaintext. */
    private boolean isEncryptionOf(VersionRow row, Item.Version next) {
        return Envelope.isIn(next.head().attributes()) && row.modified().equals(next.modified())
                && row.value().etag().equals(next.head().etag())
                && !Envelope.isIn(AttributeTable.loadVersion(tx.file(), row).head().attributes())
                && HistoryTable.eventsOfKeyAfter(tx.file(), row.keyBytes(), row.modified().toEpochMilli()).stream()
                        .noneMatch(
                                event -> event.kind() == HistoryTable.Kind.REMOVED
                                        && Arrays.equals(event.version(), row.rawId())
                                        && event.change() == next.stamp());
    }

    /** Returns whether the version is its key's newest, as most are. If so, the current version is made noncurrent. */
    private boolean supersedeIfLatest(Item.Version version) {
        Optional<VersionRow> current = VersionTable.findRow(tx.file(), version.key(), null);
        boolean latest = Stream.concat(current.stream(), NoncurrentTable.findNewest(tx.file(), version.key()).stream())
                .allMatch(row -> row.value().stamp() < version.stamp());
        if (latest) {
            current.ifPresent(row -> VersionWriter.toggleCurrent(tx, row));
        }
        return latest;
    }

    private Optional<VersionRow> unlessRescued(Optional<VersionRow> held) {
        if (held.isPresent() && DivergentTable.setAsideIfLocked(tx, held.get())) {
            changedKeys.add(held.get().key());
            return Optional.empty();
        }
        return held;
    }

    private void removeOrSetAside(VersionRow row) {
        if (!remove(Optional.of(row))) {
            VersionRetirement.setAsideDivergent(tx, List.of(row));
        }
    }

    /** Removes a slot's version. Returns false if it is locked. */
    private boolean remove(Optional<VersionRow> slot) {
        Optional<VersionRow> held = unlessRescued(slot);
        if (held.filter(this::isLocked).isPresent()) {
            return false;
        }
        held.ifPresent(row -> {
            if (history.isPresent()) {
                VersionRetirement.setAsideReplica(tx, row, history.get());
            } else if (!tx.replays(ReplayRule.PLAIN_HISTORY)) {
                // A late version that arrives after the promotion overwrites this one, as a client would.
                VersionRetirement.retireOverwritten(tx, row, graces);
            } else {
                VersionRetirement.remove(tx, row, graces);
            }
            changedKeys.add(row.key());
        });
        return true;
    }

    /**
     * Returns whether compliance retention protects a version, and if so flags it for an operator. Only a wrong clock
     * or a bug could have deleted it at the other site.
     */
    private boolean isLocked(VersionRow row) {
        boolean locked = row.value().lock().hasComplianceRetention(tx);
        if (locked) {
            ReplicationProgressRow.markLate(tx, row.key(), row.publicId(),
                    "the other site has removed it, and here it is locked");
        }
        return locked;
    }

    /** Removes the versions in a key range that the section does not list. */
    private void removeUnlisted(Section section, Stretch stretch) {
        Set<SlotKey> listed = new HashSet<>();
        section.items().forEach(item -> listed.add(new SlotKey(item.key(), item.slot())));
        Optional<Mark> after = stretch.after();
        List<VersionRow> page = Listings.listVersionsAfter(tx.file(), after, PAGE_SIZE);
        while (!page.isEmpty()) {
            for (VersionRow row : page) {
                if (stretch.last().filter(last -> Listings.isAfter(row, last)).isPresent()) {
                    return;
                }
                if (!listed.contains(new SlotKey(row.key(), row.publicId()))) {
                    boolean _ = remove(Optional.of(row));
                }
            }
            after = Optional.of(Listings.listingPositionOf(page.getLast()));
            page = Listings.listVersionsAfter(tx.file(), after, PAGE_SIZE);
        }
    }

    private void resolveCurrent() {
        changedKeys.forEach(key -> VersionWriter.resolveCurrent(tx, key));
        changedKeys.clear();
    }
}
