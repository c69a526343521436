package io.spillway.tier.engine;

import java.util.List;
import java.util.Optional;

import io.spillway.cluster.api.location.Location;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.object.Containers.Versioning;
import io.spillway.cluster.api.object.ObjectReader.VersionListRequest;
import io.spillway.cluster.api.object.ObjectRef;
import io.spillway.cluster.api.object.ObjectWriter.WriteCondition;
import io.spillway.cluster.api.transition.Intent.Generation;
import io.spillway.tier.node.TestNode;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** Versions that are overwritten or deleted on their way to a target, or there. */
class FormerVersionsTest extends EngineScenario {
    private Generation first;

    @BeforeEach
    void keepVersions() throws Exception {
        node.cluster().store().setVersioning(node.context(), TestNode.BUCKET, Versioning.ENABLED);
        node.put("k", BYTES);
        first = node.candidate("k").generation();
        delete(VersionId.NULL);
    }

    private static ObjectRef ref(VersionId version) {
        return ObjectRef.current(TestNode.BUCKET, new ObjectKey("k")).atVersion(version);
    }

    private void delete(VersionId version) throws Exception {
        node.cluster().store().delete(node.context(), ref(version), WriteCondition.ALWAYS);
    }

    /** The bytes of the first version, wherever they are. */
    private byte[] read() throws Exception {
        return node.read(ref(first.version()));
    }

    private Location place() throws Exception {
        return node.directory().metachunks().of(node.bucket().ref(), first).orElseThrow().getFirst().location();
    }

    @Test
    void aVersionThatIsOverwrittenOnItsWayComesToStandInTheTarget() throws Exception {
        duringUpload(() -> node.put("k", OTHER));
        tier();
        assertThat(node.settle(monthAhead())).isTrue();

        assertThat(place()).isInstanceOf(Location.Remote.class);
        assertThat(read()).isEqualTo(BYTES);
        assertThat(node.read("k")).isEqualTo(OTHER);
        collectPastTheGrace();
        assertThat(read()).as("what a former version needs is never removed").isEqualTo(BYTES);
        assertThat(notes()).isEmpty();

        delete(first.version());
        assertThat(notes()).hasSize(1);
        collectPastTheGrace();
        assertThat(remoteKeys()).isEmpty();
        assertThat(node.read("k")).isEqualTo(OTHER);
    }

    @Test
    void aVersionThatIsRemovedOnItsWayLeavesNothing() throws Exception {
        duringUpload(() -> {
            node.put("k", OTHER);
            delete(first.version());
        });
        tier();

        assertThat(notes()).hasSize(1);
        collectPastTheGrace();
        assertThat(remoteKeys()).isEmpty();
        assertThat(notes()).isEmpty();
        assertThat(node.read("k")).isEqualTo(OTHER);
    }

    @Test
    void anObjectThatIsDeletedOnItsWayComesBackFromTheTarget() throws Exception {
        duringUpload(() -> node.delete("k"));
        tier();
        assertThat(node.settle(monthAhead())).isTrue();
        assertThat(node.list()).isEmpty();
        assertThat(place()).isInstanceOf(Location.Remote.class);

        VersionId marker = node.cluster().store().delete(node.context(),
                ObjectRef.current(TestNode.BUCKET, new ObjectKey("k")), WriteCondition.ALWAYS).publicId().orElseThrow();
        delete(marker);
        assertThat(node.list()).as("another marker is there still").isEmpty();
        var listing = node.cluster().store().listVersions(node.context(), TestNode.BUCKET,
                new VersionListRequest("", "", "", Optional.empty(), 10));
        delete(listing.entries().getFirst().id());

        assertThat(node.read("k")).isEqualTo(BYTES);
        assertThat(node.stat("k").storageClass()).isEqualTo("COLD");
        collectPastTheGrace();
        assertThat(node.read("k")).isEqualTo(BYTES);
        assertThat(remoteKeys()).hasSize(1);
    }

    @Test
    void aTargetIsEmptiedOfFormerVersionsToo() throws Exception {
        tier();
        assertThat(node.settle(monthAhead())).isTrue();
        node.put("k", OTHER);
        assertThat(place()).isInstanceOf(Location.Remote.class);

        node.empty(false);
        do {
            assertThat(node.settle(now())).isTrue();
        } while (node.engine().loop().evacuate());
        node.clock().advance(TestNode.RELEASE_GRACE.plusMinutes(1));
        assertThat(node.settle(monthAhead())).isTrue();
        collectPastTheGrace();

        assertThat(remoteKeys()).isEmpty();
        assertThat(((Location.Remote) place()).copy().target()).isEqualTo("deep");
        assertThat(read()).isEqualTo(BYTES);
        assertThat(List.copyOf(node.directory().objects().usageByTarget(node.bucket().ref()).keySet()))
                .containsExactly("deep");
    }
}
