package io.spillway.transfer.s3;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.spillway.transfer.TransferRequest.Route.FromS3;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** Downloads from a server that cuts each answer off after 100,000 bytes. */
class SourceBodyTest {
    private final byte[] bytes = new byte[450_000];
    private volatile boolean encrypted;
    private HttpServer server;
    private S3Source source;

    @BeforeEach
    void start() throws Exception {
        new Random(1).nextBytes(bytes);
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", this::answer);
        server.start();
        source = new S3Source(
                new FromS3("bucket", "", Optional.of(URI.create("http://127.0.0.1:" + server.getAddress().getPort())),
                        "us-east-1", Optional.empty()),
                Map.of(S3Source.ACCESS_KEY, "a", S3Source.SECRET_KEY, "b"));
    }

    @AfterEach
    void stop() {
        source.close();
        server.stop(0);
    }

    private void answer(HttpExchange exchange) throws IOException {
        String range = exchange.getRequestHeaders().getFirst("Range");
        int from = range == null ? 0 : Integer.parseInt(range.replaceAll("\\D", ""));
        if (range != null) {
            exchange.getResponseHeaders().add("Content-Range",
                    "bytes %d-%d/%d".formatted(from, bytes.length - 1, bytes.length));
        }
        if (encrypted) {
            exchange.getResponseHeaders().add("x-amz-server-side-encryption", "aws:kms");
        }
        exchange.sendResponseHeaders(range == null ? 200 : 206, bytes.length - from);
        exchange.getResponseBody().write(bytes, from, Math.min(100_000, bytes.length - from));
        exchange.getResponseBody().flush();
        exchange.getResponseBody().close();
    }

    @Test
    void aDownloadContinuesAtItsOffset() throws Exception {
        assertThat(download(HexFormat.of().formatHex(MessageDigest.getInstance("MD5").digest(bytes)))).isTrue();
    }

    @Test
    void bytesThatContradictTheirEtagAreRefusedUnlessTheSourceEncrypts() throws Exception {
        assertThatThrownBy(() -> download("0".repeat(32))).hasMessageContaining("do not match its ETag");

        encrypted = true;
        assertThat(download("0".repeat(32))).isFalse();
    }

    /** Returns whether the bytes were verified. */
    private boolean download(String etag) throws Exception {
        ByteBuffer all = ByteBuffer.allocate(bytes.length + 1);
        try (SourceBody body = new SourceBody(source,
                new SourceVersion("key", Optional.empty(), Instant.EPOCH, bytes.length, etag, false, true, ""),
                List.of())) {
            int read = 0;
            while (read >= 0) {
                read = body.read(all);
            }
            assertThat(all.flip()).isEqualTo(ByteBuffer.wrap(bytes));
            return body.isVerified();
        }
    }
}
