package io.spillway.cli.job;

import io.spillway.admin.AdminClient;
import io.spillway.admin.TransferAnswer;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class TransferTextTest {
    @Test
    void aFailedImportIsReportedInPlainEnglish() throws Exception {
        TransferAnswer job = AdminClient.read("""
                {"kind": "import", "state": "failed", "rate": 0, "problems": 0, "progress": {"secondsLeft": 0,
                 "copied": {"objects": 0, "bytes": 0}, "unchanged": {"objects": 0, "bytes": 0}}}""",
                TransferAnswer.class);
        assertThat(TransferText.result(job)).startsWith("The import has failed.");
    }
}
