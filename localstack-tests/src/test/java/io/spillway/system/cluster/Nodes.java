package io.spillway.system.cluster;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.IntFunction;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import io.spillway.cluster.api.FreePorts;
import io.spillway.cluster.api.LiveFolder;
import io.spillway.cluster.api.view.DirectoryRows;
import io.spillway.system.appliance.ApplianceCredentials;
import io.spillway.system.appliance.ApplianceProcess;
import io.spillway.system.appliance.ApplianceProcess.Launch;
import io.spillway.system.appliance.Bucket;
import io.spillway.system.appliance.EmbeddedAppliance;
import io.spillway.system.appliance.PackagedAppliance;
import io.spillway.system.appliance.Poll;
import io.spillway.system.appliance.RunningAppliance;
import io.spillway.system.command.CommandProcess;
import io.spillway.system.function.CommandLine;
import org.apache.hc.client5.http.DnsResolver;
import software.amazon.awssdk.http.apache5.Apache5HttpClient;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;

import static org.assertj.core.api.Assertions.assertThat;

/** Some nodes of one cluster, each with a data directory of its own. They are processes unless a method says otherwise. */
public final class Nodes implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofMinutes(5);
    private static final Pattern TOKEN = Pattern.compile("--join (\\S+)");
    private static final Pattern LEADER = Pattern.compile("127\\.0\\.0\\.1:(\\d+) +leader");

    private final Path folder;
    /** The same for all, each at an address of its own, as on machines of their own. */
    private final int s3Port;
    private final IntFunction<String[]> starters;
    private final String[] settings;
    private final List<Launch> launches = new ArrayList<>();
    private final List<Integer> ports = new ArrayList<>();
    private final List<RunningAppliance> running = new ArrayList<>();

    private Nodes(Path folder, IntFunction<String[]> starters, String... settings) throws IOException {
        this.folder = folder;
        s3Port = FreePorts.reserve();
        this.starters = starters;
        this.settings = settings;
    }

    /** Starts the first, and has the others join one by one. In a setting, {data} stands for the node's data directory. */
    public static Nodes start(Path folder, int count, String... settings) throws IOException, InterruptedException {
        return start(folder, count, _ -> new String[0], settings);
    }

    /** @param starters commands that start each, as {@link Launch#startedBy} */
    static Nodes start(Path folder, int count, IntFunction<String[]> starters, String... settings)
            throws IOException, InterruptedException {
        Nodes nodes = new Nodes(folder, starters, settings);
        try {
            for (int i = 0; i < count; i++) {
                nodes.add();
            }
        } catch (IOException | InterruptedException | AssertionError e) {
            nodes.close();
            throw e;
        }
        return nodes;
    }

    /** Starts node 0 as a process, which a failover test can kill, and the other nodes in the tests' JVM. */
    public static Nodes startForLossOfLeader(Path folder, int count) throws IOException, InterruptedException {
        Nodes nodes = start(folder, 1);
        try {
            for (int i = 1; i < count; i++) {
                nodes.addEmbedded();
            }
        } catch (IOException | AssertionError e) {
            nodes.close();
            throw e;
        }
        return nodes;
    }

    /** Returns node 0, after transferring the leadership to it if another node has won an election. */
    public ApplianceProcess leadingProcess() throws IOException {
        if (leader(0) != 0) {
            transferLeadershipByLocks(0);
        }
        return node(0);
    }

    void transferLeadershipByLocks(int index) throws IOException {
        CommandLine cli = CommandLine.of(data(index));
        List<String> others = new ArrayList<>();
        for (int other = 0; other < launches.size(); other++) {
            if (other != index) {
                others.add(id(other));
            }
        }
        for (String other : others) {
            Poll.awaitThat("the lock", TIMEOUT, () -> cli.run("node lock", other).code() == 0);
        }
        Poll.awaitThat("the leadership of node " + index, TIMEOUT, () -> leader(index) == index);
        for (String other : others) {
            Poll.awaitThat("the unlock", TIMEOUT, () -> cli.run("node unlock", other).code() == 0);
        }
    }

    String id(int index) throws IOException {
        Pattern line = Pattern.compile("([0-9a-f-]{36}) +" + Pattern.quote(address(index)));
        return Poll.until(TIMEOUT, () -> line.matcher(spillway(0, "cluster", "status")).results().findFirst(),
                () -> true).orElseThrow(() -> new AssertionError("the status omits node " + index)).group(1);
    }

    void add() throws IOException, InterruptedException {
        add(PackagedAppliance.lib());
    }

    /** @param lib the jars of the build that the node runs */
    void add(Path lib, String... own) throws IOException, InterruptedException {
        int port = freePorts();
        Launch launch = nextLaunch(port).with(own).of(lib);
        register(ApplianceProcess.start(invited(launch)), launch, port);
    }

    /** Adds a node that runs in the tests' JVM, and therefore cannot be killed. */
    void addEmbedded() throws IOException {
        int port = freePorts();
        Launch launch = nextLaunch(port);
        register(EmbeddedAppliance.start(invited(launch)), launch, port);
    }

    private Launch nextLaunch(int port) {
        Path data = folder.resolve("node-" + launches.size());
        return Launch.on(data).at("127.0.0." + (2 + launches.size()) + ":" + s3Port)
                .with("cluster.address=127.0.0.1:" + port, "metachunk.size=1MiB")
                .with(Stream.of(settings).map(setting -> setting.replace("{data}", data.toString()))
                        .toArray(String[]::new))
                .startedBy(starters.apply(launches.size()));
    }

    private Launch invited(Launch launch) {
        return launches.isEmpty() ? launch : launch.joining(invitation("invite"));
    }

    private void register(RunningAppliance node, Launch launch, int port) {
        running.add(node);
        launches.add(launch);
        ports.add(port);
    }

    String invitation(String... words) {
        List<Object> command = new ArrayList<>(List.of("node"));
        command.addAll(List.of(words));
        command.addAll(List.of("--data", launches.getFirst().data()));
        CommandProcess invited = CommandProcess.within(command.toArray());
        Matcher token = TOKEN.matcher(invited.out());
        if (!token.find()) {
            throw new AssertionError("no invitation: " + invited);
        }
        return token.group(1);
    }

    public static int freePorts() throws IOException {
        return FreePorts.reserve();
    }

    public ApplianceProcess node(int index) {
        return (ApplianceProcess) running.get(index);
    }

    /** Returns a node, whether it is a process or runs in the tests' JVM. */
    public RunningAppliance running(int index) {
        return running.get(index);
    }

    /** Where the others reach it, and at the next one. */
    int port(int index) {
        return ports.get(index);
    }

    /** As the others name it. */
    String address(int index) {
        return "127.0.0.1:" + ports.get(index);
    }

    public Path data(int index) {
        return launches.get(index).data();
    }

    /** The chunk files of a node, also those that are being written. */
    List<Path> chunks(int index) {
        try (Stream<Path> files = LiveFolder.walk(data(index))) {
            return files.filter(file -> file.getFileName().toString().matches("[0-9a-f]{32}")
                    && Files.isRegularFile(file)).toList();
        } catch (UncheckedIOException _) {
            // One was removed just then.
            return chunks(index);
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    /** Which one leads, as another one knows. */
    public int leader(int asked) {
        Matcher leader = LEADER.matcher(spillway(asked, "cluster", "status"));
        return leader.find() ? ports.indexOf(Integer.parseInt(leader.group(1))) : -1;
    }

    void restart(int index) throws IOException, InterruptedException {
        running.get(index).close();
        running.set(index, ApplianceProcess.start(launches.get(index)));
    }

    /** Restarts a node in the tests' JVM, which is cheaper than a process. It cannot be killed afterwards. */
    void restartEmbedded(int index) throws IOException {
        running.get(index).close();
        launches.set(index, launches.get(index).of(PackagedAppliance.lib()));
        running.set(index, EmbeddedAppliance.start(launches.get(index)));
    }

    /** Stops a node as an operator would, and starts another build in its place. */
    void restartWith(int index, Path lib) throws IOException, InterruptedException {
        if (running(index) instanceof ApplianceProcess node) {
            int _ = node.stop();
        }
        launches.set(index, launches.get(index).of(lib));
        restart(index);
    }

    /** Starts other builds in the place of all nodes, which have stopped. */
    void restartAllWith(IntFunction<Path> libs) throws IOException, InterruptedException {
        for (int i = 0; i < launches.size(); i++) {
            launches.set(i, launches.get(i).of(libs.apply(i)));
        }
        restartAll();
    }

    /** All at once, since each waits for the others. */
    void restartAll() throws IOException, InterruptedException {
        List<Thread> starts = new ArrayList<>();
        Queue<Exception> problems = new ConcurrentLinkedQueue<>();
        for (int i = 0; i < launches.size(); i++) {
            int index = i;
            starts.add(Thread.ofVirtual().start(() -> {
                try {
                    restart(index);
                } catch (IOException e) {
                    problems.add(e);
                } catch (InterruptedException e) {
                    Thread.currentThread().interrupt();
                }
            }));
        }
        for (Thread start : starts) {
            start.join();
        }
        if (!problems.isEmpty()) {
            StringBuilder said = new StringBuilder("these did not start: " + problems);
            for (RunningAppliance any : running) {
                if (any instanceof ApplianceProcess node && node.isAlive()) {
                    said.append("\n\na node said:\n").append(node.output());
                }
            }
            throw new AssertionError(said.toString());
        }
    }

    /**
     * Waits until all nodes have the same rows. Clients have stopped, but background work still saves its progress, so
     * the replicas of each file are read in direct succession.
     */
    void awaitEqualFiles() throws IOException {
        List<String> files = awaitEqual("their files", DirectoryRows::listFiles);
        assertThat(files).hasSizeGreaterThan(1);
        for (String file : files) {
            awaitEqual(file, directory -> Files.exists(directory.resolve(file))
                    ? DirectoryRows.rowsOf(directory.resolve(file))
                    : List.of());
        }
    }

    private interface DirectoryQuery {
        List<String> read(Path directory) throws IOException, SQLException;
    }

    private List<String> awaitEqual(String subject, DirectoryQuery query) throws IOException {
        List<String> differences = new ArrayList<>();
        return Poll.<List<String>>until(Duration.ofMinutes(2), () -> {
            differences.clear();
            try {
                List<String> first = query.read(data(0).resolve("directory"));
                for (int i = 1; i < launches.size(); i++) {
                    List<String> other = query.read(data(i).resolve("directory"));
                    if (!first.equals(other)) {
                        differences.add("only at node 0: %s; only at node %d: %s".formatted(
                                sampleMissing(first, other), i, sampleMissing(other, first)));
                    }
                }
                return Optional.of(first).filter(_ -> differences.isEmpty());
            } catch (SQLException | UncheckedIOException e) {
                // A node has opened or closed the file just then.
                differences.add(e.toString());
                return Optional.empty();
            }
        }, () -> true).orElseThrow(() -> new AssertionError("nodes differ in " + subject + ": " + differences));
    }

    private static List<String> sampleMissing(List<String> rows, List<String> from) {
        return rows.stream().filter(Predicate.not(Set.copyOf(from)::contains)).limit(5).toList();
    }

    /** Asks a node, and answers what the command has printed. */
    String spillway(int asked, String... words) {
        List<Object> command = new ArrayList<>(List.of(words));
        command.addAll(List.of("--data", data(asked)));
        return CommandProcess.within(command.toArray()).out();
    }

    /** How a node is started. */
    Launch launch(int index) {
        return launches.get(index);
    }

    /** As ordinary clients see it, which try again after 503: whoever was writing to a node that is killed gets one. */
    Bucket bucket(int index, String name) throws IOException {
        return new Bucket(running(index).s3(), ApplianceCredentials.of(data(0)), name, 3);
    }

    /** For clients that want to know the outcome of each attempt. */
    Bucket withoutRetries(int index, String name) throws IOException {
        return new Bucket(running(index).s3(), ApplianceCredentials.of(data(0)), name);
    }

    /** An ordinary client that knows one name for all nodes. */
    S3Client atOneName() throws IOException {
        return S3Client.builder().endpointOverride(URI.create("http://spillway.test:" + s3Port))
                .credentialsProvider(ApplianceCredentials.of(data(0))).region(Region.US_EAST_1).forcePathStyle(true)
                .httpClientBuilder(Apache5HttpClient.builder().dnsResolver(new DnsResolver() {
                    @Override
                    public InetAddress[] resolve(String host) throws UnknownHostException {
                        InetAddress[] all = new InetAddress[launches.size()];
                        for (int i = 0; i < all.length; i++) {
                            all[i] = InetAddress.getByAddress(host, new byte[]{127, 0, 0, (byte) (2 + i)});
                        }
                        return all;
                    }

                    @Override
                    public String resolveCanonicalHostname(String host) {
                        return host;
                    }
                })).build();
    }

    @Override
    public void close() throws IOException {
        for (RunningAppliance node : running) {
            node.close();
        }
    }
}
