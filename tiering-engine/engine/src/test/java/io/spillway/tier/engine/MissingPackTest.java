package io.spillway.tier.engine;

import java.util.List;

import io.spillway.cloud.api.CloudKey;
import io.spillway.cloud.api.CloudRef;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.tier.move.PackLimits;
import io.spillway.tier.node.TestNode;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

class MissingPackTest extends EngineScenario {
    @Override
    TestNode.Setup setup() {
        return super.setup().withPacks(new PackLimits(256 << 10, 100, TestNode.DEAD));
    }

    @Test
    void theAlarmEndsWhenTheLastObjectOfThePackIsReplaced() throws Exception {
        List<String> keys = List.of("a", "b", "k");
        for (String key : keys) {
            node.put(key, new byte[10_000]);
        }
        tier();
        assertThat(node.settle(monthAhead())).isTrue();
        assertThat(remoteKeys()).hasSize(1);
        CloudKey pack = new CloudKey(remoteKeys().getFirst());
        node.cloud().delete(List.of(node.cloud().stat(CloudRef.newest(pack)).ref()));
        assertThatThrownBy(() -> node.read("b")).isInstanceOf(ObjectStoreException.Damaged.class);

        for (String key : keys) {
            node.engine().targetChecks().checkTargets();
            assertThat(node.engine().alarms()).as("before %s is replaced", key).hasSize(1);
            node.put(key, new byte[10_000]);
        }
        node.engine().targetChecks().checkTargets();

        assertThat(node.engine().alarms()).isEmpty();
    }
}
