package io.spillway.system.packages;

import java.io.IOException;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;

import io.spillway.system.appliance.Poll;
import org.junit.jupiter.api.Assumptions;

import static java.nio.charset.StandardCharsets.UTF_8;

/**
 * A machine that runs user data as EC2 would, on a file system and a network of its own. LocalStack only notes down what it is told to
 * start, and gives it an address at random: all those lead here.
 */
final class CloudInstance implements AutoCloseable {
    private static final Path SCRIPT = Path.of("servers", "cloud_instance.sh").toAbsolutePath();
    /** This machine, as the instance sees it; both ranges belong to nobody else here. */
    private static final String GATEWAY = "198.18.0.1";
    private static final String ADDRESSES = "54.214.0.0/16";
    private static final Duration PATIENCE = Duration.ofMinutes(5);

    private final Path output;
    private final Process process;
    private final PrintStream input;
    private final ServerSocket relay;
    private int ended;

    /** Where this is not allowed, the test ends as not run, with the reason. */
    CloudInstance(Path folder, URI cloud) throws IOException {
        Files.createDirectories(folder);
        this.output = folder.resolve("output.log");
        ProcessBuilder builder = new ProcessBuilder(SCRIPT.toString(), folder.resolve("machine").toString(), GATEWAY,
                ADDRESSES).redirectErrorStream(true).redirectOutput(output.toFile());
        this.process = builder.start();
        this.input = new PrintStream(process.getOutputStream(), true, UTF_8);
        boolean network = Poll
                .until(PATIENCE, () -> said().contains("network\n") ? Optional.of(true) : Optional.empty(),
                        process::isAlive)
                .isPresent();
        Assumptions.assumeTrue(network, () -> "not run: a machine with a network of its own needs root: " + said());
        this.relay = new ServerSocket();
        relay.bind(new InetSocketAddress(InetAddress.getByName(GATEWAY), 0));
        Thread.startVirtualThread(() -> accept(cloud));
    }

    /** The cloud's services, as both this machine and the instance reach them. */
    URI cloud() {
        return URI.create("http://" + GATEWAY + ":" + relay.getLocalPort());
    }

    private void accept(URI cloud) {
        while (!relay.isClosed()) {
            try {
                Socket caller = relay.accept();
                Socket called = new Socket(cloud.getHost(), cloud.getPort());
                Thread.startVirtualThread(() -> pass(caller, called));
                Thread.startVirtualThread(() -> pass(called, caller));
            } catch (IOException _) {
                // It was closed, or the cloud is gone: the caller sees that.
            }
        }
    }

    private static void pass(Socket from, Socket to) {
        try (from; to) {
            from.getInputStream().transferTo(to.getOutputStream());
        } catch (IOException _) {
            // Either side may hang up.
        }
    }

    /** Runs its user data, or a command once these have ended, and answers what that said with its exit code. */
    String run(String line) throws IOException {
        int before = said().length();
        ended++;
        input.println(line);
        Poll.until(PATIENCE, () -> said().split("ended with ", -1).length > ended && said().endsWith("\n")
                ? Optional.of(true)
                : Optional.empty(), process::isAlive)
                .orElseThrow(() -> new IOException(line + " did not end; it said: " + said()));
        return said().substring(before);
    }

    /** Returns all that the instance has printed. */
    String said() {
        try {
            return Files.readString(output);
        } catch (IOException e) {
            return e.toString();
        }
    }

    @Override
    public void close() throws IOException {
        relay.close();
        process.destroyForcibly();
        try {
            process.waitFor();
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }
}
