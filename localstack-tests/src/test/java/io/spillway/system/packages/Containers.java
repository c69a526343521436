package io.spillway.system.packages;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.spillway.system.appliance.Bucket;
import io.spillway.system.appliance.Poll;
import io.spillway.system.packages.ThrowawayMachine.Said;
import org.junit.jupiter.api.Assumptions;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Runs the unpacked image without a container engine. Each container listens on a loopback address of its own instead of 0.0.0.0,
 * unless {@link #isolate} was called. Its name resolves only after {@link Container#publish}.
 */
final class Containers implements AutoCloseable {
    private static final Path SCRIPT = Path.of("servers", "container.sh").toAbsolutePath();
    private static final Duration TIMEOUT = Duration.ofMinutes(4);

    private final Path folder;
    private final Path root;
    private final Path hosts;
    private final JsonNode image;
    private final String subnet = "127.93." + ProcessHandle.current().pid() % 256 + ".";
    private final List<Container> all = new ArrayList<>();
    /** Keeps a network namespace alive until its input ends. */
    private Optional<Process> network = Optional.empty();

    /**
     * A container as Compose or Kubernetes describes it.
     *
     * @param arguments empty for those of the image
     * @param files the content of mounted files, by path
     * @param volumes the names of volumes, by mount point; that of a read-only one ends in {@code :ro}
     */
    record Spec(String host, List<String> arguments, Map<String, String> environment, Map<String, String> files,
            Map<String, String> volumes) {}

    Containers(Path folder) throws IOException, InterruptedException {
        Assumptions.assumeTrue(Artifacts.run("unshare", "--mount", "true").code() == 0, "not run: mounts need root");
        Artifacts.tools();
        this.folder = folder;
        root = folder.resolve("rootfs");
        Path archive = Artifacts.endingIn(".oci.tar");
        image = new ObjectMapper()
                .readTree(Artifacts.succeed("skopeo", "inspect", "--config", "--raw", "docker-archive:" + archive))
                .get("config");
        String layout = folder.resolve("layout") + ":test";
        Artifacts.succeed("skopeo", "copy", "oci-archive:" + archive, "oci:" + layout);
        Artifacts.succeed("umoci", "raw", "unpack", "--image", layout, root);
        // A container engine provides this link, and the launcher needs it.
        Files.createSymbolicLink(Files.createDirectories(root.resolve("dev")).resolve("fd"), Path.of("/proc/self/fd"));
        hosts = root.resolve("etc/hosts");
        forgetNames();
        Files.writeString(root.resolve("etc/nsswitch.conf"), "hosts: files\n");
    }

    /** Gives the containers one network of their own, as those of a pod have, so that they can listen on 0.0.0.0. */
    void isolate() throws IOException {
        Process holder = new ProcessBuilder("unshare", "--net", "sh", "-c", "ip link set lo up && echo up && cat")
                .redirectErrorStream(true).start();
        network = Optional.of(holder);
        assertThat(holder.inputReader().readLine()).isEqualTo("up");
    }

    void forgetNames() throws IOException {
        Files.writeString(hosts, "127.0.0.1 localhost\n");
    }

    static List<String> strings(JsonNode array) {
        List<String> strings = new ArrayList<>();
        array.forEach(element -> strings.add(element.asText()));
        return strings;
    }

    List<Container> create(List<Spec> specs) {
        for (Spec spec : specs) {
            all.add(new Container(spec, subnet + (all.size() + 1)));
        }
        return List.copyOf(all);
    }

    @Override
    public void close() {
        all.forEach(Container::kill);
        network.ifPresent(Process::destroy);
    }

    final class Container {
        private String address;
        private final Path log;
        private Spec spec;
        private Process process;

        private Container(Spec spec, String address) {
            this.spec = spec;
            this.address = address;
            log = folder.resolve(address + ".log");
        }

        Container publish() throws IOException {
            Files.writeString(hosts, address + " " + spec.host + "\n", StandardOpenOption.APPEND);
            return this;
        }

        /** Gives the name another address, as happens when a container is created again. */
        Container readdress() throws IOException {
            Files.writeString(hosts, Files.readString(hosts).replace(address + " ", address + "0 "));
            address += "0";
            return this;
        }

        Container redefine(Spec changed) {
            spec = changed;
            return this;
        }

        Container start() throws IOException, InterruptedException {
            List<String> command = strings(image.get("Entrypoint"));
            command.addAll(spec.arguments.isEmpty() ? strings(image.get("Cmd")) : spec.arguments);
            process = new ProcessBuilder(inside(command)).redirectErrorStream(true).redirectOutput(log.toFile())
                    .start();
            return this;
        }

        /** Waits for a text in the output of the latest start, and returns all output. */
        String await(String text) throws IOException {
            Poll.until(TIMEOUT, () -> Optional.of(Files.readString(log)).filter(output -> output.contains(text)),
                    process::isAlive);
            String output = Files.readString(log);
            assertThat(output).as(spec.host).contains(text);
            return output;
        }

        void awaitHealthy() throws IOException, InterruptedException {
            await("ready s3=");
            shell("until " + healthCheck() + "; do ((SECONDS < 120)) || exit 1; sleep 0.5; done").successful();
        }

        String healthCheck() {
            return image.at("/Healthcheck/Test/1").asText();
        }

        Said shell(String script) throws IOException, InterruptedException {
            return Artifacts.run(inside(List.of("bash", "-c", script)).toArray());
        }

        Bucket bucket(String name) {
            return new Bucket(URI.create("http://" + address + ":9320"),
                    StaticCredentialsProvider.create(
                            AwsBasicCredentials.create(Deployments.ACCESS_KEY, Deployments.SECRET_KEY)),
                    name, 10);
        }

        int exitCode() throws InterruptedException {
            assertThat(process.waitFor(TIMEOUT)).as("%s has exited", spec.host).isTrue();
            return process.exitValue();
        }

        /** Sends SIGTERM to the entry point, and returns its exit code. */
        int stop() throws InterruptedException {
            process.children().flatMap(ProcessHandle::children).forEach(ProcessHandle::destroy);
            return exitCode();
        }

        void kill() {
            if (process != null) {
                // The init process of a PID namespace exits last, so all locks and ports are free afterwards.
                process.children().findAny().orElse(process.toHandle()).destroyForcibly();
                process.onExit().join();
            }
        }

        private List<String> inside(List<String> command) throws IOException, InterruptedException {
            List<String> words = new ArrayList<>(List.of(SCRIPT.toString(), root.toString(), image.get("User").asText(),
                    image.get("WorkingDir").asText()));
            for (Map.Entry<String, String> mount : spec.volumes.entrySet()) {
                Path volume = folder.resolve("volume-" + mount.getValue());
                if (!Files.exists(volume)) {
                    Artifacts.succeed("cp", "-a", root + mount.getKey(), volume);
                    Files.createDirectory(volume.resolve("lost+found"));
                }
                words.add(volume + ":" + mount.getKey());
            }
            for (Map.Entry<String, String> file : spec.files.entrySet()) {
                words.add(Files.writeString(folder.resolve("file-" + UUID.randomUUID()), file.getValue()) + ":"
                        + file.getKey());
            }
            words.add("--");
            if (network.isPresent()) {
                words.addAll(0, List.of("nsenter", "--net=/proc/" + network.get().pid() + "/ns/net"));
                words.addAll(strings(image.get("Env")));
            } else {
                strings(image.get("Env")).forEach(variable -> words.add(variable.replace("0.0.0.0", address)));
                // These are the defaults for 0.0.0.0, but not for a loopback address.
                words.addAll(List.of("SPILLWAY_ADMIN_TLS_ENABLED=yes", "SPILLWAY_ADMIN_METRICS=token"));
            }
            spec.environment.forEach((name, value) -> words.add(name + "=" + value));
            words.addAll(command);
            return words;
        }
    }
}
