package io.spillway.cloud.api;

import java.util.List;

import io.spillway.cloud.api.CloudRef.ExactRef;
import io.spillway.cloud.api.UploadJournal.UploadId;

/** Deletes exact object generations and unfinished uploads from a target. */
public interface CloudRemover {
    /** The maximum batch size of {@link #delete}, which is S3's limit for one request. */
    int MAX_DELETES = 1000;

    /**
     * Removes exactly these generations, each on its own; the answer has one result for each, in their order.
     * Removing what is absent succeeds. A {@link Generation.Tagged} item whose key now holds another object is left
     * alone and answers {@link CloudException.PreconditionFailed} (a target that cannot compare and remove at once
     * compares first, so keys that are removed like this are not to be overwritten at the same time). On a target with
     * versions only {@link Generation.Version} is taken, the rest is {@link CloudException.Refused}: no marker is ever
     * made.
     *
     * @param refs at most {@link #MAX_DELETES}
     * @throws CloudException if nothing can be said of any item: the target as a whole did not answer
     */
    List<Removal> delete(List<ExactRef> refs) throws CloudException;

    /** Removes an unfinished upload and its parts; one that is absent, finished or cancelled succeeds. */
    void cancel(UploadId upload) throws CloudException;

    /** What became of one item of {@link CloudRemover#delete}. */
    sealed interface Removal {
        ExactRef ref();

        /** The object was deleted or was already absent. */
        record Gone(ExactRef ref) implements Removal {}

        /** The delete failed, so the object may still exist. */
        record Failed(ExactRef ref, CloudException reason) implements Removal {}
    }
}
