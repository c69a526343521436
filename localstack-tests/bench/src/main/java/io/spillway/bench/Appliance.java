package io.spillway.bench;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The appliance as a child process, started by the launcher that ships with it, on a data directory of its own. */
final class Appliance implements AutoCloseable {
    private static final Pattern READY = Pattern.compile("ready s3=(\\S+) admin=(\\S+)");

    private final Process process;
    private final URI endpoint;
    private final URI admin;
    private final Path data;

    private Appliance(Process process, Ready ready, Path data) {
        this.process = process;
        this.endpoint = ready.s3();
        this.admin = ready.admin();
        this.data = data;
    }

    /** The addresses from the appliance's ready line. */
    private record Ready(URI s3, URI admin) {}

    /** @param settings configuration entries as {@code key=value} */
    static Appliance start(Launcher launcher, Path data, List<String> settings)
            throws IOException, InterruptedException {
        return start(launcher, data, settings, Optional.empty());
    }

    /** @param invitation the token of a cluster to join */
    static Appliance start(Launcher launcher, Path data, List<String> settings, Optional<String> invitation)
            throws IOException, InterruptedException {
        List<String> arguments = new ArrayList<>(
                List.of("serve", "--data", data.toString(), "--s3", "127.0.0.1:0", "--admin", "127.0.0.1:0"));
        settings.forEach(setting -> arguments.addAll(List.of("--set", setting)));
        invitation.ifPresent(token -> arguments.addAll(List.of("--join", token)));
        Process process = launcher.command(arguments).redirectError(ProcessBuilder.Redirect.INHERIT).start();
        // The appliance must not outlive the load generator.
        Runtime.getRuntime().addShutdownHook(new Thread(process::destroyForcibly));
        try {
            return new Appliance(process, awaitReady(process), data);
        } catch (IOException | InterruptedException e) {
            process.destroyForcibly();
            throw e;
        }
    }

    private static Ready awaitReady(Process process) throws IOException, InterruptedException {
        CompletableFuture<Ready> endpoint = new CompletableFuture<>();
        Thread.ofVirtual().name("appliance output").start(() -> readOutput(process, endpoint));
        try {
            return endpoint.get(180, TimeUnit.SECONDS);
        } catch (ExecutionException | TimeoutException e) {
            throw new IOException("the appliance did not become ready; see its output above", e);
        }
    }

    private static void readOutput(Process process, CompletableFuture<Ready> endpoint) {
        try (BufferedReader output = process.inputReader(StandardCharsets.UTF_8)) {
            for (String line = output.readLine(); line != null; line = output.readLine()) {
                Matcher ready = READY.matcher(line);
                if (ready.lookingAt()) {
                    endpoint.complete(new Ready(URI.create(ready.group(1)), URI.create(ready.group(2))));
                }
            }
        } catch (IOException e) {
            endpoint.completeExceptionally(e);
        }
        endpoint.completeExceptionally(new IOException("its output ended"));
    }

    /** Returns the JVM's process ID, which it inherits from the launcher. */
    long pid() {
        return process.pid();
    }

    Path data() {
        return data;
    }

    URI admin() {
        return admin;
    }

    URI endpoint() {
        return endpoint;
    }

    /** Sends SIGKILL and waits for the exit. */
    void kill() throws InterruptedException {
        process.destroyForcibly().waitFor();
    }

    S3Load load(String bucket) throws IOException {
        return new S3Load(endpoint, Credentials.read(data.resolve("credentials")), bucket);
    }

    /** Returns the sum of a metric over all labels, or 0 if it is absent. */
    double metric(String name) throws IOException {
        return sum(get("/metrics"), name);
    }

    /** Adds up all series of a metric in Prometheus's text format. */
    static double sum(String metrics, String name) {
        return metrics.lines().filter(line -> line.startsWith(name + "{") || line.startsWith(name + " "))
                .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' ') + 1))).sum();
    }

    /** Prepares a request of the operator to the admin API. */
    HttpURLConnection request(String path) throws IOException {
        HttpURLConnection request = (HttpURLConnection) admin.resolve(path).toURL().openConnection();
        request.setRequestProperty("Authorization", "Bearer " + Files.readString(data.resolve("admin-token")).strip());
        return request;
    }

    String get(String path) throws IOException {
        try (InputStream answer = request(path).getInputStream()) {
            return new String(answer.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    /** Stops the appliance with SIGTERM, or with SIGKILL after 30 seconds. */
    @Override
    public void close() {
        process.destroy();
        try {
            if (!process.waitFor(30, TimeUnit.SECONDS)) {
                process.destroyForcibly();
            }
        } catch (InterruptedException _) {
            process.destroyForcibly();
            Thread.currentThread().interrupt();
        }
    }

    /** Returns the bytes that are alive in the heap after a full collection. */
    long liveHeap() throws IOException, InterruptedException {
        String histogram = jcmd("GC.class_histogram");
        return Long.parseLong(Pattern.compile("Total +\\d+ +(\\d+)").matcher(histogram).results().findFirst()
                .orElseThrow().group(1));
    }

    /** Counts the platform threads, except idle workers that their pool will end after its keep-alive time. */
    long countLastingThreads() throws IOException, InterruptedException {
        Pattern expiring = Pattern.compile("\\.poll\\(.*\\s+at java.util.concurrent.ThreadPoolExecutor.getTask");
        String dump = jcmd("Thread.print");
        return dump.lines().filter(line -> line.startsWith("\"")).count() - expiring.matcher(dump).results().count();
    }

    private String jcmd(String command) throws IOException, InterruptedException {
        Process jcmd = new ProcessBuilder(Path.of(System.getProperty("java.home"), "bin", "jcmd").toString(),
                String.valueOf(pid()), command).redirectErrorStream(true).start();
        String output = new String(jcmd.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        if (jcmd.waitFor() != 0) {
            throw new IOException("jcmd " + command + " failed: " + output);
        }
        return output;
    }
}
