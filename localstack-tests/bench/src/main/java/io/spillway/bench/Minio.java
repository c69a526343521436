package io.spillway.bench;

import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.IntStream;

/** MinIO servers with one drive each, at their defaults: three nodes use erasure coding 2+1, without TLS. */
final class Minio implements AutoCloseable {
    /**
     * MinIO refuses loopback addresses for its nodes. {@code run.sh} puts this one on {@code lo} of a new network
     * namespace.
     */
    private static final String HOST = "192.0.2.1";
    private static final int FIRST_PORT = 9001;
    private static final Duration START_TIMEOUT = Duration.ofMinutes(2);

    private final Credentials credentials = new Credentials("bench", UUID.randomUUID().toString());
    private final List<Process> processes = new ArrayList<>();
    private final List<URI> endpoints;

    private Minio(List<URI> endpoints) {
        this.endpoints = endpoints;
    }

    /** A single server, which needs no network namespace. */
    static Minio onLoopback(Path program, Path folder) throws IOException, InterruptedException {
        return onLoopback(program, folder, "http", Map.of());
    }

    static Minio onLoopback(Path program, Path folder, String scheme, Map<String, String> environment)
            throws IOException, InterruptedException {
        URI endpoint;
        try (ServerSocket free = new ServerSocket(0, 0, InetAddress.getLoopbackAddress())) {
            endpoint = URI.create(scheme + "://127.0.0.1:" + free.getLocalPort());
        }
        return start(program, folder, List.of(endpoint), environment);
    }

    /** The environment with which MinIO encrypts every object under a static key, without a key server. */
    static Map<String, String> encryption() {
        byte[] key = new byte[32];
        new SecureRandom().nextBytes(key);
        return Map.of("MINIO_KMS_SECRET_KEY", "bench:" + Base64.getEncoder().encodeToString(key),
                "MINIO_KMS_AUTO_ENCRYPTION", "on");
    }

    static Minio start(Path program, Path folder, int nodes, Map<String, String> environment)
            throws IOException, InterruptedException {
        if (NetworkInterface.getByInetAddress(InetAddress.ofLiteral(HOST)) == null) {
            throw new IOException(
                    "MinIO needs a network namespace with the address " + HOST
                            + "; use localstack-tests/bench/run.sh --only minio");
        }
        return start(program, folder, IntStream.range(0, nodes)
                .mapToObj(node -> URI.create("http://" + HOST + ":" + (FIRST_PORT + node))).toList(), environment);
    }

    private static Minio start(Path program, Path folder, List<URI> endpoints, Map<String, String> environment)
            throws IOException, InterruptedException {
        Minio minio = new Minio(endpoints);
        try {
            for (URI endpoint : minio.endpoints) {
                minio.launch(program, Files.createDirectories(folder).toAbsolutePath(), endpoint, environment);
            }
            for (URI endpoint : minio.endpoints) {
                // A node that could be taken down for maintenance sees the drives of all others.
                awaitReady(endpoint
                        .resolve("/minio/health/cluster" + (minio.endpoints.size() > 2 ? "?maintenance=true" : "")));
            }
            return minio;
        } catch (IOException | InterruptedException e) {
            minio.close();
            throw e;
        }
    }

    private void launch(Path program, Path folder, URI endpoint, Map<String, String> environment) throws IOException {
        List<String> command = new ArrayList<>(List.of(program.toString(), "server", "--quiet", "--certs-dir",
                folder.resolve("certs").toString(), "--address", endpoint.getAuthority()));
        endpoints.forEach(node -> command
                .add((endpoints.size() == 1 ? "" : node.toString()) + folder.resolve("drive-" + node.getPort())));
        ProcessBuilder builder = new ProcessBuilder(command).inheritIO();
        // MINIO_CI_CD allows drives on the root file system.
        builder.environment().putAll(Map.of("MINIO_ROOT_USER", credentials.accessKey(), "MINIO_ROOT_PASSWORD",
                credentials.secretKey(), "MINIO_CI_CD", "on", "MINIO_UPDATE", "off", "MINIO_BROWSER", "off"));
        builder.environment().putAll(environment);
        Process process = builder.start();
        Runtime.getRuntime().addShutdownHook(new Thread(process::destroyForcibly));
        processes.add(process);
    }

    private static void awaitReady(URI endpoint) throws IOException, InterruptedException {
        long end = System.nanoTime() + START_TIMEOUT.toNanos();
        while (true) {
            try (InputStream _ = endpoint.toURL().openStream()) {
                return;
            } catch (IOException e) {
                if (System.nanoTime() - end > 0) {
                    throw new IOException("MinIO at " + endpoint + " did not become ready; its output is above", e);
                }
                Thread.sleep(200);
            }
        }
    }

    /** Writes the credentials as the AWS tools keep them, and returns the file's path. */
    String keyFile(Path folder) throws IOException {
        return Files.writeString(folder.resolve("credentials"),
                "[default]%naws_access_key_id = %s%naws_secret_access_key = %s%n".formatted(credentials.accessKey(),
                        credentials.secretKey()))
                .toString();
    }

    Servers servers() {
        return new Servers("MinIO", endpoints, credentials, processes.stream().map(Process::pid).toList());
    }

    @Override
    public void close() {
        processes.forEach(Process::destroyForcibly);
        processes.forEach(process -> process.onExit().join());
    }
}
