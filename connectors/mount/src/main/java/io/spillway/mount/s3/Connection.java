package io.spillway.mount.s3;

import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.net.URI;
import java.security.GeneralSecurityException;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;

import org.apache.hc.core5.http.ClassicHttpResponse;
import org.apache.hc.core5.http.Header;
import org.apache.hc.core5.http.HttpException;
import org.apache.hc.core5.http.NoHttpResponseException;
import org.apache.hc.core5.http.config.Http1Config;
import org.apache.hc.core5.http.impl.io.DefaultBHttpClientConnection;
import org.apache.hc.core5.http.io.entity.EntityTemplate;
import org.apache.hc.core5.http.message.BasicClassicHttpRequest;
import org.apache.hc.core5.io.Closer;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

/** A persistent HTTP connection, and the response that it currently carries. One thread uses it at a time. */
final class Connection {
    private static final int CONNECT_MILLIS = 5_000;
    /** A node that is silent for this long counts as failed. */
    private static final int READ_TIMEOUT_SECONDS = 60;
    /** A body of this size fits the socket's buffer, so sending it cannot block. */
    private static final int BUFFER_BYTES = 16 << 10;
    /** An upload slower than this counts as stalled. */
    private static final int MIN_BYTES_PER_SECOND = 128 << 10;

    final URI endpoint;
    final Map<String, String> headers = new HashMap<>();
    int status;
    InputStream body = InputStream.nullInputStream();
    private final Socket socket = new Socket();
    /** Without an encoder, the HTTP library replaces some bytes of a UTF-8 header with question marks. */
    private final DefaultBHttpClientConnection http = new DefaultBHttpClientConnection(
            Http1Config.custom().setBufferSize(BUFFER_BYTES).setChunkSizeHint(BUFFER_BYTES / 2).build(), null,
            ISO_8859_1.newEncoder());

    Connection(URI endpoint, Optional<SSLContext> tls) throws IOException {
        this.endpoint = endpoint;
        boolean secure = endpoint.getScheme().equals("https");
        int port = endpoint.getPort() >= 0 ? endpoint.getPort() : secure ? 443 : 80;
        try {
            socket.connect(new InetSocketAddress(endpoint.getHost(), port), CONNECT_MILLIS);
            socket.setTcpNoDelay(true);
            socket.setSoTimeout(READ_TIMEOUT_SECONDS * 1000);
            http.bind(secure ? handshake(tls.isPresent() ? tls.get() : SSLContext.getDefault()) : socket);
        } catch (IOException | GeneralSecurityException e) {
            close();
            throw new IOException("cannot connect to " + endpoint + ": " + explain(e), e);
        }
    }

    private static String explain(Exception failure) {
        String message = String.valueOf(failure.getMessage());
        return message.contains("PKIX path building")
                ? "its certificate is not trusted; pass it or its CA with --certificate"
                : message.contains("PKIX") ? message + "; check the node's certificate and --certificate" : message;
    }

    private Socket handshake(SSLContext tls) throws IOException {
        SSLSocket secured = (SSLSocket) tls.getSocketFactory().createSocket(socket, endpoint.getHost(),
                socket.getPort(), true);
        SSLParameters parameters = secured.getSSLParameters();
        parameters.setEndpointIdentificationAlgorithm("HTTPS");
        secured.setSSLParameters(parameters);
        secured.startHandshake();
        return secured;
    }

    /** Sends a request, and reads the head of its response. */
    void exchange(BasicClassicHttpRequest request, Body content) throws IOException {
        headers.clear();
        request.addHeader("content-length", content.length());
        request.setEntity(new EntityTemplate(content.length(), null, null, content.writer()));
        try {
            send(request, content.length());
            ClassicHttpResponse response = http.receiveResponseHeader();
            status = response.getCode();
            for (Header header : response.getHeaders()) {
                headers.putIfAbsent(header.getName().toLowerCase(Locale.ROOT), header.getValue());
            }
            body = InputStream.nullInputStream();
            if (!request.getMethod().equals("HEAD") && status != 204) {
                http.receiveResponseEntity(response);
                body = response.getEntity().getContent();
            }
        } catch (NoHttpResponseException e) {
            throw new IOException(endpoint + " closed the connection without a response"
                    + (endpoint.getScheme().equals("http") ? "; if it uses TLS, write --endpoint with https://" : ""),
                    e);
        } catch (HttpException e) {
            throw new IOException(endpoint + " does not speak HTTP: " + e.getMessage(), e);
        }
    }

    private void send(BasicClassicHttpRequest request, long length) throws IOException, HttpException {
        // Sockets have no write timeout.
        Future<?> watchdog = length <= BUFFER_BYTES
                ? null
                : ForkJoinPool.commonPool().schedule(this::close, READ_TIMEOUT_SECONDS + length / MIN_BYTES_PER_SECOND,
                        TimeUnit.SECONDS);
        try {
            http.sendRequestHeader(request);
            http.sendRequestEntity(request);
            http.flush();
        } catch (SocketException _) {
            // A server that refuses a request may close before the body ends. Its response gives the reason.
            headers.put("connection", "close");
        } finally {
            if (watchdog != null) {
                watchdog.cancel(false);
            }
        }
    }

    String header(String name) {
        return headers.getOrDefault(name, "");
    }

    void close() {
        Closer.closeQuietly(socket);
    }
}
