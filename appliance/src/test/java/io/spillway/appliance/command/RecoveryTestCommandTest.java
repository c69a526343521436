package io.spillway.appliance.command;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.List;

import io.spillway.admin.AdminClient;
import io.spillway.admin.RecoveryTestAnswer;
import io.spillway.admin.WorkState;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

import static org.assertj.core.api.Assertions.assertThat;

/** The appliance's tests of its own recovery. Isolated, because an appliance takes over the logging. */
@Isolated
@Tag("slow")
class RecoveryTestCommandTest extends ServedScenario {
    private RecoveryTestAnswer test(int code) throws Exception {
        CommandRun run = CommandRun.of("backup", "test", "--from", "cold", "--json", "--data", node.data());
        assertThat(run.code()).as(run.out() + run.err()).isEqualTo(code);
        return AdminClient.read(run.out(), RecoveryTestAnswer.class);
    }

    private void restart(String... settings) throws Exception {
        node.close();
        serve(folder.resolve("data"), settings);
    }

    private static void flipBytes(Path file) throws IOException {
        FileTime written = Files.getLastModifiedTime(file);
        byte[] bytes = Files.readAllBytes(file);
        for (int i = bytes.length / 2; i < bytes.length * 3 / 4; i++) {
            bytes[i] ^= 1;
        }
        Files.setLastModifiedTime(Files.write(file, bytes), written);
    }

    @Test
    void aTestRunsWithinAWeekAndItsFailureIsAnAlarm() throws Exception {
        assertThat(run(4, "backup test --from cold")).contains("no backup of a bucket");
        swift("PUT", "films/k", "old".repeat(5000));
        apply("films", "protect: { target: cold, every: 1h, history: 30d }");
        run(0, "bucket protection films --wait");
        swift("PUT", "films/k", "new".repeat(5000));
        swift("PUT", "films/%3Cb%3E", "inline");
        restart();
        await(() -> run(0, "bucket protection films").contains("films, current"));

        assertThat(run(0, "backup test --from cold")).contains("1 of 1 bucket restored", "3 of 3 versions read",
                "Ready to serve after", "recovery key was not tried");
        assertThat(folder.resolve("data/scratch/recovery-test")).doesNotExist();

        Path pack = files("cold", ".pack.object").getLast();
        flipBytes(pack);
        ahead = Duration.ofDays(7).plusHours(1);
        restart();
        await(() -> run(0, "status").contains("recovery test of target cold"));
        assertThat(run(0, "status")).contains("has failed: ", "cannot be read");

        run(4, "bucket protection films");
        // The job raises the alarm before it stores its result.
        await(() -> run(0, "backup report").contains("failed; "));
        assertThat(run(0, "backup report --html " + folder.resolve("report.html"))).contains("films cold 2 h 1 min",
                "Not protected: parts: no target protects it", "passed; 1 of 1 bucket", "failed; ",
                "films: its last recovery test in target cold has failed");
        assertThat(folder.resolve("report.html")).content().contains("FAILED", "films/&lt;b&gt;", "Time to serve")
                .doesNotContain("<b>", "<script", "<link", "href=");
    }

    @Test
    void testsWithinTheirBudgetCoverEverythingInTurn() throws Exception {
        apply("films", "rules: [{ name: all, when: 'object.size > 0', then: { tier: cold } }]");
        for (int i = 0; i < 3; i++) {
            swift("PUT", "films/k" + i, "x".repeat(1 << 20));
            run(0, "policy run safe --wait");
        }
        restart("tier.recovery-test-bytes=1800KiB");
        List<Path> packs = files("cold", ".pack.object");
        assertThat(packs).hasSize(3);
        flipBytes(packs.getLast());

        for (int i = 0; i < 2; i++) {
            assertThat(test(0).coverage()).contains("1 of 3 versions read", "2 left for later tests");
        }
        assertThat(test(4).firstFailures()).singleElement().asString().contains("films/k2");
        assertThat(test(4).firstFailures()).as("the next test repeats it").hasSize(1);

        restart("tier.recovery-test-space=1KiB");
        assertThat(run(4, "backup test --from cold")).contains("no bucket's backup fits the budgets");
        assertThat(run(0, "status")).as("an inconclusive test").contains("recovery test of target cold");

        flipBytes(packs.getLast());
        restart();
        assertThat(test(0).read()).isEqualTo(3);
        assertThat(run(0, "status")).doesNotContain("recovery test of target");
    }

    @Test
    void aLargeObjectIsReadPartByPartAndOnlyFromTheTestedMirror() throws Exception {
        run(0, "target add far --encryption off --off-site --type directory --path " + folder.resolve("far"));
        apply("films", "rules: [{ name: all, when: 'object.size > 0', then: { tier: [cold, far] } }]");
        swift("PUT", "films/k", "x".repeat(3 << 20));
        run(0, "policy run safe --wait");
        restart("tier.recovery-test-bytes=2MiB");

        assertThat(test(0).coverage()).contains("1 read in part");
        assertThat(test(0).bytes()).as("the rest").isLessThan(2 << 20);
        Files.delete(files("cold", ".pack.object").getFirst());
        assertThat(test(4).firstFailures()).singleElement().asString().contains("films/k");
    }

    @Test
    void aTestThatCannotRunFails() throws Exception {
        swift("PUT", "films/k", "inline");
        run(0, "backup create --to cold");
        Files.move(folder.resolve("cold"), folder.resolve("unplugged"));
        assertThat(test(1).state()).isEqualTo(WorkState.FAILED);
        assertThat(run(0, "status")).contains("recovery test of target cold: has failed");
    }

    @Test
    void aDamagedBackupFailsTheTest() throws Exception {
        swift("PUT", "films/k", "inline");
        run(0, "backup create --to cold");
        test(0);
        for (Path backup : files("cold", ".sqlite")) {
            if (!backup.toString().contains("namespace")) {
                flipBytes(backup);
            }
        }

        assertThat(String.join("\n", test(4).firstFailures())).contains("the backup of bucket films cannot be used");
    }
}
