package io.spillway.system.transfer;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Predicate;
import java.util.stream.Stream;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.spillway.system.appliance.Poll;
import io.spillway.system.appliance.RunningAppliance;
import io.spillway.system.command.AdminApi;
import io.spillway.system.command.CommandProcess;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;

import static org.assertj.core.api.Assertions.assertThat;

/** The command line of the appliance on a data directory. */
public record Operator(Path data) {
    static final Instant OLD = Instant.parse("2015-03-04T05:06:07.123456789Z");
    static final Duration SOON = Duration.ofMinutes(3);

    CommandProcess run(Object... words) {
        return CommandProcess.within(Stream.concat(Stream.of(words), Stream.of("--data", data)).toArray());
    }

    /** The JSON answer of a command that ends with this exit code. */
    JsonNode exits(int code, Object... words) {
        CommandProcess command = run(Stream.concat(Stream.of(words), Stream.of("--json")).toArray());
        assertThat(command.code()).as(command.out() + command.err()).isEqualTo(code);
        try {
            return new ObjectMapper().readTree(command.out());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    JsonNode ask(Object... words) {
        return exits(0, words);
    }

    /** Runs a command, and limits its work for each object. The limits leave room for the node's periodic work. */
    JsonNode askWithin(RunningAppliance appliance, int objects, double statementsEach, Object... command)
            throws Exception {
        Map<String, Double> limits = Map.of("spillway_directory_commands_total", 0.1,
                "spillway_directory_statements_total", statementsEach, "spillway_target_calls_total", 0.2);
        Map<String, Double> before = new HashMap<>();
        for (String name : limits.keySet()) {
            before.put(name, metric(appliance, name));
        }
        JsonNode answer = ask(command);
        for (String name : limits.keySet()) {
            assertThat((metric(appliance, name) - before.get(name)) / objects)
                    .as("%s for each object of %s", name, List.of(command))
                    .isLessThan(limits.get(name));
        }
        return answer;
    }

    double metric(RunningAppliance appliance, String name) throws Exception {
        String token = Files.readString(data.resolve("admin-token")).strip();
        try (HttpClient http = HttpClient.newHttpClient()) {
            return http.send(HttpRequest.newBuilder(appliance.admin().resolve("/metrics"))
                    .header("Authorization", "Bearer " + token).build(), BodyHandlers.ofString()).body().lines()
                    .filter(line -> line.startsWith(name))
                    .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' ')))).reduce(Double::sum)
                    .orElseThrow();
        }
    }

    /** What a command that fails says, on one line. */
    String refusal(Object... words) {
        CommandProcess command = run(words);
        assertThat(command.code()).as(command.out() + command.err()).isOne();
        return command.err().replaceAll("\\s+", " ");
    }

    /** Polls a transfer until the condition holds. */
    JsonNode await(String id, Predicate<JsonNode> condition) throws IOException {
        Poll.awaitThat("a state of transfer " + id, SOON, () -> condition.test(transfer(id)));
        return transfer(id);
    }

    /** Waits for the end of a transfer, which must give this exit code, and returns the transfer. */
    JsonNode awaitExit(int code, String id) {
        exits(code, "job", "wait", id);
        return transfer(id);
    }

    /** Returns the plan, progress and report of a transfer. */
    JsonNode transfer(String id) {
        return new AdminApi(data).get("/v1/transfers/" + id);
    }

    /** Kind and name of each finding. */
    List<String> findings(JsonNode job) {
        List<String> findings = new ArrayList<>();
        ask("job", "findings", id(job))
                .forEach(finding -> findings.add(finding.get("kind").asText() + " " + finding.get("name").asText()));
        return findings;
    }

    Path apply(String bucket, String rules, String... moreLines) throws IOException {
        Path file = Files.writeString(Files.createTempFile(data.getParent(), "policy", ".yaml"), """
                apiVersion: spillway/v1
                policy: %s
                applies: { containers: [%s] }
                rules: [%s]
                """.formatted(bucket, bucket, rules) + String.join("\n", moreLines));
        ask("policy", "apply", file, "--yes");
        return file;
    }

    static String id(JsonNode job) {
        return job.get("transfer").asText();
    }

    /** The number of objects at a JSON pointer. */
    static long objects(JsonNode job, String pointer) {
        return job.requiredAt(pointer + "/objects").asLong();
    }

    public static S3Client s3(URI endpoint, AwsCredentialsProvider credentials) {
        return S3Client.builder().endpointOverride(endpoint).credentialsProvider(credentials).region(Region.US_EAST_1)
                .forcePathStyle(true).build();
    }

    static byte[] bytes(String seed, int size) {
        byte[] bytes = new byte[size];
        new Random(seed.hashCode()).nextBytes(bytes);
        return bytes;
    }

    /** Writes a file that was last modified and read at {@link #OLD}. */
    static Path oldFile(Path folder, String name, int size) throws IOException {
        Path file = folder.resolve(name);
        Files.createDirectories(file.getParent());
        Files.write(file, bytes(name, size));
        Files.setAttribute(file, "lastAccessTime", FileTime.from(OLD));
        return Files.setLastModifiedTime(file, FileTime.from(OLD));
    }

    /** Runs a shell script in a folder, and returns its output. */
    static String sh(Path folder, String script) throws IOException, InterruptedException {
        Process shell = new ProcessBuilder("sh", "-ec", script).directory(folder.toFile()).redirectErrorStream(true)
                .start();
        String output = new String(shell.getInputStream().readAllBytes(), StandardCharsets.ISO_8859_1);
        assertThat(shell.waitFor()).as(output).isZero();
        return output;
    }
}
