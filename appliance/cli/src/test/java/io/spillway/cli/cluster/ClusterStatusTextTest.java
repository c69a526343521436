package io.spillway.cli.cluster;

import java.util.List;

import io.spillway.admin.ClusterAnswer;
import io.spillway.admin.ClusterAnswer.NodeAnswer;
import io.spillway.admin.ClusterAnswer.NodeRole;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class ClusterStatusTextTest {
    private static String statusWhileOneCopies(boolean firstAnswers) {
        return ClusterCommand.format(new ClusterAnswer(
                List.of(new NodeAnswer("n1", "a:1", firstAnswers, firstAnswers, 0, 1, NodeRole.ROOT, false, false),
                        new NodeAnswer("n2", "b:1", false, true, 0, 1, NodeRole.ROOT, false, false),
                        new NodeAnswer("n3", "c:1", false, true, 0, 1, NodeRole.ROOT, true, false)),
                null, false, null));
    }

    @Test
    void aStalledNodeIsNoSpare() {
        String status = ClusterCommand.format(new ClusterAnswer(
                List.of(new NodeAnswer("n1", "a:1", true, true, 0, 1, NodeRole.ROOT, false, false),
                        new NodeAnswer("n2", "b:1", false, true, 0, 1, NodeRole.ROOT, false, false),
                        new NodeAnswer("n3", "c:1", false, true, 9, 1, NodeRole.ROOT, false, true)),
                null, false, null));
        assertThat(status).containsPattern("stalled +9").contains("If one more node fails");
    }

    @Test
    void aCopyingNodeIsNeitherCaughtUpNorAVoter() {
        assertThat(statusWhileOneCopies(true)).containsPattern("copying +\\?").contains("If one more node fails");
        assertThat(statusWhileOneCopies(false)).contains("there is no quorum").doesNotContain("cluster recover");
    }
}
