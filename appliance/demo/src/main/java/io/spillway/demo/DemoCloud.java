package io.spillway.demo;

import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

import io.spillway.admin.AdminClient.RefusedException;
import io.spillway.admin.TargetAnswer;
import io.spillway.cloud.api.CloudException;
import io.spillway.cloud.api.CloudStore;
import io.spillway.cloud.api.Listing;
import io.spillway.cloud.api.provider.InvalidTargetException;
import io.spillway.cloud.api.provider.TargetCredentials;
import io.spillway.cloud.api.provider.TargetOptions;
import io.spillway.cloud.api.provider.TargetProvider;
import io.spillway.cloud.b2.B2CloudStore;
import io.spillway.cloud.b2.B2CloudStore.B2Credentials;
import io.spillway.cloud.b2.B2Settings;
import io.spillway.cloud.b2.B2Target;
import io.spillway.cloud.s3.S3CloudStore;
import io.spillway.cloud.s3.S3CloudStore.S3Credentials;
import io.spillway.cloud.s3.S3Settings;
import io.spillway.cloud.s3.S3Target;
import io.spillway.cluster.api.file.FileErrors;
import io.spillway.demo.Children.ChildProcess;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.BucketVersioningStatus;

/** Where the demo's cold objects go: a folder, or a cloud on this machine that runs as long as the demo. */
final class DemoCloud {
    private static final String BUCKET = "spillway-demo";
    private static final String KEY_ID = "demo";
    private static final String KEY = "demodemo";
    private static final int PAGE_SIZE = 1000;

    private final String type;
    /** The options of {@code target add}, in order. */
    private final List<Map.Entry<String, Object>> settings;
    private final Map<String, String> credentials;
    private final Contents contents;

    /** Measures what the target holds now. */
    private interface Contents {
        long countBytes() throws DemoException;
    }

    private DemoCloud(String type, List<Map.Entry<String, Object>> settings, Map<String, String> credentials,
            Contents contents) {
        this.type = type;
        this.settings = settings;
        this.credentials = credentials;
        this.contents = contents;
    }

    /** A folder that stands for a cloud. It stays when the demo ends, to be looked at. */
    static DemoCloud inFolder(DemoFolder folder) {
        return new DemoCloud("directory", List.of(Map.entry("path", folder.cloud())), Map.of(),
                () -> countBytes(folder.cloud()));
    }

    /** Starts LocalStack, which the first time is installed, and makes a bucket with versions on it. */
    static DemoCloud localStack(Children children, DemoFolder folder, Optional<Path> home)
            throws DemoException, InterruptedException {
        // LocalStack accepts any credentials.
        Map<String, String> credentials = Map.of("aws_access_key_id", KEY_ID, "aws_secret_access_key", KEY);
        Server server = Server.start(children, folder, home, "localstack", "/_localstack/health");
        try (S3Client client = S3Connection.buildClient(server.endpoint(), credentials)) {
            client.createBucket(request -> request.bucket(BUCKET));
            client.putBucketVersioning(request -> request.bucket(BUCKET)
                    .versioningConfiguration(versioning -> versioning.status(BucketVersioningStatus.ENABLED)));
        } catch (SdkException e) {
            throw new DemoException("no bucket could be created on LocalStack: " + e.getMessage(), e);
        }
        S3Target target = new S3Target(BUCKET, "us-east-1", Optional.of(server.endpoint()), "");
        return bucket("s3", server.endpoint(), folder, credentials, () -> new S3CloudStore(target, S3Settings.DEFAULT,
                () -> new S3Credentials(KEY_ID, KEY, Optional.empty())));
    }

    /** Starts a simulator of Backblaze B2, which the first time is installed, with a bucket. */
    static DemoCloud b2(Children children, DemoFolder folder, Optional<Path> home)
            throws DemoException, InterruptedException {
        Server server = Server.start(children, folder, home, "b2_simulator", "", "--key-id", KEY_ID, "--key", KEY,
                "--bucket", BUCKET);
        B2Target target = new B2Target(BUCKET, Optional.of(server.endpoint()), "");
        return bucket("b2", server.endpoint(), folder, Map.of("applicationKeyId", KEY_ID, "applicationKey", KEY),
                () -> new B2CloudStore(target, B2Settings.DEFAULT, () -> new B2Credentials(KEY_ID, KEY)));
    }

    /** Starts Azurite, which the first time is installed, with a container. */
    static DemoCloud startAzurite(Children children, DemoFolder folder, Optional<Path> home)
            throws DemoException, InterruptedException, InvalidTargetException {
        String connection = Server.start(children, folder, home, "azurite", "", BUCKET).announcement();
        Map<String, String> secrets = Map.of("connection_string", connection);
        TargetCredentials credentials = new TargetCredentials(secrets);
        TargetProvider provider = ServiceLoader.load(TargetProvider.class).stream().map(ServiceLoader.Provider::get)
                .filter(one -> one.type().equals("azure")).findFirst().orElseThrow();
        Map<String, String> settings = provider
                .settings(new TargetOptions("azure", Map.of("bucket", BUCKET), credentials, List.of()));
        return bucket("azure", URI.create(connection.replaceFirst(".*BlobEndpoint=", "")), folder, secrets,
                () -> provider.open(settings, () -> credentials, _ -> false));
    }

    private static DemoCloud bucket(String type, URI endpoint, DemoFolder folder, Map<String, String> credentials,
            Supplier<CloudStore> store) throws DemoException {
        Path file = folder.cloudCredentials();
        try {
            List<String> lines = new ArrayList<>(List.of("[default]"));
            credentials.forEach((name, value) -> lines.add(name + " = " + value));
            Files.write(file, lines);
        } catch (IOException e) {
            throw new DemoException("the file " + file + " could not be written: " + FileErrors.describe(e), e);
        }
        return new DemoCloud(type, List.of(Map.entry("bucket", BUCKET), Map.entry("endpoint", endpoint),
                Map.entry("credentials", file)), credentials, () -> sumListedBytes(store));
    }

    /** Returns the provider, region and class whose prices the estimate uses. */
    String pricingLocation() {
        return switch (type) {
            case "b2" -> "b2:us-west:standard";
            case "azure" -> "azure:eastus:Cold";
            default -> "aws:us-east-1:GLACIER_IR";
        };
    }

    boolean isFolder() {
        return type.equals("directory");
    }

    /** Appends the options that describe this target to a command. */
    Object[] withOptions(Object... words) {
        List<Object> options = new ArrayList<>(List.of(words));
        options.addAll(List.of("--type", type));
        settings.forEach(setting -> options.addAll(List.of("--" + setting.getKey(), setting.getValue())));
        return options.toArray();
    }

    /** Adds this target, which is encrypted, and keeps and checks the recovery key outside the node's data directory. */
    void addAsTarget(Terminal terminal) throws DemoException, RefusedException {
        Path key = terminal.folder().recoveryKey();
        List<Object> words = new ArrayList<>(List.of(withOptions("target", "add", DemoPolicy.TARGET)));
        if (isFolder()) {
            words.add("--off-site");
        }
        words.addAll(List.of("--save-key", key));
        TargetAnswer target = terminal.showAndRead(TargetAnswer.class, words.toArray());
        if (!target.encryption().equals("on")) {
            throw new DemoException("the target was added without encryption");
        }
        terminal.showQuietly("key", "recovery", "check", "--recovery-key", key);
        terminal.narration()
                .printParagraph(("The target is %s, with encryption on.%s The demo saved the recovery key in"
                        + " %s; keep a real one away from the site.").formatted(target.where(),
                                isFolder() ? " This folder stands for off-site storage." : "",
                                terminal.commands().shortenPath(key)));
    }

    /** Returns the admin API request that adds this target. */
    Map<String, Object> toTargetRequest(String name) {
        Map<String, String> given = new HashMap<>();
        settings.forEach(setting -> given.put(setting.getKey(), setting.getValue().toString()));
        given.remove("credentials");
        return Map.of("name", name, "type", type, "settings", given, "credentials", credentials);
    }

    long storedBytes() throws DemoException {
        return contents.countBytes();
    }

    private static long countBytes(Path folder) throws DemoException {
        try {
            // See docs/internals/formats/directory-target.md for the suffix.
            return new SourceTree(folder).sumFileSizes(file -> file.toString().endsWith(".object"));
        } catch (IOException e) {
            throw new DemoException("the folder " + folder + " cannot be read: " + FileErrors.describe(e), e);
        }
    }

    private static long sumListedBytes(Supplier<CloudStore> opened) throws DemoException {
        long bytes = 0;
        try (CloudStore store = opened.get()) {
            for (Listing.Item item : store.listAll("", PAGE_SIZE)) {
                bytes += item instanceof Listing.Stored stored ? stored.length() : 0;
            }
            return bytes;
        } catch (CloudException e) {
            throw new DemoException("the bucket " + BUCKET + " cannot be listed: " + e.getMessage(), e);
        }
    }

    /** A server that a script of the project's tree installs and runs, and the line in which it printed its address. */
    private record Server(URI endpoint, String announcement) {
        private static final Path SCRIPTS = Path.of("localstack-tests", "servers");
        /** The first start installs it: about a minute, more on a slow line. */
        private static final Duration TIMEOUT = Duration.ofMinutes(6);
        private static final int HEALTH_TIMEOUT_MILLIS = 5_000;
        private static final long POLL_MILLIS = 200;

        /**
         * Starts the server on a free port and waits until it is ready.
         *
         * @param name the script's name without its extension
         * @param health the health check path; if empty, the server is ready once it prints its address
         * @param options extra arguments for the script
         */
        static Server start(Children children, DemoFolder folder, Optional<Path> home, String name, String health,
                String... options) throws DemoException, InterruptedException {
            Path relative = SCRIPTS.resolve(name + ".sh");
            Path script = home.map(path -> path.resolve(relative)).filter(Files::isExecutable)
                    .orElseThrow(() -> new DemoException("this cloud needs " + relative
                            + ", which is missing; run ./spillway demo in a checkout"));
            Path log = folder.cloudLog(name);
            try {
                int port = freePort();
                List<String> command = new ArrayList<>(List.of(script.toString(), "run", Integer.toString(port)));
                command.addAll(List.of(options));
                // The pipe to its standard input stays open as long as this process lives, and the server no longer.
                ChildProcess server = children.start(
                        new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(log.toFile()));
                URI endpoint = URI.create("http://127.0.0.1:" + port);
                long end = System.nanoTime() + TIMEOUT.toNanos();
                while (!(health.isEmpty() ? findAddressLine(log, endpoint).isPresent() : isHealthy(endpoint, health))) {
                    if (!server.process().isAlive()) {
                        throw new DemoException(name + " did not start: " + ApplianceChild.lastLine(log));
                    }
                    if (System.nanoTime() - end > 0) {
                        throw new DemoException("%s did not start within %d minutes; its log is %s".formatted(name,
                                TIMEOUT.toMinutes(), log));
                    }
                    TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
                }
                return new Server(endpoint, findAddressLine(log, endpoint).orElse(""));
            } catch (IOException e) {
                throw new DemoException(name + " could not be started: " + FileErrors.describe(e), e);
            }
        }

        private static Optional<String> findAddressLine(Path log, URI endpoint) throws IOException {
            return Files.readAllLines(log).stream().filter(line -> line.contains(endpoint.toString())).findFirst();
        }

        private static int freePort() throws IOException {
            try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
                return socket.getLocalPort();
            }
        }

        private static boolean isHealthy(URI endpoint, String route) {
            try {
                HttpURLConnection connection = (HttpURLConnection) endpoint.resolve(route).toURL().openConnection();
                connection.setConnectTimeout(HEALTH_TIMEOUT_MILLIS);
                connection.setReadTimeout(HEALTH_TIMEOUT_MILLIS);
                return connection.getResponseCode() == 200;
            } catch (IOException _) {
                return false;
            }
        }
    }
}
