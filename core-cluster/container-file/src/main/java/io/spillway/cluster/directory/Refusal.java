package io.spillway.cluster.directory;

import io.spillway.cluster.api.name.AccountName;

/** Why a command was not applied. */
public sealed interface Refusal {
    /** Returns a message for users. Callers turn most refusals into more specific errors. */
    default String reason() {
        return switch (this) {
            case AccessKeyTaken _ -> "another access key has this id";
            case Following _ -> "another site is the primary";
            case KeepsCopy _ -> "another site relies on this copy";
            case NoSuchAccessKey _ -> "it no longer exists";
            case NoSuchAccount _ -> "there is no account of this name";
            case AccountNotEmpty(long containers) when containers == 0 ->
                "its usage is still being updated; try again in a few seconds";
            case AccountNotEmpty(long containers) -> containers == 1
                    ? "it has 1 bucket; empty and delete it first"
                    : "it has " + containers + " buckets; empty and delete them first";
            case TargetTaken(String kind, String fingerprint) -> "the name belongs to a target of kind " + kind
                    + " with the fingerprint " + fingerprint + "; another location needs another name";
            case OwnerSuperseded(long epoch) -> "it was claimed with the higher epoch " + epoch;
            case TooLarge(int bytes, int limit) -> "it needs " + bytes + " bytes in the metadata log; at most " + limit
                    + " are allowed";
            case Busy(String reason) -> reason + "; try again";
            case NoRoom(String reason) -> reason;
            case NamespaceConflict(String reason) -> reason;
            case LevelTooLow(int level) ->
                "it needs format level " + level + "; upgrade all nodes, then run: spillway cluster upgrade finish";
            case Locked(String reason) -> reason;
            case WrongVersioning(String reason) -> reason;
            case Damaged(String reason) -> reason;
            case Defect(String reason) -> "an internal error, see the appliance's log: " + reason;
            case Refusal other -> other.toString();
        };
    }

    /** No container has this reference, or it is draining and takes no more writes. */
    record NoSuchContainer() implements Refusal {}

    /** The bucket is moving, or has moved, to another group. */
    record Moved() implements Refusal {}

    record NameTaken(AccountName owner) implements Refusal {}

    /** Another site writes to the container. */
    record Following() implements Refusal {}

    /** The container is a copy that another site relies on, see {@link StreamCommand.KeepCopy}. */
    record KeepsCopy() implements Refusal {}

    record ContainerNotEmpty() implements Refusal {}

    /** The write condition did not hold of the current object. */
    record ConditionFailed() implements Refusal {}

    record NoSuchKey() implements Refusal {}

    record NoSuchVersion() implements Refusal {}

    /** The version is not current, or the container keeps it as it is; a new one has to be written. */
    record VersionStays() implements Refusal {}

    /** The version is locked, and stays as it is. */
    record Locked(String reason) implements Refusal {}

    /** The container does not lock objects. */
    record NotLocking() implements Refusal {}

    /** A version was to be retained until a date that is past. */
    record RetentionOver() implements Refusal {}

    /** The versioning state conflicts with Object Lock, which needs versioning enabled. */
    record WrongVersioning(String reason) implements Refusal {}

    record NoSuchUpload() implements Refusal {}

    /** The client token belongs to a different request. */
    record TokenReused() implements Refusal {}

    /** The write was abandoned before; its chunk files may be gone. */
    record WriteAbandoned() implements Refusal {}

    /** The write is committed and cannot be abandoned; its chunk files stay. */
    record WriteCommitted() implements Refusal {}

    /** The stored state of the write differs from what the command expects. */
    record WriteMismatch(String reason) implements Refusal {}

    /** A part named at completion is not there, or the parts are no longer those that the proposer looked at. */
    record PartsChanged(String reason) implements Refusal {}

    record AccessKeyTaken() implements Refusal {}

    record NoSuchAccessKey() implements Refusal {}

    record NoSuchAccount() implements Refusal {}

    /** A namespace is missing, in use, or in the way of another. */
    record NamespaceConflict(String reason) implements Refusal {}

    /**
     * The account still has containers. The count is 0 if only the usage of deleted containers remains to be updated.
     */
    record AccountNotEmpty(long containers) implements Refusal {}

    record TooManyContainers(long most) implements Refusal {}

    /** The container would hold more than it may. */
    record QuotaExceeded(String reason) implements Refusal {}

    /** The name stands for another target, which is not the proposed one with other settings. */
    record TargetTaken(String kind, String fingerprint) implements Refusal {}

    /** The target is claimed with a higher epoch than the proposed one. */
    record OwnerSuperseded(long ownerEpoch) implements Refusal {}

    /** The command does not fit a log entry. A long write stages its metachunks in pieces. */
    record TooLarge(int bytes, int limit) implements Refusal {}

    /** The metadata disk is nearly full. Deletes are accepted for longer than commands that need space. */
    record NoRoom(String reason) implements Refusal {}

    /** The command needs this format level, and the directory's is lower. No proposal was made. */
    record LevelTooLow(int level) implements Refusal {}

    /** The log accepted no proposal before the timeout, so nothing was proposed. */
    record Busy(String reason) implements Refusal {}

    /** The container's file is missing or damaged; only this container is affected. */
    record Damaged(String reason) implements Refusal {}

    /** An internal error prevented the command from being applied. Nothing changed. */
    record Defect(String reason) implements Refusal {}
}
