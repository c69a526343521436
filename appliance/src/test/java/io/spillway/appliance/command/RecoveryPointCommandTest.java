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

    @Test
    void theListOfBackupsHasDeletedBuckets() throws Exception {
        swift("PUT", "films/k", "old");
        run(0, "backup create --to cold");
        swift("DELETE", "films/k", "");
        swift("DELETE", "films", "");
        assertThat(run(0, "backup list")).contains("films (deleted)");

        run(0, "backup create --to cold");
        swift("PUT", "films", "");
        assertThat(run(0, "backup list")).contains("films (deleted)", "films 0");
        assertThat(run(0, "backup list films")).contains("Deleted bucket", "cold full");
        assertThat(run(1, "backup list flims")).contains("flims");
    }

    @Test
    void whatArrivedAfterTheRecoveryPointIsSetAsideUntilItIsTakenOrDiscarded() throws Exception {
        for (String key : List.of("deleted", "edited", "replaced", "contested", "dropped")) {
            swift("PUT", "films/" + key, "old");
        }
        apply("films", "protect: { target: cold, every: 1h }");
        run(0, "bucket protection films --wait");
        var _ = moment();
        swift("PUT", "films/pack", "lost".repeat(5000));
        for (String key : List.of("index", "replaced", "contested", "unwanted", "dropped", "unwanted-lock")) {
            swift("PUT", "films/" + key, "later");
        }
        swift("DELETE", "films/deleted", "");
        swift("DELETE", "films/unwanted-lock", "");
        send(request("POST", "films/edited", "").header("Content-Type", "text/later"));
        run(0, "backup create --to cold");
        node.close();

        var restored = answer(restore("cold", "--master-key", folder.resolve("data/master.key")));
        assertThat(String.join("\n", restored.notes())).contains("and no later write", "9 later writes are set aside",
                "bucket parts has no recovery point");
        serve(folder.resolve("restored-1/data"));
        swift("DELETE", "films/dropped", "");
        assertThat(swift("GET", "films", "").lines()).containsExactly("contested", "deleted", "edited", "replaced");
        assertThat(swift("GET", "films/replaced", "")).isEqualTo("old");
        assertThat(swift("GET", "films?format=json", "")).doesNotContain("text/later");
        swift("PUT", "films/contested", "newest");
        await(() -> run(0, "status").contains("later writes of bucket films"));
        assertThat(run(0, "bucket later-writes list films"))
                .contains("written 5 B index", "conflict 5 B contested", "deleted - deleted", "conflict 5 B dropped",
                        "deleted - unwanted-lock")
                .doesNotContain("pack");

        run(0, "bucket protection films --wait");

        assertThat(run(4, "object lost")).contains("films/pack", "bucket history purge");
        run(0, "bucket history purge films --before 0s --yes");
        await(() -> CommandRun.of("object", "lost", "--data", node.data()).code() == 0);
        run(4, "bucket later-writes take films --prefix absent --yes");
        assertThat(run(0, "bucket later-writes discard films --prefix unwanted --yes")).contains("Discarded 3 writes");
        assertThat(run(4, "bucket later-writes take films --yes")).contains("Took 3 writes",
                "Delete not repeated: deleted", "contested stays: a client has changed");
        assertThat(swift("GET", "films", "").lines()).containsExactly("contested", "deleted", "edited", "index",
                "replaced");
        assertThat(swift("GET", "films/replaced", "")).isEqualTo("later");
        assertThat(swift("GET", "films?format=json", "")).contains("text/later");
        assertThat(swift("GET", "films/contested", "")).isEqualTo("newest");

        run(0, "bucket later-writes take films --replace --yes");
        assertThat(swift("GET", "films/contested", "")).isEqualTo("later");
        assertThat(run(0, "bucket later-writes list films")).contains("No write is set aside");
    }
}
