package io.spillway.system.state;

import java.net.URI;
import java.net.URL;

import com.fasterxml.jackson.databind.JsonNode;
import io.spillway.cluster.api.state.StateKind;
import io.spillway.system.appliance.ApplianceProcess;
import io.spillway.system.cluster.Nodes;
import io.spillway.system.command.CommandProcess;
import io.spillway.system.function.CommandLine;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.services.s3.model.S3Exception;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** Takes every kind of setting through key rotation, failover, both restores and the loss of a leader. */
@Order(2)
class EveryStateIT extends SiteScenario {
    private static final String FILM = "frame ".repeat(5000);

    private AwsCredentialsProvider partner;
    private String admin;

    private void configure(Site site) throws Exception {
        put(site.s3(), "hot-notes", "a", "anna@example.com");
        put(site.s3(), "hot-films", "old", FILM);
        partner = site.newKey("partner");
        put(site.s3(partner), "unreplicated", "a", "text");
        admin = site.newAdminKey("anna");
        site.cli.done("key create --account partner --scanner");
        site.cli.done("account quota partner --objects 777");
        site.cli.done("function deploy --name mask --on get:hot-notes", CommandLine.example("redact"));
        site.cli.done("target add cold --encryption off --type directory --path", folder.resolve("cold"));
        site.cli.done("target prices set cold --storage 0.0123");
        site.apply("archive", "hot-films", "tier: cold");
        site.apply("resting", "hot-notes", "expire: {}");
        site.cli.done("policy pause resting");
        site.cli.done("policy pause s3-lifecycle --account partner");
        // The appliance's own S3 port refuses the deliveries.
        site.cli.done("webhook add indexer --allow-private", site.node.s3());
        site.cli.done("alert add chat --allow-private", site.node.s3());
    }

    /** A new kind of setting fails here until it has a check. */
    private void assertConfigured(Site site) throws Exception {
        for (StateKind kind : StateKind.where(each -> each.site().isSetting())) {
            switch (kind) {
                case ACCOUNTS, ACCESS_KEYS -> assertThat(site.admits(partner)).as("the partner's key").isTrue();
                case QUOTAS -> assertThat(site.cli.json("account list").toString()).contains("777");
                case FUNCTIONS, FUNCTION_MODULES ->
                    assertThat(get(site.s3(), "hot-notes", "a")).isEqualTo("[redacted]");
                case SCANNER_KEYS -> assertThat(site.cli.done("key list")).contains("scanner");
                case ADMIN_KEYS -> assertThat(site.admits(admin)).as("the admin key").isTrue();
                case TARGETS -> assertThat(site.cli.done("target list")).contains("cold");
                case PRICES -> assertThat(site.cli.done("target prices entered")).contains("0.0123");
                case POLICIES -> assertThat(site.cli.refused("policy run resting")).contains("paused");
                case LIFECYCLE_PAUSES ->
                    assertThat(site.cli.json("status").get("paused").toString()).contains("partner");
                case WEBHOOKS -> assertThat(site.cli.done("webhook list")).contains("indexer");
                case ALERT_CHANNELS ->
                    assertThat(site.cli.json("alert list").toString()).contains("chat", "http://127.");
                case IDENTITIES, TARGET_CREDENTIALS -> {
                    // SettingsSyncTest and SiteSettingsIT have them.
                }
                default -> throw new AssertionError(kind + " has no check");
            }
        }
        StateCensus.assertDeclared(site.data);
    }

    @Test
    void aPromotedSiteAndItsRestoreNeedNoSetUp() throws Exception {
        Site a = startProcess("a");
        Site b = startProcess("b");
        configure(a);
        a.cli.done("object link create hot-notes/a");
        a.startPairing(b, "hot-*");
        a.cli.done("site replicate --end unreplicated --yes");
        a.sync();
        a.cli.done("key master rotate");
        a.cli.done("policy run archive --wait");
        a.sync();
        a.cli.done("site drill");
        assertThat(b.cli.json("status").get("alarms")).isEmpty();
        assertConfigured(a);

        a.kill();
        b.await("site promote --lost --yes");
        b.cli.done("key master rotate");
        assertConfigured(b);
        put(b.s3(), "hot-films", "new", FILM);
        b.cli.done("policy run archive --wait");
        assertThat(b.s3().headObject(request -> request.bucket("hot-films").key("new")).storageClassAsString())
                .isEqualTo("cold");
        assertThat(b.cli.json("object link list")).as("links, which the lost site may have revoked").isEmpty();
        b.cli.done("object link create hot-notes/a");
        b.cli.done("site remove --yes");
        b.await("backup create --to cold");
        b.kill();

        var _ = restore("restored", "--master-key", b.data.resolve("master.key"));
        Site restored = start("restored");
        assertConfigured(restored);
        assertThat(restored.cli.json("object link list")).as("links, which may have been revoked since the backup")
                .isEmpty();
        assertThat(get(restored.s3(), "hot-films", "old") + get(restored.s3(), "hot-films", "new"))
                .isEqualTo(FILM + FILM);
        restored.node.close();

        assertThat(restore("blind")).contains("functions", "admin keys", "webhooks", "alert channels");
        Site blind = start("blind");
        assertThatThrownBy(() -> get(blind.s3(), "hot-notes", "a")).isInstanceOf(S3Exception.class);
        blind.cli.done("function delete mask");
        assertThat(get(blind.s3(), "hot-notes", "a")).isEqualTo("anna@example.com");
    }

    private String restore(String name, Object... options) {
        CommandProcess restore = CommandLine.of(folder.resolve(name))
                .run("backup restore --yes --from cold --type directory --path " + folder.resolve("cold"), options);
        assertThat(restore.code()).as(restore.err()).isIn(0, 4);
        return restore.out().replaceAll("\\s+", " ");
    }

    @Test
    void nothingIsLostOrRevivedWithTheLeader() throws Exception {
        Nodes nodes = Nodes.startForLossOfLeader(folder, 3);
        open.push(nodes);
        Site leader = new Site(nodes.data(0), nodes.node(0));
        String revoked = leader.newAdminKey("bert");
        configure(leader);
        // An election can interrupt it on a slow machine, and the manual then says to repeat it.
        leader.await("key master rotate");
        ApplianceProcess process = nodes.leadingProcess();
        Site other = new Site(nodes.data(1), nodes.running(1));
        assertThat(other.admits(revoked)).isTrue();

        JsonNode link = other.cli.json("object link create hot-notes/a");
        URL shared = URI.create(link.get("url").asText()).toURL();
        try (var body = shared.openStream()) {
            assertThat(body).hasContent("[redacted]");
        }
        leader.cli.done("object link revoke " + link.get("id").asText());
        leader.cli.done("key admin delete bert");
        process.kill();

        other.await("key admin list");
        assertThat(other.admits(revoked)).isFalse();
        assertConfigured(other);
        assertThatThrownBy(() -> shared.openStream().close()).hasMessageContaining("code: 403");
    }
}
