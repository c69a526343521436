package io.spillway.cloud.s3;

import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.time.Duration;
import java.util.HexFormat;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpServer;
import io.spillway.cloud.api.CloudKey;
import io.spillway.cloud.api.CloudSource.BytesSource;
import io.spillway.cloud.api.CloudStore;
import io.spillway.cloud.api.CloudStore.PutCondition;
import io.spillway.cloud.api.UploadJournal.InMemoryUploadJournal;
import io.spillway.line.Lane;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

/** Uploads four parts of zeros to a service that holds some of them back. */
class S3ConcurrentPartsTest {
    private static final Duration NEVER = Duration.ofMinutes(3);
    private static final int PART = 5 << 20;
    private static final BytesSource SOURCE = new BytesSource(new byte[4 * PART]);
    private static final BytesSource ONE_PART = new BytesSource(new byte[PART]);

    private final CountDownLatch together = new CountDownLatch(4);
    private final CountDownLatch repeated = new CountDownLatch(2);
    private final AtomicBoolean throttled = new AtomicBoolean();
    private volatile String completion = "";

    @Test
    void partsRunTogetherAStragglerIsRepeatedAndThrottlingIsHeard() throws Exception {
        HttpServer server = serve(this::answer);
        try (CloudStore store = store(server, NEVER)) {
            store.put(new CloudKey("a"), SOURCE, PutCondition.IF_ABSENT, new InMemoryUploadJournal());

            assertThat(completion).containsSubsequence("Number>1<", "Number>2<", "Number>3<", "Number>4<");
            Lane.State lane = store.line().orElseThrow().uploads().state();
            assertThat(lane.repeated()).isPositive();
            assertThat(lane.throttles()).isOne();
            assertThat(lane.running()).isZero();
        } finally {
            server.stop(0);
        }
    }

    @Test
    @Tag("slow")
    void aSilentCompletionIsNotRepeatedWhileItRuns() throws Exception {
        Duration silence = Duration.ofSeconds(3);
        AtomicInteger completions = new AtomicInteger();
        repeated.countDown();
        HttpServer server = serve(exchange -> {
            if (exchange.getRequestMethod().equals("POST") && exchange.getRequestURI().getQuery().contains("uploadId")
                    && completions.incrementAndGet() == 1) {
                try {
                    Thread.sleep(silence.plusSeconds(1));
                } catch (InterruptedException e) {
                    throw new IOException(e);
                }
            }
            answer(exchange);
        });
        try (CloudStore store = store(server, silence)) {
            store.put(new CloudKey("a"), SOURCE, PutCondition.IF_ABSENT, new InMemoryUploadJournal());

            assertThat(completions).hasValue(1);
        } finally {
            server.stop(0);
        }
    }

    private static HttpServer serve(HttpHandler handler) throws IOException {
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.setExecutor(Thread::startVirtualThread);
        server.createContext("/", handler);
        server.start();
        return server;
    }

    private static CloudStore store(HttpServer server, Duration silence) {
        URI endpoint = URI.create("http://127.0.0.1:" + server.getAddress().getPort());
        return new S3CloudStore(new S3Target("bucket", "eu-central-1", Optional.of(endpoint), ""),
                new S3Settings("STANDARD", S3Settings.ConditionalWrites.SUPPORTED, new S3Settings.Parts(PART, PART),
                        new S3Settings.Limits(NEVER, silence, NEVER, NEVER, 10, 8)),
                () -> new S3CloudStore.S3Credentials("key", "secret", Optional.empty()));
    }

    private void answer(HttpExchange exchange) throws IOException {
        try (exchange) {
            String query = String.valueOf(exchange.getRequestURI().getQuery());
            boolean isPart = query.contains("partNumber");
            exchange.getResponseHeaders().set("ETag", "\"tag\"");
            exchange.getResponseHeaders().set("x-amz-checksum-crc32c",
                    S3Bucket.base64(HexFormat.of().parseHex((isPart ? ONE_PART : SOURCE).crc32c())));
            if (isPart) {
                exchange.getRequestBody().transferTo(OutputStream.nullOutputStream());
                meet(together);
                if (query.contains("partNumber=1")) {
                    meet(repeated);
                }
                exchange.sendResponseHeaders(query.contains("partNumber=2") && !throttled.getAndSet(true) ? 503 : 200,
                        -1);
            } else if (exchange.getRequestMethod().equals("HEAD")) {
                exchange.getResponseHeaders().set("Content-Length", Long.toString(SOURCE.length()));
                exchange.getResponseHeaders().set("x-amz-checksum-type", "FULL_OBJECT");
                exchange.sendResponseHeaders(200, -1);
            } else {
                completion = new String(exchange.getRequestBody().readAllBytes(), UTF_8);
                exchange.sendResponseHeaders(200, 0);
                exchange.getResponseBody()
                        .write("<Result><UploadId>id</UploadId><ETag>tag</ETag></Result>".getBytes(UTF_8));
            }
        }
    }

    private static void meet(CountDownLatch others) throws IOException {
        others.countDown();
        try {
            if (!others.await(2, TimeUnit.MINUTES)) {
                throw new IOException("the other requests did not come");
            }
        } catch (InterruptedException e) {
            throw new IOException(e);
        }
    }
}
