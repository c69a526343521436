package io.spillway.bench;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicInteger;

import io.spillway.bench.cloud.LongLine;
import io.spillway.bench.cloud.LongLine.Shape;

/** 64 clients write to three nodes, with and without 2 ms between the nodes. The relay carries the traffic of both kinds of turns. */
record DistantNodes(Bed bed) implements Scenario {
    private static final List<String> HOSTS = List.of("a.test", "b.test", "c.test");
    private static final Shape DISTANT = new Shape(Duration.ofMillis(2), Double.POSITIVE_INFINITY,
            Double.POSITIVE_INFINITY);
    private static final Duration TURN = Duration.ofSeconds(3);
    private static final int TURNS = 6;
    private static final int CLIENTS = 64;
    private static final int BYTES = 4 << 10;

    @Override
    public void round(Report report) throws IOException, InterruptedException {
        bed.withFolder("distance", folder -> {
            try (LongLine line = new LongLine(); Nodes nodes = new Nodes(bed.launcher())) {
                for (String host : HOSTS) {
                    int port = Nodes.freePorts();
                    Launcher launcher = bed.launcher().with("-Djdk.net.hosts.file=" + hostsFile(folder, host));
                    if (nodes.all().isEmpty()) {
                        nodes.add(launcher, folder.resolve(host), host, port, List.of());
                        // The first invitation needs the ports free on every address.
                        nodes.spillway("cluster", "invite");
                        relay(line, port);
                    } else {
                        relay(line, port);
                        nodes.add(launcher, folder.resolve(host), host, port, List.of());
                    }
                }
                ByTurns turns = new ByTurns(side(nodes, line, Shape.NONE), side(nodes, line, DISTANT));
                Measurement warmUp = load("warm-up", bed.warmUp()).run(puts(nodes, "warm-up"));
                if (line.traffic().up() < warmUp.bytes()) {
                    throw new IOException("the traffic between the nodes did not cross the relay");
                }
                turns.run(TURNS, report);
            }
        });
    }

    private static void relay(LongLine line, int port) throws IOException {
        for (int each : List.of(port, port + 1)) {
            URI _ = line.to(new InetSocketAddress("127.0.0.2", each), () -> URI.create("tcp://127.0.0.1:" + each));
        }
    }

    /** A node listens at the address that it announces. So its own name leads to itself, and the others' to the relay. */
    private static Path hostsFile(Path folder, String self) throws IOException {
        List<String> lines = new ArrayList<>(List.of("127.0.0.1 localhost"));
        HOSTS.forEach(host -> lines.add((host.equals(self) ? "127.0.0.1 " : "127.0.0.2 ") + host));
        return Files.write(folder.resolve(self + ".hosts"), lines);
    }

    private static ByTurns.Side side(Nodes nodes, LongLine line, Shape shape) throws IOException {
        long millis = shape.roundTrip().toMillis();
        Load.Clients clients = puts(nodes, "distance-" + millis);
        return new ByTurns.Side(load("PUT 4KiB, 64 clients, %d ms between nodes".formatted(millis), TURN), () -> {
            line.shape(shape);
            return clients.open();
        });
    }

    private static Load load(String what, Duration time) {
        return new Load(what, CLIENTS, Long.MAX_VALUE, time, OptionalLong.empty());
    }

    private static Load.Clients puts(Nodes nodes, String bucket) throws IOException {
        S3Load s3 = nodes.first().appliance().load(bucket);
        s3.createBucket();
        Body body = new Body(BYTES);
        AtomicInteger next = new AtomicInteger();
        return () -> s3.at(nodes.all().get(next.getAndIncrement() % HOSTS.size()).appliance().endpoint()).puts(body);
    }
}
