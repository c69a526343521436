package io.spillway.bench.cloud;

import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;

/** Times have lower bounds only, which a slow machine cannot break. */
@Timeout(120)
class LongLineTest {
    private static final int LENGTH = 2 << 20;

    @ParameterizedTest
    @CsvSource({"0, Infinity, Infinity, 0", "250, Infinity, Infinity, 500", "0, 4e6, Infinity, 500",
            "0, Infinity, 16e6, 500"})
    void deliversAndCountsEveryByteNoFasterThanItsShape(int roundTrip, double each, double total, long leastMillis)
            throws Exception {
        int length = roundTrip > 0 ? 100 : LENGTH;
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
                ServerSocket server = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
                LongLine line = new LongLine()) {
            line.shape(new LongLine.Shape(Duration.ofMillis(roundTrip), each, total));
            URI far = line.to(() -> URI.create("http://127.0.0.1:" + server.getLocalPort()));
            long begun = System.nanoTime();
            List<Callable<Object>> ends = new ArrayList<>();
            for (int seed = 0; seed < 4; seed++) {
                byte[] request = new byte[length];
                new Random(seed).nextBytes(request);
                ByteBuffer.wrap(request).put(StandardCharsets.US_ASCII.encode("PUT /"));
                ends.add(() -> {
                    try (Socket socket = server.accept()) {
                        socket.getOutputStream().write(socket.getInputStream().readAllBytes(), 0, length / 2);
                        return socket;
                    }
                });
                ends.add(() -> {
                    try (Socket socket = new Socket(far.getHost(), far.getPort())) {
                        socket.getOutputStream().write(request);
                        socket.shutdownOutput();
                        return assertThat(socket.getInputStream().readAllBytes())
                                .isEqualTo(Arrays.copyOf(request, length / 2));
                    }
                });
            }
            for (Future<Object> end : threads.invokeAll(ends)) {
                end.get();
            }

            assertThat(Duration.ofNanos(System.nanoTime() - begun).toMillis()).isGreaterThanOrEqualTo(leastMillis);
            assertThat(line.traffic()).isEqualTo(new LongLine.Traffic(4, 4, 4L * length, 2L * length));
        }
    }
}
