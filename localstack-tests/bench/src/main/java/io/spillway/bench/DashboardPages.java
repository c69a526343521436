package io.spillway.bench;

import java.io.IOException;
import java.net.CookieManager;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;

import io.spillway.bench.Measurement.Figure;

/**
 * The time of each dashboard page over one large bucket with a policy, and the memory that the pages add to a restarted
 * node.
 */
record DashboardPages(Testbed bed, long objects) implements Scenario {
    private static final String BUCKET = "many";
    private static final List<String> PAGES = List.of("/", "/?range=year", "/objects", "/objects/many",
            "/objects/many/object?key=object-0000000001", "/insights", "/usage", "/policies", "/editor", "/targets",
            "/work",
            "/nodes", "/alerts", "/settings");
    private static final int TURNS = 11;
    /** Allows startup tasks, and the scans triggered by the first visit, to finish. */
    private static final Duration SETTLE = Duration.ofSeconds(30);

    @Override
    public void runRound(Report report) throws IOException, InterruptedException {
        bed.withFolder("pages", folder -> {
            Path data = folder.resolve("data");
            try (Appliance appliance = bed.start(data)) {
                fill(appliance, folder);
            }
            try (Appliance appliance = bed.start(data);
                    HttpClient browser = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1)
                            .cookieHandler(new CookieManager()).build()) {
                Thread.sleep(SETTLE);
                report.add(memory(appliance, "before the login"));
                browser.send(HttpRequest.newBuilder(appliance.admin().resolve("/login"))
                        .header("Content-Type", "application/x-www-form-urlencoded")
                        .POST(HttpRequest.BodyPublishers
                                .ofString("token=" + Files.readString(data.resolve("admin-token")).strip()))
                        .build(), HttpResponse.BodyHandlers.discarding());
                for (String page : PAGES) {
                    report.add(new Figure("first visit of a page", "ms", millis(browser, appliance, page)));
                }
                Thread.sleep(SETTLE);
                for (int turn = 0; turn < TURNS; turn++) {
                    for (String page : PAGES) {
                        report.add(new Figure("page " + page, "ms", millis(browser, appliance, page)));
                    }
                }
                Thread.sleep(SETTLE);
                report.add(memory(appliance, "after all pages"));
            }
        });
    }

    private void fill(Appliance appliance, Path folder) throws IOException, InterruptedException {
        S3Load s3 = appliance.load(BUCKET);
        s3.createBucket();
        TieringDriver.of(bed.launcher(), appliance.data(), folder).planEverything(BUCKET);
        Body body = new Body(64);
        Measurement puts = new Load("fill", 64, objects, Duration.ofMinutes(30), OptionalLong.empty())
                .run(() -> s3.puts(body));
        if (puts.operations() != objects) {
            throw new IOException("only " + puts.operations() + " of " + objects + " objects were stored");
        }
    }

    private static double millis(HttpClient browser, Appliance appliance, String page)
            throws IOException, InterruptedException {
        long begin = System.nanoTime();
        int status = browser.send(HttpRequest.newBuilder(appliance.admin().resolve(page)).build(),
                HttpResponse.BodyHandlers.discarding()).statusCode();
        if (status != 200) {
            throw new IOException("page " + page + " returned " + status);
        }
        return (System.nanoTime() - begin) / 1e6;
    }

    private static Figure memory(Appliance appliance, String when) throws IOException {
        return new Figure("RSS " + when, "MiB", ProcessUsage.of(appliance.pid()).residentBytes() / (double) (1 << 20));
    }
}
