package io.spillway.system.cluster;

import java.time.Duration;
import java.util.List;
import java.util.Random;

import io.spillway.system.appliance.Bucket;
import io.spillway.system.appliance.Poll;
import io.spillway.system.ledger.AcknowledgedWrites;
import io.spillway.system.ledger.Writers;

import static org.assertj.core.api.Assertions.assertThat;

/** Clients of one node that write to a bucket of their own, and what was acknowledged to them. */
final class Clients implements AutoCloseable {
    private static final Duration PATIENCE = Duration.ofMinutes(2);
    /** The writes before and after each step. Those during a step come on top. */
    private static final long SOME = Boolean.getBoolean("spillway.faults") ? 60 : 30;

    private final Nodes nodes;
    private final String name;
    private final AcknowledgedWrites ledger = new AcknowledgedWrites();
    private final Bucket bucket;
    private final Writers writers;

    private Clients(Nodes nodes, int node, String name) throws Exception {
        this.nodes = nodes;
        this.name = name;
        this.bucket = nodes.bucket(node, name);
        bucket.create();
        this.writers = Writers.start(Writers.Pace.CALM, ledger, bucket, new Random().nextLong());
    }

    static Clients start(Nodes nodes, int node, String name) throws Exception {
        return new Clients(nodes, node, name);
    }

    /** They go on, and none has met an error. */
    void awaitMore() throws Exception {
        long enough = ledger.acknowledged() + SOME;
        Poll.awaitThat(SOME + " acknowledged writes to " + name, PATIENCE,
                () -> ledger.acknowledged() >= enough || !writers.ended().isEmpty());
        assertThat(writers.ended()).as("errors of clients that write to %s", name).isEmpty();
    }

    /** Ends them; answers how each has ended. */
    List<Exception> stop() throws Exception {
        return writers.stop();
    }

    void stopWithoutErrors() throws Exception {
        assertThat(stop()).as("errors of clients that write to %s", name)
                .allMatch(Writers.StoppedWithoutError.class::isInstance);
    }

    /** What a node answers is what was acknowledged. They have been stopped. */
    void audit(int node) throws Exception {
        try (Bucket there = nodes.bucket(node, name)) {
            assertThat(ledger.audit(there::read, there::keys)).as("%s at node %d after %d writes; it said:%n%s", name,
                    node, ledger.acknowledged(), nodes.running(node).logForFailure()).isEmpty();
        }
    }

    long acknowledged() {
        return ledger.acknowledged();
    }

    @Override
    public void close() {
        writers.close();
        bucket.close();
    }
}
