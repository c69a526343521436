package io.spillway.appliance.command;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

import static org.assertj.core.api.Assertions.assertThat;

/** The commands around a recovery point. Isolated, because an appliance takes over the logging. */
@Isolated
@Tag("slow")
class RecoveryPointCommandTest extends ServedScenario {
    @Test
    void theCommandVerifiesTheTargetAndReplacesDeletedKeys() throws Exception {
        run(0, "target add safe --off-site --type directory --path " + folder.resolve("safe") + " --save-key "
                + folder.resolve("recovery"));
        run(0, "key recovery check --recovery-key " + folder.resolve("recovery"));
        swift("PUT", "films/k", "old".repeat(5000));
        apply("films", "protect: { target: safe, every: 1h }");
        run(0, "bucket protection films --wait");
        run(0, "backup create --to safe");

        for (String command : List.of("bucket protection films", "bucket protection")) {
            for (Path key : files("safe", "/keys/")) {
                Files.delete(key);
            }
            run(0, command);
            assertThat(
                    answer(restore("safe", "--rehearse", "--master-key", node.data().resolve("master.key"))).problems())
                    .as(command).isEmpty();
        }
        assertThat(run(0, "status")).contains("backups replaced in target safe");
    }

    @Test
    void aRecoveryPointThatIsOlderThanTheLimitFailsTheCheck() throws Exception {
        apply("films", "protect: { target: cold, every: 1h }");
        run(0, "bucket protection films --wait --max-age 0s");
        swift("PUT", "films/k", "new".repeat(5000));
        var _ = moment();

        run(0, "bucket protection --max-age 5m");
        assertThat(run(4, "bucket protection films --max-age 0s")).contains("the recovery point is",
                "more than 0 seconds ago");
        assertThat(run(4, "bucket protection --max-age 0s")).contains("bucket protection films --max-age 0s");
    }
}
