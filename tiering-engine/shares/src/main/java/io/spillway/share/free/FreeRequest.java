package io.spillway.share.free;

import java.time.Duration;
import java.util.List;

import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.transfer.TransferRequest.Folder;

/**
 * Which files to remove from a share.
 *
 * @param prefix of the keys; empty, or ending in a slash
 * @param grace how long the files stay in the quarantine
 * @param idle a file stays if it was read within this time, and since its copy was made
 * @param listOnly whether the safe files are only listed, which needs no permission to write
 */
public record FreeRequest(Folder folder, AccountName account, ContainerName bucket, String prefix,
        List<String> excludes, Duration grace,
        Duration idle, boolean listOnly) {
    public FreeRequest {
        prefix = prefix.isEmpty() || prefix.endsWith("/") ? prefix : prefix + "/";
        excludes = List.copyOf(excludes);
    }

    /** Returns the bucket and the prefix in the notation of the command line. */
    public String bucketAndPrefix() {
        return bucket.localName() + (prefix.isEmpty() ? "" : "/" + prefix);
    }
}
