package io.spillway.replication.transport;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.spillway.replication.protocol.Link;
import io.spillway.replication.protocol.Message;
import io.spillway.replication.protocol.Message.Response;
import io.spillway.replication.protocol.Message.SiteRequest;
import io.spillway.replication.protocol.MessageFormat;
import io.spillway.replication.protocol.MessageFormat.Numbered;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Fetches object data from the {@link BulkPolls} of a primary that cannot dial this site. Pollers run only while data
 * flows.
 */
public final class BulkPollers {
    private static final Logger LOG = LoggerFactory.getLogger(BulkPollers.class);
    private static final Duration POLL_TIMEOUT = LongPollLink.MAX_POLL_HOLD.plusSeconds(10);
    /** A poller tries again after one failure, because its next poll tells the primary what was lost. */
    private static final int MAX_CONSECUTIVE_FAILURES = 2;

    private final PeerSiteClient primary;
    private final String path;
    private final Link receiver;
    private final Executor threads;
    private final Set<Integer> running = ConcurrentHashMap.newKeySet();
    private final Set<Integer> usedSinceStart = ConcurrentHashMap.newKeySet();

    public BulkPollers(PeerSiteClient primary, String path, Link receiver, Executor threads) {
        this.primary = primary;
        this.path = path;
        this.receiver = receiver;
        this.threads = threads;
    }

    /** Starts the missing pollers. Their number follows their use, since a small primary has few connections. */
    public void start() {
        int wanted = Math.clamp(2L * usedSinceStart.size(), Message.Pieces.BASE_STREAMS, Message.Pieces.STREAMS);
        usedSinceStart.clear();
        IntStream.range(0, wanted).filter(running::add)
                .forEach(poller -> threads.execute(() -> run(poller)));
    }

    private void run(int poller) {
        Optional<Numbered<Response>> reply = Optional.empty();
        for (int failures = 0; failures < MAX_CONSECUTIVE_FAILURES && !Thread.currentThread().isInterrupted();) {
            try {
                reply = poll(poller, reply);
                if (reply.isEmpty()) {
                    break;
                }
                failures = 0;
                usedSinceStart.add(poller);
            } catch (IOException | RuntimeException e) {
                LOG.debug("a poll for object data failed", e);
                failures++;
            }
        }
        running.remove(poller);
    }

    private Optional<Numbered<Response>> poll(int poller, Optional<Numbered<Response>> last) throws IOException {
        ByteBuffer[] call = Stream.concat(Stream.of(ByteBuffer.wrap(new byte[]{(byte) poller})),
                Stream.of(MessageFormat.encode(last))).toArray(ByteBuffer[]::new);
        Optional<Numbered<SiteRequest>> request = MessageFormat.decodeNumbered(primary.call(path, POLL_TIMEOUT, call),
                SiteRequest.class);
        return request.isEmpty()
                ? Optional.empty()
                : Optional.of(new Numbered<>(request.get().number(), receiver.send(request.get().message())));
    }
}
