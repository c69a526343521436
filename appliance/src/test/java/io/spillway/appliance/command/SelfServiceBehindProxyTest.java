package io.spillway.appliance.command;

import java.net.InetAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;

import io.spillway.cluster.api.FreePorts;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

import static io.spillway.appliance.command.DashboardSite.find;
import static org.assertj.core.api.Assertions.assertThat;

/** The audit log has the address of the user who follows the link of a note. */
@Isolated
@Tag("slow")
class SelfServiceBehindProxyTest {
    private static final String PROXY = "127.0.0.2";
    private static final String STRANGER = "127.0.0.3";

    @TempDir
    private Path folder;

    @Test
    void onlyATrustedProxyCanNameTheClient() throws Exception {
        Path share = Files.createDirectory(folder.toRealPath().resolve("share"));
        Files.setLastModifiedTime(Files.writeString(share.resolve("plan"), "text"),
                FileTime.from(Instant.parse("2019-06-01T00:00:00Z")));
        try (var node = new Scene(folder.toRealPath(), "network.trusted-proxies=" + PROXY,
                "self-service.address=127.0.0.1:" + FreePorts.reserve())) {
            node.must("target add cold --type directory --encryption off --path @/cold");
            node.applyPolicy("archive", "rules: [{ name: all, when: object.size > 0, then: { tier: cold } }]");
            node.must("bucket offload @/share archive --yes --wait");
            node.must("node folder add --free @/share");
            node.must(
                    "bucket free-source @/share archive --grace 0s --idle 0s --accept hidden-attributes --yes --wait");
            URI link = URI.create(find(Files.readString(share.resolve("ARCHIVED-BY-SPILLWAY.txt")), "(http://\\S+)"));

            follow(link, PROXY, "192.0.2.7");
            follow(link, STRANGER, "192.0.2.8");

            node.await("cluster audit --search self-service --json", out -> out.contains(STRANGER));
            assertThat(node.must("cluster audit --search self-service --json").out()).contains("192.0.2.7")
                    .doesNotContain(PROXY, "192.0.2.8");
        }
    }

    private static void follow(URI link, String sender, String forwardedFor) throws Exception {
        try (HttpClient http = HttpClient.newBuilder().localAddress(InetAddress.ofLiteral(sender)).build()) {
            assertThat(http.send(HttpRequest.newBuilder(link).header("X-Forwarded-For", forwardedFor).build(),
                    BodyHandlers.ofString()).body()).contains("plan");
        }
    }
}
