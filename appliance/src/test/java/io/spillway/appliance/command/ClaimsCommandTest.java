package io.spillway.appliance.command;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

import static org.assertj.core.api.Assertions.assertThat;

/** What the commands say about data that is not safe. Isolated, because an appliance takes over the logging. */
@Isolated
@Tag("slow")
class ClaimsCommandTest extends ServedScenario {
    private static final String PROTECT = "protect: { target: cold, every: 10s, history: 7d }\n";
    private static final String HISTORY = "protect: { history: 7d }\n";
    private static final String TIER = "rules: [{ name: all, when: 'object.age > days(1)', then: { tier: cold } }]";
    private static final List<String> KINDS = List.of("static", "dynamic");

    @Test
    void rollbackAndRecallFollowTheSegmentsOfLargeObjects() throws Exception {
        apply("*", HISTORY + TIER);
        upload("parts", "old");
        String rollback = "bucket rollback --yes --wait --to " + moment() + " ";
        for (String kind : KINDS) {
            swift("DELETE", "parts/old/" + kind, "");
        }
        assertThat(run(4, rollback + "films")).contains("static", "dynamic", "segments in container parts");
        upload("parts", "new");
        assertThat(run(4, rollback + "films")).contains("first run: spillway bucket rollback parts");
        assertContent("new");
        run(0, rollback + "parts");
        run(0, rollback + "films");
        assertContent("old");

        run(0, "policy run safe --at +40d --wait");
        run(0, "object recall films/static --wait --yes");
        run(0, "object recall films --prefix dynamic --wait --yes");
        Files.move(folder.resolve("cold"), folder.resolve("unplugged"));
        assertContent("old");
        Files.move(folder.resolve("unplugged"), folder.resolve("cold"));

        upload("films", "beside");
        String beside = "bucket rollback films --yes --wait --to " + moment();
        for (String kind : KINDS) {
            swift("DELETE", "films/beside/" + kind, "");
            swift("DELETE", "films/" + kind, "");
        }
        swift("DELETE", "films", "");
        run(0, beside);
        assertContent("beside");
    }

    @Test
    void theHistoryOfADeletedBucketKeepsItsTarget() throws Exception {
        apply("films", HISTORY + TIER);
        swift("PUT", "films/k", "old".repeat(5000));
        run(0, "policy run safe --at +40d --wait");
        Instant before = moment();
        swift("DELETE", "films/k", "");
        swift("DELETE", "films", "");
        run(0, "target add other --encryption off --off-site --type directory --path " + folder.resolve("other"));

        String named = "history of the deleted bucket films has 1 version";
        assertThat(run(4, "target evacuate cold --to other --yes --wait")).contains(named);
        assertThat(run(1, "target remove cold --lost --yes")).contains(named);

        run(0, "bucket rollback films --yes --wait --to " + before);
        run(0, "target evacuate cold --to other --yes --wait");
        Files.move(folder.resolve("cold"), folder.resolve("unplugged"));
        assertThat(swift("GET", "films/k", "")).isEqualTo("old".repeat(5000));
    }

    @Test
    void theClaimRestsOnSegmentsPacksAndTheTarget() throws Exception {
        upload("parts", "old");
        apply("films", PROTECT);
        await(() -> !protection().contains("copying"));
        assertThat(protection()).contains("possibly everything", "withdrawn", "are in bucket parts: no target");

        apply("*", PROTECT + TIER);
        await(() -> protection().contains("would lose nothing"));
        assertThat(protection()).contains("evidence backup of", "last verified");

        run(0, "policy run safe --at +40d --wait");
        for (Path pack : files("cold", ".pack.object")) {
            Files.delete(pack);
        }
        var restored = answer(restore("cold", "--rehearse"));
        assertThat(String.join(" ", restored.notes())).contains("parts is incomplete").doesNotContain("every write");
        assertThat(restored.buckets()).allMatch(bucket -> bucket.recoveryPoint() == null);
        run(4, "target audit cold");
        assertThat(protection()).contains("would lose 3 damaged versions", "parts/old/dynamic");
        assertThat(run(4, "object lost")).contains("parts/old/static");

        Files.move(folder.resolve("cold"), folder.resolve("unplugged"));
        run(4, "target audit cold");
        assertThat(protection()).contains("possibly everything", "is not confirmed: target cold");
    }

    @Test
    void anAuditSaysThatItHasReplacedKeys() throws Exception {
        run(0, "target add safe --type directory --path " + folder.resolve("safe"));
        run(0, "backup create --to safe");
        assertThat(run(0, "target audit safe")).doesNotContain("written again");
        for (Path key : files("safe", "/keys/")) {
            Files.delete(key);
        }

        assertThat(run(0, "target audit safe")).contains("written again: 1, such as the copy of an encryption key");
        assertThat(run(0, "status")).contains("backups replaced in target safe");
    }

    private String protection() {
        CommandRun said = CommandRun.of("bucket", "protection", "films", "--data", node.data());
        String text = said.out().replaceAll("\\s+", " ");
        assertThat(said.code()).as(text)
                .isEqualTo(text.contains("would lose nothing")
                        || text.contains("trailing would lose writes") && !text.contains("damaged") ? 0 : 4);
        return text;
    }

    /** Writes a large object of each kind, with one segment that repeats a word. */
    private void upload(String container, String word) throws Exception {
        String path = container + "/" + word + "/";
        for (String kind : KINDS) {
            swift("PUT", path + kind, word.repeat(5000));
        }
        swift("PUT", "films/static?multipart-manifest=put", "[{\"path\": \"" + path + "static\"}]");
        send(request("PUT", "films/dynamic", "").header("X-Object-Manifest", path + "dyn"));
    }

    private void assertContent(String word) throws Exception {
        for (String kind : KINDS) {
            assertThat(swift("GET", "films/" + kind, "")).as(kind).isEqualTo(word.repeat(5000));
        }
    }
}
