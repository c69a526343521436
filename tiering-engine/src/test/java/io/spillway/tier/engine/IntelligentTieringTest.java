package io.spillway.tier.engine;

import java.time.Duration;

import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.object.ArchivedObjects.Speed;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.tier.node.ArchivingCloud;
import io.spillway.tier.node.TestNode;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/** A bucket that has moved the packs to an archive tier, although their class reads at once. */
class IntelligentTieringTest extends EngineScenario {
    private static final Duration TAKES = Duration.ofHours(5);

    private final TestNode.Setup plain = TestNode.Setup.plain();
    private final ArchivingCloud cloud = new ArchivingCloud(plain.clock(), TAKES);

    @Override
    TestNode.Setup setup() {
        return plain.withArchive(cloud, "INTELLIGENT_TIERING");
    }

    @BeforeEach
    void archive() throws Exception {
        tier();
        assertThat(node.settle(monthAhead())).isTrue();
        assertThatExceptionOfType(ObjectStoreException.Archived.class).isThrownBy(() -> node.read("k"));
    }

    private void awaitRestore() {
        node.clock().advance(TAKES.plusMinutes(1));
        assertThat(node.engine().restores().look()).isTrue();
    }

    @Test
    void aClientRestoresAnObjectThatNoAuditHasDoubted() throws Exception {
        node.clock().advance(TestNode.LONGEST_UPLOAD.plusHours(1));
        var _ = node.engine().auditor().ask("cold").orElseThrow();
        node.engine().auditor().look();
        assertThat(node.engine().auditor().reports().getFirst().troubles()).isEmpty();

        assertThat(node.cluster().store().restore(node.context(), TestNode.ref("k"), 1, Speed.STANDARD)).isEmpty();
        awaitRestore();

        assertThat(node.stat("k").mayBeRestored()).isTrue();
        assertThat(node.read("k")).isEqualTo(BYTES);
    }

    @Test
    void aRecallWaitsForTheRestore() throws Exception {
        node.engine().recall(node.bucket().ref(), new ObjectKey("k"), "test");
        assertThat(node.settle(now())).isTrue();
        awaitRestore();
        assertThat(node.settle(now())).isTrue();

        assertThat(node.stat("k").storageClass()).isEqualTo("STANDARD");
        assertThat(node.read("k")).isEqualTo(BYTES);
    }
}
