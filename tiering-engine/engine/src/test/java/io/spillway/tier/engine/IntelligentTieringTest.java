package io.spillway.tier.engine;

import java.time.Duration;
import java.util.List;
import java.util.Optional;

import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.object.ArchivedObjects.Speed;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.transition.RemoteObjects;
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
        assertThat(node.engine().restores().pollRestores()).isTrue();
    }

    @Test
    void aClientRestoresAnObjectThatNoAuditHasDoubted() throws Exception {
        node.clock().advance(TestNode.LONGEST_UPLOAD.plusHours(1));
        var _ = node.engine().auditor().requestAudit("cold").orElseThrow();
        node.engine().auditor().runDueAudits();
        assertThat(node.engine().auditor().reports().getFirst().troubles()).isEmpty();

        assertThat(node.cluster().store().restore(node.context(), TestNode.ref("k"), 1, Speed.STANDARD)).isEmpty();
        awaitRestore();

        assertThat(node.stat("k").mayBeRestored()).isTrue();
        assertThat(node.read("k")).isEqualTo(BYTES);
    }

    @Test
    void aRecallWaitsForTheRestore() throws Exception {
        node.engine().requestedRecalls().recall(node.bucket().ref(), new ObjectKey("k"), "test");
        assertThat(node.settle(now())).isTrue();
        awaitRestore();
        assertThat(node.settle(now())).isTrue();

        assertThat(node.stat("k").storageClass()).isEqualTo("STANDARD");
        assertThat(node.read("k")).isEqualTo(BYTES);
    }

    @Test
    void knownDamageOutlastsTheArchiving() throws Exception {
        RemoteObjects objects = node.engine().directory().objects();
        RemoteObjects.Held pack = objects.page(node.bucket().ref(), 0, 1).getFirst();
        var damaged = new RemoteObjects.Proof(RemoteObjects.Grade.WHOLE, now(),
                Optional.of(new RemoteObjects.Doubt(RemoteObjects.Cause.ALTERED, now())));
        objects.saveVerifications(node.bucket().ref(),
                List.of(new RemoteObjects.Note(pack.id(), pack.object().key(), damaged)));

        node.clock().advance(TestNode.LONGEST_UPLOAD.plusHours(1));
        var _ = node.engine().auditor().requestAudit("cold").orElseThrow();
        node.engine().auditor().runDueAudits();

        assertThat(objects.page(node.bucket().ref(), 0, 1).getFirst().proof().doubt().map(RemoteObjects.Doubt::cause))
                .contains(RemoteObjects.Cause.ALTERED);
    }

    @Test
    void theEngineHasEndedCopiesRemovedEverySixHours() throws Exception {
        node.engine().loop().checkRestores();
        node.clock().advance(Duration.ofHours(5));
        node.engine().loop().checkRestores();
        assertThat(cloud.expiries()).isEqualTo(1);
        node.clock().advance(Duration.ofHours(1));
        node.engine().loop().checkRestores();
        assertThat(cloud.expiries()).isEqualTo(2);
    }
}
