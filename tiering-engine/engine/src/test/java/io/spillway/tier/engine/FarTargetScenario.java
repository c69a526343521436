package io.spillway.tier.engine;

import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

import io.spillway.cloud.api.CloudException;
import io.spillway.cloud.api.CloudReader.CloudContent;
import io.spillway.cloud.api.CloudReader.ReadRange;
import io.spillway.cloud.api.CloudRef;
import io.spillway.cloud.api.ForwardingCloudStore;
import io.spillway.cluster.api.location.Location;
import io.spillway.cluster.api.object.ObjectContent;
import io.spillway.cluster.api.object.ObjectContent.ByteRange;
import io.spillway.cluster.api.object.RequestContext;
import io.spillway.line.Lane;
import io.spillway.line.Line;
import io.spillway.tier.move.PackLimits;
import io.spillway.tier.node.TestKeys;
import io.spillway.tier.node.TestNode;
import org.junit.jupiter.api.parallel.Isolated;

import static org.assertj.core.api.Assertions.assertThat;

/** A target that has a line, and counts what is asked of its packs. */
@Isolated("the requests depend on the transfer memory, which all tests of the process share")
abstract class FarTargetScenario extends EngineScenario {
    static final int MIB = 1 << 20;

    /** The clock of the clients' lane, which only a test advances. */
    final AtomicLong clientNanos = new AtomicLong();
    final Line line = new Line(untimedLane(), untimedLane(), new Lane(Lane.MAX_STREAMS, clientNanos::get));
    final TestKeys keys = new TestKeys();
    final Queue<Long> asked = new ConcurrentLinkedQueue<>();

    @Override
    TestNode.Setup setup() {
        return TestNode.Setup.plain().withKeys(keys).withMetachunks(3 * MIB)
                .withPacks(new PackLimits(2 * MIB, 1000, TestNode.DEAD))
                .withCloud(store -> new ForwardingCloudStore(faults.apply(store)) {
                    @Override
                    public Optional<Line> line() {
                        return Optional.of(line);
                    }

                    @Override
                    public CloudContent open(CloudRef ref, ReadRange range) throws CloudException {
                        if (range instanceof ReadRange.Part part) {
                            asked.add(part.length());
                        }
                        return super.open(ref, range);
                    }
                });
    }

    /** Its clock stands still, so a pause of the machine makes no request a straggler that is sent twice. */
    private static Lane untimedLane() {
        return new Lane(Lane.MAX_STREAMS, () -> 0);
    }

    void archive() throws Exception {
        tier();
        assertThat(node.settle(monthAhead())).isTrue();
        assertThat(location()).isInstanceOf(Location.Remote.class);
        asked.clear();
    }

    /** Includes the read-ahead that is still on its way. */
    long fetched() throws InterruptedException {
        while (line.clients().state().running() + line.downloads().state().running() > 0) {
            Thread.sleep(1);
        }
        return asked.stream().mapToLong(Long::longValue).sum();
    }

    void assertReads(String key, byte[] all) throws Exception {
        assertReads(node.context(), key, all, 0, all.length);
    }

    void assertReads(RequestContext context, String key, byte[] all, int from, int length) throws Exception {
        try (ObjectContent content = node.cluster().store().get(context, TestNode.ref(key))) {
            content.select(new ByteRange(from, length));
            ByteBuffer read = ByteBuffer.allocate(length + 1);
            while (content.read(read) >= 0) {
                // More comes.
            }
            assertThat(read.flip().mismatch(ByteBuffer.wrap(all, from, length))).as("%s: %d at %d", key, length, from)
                    .isEqualTo(-1);
        }
    }

    static void await(CountDownLatch latch) {
        try {
            assertThat(latch.await(2, TimeUnit.MINUTES)).isTrue();
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }
}
