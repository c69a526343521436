package io.spillway.system.azure;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.ServiceLoader;
import java.util.regex.Pattern;

import io.spillway.cloud.api.CloudException;
import io.spillway.cloud.api.CloudStore;
import io.spillway.cloud.api.provider.InvalidTargetException;
import io.spillway.cloud.api.provider.TargetCredentials;
import io.spillway.cloud.api.provider.TargetOptions;
import io.spillway.cloud.api.provider.TargetProvider;
import io.spillway.system.server.ScriptedServer;

/** A running Azurite with one container. It ends with {@link #close} or with this JVM. */
public final class Azurite implements AutoCloseable {
    private static final String CONTAINER = "archive";
    private static final Pattern CONNECTION = Pattern.compile("(DefaultEndpointsProtocol=.*)\n");

    private final ScriptedServer server;
    private final String connection;

    private Azurite(ScriptedServer server) throws IOException {
        this.server = server;
        connection = CONNECTION.matcher(server.output()).results().findFirst().orElseThrow().group(1);
    }

    /** Installs it if need be. */
    public static Azurite start() throws IOException {
        return new Azurite(ScriptedServer.start("azurite.sh", List.of(CONTAINER),
                server -> CONNECTION.matcher(server.output()).find()));
    }

    /** The options of {@code target add}, whose credentials file is written here. */
    public List<String> place(String prefix, Path credentials) throws IOException {
        Files.writeString(credentials, connection + "\n");
        return List.of("--type", "azure", "--bucket", CONTAINER, "--prefix", prefix, "--credentials",
                credentials.toString());
    }

    /** Opens a store as the appliance does. */
    public CloudStore open(String prefix) throws InvalidTargetException {
        TargetProvider provider = ServiceLoader.load(TargetProvider.class).stream().map(ServiceLoader.Provider::get)
                .filter(one -> one.type().equals("azure")).findFirst().orElseThrow();
        TargetCredentials credentials = new TargetCredentials(Map.of("connection_string", connection));
        Map<String, String> options = Map.of("bucket", CONTAINER, "prefix", prefix, "class", "Cold");
        return provider.open(provider.settings(new TargetOptions("azure", options, credentials, List.of())),
                () -> credentials, _ -> true);
    }

    /** The names of the blobs under a prefix, including it. */
    public List<String> names(String prefix) throws InvalidTargetException, CloudException {
        try (CloudStore container = open("")) {
            return container.listAll(prefix, 1000).stream().map(item -> item.key().value()).toList();
        }
    }

    @Override
    public void close() throws IOException {
        server.close();
    }
}
