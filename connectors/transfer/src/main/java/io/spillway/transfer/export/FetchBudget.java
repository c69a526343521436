package io.spillway.transfer.export;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Semaphore;

import io.spillway.cluster.api.object.ObjectContent;
import io.spillway.cluster.api.object.ObjectStat;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.schedule.Hardware;
import io.spillway.line.meter.Wait;
import io.spillway.line.meter.Work;
import io.spillway.line.pace.Throttle;
import io.spillway.transfer.ItemBatch;
import io.spillway.transfer.bucket.Bucket;

/** Fetches the batches of one job, and bounds the bytes that they hold together. Thread-safe. */
public final class FetchBudget {
    /** Ten batches, in a heap of 320 MiB, fill 1 Gbit/s at 60 ms. */
    private final Semaphore memory = new Semaphore(
            Math.clamp(Hardware.detect().heap() / 8, 2 * ItemBatch.MAX_BYTES, 64 * ItemBatch.MAX_BYTES), true);

    public interface Writer {
        void write(int index, ObjectContent content) throws IOException, ObjectStoreException;
    }

    /** Passes on each object that could be fetched with the others. The caller retries the rest individually. */
    public void fetch(Bucket bucket, List<ObjectStat> objects, Throttle throttle, Writer writer)
            throws ObjectStoreException {
        int bytes = Math.toIntExact(objects.stream().mapToLong(ObjectStat::size).sum());
        try (var _ = Work.waitFor(Wait.QUEUE)) {
            memory.acquireUninterruptibly(bytes);
        }
        try {
            throttle.throwIfStopped();
            List<Optional<ObjectContent>> contents = objects.isEmpty() ? List.of() : bucket.fetch(objects);
            for (int i = 0; i < contents.size(); i++) {
                try (ObjectContent content = contents.get(i).orElse(null)) {
                    if (content != null) {
                        writer.write(i, content);
                    }
                } catch (IOException | ObjectStoreException _) {
                    // The individual attempt reports the cause.
                }
            }
        } finally {
            memory.release(bytes);
        }
    }
}
