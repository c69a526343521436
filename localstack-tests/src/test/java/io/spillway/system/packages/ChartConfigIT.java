package io.spillway.system.packages;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.spillway.system.appliance.ApplianceProcess;
import io.spillway.system.appliance.Poll;
import io.spillway.system.function.CommandLine;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.contentOf;

/** Renders the chart, and runs the command of its container "config" beside an appliance. */
@Tag("packages")
class ChartConfigIT {
    @Test
    void theFirstPodAppliesTheFolderAndLogsNoRecoveryKey(@TempDir Path folder) throws Exception {
        var json = new ObjectMapper();
        String header = "apiVersion: spillway/v1\n";
        String files = json.writeValueAsString(Map.of("appliance.yaml", header, "buckets/photos.yaml", header,
                "targets/cold.yaml", header + "type: directory\nencryption: on\npath: " + folder.resolve("cold")));
        Process helm = new ProcessBuilder(Artifacts.tools().resolve("helm").toString(), "template",
                "../appliance/deploy/helm/spillway",
                "--set", Deployments.VALUES + ",image.tag=1,config.prune=true", "--set-json", "config.files=" + files,
                "--set", "podLabels.azure\\.workload\\.identity/use=true")
                .redirectErrorStream(true).start();
        String rendered = new String(helm.getInputStream().readAllBytes(), UTF_8);
        assertThat(helm.waitFor()).as(rendered).isZero();
        assertThat(rendered).contains("azure.workload.identity/use: \"true\"");
        List<String> command = new ArrayList<>();
        for (Object document : new Load(LoadSettings.builder().build()).loadAllFromString(rendered)) {
            JsonNode object = json.valueToTree(document);
            for (var file : object.path("data").properties()) {
                Files.writeString(folder.resolve(file.getKey()), file.getValue().asText());
            }
            object.at("/spec/template/spec/containers/1/command")
                    .forEach(word -> command.add(word.asText().replace("/etc/spillway", folder.toString())));
        }
        Path data = folder.resolve("data");
        Path log = folder.resolve("log");
        var container = new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(log.toFile());
        container.environment()
                .putAll(Map.of("POD_NAME", "spillway-0", "TMPDIR", folder.toString(), "SPILLWAY_DATA", data.toString(),
                        "SPILLWAY_BUILD", "never", "PATH", Artifacts.TOP + ":" + System.getenv("PATH")));
        try (var _ = ApplianceProcess.start(ApplianceProcess.Launch.on(data))) {
            Process applying = container.start();
            try {
                Poll.awaitThat("the apply", Duration.ofMinutes(3),
                        () -> contentOf(log.toFile(), UTF_8).contains("The folder is"));
            } finally {
                applying.destroy();
            }
            assertThat(Files.readAllLines(log)).containsExactly("This applies 2 changes.", "applied target cold",
                    "applied bucket photos",
                    "The folder is applied.");
            assertThat(CommandLine.of(data).done("bucket list")).contains("photos");
        }
    }
}
