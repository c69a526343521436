package io.spillway.system.packages;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.spillway.system.packages.Containers.Spec;
import io.spillway.system.packages.ThrowawayMachine.Said;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;

import static org.assertj.core.api.Assertions.assertThat;

/** Renders the Compose file and the chart with their own tools, and reads the containers that they describe. */
final class Deployments {
    static final String ACCESS_KEY = "root-of-the-test";
    static final String SECRET_KEY = "secret-of-the-test";
    static final String CLUSTER_SECRET = "0123456789abcdef0123456789abcdef";
    static final String VALUES = "image.repository=localhost/spillway,rootKey.existingSecret=keys,cluster.existingSecret=keys,buckets={kept,spare}";
    private static final Map<String, String> SECRET = Map.of("access-key", ACCESS_KEY, "secret-key", SECRET_KEY,
            "cluster-secret", CLUSTER_SECRET);
    private static final ObjectMapper JSON = new ObjectMapper();

    private Deployments() {}

    static List<Spec> compose(String secretFile) throws IOException, InterruptedException {
        JsonNode project = JSON.readTree(
                Artifacts.succeed("env", "SPILLWAY_IMAGE=localhost/spillway", "SPILLWAY_ROOT_ACCESS_KEY=" + ACCESS_KEY,
                        "SPILLWAY_ROOT_SECRET_KEY=" + SECRET_KEY, "SPILLWAY_BUCKETS=kept,spare",
                        Artifacts.tools().resolve("docker-compose"), "-f",
                        Artifacts.TOP.resolve("deploy/compose/compose.yaml"), "config", "--format", "json"));
        List<Spec> specs = new ArrayList<>();
        for (Map.Entry<String, JsonNode> named : project.get("services").properties()) {
            JsonNode service = named.getValue();
            Map<String, String> environment = new HashMap<>();
            service.get("environment").properties()
                    .forEach(variable -> environment.put(variable.getKey(), variable.getValue().asText()));
            Map<String, String> volumes = new HashMap<>();
            service.get("volumes")
                    .forEach(volume -> volumes.put(volume.get("target").asText(), volume.get("source").asText()));
            specs.add(new Spec(named.getKey(), Containers.strings(service.path("command")), environment,
                    Map.of(service.at("/secrets/0/target").asText(), secretFile), volumes));
        }
        return specs;
    }

    static Said helm(String verb, String values) throws IOException, InterruptedException {
        return Artifacts.run(Artifacts.tools().resolve("helm"), verb, Artifacts.endingIn(".tgz"), "--namespace",
                "storage", "--set", VALUES, "--set", values);
    }

    static List<Spec> chart(int replicas) throws IOException, InterruptedException {
        Map<String, JsonNode> objects = new HashMap<>();
        for (Object document : new Load(LoadSettings.builder().build())
                .loadAllFromString(helm("template", "replicas=" + replicas).successful())) {
            JsonNode object = JSON.valueToTree(document);
            objects.put(object.get("kind").asText() + "/" + object.at("/metadata/name").asText(), object);
        }
        JsonNode set = objects.get("StatefulSet/release-name-spillway");
        String service = set.at("/spec/serviceName").asText();
        assertThat(set.at("/spec/podManagementPolicy").asText()).isEqualTo("Parallel");
        assertThat(objects.get("Service/" + service).at("/spec/publishNotReadyAddresses").asBoolean()).isTrue();

        JsonNode container = set.at("/spec/template/spec/containers/0");
        Map<String, String> mounts = new HashMap<>();
        container.get("volumeMounts")
                .forEach(mount -> mounts.put(mount.get("name").asText(), mount.get("mountPath").asText()));
        Map<String, String> files = new HashMap<>();
        for (JsonNode volume : set.at("/spec/template/spec/volumes")) {
            String mount = mounts.get(volume.get("name").asText()) + "/";
            volume.at("/secret/items").forEach(
                    item -> files.put(mount + item.get("path").asText(), SECRET.get(item.get("key").asText())));
            if (volume.has("configMap")) {
                objects.get("ConfigMap/" + volume.at("/configMap/name").asText()).get("data").properties()
                        .forEach(file -> files.put(mount + file.getKey(), file.getValue().asText()));
            }
        }
        String claim = mounts.get(set.at("/spec/volumeClaimTemplates/0/metadata/name").asText());
        return IntStream.range(0, set.at("/spec/replicas").asInt())
                .mapToObj(ordinal -> set.at("/metadata/name").asText() + "-" + ordinal)
                .map(pod -> new Spec(pod + "." + service + ".storage.svc.cluster.local",
                        Containers.strings(container.get("args")),
                        environment(container, pod), files, Map.of(claim, pod)))
                .toList();
    }

    /** Resolves references as the kubelet does: a value can name only the variables before it. */
    private static Map<String, String> environment(JsonNode container, String pod) {
        Map<String, String> environment = new HashMap<>();
        for (JsonNode variable : container.get("env")) {
            String value = variable.at("/valueFrom/fieldRef/fieldPath").asText().equals("metadata.name")
                    ? pod
                    : SECRET.getOrDefault(variable.at("/valueFrom/secretKeyRef/key").asText(),
                            variable.path("value").asText());
            for (Map.Entry<String, String> earlier : environment.entrySet()) {
                value = value.replace("$(" + earlier.getKey() + ")", earlier.getValue());
            }
            environment.put(variable.get("name").asText(), value);
        }
        return environment;
    }
}
