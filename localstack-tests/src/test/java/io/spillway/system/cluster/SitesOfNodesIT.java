package io.spillway.system.cluster;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.spillway.system.appliance.ApplianceCredentials;
import io.spillway.system.appliance.ApplianceProcess;
import io.spillway.system.appliance.ApplianceProcess.Launch;
import io.spillway.system.appliance.Bucket;
import io.spillway.system.appliance.EmbeddedAppliance;
import io.spillway.system.appliance.Poll;
import io.spillway.system.appliance.RunningAppliance;
import io.spillway.system.command.CommandProcess;
import io.spillway.system.ledger.AcknowledgedWrites;
import io.spillway.system.ledger.Writers;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** Two sites, one of which has three nodes: it may lose the one that leads, and the other site notices a pause. */
class SitesOfNodesIT {
    private static final String BUCKET = "audited";
    private static final Duration PATIENCE = Duration.ofMinutes(2);
    private static final long SOME = 100;

    @TempDir
    Path folder;
    private final AcknowledgedWrites ledger = new AcknowledgedWrites();
    private final Random random = new Random();

    private static JsonNode ask(Path data, Object... words) throws Exception {
        List<Object> all = new ArrayList<>(List.of(words));
        all.addAll(List.of("--data", data, "--json"));
        CommandProcess answer = CommandProcess.within(all.toArray());
        assertThat(answer.code()).as(answer.err()).isZero();
        return new ObjectMapper().readTree(answer.out());
    }

    private void awaitMore(Writers writers, RunningAppliance node) throws Exception {
        long enough = ledger.acknowledged() + SOME;
        Poll.awaitThat(SOME + " acknowledged writes", PATIENCE,
                () -> ledger.acknowledged() >= enough || !writers.ended().isEmpty());
        assertThat(writers.ended()).as("errors of clients of a node that said:%n%s", node.logForFailure()).isEmpty();
    }

    private void audit(String where, Bucket bucket) throws Exception {
        assertThat(ledger.audit(bucket::read, bucket::keys)).as("%s after %d writes", where, ledger.acknowledged())
                .isEmpty();
    }

    /** The site was added to a single node, to which two more came. */
    @Test
    @Tag("faults")
    void theSiteThatWritesLosesTheNodeThatLeads() throws Exception {
        Launch second = Launch.on(folder.resolve("second")).with("metachunk.size=1MiB");
        try (Nodes nodes = Nodes.start(folder, 1); RunningAppliance other = EmbeddedAppliance.start(second)) {
            ask(nodes.data(0), "site", "add", "b", "--endpoint", other.s3(), "--invitation",
                    ask(second.data(), "site", "invite").get("token").asText());
            ask(nodes.data(0), "site", "replicate", "--buckets", "*");
            try (Bucket bucket = nodes.bucket(0, BUCKET)) {
                bucket.create();
            }
            nodes.addEmbedded();
            nodes.addEmbedded();
            ApplianceProcess leader = nodes.leadingProcess();
            try (Bucket bucket = nodes.bucket(1, BUCKET);
                    Writers writers = Writers.start(Writers.Pace.CALM, ledger, bucket, random.nextLong())) {
                awaitMore(writers, nodes.running(1));
                leader.kill();
                awaitMore(writers, nodes.running(1));
                assertThat(writers.stop()).allMatch(Writers.StoppedWithoutError.class::isInstance);
            }
            assertThat(ask(nodes.data(1), "site", "verify").get("equal").asBoolean()).isTrue();
            try (Bucket there = new Bucket(other.s3(), ApplianceCredentials.of(nodes.data(0)), BUCKET)) {
                audit("at the second site", there);
            }
        }
    }

    /** Afterwards, the nodes that are left take the writes. */
    @Test
    @Tag("faults")
    void theSiteThatFollowsLosesTheNodeThatLeads() throws Exception {
        Launch first = Launch.on(folder.resolve("first")).with("metachunk.size=1MiB");
        try (ApplianceProcess site = ApplianceProcess.start(first); Nodes nodes = Nodes.start(folder, 3)) {
            int victim = nodes.leader(0);
            List<Integer> left = Stream.of(0, 1, 2).filter(node -> node != victim).toList();
            // The first address is that of a node which hands on what it hears, and the second one is lost.
            String endpoints = Stream.of(left.getFirst(), victim, left.getLast())
                    .map(node -> nodes.node(node).s3().toString()).collect(Collectors.joining(","));
            ask(first.data(), "site", "add", "b", "--endpoint", endpoints, "--invitation",
                    ask(nodes.data(left.getFirst()), "site", "invite").get("token").asText());
            ask(first.data(), "site", "replicate", "--buckets", "*");
            try (Bucket bucket = new Bucket(site.s3(), ApplianceCredentials.of(first.data()), BUCKET)) {
                bucket.create();
                try (Writers writers = Writers.start(Writers.Pace.CALM, ledger, bucket, random.nextLong())) {
                    awaitMore(writers, site);
                    nodes.node(victim).kill();
                    awaitMore(writers, site);
                    assertThat(writers.stop()).allMatch(Writers.StoppedWithoutError.class::isInstance);
                }
                assertThat(ask(first.data(), "site", "verify").get("equal").asBoolean()).isTrue();
            }
            for (int node : left) {
                try (Bucket there = new Bucket(nodes.node(node).s3(), ApplianceCredentials.of(first.data()), BUCKET)) {
                    audit("at node " + node, there);
                    assertThatThrownBy(() -> there.put("refused", new byte[]{1})).hasMessageContaining("403");
                }
            }
            assertThat(ask(nodes.data(left.getLast()), "site", "promote", "--yes").get("role").asText())
                    .isEqualTo("WRITES");
            for (int node : left) {
                try (Bucket there = new Bucket(nodes.node(node).s3(), ApplianceCredentials.of(first.data()), BUCKET,
                        3)) {
                    there.put("after", new byte[]{2});
                }
            }
        }
    }
}
