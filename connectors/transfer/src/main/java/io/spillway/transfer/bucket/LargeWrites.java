package io.spillway.transfer.bucket;

import java.util.concurrent.Semaphore;

/**
 * Limits the large objects that a job reads at once. An offload gives up its place when the upload of a file begins, so
 * that the next files get their checksums while the line is busy.
 */
final class LargeWrites {
    private final Semaphore reads;
    /** With twice as many uploads as reads, the line stays busy while some uploads are completed and verified. */
    private final Semaphore uploads;

    LargeWrites(int maxReads) {
        reads = new Semaphore(maxReads, true);
        uploads = new Semaphore(2 * maxReads, true);
    }

    /** Waits until another object may be read. */
    Permit acquire() {
        BucketWriter.acquirePermit(reads);
        return new Permit();
    }

    /** The place of one object. Not thread-safe. */
    final class Permit {
        private Semaphore held = reads;

        /** Waits for a place among the uploads, and then lets another object be read. It is called at most once. */
        void beginUpload() {
            BucketWriter.acquirePermit(uploads);
            held.release();
            held = uploads;
        }

        void release() {
            held.release();
        }
    }
}
