package io.spillway.system.packages;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.spillway.system.appliance.Bucket;
import io.spillway.system.packages.Containers.Container;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.services.s3.model.NoSuchBucketException;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** The image, started with the settings that the Compose file and the chart render. */
@Tag("packages")
class ContainersIT {
    @TempDir
    Path folder;
    private Containers containers;

    @BeforeEach
    void unpack() throws Exception {
        containers = new Containers(folder);
    }

    @AfterEach
    void stop() {
        if (containers != null) {
            containers.close();
        }
    }

    @Test
    void onePodTiersWithoutRootOnAReadOnlyFileSystem() throws Exception {
        Container pod = containers.create(Deployments.chart(1)).getFirst();
        assertThat(pod.shell("id -un; touch /mnt/archive/file").output()).startsWith("spillway\n")
                .contains("Read-only file system");
        pod.shell("SPILLWAY_JAVA_OPTS=-XX:AOTMode=on spillway node version").successful();
        pod.start().awaitHealthy();
        try (Bucket bucket = pod.bucket("kept")) {
            TieringJob.run(bucket, "/var/lib/spillway/cold", pod::shell);
        }
        try (Bucket spare = pod.bucket("spare")) {
            spare.remove();
            assertThat(pod.stop()).isZero();
            assertThat(pod.shell(pod.healthCheck()).code()).isOne();
            pod.start().awaitHealthy();
            assertThatThrownBy(spare::keys).isInstanceOf(NoSuchBucketException.class);
        }
    }

    @Test
    void aPodAnswersProbesGuardsItsAdminPortAndConfirmsTheRecoveryKeyUnattended() throws Exception {
        String header = "apiVersion: spillway/v1\n";
        Map<String, JsonNode> chart = Deployments.render("config.existingSecret=keys",
                "config.files=" + new ObjectMapper().writeValueAsString(Map.of("appliance.yaml", header,
                        "targets/cold.yaml", header + "type: directory\npath: /var/lib/spillway/cold\n"
                                + "recovery-key: {env: RECOVERY_KEY}\n")));
        containers.isolate();
        List<Container> pod = containers.create(
                List.of(Deployments.containers(chart, 0).getFirst(), Deployments.containers(chart, 1).getFirst()));
        Container node = pod.getFirst();
        node.start().awaitHealthy();
        for (String probe : List.of("startupProbe", "livenessProbe", "readinessProbe")) {
            JsonNode request = Deployments.container(chart, 0).get(probe).get("httpGet");
            node.shell("wget -O - %s://127.0.0.1:9321%s".formatted(request.path("scheme").asText("http"),
                    request.get("path").asText())).successful();
        }

        String key = node.shell("spillway key recovery generate 2>/dev/null").successful().strip();
        String log = pod.getLast().shell("""
                RECOVERY_KEY='%s' %s >/tmp/log 2>&1 &
                until [[ $(</tmp/log) == *"The folder is"* ]]; do sleep 0.2; done
                cat /tmp/log""".formatted(key,
                String.join(" ", Containers.strings(Deployments.container(chart, 1).get("command"))))).successful();
        assertThat(log).contains("applied target cold", "The folder is applied.").doesNotContain(key);
        assertThat(node.shell("spillway status --json").successful().replaceAll("\\s", "")).contains("\"alarms\":[]");

        String token = new ObjectMapper()
                .readTree(node.shell("spillway key admin create prometheus --role viewer --json").successful())
                .get("token").asText();
        String scrape = "wget -O - --ca-certificate data/admin-tls.crt %s://localhost:9321/metrics %s";
        String bearer = "--header 'Authorization: Bearer " + token + "'";
        assertThat(node.shell(scrape.formatted("https", bearer)).successful()).contains("spillway_accounts");
        assertThat(node.shell(scrape.formatted("https", "")).output()).contains("401");
        assertThat(node.shell(scrape.formatted("http", bearer)).output()).contains("400");
    }

    @Test
    void composeNodesThatStartAtOnceFormOneClusterAndKeepIt() throws Exception {
        List<Container> nodes = containers.create(Deployments.compose(Deployments.CLUSTER_SECRET + "\n"));
        nodes.getLast().redefine(Deployments.compose("\uFEFF" + Deployments.CLUSTER_SECRET + "\r\n").getLast());
        // What a join leaves if it is killed before the data directory is complete.
        nodes.get(1).shell("spillway node init && mv $SPILLWAY_DATA/identity{,.new}").successful();
        for (Container node : nodes) {
            node.publish().start();
        }
        for (Container node : nodes) {
            node.awaitHealthy();
        }
        try (Bucket bucket = nodes.get(1).bucket("kept")) {
            TieringJob.run(bucket, "/mnt/archive/cold", nodes.getLast()::shell);
        }
        assertAllServeTheObject(nodes);

        nodes.forEach(Container::kill);
        containers.forgetNames();
        nodes.get(2).publish().start();
        nodes.get(1).publish().start();
        assertAllServeTheObject(nodes.subList(1, 3));
        nodes.getFirst().publish().start();
        assertAllServeTheObject(nodes);

        assertThat(nodes.getLast().stop()).isZero();
        assertAllServeTheObject(List.of(nodes.getLast().readdress().start()));

        Container first = nodes.getFirst();
        first.kill();
        first.shell("rm -r $SPILLWAY_DATA").successful();
        first.redefine(Deployments.compose("x".repeat(32)).getFirst()).start().await("has a different cluster secret");
        assertThat(first.exitCode()).isOne();
    }

    @Test
    void aPodGrowsIntoAClusterAndDoesNotFoundAnotherAfterLosingItsDisk() throws Exception {
        List<Container> pods = containers.create(Deployments.chart(3));
        Container first = pods.getFirst();
        first.redefine(Deployments.chart(1).getFirst()).start().awaitHealthy();
        // Small enough to be stored with the metadata, so the test need not wait for repair to copy it.
        byte[] early = "before the cluster".getBytes(UTF_8);
        try (Bucket bucket = first.bucket("spare")) {
            bucket.put("early", early);
        }
        pods.get(2).start().await("does not resolve");
        pods.get(2).publish();
        pods.get(1).publish().start().await("its name does not resolve");
        assertThat(first.stop()).isZero();
        first.redefine(Deployments.chart(3).getFirst()).publish().start();
        for (Container pod : pods) {
            pod.awaitHealthy();
        }

        pods.forEach(Container::kill);
        first.shell("rm -r $SPILLWAY_DATA").successful();
        first.start().await("cannot be reached");
        pods.get(1).start();
        pods.get(2).start().awaitHealthy();
        String output = first.await("spillway node replace ");
        first.shell("test ! -e $SPILLWAY_DATA/identity").successful();
        String remedy = Pattern.compile("spillway node replace [0-9a-f-]+").matcher(output).results().findFirst()
                .orElseThrow().group();
        pods.get(2).shell(remedy).successful();
        first.awaitHealthy();

        // The replacement counts towards the quorum.
        pods.get(1).kill();
        first.awaitHealthy();
        try (Bucket bucket = first.bucket("spare")) {
            assertThat(bucket.read("early")).contains(early);
            bucket.put("late", early);
        }
    }

    private static void assertAllServeTheObject(List<Container> nodes) throws Exception {
        for (Container node : nodes) {
            node.awaitHealthy();
            try (Bucket bucket = node.bucket("kept")) {
                assertThat(bucket.read(TieringJob.KEY)).contains(TieringJob.body());
            }
        }
    }
}
