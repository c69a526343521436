package io.spillway.appliance.training;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.BindException;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.Proxy;
import java.net.ServerSocket;
import java.net.URI;
import java.net.URL;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import io.spillway.appliance.command.SpillwayCommand;
import io.spillway.appliance.configuration.Configuration;
import io.spillway.appliance.wiring.Appliance;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.presigner.S3Presigner;
/**
 * Joins two more nodes in this JVM and loads all three, so that the AOT cache holds the classes and method profiles of
 * a cluster.
 */
final class ClusterTraining {
    private static final Pattern TOKEN_PATTERN = Pattern.compile("\"token\" ?: ?\"([^\"]+)\"");
    /** Mostly small, because a profile counts calls and not bytes. */
    private static final int[] OBJECT_SIZES = {4 << 10, 20 << 10, 4 << 10, 70 << 10, 4 << 10, 1 << 20};
    private static final int CLIENTS_PER_NODE = 2;

    private ClusterTraining() {}

    /** A {@code cluster.address} setting with two free loopback ports. */
    static String freeAddress() throws IOException {
        InetAddress loopback = InetAddress.ofLiteral("127.0.0.1");
        while (true) {
            try (ServerSocket link = new ServerSocket(0, 1, loopback)) {
                try (ServerSocket _ = new ServerSocket(link.getLocalPort() + 1, 1, loopback)) {
                    return "cluster.address=127.0.0.1:" + link.getLocalPort();
                } catch (BindException _) {
                    // Try another pair.
                }
            }
        }
    }

    /** @param data the data directory of the running node */
    static void run(Path data, URI s3, String bucket, Duration time) throws Exception {
        try (Appliance second = join(data, "second");
                Appliance third = join(data, "third");
                ExecutorService clients = Executors.newCachedThreadPool()) {
            long end = System.nanoTime() + time.toNanos();
            List<Callable<Boolean>> loads = new ArrayList<>();
            for (URI node : List.of(s3, second.s3(), third.s3())) {
                loads.addAll(Collections.nCopies(CLIENTS_PER_NODE, () -> load(presignUrls(node, data, bucket), end)));
            }
            for (Future<Boolean> load : clients.invokeAll(loads)) {
                load.get();
            }
        }
    }

    private static Appliance join(Path first, String name) throws Exception {
        StringWriter output = new StringWriter();
        SpillwayCommand.run(new PrintWriter(output, true), new PrintWriter(output, true), "cluster", "invite", "--json",
                "--data", first.toString());
        Matcher token = TOKEN_PATTERN.matcher(output.toString());
        if (!token.find()) {
            throw new IOException("cluster invite printed no token: " + output);
        }
        return Appliance.start(
                new Configuration.Builder().dataDirectory(first.resolveSibling(name).toString()).s3("127.0.0.1:0")
                        .adminAddress("127.0.0.1:0").set(freeAddress()).build(),
                "training", Map.of(), Clock.systemUTC(), Optional.of(token.group(1)));
    }

    private record Urls(URL put, URL get) {}

    /** Presigned, because the SDK would cost more per request than the nodes do. */
    private static Urls presignUrls(URI node, Path data, String bucket) throws IOException {
        String key = UUID.randomUUID().toString();
        Duration valid = Duration.ofHours(1);
        try (S3Presigner signer = S3Presigner.builder().endpointOverride(node).region(Region.US_EAST_1)
                .credentialsProvider(TrainingClient.credentials(data.resolve("credentials"))).build()) {
            return new Urls(
                    signer.presignPutObject(
                            url -> url.signatureDuration(valid).putObjectRequest(put -> put.bucket(bucket).key(key)))
                            .url(),
                    signer.presignGetObject(
                            url -> url.signatureDuration(valid).getObjectRequest(get -> get.bucket(bucket).key(key)))
                            .url());
        }
    }

    private static boolean load(Urls urls, long end) throws IOException {
        for (int i = 0; System.nanoTime() - end < 0; i++) {
            HttpURLConnection put = (HttpURLConnection) urls.put.openConnection(Proxy.NO_PROXY);
            put.setRequestMethod("PUT");
            put.setDoOutput(true);
            put.getOutputStream().write(new byte[OBJECT_SIZES[i % OBJECT_SIZES.length]]);
            // A node that has just joined may not have heard from the others yet.
            if (put.getResponseCode() == HttpURLConnection.HTTP_UNAVAILABLE) {
                put.disconnect();
                continue;
            }
            put.getInputStream().close();
            try (InputStream body = urls.get.openConnection(Proxy.NO_PROXY).getInputStream()) {
                body.transferTo(OutputStream.nullOutputStream());
            }
        }
        return true;
    }
}
