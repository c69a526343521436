package io.spillway.system.thrasher;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.spillway.system.appliance.ApplianceProcess;
import io.spillway.system.appliance.ApplianceProcess.Launch;
import io.spillway.system.appliance.EmbeddedAppliance;
import io.spillway.system.appliance.PackagedAppliance;
import io.spillway.system.cluster.Nodes;
import io.spillway.system.command.AdminApi;
import io.spillway.system.command.CommandProcess;
import io.spillway.system.function.CommandLine;

import static org.assertj.core.api.Assertions.assertThat;

/** The processes of one cluster. Requests and commands go to its working nodes in turn. */
final class Site implements AutoCloseable {
    static final String DEFAULT = "default";
    private static final ObjectMapper JSON = new ObjectMapper();
    /** The export lets a release use its AOT cache too. */
    private static final String[] JVM = {"-XX:+UseSerialGC", "-Xmx256m",
            "--add-exports=java.base/jdk.internal.module=ALL-UNNAMED"};

    final List<Node> nodes = new CopyOnWriteArrayList<>();
    /** Whether every object was written with its full redundancy across nodes, and has lost none. */
    boolean pristine = true;
    Path lib;
    private final Path folder;
    private final List<String> settings;
    private final AtomicInteger turn = new AtomicInteger();
    private final boolean servesSwift;
    private int machines;

    final class Node {
        final Path data = folder.resolve("node-" + machines++);
        /** Not at 127.0.0.1, where an outgoing connection could take the port while the node is down. */
        final String address = "127.0.0.52:" + Nodes.freePorts();
        final String swift = "127.0.0.52:" + Nodes.freePorts();
        final List<Path> volumes = new ArrayList<>();
        volatile ApplianceProcess process;
        volatile boolean serving;
        private volatile URI s3;
        /** The build that this node runs. During a rolling upgrade, it can be older than the site's. */
        private volatile Path startedLib = lib;
        private boolean started;

        private Node(int disks) throws IOException {
            IntStream.range(0, disks).forEach(disk -> volumes.add(data.resolve("volume-" + disk)));
        }

        private Launch launch() {
            return plainLaunch(settings).of(lib).withJvmOptions(JVM);
        }

        /** Runs some steps while this node is replaced by one in the tests' JVM whose clock is wrong. */
        void withClockOffset(Duration offset, Callable<?> steps) throws Exception {
            stop();
            try (var node = EmbeddedAppliance.start(plainLaunch(settings), Clock.offset(Clock.systemUTC(), offset))) {
                s3 = node.s3();
                serving = true;
                steps.call();
            }
            start();
        }

        private Launch plainLaunch(List<String> assignments) {
            Launch plain = Launch.on(data).with(assignments.toArray(String[]::new));
            return (servesSwift ? plain.with("swift.address=" + swift) : plain).with(
                    "cluster.address=" + address,
                    "volumes=" + volumes.stream().map(Path::toString).collect(Collectors.joining(",")));
        }

        /** The options of a command that opens the data directory itself. */
        List<Object> configuration() {
            List<Object> options = new ArrayList<>(List.of("--data", data));
            launch().settings().forEach(setting -> options.addAll(List.of("--set", setting)));
            return options;
        }

        void start() throws Exception {
            join("");
        }

        void join(String invitation) throws Exception {
            process = ApplianceProcess.start(launch().joining(invitation));
            startedLib = lib;
            s3 = process.s3();
            started = true;
            serving = true;
        }

        void kill() throws IOException {
            serving = false;
            if (started) {
                started = false;
                Files.writeString(folder.resolve(data.getFileName() + ".log"), process.output(),
                        StandardOpenOption.CREATE, StandardOpenOption.APPEND);
                process.close();
            }
        }

        void stop() throws Exception {
            serving = false;
            assertThat(process.stop()).as("exit code of %s", this).isZero();
            kill();
        }

        @Override
        public String toString() {
            return Site.this + "/" + data.getFileName();
        }
    }

    Site(Path folder, Path lib, List<String> settings, boolean servesSwift) throws IOException {
        this.servesSwift = servesSwift;
        this.folder = Files.createDirectories(folder);
        this.lib = lib;
        this.settings = settings;
    }

    /** The first node has the disks to hold erasure-coded objects alone, and a spare. */
    Node newNode() throws IOException {
        nodes.add(new Node(nodes.isEmpty() ? 4 : 2));
        return nodes.getLast();
    }

    void growTo(int count) throws Exception {
        while (nodes.size() < count) {
            String invitation = nodes.isEmpty() ? "" : json(DEFAULT, "node invite").get("token").asText();
            newNode().join(invitation);
        }
    }

    /** All at once, since each waits for a quorum. */
    void start() throws Exception {
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            for (Future<Node> start : nodes.stream().filter(node -> !node.serving).map(node -> threads.submit(() -> {
                node.start();
                return node;
            })).toList()) {
                start.get();
            }
        }
        awaitNodes();
    }

    void awaitNodes() throws Exception {
        Unavailable.await("all nodes of " + this, () -> json(DEFAULT, "cluster status"),
                status -> !status.findValuesAsText("answers").contains("false"));
    }

    /** Requires that each running node answers the client by itself, which needs its metadata to be current. */
    void requireEveryNodeServes(Client client, String path) throws Exception {
        for (Node node : nodes.stream().filter(each -> each.serving).toList()) {
            Client.Response _ = Unavailable.retry(() -> client.send(node.s3, "GET", path));
        }
    }

    boolean isUp() {
        return nodes.stream().anyMatch(node -> node.serving);
    }

    Node next() throws Unavailable {
        List<Node> serving = nodes.stream().filter(node -> node.serving).toList();
        if (serving.isEmpty()) {
            throw new Unavailable(this + " is down");
        }
        return serving.get(turn.getAndIncrement() % serving.size());
    }

    URI s3() throws Unavailable {
        return next().s3;
    }

    CommandProcess attempt(String namespace, String words, Object... more) throws Unavailable {
        Node node = next();
        return command(node.startedLib, words,
                Stream.concat(Stream.of(more), Stream.of("--data", node.data, "--namespace", namespace)).toList());
    }

    /** Repeats a command until it succeeds, as an operator would while a cluster elects its leader. */
    String run(String namespace, String words, Object... more) throws Exception {
        return Unavailable.await("spillway %s %s at %s".formatted(words, List.of(more), this),
                () -> attempt(namespace, words, more), command -> {
                    assertThat(command.code()).as(command.err()).isNotEqualTo(2);
                    // With 4, these two still answer in full: something is lost, or a bucket is at risk.
                    return command.code() == 0
                            || command.code() == 4 && List.of("object lost", "bucket protection").contains(words);
                }).out();
    }

    int formatLevel() throws Exception {
        return json(DEFAULT, "cluster upgrade status").get("level").asInt();
    }

    JsonNode json(String namespace, String words, Object... more) throws Exception {
        return JSON.readTree(run(namespace, words, Stream.concat(Stream.of(more), Stream.of("--json")).toArray()));
    }

    /** Sends one request without a body to the REST API. */
    JsonNode request(String method, String route) throws Unavailable {
        var api = new AdminApi(next().data);
        try {
            return api.send(method, route);
        } catch (IOException e) {
            throw new Unavailable(e.toString());
        }
    }

    /** Runs a command that opens a data directory. */
    CommandProcess offline(String words, List<Object> options) {
        return command(lib, words, options);
    }

    /** Runs a command with the given build's command line, since a newer one refuses an older node's answers. */
    private static CommandProcess command(Path lib, String words, List<Object> options) {
        if (lib.equals(PackagedAppliance.lib())) {
            return new CommandLine(options).run(words);
        }
        try {
            return CommandProcess.ofRelease(lib,
                    Stream.concat(Stream.of(words.split(" ", -1)), options.stream()).toArray());
        } catch (IOException | InterruptedException e) {
            throw new AssertionError("spillway " + words + " did not run to its end", e);
        }
    }

    /** Kills every node. */
    @Override
    public void close() throws IOException {
        for (Node node : nodes) {
            node.kill();
        }
    }

    @Override
    public String toString() {
        return folder.getFileName().toString();
    }
}
