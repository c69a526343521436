package io.spillway.tier.fault;

/** The engine's steps that change durable state, locally or in a target, or that verify it. */
public enum Step {
    /** An intent, or a new storage policy for versions, is recorded. */
    PLAN,
    /** An attempt is written, before its first remote byte. */
    ATTEMPT,
    /** The pack is sent. */
    PUT,
    /** The id of a resumable upload is written, before its first part. */
    UPLOAD_ID,
    /** The upload's result is recorded. */
    UPLOADED,
    /** The upload is verified against the target's checksum. */
    PROOF,
    /** The verification result is recorded. */
    VERIFIED,
    /** The metadata is switched to point to both the local and the remote bytes. */
    COMMIT,
    /** An intent is given up. */
    ABANDON,
    /** A snapshot of the container's file is taken. */
    BACKUP_COPY,
    /** The container's snapshot is uploaded. */
    BACKUP_PUT,
    /** The backup is recorded. */
    BACKUP_RECORD,
    /** Former backups are removed. */
    BACKUP_PRUNE,
    /** A snapshot of the namespace's file is taken. */
    NAMESPACE_COPY,
    /** The namespace's snapshot is uploaded. */
    NAMESPACE_PUT,
    /** Older backups of the namespace are deleted. */
    NAMESPACE_PRUNE,
    /** The committed object is verified again before its release. */
    SECOND_PROOF,
    /** The pointers are switched to the target alone. */
    RELEASE,
    /** The pointers are switched back to the local bytes, after a failed second verification or for a recall. */
    REVOKE,
    /** The local write of a recall is begun. */
    RECALL_WRITE,
    /** The ID of the local write is recorded in the recall's intent. */
    FETCH,
    /** A metachunk is stored on local volumes. */
    STORE,
    /** The new chunks are written into the intent. */
    FETCHED,
    /** The pointers are switched to local volumes. */
    RECALL,
    /** Bytes are removed from a target. */
    REMOVE,
    /** A garbage note is rescheduled with the result of the attempt. */
    DEFER,
    /** A garbage note is settled. */
    SETTLE
}
