package io.spillway.appliance.command;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.time.Clock;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executors;

import com.sun.net.httpserver.HttpServer;
import io.spillway.appliance.wiring.TierOnDisk;
import io.spillway.cluster.datadirectory.NodeIdentity;
import io.spillway.replication.SitePair;
import io.spillway.replication.transport.PeerCall;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;

/** Two sites share an encrypted target, and only the buckets hot-* are replicated. */
abstract class SharedTargetScenario extends DisasterScenario {
    final NodeIdentity first = NodeIdentity.fresh(Clock.systemUTC());
    final NodeIdentity second = NodeIdentity.fresh(Clock.systemUTC());
    TierOnDisk primary;
    TierOnDisk secondary;
    SitePair leading;
    SitePair following;
    HttpServer door;

    @BeforeEach
    void pair() throws Exception {
        primary = start("a", first);
        secondary = start("b", second);
        addTarget(primary, "cold", "encryption", "on");
        addTarget(secondary, "cold", "read-only", "on");
        following = secondary.pair(second.cluster());
        door = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        door.setExecutor(Executors.newVirtualThreadPerTaskExecutor());
        door.createContext(PeerCall.PREFIX, exchange -> {
            try (exchange) {
                byte[] answer = following
                        .admit(exchange.getRequestURI().getPath(),
                                exchange.getRequestHeaders().getFirst("Authorization"))
                        .orElseThrow().answer(exchange.getRequestBody().readAllBytes());
                exchange.sendResponseHeaders(200, answer.length);
                exchange.getResponseBody().write(answer);
            }
        });
        door.start();
        tier(primary, "hot-1", "k", "cold");
        tier(primary, "archive", "k", "cold");
        primary.createBucket("hot-2");
        primary.createBucket("scrap");
        backUp(primary, "cold");
        deleteBucket(primary, "scrap");
        backUp(primary, "cold");
        leading = primary.pair(first.cluster());
        leading.add("b", List.of(URI.create("http://127.0.0.1:" + door.getAddress().getPort())),
                following.invite(Optional.empty()), "a");
        leading.replicate(List.of("hot-*"), List.of(), List.of());
        await(() -> leading.status().orElseThrow().buckets().values().stream()
                .filter(bucket -> bucket.whole() && bucket.late() == 0).count() == 2);
    }

    @AfterEach
    void closeDoor() {
        door.stop(0);
    }
}
