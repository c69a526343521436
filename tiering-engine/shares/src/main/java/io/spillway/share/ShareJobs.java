package io.spillway.share;

import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;

import io.spillway.cluster.api.job.JobState;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.object.ObjectStat;
import io.spillway.share.free.FreeJobs;
import io.spillway.share.free.MountTakeover;
import io.spillway.share.free.ShareLedger;
import io.spillway.share.offload.FolderOffload;
import io.spillway.share.offload.Selection;
import io.spillway.share.putback.PutBack;
import io.spillway.share.server.Share;
import io.spillway.share.server.ShareAccess;
import io.spillway.transfer.TransferRequest;
import io.spillway.transfer.TransferRequest.Route;
import io.spillway.transfer.bucket.OffloadTargets;
import io.spillway.transfer.export.TreeWriter;
import io.spillway.transfer.folder.FolderImport;
import io.spillway.transfer.folder.KeptWalk;
import io.spillway.transfer.job.ShareTransfers;
import io.spillway.transfer.job.TransferJob;

/** Opens the share of an offload or a put-back, and assembles that transfer. */
public record ShareJobs(FreeJobs freeJobs, OffloadTargets targets, InstantSource clock) implements ShareTransfers {
    @Override
    public boolean holdsFreedFiles(ContainerName bucket) {
        return freeJobs.dependsOn(bucket);
    }

    @Override
    public boolean takesOver(TransferRequest request, TransferRequest earlier) {
        return request.bucket().equals(earlier.bucket()) && request.prefix().equals(earlier.prefix())
                && MountTakeover.isMountOf(earlier.source(), request.source());
    }

    @Override
    public Opener newOpener(KeptWalk walk) {
        var selection = new Selection();
        return (job, bucket, writer, forecast, throttle) -> {
            TransferRequest request = job.request();
            ShareAccess access = freeJobs.access();
            if (request.route() instanceof Route.ToFolder to) {
                Share share = access.open(request.bucket().namespace(), to.folder(), access.putBackDestinations());
                ShareLedger ledger = freeJobs.openLedger(request.bucket(), request.prefix(), share.address());
                TreeWriter writing = share.newWriter(bucket, folder -> {
                    Optional<ObjectStat> imported = ledger.findFolder(folder, Instant.MAX);
                    return imported.isPresent() || !request.has(TransferRequest.Option.ALL_FILES)
                            ? imported
                            : bucket.find(folder);
                }, request.source(), throttle, clock);
                return new PutBack(job.id(), request, share, writing, bucket, ledger, throttle);
            }
            if (job.state() == JobState.RUNNING) {
                MountTakeover.takeOver(freeJobs.openLedger(request.bucket(), request.prefix(), request.source()),
                        throttle);
            }
            Share share = access.open(request.bucket().namespace(), ((Route.FromFolder) request.route()).folder(),
                    access.readable());
            return new FolderOffload(request, job.begun(), job.progress().of(TransferJob.Phase.PLAN), share,
                    new FolderImport(request, share.tree(), bucket, writer, forecast, throttle, targets, walk), bucket,
                    forecast.policies(), targets, selection, throttle);
        };
    }
}
