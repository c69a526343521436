package io.spillway.cli.cluster;

import java.util.List;

import io.spillway.admin.ClusterAnswer;
import io.spillway.admin.ClusterAnswer.NodeAnswer;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class ClusterStatusTextTest {
    private static String statusWhileOneCopies(boolean firstAnswers) {
        return ClusterCommand.format(new ClusterAnswer(
                List.of(new NodeAnswer("n1", "a:1", firstAnswers, firstAnswers, 0, 1, "root"),
                        new NodeAnswer("n2", "b:1", false, true, 0, 1, "root"),
                        new NodeAnswer("n3", "c:1", false, true, 0, 1, "root", true)),
                null, false, null));
    }

    @Test
    void aCopyingNodeIsNeitherCaughtUpNorAVoter() {
        assertThat(statusWhileOneCopies(true)).containsPattern("copying +\\?").contains("If one more node fails");
        assertThat(statusWhileOneCopies(false)).contains("there is no quorum").doesNotContain("cluster recover");
    }
}
