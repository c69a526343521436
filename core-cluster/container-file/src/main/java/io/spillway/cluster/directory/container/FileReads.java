package io.spillway.cluster.directory.container;

import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.Collectors;

import io.spillway.cluster.api.account.ContainerQuota;
import io.spillway.cluster.api.account.Usage;
import io.spillway.cluster.api.change.ChangeLog.Change;
import io.spillway.cluster.api.change.ChangeLog.Feed;
import io.spillway.cluster.api.change.ChangeLog.Mark;
import io.spillway.cluster.api.change.ChangeLog.Page;
import io.spillway.cluster.api.event.NotificationRule;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.object.BatchReads;
import io.spillway.cluster.api.object.Containers.StoredLifecycle;
import io.spillway.cluster.api.object.Containers.Versioning;
import io.spillway.cluster.api.object.FileOperations;
import io.spillway.cluster.api.object.MultipartUploads.PartStat;
import io.spillway.cluster.api.object.MultipartUploads.UploadId;
import io.spillway.cluster.api.object.MultipartUploads.UploadListRequest;
import io.spillway.cluster.api.object.MultipartUploads.UploadListing;
import io.spillway.cluster.api.object.ObjectReader.DeleteMarker;
import io.spillway.cluster.api.object.ObjectReader.ListRequest;
import io.spillway.cluster.api.object.ObjectReader.VersionListRequest;
import io.spillway.cluster.api.object.ObjectReader.VersionListing;
import io.spillway.cluster.api.object.Tags;
import io.spillway.cluster.api.transition.Candidates.Candidate;
import io.spillway.cluster.api.transition.Candidates.Outline;
import io.spillway.cluster.api.transition.Candidates.Placed;
import io.spillway.cluster.api.transition.Candidates.Standing;
import io.spillway.cluster.api.transition.Cohort;
import io.spillway.cluster.api.transition.ContainerBackups;
import io.spillway.cluster.api.transition.DueIntents;
import io.spillway.cluster.api.transition.Expiry;
import io.spillway.cluster.api.transition.Expiry.Expired;
import io.spillway.cluster.api.transition.Garbage;
import io.spillway.cluster.api.transition.GarbageNote;
import io.spillway.cluster.api.transition.Intent;
import io.spillway.cluster.api.transition.Intent.Generation;
import io.spillway.cluster.api.transition.Intent.IntentId;
import io.spillway.cluster.api.transition.RemoteObjects;
import io.spillway.cluster.api.transition.RemoteObjects.Held;
import io.spillway.cluster.api.transition.RemoteObjects.Unreadable;
import io.spillway.cluster.api.transition.TierTotals;
import io.spillway.cluster.api.transition.TransitionState.RemoteObject;
import io.spillway.cluster.directory.ContainerRows.Copies;
import io.spillway.cluster.directory.ContainerRows.UploadEntry;
import io.spillway.cluster.directory.ContainerRows.VersionPage;
import io.spillway.cluster.directory.ContainerRows.WriteState;
import io.spillway.cluster.directory.DivergentChange;
import io.spillway.cluster.directory.Holding;
import io.spillway.cluster.directory.Metachunk;
import io.spillway.cluster.directory.ObjectVersion;
import io.spillway.cluster.directory.Rewrites;
import io.spillway.cluster.directory.Section;
import io.spillway.cluster.directory.Section.LateSlot;
import io.spillway.cluster.directory.WriteId;
import io.spillway.cluster.directory.container.backup.Backups;
import io.spillway.cluster.directory.container.change.ChangeTable;
import io.spillway.cluster.directory.container.change.FollowerTable;
import io.spillway.cluster.directory.container.change.PeerProgressTable;
import io.spillway.cluster.directory.container.change.ReplicationProgressRow;
import io.spillway.cluster.directory.container.expiry.ExpiryBrake;
import io.spillway.cluster.directory.container.intent.Cohorts;
import io.spillway.cluster.directory.container.intent.IntentTable;
import io.spillway.cluster.directory.container.intent.SetAsideTotals;
import io.spillway.cluster.directory.container.intent.TotalTables;
import io.spillway.cluster.directory.container.location.GarbageTable;
import io.spillway.cluster.directory.container.location.MetachunkTable;
import io.spillway.cluster.directory.container.location.PackTable;
import io.spillway.cluster.directory.container.location.ReverseDirectoryTable;
import io.spillway.cluster.directory.container.location.VerificationTable;
import io.spillway.cluster.directory.container.location.WriteTable;
import io.spillway.cluster.directory.container.maintenance.LockedWalk;
import io.spillway.cluster.directory.container.maintenance.PackedWalk;
import io.spillway.cluster.directory.container.maintenance.UnreadableVersions;
import io.spillway.cluster.directory.container.object.Listings;
import io.spillway.cluster.directory.container.object.UploadTable;
import io.spillway.cluster.directory.container.policy.CandidatePage;
import io.spillway.cluster.directory.container.policy.CandidateWalk;
import io.spillway.cluster.directory.container.policy.ChangedWalk;
import io.spillway.cluster.directory.container.policy.FolderScan;
import io.spillway.cluster.directory.container.policy.OutlinePart;
import io.spillway.cluster.directory.container.policy.PlacedVersions;
import io.spillway.cluster.directory.container.policy.ReviewTable;
import io.spillway.cluster.directory.container.protection.FileHistoryReads;
import io.spillway.cluster.directory.container.schema.Ids;
import io.spillway.cluster.directory.container.setting.ContainerSettings;
import io.spillway.cluster.directory.container.setting.LifecycleTable;
import io.spillway.cluster.directory.container.setting.NotificationTable;
import io.spillway.cluster.directory.container.setting.SettingTable;
import io.spillway.cluster.directory.container.setting.TagTable;
import io.spillway.cluster.directory.container.site.DivergentTable;
import io.spillway.cluster.directory.container.site.SectionBuilder;
import io.spillway.cluster.directory.container.site.SectionOrder;
import io.spillway.cluster.directory.container.site.SlotDigest;
import io.spillway.cluster.directory.container.site.SlotExporter;
import io.spillway.cluster.directory.container.transaction.Header;
import io.spillway.cluster.directory.container.transaction.OperationTable;
import io.spillway.cluster.directory.container.version.ExpiredTable;
import io.spillway.cluster.directory.container.version.ExpiryBatchTable;
import io.spillway.cluster.directory.container.version.FileTimeTable;
import io.spillway.cluster.directory.container.version.NoncurrentTable;
import io.spillway.cluster.directory.container.version.VersionRow;
import io.spillway.cluster.directory.container.version.VersionTable;
import io.spillway.cluster.directory.sqlite.Database;
import io.spillway.cluster.directory.sqlite.LoggedFile;
import io.spillway.cluster.directory.sqlite.Row;
import io.spillway.policy.fact.Facts.Rank;
import io.spillway.policy.fact.Folder;

/** The reads of one file; valid only inside the read transaction that {@link ContainerFile#read} opened. */
final class FileReads extends FileHistoryReads implements ContainerReads {
    private static final int ROWS_PER_TRANSACTION = 5000;

    private final LoggedFile logged;
    private final Database file;
    private final Versioning versioning;

    FileReads(LoggedFile logged, Database file, Versioning versioning) {
        super(file);
        this.logged = logged;
        this.file = file;
        this.versioning = versioning;
    }

    @Override
    public Versioning versioning() {
        return versioning;
    }

    @Override
    public Optional<ObjectVersion> current(ObjectKey key) {
        return VersionTable.findCurrent(file, key).map(this::withPublicId);
    }

    @Override
    public Optional<ObjectVersion> exact(ObjectKey key, VersionId version) {
        return VersionTable.findVersionById(file, key, version).map(this::withPublicId);
    }

    @Override
    public Optional<ObjectVersion> kept(ObjectKey key, VersionId version) {
        return VersionTable.findVersionAnywhere(file, key, version).map(this::withPublicId);
    }

    private ObjectVersion withPublicId(ObjectVersion version) {
        return versioning == Versioning.OFF || version.publicId().isPresent() ? version : version.asNull();
    }

    @Override
    public Optional<DeleteMarker> marker(ObjectKey key, Optional<VersionId> version) {
        return version.isPresent()
                ? NoncurrentTable.find(file, key, version.get()).filter(VersionRow::isMarker).map(VersionRow::marker)
                : VersionTable.findRow(file, key, null).isPresent()
                        ? Optional.empty()
                        : NoncurrentTable.findNewest(file, key).filter(VersionRow::isMarker).map(VersionRow::marker);
    }

    @Override
    public VersionListing list(VersionListRequest request) {
        return Listings.allVersions(file, Header.load(file).name, request);
    }

    @Override
    public List<Metachunk> metachunks(VersionId version, long offset, int limit) {
        return MetachunkTable.listFromOffset(file, Ids.toBytes(version), offset, limit);
    }

    @Override
    public List<Optional<Metachunk>> only(List<VersionId> versions) {
        return MetachunkTable.singleMetachunks(file, versions);
    }

    @Override
    public Optional<List<Metachunk>> metachunks(Generation generation) {
        return kept(generation.key(), generation.version())
                .filter(found -> found.head().size() == generation.length()
                        && found.digest().equals(generation.digest()))
                .map(found -> MetachunkTable.requireAll(file, Ids.toBytes(generation.version()), found.metachunks()));
    }

    @Override
    public ContainerQuota quota() {
        Header header = Header.load(file);
        return new ContainerQuota(header.objects, header.quotaBytes(), Optional.ofNullable(header.maxObjects),
                Optional.ofNullable(header.maxBytes));
    }

    @Override
    public List<NotificationRule> notifications() {
        return NotificationTable.load(file);
    }

    @Override
    public Tags tags() {
        return TagTable.load(file);
    }

    @Override
    public Optional<StoredLifecycle> lifecycle() {
        return LifecycleTable.find(file);
    }

    @Override
    public FileOperations.DetailedListing listDetails(ListRequest request) {
        return Listings.listWithDetails(file, request);
    }

    @Override
    public VersionPage list(ListRequest request) {
        return Listings.listVersionPage(file, request);
    }

    @Override
    public List<BatchReads.KeyAndSize> sizes(String prefix, String after) {
        return Listings.listSizes(file, prefix, after);
    }

    @Override
    public Optional<UploadEntry> upload(UploadId upload) {
        return UploadTable.find(file, upload);
    }

    @Override
    public List<PartStat> parts(UploadId upload, int after, int limit) {
        return UploadTable.listParts(file, upload, after, limit).stream().map(UploadTable.Part::stat).toList();
    }

    @Override
    public UploadListing uploads(UploadListRequest request) {
        return Listings.listUploads(file, request);
    }

    @Override
    public WriteState write(WriteId write) {
        return WriteTable.state(file, write);
    }

    @Override
    public Feed<Change> changes(String follower, long after, int limit) {
        return ChangeTable.read(file, follower, after, limit);
    }

    @Override
    public Optional<Section> section(Section.Ask ask) {
        return SectionBuilder.buildNext(file, ask);
    }

    @Override
    public Rewrites rewrites(long from, long to) {
        return SectionOrder.findRewrites(file, from, to);
    }

    @Override
    public Section.Standing streamed() {
        return ReplicationProgressRow.progress(file, Header.load(file));
    }

    @Override
    public boolean isWriting() {
        return Header.load(file).state != Header.State.FOLLOWING;
    }

    @Override
    public Section.Check check(Optional<Mark> after, int limit) {
        return SlotDigest.of(file, after, limit);
    }

    @Override
    public Section.Check check(Section.Stretch stretch) {
        return SlotDigest.of(file, stretch);
    }

    @Override
    public List<LateSlot> late(Optional<LateSlot> after, int limit) {
        return ReplicationProgressRow.listLate(file, after, limit);
    }

    @Override
    public boolean isDropped(String follower) {
        return FollowerTable.followers(file).stream().anyMatch(each -> each.name().equals(follower) && each.dropped());
    }

    @Override
    public boolean isFollower(String name) {
        return FollowerTable.followers(file).stream().anyMatch(each -> each.name().equals(name));
    }

    @Override
    public boolean keepsCopy(String follower) {
        return FollowerTable.hasFrozenReplica(file, follower);
    }

    @Override
    public boolean isPointing(String follower) {
        return FollowerTable.followers(file).stream()
                .anyMatch(each -> each.name().equals(follower) && each.points());
    }

    @Override
    public int staged(WriteId write) {
        return MetachunkTable.firstMissing(file, Ids.toBytes(write));
    }

    @Override
    public boolean isUnread(String follower) {
        return FollowerTable.hasUnreadChanges(file, follower);
    }

    @Override
    public Page page(Optional<Mark> after, int limit) {
        return Listings.readListingPage(file, after, limit);
    }

    @Override
    public List<Backlog> backlogs() {
        long last = lastChange();
        return FollowerTable.followers(file).stream()
                .filter(follower -> !follower.dropped() && follower.position() < last)
                .map(follower -> new Backlog(follower.name(), follower.position(), last - follower.position()))
                .sorted(Comparator.comparingLong(Backlog::position)).toList();
    }

    @Override
    public Usage miscount() {
        return new Recount(logged).computeCorrection();
    }

    @Override
    public Counted counted() {
        return Counted.of(Header.load(file));
    }

    @Override
    public long lastChange() {
        return Header.load(file).lastChange;
    }

    @Override
    public List<ContainerBackups.Recorded> backups() {
        return Backups.listRecordedBackups(Header.load(file));
    }

    @Override
    public long copyBytes() {
        return file.queryFirst("""
                SELECT (page_count - freelist_count) * page_size
                  FROM pragma_page_count, pragma_freelist_count, pragma_page_size""", row -> row.number(1)).orElse(0L);

    }

    @Override
    public long lastCommit(List<IntentId> committed) {
        return IntentTable.lastCommit(file, committed);
    }

    @Override
    public List<GarbageNote> garbage(long now, long passed, Optional<GarbageNote> after, int limit) {
        return GarbageTable.listDue(file, now, passed, after, limit);
    }

    @Override
    public Map<String, ObjectKey> keysOf(Set<String> versions) {
        String ids = versions.stream().collect(Collectors.joining("\",\"", "[\"", "\"]"));
        String select = "SELECT lower(hex(version)), key FROM %s WHERE version IN (SELECT unhex(value) FROM"
                + " json_each(?))";
        Map<String, ObjectKey> keys = new HashMap<>();
        Row.Reader<Boolean> found = row -> keys.put(row.text(1), Ids.toObjectKey(row.bytes(2))) == null;
        Optional<byte[]> next = Optional.of(new byte[0]);
        while (next.isPresent() && keys.size() < versions.size()) {
            byte[] from = next.get();
            next = logged.runReadStep(file, _ -> true, _ -> {
                file.forEachRow(select.formatted(
                        "(SELECT version, key FROM version WHERE key>=? ORDER BY key LIMIT ?)"),
                        found, from,
                        ROWS_PER_TRANSACTION, ids);
                return file.queryFirst("SELECT key FROM version WHERE key>=? ORDER BY key LIMIT 1 OFFSET ?",
                        row -> row.bytes(1), from,
                        ROWS_PER_TRANSACTION);
            });
        }
        // Last, since a version may have been replaced meanwhile. Both tables have an index by version.
        file.forEachRow(select.formatted("former"), found, ids);
        file.forEachRow(select.formatted("expired"), found, ids);
        return keys;
    }

    @Override
    public Optional<List<Holding>> holdings() {
        return ReverseDirectoryTable.holdings(file);
    }

    @Override
    public List<Copies> held(List<Holding> holdings, String owner, int index, int limit) {
        return ReverseDirectoryTable.listMetachunksAfter(file, holdings, owner, index, limit);
    }

    @Override
    public List<Copies> copies(String owner, int index, int limit) {
        return MetachunkTable.listReplicas(file, owner, index, limit);
    }

    @Override
    public List<GarbageNote> remoteGarbage(long now, long passed, Optional<GarbageNote> after, int limit) {
        return PeerProgressTable.listCollectableRemote(file, now, passed, after, limit);
    }

    @Override
    public Optional<Garbage.Worn> worn(RemoteObject pack) {
        return PackTable.findCompactionCandidate(file, pack);
    }

    @Override
    public List<Held> remoteObjects(long after, int limit) {
        return VerificationTable.listAfter(file, after, limit);
    }

    @Override
    public List<Held> doubtful(long after, int limit) {
        return VerificationTable.listSuspect(file, after, limit);
    }

    @Override
    public Optional<Held> remoteObject(long id) {
        return VerificationTable.find(file, id);
    }

    @Override
    public Optional<Held> remoteObject(VersionId version) {
        return VerificationTable.findByVersion(file, Ids.toBytes(version));
    }

    @Override
    public Unreadable unreadable(Optional<ObjectKey> after) {
        return UnreadableVersions.list(file, after.map(ObjectKey::utf8).orElse(new byte[0]));
    }

    @Override
    public Optional<Intent> intent(IntentId id) {
        return IntentTable.find(file, id);
    }

    @Override
    public Optional<Intent> latestIntent(VersionId version) {
        return IntentTable.findLatestForVersion(file, version);
    }

    @Override
    public List<Intent> intents(Optional<IntentId> after, int limit) {
        return IntentTable.listAfter(file, after.orElse(null), limit);
    }

    @Override
    public long unpackedInlineBytes() {
        return IntentTable.unpackedInlineBytes(file);
    }

    @Override
    public Optional<TierTotals> tierTotals() {
        return TotalTables.read(file);
    }

    @Override
    public boolean tierTotalsNeedFill() {
        return TotalTables.needsFill(file);
    }

    @Override
    public List<TierTotals.Moves> setAsideMoves() {
        return SetAsideTotals.read(file);
    }

    @Override
    public boolean setAsideMovesNeedFill() {
        return SetAsideTotals.needsFill(file);
    }

    @Override
    public List<Cohort> openCohorts(long after, int limit) {
        return Cohorts.listOpen(file, after, limit);
    }

    @Override
    public List<Cohort> cohorts(long after, int limit) {
        return Cohorts.listAfter(file, after, limit);
    }

    @Override
    public List<Intent> openIntents(Optional<IntentId> after, int limit) {
        return IntentTable.listOpen(file, after.orElse(null), limit);
    }

    @Override
    public DueIntents dueIntents(Optional<IntentId> after, int limit, Instant releasedBy) {
        return IntentTable.listDue(file, after.orElse(null), limit, releasedBy);
    }

    @Override
    public List<Candidate> candidates(Optional<ObjectKey> after, int limit) {
        return CandidatePage.listAfter(file, after.map(ObjectKey::utf8).orElse(new byte[0]), limit);
    }

    @Override
    public List<Candidate> candidates(CandidateWalk walk, int limit) {
        return walk.nextPage(file, limit);
    }

    @Override
    public List<Candidate> candidates(ChangedWalk walk, int limit) {
        return walk.nextPage(file, limit);
    }

    @Override
    public Optional<ObjectKey> locked(LockedWalk walk) {
        return walk.findLockedInNextPage(file);
    }

    @Override
    public List<RemoteObjects.Packed> packed(PackedWalk walk) {
        return walk.nextPage(file);
    }

    @Override
    public List<Retained> retained(LockedWalk walk) {
        return walk.retainedPacksInNextPage(file).entrySet().stream()
                .map(each -> new Retained(each.getKey(), each.getValue()))
                .toList();
    }

    @Override
    public Optional<Instant> retainedUntil(LockedWalk walk, List<Generation> versions) {
        return walk.retainedUntil(file, versions);
    }

    @Override
    public List<OutlinePart> outlines() {
        return OutlinePart.of(file);
    }

    @Override
    public List<Outline> outlines(OutlinePart part) {
        return part.nextPage(file);
    }

    @Override
    public List<Outline> outlinesWithMetadata(OutlinePart part) {
        return part.nextWithMetadata(file);
    }

    @Override
    public FolderScan.Sums folders(List<String> prefixes, Folder.Query query, String from) {
        return FolderScan.sumFolders(file, prefixes, query, from);
    }

    @Override
    public FolderScan.Prefixes folderPrefixes(int depth, String from) {
        return FolderScan.listPrefixes(file, depth, from);
    }

    @Override
    public boolean hasFileTimeIndex() {
        return FileTimeTable.isComplete(file);
    }

    @Override
    public Map<String, String> documents() {
        return SettingTable.load(file);
    }

    @Override
    public Standing standing() {
        Header header = Header.load(file);
        return new Standing(header.currentVersionCount, Instant.ofEpochMilli(header.lastOperationMillis),
                ReviewTable.all(file));
    }

    @Override
    public Optional<Candidate> candidate(ObjectKey key, VersionId version) {
        return CandidatePage.findVersion(file, key, version);
    }

    @Override
    public List<Candidate> former(Optional<VersionId> after, int limit) {
        return CandidatePage.listNoncurrent(file, after.map(Ids::toBytes).orElse(new byte[0]), limit);
    }

    @Override
    public List<Placed> placed(PlacedVersions walk, int limit) {
        return walk.nextPage(file, limit);
    }

    @Override
    public Optional<Rank> place(ObjectKey key, VersionId version) {
        return PlacedVersions.rankOf(file, key, version);
    }

    @Override
    public Expiry.Aside aside() {
        return ExpiredTable.totals(file);
    }

    @Override
    public List<Expired> expired(String prefix, Optional<Expiry.Position> after, int limit) {
        return ExpiredTable.list(file, prefix, after, limit);
    }

    @Override
    public Optional<Section.Item.Version> lend(ObjectKey key, VersionId slot) {
        return SlotExporter.exportVersion(file, key, slot);
    }

    @Override
    public List<ObjectVersion> sample(int count, long seed) {
        return VersionTable.sample(file, count, new SplittableRandom(seed));
    }

    @Override
    public List<Expired> leftBehind(String prefix, Optional<Expiry.Position> after, int limit) {
        return countLeftBehind() == 0 ? List.of() : ExpiredTable.listDivergent(file, prefix, after, limit);
    }

    @Override
    public List<DivergentChange> divergentChanges(long after, int limit) {
        return DivergentTable.listAfter(file, after, limit);
    }

    @Override
    public DivergentChange.Count countDivergentChanges() {
        return DivergentTable.count(file);
    }

    @Override
    public boolean needsOperationsTrimmed(Instant now) {
        return OperationTable.needsTrim(file, now.toEpochMilli());
    }

    @Override
    public long countLeftBehind() {
        return ExpiryBatchTable.countDivergent(file);
    }

    @Override
    public List<Expiry.Held> held() {
        return Header.load(file).state == Header.State.OPEN ? ExpiryBrake.heldPolicies(file) : List.of();
    }

    @Override
    public Optional<Candidate> candidate(ObjectKey key) {
        return CandidatePage.findCurrent(file, key);
    }

    @Override
    public List<Optional<Candidate>> candidates(List<ObjectKey> keys) {
        return CandidatePage.findCurrent(file, keys);
    }

    @Override
    public ContainerSettings.Snapshot settings() {
        Header header = Header.load(file);
        return new ContainerSettings.Snapshot(header.isInUse(), Optional.ofNullable(header.locking),
                header.followers > 0,
                documents(), lifecycle());
    }

    @Override
    public List<Candidate> manifests(String prefix, Optional<ObjectKey> after, Optional<Instant> changedSince) {
        return CandidatePage.listManifests(file, prefix, after, changedSince);
    }
}
