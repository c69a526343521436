package io.spillway.system.pages;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import com.icegreen.greenmail.util.GreenMail;
import com.icegreen.greenmail.util.ServerSetup;
import com.sun.net.httpserver.HttpServer;
import io.spillway.system.appliance.ApplianceCredentials;
import io.spillway.system.appliance.ApplianceProcess.Launch;
import io.spillway.system.appliance.EmbeddedAppliance;
import io.spillway.system.appliance.Poll;
import io.spillway.system.command.SuppliedKey;
import io.spillway.system.function.CommandLine;
import io.spillway.system.transfer.Operator;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.LifecycleRule;

import static org.assertj.core.api.Assertions.assertThat;

/** Uses every control of the dashboard, as a viewer and as an operator. All addresses are those of this test's servers. */
class EveryControlIT {
    private static final Path TEMPLATES = Path.of("../dashboard/src/main/jte");
    private static final Pattern CONTROL = Pattern
            .compile("hx-post=\"((?:\\$\\{[^}]*}|[^\"])+)\"|operatorDialog\\(.*? action = (.+?), label");
    /** Controls that need a state which this test does not build, each with the test that presses it. */
    private static final Map<String, String> ELSEWHERE = """
            cluster/groups.jte /nodes/rebalance => ClusterPagesIT
            cluster/node.jte /nodes/*/decommissioned => ClusterPagesIT
            cluster/node.jte /nodes/*/locked => ClusterPagesIT
            cluster/node.jte /nodes/*/lost => ClusterPagesIT
            cluster/node.jte /nodes/invite => ClusterPagesIT
            cluster/node.jte /nodes/remove => ClusterPagesIT
            cluster/nodes.jte /nodes/invite => ClusterPagesIT
            cluster/nodes.jte /nodes/move => ClusterPagesIT
            cluster/nodes.jte /nodes/upgrade => ReleasedDataIT
            function/batches.jte */batches/*/start => FunctionPagesIT
            objects/links.jte /objects/*/links/*/revoke => FirstDayPagesIT
            offload/ledger.jte /offload/ledger/deletable => SelfServiceIT
            offload/ledger.jte /offload/ledger/revocations => SelfServiceIT
            part/promotion.jte /sites/promote => PagesIT
            policy/lifecycle.jte /editor/convert => PagesIT
            policy/wayBack.jte /policies/*/versions/*/recall => FirstMovePagesIT
            protect/bucket.jte */dismiss => ProtectionPagesIT
            protect/later.jte */later-writes/discard => RecoveryPagesIT
            protect/later.jte */later-writes/take => RecoveryPagesIT
            protect/rollback.jte */start => ProtectionPagesIT
            settings/identities.jte */detachments => SettingsPagesIT
            settings/identities.jte /settings/identities/revoke => SettingsPagesIT
            settings/sso.jte /settings/sso/*/test => SingleSignOnIT
            sites.jte /sites/invite => ClusterPagesIT
            sites.jte /sites/promotion => PagesIT
            sites.jte /sites/resolve => ClusterPagesIT
            targets/branches.jte /targets/*/branches/*/delete => RecoveryPagesIT
            targets/cache.jte /cache/clear => FirstMovePagesIT
            targets/prices.jte /prices/*/delete => ControlsIT
            targets/targets.jte /targets/*/credentials => FirstMovePagesIT
            targets/targets.jte /targets/*/line-probe => ControlsIT
            targets/targets.jte /targets/*/take-over => RecoveryPagesIT
            targets/targets.jte /targets/detach => RecoveryPagesIT
            """.lines().map(line -> line.split(" => ", 2))
            .collect(Collectors.toMap(sides -> sides[0], sides -> sides[1]));

    @TempDir
    private Path folder;
    @AutoClose
    private Console console;
    private HttpServer hooks;
    @AutoClose("stop")
    private final GreenMail mail = new GreenMail(SettingsPagesIT.onFreePort(ServerSetup.SMTP));

    @BeforeEach
    void start() throws Exception {
        console = Console.open();
        mail.start();
        hooks = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        hooks.createContext("/", exchange -> {
            exchange.sendResponseHeaders(200, -1);
            exchange.close();
        });
        hooks.start();
        folder = folder.toRealPath();
        for (String name : List.of("share/old.txt", "share/100%.txt", "inbox/large.bin")) {
            Files.createDirectories(folder.resolve(name).getParent());
            Files.setLastModifiedTime(
                    Files.write(folder.resolve(name), new byte[name.endsWith("bin") ? 8 << 20 : 1000]),
                    FileTime.from(Instant.now().minus(Duration.ofDays(400))));
        }
        Files.createDirectory(folder.resolve("out"));
    }

    @AfterEach
    void stop() {
        if (hooks != null) {
            hooks.stop(0);
        }
    }

    @Test
    void onAnEmptyAppliance() throws Exception {
        try (var node = EmbeddedAppliance.start(Launch.on(folder.resolve("data")))) {
            // What the crawler creates would lead to the pages of a busy appliance.
            var crawler = crawler(node, node, "none", "/sites/pair|^/prices/|^/(objects|functions/default|policies)/.");

            assertThat(crawlInBothRoles(crawler, node)).isEmpty();
        }
    }

    @Test
    void onABusyAppliance() throws Exception {
        try (var node = EmbeddedAppliance.start(Launch.on(folder.resolve("data")).with("tier.release-grace=0s",
                "tier.interval=500ms", "import.folders=" + folder.resolve("share") + "," + folder.resolve("inbox"),
                "export.folders=" + folder.resolve("out"),
                "volumes=" + folder.resolve("data/a") + "," + folder.resolve("data/b")));
                var second = EmbeddedAppliance.start(Launch.on(folder.resolve("second")))) {
            fill(node);
            String invitation = CommandLine.of(folder.resolve("second")).json("site invite").get("token").asText();
            // A rollback or a batch that has started would change the pages while the crawler reads them.
            var crawler = crawler(node, second, invitation,
                    "/sites/invite|/(batches|rollbacks)/.*/start|^/prices/.*/delete");

            Set<String> faults = crawlInBothRoles(crawler, node);

            Set<String> unused = unusedControls(crawler.requests());
            SoftAssertions.assertSoftly(all -> {
                all.assertThat(faults).as("faults").isEmpty();
                // No bucket is lost.
                all.assertThat(crawler.refusals()).as("forms that refuse good input")
                        .allSatisfy((form, _) -> assertThat(form).startsWith("/nodes/salvage"));
                all.assertThat(unused).as("controls of the templates that no test uses")
                        .filteredOn(control -> !ELSEWHERE.containsKey(control))
                        .isEmpty();
            });
        }
    }

    @Test
    void theListNamesControlsAndTestsThatExist() throws IOException {
        assertThat(unusedControls(Set.of())).containsAll(ELSEWHERE.keySet());
        try (Stream<Path> files = Files.walk(Path.of("src/test/java"))) {
            assertThat(files.map(file -> file.getFileName().toString().replace(".java", "")))
                    .containsAll(ELSEWHERE.values());
        }
    }

    private Set<String> crawlInBothRoles(Crawler crawler, EmbeddedAppliance node) throws IOException {
        var ui = new BrowserPages(console);
        String token = CommandLine.of(folder.resolve("data")).json("key admin create vera --role viewer").get("token")
                .asText();
        console.page().navigate(node.admin() + "/login");
        console.page().fill("#token", token);
        ui.submit("Log in");
        crawler.crawl();
        console.go("/settings/configuration");
        ui.submit("Log out");
        ui.logIn(node, folder.resolve("data"));
        return crawler.crawl();
    }

    private Crawler crawler(EmbeddedAppliance node, EmbeddedAppliance second, String invitation, String spared)
            throws IOException {
        var root = ApplianceCredentials.of(folder.resolve("data")).resolveCredentials();
        // The pages act with the root key. An invitation would open cluster ports, and a line probe runs long.
        return new Crawler(console, node.admin()).sparing(root.accessKeyId()
                + "|/nodes/invite|/line-probe|^/(objects|functions/default)/made[?/]|^/objects/logs(/object)?\\?|"
                + spared)
                .typing("""
                         name = made
                         bucket = docs
                         account = default
                         bytes = 1.5 GiB
                         objects = 1,000
                         expires = never
                         rate = 1KB/s
                         grace = 0
                         storage = 0.01
                         action = s3:GetObject
                         rule = tidy
                         origin = http://127.0.0.1
                         url = http://127.0.0.1:HOOKS/
                         server = 127.0.0.1:MAIL
                         (from|to) = ops@example.com
                         before = 2020-01-01T00:00
                         group = 0
                         pattern = docs
                         object = docs/notes.txt
                         on = created:docs
                         folder = FOLDER/out/copy
                        /objects bucket = made
                        /batches path = docs
                        /targets/new path = FOLDER/made
                        /recovery-key key = RECOVERY
                        /access#test key = notes.txt
                        /import source = FOLDER/inbox
                        /import bucket = imported
                        s3/transfers/import source = s3://docs
                        s3/transfers/import bucket = copied
                        /import endpoint = OWN
                        /import aws_access_key_id = KEY_ID
                        /import aws_secret_access_key = KEY_SECRET
                        /surveys folder = FOLDER/share
                        /shares source = FOLDER/share
                        /(shares|surveys) bucket = archive
                        /shares every = 7 days
                        /put-backs path = 100%25.txt
                        /pair endpoint = SECOND
                        /pair token = INVITATION
                        /pair buckets = docs
                        /limit bandwidth = 20MiB/s
                        """.replace("HOOKS", Integer.toString(hooks.getAddress().getPort()))
                        .replace("MAIL", Integer.toString(mail.getSmtp().getPort()))
                        .replace("FOLDER", folder.toString())
                        .replace("OWN", node.s3().toString()).replace("SECOND", second.s3().toString())
                        .replace("RECOVERY", Files.readString(Path.of(SuppliedKey.FILE)).strip())
                        .replace("KEY_ID", root.accessKeyId()).replace("KEY_SECRET", root.secretAccessKey())
                        .replace("INVITATION", invitation));
    }

    private void fill(EmbeddedAppliance node) throws IOException {
        CommandLine cli = CommandLine.of(folder.resolve("data"));
        cli.done("target add cold --recovery-key " + SuppliedKey.FILE + " --off-site --type directory --path",
                folder.resolve("cold"));
        cli.done("key create --account research");
        try (S3Client s3 = Operator.s3(node.s3(), ApplianceCredentials.of(folder.resolve("data")))) {
            s3.createBucket(bucket -> bucket.bucket("docs").objectLockEnabledForBucket(true));
            for (String key : List.of("notes.txt", "notes.txt", "gone.txt", "folder/a.txt", "z.txt")) {
                s3.putObject(put -> put.bucket("docs").key(key), RequestBody.fromString("text of " + key));
            }
            s3.deleteObject(delete -> delete.bucket("docs").key("gone.txt"));
            s3.createBucket(bucket -> bucket.bucket("archive"));
            s3.createBucket(bucket -> bucket.bucket("logs"));
            s3.putBucketLifecycleConfiguration(put -> put.bucket("docs").lifecycleConfiguration(all -> all.rules(
                    LifecycleRule.builder().id("uploads").status("Enabled").filter(filter -> filter.prefix(""))
                            .abortIncompleteMultipartUpload(abort -> abort.daysAfterInitiation(7)).build())));
            for (int day = 0; day < 30; day++) {
                String key = "old/" + day;
                s3.putObject(put -> put.bucket("logs").key(key), RequestBody.fromString("log"));
            }
        }
        for (String days : List.of("20", "30")) {
            cli.done("policy apply --yes", Files.writeString(folder.resolve("policy.yaml"), """
                    apiVersion: spillway/v1
                    policy: archive
                    applies: { containers: [archive, docs] }
                    protect: { target: cold, every: 10s, history: 7d }
                    rules: [{ name: old, when: object.age > days(%s), then: { tier: cold } }]
                    """.formatted(days), StandardCharsets.UTF_8));
        }
        Poll.awaitThat("the history", Duration.ofMinutes(2),
                () -> cli.run("bucket protection docs").out().contains("reaches back"));
        cli.done("policy apply --yes", Files.writeString(folder.resolve("policy.yaml"), """
                apiVersion: spillway/v1
                policy: tidy
                applies: { containers: [logs] }
                rules: [{ name: all, when: object.size > 0, then: { expire: {} } }]
                """));
        assertThat(cli.run("policy run tidy").code()).as("the status of a run that the brake has stopped").isEqualTo(4);
        // The output of this function exceeds its limit, which leaves dead letters.
        cli.done(
                "function deploy --name report --retries 0 --max-output 1B ../core-cluster/functions/examples/wasm/chargeback.wasm");
        cli.run("function batch report docs --yes --wait");
        cli.done("target prices set cold --storage 0.02");
        cli.done("node folder add --free", folder.resolve("share"));
        cli.done("bucket offload --yes --wait --every 7d", folder.resolve("share"), "archive");
        for (String example : List.of("tagger", "hello")) {
            cli.done("function deploy --name job", "../core-cluster/functions/examples/wasm/" + example + ".wasm");
        }
    }

    /** Returns "TEMPLATE REQUEST" for each control whose request matches none of the paths. */
    private static Set<String> unusedControls(Set<String> paths) throws IOException {
        Set<String> unused = new TreeSet<>();
        try (Stream<Path> files = Files.walk(TEMPLATES)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                CONTROL.matcher(Files.readString(file)).results()
                        .map(found -> found.group(1) != null ? found.group(1) : asAttribute(found.group(2)))
                        .map(EveryControlIT::generalize)
                        .filter(request -> paths.stream().noneMatch(Pattern.compile(
                                request.replaceFirst("^\\*", ".+").replace("*", "[^/]*")).asMatchPredicate()))
                        .forEach(request -> unused.add(TEMPLATES.relativize(file) + " " + request));
            }
        }
        return unused;
    }

    /** Turns the Java expression {@code home + "/purge"} into {@code ${home}/purge}. */
    private static String asAttribute(String expression) {
        return Stream.of(expression.split(" \\+ ", -1))
                .map(part -> part.startsWith("\"") ? part.replace("\"", "") : "${" + part + "}")
                .collect(Collectors.joining());
    }

    /** Writes a star for each expression, and keeps the action that a method such as {@code urlFor("share")} appends. */
    private static String generalize(String attribute) {
        return attribute.replaceAll("\\$\\{[^}]*(?:urlFor|link)\\(\"/?([^\"]+)\"\\)}", "*/$1")
                .replaceAll("\\$\\{[^}]*}", "*")
                .replaceFirst("\\?.*", "");
    }
}
