package io.spillway.cluster.directory.engine.replica;

import java.util.Optional;
import java.util.function.Function;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.format.FormatTooNewException;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.directory.container.ContainerFile;
import io.spillway.cluster.directory.group.WorkIndex;
import io.spillway.cluster.directory.sqlite.DamagedFileException;
import io.spillway.cluster.directory.sqlite.VolumeFailedException;
import io.spillway.cluster.link.RefusedCall;

/**
 * Reads the bucket files of this node's replica of a group, and tells a damaged file from one that has moved or gone.
 */
public record GroupBuckets(DirectoryGroup group) {
    /**
     * Queries a bucket's file like {@link #withFile}, for a caller whose group map may be stale.
     *
     * @throws RefusedCall with GONE if this group does not serve the bucket now
     */
    public <T> T useIfServed(ContainerRef ref, Function<ContainerFile, T> query) throws ObjectStoreException,
            RefusedCall {
        // Opening a file that belongs elsewhere would quarantine it.
        Optional<T> answer = group.files().containers().exists(ref)
                || group.files().index().fileState(ref) == WorkIndex.FileState.MADE
                        ? withFile(ref,
                                file -> file.handoff().isServing()
                                        ? Optional.of(query.apply(file))
                                        : Optional.<T>empty())
                        : Optional.empty();
        return answer.orElseThrow(() -> new RefusedCall(RefusedCall.GONE, "the bucket is moving to another group"));
    }

    /** Runs a query on a container's open file. */
    public <T> T withFile(ContainerRef ref, Function<ContainerFile, T> query) throws ObjectStoreException {
        try {
            return group.files().containers().withOpenFile(ref, query);
        } catch (DamagedFileException e) {
            throw missingFileError(ref, e);
        } catch (VolumeFailedException | FormatTooNewException e) {
            throw new ObjectStoreException.Unavailable(String.valueOf(e.getMessage()), DirectoryGroup.RETRY_AFTER, e);
        }
    }

    /** A file that is listed and cannot be read is damaged; one of no listed container has been removed. */
    private ObjectStoreException missingFileError(ContainerRef ref, DamagedFileException e) {
        if (group.namespace().byRef(ref).isEmpty()
                || group.files().index().fileState(ref) == WorkIndex.FileState.DROPPED) {
            return new ObjectStoreException.Unavailable("bucket " + ref + " is no longer there",
                    DirectoryGroup.RETRY_AFTER, e);
        }
        group.repairs().onDamagedRead(ref);
        String name = group.namespace().byRef(ref)
                .map(entry -> entry.name().value()).orElse("");
        return new ObjectStoreException.Damaged(
                "bucket " + name + ": " + group.files().containers().clientMessage(ref, e),
                e);
    }
}
