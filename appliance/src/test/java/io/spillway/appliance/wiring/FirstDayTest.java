package io.spillway.appliance.wiring;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;

import com.sun.net.httpserver.HttpServer;
import io.spillway.admin.AdminClient;
import io.spillway.admin.AdminClient.RefusedException;
import io.spillway.admin.AdminClient.UnreachableException;
import io.spillway.admin.FolderAnswer;
import io.spillway.admin.ShareLinkAnswer;
import io.spillway.admin.StatusAnswer;
import io.spillway.admin.call.AccessCalls;
import io.spillway.admin.call.ClusterCalls;
import io.spillway.admin.call.ResourceCalls;
import io.spillway.admin.call.S3Calls;
import io.spillway.admin.call.TargetCalls;
import io.spillway.admin.call.TransferCalls;
import io.spillway.appliance.command.SpillwayCommand;
import io.spillway.appliance.configuration.Configuration;
import io.spillway.cluster.api.account.Secret;
import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.cluster.datadirectory.AdminToken;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** An operator's first day, through the command line and the ports. Isolated, because an appliance takes over the process's logging. */
@Isolated
class FirstDayTest {
    private static final HttpClient HTTP = HttpClient.newHttpClient();
    private static final String FILM = "frame ".repeat(20_000);

    @TempDir
    private static Path folder;
    private static Appliance appliance;
    private static AdminClient admin;

    @BeforeAll
    static void start() throws Exception {
        appliance = Appliance.start(new Configuration.Builder().dataDirectory(folder.resolve("data").toString())
                .s3("127.0.0.1:0").adminAddress("127.0.0.1:0")
                .set("tier.release-grace=0s").build(), "test", Map.of(), Clock.systemUTC(), Optional.empty());
        admin = AdminClient.at(appliance.admin(), AdminToken.read(appliance.data()), Optional.empty());
    }

    @AfterAll
    static void stop() {
        admin.close();
        appliance.close();
        HTTP.close();
    }

    @Test
    @Tag("slow")
    void anOutageTellsTheOperatorItsEffectAndClientsNoLocation() throws Exception {
        bucket(admin, "films", "p/a.txt", "p/b.mov", "p/c.mov");
        run(0, "target add cold --recovery-key " + SuppliedKey.FILE + " --type directory --path "
                + folder.resolve("private-place"));
        run(0, "policy apply --yes " + policy("films", "cold"));
        run(0, "policy run films --wait");
        assertThat(admin.call(S3Calls.list(Map.of("bucket", "films", "sizes", "quick"))).sizes())
                .containsEntry("p/",
                        new FolderAnswer.FolderSize(3, 360_000, Map.of("", 120_000L, "cold", 240_000L), true));
        assertThat(unzip(admin, "films", "p/")).hasSize(3).containsEntry("p/b.mov", FILM);

        Files.move(folder.resolve("private-place"), folder.resolve("away"));
        assertThat(get(share(admin, "films", "p/b.mov").url())).startsWith("503").doesNotContain("private-place",
                ".pack");
        var received = new ByteArrayOutputStream();
        assertThatThrownBy(() -> {
            try (InputStream zip = admin.open(S3Calls.archive("films", "", List.of(), List.of("p/")))) {
                zip.transferTo(received);
            }
        }).isInstanceOfAny(IOException.class, UnreachableException.class);
        assertThatThrownBy(() -> entries(received.toByteArray())).isInstanceOf(IOException.class);
        assertThatThrownBy(() -> unzip(admin, "films", "p/b"))
                .hasMessageContaining("p/b.mov: target cold cannot be read now");

        await(() -> run(0, "status").contains("2 objects cannot be read"));
        assertThat(run(0, "status")).containsSubsequence(
                "ALARM target cold is unreachable: 2 objects cannot be read (critical)",
                "Probe the target", appliance.admin() + "/targets", "private-place");
        await(() -> admin.call(ClusterCalls.statistics("hour")).points().stream()
                .anyMatch(point -> point.tieredBytes() > 0));
        StatusAnswer.Warning alarm = admin.call(ClusterCalls.status()).alarms().getFirst();
        assertThat(alarm.subject() + ": " + alarm.message()).startsWith("target cold: paused: ");
        assertThat(get(appliance.admin() + "/metrics"))
                .containsPattern("alarms_by_severity.severity=\"critical\". [1-9]");
    }

    @Test
    void aLinkIsRevokedAloneAndOnlyByItsOwnerOrAnOperator() throws Exception {
        bucket(admin, "shared", "a");
        AdminClient tenant = tenant(admin);
        ShareLinkAnswer own = share(tenant, "shared", "a");
        ShareLinkAnswer link = share(tenant, "shared", "a");
        AdminClient other = tenant(admin);
        assertThat(other.call(S3Calls.links(Map.of()))).isEmpty();
        assertThatThrownBy(() -> other.execute(S3Calls.revoke(link.id()))).hasMessageContaining("no share link");
        assertThat(get(link.url())).isEqualTo("200 " + FILM);
        assertThat(run(0, "object link list")).contains(link.id(), "shared/a");

        run(0, "object link revoke " + link.id());
        for (String credential : List.of(link.id(), link.accessKeyId(), own.id())) {
            assertThat(get(link.url().replace(link.id(), credential))).startsWith("403");
        }
        assertThat(get(own.url())).startsWith("200");
        run(0, "key disable " + own.accessKeyId());
        assertThat(get(own.url())).startsWith("403");
        assertThat(get(run(0, "object link create shared/a"))).startsWith("200");
        run(1, "object link create shared/a --expires 8d");
        run(1, "object link create shared/missing");
        assertThatThrownBy(() -> share(other, "shared", "missing")).hasMessageContaining("there is no object");
    }

    @Test
    void aTenantDownloadsWhatItMayReadUnderSafeNames() throws Exception {
        run(0, "namespace create lab --region eu-lab");
        AdminClient lab = admin.in(new NamespaceName("lab"));
        AdminClient tenant = tenant(lab);
        bucket(lab, "odd", "d/../../up", "d//ä", "d/..\\x", "d/full/", "e/secret");
        assertThat(unzip(tenant, "odd", "d/")).containsOnlyKeys("d/%2F%2E%2E/%2F%2E%2E/up", "d/%2F/ä", "d/..%5Cx",
                "d/full/%2F");
        assertThat(get(share(tenant, "odd", "d//ä").url())).startsWith("200");
        var listing = S3Calls.list(Map.of("bucket", "odd", "sizes", "full"));
        assertThat(tenant.call(listing).sizes()).containsEntry("e/",
                new FolderAnswer.FolderSize(1, 120_000, Map.of(), true));

        for (int i = 0; i < 40; i++) {
            lab.execute(S3Calls.send("PUT", "odd", "large/" + i, "", FILM.repeat(6)));
        }
        tenant.open(S3Calls.archive("odd", "", List.of(), List.of("large/"))).close();
        awaitDownload(tenant, "odd", "e/");

        lab.execute(S3Calls.send("PUT", "odd", "", "policy", """
                {"Version": "2012-10-17", "Statement": [{"Effect": "Deny", "Principal": "*", "Action": "s3:ListBucket",
                  "Resource": "arn:aws:s3:::odd", "Condition": {"StringNotEquals": {"s3:delimiter": "/"}}}]}"""));
        assertThat(tenant.call(listing).sizes()).isNull();
        assertThatThrownBy(() -> unzip(tenant, "odd", "e/")).hasMessageContaining("AccessDenied");
    }

    @Test
    void anEnteredPriceReachesTheBillAndTheConfigurationFolder() throws Exception {
        bucket(admin, "priced", "a.mov");
        String add = "target add shelf --recovery-key " + SuppliedKey.FILE + " --type directory --path "
                + folder.resolve("shelf");
        run(0, add);
        String simulate = "policy simulate " + policy("priced", "shelf");
        assertThat(run(0, simulate)).contains("no prices are known");
        assertThat(run(1, "target prices set shelf --storage 0,5")).contains("decimal point");
        assertThat(run(1, "target prices set shlef --storage 1")).contains("no target shlef");
        // One for each 1,024 bytes.
        run(0, "target prices set shelf --storage 1048576 --currency eur");
        assertThat(run(0, simulate)).contains("EUR", "117.").doesNotContain("no prices are known");

        Path git = folder.resolve("git");
        run(0, "config export " + git);
        assertThat(admin.call(ResourceCalls.files()).files()).containsKeys("appliance.yaml", "prices/shelf.yaml")
                .allSatisfy((path, text) -> assertThat(git.resolve(path)).hasContent(text));
        assertThat(admin.call(TargetCalls.setPrice("shelf", Map.of("storage", 0.0004))).entered())
                .containsEntry("storage", "0.0004");
        assertThat(run(4, "config diff " + git)).contains("storage: 0.0004 -> 1048576");
        run(0, "target remove shelf");
        run(0, add);
        assertThat(run(0, "target prices entered")).contains("shelf unknown");
        run(0, "target remove shelf");
        run(0, "config apply --yes " + git);
        run(0, "config diff " + git);
        Files.delete(git.resolve("prices/shelf.yaml"));
        run(0, "config apply --yes --prune " + git);
        assertThat(run(0, "target prices entered")).contains("shelf unknown");
    }

    @Test
    void aFolderIsAllowedOnTheNodeWithoutARestart() throws Exception {
        String share = Files.createDirectory(folder.resolve("share")).toString();
        var plan = TransferCalls.planImport(Map.of("source", share, "bucket", "imported"));
        assertThatThrownBy(() -> admin.execute(plan)).hasMessageContaining("spillway node folder add DIR");
        run(0, "node folder add " + share);
        assertThat(run(0, "node folder list")).contains(share);
        admin.execute(plan);
        assertThat(admin.call(TransferCalls.folders()).exports()).isEmpty();
        run(0, "node folder remove " + share);
        assertThatThrownBy(() -> admin.execute(plan)).hasMessageContaining("not in import.folders");
        run(1, "node folder remove " + share);
    }

    @Test
    void clientsThatLeaveBeforeTheirDownloadBeginsFreeTheirSlots() throws Exception {
        bucket(admin, "left", "a");
        Secret token = tenantToken(admin);
        String body = AdminClient.write(Map.of("bucket", "left", "keys", List.of("a")));
        for (int i = 0; i < 4; i++) {
            try (var socket = new Socket(appliance.admin().getHost(), appliance.admin().getPort())) {
                socket.getOutputStream()
                        .write(String.join("\r\n", "POST /v1/s3/endpoint/archives HTTP/1.1", "Host: x",
                                "Content-Type: application/json",
                                "Authorization: Bearer " + token.reveal(), "Content-Length: " + body.length(), "", body)
                                .getBytes(UTF_8));
            }
            awaitDownload(admin.with(token, Map.of()), "left", "a");
        }
    }

    @Test
    void anAlertLinksToTheDashboard() throws Exception {
        List<String> received = new CopyOnWriteArrayList<>();
        HttpServer chat = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        chat.createContext("/", exchange -> {
            received.add(new String(exchange.getRequestBody().readAllBytes(), UTF_8));
            exchange.sendResponseHeaders(204, -1);
            exchange.close();
        });
        chat.start();
        try {
            run(0, "alert add chat --allow-private http://127.0.0.1:" + chat.getAddress().getPort());
            run(0, "alert test chat");
            run(0, "alert remove chat");
        } finally {
            chat.stop(0);
        }
        assertThat(received.getFirst()).contains(appliance.admin() + "/alerts");
    }

    private static void awaitDownload(AdminClient client, String bucket, String prefix) throws Exception {
        await(() -> {
            try {
                return unzip(client, bucket, prefix).size() == 1;
            } catch (RefusedException e) {
                assertThat(e.status()).as("until the cancelled download has ended").isEqualTo(429);
                return false;
            }
        });
    }

    private static String run(int code, String command) {
        var text = new StringWriter();
        int actual = SpillwayCommand.run(new PrintWriter(text), new PrintWriter(text),
                (command + " --data " + appliance.data()).split(" "));
        assertThat(actual).as("%s: %s", command, text).isEqualTo(code);
        return text.toString().replaceAll("\\s+", " ").strip();
    }

    private static void await(Callable<Boolean> condition) throws Exception {
        Instant deadline = Instant.now().plus(Duration.ofMinutes(3));
        while (!condition.call()) {
            assertThat(Instant.now()).isBefore(deadline);
            Thread.sleep(200);
        }
    }

    private static Path policy(String bucket, String target) throws IOException {
        return Files.writeString(folder.resolve(bucket + ".yaml"), """
                apiVersion: spillway/v1
                policy: %1$s
                applies: { containers: [%1$s] }
                rules: [{ name: all, when: 'object.extension == "mov"', then: { tier: %2$s } }]
                """.formatted(bucket, target));
    }

    private static void bucket(AdminClient client, String bucket, String... keys) throws Exception {
        client.execute(S3Calls.send(Map.of("method", "PUT", "account", "default", "bucket", bucket)));
        for (String key : keys) {
            client.execute(S3Calls.send("PUT", bucket, key, "", FILM));
        }
    }

    private static AdminClient tenant(AdminClient operator) throws Exception {
        return admin.with(tenantToken(operator), Map.of());
    }

    private static Secret tenantToken(AdminClient operator) throws Exception {
        var key = operator.call(AccessCalls.createKey(Map.of("account", "default")));
        return new Secret("s3:" + key.accessKeyId() + ":" + key.secretAccessKey());
    }

    private static ShareLinkAnswer share(AdminClient client, String bucket, String key) throws Exception {
        return client.call(S3Calls.share(Map.of("bucket", bucket, "key", key)));
    }

    private static String get(String url) throws Exception {
        HttpResponse<String> response = HTTP.send(HttpRequest.newBuilder(URI.create(url)).build(),
                BodyHandlers.ofString());
        return response.statusCode() + " " + response.body();
    }

    private static Map<String, String> unzip(AdminClient client, String bucket, String prefix) throws Exception {
        try (InputStream zip = client.open(S3Calls.archive(bucket, "", List.of(), List.of(prefix)))) {
            return entries(zip.readAllBytes());
        }
    }

    private static Map<String, String> entries(byte[] archive) throws IOException {
        Map<String, String> entries = new HashMap<>();
        try (var zip = new ZipFile(Files.write(folder.resolve("download.zip"), archive).toFile())) {
            for (ZipEntry entry : zip.stream().toList()) {
                entries.put(entry.getName(), new String(zip.getInputStream(entry).readAllBytes(), UTF_8));
            }
        }
        return entries;
    }
}
