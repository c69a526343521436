package io.spillway.system.namespace;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

import io.spillway.system.appliance.ApplianceProcess;
import io.spillway.system.appliance.ApplianceProcess.Launch;
import io.spillway.system.appliance.EmbeddedAppliance;
import io.spillway.system.appliance.Poll;
import io.spillway.system.appliance.RunningAppliance;
import io.spillway.system.cluster.Nodes;
import io.spillway.system.function.CommandLine;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static io.spillway.system.namespace.Tenant.BUCKET;
import static io.spillway.system.namespace.Tenant.SOON;
import static io.spillway.system.namespace.Tenant.curl;
import static org.assertj.core.api.Assertions.assertThat;

/** One namespace changes its primary while the others keep theirs. */
class NamespaceFailoverIT {
    private static final String REGION = "us-east-1";
    private static final String LARGE = "x".repeat(300_000);

    @TempDir
    private Path folder;

    private static void pair(CommandLine primary, CommandLine secondary, RunningAppliance at) throws IOException {
        primary.done("site add b --endpoint", at.s3(), "--invitation",
                secondary.json("site invite").get("token").asText());
    }

    private static void awaitObject(Tenant tenant, RunningAppliance at, String key, String text) throws IOException {
        Poll.awaitThat("object " + key, SOON, () -> tenant.get(at, key).equals(text));
    }

    private static void assertPrimary(Tenant tenant, RunningAppliance primary, RunningAppliance secondary, String key)
            throws IOException {
        Poll.awaitThat("a write at the primary", SOON, () -> tenant.put(primary, key, LARGE + tenant.keyId()) == 200);
        awaitObject(tenant, secondary, key, LARGE + tenant.keyId());
        assertThat(tenant.put(secondary, "refused", "")).isEqualTo(403);
    }

    @Test
    @Tag("faults")
    void aNamespaceSwitchesOverFailsOverAndComesBackAlone() throws Exception {
        Launch first = Launch.on(folder.resolve("a"));
        Launch second = Launch.on(folder.resolve("b")).atPort(Nodes.freePorts());
        CommandLine labThere = Tenant.cli(second.data(), "lab");
        ApplianceProcess a = ApplianceProcess.start(first);
        ApplianceProcess b = ApplianceProcess.start(second);
        try {
            CommandLine.of(first.data()).done("namespace create lab");
            List.of("lab", "local").forEach(name -> CommandLine.of(second.data()).done("namespace create", name));
            Tenant main = Tenant.create(first.data(), "default", REGION);
            Tenant lab = Tenant.create(first.data(), "lab", REGION);
            Tenant local = Tenant.create(second.data(), "local", REGION);
            main.createBucket(a, BUCKET);
            lab.createBucket(a, BUCKET);
            assertThat(main.cli().refused("site add b --endpoint", b.s3(), "--invitation",
                    labThere.json("site invite").get("token").asText()))
                    .contains("same namespace");
            pair(lab.cli(), labThere, b);
            assertPrimary(lab, a, b, "paired");
            assertThat(main.get(b, "paired")).isEqualTo("InvalidAccessKeyId");
            pair(main.cli(), CommandLine.of(second.data()), b);
            main.cli().done("site replicate --buckets *");
            assertPrimary(main, a, b, "paired");
            local.createBucket(b, BUCKET);

            labThere.done("site promote --yes");
            assertPrimary(lab, b, a, "encrypted");
            assertPrimary(main, a, b, "switched");
            assertThat(curl(a.admin() + "/health/primary")).endsWith("200");
            assertThat(curl(a.admin() + "/health/primary?namespace=lab")).endsWith("503");
            assertThat(lab.cli().refused("key create --account late")).contains("site b");
            main.cli().done("key master rotate");
            assertThat(lab.cli().json("site drill").get("ready").asBoolean()).isTrue();
            assertThat(lab.cli().json("site fail-back --yes").get("equal").asBoolean()).isTrue();
            assertPrimary(lab, a, b, "back");

            b.kill();
            assertThat(lab.put(a, "alone", "lab")).isEqualTo(200);
            assertThat(main.put(a, "alone", "main")).isEqualTo(200);
            a.kill();
            b = ApplianceProcess.start(second);
            labThere.done("site promote --lost --yes");
            a = ApplianceProcess.start(first);
            assertPrimary(lab, b, a, "lost");
            awaitObject(main, b, "alone", "main");
            assertThat(lab.get(b, "alone")).isEqualTo("NoSuchKey");
            Poll.awaitThat("the divergent write", SOON,
                    () -> labThere.run("site divergent take photos alone").code() == 0);
            awaitObject(lab, a, "alone", "lab");
            assertThat(main.cli().json("site status").get("epoch").asInt()).isOne();

            lab.cli().done("site remove --yes");
            assertThat(lab.put(a, "unpaired", "")).isEqualTo(200);
            assertPrimary(main, a, b, "end");
            assertThat(main.cli().json("site verify").get("equal").asBoolean()).isTrue();
            assertThat(local.put(b, "own", "")).isEqualTo(200);
        } finally {
            a.close();
            b.close();
        }
    }

    @Test
    void bucketsThatThePairingDoesNotSelectNeverLeave() throws Exception {
        try (var a = EmbeddedAppliance.start(Launch.on(folder.resolve("a")));
                var b = EmbeddedAppliance.start(Launch.on(folder.resolve("b")))) {
            List.of("a", "b").forEach(site -> CommandLine.of(folder.resolve(site)).done("namespace create lab"));
            Tenant lab = Tenant.create(folder.resolve("a"), "lab", REGION);
            lab.createBucket(a, "confidential");
            lab.createBucket(a, BUCKET);
            CommandLine there = Tenant.cli(folder.resolve("b"), "lab");
            String add = "site add b --endpoint %s --invitation %s --buckets".formatted(b.s3(),
                    there.json("site invite").get("token").asText());

            assertThat(lab.cli().refused(add, "a,b")).contains("not a bucket pattern");
            assertThat(lab.cli().done(add, BUCKET)).contains("receives the buckets that match " + BUCKET);

            assertPrimary(lab, a, b, "selected");
            assertThat(there.done("bucket list")).contains(BUCKET).doesNotContain("confidential");
            for (CommandLine site : List.of(lab.cli(), there)) {
                var drill = site.run("site drill");
                assertThat(drill.code()).isEqualTo(4);
                assertThat(drill.out()).contains("not ready for failover", "confidential");
            }
            assertThat(there.refused("site promote --yes")).contains("confidential", "--accept unreplicated-buckets");

            assertThat(there.done("site promote --yes --accept unreplicated-buckets")).contains("confidential");
            lab.createBucket(b, "confidential");
            there.done("site replicate --buckets *");
            assertThatNoCommandHidesARefusedBucket(there, lab.cli());
        }
    }

    private static void assertThatNoCommandHidesARefusedBucket(CommandLine primary, CommandLine secondary)
            throws Exception {
        String refusal = "does not accept bucket";
        assertThat(primary.run("site drill").code()).isEqualTo(4);
        assertThat(primary.run("site verify").code()).isEqualTo(4);
        assertThat(primary.refused("site replicate --end confidential --yes")).contains(refusal);
        assertThat(secondary.refused("site fail-back --yes")).contains(refusal);
        var promotion = secondary.run("site promote --yes --json --accept unreplicated-buckets");
        assertThat(promotion.code()).isZero();
        assertThat(promotion.err()).contains("confidential", "does not accept");
    }

    @Test
    @Tag("faults")
    void aClusterTakesOverANamespaceAfterLosingItsLeader() throws Exception {
        Path data = folder.resolve("first");
        try (var first = ApplianceProcess.start(Launch.on(data)); Nodes nodes = Nodes.start(folder, 3)) {
            int leader = nodes.leader(0);
            int door = (leader + 1) % 3;
            List.of(data, nodes.data(door))
                    .forEach(site -> CommandLine.of(site).done("namespace create lab --region eu-lab-1"));
            Tenant lab = Tenant.create(data, "lab", "eu-lab-1");
            lab.createBucket(first, BUCKET);
            CommandLine there = Tenant.cli(nodes.data(door), "lab");
            pair(lab.cli(), there, nodes.node(door));
            assertPrimary(lab, first, nodes.node(door), "before");
            nodes.node(leader).kill();
            assertPrimary(lab, first, nodes.node(door), "after");
            there.done("site promote --yes");
            for (int node : List.of(door, (leader + 2) % 3)) {
                assertPrimary(lab, nodes.node(node), first, "at" + node);
            }
        }
    }
}
