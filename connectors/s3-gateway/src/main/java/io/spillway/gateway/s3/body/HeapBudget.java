package io.spillway.gateway.s3.body;

import java.io.IOException;
import java.time.Duration;

import io.spillway.cluster.api.name.AccountName;
import io.spillway.gateway.s3.error.S3ErrorCode;
import io.spillway.gateway.s3.error.S3Exception;
import io.spillway.gateway.s3.error.StoreErrors;
import io.spillway.gateway.s3.fair.FairShares;

/**
 * Limits the total heap used by buffered request bodies and XML responses. No account can take all of it. Object data
 * bypasses the heap and is not counted.
 */
public final class HeapBudget {
    private static final int UNIT_BYTES = 1 << 10;

    private final FairShares units;
    private final Duration timeout;

    /** @param timeout how long a request waits for memory before it fails with SlowDown */
    public HeapBudget(long bytes, Duration timeout) {
        // An extra quarter is reserved for accounts that use very little, such as one ordinary listing or delete.
        int all = Math.clamp(bytes * 4 / 5 / UNIT_BYTES, 1, Integer.MAX_VALUE / 4);
        this.units = new FairShares(all, Math.ceilDiv(all, 64));
        this.timeout = timeout;
    }

    /** The memory reserved by one request. It is not thread-safe. */
    public final class Share implements AutoCloseable {
        private final AccountName account;
        private int heldUnits;

        public Share(AccountName account) {
            this.account = account;
        }

        /**
         * Grows the reservation to at least this many bytes, capped at an account's maximum.
         *
         * @throws S3Exception if the memory does not become free in time
         */
        public void reserve(long bytes) throws S3Exception, IOException {
            int wanted = bytesToUnits(bytes);
            if (wanted > heldUnits) {
                acquireUnits(wanted - heldUnits);
                heldUnits = wanted;
            }
        }

        /** Shrinks the reservation to at most this many bytes. */
        public void shrinkTo(long bytes) {
            int wanted = bytesToUnits(bytes);
            if (wanted < heldUnits) {
                units.release(account, heldUnits - wanted);
                heldUnits = wanted;
            }
        }

        private int bytesToUnits(long bytes) {
            return (int) Math.min(units.maxPerAccount(), Math.ceilDiv(bytes, UNIT_BYTES));
        }

        private void acquireUnits(int more) throws S3Exception, IOException {
            try {
                if (!units.tryAcquire(account, more, timeout)) {
                    throw StoreErrors.retryLater(S3ErrorCode.SLOW_DOWN, "Please reduce your request rate.", timeout);
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new IOException("interrupted while waiting for memory: the gateway is shutting down", e);
            }
        }

        @Override
        public void close() {
            shrinkTo(0);
        }
    }
}
