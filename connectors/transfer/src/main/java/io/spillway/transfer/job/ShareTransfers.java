package io.spillway.transfer.job;

import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.line.pace.Throttle;
import io.spillway.transfer.Transfer;
import io.spillway.transfer.TransferException;
import io.spillway.transfer.TransferRequest;
import io.spillway.transfer.bucket.Bucket;
import io.spillway.transfer.bucket.BucketWriter;
import io.spillway.transfer.bucket.Forecast;
import io.spillway.transfer.folder.KeptWalk;

/** Supplies the transfers of file shares, which are offloads and put-backs, to the jobs that run them. */
public interface ShareTransfers {
    /** Returns whether files were or are being removed from a share because this bucket holds them. */
    boolean holdsFreedFiles(ContainerName bucket);

    /** Returns whether a request names the share of an earlier one by another address, and takes its place. */
    boolean takesOver(TransferRequest request, TransferRequest earlier);

    /** Returns an opener for all attempts of one run of a job. */
    Opener newOpener(KeptWalk walk);

    interface Opener {
        Transfer open(TransferJob job, Bucket bucket, BucketWriter writer, Forecast forecast, Throttle throttle)
                throws TransferException, ObjectStoreException;
    }
}
