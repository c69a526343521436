package io.spillway.bench.cloud;

import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** Microsoft's emulator of Azure Blob Storage, as a process with one container. */
public final class Azurite implements AutoCloseable {
    public static final String CONTAINER = "bench-archive";
    private static final String SCRIPT = "localstack-tests/servers/azurite.sh";

    private final Process process;
    private final String connection;

    private Azurite(Process process, String connection) {
        this.process = process;
        this.connection = connection;
    }

    /**
     * Installs it if need be, and starts it with its blobs in this folder. The current folder is that of the project.
     */
    public static Azurite start(Path folder) throws IOException {
        ProcessBuilder command = new ProcessBuilder(SCRIPT, "run", "0", CONTAINER)
                .redirectError(ProcessBuilder.Redirect.INHERIT);
        command.environment().put("TMPDIR", folder.toString());
        // It ends with its standard input, and so with this process.
        Process process = command.start();
        String connection = process.inputReader(StandardCharsets.UTF_8).readLine();
        if (connection == null) {
            throw new IOException(SCRIPT + " did not start Azurite; its messages are above");
        }
        return new Azurite(process, connection);
    }

    public URI endpoint() {
        return URI.create(field("BlobEndpoint"));
    }

    /** The options of {@code target add} that reach it through a relay. Writes the credentials file. */
    public List<String> targetOptions(URI relay, Path credentials) throws IOException {
        Files.writeString(credentials,
                "connection_string = " + connection.replace(endpoint().getAuthority(), relay.getAuthority()) + "\n");
        return List.of("--type", "azure", "--bucket", CONTAINER, "--credentials", credentials.toString());
    }

    /** The environment by which rclone reaches it through a relay. */
    public Map<String, String> rcloneRemote(URI relay) {
        return Map.of("RCLONE_AZUREBLOB_ACCOUNT", field("AccountName"), "RCLONE_AZUREBLOB_KEY", field("AccountKey"),
                "RCLONE_AZUREBLOB_ENDPOINT", relay.resolve(endpoint().getPath()).toString());
    }

    private String field(String name) {
        return connection.replaceFirst(".*;" + name + "=([^;]*).*", "$1");
    }

    /** Waits until it has removed its blobs. */
    @Override
    public void close() {
        process.destroy();
        process.onExit().join();
    }
}
