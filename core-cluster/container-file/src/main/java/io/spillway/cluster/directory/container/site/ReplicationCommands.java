package io.spillway.cluster.directory.container.site;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.spillway.cluster.api.change.ChangeLog.Change;
import io.spillway.cluster.api.change.ChangeLog.Mark;
import io.spillway.cluster.api.change.Origin;
import io.spillway.cluster.api.encryption.Envelope;
import io.spillway.cluster.api.event.NotificationRule;
import io.spillway.cluster.api.format.FormatFeature;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.transition.GarbageNote;
import io.spillway.cluster.api.transition.TransitionState.Released;
import io.spillway.cluster.directory.ContainerCommand.Graces;
import io.spillway.cluster.directory.Outcome;
import io.spillway.cluster.directory.Refusal;
import io.spillway.cluster.directory.Section;
import io.spillway.cluster.directory.Section.Epoch;
import io.spillway.cluster.directory.Section.Item;
import io.spillway.cluster.directory.Section.Pointer;
import io.spillway.cluster.directory.Section.Settings;
import io.spillway.cluster.directory.Section.Stretch;
import io.spillway.cluster.directory.SectionHistory;
import io.spillway.cluster.directory.StreamCommand.Arrived;
import io.spillway.cluster.directory.StreamCommand.GoBack;
import io.spillway.cluster.directory.StreamCommand.StartWriting;
import io.spillway.cluster.directory.StreamCommand.StopWriting;
import io.spillway.cluster.directory.StreamCommand.TakeLate;
import io.spillway.cluster.directory.StreamCommand.TakeSection;
import io.spillway.cluster.directory.container.Header;
import io.spillway.cluster.directory.container.Ids;
import io.spillway.cluster.directory.container.KeyRange;
import io.spillway.cluster.directory.container.ReplayRule;
import io.spillway.cluster.directory.container.Transaction;
import io.spillway.cluster.directory.container.history.HistoryBatches;
import io.spillway.cluster.directory.container.history.HistoryLog;
import io.spillway.cluster.directory.container.history.VersionGaps;
import io.spillway.cluster.directory.container.location.GarbageTable;
import io.spillway.cluster.directory.container.location.MetachunkTable;
import io.spillway.cluster.directory.container.location.MetachunkTable.Extent;
import io.spillway.cluster.directory.container.location.PackTable;
import io.spillway.cluster.directory.container.move.IntentCommands;
import io.spillway.cluster.directory.container.move.IntentTable;
import io.spillway.cluster.directory.container.move.Relocation;
import io.spillway.cluster.directory.container.policy.ExpiredTable;
import io.spillway.cluster.directory.container.policy.ExpiryBatchTable;
import io.spillway.cluster.directory.container.policy.ReviewTable;
import io.spillway.cluster.directory.container.setting.LifecycleTable;
import io.spillway.cluster.directory.container.setting.NotificationTable;
import io.spillway.cluster.directory.container.setting.SettingTable;
import io.spillway.cluster.directory.container.setting.TagTable;
import io.spillway.cluster.directory.container.site.SectionBuilder.SlotKey;
import io.spillway.cluster.directory.container.version.Listings;
import io.spillway.cluster.directory.container.version.NoncurrentTable;
import io.spillway.cluster.directory.container.version.ObjectCommands;
import io.spillway.cluster.directory.container.version.Renames;
import io.spillway.cluster.directory.container.version.VersionRow;
import io.spillway.cluster.directory.container.version.VersionRow.Placement;
import io.spillway.cluster.directory.container.version.VersionRow.RowTable;
import io.spillway.cluster.directory.container.version.VersionTable;
import io.spillway.cluster.directory.container.version.WriteTable;

/** Applies site replication to a container: sections, demotion, rewind and promotion. */
public final class ReplicationCommands {
    private static final int PAGE_SIZE = 500;

    private final Transaction tx;
    private final Graces graces;
    private final Map<VersionId, Arrived> arrivedVersions;
    private final Set<ObjectKey> changedKeys = new LinkedHashSet<>();
    private ReplicationProgressRow replicationProgress;
    /** Present while applying a section whose replaced versions go into the history. */
    private Optional<SectionHistory> history = Optional.empty();
    /** Whether deferred sections have changed the bucket since the receiver asked for this section's data. */
    private boolean followsDeferred;

    private ReplicationCommands(Transaction tx, List<Arrived> arrivedVersions, Graces graces,
            ReplicationProgressRow replicationProgress) {
        this.tx = tx;
        this.graces = graces;
        this.arrivedVersions = arrivedVersions.stream().collect(Collectors.toMap(Arrived::version, each -> each));
        this.replicationProgress = replicationProgress;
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
        var commands = new ReplicationCommands(tx, arrived, graces, ReplicationProgressRow.load(tx.file()));
        commands.followsDeferred = section.from() > shown;
        commands.applyReplicated(section);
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
    private static boolean isFrozen(Transaction tx) {
        return ChangeTable.hasFrozenReplica(tx.file(), Section.SITE_FOLLOWER);
    }

    /** Applies a version whose data arrived only after this site's promotion. The slot is then replicated again. */
    public static Outcome applyLateVersion(Transaction tx, TakeLate command) {
        Item.Version version = command.version();
        boolean hasOtherKey = Renames.findRenamedRow(tx.file(), version.version())
                .filter(row -> !row.key().equals(version.key())).isPresent();
        if (!hasOtherKey && tx.header().state == Header.State.OPEN
                && ReplicationProgressRow.isLate(tx.file(), version.key(), version.slot())) {
            ReplicationCommands commands = new ReplicationCommands(tx, command.arrived(), command.graces(),
                    ReplicationProgressRow.load(tx.file()));
            commands.applyReplicated(version);
            commands.resolveCurrent();
            VersionTable.findRow(tx.file(), version.key(), version.slot())
                    .filter(row -> row.version().equals(version.version()))
                    .ifPresent(row -> {
                        ReplicationProgressRow.clearLate(tx, version.key(), version.slot());
                        tx.recordChange(Change.Kind.PUT, row);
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
                            || ExpiredTable.restoreAsNoncurrent(tx, marker.key(), marker.version()).isEmpty()) {
                        NoncurrentTable.insertMarker(tx, marker);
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
                missing = verifyReceivedData(version);
                if (missing.isPresent()) {
                    ReplicationProgressRow.markLate(tx, version.key(), version.slot(), missing.get());
                    return false;
                }
                attachData(version);
            }
            if (history.isPresent() && replaced.filter(row -> isEncryptionOf(row, version)).isPresent()) {
                VersionRow plaintext = replaced.get();
                HistoryLog.replaceVersion(tx, HistoryLog.keysOf(tx, plaintext), plaintext, version.version());
                VersionTable.remove(tx, plaintext, graces);
                changedKeys.add(plaintext.key());
            } else {
                boolean _ = remove(replaced);
            }
            same = ExpiredTable.restoreAsNoncurrent(tx, version.key(), version.version());
            same.ifPresent(row -> DivergentTable.saveDivergentLock(tx, row, version.head().lock()));
        }
        if (same.isPresent() && !hasSameLocation(version, same.get())) {
            missing = verifyReceivedData(version);
            if (missing.isPresent()) {
                ReplicationProgressRow.markLate(tx, version.key(), version.slot(), missing.get());
            } else {
                same = Optional.of(replaceBytes(version, same.get()));
            }
        }
        if (same.isEmpty() && supersedeIfLatest(version)) {
            VersionTable.storeReplicated(tx, version, RowTable.CURRENT);
        } else {
            VersionTable.storeReplicated(tx, version, same);
            changedKeys.add(version.key());
        }
        Exemptions.applyReplicated(tx, version);
        version.origin()
                .ifPresent(origin -> Renames.saveKeys(tx, version.version(), new Renames.Keys(origin, version.key())));
        return missing.isEmpty();
    }

    /** Whether the primary has only encrypted an object. The history must not keep its plaintext. */
    private boolean isEncryptionOf(VersionRow row, Item.Version next) {
        return Envelope.isIn(next.head().attributes()) && row.modified().equals(next.modified())
                && row.value().etag().equals(next.head().etag())
                && !Envelope.isIn(VersionTable.loadVersion(tx.file(), row).head().attributes())
                && HistoryLog.eventsOfKeyAfter(tx.file(), row.keyBytes(), row.modified().toEpochMilli()).stream()
                        .noneMatch(
                                event -> event.kind() == HistoryLog.Kind.REMOVED
                                        && Arrays.equals(event.version(), row.rawId())
                                        && event.change() == next.stamp());
    }

    /** Returns whether the version is its key's newest, as most are. If so, the current version is made noncurrent. */
    private boolean supersedeIfLatest(Item.Version version) {
        Optional<VersionRow> current = VersionTable.findRow(tx.file(), version.key(), null);
        boolean latest = Stream.concat(current.stream(), NoncurrentTable.findNewest(tx.file(), version.key()).stream())
                .allMatch(row -> row.value().stamp() < version.stamp());
        if (latest) {
            current.ifPresent(row -> NoncurrentTable.toggleCurrent(tx, row));
        }
        return latest;
    }

    /** Returns whether a version's location at this site already matches its location at the sender. */
    private boolean hasSameLocation(Item.Version version, VersionRow row) {
        boolean remote = row.value().placement() == Placement.REMOTE;
        return version.metachunks() == 0 || version.pointer()
                .map(pointer -> remote
                        && PackTable.get(tx.file(), MetachunkTable.packIdOf(tx.file(), row.rawId())).object()
                                .equals(pointer.object()))
                // A version in this site's own target stays there, unless the peer has sent its data. A deferred
                // section may have replaced its data by a pointer, though, which the peer has recalled since.
                .orElse(!remote || version.body().isEmpty() && !arrivedVersions.containsKey(version.version())
                        && !followsDeferred);
    }

    /** Replaces a version's data location, and records the old data as garbage. */
    private VersionRow replaceBytes(Item.Version version, VersionRow row) {
        if (row.value().placement() != Placement.LOCAL) {
            // After a recall at the other site, a restore without the volumes can still read the pack.
            Optional<GarbageNote.WayBack> wayBack = version.pointer().isEmpty() && !tx.replays(ReplayRule.PLAIN_HISTORY)
                    ? Optional.of(Relocation.previousLocation(tx, row, VersionTable.loadVersion(tx.file(),
                            row).storageClass()))
                    : Optional.empty();
            GarbageTable.noteShare(tx, row.rawId(), wayBack, tx.timeAfter(graces.remote()));
        }
        int _ = MetachunkTable.dropAll(tx, row.rawId());
        IntentTable.versionRemoved(tx, row.rawId(), graces);
        attachData(version);
        VersionTable.setPlacement(tx, row, version.pointer().isPresent() ? Placement.REMOTE : Placement.LOCAL,
                version.pointer().map(pointer -> pointer.object().target()).orElse(null),
                version.pointer().map(Pointer::storageClass).orElse(null));
        return VersionTable.findRowAnywhere(tx.file(), version.key(), version.version()).orElseThrow();
    }

    /** Returns whether the item needs no data or metachunks to be sent beforehand. */
    private static boolean isSelfContained(Item.Version version) {
        return version.metachunks() == 0 || version.body().isPresent()
                || version.pointer().isPresent() && version.metachunks() == 1;
    }

    /** Stages and verifies a version's received data, and returns the reason if it is missing or wrong. */
    private Optional<String> verifyReceivedData(Item.Version version) {
        if (isSelfContained(version)) {
            return Optional.empty();
        }
        Arrived bytes = arrivedVersions.get(version.version());
        // A deferred section may have committed the write, whose metachunks then belong to the version.
        if (bytes == null || WriteTable.refuseCommit(WriteTable.state(tx.file(), bytes.write())).isPresent()) {
            return Optional.of("its bytes have not come");
        }
        byte[] from = Ids.toBytes(bytes.write());
        if (!bytes.unstaged().isEmpty() && MetachunkTable.extentOf(tx.file(), from).count() == 0) {
            bytes.unstaged().forEach(metachunk -> MetachunkTable.insert(tx, from, from, metachunk));
        }
        Extent extent = MetachunkTable.extentOf(tx.file(), from);
        if (!extent.isComplete(version.head().storedSize())
                || extent.inFiles() != (version.pointer().isPresent() ? 0 : extent.count())
                // Positions sent before the version moved belong to another remote object.
                || version.pointer().filter(pointer -> !MetachunkTable.beginsWith(tx.file(), from, pointer.first()))
                        .isPresent()
                || !Arrays.equals(ObjectCommands.digestOfBlocks(MetachunkTable.blockChecksumsOf(tx.file(), from)),
                        Ids.parseHexDigest(version.digest()))) {
            // The orphan sweep deletes their chunk files.
            MetachunkTable.delete(tx, from);
            return Optional.of("other bytes have come than the other site has");
        }
        return Optional.empty();
    }

    /** Attaches a version's data, which is inline, was received beforehand, or is in a target. */
    private void attachData(Item.Version version) {
        byte[] id = Ids.toBytes(version.version());
        if (isSelfContained(version)) {
            version.body().or(() -> version.pointer().map(Pointer::first))
                    .ifPresent(metachunk -> MetachunkTable.insert(tx, id, id, metachunk));
        } else {
            byte[] from = Ids.toBytes(Objects.requireNonNull(arrivedVersions.get(version.version())).write());
            int inFiles = MetachunkTable.extentOf(tx.file(), from).inFiles();
            if (!Arrays.equals(from, id)) {
                MetachunkTable.changeOwner(tx, from, id, 0, 0);
            }
            WriteTable.commit(tx, from, inFiles);
        }
        version.pointer().ifPresent(pointer -> {
            MetachunkTable.assignPack(tx, id, PackTable.addReference(tx, pointer.object(), pointer.evidence(),
                    MetachunkTable.packShareOf(tx.file(), id)));
            pointer.move().ifPresent(move -> IntentTable.insertReplicated(tx,
                    IntentCommands.withState(move, new Released(pointer.object(), pointer.evidence()))));
        });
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
            ExpiredTable.setAsideDivergent(tx, List.of(row));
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
                HistoryBatches.setAsideReplica(tx, row, history.get());
            } else if (!tx.replays(ReplayRule.PLAIN_HISTORY)) {
                // A late version that arrives after the promotion overwrites this one, as a client would.
                HistoryBatches.retireOverwritten(tx, row, graces);
            } else {
                VersionTable.remove(tx, row, graces);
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
        List<VersionRow> page = listVersionsAfter(tx, after);
        while (!page.isEmpty()) {
            for (VersionRow row : page) {
                if (stretch.last().filter(last -> isAfter(row, last)).isPresent()) {
                    return;
                }
                if (!listed.contains(new SlotKey(row.key(), row.publicId()))) {
                    boolean _ = remove(Optional.of(row));
                }
            }
            after = Optional.of(SectionBuilder.listingPositionOf(page.getLast()));
            page = listVersionsAfter(tx, after);
        }
    }

    private static List<VersionRow> listVersionsAfter(Transaction tx, Optional<Mark> after) {
        return after.isEmpty()
                ? Listings.listVersionRows(tx.file(), new byte[0], KeyRange.afterAllKeys(), PAGE_SIZE)
                : Listings.listVersionRows(tx.file(), after.get().key().utf8(), after.get().position(),
                        KeyRange.afterAllKeys(),
                        PAGE_SIZE);
    }

    static boolean isAfter(VersionRow row, Mark mark) {
        int keys = Arrays.compareUnsigned(row.keyBytes(), mark.key().utf8());
        return keys > 0 || (keys == 0 && row.value().stamp() < mark.position());
    }

    private void resolveCurrent() {
        changedKeys.forEach(key -> resolveCurrent(tx, key));
        changedKeys.clear();
    }

    /** Makes a key's newest version current, unless it is a delete marker. */
    public static void resolveCurrent(Transaction tx, ObjectKey key) {
        Optional<VersionRow> latest = NoncurrentTable.findNewest(tx.file(), key);
        Optional<VersionRow> current = VersionTable.findRow(tx.file(), key, null);
        if (latest.isEmpty() || current.filter(row -> row.value().stamp() > latest.get().value().stamp()).isPresent()) {
            return;
        }
        current.ifPresent(row -> NoncurrentTable.toggleCurrent(tx, row));
        if (!latest.get().isMarker()) {
            NoncurrentTable.toggleCurrent(tx, latest.get());
        }
    }

    /** Demotes the container to a site replica at its current position. */
    public static Outcome demote(Transaction tx, StopWriting command) {
        Header header = tx.header();
        if (header.state == Header.State.OPEN) {
            IntentCommands.abandonAll(tx, "another site takes the writes now", command.graces());
            header.state = Header.State.FOLLOWING;
            ReplicatedHistory.demote(tx);
            PeerProgressTable.clear(tx);
            ChangeTable.removeFollower(tx, Section.SINCE_FAILOVER_FOLLOWER);
            // The other site may have been the primary for days, so only its sections tell how complete this one is.
            new ReplicationProgressRow(header.lastChange, true, null, 0, 0).store(tx);
        }
        return new Outcome.Stands(ReplicationProgressRow.progress(tx.file(), header));
    }

    /**
     * Rewinds to the position of the failover. Later versions are set aside, and each changed slot awaits the primary's
     * content. At position 0 everything is set aside, and the primary sends all slots anyway.
     */
    public static Outcome rewind(Transaction tx, GoBack command) {
        Header header = tx.header();
        long to = command.position();
        if (header.state != Header.State.FOLLOWING || to > header.lastChange) {
            return new Outcome.Refused(new Refusal.WriteMismatch("the container is not ahead of position " + to));
        }
        if (isFrozen(tx)) {
            return new Outcome.Refused(new Refusal.WriteMismatch("the copy here stays as it is"));
        }
        if (to > 0 && !ChangeTable.isKeptFrom(tx.file(), to)) {
            return new Outcome.Refused(new Refusal.WriteMismatch(
                    "its changes since position " + to
                            + " are no longer known, so what they left behind cannot be told"));
        }
        List<Change> changes = ChangeTable.listAfter(tx.file(), to, Integer.MAX_VALUE);
        DivergentTable.saveChanges(tx, to, changes);
        if (to == 0) {
            allVersions(tx).filter(VersionRow::isMarker).forEach(row -> row.delete(tx));
            ExpiredTable.setAsideDivergent(tx, allVersions(tx).iterator());
        } else {
            setAsideChanged(tx, slotsOf(changes), to);
        }
        ReplicatedHistory.rewind(tx, to);
        header.lastChange = to;
        header.lastCountedChange = Math.min(header.lastCountedChange, to - 1);
        EpochTable.replaceEpochs(tx.file(),
                EpochTable.allEpochs(tx.file()).stream().filter(epoch -> epoch.first() <= Math.max(to, 1)).toList());
        ChangeTable.truncateAfter(tx, to);
        PeerProgressTable.clear(tx);
        new ReplicationProgressRow(to, true, null, ReplicationProgressRow.countLate(tx.file()),
                ReplicationProgressRow.load(tx.file()).complete())
                .store(tx);
        return new Outcome.Stands(ReplicationProgressRow.progress(tx.file(), header));
    }

    private static Set<SlotKey> slotsOf(List<Change> changes) {
        Set<SlotKey> places = new LinkedHashSet<>();
        changes.forEach(change -> change.slot().map(SlotKey::of).ifPresent(places::add));
        return places;
    }

    private static void setAsideChanged(Transaction tx, Set<SlotKey> places, long since) {
        List<VersionRow> divergent = new ArrayList<>();
        for (SlotKey place : places) {
            ReplicationProgressRow.markLate(tx, place.key(), place.slot(), "it was changed at both sites");
            VersionTable.findRow(tx.file(), place.key(), place.slot()).filter(row -> row.value().stamp() > since)
                    .ifPresent(row -> {
                        if (row.isMarker()) {
                            row.delete(tx);
                        } else {
                            divergent.add(row);
                        }
                    });
        }
        ExpiredTable.setAsideDivergent(tx, divergent);
        places.forEach(place -> resolveCurrent(tx, place.key()));
    }

    /** Reads all versions and delete markers, a page at a time. */
    private static Stream<VersionRow> allVersions(Transaction tx) {
        return Stream.iterate(listVersionsAfter(tx, Optional.empty()), page -> !page.isEmpty(),
                page -> listVersionsAfter(tx, Optional.of(SectionBuilder.listingPositionOf(page.getLast()))))
                .flatMap(List::stream);
    }

    /**
     * Promotes the container to primary in a new epoch. Positions continue after the highest stamp received, so that a
     * new write is its key's newest.
     */
    public static Outcome promote(Transaction tx, StartWriting command) {
        Header header = tx.header();
        List<Epoch> epochs = EpochTable.allEpochs(tx.file());
        if (header.state != Header.State.FOLLOWING) {
            return header.state == Header.State.OPEN && epochs.getLast().site().equals(command.site())
                    ? new Outcome.Stands(ReplicationProgressRow.progress(tx.file(), header))
                    : new Outcome.Refused(new Refusal.NoSuchContainer());
        }
        header.state = Header.State.OPEN;
        DeferredSections.discard(tx);
        ReplicatedHistory.promote(tx);
        VersionGaps.notePromotion(tx);
        // What the other site has imported is older than this site's last policy run, so the next run has to be a
        // full one.
        ReviewTable.clear(tx.file());
        EpochTable.nextEpoch(tx.file(), new Epoch(Math.max(command.epoch(), epochs.getLast().number() + 1),
                command.site(), header.lastChange + 1));
        Set<String> followers = NotificationTable.load(tx.file()).stream().map(NotificationRule::followerName)
                .collect(Collectors.toCollection(TreeSet::new));
        command.follower().ifPresent(followers::add);
        ChangeTable.followers(tx.file()).stream().map(ChangeTable.Follower::name)
                .filter(name -> name.startsWith(Origin.FUNCTION_PREFIX)).forEach(followers::add);
        followers.forEach(follower -> {
            ChangeTable.removeFollower(tx, follower);
            ChangeTable.addFollower(tx, follower);
        });
        // Each site marks its existing divergent versions as earlier, so this follower covers only the new failover.
        ExpiryBatchTable.markEarlierDivergence(tx);
        ChangeTable.removeFollower(tx, Section.SINCE_FAILOVER_FOLLOWER);
        if (command.follower().isPresent()) {
            ChangeTable.addFollower(tx, Section.SINCE_FAILOVER_FOLLOWER);
        }
        // The former primary may reference any pack known here, until it reports otherwise.
        command.follower().filter(_ -> PackTable.hasPacks(tx.file()))
                .ifPresent(follower -> ChangeTable.markReferencing(tx, follower));
        // The former primary may have used positions beyond those replicated, so they are skipped.
        header.lastChange = Math.max(header.lastChange, ReplicationProgressRow.load(tx.file()).highestStamp());
        return new Outcome.Stands(ReplicationProgressRow.progress(tx.file(), header));
    }
}
