package io.spillway.share;

import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.spillway.cluster.api.job.JobState;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.Shell;
import io.spillway.share.free.FreeJob;
import io.spillway.share.free.FreeJobs;
import io.spillway.share.free.FreeProgress;
import io.spillway.share.free.FreedSpace;
import io.spillway.transfer.TransferException.Refused;
import io.spillway.transfer.TransferRequest.Route;
import io.spillway.transfer.job.OffloadedShare;
import io.spillway.transfer.job.TransferJob;
import io.spillway.transfer.job.TransferJobs;

/**
 * The folders that a bucket's files came from. A put-back into any other would disclose them to that folder's users.
 *
 * @param freed the folders from which files were freed, and whose prefixes are no longer known
 */
public record RecordedShares(ContainerName bucket, List<Origin> origins, List<String> freed) {
    private static final int MAX_NAMED = 5;

    /** @param prefix empty, or ending in a slash */
    public record Origin(String folder, String prefix) {
        /** A folder in a share may be named on its own, with the matching prefix. */
        boolean covers(String otherFolder, String otherPrefix) {
            return otherPrefix.startsWith(prefix)
                    && (otherFolder + "/").equals(folder + "/" + otherPrefix.substring(prefix.length()));
        }
    }

    public static RecordedShares of(ContainerName bucket, TransferJobs transfers, FreeJobs freeJobs) {
        Stream<Origin> copied = Stream
                .concat(transfers.shares().list().stream().map(OffloadedShare::last),
                        transfers.list().stream().filter(job -> job.state() == JobState.DONE))
                .map(TransferJob::request)
                .filter(request -> request.bucket().equals(bucket) && request.route() instanceof Route.FromFolder)
                .map(request -> new Origin(request.source(), request.prefix()));
        List<Origin> origins = Stream.concat(copied, freeJobs.list().stream()
                .filter(job -> job.progress().phase() != FreeProgress.Phase.PLAN && !job.request().listOnly())
                .map(FreeJob::request).filter(request -> request.bucket().equals(bucket))
                .map(request -> new Origin(request.folder().path(), request.prefix()))).distinct().toList();
        return new RecordedShares(bucket, origins,
                freeJobs.freed().list().stream().filter(row -> row.bucket().equals(bucket)).map(FreedSpace.Row::folder)
                        .filter(folder -> origins.stream()
                                .noneMatch(origin -> (folder + "/").startsWith(origin.folder + "/")))
                        .toList());
    }

    public void requireShare(String folder, String givenPrefix) throws Refused {
        String prefix = givenPrefix.isEmpty() || givenPrefix.endsWith("/") ? givenPrefix : givenPrefix + "/";
        if (freed.contains(folder) || origins.stream().anyMatch(origin -> origin.covers(folder, prefix))) {
            return;
        }
        String known = origins.stream().limit(MAX_NAMED)
                .map(origin -> Shell.command(bucket.localName() + "/" + origin.prefix, origin.folder))
                .collect(Collectors.joining("; "));
        throw new Refused(Shell.quote(bucket.localName() + "/" + prefix) + " is not known to come from "
                + Shell.quote(folder) + (known.isEmpty() ? "" : ". The recorded shares are: " + known)
                + ". If the share has moved, or this folder's users are to get all these files, add --elsewhere");
    }
}
