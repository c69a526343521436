package io.spillway.demo;

import java.io.IOException;
import java.net.ServerSocket;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

import io.spillway.admin.AdminClient.RefusedException;
import io.spillway.admin.AdminClient.UnreachableException;
import io.spillway.admin.ClusterAnswer;
import io.spillway.admin.ClusterAnswer.NodeAnswer;
import io.spillway.admin.ClusterAnswer.RepairAnswer;
import io.spillway.demo.ApplianceChild.Launch;
import io.spillway.demo.ObjectReader.StoredObject;

/** The nodes of a tour, and the steps that the tours of clusters share. */
abstract class ClusterTour implements Tour {
    static final long POLL_MILLIS = 200;
    static final Duration TIMEOUT = Duration.ofMinutes(5);

    final Narration narration;
    final CommandText commands;
    final DemoFolder folder;
    final Children children;
    final SourceFiles files;
    final List<ApplianceChild> nodes = new ArrayList<>();
    /** The cluster address of each node. */
    final List<String> addresses = new ArrayList<>();
    final Queue<StoredObject> acknowledged = new ConcurrentLinkedQueue<>();

    ClusterTour(Terminal terminal, Children children, SourceFiles files) {
        this.narration = terminal.narration();
        this.commands = terminal.commands();
        this.folder = terminal.folder();
        this.children = children;
        this.files = files;
    }

    ApplianceChild start(List<Object> more) throws Exception {
        int number = nodes.size() + 1;
        String address = "127.0.0.1:" + freePorts();
        List<Object> words = new ArrayList<>(List.of("--set", "cluster.address=" + address));
        words.addAll(more);
        Launch launch = Launch.ofNode(number, folder.nodeFolder(number), folder.nodeLog(number),
                folder.nodeFolder(1).resolve("credentials")).withArguments(words);
        narration.printCommand(commands.formatSpillwayCommand(launch.arguments().toArray()));
        ApplianceChild node = ApplianceChild.start(children, launch);
        nodes.add(node);
        addresses.add(address);
        return node;
    }

    private static int freePorts() throws IOException {
        while (true) {
            try (ServerSocket one = new ServerSocket(0); ServerSocket _ = new ServerSocket(one.getLocalPort() + 1)) {
                return one.getLocalPort();
            } catch (IOException | IllegalArgumentException _) {
                // Try another pair of ports.
            }
        }
    }

    void joinNode(String... how) throws Exception {
        narration.printCommand(commands.formatSpillwayCommand(commandArguments(how)));
        String token = nodes.getFirst().administration()
                .inviteNode(how.length > 1 ? Map.of("replaces", how[1]) : Map.of());
        ApplianceChild _ = start(List.of("--join", token));
    }

    Object[] commandArguments(String... how) {
        List<Object> words = new ArrayList<>(List.of(how[0].matches("invite|replace|remove") ? "node" : "cluster"));
        words.addAll(List.of(how));
        words.addAll(List.of("--data", folder.nodeFolder(1)));
        return words.toArray();
    }

    /** Waits until every object is on two nodes. */
    RepairAnswer awaitReplicas(Instant since) throws Exception {
        long end = System.nanoTime() + TIMEOUT.toNanos();
        while (true) {
            ClusterAnswer cluster = nodes.getFirst().administration().cluster();
            RepairAnswer repair = cluster.repair();
            if (repair != null && !repair.running() && repair.single() == 0 && repair.waiting() == 0
                    && !Instant.parse(repair.time()).isBefore(since.minusSeconds(1))) {
                return repair;
            }
            if (System.nanoTime() - end > 0) {
                throw new DemoException("re-replication did not finish in time: " + cluster);
            }
            TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
        }
    }

    String nodeAt(String address) throws UnreachableException, RefusedException, DemoException {
        return nodes.getFirst().administration().cluster().nodes().stream()
                .filter(node -> node.address().equals(address)).map(NodeAnswer::node).findFirst()
                .orElseThrow(() -> new DemoException("no node is at " + address));
    }

    boolean verifyAtEveryNode(String howMany) throws Exception {
        for (int number : running()) {
            List<ReadBack.Difference> differences;
            try (Narration.ProgressCounter count = narration.startCounter("Reading objects at node " + number,
                    acknowledged.size())) {
                differences = new ReadBack(nodes.get(number - 1).s3()).findDifferences(acknowledged,
                        _ -> count.runStep());
            }
            if (!differences.isEmpty()) {
                throw new DemoException("node " + number + " has " + differences.size()
                        + " missing or changed objects: " + differences.stream().limit(5).toList());
            }
        }
        narration.printLine("%,d objects on %s nodes, 0 missing, 0 changed".formatted(acknowledged.size(), howMany));
        return true;
    }

    @Override
    public ApplianceChild appliance() {
        return nodes.getFirst();
    }

    /** Closes the clients and leaves the nodes running. */
    @Override
    public void close() {
        nodes.forEach(ApplianceChild::close);
    }

    private List<Integer> running() {
        return IntStream.rangeClosed(1, nodes.size())
                .filter(number -> nodes.get(number - 1).process().process().isAlive())
                .boxed().toList();
    }

    @Override
    public void printNextSteps() throws DemoException, InterruptedException {
        for (int number : running()) {
            narration.printLine("\nNode " + number);
            nodes.get(number - 1).printAddresses(narration, commands);
        }
        narration.printLine("\nAny node serves any request. Try this in another terminal:");
        narration.printCommand(commands.formatSpillwayCommand(commandArguments("status")));
    }
}
