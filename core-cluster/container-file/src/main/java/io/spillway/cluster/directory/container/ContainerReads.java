package io.spillway.cluster.directory.container;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

import io.spillway.cluster.api.account.ContainerQuota;
import io.spillway.cluster.api.account.Usage;
import io.spillway.cluster.api.change.ChangeLog.Change;
import io.spillway.cluster.api.change.ChangeLog.Feed;
import io.spillway.cluster.api.change.ChangeLog.Mark;
import io.spillway.cluster.api.change.ChangeLog.Page;
import io.spillway.cluster.api.event.NotificationRule;
import io.spillway.cluster.api.name.AccountName;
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
import io.spillway.cluster.directory.OpenUploads;
import io.spillway.cluster.directory.Rewrites;
import io.spillway.cluster.directory.Section;
import io.spillway.cluster.directory.Section.LateSlot;
import io.spillway.cluster.directory.WriteId;
import io.spillway.cluster.directory.container.maintenance.LockedWalk;
import io.spillway.cluster.directory.container.maintenance.PackedWalk;
import io.spillway.cluster.directory.container.policy.CandidateWalk;
import io.spillway.cluster.directory.container.policy.ChangedWalk;
import io.spillway.cluster.directory.container.policy.FolderScan;
import io.spillway.cluster.directory.container.policy.OutlinePart;
import io.spillway.cluster.directory.container.policy.PlacedVersions;
import io.spillway.cluster.directory.container.protection.HistoryReads;
import io.spillway.cluster.directory.container.setting.ContainerSettings;
import io.spillway.cluster.directory.container.transaction.Header;
import io.spillway.policy.fact.Facts.Rank;
import io.spillway.policy.fact.Folder;

/**
 * The queries on one bucket. A node without the bucket's file sends each call to the leader of the bucket's group, so
 * only a single call is sure to see one state. Method names, parameter types and record components are the protocol
 * between nodes.
 */
public interface ContainerReads extends HistoryReads {
    Versioning versioning();

    Optional<ObjectVersion> current(ObjectKey key);

    Optional<ObjectVersion> exact(ObjectKey key, VersionId version);

    /** As {@link #exact}, also of a version that has expired or was renamed. */
    Optional<ObjectVersion> kept(ObjectKey key, VersionId version);

    /** The delete marker that has this id, or is the latest of its key. */
    Optional<DeleteMarker> marker(ObjectKey key, Optional<VersionId> version);

    VersionListing list(VersionListRequest request);

    List<Metachunk> metachunks(VersionId version, long offset, int limit);

    /** The metachunk of each version that has exactly one. */
    List<Optional<Metachunk>> only(List<VersionId> versions);

    /** All metachunks of exactly this generation; empty if it is gone. */
    Optional<List<Metachunk>> metachunks(Generation generation);

    /** Returns the container's usage and quotas. */
    ContainerQuota quota();

    List<NotificationRule> notifications();

    Tags tags();

    Optional<StoredLifecycle> lifecycle();

    FileOperations.DetailedListing listDetails(ListRequest request);

    VersionPage list(ListRequest request);

    List<BatchReads.KeyAndSize> sizes(String prefix, String after);

    Optional<UploadEntry> upload(UploadId upload);

    List<PartStat> parts(UploadId upload, int after, int limit);

    UploadListing uploads(UploadListRequest request);

    WriteState write(WriteId write);

    Feed<Change> changes(String follower, long after, int limit);

    /** Returns the next replication batch for the peer site, or empty if the peer is up to date. */
    Optional<Section> section(Section.Ask ask);

    /** Finds the changes between two positions whose slots were written again. From format level 27. */
    Rewrites rewrites(long from, long to);

    /** Returns the replication progress of a site replica. */
    Section.Standing streamed();

    /** Returns whether this site is the container's primary. */
    boolean isWriting();

    /** Summarises up to {@code limit} version slots after a mark, for comparison with the peer site. */
    Section.Check check(Optional<Mark> after, int limit);

    /** Summarises a key range, for comparison with the peer site. */
    Section.Check check(Section.Stretch stretch);

    List<LateSlot> late(Optional<LateSlot> after, int limit);

    boolean isDropped(String follower);

    boolean isFollower(String name);

    /** Returns whether a follower's replica of this container is frozen. */
    boolean keepsCopy(String follower);

    boolean isPointing(String follower);

    /** How many metachunks a write has, in order from the first. */
    int staged(WriteId write);

    boolean isUnread(String follower);

    Page page(Optional<Mark> after, int limit);

    /** Changes that are kept for a follower. */
    record Backlog(String follower, long position, long changes) {}

    /** Returns the followers with unread changes, slowest first. */
    List<Backlog> backlogs();

    /** The container's usage, as of a change position and a log index. */
    record Counted(AccountName account, Usage usage, long position, OpenUploads uploads, long applied) {
        static Counted of(Header header) {
            return new Counted(header.account, header.usage(), header.lastChange, header.uploads(),
                    header.appliedPosition.index());
        }
    }

    /**
     * Recounts all rows, and returns the correction to the stored usage. This takes seconds for millions of objects.
     */
    Usage miscount();

    Counted counted();

    long lastChange();

    List<ContainerBackups.Recorded> backups();

    /** Returns a generous estimate of a metadata backup's size. */
    long copyBytes();

    long lastCommit(List<IntentId> committed);

    /** @param passed the time that has certainly passed: a clock that is ahead must remove nothing */
    List<GarbageNote> garbage(long now, long passed, Optional<GarbageNote> after, int limit);

    /** The keys of versions, current or not, by their ids. It reads all versions. */
    Map<String, ObjectKey> keysOf(Set<String> versions);

    Optional<List<Holding>> holdings();

    List<Copies> held(List<Holding> holdings, String owner, int index, int limit);

    List<Copies> copies(String owner, int index, int limit);

    List<GarbageNote> remoteGarbage(long now, long passed, Optional<GarbageNote> after, int limit);

    Optional<Garbage.Worn> worn(RemoteObject pack);

    List<Held> remoteObjects(long after, int limit);

    List<Held> doubtful(long after, int limit);

    Optional<Held> remoteObject(long id);

    Optional<Held> remoteObject(VersionId version);

    Unreadable unreadable(Optional<ObjectKey> after);

    Optional<Intent> intent(IntentId id);

    Optional<Intent> latestIntent(VersionId version);

    List<Intent> intents(Optional<IntentId> after, int limit);

    List<Cohort> cohorts(long after, int limit);

    List<Cohort> openCohorts(long after, int limit);

    Optional<TierTotals> tierTotals();

    boolean tierTotalsNeedFill();

    List<TierTotals.Moves> setAsideMoves();

    boolean setAsideMovesNeedFill();

    long unpackedInlineBytes();

    List<Intent> openIntents(Optional<IntentId> after, int limit);

    DueIntents dueIntents(Optional<IntentId> after, int limit, Instant releasedBy);

    List<Candidate> candidates(Optional<ObjectKey> after, int limit);

    /** Advances a scan of policy candidates by one step. */
    List<Candidate> candidates(CandidateWalk walk, int limit);

    /** Advances a scan of changed versions by one step. */
    List<Candidate> candidates(ChangedWalk walk, int limit);

    /** Advances a search for locked versions by one step. */
    Optional<ObjectKey> locked(LockedWalk walk);

    List<RemoteObjects.Packed> packed(PackedWalk walk);

    /** Advances a scan of the remote objects under compliance retention by one step. */
    List<Retained> retained(LockedWalk walk);

    record Retained(RemoteObject object, Instant until) {}

    Optional<Instant> retainedUntil(LockedWalk walk, List<Generation> versions);

    List<OutlinePart> outlines();

    List<Outline> outlines(OutlinePart part);

    List<Outline> outlinesWithMetadata(OutlinePart part);

    /** Whether the index of file times covers every current version. */
    boolean hasFileTimeIndex();

    FolderScan.Sums folders(List<String> prefixes, Folder.Query query, String from);

    FolderScan.Prefixes folderPrefixes(int depth, String from);

    Map<String, String> documents();

    Standing standing();

    Optional<Candidate> candidate(ObjectKey key, VersionId version);

    List<Candidate> former(Optional<VersionId> after, int limit);

    /** Advances a scan of noncurrent versions by one step. */
    List<Placed> placed(PlacedVersions walk, int limit);

    Optional<Rank> place(ObjectKey key, VersionId version);

    /** Returns the number and size of the expired versions that can still be restored. */
    Expiry.Aside aside();

    List<Expired> expired(String prefix, Optional<Expiry.Position> after, int limit);

    /** The object that a slot holds, for a site that lacks it. */
    Optional<Section.Item.Version> lend(ObjectKey key, VersionId slot);

    /** Returns a random sample of current versions. */
    List<ObjectVersion> sample(int count, long seed);

    /** Lists the divergent versions that a failover set aside. */
    List<Expired> leftBehind(String prefix, Optional<Expiry.Position> after, int limit);

    List<DivergentChange> divergentChanges(long after, int limit);

    DivergentChange.Count countDivergentChanges();

    boolean needsOperationsTrimmed(Instant now);

    long countLeftBehind();

    List<Expiry.Held> held();

    Optional<Candidate> candidate(ObjectKey key);

    List<Optional<Candidate>> candidates(List<ObjectKey> keys);

    ContainerSettings.Snapshot settings();

    List<Candidate> manifests(String prefix, Optional<ObjectKey> after, Optional<Instant> changedSince);
}
