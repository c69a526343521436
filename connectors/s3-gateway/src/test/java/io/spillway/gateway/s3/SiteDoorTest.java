package io.spillway.gateway.s3;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Clock;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.UnaryOperator;

import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.gateway.s3.http.PeerSiteHandler;
import io.spillway.gateway.s3.http.RequestObserver;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** What strangers and another site can do at the door for sites. */
class SiteDoorTest {
    private static final int LARGEST = 16 << 20;

    private final AtomicInteger admitted = new AtomicInteger();
    private final List<RequestObserver.Request> observed = new CopyOnWriteArrayList<>();
    private GatewayFixture gateway;

    @BeforeEach
    void start() {
        gateway = GatewayFixture.start(GatewayFixture.store(), UnaryOperator.identity(), new PeerSiteHandler() {
            @Override
            public Optional<PeerRequest> admit(String path, String authorization) {
                admitted.incrementAndGet();
                return authorization.endsWith("stranger") ? Optional.empty() : Optional.of(new PeerRequest() {
                    @Override
                    public boolean isNew() {
                        return authorization.endsWith("new");
                    }

                    @Override
                    public byte[] respond(byte[] call) {
                        return Integer.toString(Arrays.hashCode(call)).getBytes(StandardCharsets.UTF_8);
                    }
                });
            }

            @Override
            public Optional<Instant> replicatedUpTo(NamespaceName namespace) {
                return Optional.empty();
            }
        }, observed::add, Clock.systemUTC());
    }

    @AfterEach
    void stop() {
        gateway.close();
    }

    private static String head(int length) {
        return "POST /_site/1/say HTTP/1.1\r\nhost: h\r\nauthorization: Spillway new\r\ncontent-length: " + length
                + "\r\n\r\n";
    }

    @Test
    void aCallOfAnySizeComesWhole() throws IOException {
        try (RawConnection connection = new RawConnection(gateway)) {
            for (int size : new int[]{0, 1, 8 << 10, (8 << 10) + 1, 1 << 20, 700_000, 1_234_567}) {
                byte[] call = new byte[size];
                new Random(size).nextBytes(call);
                connection.send(head(size)).send(call);
                assertThat(connection.answer().body()).isEqualTo(Integer.toString(Arrays.hashCode(call)));
            }
            connection.send(head(LARGEST + 1));
            assertThat(connection.answer().has("EntityTooLarge")).isTrue();
        }
    }

    @Test
    void whoIsRefusedIsInTheRequestLogAndTheOtherSiteIsNot() throws IOException {
        try (RawConnection connection = new RawConnection(gateway)) {
            connection.send(head(0));
            assertThat(connection.answer().status()).isEqualTo(200);
            connection.send(head(0).replace("new", "stranger"));
            assertThat(connection.answer().has("AccessDenied")).isTrue();
            // The log is written after the answer, and before the next one.
            connection.send(head(0));
            assertThat(connection.answer().status()).isEqualTo(200);
        }
        assertThat(observed).singleElement()
                .satisfies(request -> assertThat(request.failure().orElseThrow().message()).contains("peer site"));
    }

    @Test
    void theBodyOfAnOldCallIsNotAwaited() throws IOException {
        try (RawConnection connection = new RawConnection(gateway)) {
            connection.send(head(LARGEST).replace("new", "old"));
            assertThat(connection.answer().body()).isEqualTo(Integer.toString(Arrays.hashCode(new byte[0])));
        }
    }

    @Test
    void whatIsAnnouncedAndDoesNotComeTakesNoMemory() throws IOException {
        long before = used();
        List<RawConnection> open = new ArrayList<>();
        try {
            for (int i = 0; i < 20; i++) {
                open.add(new RawConnection(gateway).send(head(LARGEST)));
            }
            while (admitted.get() < open.size()) {
                LockSupport.parkNanos(1_000_000);
            }
            LockSupport.parkNanos(200_000_000);
            // Tests beside this one need some too.
            assertThat(used() - before).isLessThan(open.size() / 2L * LARGEST);
        } finally {
            for (RawConnection connection : open) {
                connection.close();
            }
        }
    }

    private static long used() {
        System.gc();
        return Runtime.getRuntime().totalMemory() - Runtime.getRuntime().freeMemory();
    }
}
