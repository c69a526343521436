package io.spillway.tier.engine;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import javax.crypto.spec.SecretKeySpec;

import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.object.Encryption;
import io.spillway.cluster.api.object.ObjectContent;
import io.spillway.tier.move.PackLimits;
import io.spillway.tier.node.TestNode;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** Objects with server-side encryption store more bytes than their size, and all of them must travel. */
class AuthenticatedObjectsTest extends EngineScenario {
    private static final Encryption.Request KEY = new Encryption.Request(Optional.of(Encryption.CUSTOMER),
            Optional.of(new SecretKeySpec(new byte[32], "AES")), Optional.empty());
    private static final int METACHUNK = 640 << 10;
    /** Inline, read whole, streamed, and one whose tags alone need a second metachunk. */
    private static final List<Integer> SIZES = List.of(1, 20_000, 600_000, METACHUNK);

    @Override
    TestNode.Setup setup() {
        return super.setup().withMetachunks(METACHUNK).withPacks(new PackLimits(4 << 20, 100, TestNode.DEAD));
    }

    @Test
    void theyArePackedRepackedAndRecalled() throws Exception {
        for (int size : SIZES) {
            node.put("s" + size, bytes(size, size), KEY);
        }
        tier();
        assertThat(node.settle(monthAhead())).isTrue();
        List<String> packs = remoteKeys();
        assertThat(packs).as("a shared pack, and that of two metachunks").hasSize(2);
        assertReadable(false);

        node.delete("k");
        collectPastTheGrace();
        node.clock().advance(TestNode.DEAD);
        node.engine().collector().run();
        collectPastTheGrace();
        assertThat(remoteKeys()).hasSize(2).isNotEqualTo(packs);
        assertReadable(false);

        for (int size : SIZES) {
            node.engine().requestedRecalls().recall(node.bucket().ref(), new ObjectKey("s" + size), "job");
        }
        for (int size : SIZES) {
            node.workUntil(() -> node.candidate("s" + size).local());
        }
        assertReadable(true);
    }

    private void assertReadable(boolean local) throws Exception {
        for (int size : SIZES) {
            assertThat(node.candidate("s" + size).local()).isEqualTo(local);
            assertThat(node.candidate("s" + size).generation().length()).isEqualTo(size);
            ByteBuffer read = ByteBuffer.allocate(size);
            try (ObjectContent content = node.cluster().store().get(node.context().with(KEY),
                    TestNode.ref("s" + size))) {
                while (read.hasRemaining()) {
                    assertThat(content.read(read)).isPositive();
                }
            }
            assertThat(read.array()).isEqualTo(bytes(size, size));
        }
    }
}
