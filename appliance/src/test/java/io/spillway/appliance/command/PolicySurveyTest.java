package io.spillway.appliance.command;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributeView;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;

import io.spillway.admin.AdminClient;
import io.spillway.admin.BillAnswer;
import io.spillway.admin.SurveyAnswer;
import io.spillway.admin.SurveyAnswer.Quote;
import io.spillway.admin.SurveyAnswer.Scenario;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

/** {@code spillway policy survey}, without an appliance. */
class PolicySurveyTest {

    private static final long GIB = 1L << 30;

    @TempDir
    private Path folder;

    private void file(String name, long size, int writtenDaysAgo, int readDaysAgo) throws IOException {
        Path path = folder.resolve("share").resolve(name);
        Files.createDirectories(path.getParent());
        try (var file = new RandomAccessFile(path.toFile(), "rw")) {
            file.write(new byte[(int) Math.min(size, 100_000)]);
            file.setLength(size);
        }
        Files.getFileAttributeView(path, BasicFileAttributeView.class).setTimes(
                FileTime.from(Instant.now().minus(Duration.ofDays(writtenDaysAgo))),
                FileTime.from(Instant.now().minus(Duration.ofDays(readDaysAgo))), null);
    }

    private CommandRun run(Object... options) {
        return CommandRun.of(
                Stream.concat(Stream.of("policy", "survey", folder.resolve("share")), Stream.of(options)).toArray());
    }

    private SurveyAnswer survey(Object... options) throws Exception {
        CommandRun run = run(Stream.concat(Stream.of("--json"), Stream.of(options)).toArray());
        assertThat(run.code()).as(run.err()).isZero();
        return AdminClient.read(run.out(), SurveyAnswer.class);
    }

    private Scenario surveyWithPolicy(String text) throws Exception {
        return survey("--policy", Files.writeString(folder.resolve("given.yaml"), text), "--location",
                "b2:us-west:standard").suggestedScenario();
    }

    @Test
    void eachThresholdSelectsWhatItsPolicyDoes() throws Exception {
        int size = 1;
        for (int written : List.of(-5, 89, 90, 364, 365, 1094, 1095, 30_000)) {
            for (int read : List.of(-5, 100, 400, 30_000)) {
                file(written + "/" + read, size++, written, read);
            }
        }
        file("empty", 0, 2000, 2000);

        for (SurveyAnswer survey : List.of(survey(), survey("--ignore-access-times"))) {
            assertThat(survey.scenarios()).extracting(Scenario::files).hasSize(3).doesNotHaveDuplicates();
            for (Scenario threshold : survey.scenarios()) {
                assertThat(surveyWithPolicy(threshold.policy())).usingRecursiveComparison()
                        .ignoringFields("name", "quotes").isEqualTo(threshold);
            }
        }
    }

    @Test
    void theSuggestedPolicyIsWrittenAndARuleOnFoldersSeesWholeFolders() throws Exception {
        file("done/a", 50_000, 400, 400);
        file("active/old", 2000, 2000, 2000);
        file("active/sub/new", 300, 1, 1);
        Path policy = folder.resolve("offload.yaml");

        assertThat(run("--write-policy", policy, "--bucket", "nas.old", "--target", "offsite").out())
                .contains("cold files (idle 1 year) would free", "Access times cannot be trusted");

        assertThat(policy).content().contains("[\"nas.old\"]", "object.idle > days(365)", "offsite");
        assertThat(surveyWithPolicy(Files.readString(policy).replace("object.", "folder(1).")).bytes())
                .isEqualTo(50_000);
        assertThat(run("--write-policy", policy).err()).contains("exists already");
    }

    @Test
    void thePricesAreThoseOfTheListAndTheCostModel() throws Exception {
        file("film.mov", 1000 * GIB, 2000, 2000);

        Scenario cold = survey("--speed", "1GiB", "--local-cost", "999999").suggestedScenario();

        assertThat(cold.uploadSeconds()).isEqualTo(1001);
        assertThat(cold.quotes()).extracting(quote -> quote.location().split(":", 2)[0])
                .containsExactly("aws", "azure", "b2");
        Quote aws = cold.quotes().getFirst();
        BillAnswer bill = AdminClient.read(CommandRun.of("policy", "simulate",
                Files.writeString(folder.resolve("p.yaml"), cold.policy()), "--json", "--target",
                "cold=" + aws.location(),
                "--inventory", Files.writeString(folder.resolve("list.csv"),
                        "key,size,modified\nfilm.mov," + 1000 * GIB + ",2015-01-01T00:00:00Z\n"))
                .out(), BillAnswer.class);
        assertThat(aws.firstYear()).isGreaterThan(12 * 1000 * 0.004).isCloseTo(bill.total().firstYear(), within(0.05));
        assertThat(aws.recall()).isCloseTo(1000 * 0.03 + 900 * 0.09, within(0.01));
        assertThat(aws.saving()).isCloseTo(
                12 * 999_999.0 * (double) cold.freedBytes() / 1024 / GIB - aws.firstYear() - aws.recall(),
                within(0.01));
    }

    @Test
    void namesStayTextOnThePageAndOnTheTerminal() throws Exception {
        file("<img src=x>&lt;\n\033[2J/a.<script>", 10, 400, 400);
        Path page = folder.resolve("survey.html");

        assertThat(run("--html", page).out()).contains("<img src=x>").doesNotContain("\033", "&lt;\n");

        assertThat(page).content().contains("&lt;img src=x&gt;&amp;lt;", ".&lt;script&gt;")
                .doesNotContain("<img", "<script", "href", "url(", "\033");
        assertThat(page).content().startsWith("<!doctype html>").contains("<th>Location</th>", "<td>First year</td>");
    }

    @Test
    void mistakesAreRefusedWithTheirCause() throws Exception {
        assertRefused("cannot read the folder");
        Files.createDirectory(folder.resolve("share"));
        assertRefused("is the share mounted?");
        assertRefused("above 0", "--speed", "0");
        assertRefused("not an amount", "--local-cost", "NaN");
        assertRefused("no prices are known", "--location", "aws:moon:STANDARD");
        assertRefused("not a bucket name", "--bucket", "*");
        assertRefused("cannot write", "--html", folder.resolve("missing/page.html"));
        assertRefused("apiVersion", "--policy", Files.writeString(folder.resolve("bad.yaml"), "apiVersion: 2"));
    }

    private void assertRefused(String message, Object... options) {
        CommandRun run = run(options);
        assertThat(run.code()).isOne();
        assertThat(run.err()).contains(message).doesNotContain("Exception");
    }
}
