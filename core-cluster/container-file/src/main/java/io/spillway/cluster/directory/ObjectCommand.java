package io.spillway.cluster.directory;

import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.format.FormatFeature;
import io.spillway.cluster.api.imports.DirectPack;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.object.Checksum;
import io.spillway.cluster.api.object.FileOperations;
import io.spillway.cluster.api.object.MultipartUploads.UploadId;
import io.spillway.cluster.api.object.ObjectLock;
import io.spillway.cluster.api.object.ObjectLock.Bypass;
import io.spillway.cluster.api.object.ObjectStat.ObjectAttributes;
import io.spillway.cluster.api.object.ObjectWriter.WriteCondition;
import io.spillway.cluster.api.object.Tags;
import io.spillway.cluster.api.transition.TransitionState.PackEntry;
import io.spillway.cluster.directory.ContainerCommand.Graces;
import io.spillway.cluster.directory.ContainerRows.UploadHead;

/** Writes, changes and deletes versions and multipart uploads. */
public sealed interface ObjectCommand extends ContainerCommand {
    /** Begins a long write. A small PUT needs none: its {@link CommitObject} carries all. */
    record BeginWrite(ContainerRef container, WriteId write, ObjectKey key) implements ObjectCommand {}

    /** Adds metachunks, in order, to a write that was begun, in pieces that each fit a log entry. */
    record StageMetachunks(ContainerRef container, WriteId write,
            List<Metachunk> metachunks) implements ObjectCommand {
        public StageMetachunks {
            metachunks = List.copyOf(metachunks);
        }
    }

    /**
     * Makes a version current, regardless of writes and deletes since its write began. The replaced version becomes
     * garbage unless the container retains it. Returns {@link Outcome.Written}.
     *
     * @param metachunks the remaining metachunks, which follow the staged ones
     */
    record CommitObject(ContainerRef container, WriteId write, VersionId version, ObjectHead head,
            List<Metachunk> metachunks, WriteCondition condition, Graces graces) implements ObjectCommand {
        public CommitObject {
            metachunks = List.copyOf(metachunks);
        }

        @Override
        public Optional<FormatFeature> requiredFeature() {
            return featureOf(condition);
        }
    }

    /**
     * Aborts a write: a later commit is refused, and its staged chunks become garbage. Refused if the write is
     * committed, or belongs to a recall whose intent is open and must be abandoned instead. The orphan sweep proposes
     * this first, and deletes files only after {@link Outcome.Done}.
     */
    record AbandonWrite(ContainerRef container, WriteId write) implements ObjectCommand {}

    /**
     * Removes an exact version, or the current one. Returns {@link Outcome.Deleted}, also if there was nothing. In a
     * container with versions, a marker takes the place of the current one instead; the answer is
     * {@link Outcome.Marked}.
     *
     * @param marker the id of such a marker
     * @param bypass what locks the caller may pass over
     */
    record DeleteObject(ContainerRef container, ObjectKey key, Optional<VersionId> version, WriteCondition condition,
            VersionId marker, Graces graces, Bypass bypass) implements ObjectCommand {
        public DeleteObject(ContainerRef container, ObjectKey key, Optional<VersionId> version,
                WriteCondition condition, VersionId marker, Graces graces) {
            this(container, key, version, condition, marker, graces, Bypass.NONE);
        }

        @Override
        public Optional<FormatFeature> requiredFeature() {
            return featureOf(condition);
        }
    }

    /**
     * Replaces the attributes of the current version, if it is still this one and a write would replace it. Returns
     * {@link Outcome.Written}, or {@link Refusal.VersionStays}.
     *
     * @param tags empty to leave them as they are
     */
    record ReplaceAttributes(ContainerRef container, ObjectKey key, VersionId expected, ObjectAttributes attributes,
            Optional<Tags> tags, WriteCondition condition) implements ObjectCommand {}

    /** Replaces the tags of the current or an exact version, and nothing else of it. */
    record TagObject(ContainerRef container, ObjectKey key, Optional<VersionId> version,
            Tags tags) implements ObjectCommand {}

    /**
     * Replaces the encoded ACL of a version, and nothing else of it.
     *
     * @param expected from format level 27; if the version has another ACL, the refusal is
     *     {@link Refusal.ConditionFailed}
     */
    record SetObjectAcl(ContainerRef container, ObjectKey key, VersionId version, Optional<String> acl,
            Optional<String> expected) implements ObjectCommand {
        @Override
        public Optional<FormatFeature> requiredFeature() {
            return expected.isPresent() ? Optional.of(FormatFeature.CONDITIONAL_SETTINGS) : Optional.empty();
        }
    }

    /**
     * Renames all of these current versions, or none. Without any, it succeeds only if the token is known. Refused with
     * {@link Refusal.ConditionFailed} if an object is not the expected one, and {@link Refusal.VersionStays} in a
     * container with versions.
     */
    record RenameObjects(ContainerRef container, List<Rename> renames, Optional<FileOperations.ClientToken> token,
            Graces graces) implements ObjectCommand {
        public RenameObjects {
            renames = List.copyOf(renames);
        }

        /**
         * @param replaces the version that must be at the destination, {@link VersionId#NULL} for none; empty accepts
         *     any
         */
        public record Rename(ObjectKey from, VersionId version, ObjectKey to, Optional<VersionId> replaces) {}
    }

    /** Commits a copy and deletes its source, or does neither. Answers as the commit does. */
    record MoveObject(CommitObject commit, DeleteObject delete) implements ObjectCommand {
        @Override
        public ContainerRef container() {
            return commit.container();
        }
    }

    /**
     * Swaps the attributes of the current version, and keeps its modification time. Refused as {@link RenameObjects}
     * is.
     */
    record UpdateAttributes(ContainerRef container, ObjectKey key, VersionId version, ObjectAttributes expected,
            ObjectAttributes attributes) implements ObjectCommand {}

    /** Changes the lock of the current or an exact version, and nothing else of it. */
    record LockObject(ContainerRef container, ObjectKey key, Optional<VersionId> version, ObjectLock.Change change,
            Bypass bypass) implements ObjectCommand {}

    /**
    * A commit whose version has the times that it had in another system. Returns {@link Outcome.Written}.
    *
    * @param lastRead part of the commit, so that no rule ever sees the version as idle
    */
    record ImportObject(CommitObject commit, Instant modified,
            Optional<Instant> lastRead) implements ObjectCommand {
        public ImportObject(CommitObject commit, Instant modified) {
            this(commit, modified, Optional.empty());
        }

        @Override
        public ContainerRef container() {
            return commit.container();
        }
    }

    /**
     * Commits objects whose writes were never begun, each on its own condition. Returns {@link Outcome.Each}. A quota
     * refuses the whole command.
     */
    record ImportObjects(ContainerRef container, List<ImportObject> objects) implements ObjectCommand {
        public ImportObjects {
            objects = List.copyOf(objects);
            Set<ObjectKey> keys = new HashSet<>();
            Set<WriteId> writes = new HashSet<>();
            for (ImportObject object : objects) {
                if (!object.container().equals(container) || !keys.add(object.commit().head().key())
                        || !writes.add(object.commit().write())) {
                    throw new IllegalArgumentException("a batch needs one bucket, and distinct keys and writes");
                }
            }
        }
    }

    /**
     * Creates objects whose only copy is in a verified pack, and refuses those whose conditions fail. Returns
     * {@link Outcome.Each}. Several commands may share a pack.
     *
     * @param filled the bytes of the pack's entries, up to the last one of this command
     */
    record ImportPack(ContainerRef container, DirectPack.Receipt pack, long filled, List<PackedObject> objects,
            Graces graces) implements ObjectCommand {
        public ImportPack {
            objects = List.copyOf(objects);
            if (objects.stream().map(object -> object.head().key()).distinct().count() < objects.size()) {
                throw new IllegalArgumentException("a pack needs distinct keys");
            }
        }

        public boolean replacesObjects() {
            return objects.stream().anyMatch(object -> !object.condition().equals(WriteCondition.IF_ABSENT));
        }

        @Override
        public Optional<FormatFeature> requiredFeature() {
            return replacesObjects() ? Optional.of(FormatFeature.PACKED_REPLACEMENTS) : Optional.empty();
        }
    }

    /**
     * Commits a version whose only copy is a verified pack of its own. Its metachunks, staged or not, are remote.
     * Returns {@link Outcome.Written}.
     */
    record ImportRemote(ImportObject object, DirectPack.Receipt pack) implements ObjectCommand {
        @Override
        public ContainerRef container() {
            return object.container();
        }
    }

    /** A version that is one metachunk, and its position in a pack. */
    record PackedObject(VersionId version, ObjectHead head, BlockCrcs blocks, PackEntry entry, Instant modified,
            Optional<Instant> lastRead, WriteCondition condition) {}

    /**
     * Records the change time at which an imported file was found to have a version's bytes. A version that is gone is
     * ignored.
     */
    record NoteChangeTime(ContainerRef container, ObjectKey key, VersionId version,
            String time) implements ObjectCommand {
        @Override
        public Optional<FormatFeature> requiredFeature() {
            return Optional.of(FormatFeature.CHANGE_TIME_NOTES);
        }
    }

    /**
     * Replaces the current null version by its encrypted copy, which keeps its times. Refused if anything about the
     * version has changed, or versioning is enabled. Returns {@link Outcome.Written}.
     */
    record EncryptObject(CommitObject commit, VersionId expected) implements ObjectCommand {
        @Override
        public ContainerRef container() {
            return commit.container();
        }
    }

    /** Makes a delete marker with the time that it had in another system. Returns {@link Outcome.Marked}. */
    record ImportMarker(ContainerRef container, ObjectKey key, VersionId marker, Instant modified,
            WriteCondition condition, Graces graces) implements ObjectCommand {}

    record BeginUpload(ContainerRef container, UploadId upload, UploadHead head) implements ObjectCommand {}

    /** Stores a part instead of an earlier one of this number. Returns {@link Outcome.PartStored}. */
    record CommitPart(ContainerRef container, UploadId upload, WriteId write, int number, long size, String etag,
            List<Checksum> checksums, List<Metachunk> metachunks, Optional<String> nonce) implements ObjectCommand {
        /** A part that is stored as plaintext. */
        public CommitPart(ContainerRef container, UploadId upload, WriteId write, int number, long size, String etag,
                List<Checksum> checksums, List<Metachunk> metachunks) {
            this(container, upload, write, number, size, etag, checksums, metachunks, Optional.empty());
        }

        public CommitPart {
            checksums = List.copyOf(checksums);
            metachunks = List.copyOf(metachunks);
        }
    }

    /**
     * Assembles an object from the listed parts and deletes the others. Returns {@link Outcome.Written}.
     *
     * @param numbers the part numbers, ascending
     * @param etag computed by the proposer from the parts' MD5s; it must match the stored parts
     */
    record CompleteUpload(ContainerRef container, UploadId upload, VersionId version, List<Integer> numbers,
            String etag, List<Checksum> checksums, WriteCondition condition,
            Graces graces) implements ObjectCommand {
        public CompleteUpload {
            numbers = List.copyOf(numbers);
            checksums = List.copyOf(checksums);
        }

        @Override
        public Optional<FormatFeature> requiredFeature() {
            return featureOf(condition);
        }
    }

    /**
     * Removes an open upload with its parts.
     *
     * @param untouchedSince refuses this if the upload was begun or got a part at that time or later
     */
    record AbortUpload(ContainerRef container, UploadId upload,
            Optional<Instant> untouchedSince) implements ObjectCommand {}

    private static Optional<FormatFeature> featureOf(WriteCondition condition) {
        return condition instanceof WriteCondition.IfVersioned
                ? Optional.of(FormatFeature.VERSIONED_WRITE_CONDITION)
                : Optional.empty();
    }
}
