package io.spillway.system.cluster;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;

import io.spillway.system.appliance.Bucket;
import io.spillway.system.appliance.Poll;
import software.amazon.awssdk.core.exception.SdkException;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Three nodes and their clients in a network of their own, in which connections fail in one direction. Each node runs as another user,
 * since all have one address, and the user is what the network's rules can tell them apart by.
 */
final class OneWayCut {
    private static final int FIRST_USER = 5000;
    /** So that users without a name can use the folders and programs of this one. */
    private static final String RIGHTS = "-all,+dac_override,+dac_read_search,+fowner";
    /** Longer than it takes to notice, so that what comes of it is seen too. */
    private static final Duration CUT = Duration.ofSeconds(20);
    /** Connections between nodes are tried again at growing intervals. */
    private static final Duration BACK = Duration.ofMinutes(2);

    private final Nodes nodes;

    OneWayCut(Nodes nodes) {
        this.nodes = nodes;
    }

    /** Which connections fail. */
    private enum Direction {
        TO_IT, FROM_IT
    }

    /** Takes a folder and the number of rounds. Run in a network namespace that has nothing yet. */
    public static void main(String[] arguments) throws Exception {
        prepareNetwork();
        try (Nodes nodes = Nodes.start(Path.of(arguments[0]), 3, OneWayCut::asUser)) {
            OneWayCut network = new OneWayCut(nodes);
            for (int round = 0; round < Integer.parseInt(arguments[1]); round++) {
                for (Direction direction : Direction.values()) {
                    String name = direction.name().toLowerCase(Locale.ROOT).replace('_', '-') + "-" + round;
                    network.cut(nodes.leader(0), direction, "leader-" + name);
                    network.cut((nodes.leader(0) + 1) % 3, direction, "follower-" + name);
                }
            }
        }
    }

    static void prepareNetwork() throws IOException, InterruptedException {
        ip("link", "set", "lo", "up");
        // Room for rules before the one by which this machine reaches itself.
        ip("rule", "add", "pref", "10", "table", "local");
        ip("rule", "del", "pref", "0");
    }

    static String[] asUser(int node) {
        return new String[]{"setpriv", "--reuid", String.valueOf(FIRST_USER + node), "--inh-caps", RIGHTS,
                "--ambient-caps", RIGHTS};
    }

    private static void ip(String... words) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of("ip"));
        command.addAll(List.of(words));
        if (new ProcessBuilder(command).inheritIO().start().waitFor() != 0) {
            throw new IOException(String.join(" ", command) + " failed");
        }
    }

    void rule(String change, int from, int to) throws IOException, InterruptedException {
        int user = FIRST_USER + from;
        ip("rule", change, "pref", "1", "uidrange", user + "-" + user, "ipproto", "tcp", "dport",
                nodes.port(to) + "-" + (nodes.port(to) + 1), "blackhole");
    }

    private void rules(String change, int victim, Direction direction) throws IOException, InterruptedException {
        for (int other : others(victim)) {
            switch (direction) {
                case FROM_IT -> rule(change, victim, other);
                case TO_IT -> rule(change, other, victim);
            }
        }
    }

    private static int[] others(int victim) {
        return IntStream.range(0, 3).filter(node -> node != victim).toArray();
    }

    private void cut(int victim, Direction direction, String name) throws Exception {
        int[] others = others(victim);
        try (Clients one = Clients.start(nodes, others[0], name + "-one");
                Clients two = Clients.start(nodes, others[1], name + "-two");
                Clients inside = Clients.start(nodes, victim, name + "-inside");
                NewKeys once = new NewKeys(nodes, others[0], name + "-once")) {
            one.awaitMore();
            two.awaitMore();
            inside.awaitMore();
            long begun = System.nanoTime();
            rules("add", victim, direction);
            one.awaitMore();
            two.awaitMore();
            Duration pause = Duration.ofNanos(System.nanoTime() - begun);
            Thread.sleep(CUT);
            one.awaitMore();
            one.stopWithoutErrors();
            String answer = ask(one, victim);
            rules("del", victim, direction);
            two.awaitMore();
            two.stopWithoutErrors();
            // Its own clients may have had no answer.
            inside.stop();
            Poll.awaitThat("an answer of the node that was cut off", BACK, () -> answers(victim, name + "-one"));
            for (int node = 0; node < 3; node++) {
                one.audit(node);
                two.audit(node);
                inside.audit(node);
            }
            once.audit();
            nodes.awaitEqualFiles();
            System.out.println("ok " + name + ": " + (one.acknowledged() + two.acknowledged())
                    + " acknowledged writes at the others, which went on within " + pause.toMillis()
                    + " ms; the node itself " + answer);
        }
    }

    private boolean answers(int node, String name) {
        try (Bucket bucket = nodes.bucket(node, name)) {
            return !bucket.keys().isEmpty();
        } catch (IOException | SdkException _) {
            return false;
        }
    }

    /** A node that is cut off may refuse, and not answer what is old. */
    private static String ask(Clients clients, int victim) throws Exception {
        try {
            clients.audit(victim);
            return "answered right";
        } catch (SdkException e) {
            assertThat(e).hasMessageContaining("503");
            return "refused";
        }
    }
}
