package io.spillway.replication.transport;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.lang.ref.WeakReference;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

import io.spillway.cluster.api.account.Secret;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** What somebody without the secret can do who answers at the other site's address. */
@Timeout(60)
class PeerSiteClientTest {
    private static final String PATH = PeerCall.PREFIX + "say";
    private static final Duration LONG = Duration.ofSeconds(30);

    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    private ServerSocket stranger;
    private PeerSiteClient link;

    @BeforeEach
    void open() throws IOException {
        stranger = new ServerSocket(0, 8, InetAddress.getLoopbackAddress());
        link = newClient();
    }

    private PeerSiteClient newClient() {
        return new PeerSiteClient(List.of(URI.create("http://127.0.0.1:" + stranger.getLocalPort())),
                new PairKey(new Secret("01234567890123456789"), new SecureRandom()));
    }

    @AfterEach
    void close() throws IOException {
        link.close();
        stranger.close();
        threads.shutdownNow();
    }

    /** Answers one call with a head and some bytes, and then waits until the caller has gone; tells how many it took. */
    private Future<Long> answer(String length, long bytes) {
        return threads.submit(() -> {
            try (Socket socket = stranger.accept()) {
                byte[] some = new byte[(int) Math.min(bytes, 64 << 10)];
                long sent = 0;
                try {
                    InputStream in = socket.getInputStream();
                    int _ = in.read(new byte[4096]);
                    OutputStream out = socket.getOutputStream();
                    out.write(("HTTP/1.1 200 OK\r\ncontent-length: " + length + "\r\n\r\n")
                            .getBytes(StandardCharsets.US_ASCII));
                    for (; sent < bytes; sent += some.length) {
                        out.write(some);
                    }
                    while (in.read() >= 0) {
                        // The rest of the call.
                    }
                } catch (IOException _) {
                    // The caller has gone.
                }
                return sent;
            }
        });
    }

    @Test
    void anAnswerWithoutEndTakesLittleMemory() throws Exception {
        for (int i = 0; i < 2; i++) {
            Future<Long> sent = answer("3000000000", 3_000_000_000L);
            assertThatThrownBy(() -> link.call(PATH, LONG, ByteBuffer.allocate(1))).isInstanceOf(IOException.class)
                    .hasMessageContaining("at most 16777216 bytes");
            assertThat(sent.get()).isLessThan(10L * PeerSiteClient.MAX_RESPONSE_BYTES);
        }
        // The memory is free again: the largest answer is read to its end.
        Future<Long> _ = answer("" + PeerSiteClient.MAX_RESPONSE_BYTES, PeerSiteClient.MAX_RESPONSE_BYTES);
        assertThatThrownBy(() -> link.call(PATH, LONG, ByteBuffer.allocate(1)))
                .hasMessageContaining("is not the other site");
    }

    /** Each change of leader closes a client, whose idle connections hold the bodies of earlier requests. */
    @Test
    void aClosedClientCanBeGarbageCollected() throws Exception {
        Future<Long> _ = answer("4", 4);
        assertThatThrownBy(() -> link.call(PATH, LONG, ByteBuffer.allocate(1))).isInstanceOf(IOException.class);
        link.close();
        WeakReference<PeerSiteClient> closed = new WeakReference<>(link);
        link = newClient();

        for (int attempt = 0; attempt < 30 && !closed.refersTo(null); attempt++) {
            System.gc();
            Thread.sleep(10L * attempt);
        }
        assertThat(closed.get()).isNull();
    }

    /** On a busy machine, the time may be over before the head. */
    @Test
    void anAnswerThatStopsHalfWayIsGivenUp() throws Exception {
        Future<Long> sent = answer("100", 4);
        assertThatThrownBy(() -> link.call(PATH, Duration.ofMillis(200), ByteBuffer.allocate(1)))
                .isInstanceOf(IOException.class);
        // If the timeout came before the client had connected, the server still waits for a connection.
        new Socket(stranger.getInetAddress(), stranger.getLocalPort()).close();
        // The client's connection is closed too.
        assertThat(sent.get()).isLessThanOrEqualTo(4);
    }
}
