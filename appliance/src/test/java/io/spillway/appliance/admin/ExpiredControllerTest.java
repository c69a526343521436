package io.spillway.appliance.admin;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

import io.spillway.admin.AdminClient;
import io.spillway.admin.ExpiredAnswer.BroughtBack;
import io.spillway.appliance.command.SpillwayCommand;
import io.spillway.appliance.wiring.SuppliedKey;
import io.spillway.appliance.wiring.TierOnDisk;
import io.spillway.cluster.api.name.ClusterId;
import io.spillway.cluster.api.name.NodeId;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.transition.Candidates.Candidate;
import io.spillway.cluster.api.transition.Candidates.ContainerEntry;
import io.spillway.cluster.api.transition.Expiry;
import io.spillway.cluster.datadirectory.NodeIdentity;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

class ExpiredControllerTest {
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void whatWasLostWithAFormerNodeStaysAwayAndIsNamed(boolean versions, @TempDir Path folder) throws Exception {
        try (TierOnDisk node = TierOnDisk.open(folder.resolve("former"))) {
            node.createBucket("raw-1");
            if (versions) {
                node.keepVersions("raw-1");
            }
            node.put("raw-1", "lost", new byte[100_000]);
            node.put("raw-1", "whole", new byte[0]);
            node.addFolderTarget("cold", folder.resolve("target"));
            expireAll(node);
            assertThat(node.routes().engine().backups().backUp("cold", _ -> {}).orElseThrow().isComplete()).isTrue();
        }
        Map<?, ?> restored = restore(folder);
        var identity = new NodeIdentity(NodeIdentity.FORMAT,
                new ClusterId(UUID.fromString((String) restored.get("cluster"))),
                new NodeId(UUID.fromString((String) restored.get("node"))), Instant.now());
        try (TierOnDisk node = TierOnDisk.open(folder.resolve("again"), identity, Clock.systemUTC())) {
            TierOnDisk.Tier tier = node.routes();
            var controller = new ExpiredController(tier.engine(), tier.recalls(), tier.policies(), tier.runs(),
                    tier.census(), tier.history(), Clock.systemUTC());

            assertThat(new LostController(tier.engine()).lost(null).objects())
                    .as("an expired object is named by the list of those").hasSize(versions ? 1 : 0);
            BroughtBack back = controller.restore("raw-1", new ExpiredController.Wanted(null, null, null, null, null));

            assertThat(back).usingRecursiveComparison().ignoringFields("assessment")
                    .isEqualTo(new BroughtBack(1, 0, List.of(), List.of("lost"), null));
            assertThat(node.read("raw-1", "whole")).isEmpty();
        }
    }

    private static void expireAll(TierOnDisk node) throws Exception {
        ContainerEntry bucket = node.engine().candidates().containers(Optional.empty(), 1).getFirst();
        List<Expiry.Due> due = new ArrayList<>();
        for (String key : List.of("lost", "whole")) {
            Candidate object = node.engine().candidates().current(bucket.ref(), new ObjectKey(key)).orElseThrow();
            due.add(new Expiry.Due(object.generation().key(), object.generation().version(), 1, object.touched()));
        }
        assertThat(node.engine().expiry()
                .expire(bucket.ref(), new Expiry.ByRule("p", 1, "old", 10, Optional.empty()), due).expired())
                .isEqualTo(2);
    }

    private static Map<?, ?> restore(Path folder) throws Exception {
        StringWriter out = new StringWriter();
        int _ = SpillwayCommand.run(new PrintWriter(out), new PrintWriter(System.err), "backup", "restore", "--from",
                "cold",
                "--type", "directory", "--path", folder.resolve("target").toString(), "--data",
                folder.resolve("again/data").toString(), "--recovery-key", SuppliedKey.FILE, "--yes", "--json");
        return AdminClient.read(out.toString(), Map.class);
    }
}
