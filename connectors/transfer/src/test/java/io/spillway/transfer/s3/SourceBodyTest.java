package io.spillway.transfer.s3;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.time.Instant;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.spillway.cluster.api.object.Checksum.ChecksumAlgorithm;
import io.spillway.cluster.api.object.ChecksumDigest;
import io.spillway.line.pace.Throttle;
import io.spillway.line.pace.Ticker;
import io.spillway.transfer.TransferRequest.Route.FromS3;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** Downloads from a server that is slow, cuts answers off, or ignores parts of the protocol. */
@Timeout(120)
class SourceBodyTest {
    private static final int LARGE = 12 << 20;

    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final AtomicInteger refusals = new AtomicInteger();
    private final AtomicInteger stalls = new AtomicInteger();
    /** Holds requests for ranges and parts until enough of them are there. */
    private volatile CountDownLatch together = new CountDownLatch(0);
    private volatile byte[] bytes;
    private volatile String etag;
    private volatile int cutAfter = Integer.MAX_VALUE;
    private volatile boolean ignoresRanges;
    private volatile boolean replaced;
    private volatile String tagSet = "<TagSet/>";
    private volatile boolean bySdk;
    private volatile boolean encrypted;
    private volatile String crc32 = "AQIDBA==";
    private HttpServer server;
    private S3Source source;

    @BeforeEach
    void start() throws Exception {
        serve(450_000);
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", this::answer);
        server.setExecutor(threads);
        server.start();
        source = new S3Source(
                new FromS3("bucket", "", Optional.of(URI.create("http://127.0.0.1:" + server.getAddress().getPort())),
                        "us-east-1", Optional.empty()),
                Map.of(S3Source.ACCESS_KEY, "a", S3Source.SECRET_KEY, "b"), new Throttle(Ticker.SYSTEM));
        assertThat(source.list(false, "").peek()).isEmpty();
    }

    @AfterEach
    void stop() {
        source.close();
        server.stop(0);
        threads.shutdownNow();
    }

    private void serve(int size) throws Exception {
        bytes = new byte[size];
        new Random(1).nextBytes(bytes);
        etag = HexFormat.of().formatHex(MessageDigest.getInstance("MD5").digest(bytes));
    }

    private void answer(HttpExchange exchange) throws IOException {
        String range = ignoresRanges ? null : exchange.getRequestHeaders().getFirst("Range");
        String part = exchange.getRequestURI().getQuery();
        bySdk = exchange.getRequestHeaders().containsKey("amz-sdk-request");
        if (part != null && !part.startsWith("partNumber")) {
            byte[] document = (part.equals("tagging") ? "<Tagging>" + tagSet + "</Tagging>" : "<ListBucketResult/>")
                    .getBytes(StandardCharsets.UTF_8);
            exchange.sendResponseHeaders(200, document.length);
            exchange.getResponseBody().write(document);
            exchange.close();
            return;
        }
        if (range != null || part != null) {
            together.countDown();
            await(together);
        }
        int from = range == null ? 0 : Integer.parseInt(range.split("[=-]", -1)[1]);
        int end = range == null ? bytes.length : Integer.parseInt(range.split("[=-]", -1)[2]) + 1;
        var headers = exchange.getResponseHeaders();
        headers.add("ETag", replaced && from > 0 ? "other" : etag);
        if (range != null) {
            headers.add("Content-Range", "bytes %d-%d/%d".formatted(from, end - 1, bytes.length));
        } else if (exchange.getRequestHeaders().containsKey("x-amz-checksum-mode") && !crc32.isEmpty()) {
            headers.add("x-amz-checksum-crc32", crc32);
        }
        if (encrypted) {
            headers.add("x-amz-server-side-encryption", "aws:kms");
        }
        if (refusals.getAndDecrement() > 0) {
            exchange.sendResponseHeaders(503, -1);
        } else if (exchange.getRequestMethod().equals("HEAD")) {
            headers.add("Content-Length", part == null ? "" + bytes.length : part.replaceAll("\\D", ""));
            exchange.sendResponseHeaders(200, -1);
        } else {
            assertThat(exchange.getRequestHeaders().getFirst("If-Match")).contains(etag);
            CountDownLatch stall = new CountDownLatch(stalls.getAndSet(0));
            exchange.sendResponseHeaders(range == null ? 200 : 206, end - from);
            exchange.getResponseBody().write(bytes, from, Math.min(cutAfter, end - from));
            exchange.getResponseBody().flush();
            await(stall);
        }
        exchange.getResponseBody().close();
    }

    private static void await(CountDownLatch latch) throws IOException {
        try {
            latch.await();
        } catch (InterruptedException e) {
            throw new IOException("the test has ended", e);
        }
    }

    @Test
    void aDownloadContinuesAtItsOffset() throws Exception {
        cutAfter = 100_000;
        assertThat(download()).isTrue();
    }

    @Test
    void bytesThatContradictTheirEtagAreRefusedUnlessTheSourceEncrypts() throws Exception {
        crc32 = "";
        etag = "0".repeat(32);
        try (SourceBody body = new SourceBody(source, version(bytes.length), List.of(), Set.of())) {
            assertThat(body.expectedChecksums().get(ChecksumAlgorithm.MD5)).as("for the store").isEqualTo(new byte[16]);
        }
        etag = "0".repeat(32) + "-1";
        assertThatThrownBy(this::download).hasMessageContaining("do not match its ETag");
        etag = "0".repeat(32);

        encrypted = true;
        assertThat(download()).isFalse();
    }

    @Test
    void anUnlabelledChecksumOfAMultipartObjectMayBeOfEitherKind() throws Exception {
        etag = "0".repeat(32) + "-1";
        assertThatThrownBy(this::download).hasMessageContaining("do not match its CRC32");

        byte[] whole = ChecksumDigest.of(ChecksumAlgorithm.CRC32, bytes);
        for (byte[] value : List.of(whole, ChecksumDigest.of(ChecksumAlgorithm.CRC32, whole))) {
            crc32 = Base64.getEncoder().encodeToString(value);
            assertThat(download()).isTrue();
        }
    }

    @Test
    void aLargeObjectComesInConcurrentRangesThatMayBreakOff() throws Exception {
        serve(LARGE);
        together = new CountDownLatch(4);
        cutAfter = 700_000;
        assertThat(download()).isTrue();
    }

    @Test
    void aSourceThatIgnoresRangesIsReadInOneRequest() throws Exception {
        serve(LARGE);
        ignoresRanges = true;
        assertThat(download()).isTrue();
        assertThat(source.ignoresRanges()).isTrue();
    }

    @Test
    void rangesOfTwoVersionsAreNotMixedByASourceThatIgnoresIfMatch() throws Exception {
        serve(LARGE);
        replaced = true;
        assertThatThrownBy(this::download).hasMessageContaining("replaced during the download");
    }

    @Test
    void theLaneHearsOfThrottlingAndRepeatsAStraggler() throws Exception {
        refusals.set(1);
        assertThat(download()).isTrue();
        assertThat(source.limiter().downloads().state().throttles()).isOne();

        cutAfter = 300_000;
        stalls.set(1);
        assertThat(download()).isTrue();
        assertThat(source.limiter().downloads().state().repeated()).isOne();
    }

    @Test
    void partSizesAreAskedForConcurrentlyAndMustAddUp() throws Exception {
        together = new CountDownLatch(4);
        etag = "0".repeat(32) + "-5";
        assertThat(source.partSizes(version(15))).containsExactly(1L, 2L, 3L, 4L, 5L);
        assertThat(source.partSizes(version(14))).isEmpty();
    }

    @Test
    void aMissingTagCountProvesNothingOnAnUnknownService() throws Exception {
        assertThat(source.head(version(1)).showsNoTags()).isFalse();
    }

    @Test
    void onlyUnusualAnswersGoThroughTheSdk() throws Exception {
        assertThat(source.tags(version(1)).orElseThrow().pairs()).isEmpty();
        tagSet = "<TagSet><Tag><Key>a</Key><Value>1 &amp; 2</Value></Tag><Tag><Key>b</Key><Value/></Tag></TagSet>";
        assertThat(source.tags(version(1)).orElseThrow().pairs()).isEqualTo(Map.of("a", "1 & 2", "b", ""));
        assertThat(bySdk).isFalse();

        tagSet = "<TagSet><Tag><Value>1</Value><Key>a</Key></Tag></TagSet>";
        assertThat(source.tags(version(1)).orElseThrow().pairs()).isEqualTo(Map.of("a", "1"));
        assertThat(bySdk).isTrue();
    }

    private SourceVersion version(long size) {
        return new SourceVersion("key", Optional.empty(), Instant.EPOCH, size, etag, false, true, "");
    }

    /** Returns whether the bytes were verified. */
    private boolean download() throws Exception {
        ByteBuffer all = ByteBuffer.allocate(bytes.length + 1);
        try (SourceBody body = new SourceBody(source, version(bytes.length), source.partSizes(version(bytes.length)),
                Set.of())) {
            assertThat(body.headers().checksums()).hasSize(crc32.isEmpty() ? 0 : 1);
            int read = 0;
            while (read >= 0) {
                read = body.read(all);
            }
            assertThat(all.flip()).isEqualTo(ByteBuffer.wrap(bytes));
            return body.isVerified();
        }
    }
}
