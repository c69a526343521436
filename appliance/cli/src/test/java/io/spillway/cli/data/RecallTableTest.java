package io.spillway.cli.data;

import java.util.List;

import io.spillway.admin.RecallJobAnswer;
import io.spillway.admin.WorkState;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class RecallTableTest {
    @Test
    void aRecallThatLeftObjectsBehindIsNotShownAsSimplyDone() {
        assertThat(formatRecall(WorkState.DONE, 2)).contains("done with errors");
        assertThat(formatRecall(WorkState.DONE, 0)).contains("done").doesNotContain("errors");
        assertThat(formatRecall(WorkState.RUNNING, 2)).contains("running").doesNotContain("errors");
    }

    private static String formatRecall(WorkState state, long left) {
        return RecallTable.format(new RecallJobAnswer("01", state, "docs", "", null, null, null, null,
                List.of(), RecallJobAnswer.FOREVER, "standard", "2027-01-01T00:00:00Z", 5, 500, 0, left, null,
                List.of()));
    }
}
