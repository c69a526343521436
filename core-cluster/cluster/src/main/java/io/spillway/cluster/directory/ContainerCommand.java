package io.spillway.cluster.directory;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

import io.spillway.cluster.api.account.Usage;
import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.event.NotificationRule;
import io.spillway.cluster.api.format.FormatLevel;
import io.spillway.cluster.api.location.Location.ChunkReplica;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.name.ClusterId;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.name.StoragePolicyName;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.object.Checksum;
import io.spillway.cluster.api.object.Containers.StoredLifecycle;
import io.spillway.cluster.api.object.Containers.Versioning;
import io.spillway.cluster.api.object.FileOperations;
import io.spillway.cluster.api.object.MultipartUploads.UploadId;
import io.spillway.cluster.api.object.ObjectLock;
import io.spillway.cluster.api.object.ObjectLock.Bypass;
import io.spillway.cluster.api.object.ObjectStat.ObjectAttributes;
import io.spillway.cluster.api.object.ObjectWriter.WriteCondition;
import io.spillway.cluster.api.object.Tags;
import io.spillway.cluster.api.transition.Candidates.Review;
import io.spillway.cluster.api.transition.ContainerBackups;
import io.spillway.cluster.api.transition.Expiry;
import io.spillway.cluster.api.transition.GarbageNote;
import io.spillway.cluster.api.transition.Intent;
import io.spillway.cluster.api.transition.Intent.Cause;
import io.spillway.cluster.api.transition.Intent.Generation;
import io.spillway.cluster.api.transition.Intent.IntentId;
import io.spillway.cluster.api.transition.Intent.Movement;
import io.spillway.cluster.api.transition.RemoteObjects;
import io.spillway.cluster.api.transition.TransitionState;
import io.spillway.cluster.api.transition.TransitionState.Attempt;
import io.spillway.cluster.api.transition.TransitionState.Evidence;
import io.spillway.cluster.api.transition.TransitionState.PackEntry;
import io.spillway.cluster.api.transition.TransitionState.RemoteObject;
import io.spillway.cluster.directory.ContainerRows.UploadHead;

/** A mutation of one container's file, and of its row in the group's work index; of nothing else. */
public sealed interface ContainerCommand extends Command {
    ContainerRef container();

    /**
     * How long after the command what it leaves behind in targets may be removed. Carried by the command, because
     * configuration is not read when it is applied.
     */
    record Graces(Duration remote) {}

    /**
     * Makes the file.
     *
     * @param site that writes to it
     * @param locking whether it keeps all versions, and locks them
     * @param following whether another site writes to the container, and this one takes its changes over
     */
    record CreateFile(ContainerRef container, AccountName account, ContainerName name, ClusterId site,
            boolean locking, boolean following) implements ContainerCommand {
        public CreateFile(ContainerRef container, AccountName account, ContainerName name, ClusterId site) {
            this(container, account, name, site, false, false);
        }
    }

    /**
     * Refuses all further writes, if the container holds no version and no upload; writes that were begun are given up,
     * backups become garbage notes, and what had expired goes. Closing a closed one succeeds.
     *
     * @param graces empty in a log of before there were backups
     */
    record CloseFile(ContainerRef container, Optional<Graces> graces) implements ContainerCommand {}

    /** Marks the file of a drained container for removal. */
    record DropFile(ContainerRef container) implements ContainerCommand {}

    /** Begins a long write. A small PUT needs none: its {@link CommitObject} carries all. */
    record BeginWrite(ContainerRef container, WriteId write, ObjectKey key) implements ContainerCommand {}

    /** Adds metachunks, in order, to a write that was begun, in pieces that each fit a log entry. */
    record StageMetachunks(ContainerRef container, WriteId write,
            List<Metachunk> metachunks) implements ContainerCommand {
        public StageMetachunks {
            metachunks = List.copyOf(metachunks);
        }
    }

    /**
     * Makes a version current, whatever was written or deleted since its write began. What it takes the place of goes, and
     * its bytes become garbage, unless the container keeps it. Answers {@link Outcome.Written}.
     *
     * @param metachunks those not staged before, behind the staged ones
     */
    record CommitObject(ContainerRef container, WriteId write, VersionId version, ObjectHead head,
            List<Metachunk> metachunks, WriteCondition condition, Graces graces) implements ContainerCommand {
        public CommitObject {
            metachunks = List.copyOf(metachunks);
        }

        @Override
        public FormatLevel minimumLevel() {
            return levelOf(condition);
        }
    }

    /**
     * Gives a write up: a later commit of it is refused, and what it staged becomes garbage. Refused if it is
     * committed, or if it is that of a recall whose intent is open: giving that up is the intent's part. The sweep of orphans proposes this first, and removes files only after {@link Outcome.Done}.
     */
    record AbandonWrite(ContainerRef container, WriteId write) implements ContainerCommand {}

    /**
     * Removes an exact version, or the current one. Answers {@link Outcome.Deleted}, also if there was nothing. In a container
     * with versions, a marker takes the place of the current one instead; the answer is {@link Outcome.Marked}.
     *
     * @param marker the id of such a marker
     * @param bypass what locks the caller may pass over
     */
    record DeleteObject(ContainerRef container, ObjectKey key, Optional<VersionId> version, WriteCondition condition,
            VersionId marker, Graces graces, Bypass bypass) implements ContainerCommand {
        public DeleteObject(ContainerRef container, ObjectKey key, Optional<VersionId> version,
                WriteCondition condition, VersionId marker, Graces graces) {
            this(container, key, version, condition, marker, graces, Bypass.NONE);
        }

        @Override
        public FormatLevel minimumLevel() {
            return levelOf(condition);
        }
    }

    private static FormatLevel levelOf(WriteCondition condition) {
        return condition instanceof WriteCondition.IfVersion ? FormatLevel.V24 : FormatLevel.BASE;
    }

    /**
     * Replaces the attributes of the current version, if it is still this one and a write would replace it. Answers
     * {@link Outcome.Written}, or {@link Refusal.VersionStays}.
     *
     * @param tags empty to leave them as they are
     */
    record ReplaceAttributes(ContainerRef container, ObjectKey key, VersionId expected, ObjectAttributes attributes,
            Optional<Tags> tags, WriteCondition condition) implements ContainerCommand {}

    /** Replaces the tags of the current or an exact version, and nothing else of it. */
    record TagObject(ContainerRef container, ObjectKey key, Optional<VersionId> version,
            Tags tags) implements ContainerCommand {}

    /** Replaces the encoded ACL of a version, and nothing else of it. */
    record SetObjectAcl(ContainerRef container, ObjectKey key, VersionId version,
            Optional<String> acl) implements ContainerCommand {
        @Override
        public FormatLevel minimumLevel() {
            return FormatLevel.V24;
        }
    }

    /**
     * Renames all of these current versions, or none. Without any, it succeeds only if the token is known. Refused with
     * {@link Refusal.ConditionFailed} if an object is not the expected one, and {@link Refusal.VersionStays} in a container with versions.
     */
    record RenameObjects(ContainerRef container, List<Rename> renames, Optional<FileOperations.ClientToken> token,
            Graces graces) implements ContainerCommand {
        public RenameObjects {
            renames = List.copyOf(renames);
        }

        /** @param replaces the version that must be at the destination, {@link VersionId#NULL} for none; empty accepts any */
        public record Rename(ObjectKey from, VersionId version, ObjectKey to, Optional<VersionId> replaces) {}

        @Override
        public FormatLevel minimumLevel() {
            return FormatLevel.V24;
        }
    }

    /** Commits a copy and deletes its source, or does neither. Answers as the commit does. */
    record MoveObject(CommitObject commit, DeleteObject delete) implements ContainerCommand {
        @Override
        public ContainerRef container() {
            return commit.container();
        }

        @Override
        public FormatLevel minimumLevel() {
            return FormatLevel.V24;
        }
    }

    /** Swaps the attributes of the current version, and keeps its modification time. Refused as {@link RenameObjects} is. */
    record UpdateAttributes(ContainerRef container, ObjectKey key, VersionId version, ObjectAttributes expected,
            ObjectAttributes attributes) implements ContainerCommand {
        @Override
        public FormatLevel minimumLevel() {
            return FormatLevel.V24;
        }
    }

    /** Replaces the container's own tags. */
    record TagContainer(ContainerRef container, Tags tags) implements ContainerCommand {}

    record SetVersioning(ContainerRef container, Versioning versioning) implements ContainerCommand {}

    /** Changes the lock of the current or an exact version, and nothing else of it. */
    record LockObject(ContainerRef container, ObjectKey key, Optional<VersionId> version, ObjectLock.Change change,
            Bypass bypass) implements ContainerCommand {}

    /** Has the container lock objects by these settings from now on. */
    record LockContainer(ContainerRef container, ObjectLock.Settings settings) implements ContainerCommand {}

    /**
     * Replaces the rules for events. Each webhook that a rule names follows the changes from now on; one that no rule names any
     * more gets none behind this.
     */
    record SetNotifications(ContainerRef container, List<NotificationRule> rules) implements ContainerCommand {
        public SetNotifications {
            rules = List.copyOf(rules);
        }
    }

    /** Replaces the lifecycle configuration; empty for none. */
    record SetLifecycle(ContainerRef container, Optional<StoredLifecycle> lifecycle) implements ContainerCommand {}

    record BeginUpload(ContainerRef container, UploadId upload, UploadHead head) implements ContainerCommand {}

    /** Stores a part instead of an earlier one of this number. Answers {@link Outcome.PartStored}. */
    record CommitPart(ContainerRef container, UploadId upload, WriteId write, int number, long size, String etag,
            List<Checksum> checksums, List<Metachunk> metachunks, Optional<String> nonce) implements ContainerCommand {
        /** A part that is stored as plaintext. */
        public CommitPart(ContainerRef container, UploadId upload, WriteId write, int number, long size, String etag,
                List<Checksum> checksums, List<Metachunk> metachunks) {
            this(container, upload, write, number, size, etag, checksums, metachunks, Optional.empty());
        }

        @Override
        public FormatLevel minimumLevel() {
            return nonce.isPresent() ? FormatLevel.V24 : FormatLevel.BASE;
        }

        public CommitPart {
            checksums = List.copyOf(checksums);
            metachunks = List.copyOf(metachunks);
        }
    }

    /**
     * Makes an object of the named parts; others go. Answers {@link Outcome.Written}.
     *
     * @param numbers of the parts, ascending
     * @param etag made of those parts' MD5s by the proposer; it is made again of the stored parts and must be the same
     */
    record CompleteUpload(ContainerRef container, UploadId upload, VersionId version, List<Integer> numbers,
            String etag, List<Checksum> checksums, WriteCondition condition,
            Graces graces) implements ContainerCommand {
        public CompleteUpload {
            numbers = List.copyOf(numbers);
            checksums = List.copyOf(checksums);
        }

        @Override
        public FormatLevel minimumLevel() {
            return levelOf(condition);
        }
    }

    /**
     * Removes an open upload with its parts.
     *
     * @param untouchedSince refuses this if the upload was begun or got a part at that time or later
     */
    record AbortUpload(ContainerRef container, UploadId upload,
            Optional<Instant> untouchedSince) implements ContainerCommand {}

    /** Notes reads; one of a version that is gone, or was noted less than a day before, changes nothing. */
    record NoteReads(ContainerRef container, List<ReadNote> reads) implements ContainerCommand {
        public NoteReads {
            reads = List.copyOf(reads);
        }
    }

    /** Notes until when rules leave versions here; those that are gone change nothing. */
    record Stay(ContainerRef container, List<Generation> versions, Instant until) implements ContainerCommand {
        public Stay {
            versions = List.copyOf(versions);
        }
    }

    /**
     * Gives versions another storage policy. Those that are gone, or not as they were judged, change nothing. Answers
     * {@link Outcome.Moved}.
     */
    record ChangeStoragePolicy(ContainerRef container, StoragePolicyName storagePolicy,
            List<Judged> versions) implements ContainerCommand {
        public ChangeStoragePolicy {
            versions = List.copyOf(versions);
        }
    }

    /** @param touched as in {@link Expiry.Due} */
    record Judged(ObjectKey key, VersionId version, Optional<Instant> touched) {}

    /** Keeps how far a policy has looked, instead of what was kept before. */
    record NoteReview(ContainerRef container, Review review) implements ContainerCommand {}

    /**
     * Expires versions, as far as the brake allows. Answers {@link Outcome.Expired}.
     *
     * @param kept how long they can be brought back
     */
    record ExpireVersions(ContainerRef container, Expiry.ByRule rule, Duration kept,
            List<Expiring> versions) implements ContainerCommand {
        public ExpireVersions {
            versions = List.copyOf(versions);
        }
    }

    /** @param marker the id of the delete marker, if the bucket has versions */
    record Expiring(Expiry.Due due, VersionId marker) {}

    /** Brings expired versions back, where nothing newer stands. Answers {@link Outcome.BroughtBack}. */
    record BringBack(ContainerRef container, List<VersionId> versions, Instant stays) implements ContainerCommand {
        public BringBack {
            versions = List.copyOf(versions);
        }
    }

    /** Removes what expired together for good; its garbage note goes too. */
    record RemoveExpired(ContainerRef container, long note, Graces graces) implements ContainerCommand {}

    /**
     * Removes for good, of what was set aside because another site was chosen, the versions that a person no longer wants. Locked
     * ones stay. Answers {@link Outcome.Expired}.
     *
     * @param taken whether the site that clients write to has them now, locks and all
     */
    record DropLeftBehind(ContainerRef container, List<VersionId> versions, boolean taken,
            Graces graces) implements ContainerCommand {
        public DropLeftBehind {
            versions = List.copyOf(versions);
        }
    }

    /** Removes versions for good that rules have expired, before their time. The brake goes on counting them. */
    record DropExpired(ContainerRef container, List<VersionId> versions, Graces graces) implements ContainerCommand {
        public DropExpired {
            versions = List.copyOf(versions);
        }
    }

    /** Lets expire, for so long, what the brake holds. */
    record AllowExpiry(ContainerRef container, Duration time) implements ContainerCommand {}

    record ReadNote(ObjectKey key, VersionId version, Instant at) {}

    /** Keeps changes from now on for a follower; one that follows already goes on where it is. */
    record Follow(ContainerRef container, String follower) implements ContainerCommand {}

    record StopFollowing(ContainerRef container, String follower) implements ContainerCommand {}

    /**
     * A follower keeps what it has of this container, as it is. It follows again only after {@link EndCopy}, since it would delete
     * then what was deleted here.
     */
    record KeepCopy(ContainerRef container, String follower) implements ContainerCommand {}

    record EndCopy(ContainerRef container, String follower) implements ContainerCommand {}

    /** Keeps no more changes for a follower, if it has acknowledged no later one than this. */
    record DropFollower(ContainerRef container, String follower, long position) implements ContainerCommand {}

    record AcknowledgeChanges(ContainerRef container, String follower, long position) implements ContainerCommand {}

    /**
     * The same from another site, which may point to remote objects of this one. They stay until it has carried out what drops them.
     *
     * @param points whether it does
     * @param all whether nothing is missing there up to this change
     */
    record CarryOut(ContainerRef container, String follower, long position, boolean points, boolean all,
            Graces graces) implements ContainerCommand {}

    /** Corrects the figures of what the container holds, by as much as a recount found them wrong. */
    record CorrectUsage(ContainerRef container, Usage missing) implements ContainerCommand {}

    /**
     * The namespace has counted what the container held as of this change.
     *
     * @param read from format level 25 on; the note is ignored if the file has changed since
     */
    record NoteCount(ContainerRef container, long position, Optional<OpenUploads> uploads,
            Optional<Read> read) implements ContainerCommand {
        /** The last log entry that the file had applied when it was counted, and its figures. */
        public record Read(long applied, Usage usage) {}

        public NoteCount(ContainerRef container, long position) {
            this(container, position, Optional.empty(), Optional.empty());
        }
    }

    record SettleGarbage(ContainerRef container, List<Long> notes) implements ContainerCommand {
        public SettleGarbage {
            notes = List.copyOf(notes);
        }
    }

    /**
     * Says of chunk files, before they are made, that they are garbage unless {@link TakeCopies} takes them. Answers
     * {@link Outcome.Drawn}, the number of the note.
     */
    record ExpectCopies(ContainerRef container, List<ChunkReplica> copies, Instant due) implements ContainerCommand {
        public ExpectCopies {
            copies = List.copyOf(copies);
        }
    }

    /**
     * Names other copies of metachunks that still have the former ones. What else was expected is garbage at once. Answers
     * {@link Outcome.Moved} with how many have them now.
     *
     * @param expected the number of the note of the new ones
     */
    record TakeCopies(ContainerRef container, List<Exchange> exchanges, long expected) implements ContainerCommand {
        public TakeCopies {
            exchanges = List.copyOf(exchanges);
        }

        /** @param owner of the metachunk, as {@link ContainerRows.Copies} names it */
        public record Exchange(String owner, int index, List<ChunkReplica> former, List<ChunkReplica> now) {
            public Exchange {
                former = List.copyOf(former);
                now = List.copyOf(now);
            }
        }
    }

    record DeferGarbage(ContainerRef container, GarbageNote note) implements ContainerCommand {}

    /**
     * Settles notes whose packs others need still. Answers {@link Outcome.LastShares}.
     *
     * @param deadUntil when those others move into another pack, so that the dead bytes can go
     */
    record GiveUpShares(ContainerRef container, List<Long> notes, Instant deadUntil) implements ContainerCommand {
        public GiveUpShares {
            notes = List.copyOf(notes);
        }
    }

    /** Keeps what became of proofs of remote objects; one of an object that is gone changes nothing. */
    record NoteProofs(ContainerRef container,
            List<RemoteObjects.Note> notes) implements ContainerCommand {
        public NoteProofs {
            notes = List.copyOf(notes);
        }
    }

    /** Plans the same movement for some versions. Answers {@link Outcome.Taken}. */
    record PlanIntents(ContainerRef container, Cause cause, Movement movement,
            List<Plan> plans) implements ContainerCommand {
        public PlanIntents {
            plans = List.copyOf(plans);
        }
    }

    record Plan(IntentId intent, Generation generation) {}

    /** Notes what may come to stand in a target as garbage. Answers the note's id as {@link Outcome.Drawn}. */
    record ExpectPack(ContainerRef container, String target, String fingerprint, Attempt attempt,
            Instant due) implements ContainerCommand {}

    /**
     * Points planned versions of one metachunk at a pack too. Answers {@link Outcome.Taken}, with none if the pack's note is
     * due or gone.
     *
     * @param expected the note
     * @param entries that the pack has; where not all are taken, its dead bytes go at {@code deadUntil}
     * @param filled bytes of its entries, without those that a later command commits; what is not taken of them is dead
     * @param places of each version's bytes in the pack
     */
    record CommitPack(ContainerRef container, long expected, RemoteObject remote, Evidence evidence, Instant releaseDue,
            int entries, long filled, Instant deadUntil, List<IntentId> intents,
            List<PackEntry> places) implements ContainerCommand {
        public CommitPack {
            intents = List.copyOf(intents);
            places = List.copyOf(places);
        }
    }

    /**
     * Points versions of one pack at another one. Answers {@link Outcome.Moved}.
     *
     * @param expected as in {@link CommitPack}, and so is {@code deadUntil}
     * @param former the key of the pack that they are in
     * @param storageClass of the other one
     */
    record Repack(ContainerRef container, long expected, String former, String storageClass, RemoteObject remote,
            Evidence evidence,
            Instant deadUntil, List<InPack> versions, Graces graces) implements ContainerCommand {
        public Repack {
            versions = List.copyOf(versions);
        }
    }

    /**
     * Says that one of the two copies of a remote object is in another target now. Answers {@link Outcome.Moved}, with 0 if the
     * object is another one by now, or the copy's note is due or gone.
     *
     * @param pack the id of the remote object
     * @param expected the note, of the copy under this key
     * @param former what the object was called
     * @param versions some of those that are read from it
     * @param left with the last of them only: the copy that is not needed any more
     */
    record MoveCopy(ContainerRef container, long pack, long expected, String key, RemoteObject former,
            RemoteObject remote, String storageClass, Evidence evidence, List<InPlace> versions,
            Optional<RemoteObject> left, Graces graces) implements ContainerCommand {
        public MoveCopy {
            versions = List.copyOf(versions);
        }
    }

    /** A version that stays where it is in its pack. */
    record InPlace(ObjectKey key, VersionId version) {}

    /** A version, and where its bytes are in a pack. */
    record InPack(ObjectKey key, VersionId version, PackEntry place) {}

    /**
     * Lets the local bytes of committed versions go, or those in a former target. Answers {@link Outcome.Taken}, without those that a backup lacks.
     *
     * @param remoteKey of the pack that has been proven again; versions that are in another one by now stay
     */
    record ReleaseIntents(ContainerRef container, List<IntentId> intents, String remoteKey,
            Evidence again, Graces graces) implements ContainerCommand {
        public ReleaseIntents {
            intents = List.copyOf(intents);
        }
    }

    /** Answers {@link Outcome.Advanced}. */
    record AdvanceIntent(ContainerRef container, Intent intent, TransitionState next,
            Graces graces) implements ContainerCommand {}

    /**
     * Takes over what another site says of the container. Answers {@link Outcome.Stands}, also if the section does not fit, and
     * nothing has changed.
     *
     * @param arrived versions whose bytes have come before
     */
    record TakeSection(ContainerRef container, Section section, List<Arrived> arrived,
            Graces graces) implements ContainerCommand {
        public TakeSection {
            arrived = List.copyOf(arrived);
        }

        @Override
        public FormatLevel minimumLevel() {
            return section.minimumLevel();
        }
    }

    /**
     * A version whose bytes are here.
     *
     * @param write that its metachunks were written in
     * @param unstaged those that were not staged; all or none
     */
    record Arrived(VersionId version, WriteId write, List<Metachunk> unstaged) {
        public Arrived {
            unstaged = List.copyOf(unstaged);
        }
    }

    /**
     * Gives a slot what it waits for, since the site that had it is back. Nothing changes if it waits no more.
     *
     * @param arrived its bytes, if they are not in the item
     */
    record TakeLate(ContainerRef container, Section.Item.Version version, List<Arrived> arrived,
            Graces graces) implements ContainerCommand {
        public TakeLate {
            arrived = List.copyOf(arrived);
        }
    }

    /** Leaves writing to another site from now on. Answers {@link Outcome.Stands}. */
    record StopWriting(ContainerRef container, Graces graces) implements ContainerCommand {}

    /**
     * Forgets what was written here behind a position, because another site has taken the writes over from there. Answers
     * {@link Outcome.Stands}.
     */
    record GoBack(ContainerRef container, long position) implements ContainerCommand {}

    /** Repeats at the primary what a former primary had not replicated. It weakens no version's lock. */
    record ApplyDivergent(ContainerRef container, DivergentChange change, DivergentChange.Scope scope,
            Graces graces) implements ContainerCommand {
        @Override
        public FormatLevel minimumLevel() {
            return FormatLevel.V24;
        }
    }

    /** Marks the locks of divergent changes as merged, or forgets the changes altogether. */
    record SettleDivergent(ContainerRef container, List<Long> ids,
            DivergentChange.Scope scope) implements ContainerCommand {
        @Override
        public FormatLevel minimumLevel() {
            return FormatLevel.V24;
        }
    }

    /** Removes a page of expired operation outcomes from a container that gets too few writes to do so. */
    record TrimOperations(ContainerRef container) implements ContainerCommand {
        @Override
        public FormatLevel minimumLevel() {
            return FormatLevel.V24;
        }
    }

    /**
     * Lets clients write here, and no longer at another site. Answers {@link Outcome.Stands}.
     *
     * @param epoch of the positions from now on, or a higher one if the container has met it
     * @param follower for whom changes are kept from the beginning
     */
    record StartWriting(ContainerRef container, long epoch, ClusterId site,
            Optional<String> follower) implements ContainerCommand {}

    /** Sets what the container may hold; empty for any number. What it holds already stays. */
    record LimitContainer(ContainerRef container, Optional<Long> objects,
            Optional<Long> bytes) implements ContainerCommand {}

    record RecordBackup(ContainerRef container, RemoteObject backup, long sequence,
            Optional<ContainerBackups.Chain> chain)
            implements
                ContainerCommand {
        public RecordBackup(ContainerRef container, RemoteObject backup, long sequence) {
            this(container, backup, sequence, Optional.empty());
        }
    }

    /**
     * Gives up a file that no member has intact: each sets its remains aside, and keeps no log for it. The bucket then refuses all
     * but {@link DropFile}. The leader answers {@link Refusal.ConditionFailed} unless all members have confirmed the loss.
     *
     * @param force whether to give up a damaged file that still opens
     */
    record AbandonFile(ContainerRef container, boolean force) implements ContainerCommand {
        public AbandonFile(ContainerRef container) {
            this(container, false);
        }

        @Override
        public FormatLevel minimumLevel() {
            return FormatLevel.V24;
        }
    }

    /** Puts a file back in use after entry {@code from} has met a bad row on every member. None has applied its commands since. */
    record ResumeFile(ContainerRef container, long from) implements ContainerCommand {
        @Override
        public FormatLevel minimumLevel() {
            return FormatLevel.V24;
        }
    }

    /** Starts the journal of changed rows that incremental backups need. */
    record StartJournal(ContainerRef container) implements ContainerCommand {
        @Override
        public FormatLevel minimumLevel() {
            return FormatLevel.V24;
        }
    }

    /** A commit whose version has the time that it had in another system. Answers {@link Outcome.Written}. */
    record ImportObject(CommitObject commit, Instant modified) implements ContainerCommand {
        @Override
        public ContainerRef container() {
            return commit.container();
        }

        @Override
        public FormatLevel minimumLevel() {
            return FormatLevel.V24;
        }
    }

    /**
     * Replaces the current null version by its encrypted copy, which keeps its times. Refused if anything about the version has
     * changed, or versioning is enabled. Answers {@link Outcome.Written}.
     */
    record EncryptObject(CommitObject commit, VersionId expected) implements ContainerCommand {
        @Override
        public ContainerRef container() {
            return commit.container();
        }

        @Override
        public FormatLevel minimumLevel() {
            return FormatLevel.V24;
        }
    }

    /** Makes a delete marker with the time that it had in another system. Answers {@link Outcome.Marked}. */
    record ImportMarker(ContainerRef container, ObjectKey key, VersionId marker, Instant modified,
            WriteCondition condition, Graces graces) implements ContainerCommand {
        @Override
        public FormatLevel minimumLevel() {
            return FormatLevel.V24;
        }
    }

    /** Replaces the container's settings document of one kind; without a document it is removed. */
    record SetDocument(ContainerRef container, String kind, Optional<String> document) implements ContainerCommand {
        @Override
        public FormatLevel minimumLevel() {
            return FormatLevel.V24;
        }
    }

    /** Indexes the file times of the next page of versions that were written before the index existed. */
    record IndexFileTimes(ContainerRef container) implements ContainerCommand {
        @Override
        public FormatLevel minimumLevel() {
            return FormatLevel.V24;
        }
    }

    /** Adds a page of older metachunks to the reverse directory. Answers {@link Outcome.Moved} with their number, 0 at the end. */
    record IndexChunks(ContainerRef container) implements ContainerCommand {
        @Override
        public FormatLevel minimumLevel() {
            return FormatLevel.V24;
        }
    }

    /**
     * One step of the bucket's move to another Raft group (ADR 44). Each step can be repeated.
     *
     * @param move counts the bucket's moves, so that a late step of an earlier one has no effect
     */
    record Handoff(ContainerRef container, long move, Step step) implements ContainerCommand {
        public enum Step {
            EXPECT, FREEZE, ADOPT, RESUME, EVICT
        }

        @Override
        public FormatLevel minimumLevel() {
            return FormatLevel.V24;
        }
    }
}
