package io.spillway.system.cluster;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;

import io.spillway.system.appliance.Bucket;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.services.s3.model.S3Exception;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Clients that show whether an operation is carried out once. Each puts keys that nobody has used, on the condition that they are not there,
 * and never tries again. So only an operation that the nodes carry out twice can be refused.
 */
final class NewKeys implements AutoCloseable {
    private static final int CLIENTS = 2;
    private static final int REFUSED = 412;
    /** Without a pause, a kill nearly always meets an operation on its way; but that takes the processors from other tests. */
    private static final Duration PAUSE = Duration.ofMillis(Boolean.getBoolean("spillway.faults") ? 0 : 100);

    private final Nodes nodes;
    private final String name;
    private final Bucket bucket;
    private final Queue<String> acknowledged = new ConcurrentLinkedQueue<>();
    private final Queue<String> twice = new ConcurrentLinkedQueue<>();
    private final List<Thread> clients;
    private volatile boolean isStopped;

    /** @param name of a bucket that is not there yet */
    NewKeys(Nodes nodes, int node, String name) throws IOException {
        this.nodes = nodes;
        this.name = name;
        // An election can leave the outcome of CreateBucket unknown, so only this request is retried.
        try (Bucket retrying = nodes.bucket(node, name)) {
            retrying.create();
        }
        this.bucket = nodes.withoutRetries(node, name);
        this.clients = IntStream.range(0, CLIENTS).mapToObj(client -> Thread.ofPlatform().start(() -> put(client)))
                .toList();
    }

    private void put(int client) {
        for (int i = 0; !isStopped; i++) {
            String key = client + "-" + i;
            try {
                bucket.putNew(key);
                acknowledged.add(key);
                LockSupport.parkNanos(PAUSE.toNanos());
            } catch (SdkException e) {
                if (e instanceof S3Exception refusal && refusal.statusCode() == REFUSED) {
                    twice.add(key);
                }
                LockSupport.parkNanos(Duration.ofMillis(100).toNanos());
            }
        }
    }

    void stop() {
        isStopped = true;
    }

    /** Ends them: each node has what was acknowledged, and nothing was carried out twice. */
    void audit() throws IOException, InterruptedException {
        stop();
        for (Thread client : clients) {
            client.join();
        }
        assertThat(twice).as("keys that were put once, and refused since they were there").isEmpty();
        assertThat(acknowledged).isNotEmpty();
        for (int node = 0; node < 3; node++) {
            try (Bucket there = nodes.bucket(node, name)) {
                assertThat(Set.copyOf(there.keys()).containsAll(acknowledged)).as("node %d has all new keys", node)
                        .isTrue();
            }
        }
    }

    @Override
    public void close() {
        stop();
        bucket.close();
    }
}
