package io.spillway.system.command;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.spillway.system.appliance.ApplianceProcess;
import io.spillway.system.python.PythonTool;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Runs the manual's examples in bash against one appliance. A block fenced as {@code sh tested} must succeed, and one
 * fenced as {@code yaml NAME} is saved under that name first. Every page may build on the README's quick start. Only
 * the default addresses, {@code /tmp} and {@code /mnt} are replaced.
 */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Order(1)
final class ManualExamplesIT {
    private static final Pattern SCRIPT = Pattern.compile("(?s)```sh tested\n(.*?)```");
    private static final Pattern FILE = Pattern.compile("(?s)```yaml ([\\w.-]+)\n(.*?)```");

    /** These pages have a test of their own, which also checks their output. */
    private static final Pattern TUTORIALS = Pattern.compile("guides/(offload|disaster|policy)\\.md");
    /** A failed example must not leave its node running. */
    private static final String END_JOBS = "trap 'kill -9 $(jobs -p) 2>/dev/null || true; wait' EXIT\n";

    @TempDir
    private static Path folder;
    @AutoClose
    private static ApplianceProcess appliance;

    @BeforeAll
    static void followTheQuickStart() throws Exception {
        install("spillway", CommandProcess.builder(Map.of()).command());
        install("aws", List.of(PythonTool.installed("aws_cli", "/clients/aws_cli.lock").python().toString(), "-m",
                "awscli"));
        Files.write(folder.resolve("holiday.jpg"), new byte[100_000]);
        Files.writeString(Files.createDirectories(folder.resolve("mnt/share")).resolve("notes.txt"), "notes");
        appliance = ApplianceProcess.start(ApplianceProcess.Launch.on(folder.resolve("spillway-data")));
        run(Path.of("../README.md"));
    }

    @Test
    @Order(1)
    void theQuickStartTiersItsObject() {
        CommandProcess explanation = CommandProcess.within("object", "explain", "raw-photos/2026/holiday.jpg", "--data",
                folder.resolve("spillway-data"));
        assertThat(explanation.out()).contains("tier to archive: released");
    }

    @ParameterizedTest
    @Order(2)
    @CsvSource({"offload, Deleted 1 file (3.2 MiB) from the share", "disaster, + diff -r", "policy, azure:eastus"})
    void theGuidesDoWhatTheySay(String guide, String result) throws Exception {
        assertThat(run(Path.of("../docs/guides", guide + ".md"))).contains(result);
    }

    @ParameterizedTest
    @MethodSource("pagesWithExamples")
    @Tag("faults")
    void theExamplesSucceed(Path page) throws Exception {
        run(page);
    }

    static List<Path> pagesWithExamples() throws IOException {
        List<Path> pages = new ArrayList<>();
        try (Stream<Path> files = Files.walk(Path.of("../docs"))) {
            for (Path page : files.filter(file -> file.toString().endsWith(".md")).sorted().toList()) {
                if (!TUTORIALS.matcher(page.toString()).find() && SCRIPT.matcher(Files.readString(page)).find()) {
                    pages.add(page);
                }
            }
        }
        return pages;
    }

    private static String run(Path page) throws IOException, InterruptedException {
        String text = Files.readString(page).replace("/tmp/", folder + "/tmp/").replace("/mnt/", folder + "/mnt/")
                .replace("http://127.0.0.1:9320", appliance.s3().toString())
                .replace("http://127.0.0.1:9321", appliance.admin().toString());
        for (MatchResult file : FILE.matcher(text).results().toList()) {
            Files.writeString(folder.resolve(file.group(1)), file.group(2));
        }
        String script = SCRIPT.matcher(text).results().map(block -> block.group(1)).collect(Collectors.joining());
        Path output = folder.resolve("output");
        ProcessBuilder shell = new ProcessBuilder("bash", "-euxo", "pipefail", "-c", END_JOBS + script)
                .directory(folder.toFile())
                .redirectErrorStream(true).redirectOutput(output.toFile());
        // No example may find the developer's own credentials, proxy or appliance.
        shell.environment().clear();
        shell.environment().putAll(Map.of("PATH", folder + ":" + System.getenv("PATH"), "HOME", folder.toString(),
                "AWS_SHARED_CREDENTIALS_FILE", folder.resolve("spillway-data/credentials").toString(),
                "AWS_ENDPOINT_URL", appliance.s3().toString(), "AWS_DEFAULT_REGION", "us-east-1",
                "AWS_EC2_METADATA_DISABLED", "true"));
        Process process = shell.start();
        try {
            boolean succeeded = process.waitFor(10, TimeUnit.MINUTES) && process.exitValue() == 0;
            assertThat(succeeded).as("%s:%n%s", page, Files.readString(output)).isTrue();
            return Files.readString(output);
        } finally {
            process.descendants().forEach(ProcessHandle::destroyForcibly);
            process.destroyForcibly();
        }
    }

    private static void install(String name, List<String> command) throws IOException {
        String words = command.stream().map(word -> "'" + word.replace("'", "'\\''") + "'")
                .collect(Collectors.joining(" "));
        Path script = Files.writeString(folder.resolve(name), "#!/bin/sh\nexec " + words + " \"$@\"\n");
        Files.setPosixFilePermissions(script, PosixFilePermissions.fromString("rwx------"));
    }
}
