package io.spillway.appliance.command;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpHeaders;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.util.Map;
import java.util.Optional;

import io.spillway.appliance.configuration.Configuration;
import io.spillway.appliance.wiring.Appliance;
import io.spillway.cluster.api.account.CredentialsFile;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;

import static org.assertj.core.api.Assertions.assertThat;

/** A whole appliance with the target cold and the buckets films and parts, which tests write through Swift. */
abstract class ServedScenario extends DisasterScenario {
    private final HttpClient http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    Appliance node;
    private HttpHeaders login;

    @BeforeEach
    void serveWithTarget() throws Exception {
        serve(folder.resolve("data"));
        run(0, "target add cold --encryption off --off-site --type directory --path " + folder.resolve("cold"));
        swift("PUT", "films", "");
        swift("PUT", "parts", "");
    }

    void serve(Path data, String... settings) throws Exception {
        var configuration = new Configuration.Builder();
        for (String setting : settings) {
            configuration.set(setting);
        }
        InstantSource time = () -> Instant.now().plus(ahead);
        node = Appliance.start(
                configuration.dataDirectory(data.toString()).s3("127.0.0.1:0")
                        .adminAddress("127.0.0.1:0").set("swift.address=127.0.0.1:0").set("tier.release-grace=0s")
                        .build(),
                "test",
                Map.of(), time.withZone(ZoneOffset.UTC), Optional.empty());
        Map<String, String> key = CredentialsFile.read(node.data().resolve("credentials"));
        login = http.send(HttpRequest.newBuilder(node.swift().orElseThrow())
                .header("X-Auth-User", key.get("aws_access_key_id"))
                .header("X-Auth-Key", key.get("aws_secret_access_key")).build(), BodyHandlers.discarding()).headers();
    }

    @AfterEach
    void close() {
        http.close();
        node.close();
    }

    /** A millisecond in which nothing was written. */
    static Instant moment() throws Exception {
        Instant moment = Instant.now().plusMillis(2);
        await(() -> Instant.now().isAfter(moment.plusMillis(2)));
        return moment;
    }

    void apply(String buckets, String lines) throws Exception {
        run(0, "policy apply --yes " + Files.writeString(folder.resolve("safe.yaml"),
                "apiVersion: spillway/v1\npolicy: safe\napplies: { containers: ['" + buckets + "'] }\n" + lines));
    }

    String swift(String method, String path, String body) throws Exception {
        return send(request(method, path, body));
    }

    HttpRequest.Builder request(String method, String path, String body) {
        return HttpRequest.newBuilder(URI.create(login.firstValue("X-Storage-Url").orElseThrow() + "/" + path))
                .header("X-Auth-Token", login.firstValue("X-Auth-Token").orElseThrow())
                .method(method, BodyPublishers.ofString(body));
    }

    String send(HttpRequest.Builder request) throws Exception {
        HttpResponse<String> response = http.send(request.build(), BodyHandlers.ofString());
        assertThat(response.statusCode()).as(response.body()).isBetween(200, 204);
        return response.body();
    }

    /** Returns the output without its line breaks. */
    String run(int code, String command) {
        CommandRun run = CommandRun.of((Object[]) (command + " --data " + node.data()).split(" "));
        String output = (run.out() + run.err()).replaceAll("\\s+", " ");
        assertThat(run.code()).as("%s: %s", command, output).isEqualTo(code);
        return output;
    }
}
