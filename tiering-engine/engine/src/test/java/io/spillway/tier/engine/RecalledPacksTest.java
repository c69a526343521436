package io.spillway.tier.engine;

import java.util.concurrent.atomic.AtomicInteger;

import io.spillway.cluster.api.location.Location;
import io.spillway.tier.move.PackLimits;
import io.spillway.tier.node.TestNode;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** Small objects that come back together, since they lie side by side in their target. */
class RecalledPacksTest extends EngineScenario {
    private static final int SMALL = 40;

    private final AtomicInteger requests = new AtomicInteger();

    @Override
    TestNode.Setup setup() {
        return super.setup().withPacks(new PackLimits(256 << 10, 100, TestNode.DEAD));
    }

    private void archived() throws Exception {
        for (int i = 0; i < SMALL; i++) {
            node.put(key(i), small(i));
        }
        tier();
        assertThat(node.settle(monthAhead())).isTrue();
        for (int i = 0; i < SMALL; i++) {
            assertThat(location(key(i))).isInstanceOf(Location.Remote.class);
        }
    }

    private void recallAll() throws Exception {
        for (int i = 0; i < SMALL; i++) {
            node.engine().requestedRecalls().recall(node.bucket().ref(), node.candidate(key(i)).generation().key(),
                    "job-" + i / 10);
        }
        // They are one drive. Where that takes 10 seconds, as on a busy machine, settle no longer waits for it.
        node.workUntil(this::allAreHere);
        faults.none();
        for (int i = 0; i < SMALL; i++) {
            assertThat(node.read(key(i))).as(key(i)).isEqualTo(small(i));
        }
    }

    private boolean allAreHere() throws Exception {
        for (int i = 0; i < SMALL; i++) {
            if (!(small(i).length <= 8 << 10 ? Location.Inline.class : Location.Local.class)
                    .isInstance(location(key(i)))) {
                return false;
            }
        }
        return true;
    }

    private static String key(int i) {
        return "small-%02d".formatted(i);
    }

    private static byte[] small(int i) {
        return bytes(100 + i, 1 + i * 300);
    }

    private Location location(String key) throws Exception {
        return node.directory().metachunks().of(node.bucket().ref(), node.candidate(key).generation()).orElseThrow()
                .getFirst().location();
    }

    @Test
    void neighboursInAPackComeBackWithOneRequest() throws Exception {
        archived();
        faults.onOpen((store, ref, range) -> {
            requests.incrementAndGet();
            return store.open(ref, range);
        });

        recallAll();

        assertThat(requests).hasValue(1);
    }
}
