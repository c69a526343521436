package io.spillway.bench;

import java.io.IOException;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The nodes of one cluster on this machine. */
final class Nodes implements AutoCloseable {
    private static final Pattern TOKEN = Pattern.compile("\"token\" ?: ?\"([^\"]+)\"");
    private static final Pattern LEADER = Pattern
            .compile("\"address\" ?: ?\"127.0.0.1:(\\d+)\", ?\"leads\" ?: ?true");

    private final Launcher launcher;
    private final List<Node> nodes = new ArrayList<>();

    /** @param port the node's cluster port */
    record Node(Appliance appliance, int port) {}

    Nodes(Launcher launcher) {
        this.launcher = launcher;
    }

    /** Starts three nodes that keep three copies. */
    static Nodes start(Launcher launcher, Path folder) throws IOException, InterruptedException {
        return start(launcher, folder, 3, List.of("storage-policies.triple=copies(3)",
                "storage-policies.twice=copies(2)", "storage-policy.default=triple"));
    }

    static Nodes start(Launcher launcher, Path folder, int count, List<String> settings)
            throws IOException, InterruptedException {
        Nodes started = new Nodes(launcher);
        try {
            for (int i = 0; i < count; i++) {
                started.add(launcher, folder.resolve("node-" + i), "127.0.0.1", freePorts(), settings);
            }
        } catch (IOException | InterruptedException e) {
            started.close();
            throw e;
        }
        return started;
    }

    void add(Launcher own, Path data, String host, int port, List<String> common)
            throws IOException, InterruptedException {
        List<String> settings = new ArrayList<>(common);
        settings.add("cluster.address=" + host + ":" + port);
        Optional<String> invitation = nodes.isEmpty()
                ? Optional.empty()
                : Optional.of(runAndMatch(TOKEN, "node", "invite", "--json").group(1));
        nodes.add(new Node(Appliance.start(own, data, settings, invitation), port));
    }

    static int freePorts() throws IOException {
        while (true) {
            try (ServerSocket one = new ServerSocket(0); ServerSocket _ = new ServerSocket(one.getLocalPort() + 1)) {
                return one.getLocalPort();
            } catch (IOException | IllegalArgumentException _) {
                // Try another pair of ports.
            }
        }
    }

    List<Node> all() {
        return List.copyOf(nodes);
    }

    Node first() {
        return nodes.getFirst();
    }

    Node leader() throws IOException, InterruptedException {
        int port = Integer.parseInt(runAndMatch(LEADER, "cluster", "status", "--json").group(1));
        return nodes.stream().filter(node -> node.port() == port).findFirst().orElseThrow();
    }

    /** Runs a command on the first node, and returns its output as one line. */
    String spillway(String... words) throws IOException, InterruptedException {
        List<String> all = new ArrayList<>(List.of(words));
        all.addAll(List.of("--data", first().appliance().data().toString()));
        return launcher.run(all).replaceAll("\\s+", " ");
    }

    /** Runs a command on the first node, and finds the pattern in its output. */
    Matcher runAndMatch(Pattern pattern, String... words) throws IOException, InterruptedException {
        String answer = spillway(words);
        Matcher matcher = pattern.matcher(answer);
        if (!matcher.find()) {
            throw new IOException("the appliance's output does not match " + pattern + ": " + answer);
        }
        return matcher;
    }

    @Override
    public void close() {
        nodes.forEach(node -> node.appliance().close());
    }
}
