package io.spillway.system.services;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.URLDecoder;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.SSLContext;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.spillway.system.services.ModelledBucket.Answer;
import io.spillway.system.services.ModelledBucket.Refusal;
import io.spillway.system.services.ModelledBucket.Request;

import static java.nio.charset.StandardCharsets.UTF_8;

/** An S3 service on 127.0.0.1 that behaves as a {@link ServiceModel} says. It reads signatures, and verifies none. */
public final class ModelledService implements AutoCloseable {
    public static final String BUCKET = "modelled";
    private static final Pattern SCOPE = Pattern.compile("Credential=([^/]+)/[0-9]+/([^/]+)/");

    private final ServiceModel model;
    private final ModelledBucket bucket;
    private final HttpServer server;
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    private final Set<String> accessKeys = ConcurrentHashMap.newKeySet();
    private final List<String> requests = new CopyOnWriteArrayList<>();
    private volatile Optional<String> region = Optional.empty();
    private volatile boolean damagesUploads;
    private volatile boolean refusesAll;
    private volatile boolean full;

    public ModelledService(ServiceModel model) throws IOException {
        this(model, Optional.empty());
    }

    ModelledService(ServiceModel model, Optional<SSLContext> tls) throws IOException {
        this.model = model;
        this.bucket = new ModelledBucket(model);
        InetSocketAddress address = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
        this.server = tls.isPresent() ? HttpsServer.create(address, 0) : HttpServer.create(address, 0);
        if (server instanceof HttpsServer secure) {
            secure.setHttpsConfigurator(new HttpsConfigurator(tls.orElseThrow()));
        }
        server.setExecutor(threads);
        server.createContext("/", this::serve);
        server.start();
    }

    public URI endpoint() {
        return URI.create((server instanceof HttpsServer ? "https" : "http") + "://127.0.0.1:"
                + server.getAddress().getPort());
    }

    /** From now on, requests that are signed for another region get AWS's redirect. */
    ModelledService inRegion(String only) {
        region = Optional.of(only);
        return this;
    }

    /** From now on, what is stored loses a bit after its Content-MD5 was verified. */
    void damageUploads() {
        damagesUploads = true;
    }

    /** From now on every request for an object is refused, with the key's id in the message, as Garage does. */
    void refuseAll() {
        refusesAll = true;
    }

    /** Refuses uploads as MinIO does on full disks, until the result is closed. */
    public AutoCloseable fill() {
        full = true;
        return () -> full = false;
    }

    /** The ids of the keys that requests were signed with. */
    Set<String> accessKeys() {
        return accessKeys;
    }

    /** The method and the key of each request. */
    List<String> requests() {
        return requests;
    }

    public synchronized List<String> keys() {
        return bucket.keys();
    }

    synchronized void damage(String key) {
        bucket.damage(key);
    }

    private void serve(HttpExchange exchange) throws IOException {
        try (exchange) {
            String method = exchange.getRequestMethod();
            Map<String, String> query = new HashMap<>();
            for (String pair : Objects.toString(exchange.getRequestURI().getRawQuery(), "").split("&")) {
                String[] both = pair.split("=", 2);
                query.put(both[0], both.length > 1 ? URLDecoder.decode(both[1], UTF_8) : "");
            }
            String[] path = exchange.getRequestURI().getPath().split("/", 3);
            Request request = new Request(path.length > 2 ? path[2] : "", query, exchange.getRequestHeaders(),
                    exchange.getRequestBody().readAllBytes());
            requests.add(method + " " + request.key());
            Answer answer = answer(method, path[1], request);
            answer.headers().forEach(exchange.getResponseHeaders()::set);
            if (method.equals("HEAD")) {
                exchange.getResponseHeaders().set("Content-Length", Integer.toString(answer.body().length));
            }
            boolean empty = method.equals("HEAD") || answer.body().length == 0;
            exchange.sendResponseHeaders(answer.status(), empty ? -1 : answer.body().length);
            if (!empty) {
                exchange.getResponseBody().write(answer.body());
            }
        }
    }

    private synchronized Answer answer(String method, String bucketName, Request request) {
        try {
            admit(bucketName, request);
            if (full && method.equals("PUT")) {
                throw new Refusal(507, "XMinioStorageFull");
            }
            Answer answer = request.key().isEmpty() ? onBucket(method, request) : onObject(method, request);
            if (damagesUploads && method.equals("PUT") && !request.query().containsKey("uploadId")) {
                bucket.damage(request.key());
            }
            return answer;
        } catch (Refusal refusal) {
            return new Answer(refusal.status, region.map(name -> Map.of("x-amz-bucket-region", name)).orElse(Map.of()),
                    ModelledBucket.tag("Error", ModelledBucket.tag("Code", refusal.getMessage())).getBytes(UTF_8));
        }
    }

    private void admit(String bucketName, Request request) {
        Matcher scope = SCOPE.matcher(request.header("Authorization"));
        if (!scope.find()) {
            throw new Refusal(403, "AccessDenied");
        }
        accessKeys.add(scope.group(1));
        if (refusesAll && !request.key().isEmpty()) {
            throw new Refusal(403, "NoSuchKey-" + scope.group(1));
        }
        if (!bucketName.equals(BUCKET)) {
            throw new Refusal(404, "NoSuchBucket");
        }
        if (region.filter(only -> !only.equals(scope.group(2))).isPresent()) {
            throw new Refusal(301, "PermanentRedirect");
        }
        if (request.header("x-amz-content-sha256").startsWith("STREAMING")) {
            throw model == ServiceModel.GCS
                    ? new Refusal(403, "SignatureDoesNotMatch")
                    : new Refusal(501, "NotImplemented");
        }
        if (model.checksums == ServiceModel.Checksums.REFUSED && request.headers().keySet().stream()
                .anyMatch(name -> name.toLowerCase(Locale.ROOT).matches("x-amz-(sdk-)?checksum-.*"))) {
            throw new Refusal(400, "InvalidArgument");
        }
    }

    private Answer onBucket(String method, Request request) {
        Set<String> asked = request.query().keySet();
        boolean versioned = model.versions == ServiceModel.Versions.KEPT;
        if (method.equals("HEAD")) {
            return Answer.empty(200, Map.of());
        } else if (asked.contains("versioning") && model != ServiceModel.R2) {
            return Answer.xml("VersioningConfiguration", versioned ? ModelledBucket.tag("Status", "Enabled") : "");
        } else if (asked.contains("lifecycle")) {
            throw new Refusal(404, "NoSuchLifecycleConfiguration");
        } else if (asked.contains("list-type")) {
            return bucket.list(request, "ListBucketResult", "Contents");
        } else if (asked.contains("versions") && versioned) {
            return bucket.list(request, "ListVersionsResult", "Version");
        } else if (asked.contains("uploads")) {
            return bucket.listUploads(request);
        } else if (asked.contains("delete") && versioned) {
            return bucket.deleteMany(request);
        }
        throw new Refusal(501, "NotImplemented");
    }

    private Answer onObject(String method, Request request) {
        if (request.query().containsKey("retention")) {
            throw new Refusal(501, "NotImplemented");
        }
        return switch (method + (request.query().containsKey("uploadId") ? " upload" : "")) {
            case "PUT" -> bucket.put(request);
            case "GET", "HEAD" -> bucket.get(request);
            case "DELETE" -> bucket.delete(request.key(), request.parameter("versionId"));
            case "POST" -> bucket.begin(request);
            case "PUT upload" -> bucket.putPart(request);
            case "GET upload" -> bucket.listParts(request);
            case "POST upload" -> bucket.complete(request);
            case "DELETE upload" -> bucket.abort(request);
            default -> throw new Refusal(501, "NotImplemented");
        };
    }

    @Override
    public void close() {
        server.stop(0);
        threads.shutdownNow();
    }
}
