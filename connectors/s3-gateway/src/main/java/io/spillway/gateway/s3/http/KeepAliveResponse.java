package io.spillway.gateway.s3.http;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;

import io.netty.handler.codec.http.HttpResponse;
import io.spillway.cluster.api.object.PendingVersion;

/**
 * Keeps a client from timing out during a long operation. Like S3, it sends status 200 and then white space; a later
 * error goes in the response body.
 */
final class KeepAliveResponse {
    /** The AWS SDK for C++, and with it pyarrow, gives up after three seconds without a byte. */
    private static final Duration INTERVAL = Duration.ofSeconds(2);
    private static final byte[] DECLARATION = "<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n"
            .getBytes(StandardCharsets.US_ASCII);
    private static final byte[] SPACE = {' '};
    private static final String VERSION_ID = "x-amz-version-id";

    private final Exchange exchange;
    private final ResponseWriter writer;
    private final ResponseHeads heads;
    private final String id;
    private final PendingVersion version;
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition ended = lock.newCondition();
    private boolean stopped;
    private boolean begun;
    private boolean keepAlive;
    private Optional<String> sentVersion = Optional.empty();

    private KeepAliveResponse(Exchange exchange, ResponseWriter writer, ResponseHeads heads, String id,
            PendingVersion version) {
        this.version = version;
        this.exchange = exchange;
        this.writer = writer;
        this.heads = heads;
        this.id = id;
    }

    /** Starts the keep-alive thread, while the operation continues on the caller's thread. */
    static KeepAliveResponse start(Exchange exchange, ResponseWriter writer, ResponseHeads heads, String id,
            PendingVersion version) {
        KeepAliveResponse answer = new KeepAliveResponse(exchange, writer, heads, id, version);
        Thread.ofVirtual().name("early-answer").start(answer::run);
        return answer;
    }

    private void run() {
        lock.lock();
        try {
            while (!stopped) {
                if (!ended.await(INTERVAL.toMillis(), TimeUnit.MILLISECONDS) && !stopped && exchange.body().isEnded()) {
                    write();
                }
            }
        } catch (IOException _) {
            // The client disconnected. The operation continues, and its final write fails the same way.
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        } finally {
            lock.unlock();
        }
    }

    private void write() throws IOException {
        if (begun) {
            writer.write(Optional.empty(), SPACE, false);
            return;
        }
        begun = true;
        keepAlive = exchange.keepsAlive();
        HttpResponse head = heads.ofUnknownLength(id, keepAlive);
        sentVersion = version.id().map(Object::toString);
        sentVersion.ifPresent(sent -> head.headers().set(VERSION_ID, sent));
        writer.write(Optional.of(head), DECLARATION, false);
    }

    /** Stops sending white space, and returns whether the response has started. */
    boolean stop() {
        lock.lock();
        try {
            stopped = true;
            ended.signal();
            return begun;
        } finally {
            lock.unlock();
        }
    }

    /** Stops sending white space, and returns whether the version ID already sent differs from the one created. */
    boolean stopAndCheckVersionMismatch(Map<String, String> headers) {
        return stop() && sentVersion.filter(sent -> !sent.equals(headers.get(VERSION_ID))).isPresent();
    }

    /** Writes the rest of the document, and returns whether the connection can be reused. */
    boolean finish(byte[] document) throws IOException {
        int start = 0;
        while (document[start] != '>') {
            start++;
        }
        writer.write(Optional.empty(), Arrays.copyOfRange(document, start + 1, document.length), true);
        return keepAlive;
    }
}
