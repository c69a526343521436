package io.spillway.tier.engine;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.object.ObjectStat.ObjectAttributes;
import io.spillway.cluster.api.object.ObjectWriter.PutRequest;
import io.spillway.cluster.api.object.ObjectWriter.WriteCondition;
import io.spillway.cluster.api.object.Tags;
import io.spillway.tier.move.PackLimits;
import io.spillway.tier.node.BytesSource;
import io.spillway.tier.node.TestNode;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** Files that were imported together share packs by their own age, by which they will expire. */
class PacksByFileAgeTest extends EngineScenario {
    @Override
    TestNode.Setup setup() {
        return super.setup().withPacks(new PackLimits(256 << 10, 4, TestNode.DEAD));
    }

    @Test
    void oldAndYoungFilesFillSeparatePacks() throws Exception {
        for (int i = 0; i < 8; i++) {
            long mtime = now().minus(Duration.ofDays(i % 2 == 0 ? 100 : 3000)).getEpochSecond();
            var _ = node.cluster().store().put(node.context(), new PutRequest(TestNode.BUCKET, new ObjectKey("f" + i),
                    new ObjectAttributes(Map.of(), Map.of("mtime", Long.toString(mtime))), new Tags(Map.of()), Set.of(),
                    Optional.empty(), WriteCondition.ALWAYS), new BytesSource(bytes(i, 100)));
        }

        tier();

        Map<String, String> packs = new HashMap<>();
        for (int i = 0; i < 8; i++) {
            packs.merge(node.directory().metachunks().of(node.bucket().ref(), node.candidate("f" + i).generation())
                    .orElseThrow().getFirst().location().remoteCopy().orElseThrow().key(), "" + i, String::concat);
        }
        assertThat(packs.values()).containsExactlyInAnyOrder("0246", "1357");
    }
}
