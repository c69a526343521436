package io.spillway.system.pages;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.stream.Stream;

import com.microsoft.playwright.Page;
import io.spillway.system.appliance.ApplianceCredentials;
import io.spillway.system.appliance.ApplianceProcess;
import io.spillway.system.appliance.ApplianceProcess.Launch;
import io.spillway.system.appliance.Bucket;
import io.spillway.system.appliance.Poll;
import io.spillway.system.command.CommandProcess;
import io.spillway.system.command.SuppliedKey;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

/** A function's life cycle in the dashboard. */
@Tag("faults")
class FunctionPagesIT {
    @Test
    void anOperatorDeploysTestsAndRollsBack(@TempDir Path data) throws Exception {
        try (var console = Console.open();
                var appliance = ApplianceProcess.start(Launch.on(data));
                var bucket = new Bucket(appliance.s3(), ApplianceCredentials.of(data), "notes")) {
            bucket.create();
            Page page = console.page();
            page.setDefaultTimeout(Console.SLOW_MILLIS);
            console.logIn(appliance);
            console.readable(Map.of("no-functions", "/functions"));
            page.click("[data-dialog=deploy]");
            page.fill("#deploy [name=name]", "greeter");
            page.fill("[name=on]", "created:notes");
            deploy(page, "pom.xml");
            page.getByText("not a WebAssembly module").waitFor();
            console.screenshot("function-deploy");
            console.errors().clear();
            deploy(page, "examples/wasm/hello.wasm");
            page.waitForURL("**/functions/default/greeter");

            bucket.put("<b>a", "text".getBytes(UTF_8));
            Poll.awaitThat("a run", Duration.ofMinutes(1), () -> {
                page.reload();
                return page.textContent("#runs").contains("hello, <b>a");
            });
            page.click("[data-dialog=deploy]");
            deploy(page, "examples/wasm/tagger.wasm");
            page.getByText("Roll back").waitFor();
            page.waitForLoadState();
            page.click("[data-dialog=test]");
            page.fill("[name=object]", "notes/<b>a");
            page.click("#test button.main");
            page.getByText("Effects, not carried out").waitFor();
            console.screenshot("function-test");
            page.reload();
            console.press("Roll back");
            assertThat(page.getByText("Roll back").count()).isEqualTo(2);
            page.click("[data-dialog=quota]");
            page.fill("[name=functions]", "7");
            page.click("#quota button.main");
            page.getByText("1 of 7 functions").waitFor();
            console.readable(Map.of("functions", "/functions"));
            console.readable(Map.of("function", "/functions/default/greeter"));
            page.click(".title .danger");
            page.getByText("No functions yet").waitFor();
        }
    }

    @Test
    void anOperatorRunsABatchAndRetriesItsDeadLetter(@TempDir Path folder) throws Exception {
        Path data = folder.resolve("data");
        try (var console = Console.open();
                var appliance = ApplianceProcess.start(Launch.on(data).with("tier.release-grace=0s"));
                var bucket = new Bucket(appliance.s3(), ApplianceCredentials.of(data), "notes")) {
            bucket.create();
            bucket.put("<b>a", new byte[100_000]);
            run(data, "target", "add", "cold", "--recovery-key", SuppliedKey.FILE, "--type", "directory", "--path",
                    folder.resolve("cold"));
            run(data, "policy", "apply", "--yes", Files.writeString(folder.resolve("all.yaml"), """
                    apiVersion: spillway/v1
                    policy: all
                    applies: { account: default, containers: [notes] }
                    rules: [{ name: all, when: object.size > 0, then: { tier: cold } }]
                    """));
            run(data, "policy", "run", "all", "--wait");
            // Its report exceeds the output limit.
            deploy(data, "chargeback");
            assertThat(CommandProcess.within("function", "batch", "job", "notes", "--data", data).out())
                    .contains("Reading 1 object", "from target cold");
            Page page = console.page();
            page.setDefaultTimeout(Console.SLOW_MILLIS);
            console.logIn(appliance);
            console.go("/functions/default/job");
            page.click("[data-dialog=batch]");
            page.fill("#batch [name=path]", "notes");
            page.click("#batch button.main");
            page.waitForSelector("#batch-list button.main");
            page.reload();
            page.click("#batch-list button.main");
            page.getByText("0 succeeded, 1 failed").waitFor();
            console.readable(Map.of("function-work", "/functions/default/job"));
            assertThat(page.textContent("#dead-letters")).contains("Batch notes/<b>a");

            deploy(data, "hello");
            console.press("Retry all");
            Poll.awaitThat("the retry", Duration.ofMinutes(1), () -> {
                page.reload();
                return page.textContent("#dead-letters").contains("No dead letters");
            });
        }
    }

    private static void deploy(Path data, String example) {
        run(data, "function", "deploy", "../core-cluster/functions/examples/wasm/" + example + ".wasm", "--name", "job",
                "--retries",
                0, "--max-output", "1B");
    }

    private static void run(Path data, Object... words) {
        CommandProcess command = CommandProcess
                .within(Stream.concat(Stream.of(words), Stream.of("--data", data)).toArray());
        assertThat(command.code()).as(command.err()).isZero();
    }

    private static void deploy(Page page, String file) {
        page.setInputFiles("[data-module]", Path.of("../core-cluster/functions", file));
        page.click("#deploy button.main");
    }
}
