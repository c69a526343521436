package io.spillway.gateway.s3;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.charset.StandardCharsets;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;

import io.spillway.cluster.api.object.ObjectStore;
import io.spillway.gateway.s3.http.GatewayLimits;
import io.spillway.gateway.s3.http.GatewayLimits.Timeouts;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** Connections: kept, pipelined, slow, cut off, too many. */
class ConnectionsTest {
    private static final Duration SHORT = Duration.ofMillis(400);
    /** Never reached. Each test shortens only the timeout that it is about. */
    private static final Duration LONG = Duration.ofMinutes(5);
    private static final GatewayLimits LIMITS = new GatewayLimits(20, 4, 1 << 10,
            new Timeouts(LONG, LONG, LONG, LONG, Duration.ofSeconds(30)));

    private final ObjectStore store = GatewayFixture.store();
    private GatewayFixture gateway;

    @BeforeEach
    void start() throws IOException {
        gateway = GatewayFixture.start(store, c -> Configurations.withLimits(c, LIMITS), Clock.systemUTC());
        RawConnection.exchange(gateway, new RawRequest("PUT", "/bucket"));
    }

    @AfterEach
    void stop() {
        gateway.close();
    }

    private void restart(Duration headAndIdle, Duration stall) throws IOException {
        gateway.close();
        var limits = new GatewayLimits(20, 4, 1 << 10, new Timeouts(headAndIdle, headAndIdle, stall, LONG, SHORT));
        gateway = GatewayFixture.start(store, c -> Configurations.withLimits(c, limits), Clock.systemUTC());
    }

    private String listing() throws IOException {
        return RawConnection.exchange(gateway, new RawRequest("GET", "/bucket")).body();
    }

    @Test
    void aConnectionServesManyRequestsAndPipelinedOnesInOrder() throws IOException {
        try (RawConnection connection = new RawConnection(gateway)) {
            StringBuilder all = new StringBuilder();
            for (int i = 0; i < 50; i++) {
                all.append(new String(new RawRequest("PUT", "/bucket/k" + i).body("body " + i).bytes(),
                        StandardCharsets.ISO_8859_1));
                all.append(new String(new RawRequest("GET", "/bucket/k" + i).bytes(), StandardCharsets.ISO_8859_1));
            }
            connection.send(all.toString());
            for (int i = 0; i < 50; i++) {
                assertThat(connection.answer().status()).isEqualTo(200);
                assertThat(connection.answer().body()).isEqualTo("body " + i);
            }
        }
    }

    @Test
    void aHeadOfManyTinyLinesIsRefusedBeforeItIsWhole() throws IOException {
        try (RawConnection connection = new RawConnection(gateway)) {
            connection.send("GET / HTTP/1.1\r\n" + "a:\r\n".repeat(202));
            assertThat(connection.answer().has("RequestHeaderSectionTooLarge")).isTrue();
        }
        try (RawConnection connection = new RawConnection(gateway)) {
            connection.send("GET / HTTP/1.1\r\n" + "a:\r\n".repeat(200) + "\r\n");
            assertThat(connection.answer().has("AccessDenied")).isTrue();
        }
    }

    @Test
    void aRequestThatComesByteByByteIsServed() throws IOException {
        try (GatewayFixture patient = GatewayFixture.start(); RawConnection connection = new RawConnection(patient)) {
            connection.send(new RawRequest("PUT", "/bucket").bytes());
            assertThat(connection.answer().status()).isEqualTo(200);
            for (byte one : new RawRequest("PUT", "/bucket/k").body("slow").bytes()) {
                connection.send(new byte[]{one});
            }
            assertThat(connection.answer().status()).isEqualTo(200);
            connection.send(new RawRequest("GET", "/bucket/k").bytes());
            assertThat(connection.answer().body()).isEqualTo("slow");
        }
    }

    @Test
    void aRefusedBodyOfTwoPiecesIsSkippedBeforeTheNextRequest() throws IOException {
        try (RawConnection connection = new RawConnection(gateway)) {
            RawRequest refused = new RawRequest("PUT", "/no-such-bucket/k").body("0123456789");
            connection.send(refused.head());
            assertThat(connection.answer().has("NoSuchBucket")).isTrue();
            connection.send("01234").send("5").send("6789").send(new RawRequest("GET", "/bucket").bytes());
            assertThat(connection.answer().body()).contains("<Name>bucket</Name>");
        }
    }

    @Test
    void aLongRefusedBodyIsAnsweredBeforeTheConnectionEnds() throws IOException {
        try (RawConnection connection = new RawConnection(gateway)) {
            RawRequest refused = new RawRequest("PUT", "/no-such-bucket/k").body(new byte[1 << 20]);
            connection.send(refused.bytes());
            RawConnection.Answer answer = connection.answer();
            assertThat(answer.has("NoSuchBucket")).isTrue();
            assertThat(answer.headers()).containsEntry("connection", "close");
            assertThat(connection.isClosedByGateway()).isTrue();
        }
    }

    @Test
    void leaveToSendIsGivenOnceAndOnlyToATrueSignature() throws IOException {
        try (RawConnection connection = new RawConnection(gateway)) {
            RawRequest request = new RawRequest("PUT", "/bucket/k").unsignedHeader("expect", "100-continue")
                    .body("body");
            connection.send(request.head());
            assertThat(connection.answer().status()).isEqualTo(100);
            connection.send("body");
            assertThat(connection.answer().status()).isEqualTo(200);
            connection.send(request.signature("0".repeat(64)).head());
            assertThat(connection.answer().status()).isEqualTo(403);
            assertThat(connection.isClosedByGateway()).isTrue();
        }
    }

    @Test
    void aClientThatGoesAwayLeavesNothing() throws IOException {
        try (RawConnection connection = new RawConnection(gateway)) {
            connection.send(new RawRequest("PUT", "/bucket/k").body("0123456789").head()).send("01234");
        }
        assertThat(listing()).doesNotContain("<Contents>");
    }

    @Test
    void aClientThatStallsWithinItsBodyIsToldSo() throws IOException {
        restart(LONG, SHORT);
        try (RawConnection connection = new RawConnection(gateway)) {
            connection.send(new RawRequest("PUT", "/bucket/k").body("0123456789").head()).send("01234");
            assertThat(connection.answer().has("RequestTimeout")).isTrue();
        }
        assertThat(listing()).doesNotContain("<Contents>");
    }

    /** Each sends a byte long before it would be given up, and so would keep its place for as long as it likes. */
    @Test
    void clientsThatSendTooSlowlyLoseTheirPlacesAmongTheRequests() throws IOException {
        restart(LONG, SHORT);
        List<RawConnection> slow = new ArrayList<>();
        try {
            for (int i = 0; i < LIMITS.requests(); i++) {
                slow.add(new RawConnection(gateway));
                slow.getLast().send(new RawRequest("PUT", "/bucket/slow").body(new byte[10_000]).head());
                drip(slow.getLast(), 10_000);
            }
            assertThat(listing()).contains("<Name>bucket</Name>").doesNotContain("<Contents>");
            for (RawConnection one : slow) {
                RawConnection.Answer answer = one.answer();
                assertThat(answer.status()).isEqualTo(400);
                assertThat(answer.has("RequestTimeout")).isTrue();
            }
        } finally {
            for (RawConnection one : slow) {
                one.close();
            }
        }
    }

    /** Sends byte after byte, until there are none left or the gateway has had enough. */
    private static void drip(RawConnection connection, int count) {
        Thread.ofVirtual().start(() -> {
            try {
                for (int sent = 0; sent < count; sent++) {
                    connection.send("x");
                    LockSupport.parkNanos(SHORT.dividedBy(20).toNanos());
                }
            } catch (IOException _) {
                // The connection was closed, which ends the dripping.
            }
        });
    }

    @Test
    void aTransferThatOutlastsItsTimeEnds() throws IOException {
        Timeouts hasty = new Timeouts(LONG, LONG, Duration.ofSeconds(30), SHORT, SHORT);
        try (GatewayFixture strict = GatewayFixture.start(store,
                c -> Configurations.withLimits(c, new GatewayLimits(20, 4, 1, hasty)),
                Clock.systemUTC());
                RawConnection connection = new RawConnection(strict)) {
            connection.send(new RawRequest("PUT", "/bucket/k").body(new byte[100]).head());
            drip(connection, 100);
            assertThat(connection.answer().has("RequestTimeout")).isTrue();
        }
    }

    /** It takes a little again and again, and so is never without a byte for as long as a stall. */
    @Test
    void aClientThatTakesItsAnswerTooSlowlyIsCutOff() throws IOException {
        long size = 192L << 20;
        Timeouts patience = new Timeouts(LONG, LONG, Duration.ofSeconds(3), Duration.ofMinutes(1), SHORT);
        try (GatewayFixture endless = GatewayFixture.start(new EndlessObjectStore(size).asObjectStore(),
                c -> Configurations.withLimits(c, new GatewayLimits(20, 1, 1L << 30, patience)), Clock.systemUTC());
                Socket slow = new Socket()) {
            slow.setReceiveBufferSize(256 << 10);
            slow.connect(endless.address());
            slow.getOutputStream()
                    .write(new RawRequest("GET", "/bucket/k").unsignedHeader("connection", "close").bytes());
            byte[] some = new byte[256 << 10];
            long taken = 0;
            int count = 0;
            while (count >= 0) {
                taken += count;
                LockSupport.parkNanos(SHORT.dividedBy(40).toNanos());
                count = readOrEnd(slow, some);
            }
            assertThat(taken).isLessThan(size);
            assertThat(RawConnection.exchange(endless, new RawRequest("GET", "/bucket/other").header("range",
                    "bytes=0-3")).status()).isEqualTo(206);
        }
    }

    private static int readOrEnd(Socket socket, byte[] some) throws IOException {
        try {
            return socket.getInputStream().read(some);
        } catch (SocketException _) {
            return -1;
        }
    }

    @Test
    void slowHeadsAndIdleConnectionsAreClosed() throws IOException {
        restart(SHORT, LONG);
        try (RawConnection slow = new RawConnection(gateway); RawConnection idle = new RawConnection(gateway)) {
            slow.send("GET / HTTP/1.1\r\nhost: x\r\n");
            assertThat(slow.isClosedByGateway()).isTrue();
            assertThat(idle.isClosedByGateway()).isTrue();
        }
    }

    @Test
    void headsOverTheirBoundsAreRefused() throws IOException {
        try (RawConnection connection = new RawConnection(gateway)) {
            connection.send("GET / HTTP/1.1\r\nhost: x\r\nx: " + "y".repeat(20_000) + "\r\n\r\n");
            assertThat(connection.answer().has("RequestHeaderSectionTooLarge")).isTrue();
            assertThat(connection.isClosedByGateway()).isTrue();
        }
        try (RawConnection connection = new RawConnection(gateway)) {
            connection.send("GET /" + "y".repeat(20_000) + " HTTP/1.1\r\nhost: x\r\n\r\n");
            assertThat(connection.answer().has("RequestHeaderSectionTooLarge")).isTrue();
        }
    }

    @Test
    void whatTwoReadersCouldReadInTwoWaysIsRefused() throws IOException {
        for (String head : new String[]{"content-length: 4\r\ntransfer-encoding: chunked\r\n",
                "content-length: 4\r\ncontent-length: 5\r\n", "content-length: 4\r\ntransfer-encoding: xchunked\r\n",
                "transfer-encoding: gzip, chunked\r\n", "content-length: 4\r\ntransfer-encoding: identity\r\n",
                "content-length: -1\r\n", "content-length: 4x\r\n"}) {
            try (RawConnection connection = new RawConnection(gateway)) {
                connection.send("PUT /bucket/k HTTP/1.1\r\nhost: x\r\n" + head + "\r\n");
                assertThat(connection.answer().status()).as(head).isEqualTo(400);
                assertThat(connection.isClosedByGateway()).as(head).isTrue();
            }
        }
    }

    @Test
    void aTransferEncodingBeforeHttp11IsRefused() throws IOException {
        try (RawConnection connection = new RawConnection(gateway)) {
            connection.send(
                    "PUT /bucket/k HTTP/1.0\r\nhost: x\r\ncontent-length: 4\r\ntransfer-encoding: chunked\r\n\r\n");
            assertThat(connection.answer().status()).isEqualTo(400);
            assertThat(connection.isClosedByGateway()).isTrue();
        }
    }

    @Test
    void aFloodOfTinyRequestsEndsItsConnection() throws IOException {
        try (RawConnection connection = new RawConnection(gateway)) {
            connection.send("GET / HTTP/1.1\r\n\r\n".repeat(12_000));
            connection.answer();
            assertThat(connection.isClosedByGateway()).isTrue();
        } catch (SocketException _) {
            // Closed with bytes unread, so the system may answer the rest by a reset.
            assertThat(RawConnection.exchange(gateway, new RawRequest("GET", "/bucket/absent")).status())
                    .isEqualTo(404);
        }
    }

    @Test
    void headHasNoBodyAndTheConnectionGoesOn() throws IOException {
        RawConnection.exchange(gateway, new RawRequest("PUT", "/bucket/k").body("body"));
        try (RawConnection connection = new RawConnection(gateway)) {
            connection.send(new RawRequest("HEAD", "/bucket/k").bytes());
            assertThat(connection.answer(false).headers()).containsEntry("content-length", "4");
            connection.send(new RawRequest("HEAD", "/bucket/absent").bytes());
            assertThat(connection.answer(false).status()).isEqualTo(404);
            connection.send(new RawRequest("GET", "/bucket/k").bytes());
            assertThat(connection.answer().body()).isEqualTo("body");
        }
    }

    /** From addresses of their own, so that no address has more than its share. */
    private static RawConnection from(int host, GatewayFixture to) throws IOException {
        Socket socket = new Socket();
        socket.bind(new InetSocketAddress("127.0.1." + host, 0));
        socket.connect(to.address());
        return new RawConnection(socket);
    }

    /** Whoever opens every connection and says nothing would lock all others out until they are idle too long. */
    @Test
    void idleConnectionsMakeRoomForNewOnes() throws IOException {
        List<RawConnection> open = new ArrayList<>();
        try (GatewayFixture patient = GatewayFixture.start(GatewayFixture.store(),
                c -> Configurations.withLimits(c, GatewayLimits.DEFAULT.withConcurrency(8, 8)), Clock.systemUTC())) {
            RawConnection known = from(1, patient);
            open.add(known);
            known.send(new RawRequest("PUT", "/bucket").bytes());
            assertThat(known.answer().status()).isEqualTo(200);
            RawConnection working = from(2, patient);
            open.add(working);
            working.send(new RawRequest("PUT", "/bucket/k").unsignedHeader("expect", "100-continue").body("body")
                    .head());
            assertThat(working.answer().status()).isEqualTo(100);
            for (int i = 3; i <= 8; i++) {
                open.add(from(i, patient));
            }
            // A stranger goes before the one whose signature was true, though that one has been idle for longer.
            assertThat(RawConnection.exchange(patient, new RawRequest("GET", "/")).status()).isEqualTo(200);
            known.send(new RawRequest("GET", "/").bytes());
            assertThat(known.answer().status()).isEqualTo(200);
            // Those that are known and idle go too when there are no strangers left; whoever works stays.
            for (int i = 10; i < 30; i++) {
                open.add(from(i, patient));
                open.getLast().send(new RawRequest("GET", "/").bytes());
                assertThat(open.getLast().answer().status()).isEqualTo(200);
            }
            assertThat(known.isClosedByGateway()).isTrue();
            working.send("body");
            assertThat(working.answer().status()).isEqualTo(200);
        } finally {
            for (RawConnection connection : open) {
                connection.close();
            }
        }
    }

    /** A stranger that the gateway has seen before any that comes after it. */
    private static RawConnection refused(RawConnection connection) throws IOException {
        connection.send("GET / HTTP/1.1\r\nhost: gateway\r\n\r\n");
        assertThat(connection.answer().status()).isEqualTo(403);
        return connection;
    }

    @Test
    void theStrangersOfOneAddressHaveAQuarterOfThePlaces() throws IOException {
        try (GatewayFixture patient = GatewayFixture.start(GatewayFixture.store(),
                c -> Configurations.withLimits(c, GatewayLimits.DEFAULT.withConcurrency(8, 8)), Clock.systemUTC());
                RawConnection elsewhere = from(2, patient);
                RawConnection first = refused(from(1, patient));
                RawConnection second = from(1, patient);
                RawConnection third = from(1, patient)) {
            assertThat(first.isClosedByGateway()).isTrue();
            for (RawConnection left : new RawConnection[]{elsewhere, second, third}) {
                left.send(new RawRequest("GET", "/").bytes());
                assertThat(left.answer().status()).isEqualTo(200);
            }
        }
    }

    /** They hold their places until they have stalled for too long, and would hold all of them. */
    @Test
    @Tag("slow")
    void oneAccountsStalledPutsLeavePlacesForOthers() throws IOException {
        List<RawConnection> stalled = new ArrayList<>();
        try (GatewayFixture patient = GatewayFixture.start(GatewayFixture.store(),
                c -> Configurations.withLimits(c, GatewayLimits.DEFAULT.withConcurrency(100, 8)), Clock.systemUTC())) {
            RawConnection.exchange(patient, new RawRequest("PUT", "/bucket"));
            for (int i = 0; i < 20; i++) {
                stalled.add(new RawConnection(patient));
                stalled.getLast().send(new RawRequest("PUT", "/bucket/k" + i).body(new byte[10]).head()).send("x");
            }
            for (int i = 0; i < 5; i++) {
                assertThat(RawConnection.exchange(patient,
                        new RawRequest("PUT", "/others-" + i).by(GatewayFixture.OTHER_KEY)).status()).isEqualTo(200);
            }
        } finally {
            for (RawConnection one : stalled) {
                one.close();
            }
        }
    }

    @Test
    void closingLetsARunningRequestEnd() throws IOException {
        try (RawConnection connection = new RawConnection(gateway); RawConnection idle = new RawConnection(gateway)) {
            connection.send(new RawRequest("PUT", "/bucket/k").unsignedHeader("expect", "100-continue").body("body")
                    .head());
            assertThat(connection.answer().status()).isEqualTo(100);
            CompletableFuture<Void> closed = CompletableFuture.runAsync(gateway::close);
            assertThat(idle.isClosedByGateway()).isTrue();
            connection.send("body");
            assertThat(connection.answer()).satisfies(answer -> {
                assertThat(answer.status()).isEqualTo(200);
                assertThat(answer.headers()).containsEntry("connection", "close");
            });
            closed.join();
        }
    }
}
