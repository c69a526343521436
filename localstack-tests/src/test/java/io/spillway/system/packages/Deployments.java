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
    private static final String SET = "StatefulSet/release-name-spillway";
    private static final ObjectMapper JSON = new ObjectMapper();

    private Deployments() {}

    static List<Spec> compose(String secretFile) throws IOException, InterruptedException {
        JsonNode project = JSON.readTree(
                Artifacts.succeed("env", "SPILLWAY_IMAGE=localhost/spillway", "SPILLWAY_ROOT_ACCESS_KEY=" + ACCESS_KEY,
                        "SPILLWAY_ROOT_SECRET_KEY=" + SECRET_KEY, "SPILLWAY_BUCKETS=kept,spare",
                        Artifacts.tools().resolve("docker-compose"), "-f",
                        Artifacts.TOP.resolve("appliance/deploy/compose/compose.yaml"), "config", "--format", "json"));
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

    static Said helm(String verb, String values, String jsonValues) throws IOException, InterruptedException {
        return Artifacts.run(Artifacts.tools().resolve("helm"), verb, Artifacts.endingIn(".tgz"), "--namespace",
                "storage", "--set", VALUES, "--set", values, "--set-json", jsonValues);
    }

    static List<Spec> chart(int replicas) throws IOException, InterruptedException {
        return containers(render("replicas=" + replicas, "config.files={}"), 0);
    }

    /** Lints and renders the chart, and returns its objects by kind and name. */
    static Map<String, JsonNode> render(String values, String jsonValues) throws IOException, InterruptedException {
        helm("lint", values, jsonValues).successful();
        Map<String, JsonNode> objects = new HashMap<>();
        for (Object document : new Load(LoadSettings.builder().build())
                .loadAllFromString(helm("template", values, jsonValues).successful())) {
            JsonNode object = JSON.valueToTree(document);
            objects.put(object.get("kind").asText() + "/" + object.at("/metadata/name").asText(), object);
        }
        return objects;
    }

    static JsonNode container(Map<String, JsonNode> objects, int index) {
        return objects.get(SET).at("/spec/template/spec/containers/" + index);
    }

    /** Returns the container with this index in each pod. */
    static List<Spec> containers(Map<String, JsonNode> objects, int index) {
        JsonNode set = objects.get(SET);
        String service = set.at("/spec/serviceName").asText();
        assertThat(set.at("/spec/podManagementPolicy").asText()).isEqualTo("Parallel");
        assertThat(objects.get("Service/" + service).at("/spec/publishNotReadyAddresses").asBoolean()).isTrue();

        JsonNode container = container(objects, index);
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
        String claimName = set.at("/spec/volumeClaimTemplates/0/metadata/name").asText();
        boolean readOnly = container.get("volumeMounts").findParents("readOnly").stream()
                .anyMatch(mount -> mount.get("name").asText().equals(claimName));
        String claim = mounts.get(claimName) + (readOnly ? ":ro" : "");
        return IntStream.range(0, set.at("/spec/replicas").asInt())
                .mapToObj(ordinal -> set.at("/metadata/name").asText() + "-" + ordinal)
                .map(pod -> new Spec(pod + "." + service + ".storage.svc.cluster.local",
                        Containers.strings(container.path("args")),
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
