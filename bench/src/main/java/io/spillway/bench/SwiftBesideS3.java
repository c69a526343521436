package io.spillway.bench;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.Supplier;

import io.spillway.bench.ByTurns.Side;
import io.spillway.bench.Sizes.Cell;

import static java.nio.charset.StandardCharsets.UTF_8;

/** PUT and GET through Swift and through S3 on one appliance, by turns. */
record SwiftBesideS3(Bed bed) implements Scenario {
    private static final int TURNS = 6;
    private static final Duration TURN = Duration.ofSeconds(1);
    private static final Duration WARM_UP_TURN = Duration.ofSeconds(4);
    private static final int WARM_UP_TURNS = 3;

    @Override
    public void round(Report report) throws IOException, InterruptedException {
        String address = freeAddress();
        bed.withFolder("swift", data -> {
            try (Appliance appliance = bed.start(data, "swift.address=" + address)) {
                Supplier<S3Connection> swift = login(address, Credentials.read(data.resolve("credentials")));
                for (int turn = 0; turn < WARM_UP_TURNS; turn++) {
                    for (ByTurns pair : pairs(appliance, swift, Sizes.CELLS.getFirst(), WARM_UP_TURN)) {
                        pair.usual().load().run(pair.usual().clients());
                        pair.other().load().run(pair.other().clients());
                    }
                }
                for (Cell cell : Sizes.CELLS) {
                    for (ByTurns pair : pairs(appliance, swift, cell, TURN)) {
                        pair.run(TURNS, report);
                    }
                }
            }
        });
    }

    /** Both APIs read the objects that Swift wrote. */
    private static List<ByTurns> pairs(Appliance appliance, Supplier<S3Connection> swift, Cell cell, Duration turn)
            throws IOException {
        S3Load bucket = appliance.load("s3-" + UUID.randomUUID());
        S3Load container = appliance.load("swift-" + UUID.randomUUID());
        bucket.createBucket();
        container.createBucket();
        Body body = new Body(cell.size().bytes());
        long stored = (long) TURNS * cell.clients();
        Function<String, Load> load = name -> new Load(name + " " + cell.inWords(), cell.clients(), Long.MAX_VALUE,
                turn, OptionalLong.of(appliance.pid()));
        return List.of(
                new ByTurns(new Side(load.apply("S3 PUT"), () -> bucket.puts(body)),
                        new Side(load.apply("Swift PUT"),
                                () -> container.puts(swift.get(), 201, body, Long.MAX_VALUE))),
                new ByTurns(new Side(load.apply("S3 GET"), () -> container.gets(body, stored)),
                        new Side(load.apply("Swift GET"), () -> container.gets(swift.get(), body, stored))));
    }

    private static Supplier<S3Connection> login(String address, Credentials key)
            throws IOException, InterruptedException {
        try (HttpClient http = HttpClient.newHttpClient()) {
            var headers = http
                    .send(HttpRequest.newBuilder(URI.create("http://" + address + "/auth/v1.0"))
                            .header("X-Auth-User", key.accessKey())
                            .header("X-Auth-Key", key.secretKey()).build(), HttpResponse.BodyHandlers.discarding())
                    .headers();
            String token = headers.firstValue("x-auth-token")
                    .orElseThrow(() -> new IOException("Swift refused the root key"));
            URI account = URI.create(headers.firstValue("x-storage-url").orElseThrow());
            return () -> new S3Connection(account, (method, path, _, length,
                    more) -> (method + " " + account.getPath() + path + " HTTP/1.1\r\nHost: " + address
                            + "\r\nContent-Length: " + length + "\r\nX-Auth-Token: " + token + "\r\n" + more + "\r\n")
                            .getBytes(UTF_8));
        }
    }

    private static String freeAddress() throws IOException {
        try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            return "127.0.0.1:" + socket.getLocalPort();
        }
    }
}
