package io.spillway.bench.cloud;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The simulator of Backblaze B2 that the system tests use, as a process with one bucket. */
public final class B2Simulator implements AutoCloseable {
    public static final String BUCKET = "bench-archive";
    private static final Path SCRIPT = Path.of("localstack-tests/servers/b2_simulator.sh");
    private static final Pattern FIELD = Pattern.compile("\"(\\w+)\": \"([^\"]*)\"");
    private static final Pattern CALLS = Pattern.compile("\"(b2_\\w+)\": \\{[^}]*\"all\": ([0-9]+)");
    private static final Set<String> UPLOADS = Set.of("b2_upload_file", "b2_upload_part");

    private final Process process;
    private final URI endpoint;
    private final String keys;

    private B2Simulator(Process process, URI endpoint, String keys) {
        this.process = process;
        this.endpoint = endpoint;
        this.keys = keys;
    }

    /**
     * Starts it, and installs it before if it was never used on this machine. The current folder is that of the
     * project.
     */
    public static B2Simulator start(String... options) throws IOException {
        // It ends with its standard input, and so with this process.
        Process process = new ProcessBuilder(Stream
                .concat(Stream.of(SCRIPT.toString(), "run", "0", "--bucket", BUCKET), Stream.of(options)).toList())
                .redirectError(ProcessBuilder.Redirect.INHERIT).start();
        BufferedReader output = process.inputReader(StandardCharsets.UTF_8);
        String ready = output.readLine();
        if (ready == null) {
            throw new IOException(SCRIPT + " did not start the simulator; see its output above");
        }
        Map<String, String> fields = new HashMap<>();
        FIELD.matcher(ready).results().forEach(field -> fields.put(field.group(1), field.group(2)));
        return new B2Simulator(process, URI.create(fields.getOrDefault("url", "")),
                "applicationKeyId = %s%napplicationKey = %s%n".formatted(fields.get("keyId"), fields.get("key")));
    }

    public URI endpoint() {
        return endpoint;
    }

    /** Writes the credentials file of a target. */
    public Path credentials(Path file) throws IOException {
        return Files.writeString(file, keys);
    }

    public void resetCounters() throws IOException {
        String _ = requestStatistics("DELETE", "");
    }

    /** Returns the requests counted since {@link #resetCounters}. */
    public CallCount calls() throws IOException {
        CallCount count = new CallCount();
        Map<String, Long> backups = calls("/backups");
        calls("").forEach((call, all) -> {
            long forBackups = backups.getOrDefault(call, 0L);
            count.add(call, UPLOADS.contains(call), "/backups", forBackups);
            count.add(call, UPLOADS.contains(call), "", all - forBackups);
        });
        return count;
    }

    private Map<String, Long> calls(String about) throws IOException {
        Map<String, Long> calls = new HashMap<>();
        Matcher each = CALLS.matcher(requestStatistics("GET", "?about=" + about));
        while (each.find()) {
            calls.put(each.group(1), Long.valueOf(each.group(2)));
        }
        return calls;
    }

    private String requestStatistics(String method, String query) throws IOException {
        var connection = (HttpURLConnection) endpoint.resolve("/simulator/statistics" + query).toURL().openConnection();
        connection.setRequestMethod(method);
        try (InputStream answer = connection.getInputStream()) {
            return new String(answer.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    @Override
    public void close() {
        process.destroy();
    }
}
