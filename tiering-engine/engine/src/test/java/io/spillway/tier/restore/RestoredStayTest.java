package io.spillway.tier.restore;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;

import io.spillway.cluster.api.registry.PolicyRunRecord.RunReport;
import io.spillway.cluster.api.transition.Transitions;
import io.spillway.tier.node.Policies;
import io.spillway.tier.node.TestNode;
import io.spillway.tier.run.RunRequest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;

/** What a restore knows of recalls. */
class RestoredStayTest {
    @TempDir
    private Path folder;

    @Test
    void aRestoreKnowsUntilWhenARecalledObjectStays() throws Exception {
        Instant until = Instant.now().plus(Duration.ofDays(90)).truncatedTo(ChronoUnit.MILLIS);
        var setup = TestNode.Setup.plain();
        try (TestNode node = TestNode.open(folder, setup)) {
            node.createBucket();
            node.put("k", new byte[1000]);
            node.directory().transitions().pinLocal(node.bucket().ref(), List.of(node.candidate("k").generation()),
                    until);
            node.put("for-good", new byte[1000]);
            node.directory().transitions().pinLocal(node.bucket().ref(),
                    List.of(node.candidate("for-good").generation()),
                    Transitions.FOREVER);
            assertThat(node.engine().backups().backUp("cold", _ -> {})).isPresent();
        }
        LostNode.of(folder, setup.clock()).restore();
        try (TestNode node = TestNode.open(folder, setup)) {
            assertThat(node.candidate("k").stays()).contains(until);
            assertThat(node.candidate("for-good").stays()).contains(Transitions.FOREVER);
        }
    }

    @Test
    void theFirstRunAfterARestoreReadsEverythingAndTheNextOnlyChanges() throws Exception {
        var setup = TestNode.Setup.plain();
        try (TestNode node = TestNode.open(folder, setup)) {
            node.createBucket();
            for (int i = 0; i < 5; i++) {
                node.put("k" + i, new byte[1000]);
            }
            assertThat(passed(node)).isZero();
            assertThat(passed(node)).isEqualTo(5);
            assertThat(node.engine().backups().backUp("cold", _ -> {})).isPresent();
        }
        LostNode.of(folder, setup.clock()).restore();
        try (TestNode node = TestNode.open(folder, setup)) {
            assertThat(passed(node)).isZero();
            assertThat(passed(node)).isEqualTo(5);
        }
    }

    /** How many objects a run passes over. */
    private static long passed(TestNode node) throws Exception {
        RunReport report = node.engine().runs().run(
                new RunRequest(node.inForce(Policies.archive(1)), node.clock().instant(), RunRequest.Reach.CHANGED));
        assertThat(report.problems()).isEmpty();
        return report.passed();
    }
}
