package io.spillway.system.transfer;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.spillway.cluster.api.digest.Digests;

import static java.nio.charset.StandardCharsets.UTF_8;

/** An S3 bucket with the faults of real servers, which those show only when they are damaged, old or large. */
final class OddSource implements AutoCloseable {
    /** By key, the newest first. */
    final List<Version> versions = new CopyOnWriteArrayList<>();
    volatile boolean versioned;
    /** With a name, the source also serves tags: one for each object that has the header of their count. */
    volatile String serverName = "";
    volatile boolean servesAcls;
    /** The method or subresource of each request for an object. */
    final Queue<String> requests = new ConcurrentLinkedQueue<>();
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);

    static final class Version {
        final String key;
        final String id = UUID.randomUUID().toString();
        final Map<String, String> headers = new ConcurrentHashMap<>();
        volatile Supplier<String> body;
        volatile String etag;
        volatile int status = 200;
        /** How many GetObjectAcl requests fail with 503 after the import's first download. */
        final AtomicInteger aclFailures = new AtomicInteger();
        /** A GET waits for this. */
        volatile CompletableFuture<Void> download = CompletableFuture.completedFuture(null);
        /** The parameter of the listing that leaves it out, unless it is asked for by name. */
        volatile String omittedBy = "none";
        volatile boolean listedByName = true;
        /** A delete marker's key is shown only by a listing of versions that has a delimiter. */
        volatile boolean marker;

        Version(String key, String text) {
            this.key = key;
            body = () -> text;
            etag = HexFormat.of().formatHex(Digests.md5().digest(text.getBytes(UTF_8)));
        }
    }

    OddSource() throws IOException {
        server.createContext("/", this::answer);
        server.setExecutor(threads);
        server.start();
    }

    Version add(String key, String text) {
        versions.add(new Version(key, text));
        return versions.getLast();
    }

    Object[] command(String bucket, Object... more) {
        return Stream.concat(Stream.of("bucket", "import", "s3://odd", bucket, "--endpoint",
                "http://127.0.0.1:" + server.getAddress().getPort()), Stream.of(more)).toArray();
    }

    private Version current(String key) {
        return versions.stream().filter(version -> version.key.equals(key)).findFirst().orElseThrow();
    }

    private void answer(HttpExchange exchange) throws IOException {
        Map<String, String> query = Stream.of(String.valueOf(exchange.getRequestURI().getQuery()).split("&"))
                .map(pair -> (pair + "=").split("=", -1)).collect(Collectors.toMap(pair -> pair[0], pair -> pair[1]));
        String key = exchange.getRequestURI().getPath().replaceFirst("/odd/?", "");
        if (!key.isEmpty()) {
            requests.add(Stream.of("tagging", "acl").filter(query::containsKey).findAny()
                    .orElse(exchange.getRequestMethod()));
        }
        if (!serverName.isEmpty()) {
            exchange.getResponseHeaders().add("Server", serverName);
        }
        if (!serverName.isEmpty() && query.containsKey("tagging")) {
            send(exchange, 200, "<Tagging><TagSet>" + (current(key).headers.containsKey("x-amz-tagging-count")
                    ? "<Tag><Key>keep</Key><Value>yes</Value></Tag>"
                    : "") + "</TagSet></Tagging>");
        } else if (servesAcls && query.containsKey("acl") && !key.isEmpty()) {
            boolean fails = requests.contains("GET") && current(key).aclFailures.getAndDecrement() > 0;
            send(exchange, fails ? 503 : 200,
                    fails ? "<Error><Code>ServiceUnavailable</Code></Error>" : "<AccessControlPolicy/>");
        } else if (query.containsKey("versioning")) {
            send(exchange, 200, "<VersioningConfiguration>" + (versioned ? "<Status>Enabled</Status>" : "")
                    + "</VersioningConfiguration>");
        } else if (query.containsKey("max-keys") || query.containsKey("prefix")) {
            send(exchange, 200, listing(query));
        } else if (key.isEmpty() || query.containsKey("tagging") || query.containsKey("acl")) {
            send(exchange, 501, "<Error><Code>NotImplemented</Code></Error>");
        } else {
            serve(exchange, versions.stream().filter(version -> version.id.equals(query.get("versionId"))).findAny()
                    .orElse(current(key)));
        }
    }

    private String listing(Map<String, String> query) {
        boolean all = query.containsKey("versions");
        String prefix = query.getOrDefault("prefix", "");
        String after = Stream.of("marker", "key-marker", "start-after").map(name -> query.getOrDefault(name, ""))
                .collect(Collectors.joining());
        return versions.stream().filter(it -> it.key.startsWith(prefix) && it.key.compareTo(after) > 0)
                .filter(it -> !current(it.key).marker || (all && query.containsKey("delimiter")))
                .filter(it -> (all || it.equals(current(it.key)))
                        && ((it.listedByName && it.key.equals(prefix)) || !query.containsKey(it.omittedBy)))
                .map(it -> "<%1$s><Key>%2$s</Key><VersionId>%3$s</VersionId><IsLatest>%4$b</IsLatest><LastModified>%5$s</LastModified><ETag>%6$s</ETag><Size>%7$d</Size></%1$s>"
                        .formatted(it.marker ? "DeleteMarker" : all ? "Version" : "Contents", it.key, it.id,
                                it.equals(current(it.key)),
                                Operator.OLD.minusSeconds(versions.indexOf(it)), it.etag, it.body.get().length()))
                .collect(Collectors.joining("", "<Listing>", "</Listing>"));
    }

    private void serve(HttpExchange exchange, Version version) throws IOException {
        if (exchange.getRequestMethod().equals("GET")) {
            version.download.join();
        }
        String condition = exchange.getRequestHeaders().getFirst("If-Match");
        if (version.status != 200 && exchange.getRequestMethod().equals("GET")) {
            send(exchange, version.status, "<Error><Code>SlowDownRead</Code></Error>");
        } else if (condition != null && !condition.contains(current(version.key).etag)) {
            send(exchange, 412, "<Error><Code>PreconditionFailed</Code></Error>");
        } else {
            exchange.getResponseHeaders().add("ETag", '"' + version.etag + '"');
            version.headers.forEach(exchange.getResponseHeaders()::add);
            send(exchange, 200, version.body.get());
        }
    }

    private static void send(HttpExchange exchange, int status, String body) throws IOException {
        try (exchange) {
            boolean head = exchange.getRequestMethod().equals("HEAD");
            exchange.getResponseHeaders().add("Connection", "close");
            exchange.sendResponseHeaders(status, head ? -1 : body.length());
            if (!head) {
                exchange.getResponseBody().write(body.getBytes(UTF_8));
            }
        }
    }

    @Override
    public void close() {
        server.stop(0);
        threads.shutdownNow();
    }
}
