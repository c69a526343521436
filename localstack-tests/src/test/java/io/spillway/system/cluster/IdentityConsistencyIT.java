package io.spillway.system.cluster;

import java.nio.file.Path;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.spillway.system.appliance.ApplianceProcess;
import io.spillway.system.command.CommandProcess;
import io.spillway.system.identity.IdentityScripts;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
/** IAM on three nodes with a standby site. */
@Tag("faults")
class IdentityConsistencyIT {
    @Test
    void aRevocationHoldsOnEveryNodeAtOnceAndReachesTheStandby(@TempDir Path folder) throws Exception {
        Path second = folder.resolve("standby");
        try (Nodes nodes = Nodes.start(folder, 3);
                ApplianceProcess standby = ApplianceProcess.start(ApplianceProcess.Launch.on(second))) {
            String invitation = new ObjectMapper()
                    .readTree(CommandProcess.within("site", "invite", "--json", "--data", second).out()).get("token")
                    .asText();
            nodes.spillway(0, "site", "add", "b", "--endpoint", standby.s3().toString(), "--invitation", invitation);
            IdentityScripts.run("replicas.py", nodes.node(0), nodes.data(0), standby.s3(), nodes.node(1).s3(),
                    nodes.node(2).s3());
        }
    }
}
