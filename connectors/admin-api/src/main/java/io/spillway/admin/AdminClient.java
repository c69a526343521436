package io.spillway.admin;

import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpConnectTimeoutException;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.net.http.HttpTimeoutException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.TrustManager;

import io.micronaut.serde.ObjectMapper;
import io.spillway.cluster.api.account.Secret;
import io.spillway.cluster.api.name.NamespaceName;

/** Calls the admin API of one appliance. It never retries, which is left to the user. */
public final class AdminClient implements AutoCloseable {
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(5);
    /** Adding or probing a target takes about ten cloud requests, each of which may take minutes. */
    private static final Duration REQUEST_TIMEOUT = Duration.ofMinutes(15);
    private static final int NO_STATUS = 0;

    private final URI address;
    private final Secret token;
    private final Map<String, String> headers;
    private final HttpClient http;
    private final NamespaceName namespace;

    private AdminClient(URI address, Secret token, Map<String, String> headers, HttpClient http,
            NamespaceName namespace) {
        this.namespace = namespace;
        this.address = address;
        this.token = token;
        this.headers = headers;
        this.http = http;
    }

    /**
     * Creates a client for the appliance at this address.
     *
     * @param certificate the file of the only trusted certificates; if empty, the system trust store applies
     */
    public static AdminClient at(URI address, Secret token, Optional<Path> certificate) throws UnreachableException {
        boolean plain = certificate.isEmpty() && "http".equals(address.getScheme());
        return new AdminClient(address, token, Map.of(), plain ? withoutTls() : http(certificate),
                NamespaceName.DEFAULT);
    }

    /** Trusts nobody. By default the client parses the machine's trust store, which delays each command. */
    private static HttpClient withoutTls() {
        try {
            SSLContext none = SSLContext.getInstance("TLS");
            none.init(new KeyManager[0], new TrustManager[0], null);
            return builder().sslContext(none).sslParameters(new SSLParameters()).build();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every JDK has TLS", e);
        }
    }

    private static HttpClient.Builder builder() {
        return HttpClient.newBuilder().connectTimeout(CONNECT_TIMEOUT).version(HttpClient.Version.HTTP_1_1);
    }

    /** Creates a raw HTTP client, for callers that only forward requests. */
    public static HttpClient http(Optional<Path> certificate) throws UnreachableException {
        HttpClient.Builder http = builder();
        if (certificate.isPresent()) {
            http.sslContext(PinnedCertificate.context(certificate.get()));
        }
        return http.build();
    }

    /**
     * Returns a client with another token and extra headers. Both clients share connections, so closing one closes
     * both.
     */
    public AdminClient with(Secret other, Map<String, String> more) {
        return new AdminClient(address, other, more, http, namespace);
    }

    /** A client whose calls concern another namespace, over the same connections. */
    public AdminClient in(NamespaceName other) {
        return new AdminClient(address, token, headers, http, other);
    }

    public URI address() {
        return address;
    }

    public NamespaceName namespace() {
        return namespace;
    }

    /** Sends a request and parses its response. */
    public <T> T call(Call<T> call) throws UnreachableException, RefusedException {
        return read(json(call), call.response());
    }

    /** Sends a request and discards its response. */
    public void execute(Call<?> call) throws UnreachableException, RefusedException {
        String _ = json(call);
    }

    /** Sends a request and returns its response unparsed, with the fields that only a later release knows. */
    public String json(Call<?> call) throws UnreachableException, RefusedException {
        return switch (call.method()) {
            case GET -> get(call.path(), call.fields());
            case POST -> post(call.path(), call.fields());
            case DELETE -> delete(call.path() + query(call.fields()));
        };
    }

    /** Sends an untyped GET. Like {@link #post} and {@link #delete}, it is public for tests of the wire format. */
    public String get(String route, Map<String, ?> query) throws UnreachableException, RefusedException {
        return send(request(route + query(query)).GET());
    }

    private static String query(Map<String, ?> fields) {
        return fields.isEmpty()
                ? ""
                : fields.entrySet().stream()
                        .map(field -> field.getKey() + "=" + encode(String.valueOf(field.getValue())))
                        .collect(Collectors.joining("&", "?", ""));
    }

    public String post(String route, Object body) throws UnreachableException, RefusedException {
        return send(postRequest(route, body));
    }

    /** Sends a POST whose response is a download. Reading it fails if the connection breaks. The caller closes it. */
    public InputStream open(Call<InputStream> call) throws UnreachableException, RefusedException {
        return send(postRequest(call.path(), call.fields()), BodyHandlers.ofInputStream());
    }

    private HttpRequest.Builder postRequest(String route, Object body) {
        return request(route).header("Content-Type", "application/json").POST(BodyPublishers.ofString(write(body)));
    }

    public String delete(String route) throws UnreachableException, RefusedException {
        return send(request(route).DELETE());
    }

    /** Writes a body or an answer as JSON. */
    public static String write(Object body) {
        try {
            return ObjectMapper.getDefault().writeValueAsString(body);
        } catch (IOException e) {
            throw new IllegalArgumentException("a body that cannot be written as JSON", e);
        }
    }

    public static <T> T read(String json, Class<T> type) throws RefusedException {
        try {
            return Optional.ofNullable(ObjectMapper.getDefault().readValue(json, type))
                    .orElseThrow(() -> new IOException("it is empty"));
        } catch (IOException e) {
            throw new RefusedException("cannot parse the response (" + e.getMessage()
                    + "); use the command line of the appliance's own release");
        }
    }

    @Override
    public void close() {
        http.shutdownNow();
    }

    private HttpRequest.Builder request(String route) {
        String selector = namespace.isDefault() ? "" : (route.contains("?") ? "&" : "?") + "namespace=" + namespace;
        HttpRequest.Builder request = HttpRequest.newBuilder(address.resolve(route + selector)).timeout(REQUEST_TIMEOUT)
                .header("Authorization", "Bearer " + token.reveal()).header("Accept", "application/json");
        headers.forEach(request::header);
        return request;
    }

    private String send(HttpRequest.Builder request) throws UnreachableException, RefusedException {
        return send(request, BodyHandlers.ofString());
    }

    private <T> T send(HttpRequest.Builder request, HttpResponse.BodyHandler<T> body)
            throws UnreachableException, RefusedException {
        try {
            HttpResponse<T> response = http.send(request.build(), body);
            if (response.statusCode() / 100 == 2) {
                return response.body();
            }
            throw new RefusedException(error(response), response.statusCode());
        } catch (HttpConnectTimeoutException e) {
            throw unreachable(e);
        } catch (HttpTimeoutException e) {
            throw new UnreachableException("no answer came from " + address + " within " + REQUEST_TIMEOUT.toMinutes()
                    + " minutes; the request may still complete, so check before retrying", e);
        } catch (SSLException e) {
            throw new UnreachableException("no trusted connection to " + address + " (" + e.getMessage()
                    + "); name the file of its certificate with --certificate (a generated one is admin-tls.crt in its"
                    + " data directory), or use http:// if it speaks no TLS", e);
        } catch (IOException e) {
            if ("http".equals(address.getScheme()) && String.valueOf(e.getMessage()).contains("received no bytes")) {
                throw new UnreachableException(unreachable(e).getMessage() + ". If it runs with TLS, use https://", e);
            }
            throw unreachable(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new UnreachableException("interrupted while waiting for " + address, e);
        }
    }

    private UnreachableException unreachable(IOException e) {
        return new UnreachableException("no appliance answers at " + address + " (" + e
                + "); start it with: spillway serve", e);
    }

    private String error(HttpResponse<?> response) throws IOException {
        String text = response.body() instanceof InputStream body
                ? new String(body.readAllBytes(), StandardCharsets.UTF_8)
                : String.valueOf(response.body());
        try {
            return read(text, ErrorAnswer.class).error();
        } catch (RefusedException _) {
            return address + " answered with status " + response.statusCode() + "; is it an appliance?";
        }
    }

    public static String encode(String value) {
        return URLEncoder.encode(value, StandardCharsets.UTF_8).replace("+", "%20");
    }

    /** The appliance answered with an error; the message is its own. */
    public static final class RefusedException extends Exception {
        private final int status;

        public RefusedException(String message) {
            this(message, NO_STATUS);
        }

        public RefusedException(String message, int status) {
            super(message);
            this.status = status;
        }

        /** Returns the HTTP status of the response, or 0 if the error arose in the client. */
        public int status() {
            return status;
        }
    }

    /** No appliance answered. The message says where it was looked for. */
    public static final class UnreachableException extends Exception {
        public UnreachableException(String message) {
            super(message);
        }

        public UnreachableException(String message, Throwable cause) {
            super(message, cause);
        }
    }
}
