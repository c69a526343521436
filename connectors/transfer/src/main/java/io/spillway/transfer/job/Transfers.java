package io.spillway.transfer.job;

import java.time.Duration;
import java.time.InstantSource;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

import io.spillway.cluster.api.imports.ObjectImports;
import io.spillway.cluster.api.object.BatchReads;
import io.spillway.cluster.api.object.Containers.Versioning;
import io.spillway.cluster.api.object.ObjectStore;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.schedule.Hardware;
import io.spillway.line.pace.Throttle;
import io.spillway.transfer.Tally;
import io.spillway.transfer.Transfer;
import io.spillway.transfer.TransferException;
import io.spillway.transfer.TransferRequest;
import io.spillway.transfer.TransferRequest.Folder;
import io.spillway.transfer.TransferRequest.Route;
import io.spillway.transfer.bucket.Bucket;
import io.spillway.transfer.bucket.BucketWriter;
import io.spillway.transfer.bucket.Forecast;
import io.spillway.transfer.bucket.FreeSpace;
import io.spillway.transfer.bucket.ImportLocks;
import io.spillway.transfer.bucket.PacksAhead;
import io.spillway.transfer.bucket.ReadBack;
import io.spillway.transfer.bucket.Tiering;
import io.spillway.transfer.export.FolderExport;
import io.spillway.transfer.folder.AllowedFolders;
import io.spillway.transfer.folder.FolderImport;
import io.spillway.transfer.folder.KeptWalk;
import io.spillway.transfer.folder.LocalTree;
import io.spillway.transfer.job.TransferJob.Survey;
import io.spillway.transfer.s3.S3Import;
import io.spillway.transfer.s3.S3Source;

/**
 * Opens the transfer of a job on this node.
 *
 * @param sources the folders that imports may read
 * @param destinations the folders that exports may write to
 * @param threads how many files one job handles at a time, and how many objects it writes at a time
 */
public record Transfers(ObjectStore store, ObjectImports imports, BatchReads reads, Tiering tiering,
        AllowedFolders sources, AllowedFolders destinations, ShareTransfers shares,
        int threads, InstantSource clock) {
    /** A plan's verdict on a file is older than this by the end of its walk anyway. */
    private static final Duration PLAN_EVIDENCE_AGE = Duration.ofMillis(200);

    Transfer open(TransferJob job, Map<String, String> credentials, FreeSpace space, Throttle throttle,
            ShareTransfers.Opener shareOpener, KeptWalk walk)
            throws TransferException, ObjectStoreException {
        TransferRequest request = job.request();
        // The later phases read objects back, and must see at once what their own reads have found.
        Duration maxAge = job.progress().phase() == TransferJob.Phase.PLAN ? PLAN_EVIDENCE_AGE : Duration.ZERO;
        Bucket bucket = new Bucket(store, reads, request, tiering.losses(maxAge),
                new ReadBack(store, reads, request, job.id(),
                        job.progress().of(TransferJob.Phase.PLAN).get(Tally.Count.UNCHANGED).objects(), throttle));
        if (!request.isExport() && bucket.exists() && bucket.versioning() == Versioning.SUSPENDED
                && shares.holdsFreedFiles(request.bucket())) {
            throw new TransferException.Refused(
                    "bucket " + request.bucket().localName() + " has the only copies of freed"
                            + " files, which new files of the same names would replace; turn its versioning on again");
        }
        BucketWriter writer = new BucketWriter(store, imports, request, job.id(), job.begun(), space, throttle,
                threads);
        Forecast forecast = new Forecast(tiering.governingPolicies(request.account(), request.bucket()), clock,
                new ImportLocks(request, bucket.defaultRetention(), clock));
        if (request.offload().isPresent() || request.putBackPath().isPresent()) {
            return shareOpener.open(job, bucket, writer, forecast, throttle);
        }
        return switch (request.route()) {
            case Route.FromFolder(Folder folder) -> new FolderImport(request, LocalTree.of(folder, sources), bucket,
                    writer, forecast, throttle, tiering.directTargets(), walk);
            case Route.ToFolder(Folder folder) ->
                new FolderExport(request, "", folder, destinations, bucket, throttle);
            case Route.FromS3 s3 ->
                new S3Import(request, new S3Source(s3, credentials, throttle), bucket, writer, forecast, throttle);
        };
    }

    /** Returns the maximum number of items that a transfer handles concurrently. */
    int threads(Transfer transfer) {
        return transfer instanceof S3Import ? Math.max(threads, S3Import.WORKERS) : threads;
    }

    /** The lanes of an S3 source limit its workers instead. */
    Optional<PoolSizer> sizer(Transfer transfer, Transfer.Items items) {
        // A pack alternates seconds of work with seconds on the line, which is too slow a rhythm for a tight pool.
        int runnable = Hardware.detect().cores() * (items instanceof PacksAhead ? 3 : 1);
        return transfer instanceof S3Import
                ? Optional.empty()
                : Optional.of(new PoolSizer(runnable, threads));
    }

    Survey survey(Transfer transfer) throws TransferException, ObjectStoreException {
        OptionalLong external = transfer.readExternalFreeBytes();
        if (external.isPresent()) {
            return new Survey(transfer.check(), external.getAsLong(), 0);
        }
        Tiering.Capacity capacity = tiering.capacity();
        long headroom = FreeSpace.headroom(capacity);
        return new Survey(transfer.check(), capacity.free() - headroom, headroom);
    }
}
