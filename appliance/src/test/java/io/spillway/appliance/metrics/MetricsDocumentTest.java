package io.spillway.appliance.metrics;

import java.io.IOException;
import java.net.InetAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import io.spillway.appliance.admin.OneObjectView;
import io.spillway.appliance.text.GeneratedDocument;
import io.spillway.appliance.wiring.TierOnDisk;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.object.ArchivedObjects.Speed;
import io.spillway.cluster.api.registry.PolicyRunRecord.State;
import io.spillway.cluster.registry.SealedWebhooks.Webhook;
import io.spillway.gateway.s3.http.RequestObserver;
import io.spillway.gateway.s3.operation.S3Operation;
import io.spillway.notifications.alert.AlertChannel;
import io.spillway.policy.check.CheckResult;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;

/** Keeps {@code docs/reference/metrics.md} true, and the dashboard and the alert rules with it. */
class MetricsDocumentTest {
    private static final Path FOLDER = Path.of("..", "docs", "monitoring");
    private static final Pattern HELP = Pattern.compile("# HELP (\\S+) (.*)");
    private static final Pattern TYPE = Pattern.compile("# TYPE (\\S+) (\\S+)");
    private static final Pattern SAMPLE = Pattern.compile("(\\w+?)(_bucket|_sum|_count)?(?:\\{(.*)})? \\S+");
    private static final Pattern LABEL = Pattern.compile("(\\w+)=\"");
    private static final Pattern NAME = Pattern.compile("\\bspillway_\\w+");

    @TempDir
    private static Path folder;
    /** The tiered object and both versions of the protected one. */
    private static final String ALL_COPIED = "spillway_tier_moved_objects_total{target=\"cold\"} 3.0";
    private static String scraped = "";

    private record Metric(String type, String help, TreeSet<String> labels) {}

    @BeforeAll
    static void moveAnObject() throws Exception {
        Files.writeString(folder.resolve(TierOnDisk.PRICES), """
                apiVersion: spillway/v1
                prices: own
                currency: USD
                source: a test
                date: 2026-12-01
                regions: { targets: { classes: { cold: { storage: 1000000, put: 0, get: 0 } } } }
                """);
        try (TierOnDisk tier = TierOnDisk.open(folder); Metrics metrics = tier.metrics(new OneObjectView())) {
            tier.addFolderTarget("cold", folder.resolve("target"));
            tier.routes().webhooks().put(
                    new Webhook("hook", Optional.empty(), URI.create("https://localhost/"), true, Optional.empty()));
            tier.createBucket("raw-1");
            tier.put("raw-1", "film.mov", new byte[5000]);
            String text = """
                    apiVersion: spillway/v1
                    policy: archive
                    applies: { account: default, containers: ["raw-*"] }
                    rules:
                      - name: old
                        when: object.age > days(30)
                        then: { tier: cold }
                    """;
            var policy = ((CheckResult.Accepted) tier.routes().policies().check(NamespaceName.DEFAULT, text)).policy();
            tier.routes().policies().register(policy, text);
            tier.applyByPlan("archive");
            Instant later = Instant.now().plus(Duration.ofDays(40));
            tier.routes().runs().requestRun("archive", Optional.of(later));
            tier.routes().runs().start();
            for (int i = 0; i < 2400 && tier.routes().runs().history("archive").getFirst().state() != State.DONE; i++) {
                Thread.sleep(50);
            }
            assertThat(tier.routes().engine().loop().awaitRunMoves("archive", later, Duration.ofMinutes(2))).isTrue();
            tier.routes().recalls().recall(new ContainerName("raw-1"), new ObjectKey("film.mov"),
                    Optional.of(Instant.now()), "r",
                    Speed.BULK);
            assertThat(tier.routes().engine().loop().awaitRunMoves("archive", Instant.now(), Duration.ofMinutes(2)))
                    .isTrue();
            tier.createBucket("safe");
            String protect = """
                    apiVersion: spillway/v1
                    policy: safe
                    applies: { account: default, containers: [safe] }
                    protect: { target: cold, history: 7d }
                    """;
            tier.routes().policies().register(
                    ((CheckResult.Accepted) tier.routes().policies().check(NamespaceName.DEFAULT, protect)).policy(),
                    protect);
            tier.routes().engine().protector().runRoundsNow();
            tier.put("safe", "note", new byte[700]);
            tier.put("safe", "note", new byte[300]);
            tier.routes().engine().protector().runRoundsNow();
            tier.routes().alerts().put(new AlertChannel("chat", "https://localhost/", true, "", "", "", ""));
            metrics.iamEnded("AssumeRole", 200);
            metrics.swiftEnded(Optional.empty(), 200);
            metrics.onRequestFinished(
                    new RequestObserver.Request("1", Optional.empty(), Optional.of(S3Operation.GET_OBJECT),
                            Optional.empty(), Optional.empty(), 200, Optional.empty(), 0, 5000, Duration.ofMillis(7),
                            InetAddress.getLoopbackAddress(), Optional.empty()));
            // The collector tells of a pause only after one, and from a thread of its own.
            System.gc();
            for (int i = 0; i < 2400 && !(scraped.contains("spillway_jvm_gc_pause_seconds_max")
                    && scraped.contains("spillway_protection_history_bytes") && scraped.contains(ALL_COPIED)); i++) {
                scraped = metrics.scrape();
                Thread.sleep(50);
            }
        }
    }

    @Test
    void whatTheTierDidIsCounted() {
        assertThat(scraped.lines()).contains(ALL_COPIED,
                "spillway_tier_released_objects_total{target=\"cold\"} 1.0", "spillway_tier_recalled_objects_total 1.0",
                "spillway_s3_requests_total{operation=\"GetObject\",status=\"200\"} 1.0",
                "spillway_s3_request_seconds_bucket{operation=\"GetObject\",le=\"0.005\"} 0",
                "spillway_s3_request_seconds_bucket{operation=\"GetObject\",le=\"0.01\"} 1",
                "spillway_directory_up 1.0", "spillway_protection_history_bytes{bucket=\"safe\"} 700.0");
        assertThat(scraped.lines())
                .anyMatch(line -> line.matches("spillway_backup_age_seconds\\{target=\"cold\"} [0-9]{1,2}\\.0"))
                .anyMatch(line -> line.matches("spillway_certificate_left_seconds\\{port=\"s3\"} [0-9.]{6,}E?[0-9]*"));
        assertThat(scraped.lines().filter(line -> !line.startsWith("#")))
                .allMatch(line -> line.startsWith("spillway_"));
    }

    @Test
    void theTableIsTheOneThatTheCodeMakes() throws IOException {
        new GeneratedDocument("metrics.md", MetricsDocumentTest.class).checkTable("table of metrics", table());
    }

    @Test
    void dashboardAndAlertsNameOnlyMetricsThatExist() throws IOException {
        for (String file : new String[]{"dashboard.json", "alerts.yml"}) {
            Matcher name = NAME.matcher(Files.readString(FOLDER.resolve(file)));
            int found = 0;
            while (name.find()) {
                found++;
                assertThat(metrics()).as(file).containsKey(name.group().replaceAll("_(bucket|sum|count)$", ""));
            }
            assertThat(found).isGreaterThan(10);
        }
    }

    @Test
    @Tag("slow")
    void promtoolAcceptsTheAlertRulesAndTheirCases() throws Exception {
        String promtool = promtool();
        assertThat(run(promtool, "check", "rules", FOLDER.resolve("alerts.yml").toString())).hasValueSatisfying(
                output -> assertThat(output).contains("SUCCESS"));
        assertThat(run(promtool, "test", "rules", FOLDER.resolve("alerts-test.yml").toString()))
                .hasValueSatisfying(output -> assertThat(output).contains("SUCCESS").doesNotContain("FAILED"));
    }

    /** The one that is installed, else the one of Debian's package, unpacked beside the other tools of our tests. */
    private static String promtool() throws Exception {
        if (run("promtool", "--version").isPresent()) {
            return "promtool";
        }
        Path tools = Path.of(System.getProperty("user.home"), ".cache", "spillway", "prometheus");
        Path unpacked = tools.resolve("usr/bin/promtool");
        if (!Files.exists(unpacked)) {
            Files.createDirectories(tools);
            String said = run("sh", "-c",
                    """
                            cd "$1" && { apt-get -q download prometheus || { apt-get -q update && apt-get -q download prometheus; }; } \
                                && dpkg-deb -x prometheus_*.deb new && rm prometheus_*.deb && rm -rf usr && mv new/usr usr && rm -r new
                            """,
                    "sh", tools.toString()).orElse("no sh");
            if (!Files.exists(unpacked)) {
                assertThat(System.getenv("CI")).as("CI needs promtool, whose download failed: %s", said)
                        .isNullOrEmpty();
                Assumptions.abort("not run: promtool could not be downloaded; install Prometheus");
            }
        }
        return unpacked.toString();
    }

    /** What the command prints; empty if there is no such command. */
    private static Optional<String> run(String... command) throws Exception {
        Process process;
        try {
            process = new ProcessBuilder(command).redirectErrorStream(true).start();
        } catch (IOException _) {
            return Optional.empty();
        }
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor(5, TimeUnit.MINUTES)).isTrue();
        return Optional.of(output);
    }

    private static String table() {
        StringBuilder table = new StringBuilder("| metric | kind | labels | meaning |\n|---|---|---|---|\n");
        metrics().forEach((name, metric) -> table.append("| `%s` | %s | %s | %s |%n".formatted(name, metric.type(),
                String.join(", ", metric.labels()), metric.help())));
        return table.toString();
    }

    private static Map<String, Metric> metrics() {
        Map<String, Metric> metrics = new TreeMap<>();
        Map<String, String> helps = new TreeMap<>();
        for (String line : scraped.lines().toList()) {
            Matcher help = HELP.matcher(line);
            Matcher type = TYPE.matcher(line);
            Matcher sample = SAMPLE.matcher(line);
            if (help.matches()) {
                helps.put(help.group(1), help.group(2));
            } else if (type.matches()) {
                metrics.put(type.group(1), new Metric(type.group(2), helps.getOrDefault(type.group(1), ""),
                        new TreeSet<>()));
            } else if (sample.matches() && sample.group(3) != null) {
                String name = metrics.containsKey(sample.group(1)) ? sample.group(1) : line.replaceAll("\\{.*", "");
                Matcher label = LABEL.matcher(sample.group(3));
                while (label.find()) {
                    if (metrics.containsKey(name) && !label.group(1).equals("le")) {
                        metrics.get(name).labels().add(label.group(1));
                    }
                }
            }
        }
        return metrics;
    }
}
