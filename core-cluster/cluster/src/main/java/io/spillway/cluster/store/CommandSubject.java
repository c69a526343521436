package io.spillway.cluster.store;

import java.time.Duration;
import java.util.Optional;

import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.object.MultipartUploads;
import io.spillway.cluster.api.object.MultipartUploads.UploadId;
import io.spillway.cluster.api.object.ObjectRef;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.object.ObjectWriter.WriteCondition;
import io.spillway.cluster.directory.Outcome;
import io.spillway.cluster.directory.Refusal;

/** The bucket, object or upload that a command addresses, used to turn refusals into client errors. */
record CommandSubject(ContainerName container, Optional<ObjectKey> key, Optional<VersionId> version,
        Optional<UploadId> upload, WriteCondition condition) {
    private static final Duration RETRY_AFTER = Duration.ofSeconds(1);

    static CommandSubject of(ContainerName container) {
        return new CommandSubject(container, Optional.empty(), Optional.empty(), Optional.empty(),
                WriteCondition.ALWAYS);
    }

    static CommandSubject of(ContainerName container, ObjectKey key, WriteCondition condition) {
        return new CommandSubject(container, Optional.of(key), Optional.empty(), Optional.empty(), condition);
    }

    static CommandSubject of(ObjectRef ref, WriteCondition condition) {
        return new CommandSubject(ref.container(), Optional.of(ref.key()), ref.version(), Optional.empty(), condition);
    }

    static CommandSubject of(MultipartUploads.UploadRef upload, WriteCondition condition) {
        return new CommandSubject(upload.container(), Optional.of(upload.key()), Optional.empty(),
                Optional.of(upload.id()),
                condition);
    }

    /** @throws ObjectStoreException.OutcomeUnknown if the proposal timed out */
    Outcome.Applied requireApplied(Outcome outcome) throws ObjectStoreException {
        return switch (outcome) {
            case Outcome.Applied applied -> applied;
            case Outcome.Refused refused -> throw toException(refused.refusal());
            case Outcome.Unknown unknown -> throw new ObjectStoreException.OutcomeUnknown(
                    "the write to " + container + key.map(name -> "/" + name).orElse("")
                            + " was not confirmed in time (" + unknown.reason()
                            + "); check whether it succeeded before you retry");
        };
    }

    private ObjectStoreException toException(Refusal refusal) {
        return switch (refusal) {
            case Refusal.NamespaceConflict(String reason) ->
                new ObjectStoreException.Unavailable(reason, Duration.ofSeconds(1));
            case Refusal.NoSuchContainer _ -> new ObjectStoreException.NoSuchContainer(container);
            case Refusal.NameTaken _ -> new ObjectStoreException.ContainerExists(container, false);
            case Refusal.Following _ -> new ObjectStoreException.Unavailable(
                    "bucket " + container + " accepts no writes just now: a site failover is in progress",
                    RETRY_AFTER);
            case Refusal.KeepsCopy _ -> ObjectStoreException.ReadOnly.retainedReplica(container);
            case Refusal.ContainerNotEmpty _ -> new ObjectStoreException.ContainerNotEmpty(container);
            case Refusal.ConditionFailed _ -> new ObjectStoreException.PreconditionFailed(condition.toString());
            case Refusal.NoSuchKey _ -> new ObjectStoreException.NoSuchKey(container, key.orElseThrow());
            case Refusal.NoSuchVersion _ ->
                new ObjectStoreException.NoSuchVersion(new ObjectRef(container, key.orElseThrow(), version));
            case Refusal.VersionStays _ ->
                throw new IllegalStateException("the caller must write a new version instead of replacing attributes: "
                        + this);
            case Refusal.Locked locked ->
                new ObjectStoreException.Locked(new ObjectRef(container, key.orElseThrow(), version), locked.reason());
            case Refusal.TokenReused _ -> new ObjectStoreException.TokenReused();
            case Refusal.NotLocking _ -> new ObjectStoreException.NotLocking();
            case Refusal.RetentionOver _ -> new ObjectStoreException.RetentionOver();
            case Refusal.WrongVersioning wrong -> new ObjectStoreException.WrongVersioning(wrong.reason());
            case Refusal.NoSuchUpload _ -> new ObjectStoreException.NoSuchUpload(upload.orElseThrow());
            case Refusal.WriteAbandoned _ -> new ObjectStoreException.Unavailable(
                    "the write of " + this.key.map(ObjectKey::value).orElse("")
                            + " took too long and was aborted; write it again",
                    RETRY_AFTER);
            case Refusal.PartsChanged changed -> new ObjectStoreException.Unavailable(
                    "parts changed while the upload was completed (" + changed.reason() + "); complete it again",
                    RETRY_AFTER);
            case Refusal.TooLarge large -> new ObjectStoreException.TooLarge(
                    "the record of " + large.bytes() + " bytes that " + container + " would keep", large.limit());
            case Refusal.TooManyContainers many -> new ObjectStoreException.TooManyContainers(many.most());
            case Refusal.QuotaExceeded exceeded -> new ObjectStoreException.QuotaExceeded(exceeded.reason());
            case Refusal.LevelTooLow low ->
                new ObjectStoreException.UpgradeUnfinished("this write to " + container, low.level());
            case Refusal.NoRoom full -> new ObjectStoreException.InsufficientStorage(full.reason());
            case Refusal.Moved _ -> new ObjectStoreException.Unavailable("the bucket is moving to another group",
                    RETRY_AFTER);
            case Refusal.Busy busy -> new ObjectStoreException.Unavailable(busy.reason(), RETRY_AFTER);
            case Refusal.Damaged damaged -> new ObjectStoreException.Damaged(
                    "the file of bucket " + container + " is damaged: " + damaged.reason());
            // spotless:off
            case Refusal.WriteCommitted _, Refusal.WriteMismatch _, Refusal.AccessKeyTaken _, Refusal.NoSuchAccessKey _,
                    Refusal.NoSuchAccount _, Refusal.AccountNotEmpty _, Refusal.TargetTaken _,
                    Refusal.OwnerSuperseded _, Refusal.Defect _ ->
                throw new IllegalStateException("the directory refused a command on " + this + ": " + refusal);
            // spotless:on
        };
    }
}
