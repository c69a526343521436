package io.spillway.bench;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;

import io.spillway.bench.S3Connection.Answer;

/** Overwrites and reads a few keys during one step of the soak. Any error or wrong byte fails {@link #close}. */
final class SoakClient implements AutoCloseable {
    static final int KEYS = 8;
    /** Just too large to be stored inline. */
    static final Body BODY = new Body(10 << 10);
    private static final Duration PAUSE = Duration.ofMillis(20);

    private final FutureTask<Boolean> task;
    private volatile boolean stopping;

    /**
     * @param first the number of the first body
     * @param writes at least {@link #KEYS}. A fixed number, so that the garbage does not depend on the machine's speed.
     */
    SoakClient(SoakNode node, long first, long writes) {
        task = new FutureTask<>(() -> {
            long[] written = new long[KEYS];
            try (S3Connection s3 = node.connect()) {
                for (long turn = 0; turn < writes || !stopping; turn++) {
                    int key = (int) (turn % KEYS);
                    String path = "/" + SoakNode.BUCKET + "/live/" + key;
                    synchronized (node.clock()) {
                        if (turn < writes) {
                            written[key] = first + turn;
                            Answer put = s3.put(path, BODY.size(), offset -> BODY.piece(written[key], offset));
                            SoakNode.require(put.status() == 200, "PUT " + path + ": " + put);
                        }
                        verify(s3, path, written[key]);
                    }
                    Thread.sleep(stopping ? Duration.ZERO : PAUSE);
                }
            }
            return true;
        });
        Thread.ofVirtual().start(task);
    }

    static void verify(S3Connection s3, String path, long body) throws IOException {
        Answer get = s3.get(path, "",
                (offset, piece) -> SoakNode.require(BODY.matches(body, offset, piece), path + " has wrong bytes"));
        SoakNode.require(get.status() == 200 && get.length() == BODY.size(), "GET " + path + ": " + get);
    }

    @Override
    public void close() throws IOException {
        stopping = true;
        try {
            task.get();
        } catch (ExecutionException e) {
            throw new IOException("the client failed: " + e.getCause(), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted while the client was stopping", e);
        }
    }
}
