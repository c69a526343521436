package io.spillway.system.command;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.spillway.cluster.datadirectory.DataDirectory.DataDirectoryException;
import io.spillway.cluster.datadirectory.RunFile;

/** The REST API of the node that runs on a data directory, for details that no command prints. */
public record AdminApi(Path data) {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    public JsonNode get(String route) {
        try {
            return send("GET", route);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Sends a request without a body, and throws unless it succeeds. */
    public JsonNode send(String method, String route) throws IOException {
        try (HttpClient http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
            RunFile running = RunFile.read(data).orElseThrow(() -> new IOException("no node runs on " + data));
            HttpRequest request = HttpRequest.newBuilder(running.admin().resolve(route)).timeout(TIMEOUT)
                    .header("Authorization", "Bearer " + Files.readString(data.resolve("admin-token")).strip())
                    .method(method, BodyPublishers.noBody()).build();
            HttpResponse<String> response = http.send(request, BodyHandlers.ofString());
            if (response.statusCode() / 100 != 2) {
                throw new IOException(method + " " + route + ": " + response.statusCode() + " " + response.body());
            }
            return new ObjectMapper().readTree(response.body());
        } catch (DataDirectoryException e) {
            throw new IOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException(e);
        }
    }
}
