package io.spillway.system.packages;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.spillway.system.packages.ThrowawayMachine.Said;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;

import static org.assertj.core.api.Assertions.assertThat;

/** Renders the chart with the real Helm. A value reaches the pod as it was written, or is refused by name. */
class ChartValuesIT {
    private static final Path CHART = Artifacts.TOP.resolve("appliance/deploy/helm/spillway");
    private static String helm;

    @TempDir
    private Path folder;

    @BeforeAll
    static void installHelm() throws IOException, InterruptedException {
        helm = Artifacts.succeed(Artifacts.TOP.resolve("localstack-tests/programs/helm_path.sh")).lines().toList()
                .getLast();
    }

    private Said render(String values) throws IOException, InterruptedException {
        Path required = Files.writeString(folder.resolve("required.yaml"), """
                image: {repository: localhost/spillway, tag: v1}
                rootKey: {existingSecret: keys}
                """);
        return Artifacts.run(helm, "template", CHART, "--values", required, "--values",
                Files.writeString(folder.resolve("values.yaml"), values));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            replicaCount: 3                                       | replicaCount
            persistence: {storageClassName: fast}                 | storageClassName
            resources: {limit: {memory: 4Gi}}                     | limit
            config: {prune: "false"}                              | prune
            extraEnv: [{name: A, value: 1.10}]                    | extraEnv
            image: {tag: 1.10}                                    | image.tag was read as a number
            buckets: [photos, 20270105]                           | a name in buckets was read as a number
            podLabels: {version: 1.10}                            | podLabels.version was read as a number
            configuration: {oidc: {client-id: 239847239847239847}} | configuration.oidc.client-id was read as a number
            """)
    void aValueThatWouldBeIgnoredOrChangedIsRefusedByName(String values, String message) throws Exception {
        Said said = render(values);

        assertThat(said.code()).as(said.output()).isNotZero();
        assertThat(said.output()).contains(message);
    }

    @Test
    void valuesReachThePodAsTheyWereWritten() throws Exception {
        String rendered = render("""
                image: {tag: "1.10"}
                buckets: [photos, "20270105"]
                podAnnotations: {prometheus.io/scrape: true, prometheus.io/port: "9321"}
                persistence: {size: 107374182400}
                configuration: {oidc: {client-id: "239847239847239847"}, s3: {connections: 20000000}}
                """).successful();

        var json = new ObjectMapper();
        JsonNode objects = json.valueToTree(Map.of("all",
                new Load(LoadSettings.builder().build()).loadAllFromString(rendered)));
        assertThat(objects.findValuesAsText("image")).containsExactly("localhost/spillway:1.10");
        assertThat(objects.findValuesAsText("value")).contains("photos,20270105");
        assertThat(objects.findValue("prometheus.io/scrape").textValue()).isEqualTo("true");
        assertThat(objects.findValue("storage").asText()).isEqualTo("107374182400");
        assertThat(objects.findValue("spillway.yaml").asText()).contains("\"239847239847239847\"", ":20000000");
    }
}
