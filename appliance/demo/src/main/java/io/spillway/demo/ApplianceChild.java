package io.spillway.demo;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.ProcessBuilder.Redirect;
import java.lang.management.ManagementFactory;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import io.spillway.cluster.api.account.CredentialsException;
import io.spillway.cluster.api.file.FileErrors;
import io.spillway.demo.Children.ChildProcess;
import org.jspecify.annotations.Nullable;

/**
 * The appliance as a process of its own, started as this one was (the same Java, its flags, the same jars), with
 * clients of its two ports.
 */
final class ApplianceChild implements AutoCloseable {
    private static final String HOST = "127.0.0.1";
    /** The S3 port of each node; its admin port is the next one. Tests name others, to leave these to the user. */
    private static final List<Integer> S3_PORTS_BY_NODE = Stream
            .of(System.getProperty("spillway.demo.ports", "9320,9330,9340,9350,9360,9370").split(",", -1))
            .map(Integer::valueOf).toList();
    static final String ANY_PORT = HOST + ":0";
    private static final String MAIN = "io.spillway.appliance.Main";
    private static final Pattern READY = Pattern.compile("ready s3=(\\S+) admin=(\\S+) data=.*");
    private static final Pattern DASHBOARD_LINE = Pattern.compile("pages (\\S+).*");
    /** Startup takes seconds, but may take minutes on a busy machine. */
    private static final long START_SECONDS = 300;
    /** By default, a local copy is released an hour after its move. */
    private static final List<String> SETTINGS = List.of("tier.release-grace=0s", "tier.interval=1s");

    private final ChildProcess child;
    private final Launch launch;
    private final URI s3Address;
    private final URI adminAddress;
    private final S3Connection s3;
    private final Administration administration;

    private ApplianceChild(ChildProcess child, Launch launch, URI s3Address, URI adminAddress)
            throws DemoException, CredentialsException {
        this.child = child;
        this.launch = launch;
        this.s3Address = s3Address;
        this.adminAddress = adminAddress;
        this.s3 = S3Connection.open(s3Address, launch.credentials());
        this.administration = Administration.of(launch.data());
    }

    /**
     * The arguments that start a node.
     *
     * @param credentials the file with its clients' access key
     */
    record Launch(Path data, Path log, Path credentials, String s3, String admin, List<Object> extraArguments) {
        /** Uses the default ports, or any free ports if those are taken. */
        static Launch forFolder(DemoFolder folder) {
            return ofNode(1, folder.appliance(), folder.log(), folder.credentials());
        }

        /** On the ports of the node with this number, counted from 1, or on any if those are taken. */
        static Launch ofNode(int number, Path data, Path log, Path credentials) {
            int port = S3_PORTS_BY_NODE.get(number - 1);
            boolean free = isPortFree(port) && isPortFree(port + 1);
            return new Launch(data, log, credentials, free ? HOST + ":" + port : ANY_PORT,
                    free ? HOST + ":" + (port + 1) : ANY_PORT, List.of());
        }

        /** Sets extra arguments, which apply to the first start only. */
        Launch withArguments(List<Object> words) {
            return new Launch(data, log, credentials, s3, admin, words);
        }

        /** What follows {@code spillway} on the command line. */
        List<Object> arguments() {
            return Stream.concat(Stream.of("serve", "--data", data), options().stream()).toList();
        }

        /** The options of {@code serve} other than the data directory. */
        List<Object> options() {
            List<Object> arguments = new ArrayList<>(List.of("--s3", s3, "--admin", admin));
            SETTINGS.forEach(setting -> arguments.addAll(List.of("--set", setting)));
            arguments.addAll(extraArguments);
            return arguments;
        }

        private ProcessBuilder toProcessBuilder(List<String> javaOptions) {
            List<String> command = new ArrayList<>();
            command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
            // The inherited options come last, so that SPILLWAY_JAVA_OPTS overrides the demo's choice.
            command.addAll(javaOptions);
            command.addAll(ManagementFactory.getRuntimeMXBean().getInputArguments());
            command.add("-Dspillway.bound-to=" + ProcessHandle.current().pid());
            command.addAll(List.of("-cp", System.getProperty("java.class.path"), MAIN));
            arguments().forEach(argument -> command.add(argument.toString()));
            ProcessBuilder process = new ProcessBuilder(command)
                    .redirectError(Redirect.appendTo(log.toFile()));
            // Settings that the user has made for another appliance, such as TLS, are not for this one.
            process.environment().keySet().removeIf(name -> name.startsWith("SPILLWAY_"));
            return process;
        }

        private static boolean isPortFree(int port) {
            try (ServerSocket socket = new ServerSocket(port, 1, InetAddress.ofLiteral(HOST))) {
                return socket.isBound();
            } catch (IOException _) {
                return false;
            }
        }
    }

    /** Starts a node and waits until it is ready. */
    static ApplianceChild start(Children children, Launch launch)
            throws DemoException, CredentialsException, InterruptedException {
        return start(children, List.of(launch)).getFirst();
    }

    /** Starts several nodes concurrently and waits until all are ready. */
    static List<ApplianceChild> start(Children children, List<Launch> launches)
            throws DemoException, CredentialsException, InterruptedException {
        try {
            List<ChildProcess> processes = new ArrayList<>();
            for (Launch launch : launches) {
                processes.add(children.start(launch.toProcessBuilder(children.javaOptions())));
            }
            List<ApplianceChild> serving = new ArrayList<>();
            for (int i = 0; i < launches.size(); i++) {
                serving.add(awaitReady(processes.get(i), launches.get(i)));
            }
            return serving;
        } catch (IOException e) {
            throw new DemoException("the appliance could not be started: " + FileErrors.describe(e), e);
        }
    }

    private static ApplianceChild awaitReady(ChildProcess child, Launch launch)
            throws DemoException, CredentialsException, InterruptedException, IOException {
        Matcher ready = READY.matcher(readLine(child.process()));
        if (!ready.matches()) {
            throw new DemoException("the appliance did not start: " + lastLine(launch.log())
                    + "; its log is " + launch.log());
        }
        return new ApplianceChild(child, launch, URI.create(ready.group(1)), URI.create(ready.group(2)));
    }

    URI s3Address() {
        return s3Address;
    }

    URI adminAddress() {
        return adminAddress;
    }

    S3Connection s3() {
        return s3;
    }

    Administration administration() {
        return administration;
    }

    ChildProcess process() {
        return child;
    }

    /** Prints the command, sends SIGKILL, and returns when the process is gone. */
    void kill(Narration narration) throws InterruptedException {
        narration.printCommand("kill -9 " + child.process().pid());
        child.kill();
    }

    /** Restarts a stopped node with the same data directory and addresses. */
    ApplianceChild restart(Children children) throws DemoException, CredentialsException, InterruptedException {
        close();
        return start(children,
                new Launch(launch.data(), launch.log(), launch.credentials(), formatHostAndPort(s3Address),
                        formatHostAndPort(adminAddress), List.of()));
    }

    /** Closes the clients and leaves the appliance running. */
    @Override
    public void close() {
        s3.close();
        administration.close();
    }

    private static String formatHostAndPort(URI endpoint) {
        return endpoint.getHost() + ":" + endpoint.getPort();
    }

    void printAddresses(Narration narration, CommandText commands) throws DemoException, InterruptedException {
        narration.printLine(
                "\nDashboard    %s\nS3 endpoint  %s\nCredentials  %s".formatted(readDashboardLink(), s3Address,
                        commands.shortenPath(launch.credentials())));
    }

    /** Returns the dashboard's sign-in link from the second line of output. Call it only once. */
    String readDashboardLink() throws DemoException, InterruptedException {
        Matcher pages = DASHBOARD_LINE.matcher(readLine(child.process()));
        return pages.matches() ? pages.group(1) : adminAddress.toString();
    }

    /** Returns the next line of output, or an empty string if the process has exited. */
    private static String readLine(Process process) throws DemoException, InterruptedException {
        BufferedReader output = process.inputReader();
        CompletableFuture<@Nullable String> line = CompletableFuture.supplyAsync(() -> {
            try {
                return output.readLine();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
        try {
            String text = line.get(START_SECONDS, TimeUnit.SECONDS);
            return text == null ? "" : text;
        } catch (ExecutionException e) {
            throw new DemoException("the appliance's output could not be read: " + e.getCause(), e);
        } catch (TimeoutException e) {
            throw new DemoException("the appliance was not ready within " + START_SECONDS + " s", e);
        }
    }

    /** Returns the last line of a log, which explains why its process exited. */
    static String lastLine(Path log) throws IOException {
        List<String> lines = Files.exists(log) ? Files.readAllLines(log) : List.of();
        return lines.stream().filter(line -> !line.isBlank()).reduce((_, last) -> last).orElse("its log is empty");
    }
}
