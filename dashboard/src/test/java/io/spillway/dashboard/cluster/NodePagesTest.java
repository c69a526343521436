package io.spillway.dashboard.cluster;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import io.spillway.admin.ClusterAnswer;
import io.spillway.admin.ClusterAnswer.NodeAnswer;
import io.spillway.admin.ServicesAnswer;
import io.spillway.admin.ServicesAnswer.NodeService;
import io.spillway.admin.ServicesAnswer.VolumeService;
import io.spillway.admin.ServicesAnswer.WriteQuorum;
import io.spillway.admin.UpgradeAnswer;
import io.spillway.dashboard.cluster.NodePages.Nodes;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** What the Cluster page promises about locks and further failures. */
class NodePagesTest {
    private static final WriteQuorum TWO_COPIES = new WriteQuorum(2, 1);

    @Test
    void eachLockedNodeOfThreeChangesTheOutlook() {
        assertThat(outlook(services(TWO_COPIES, 2, 2, 2))).contains("service continues");
        assertThat(outlook(services(TWO_COPIES, 0, 2, 2))).contains("If one more fails, uploads can stop");
        assertThat(outlook(services(TWO_COPIES, 0, 0, 2))).contains("UPLOADS FAIL");
    }

    @Test
    void theDialogOfALockSaysWhetherUploadsWouldStop() {
        assertThat(services(TWO_COPIES, 2, 2, 2).describeWritesWithout("1")).contains("goes elsewhere");
        assertThat(services(TWO_COPIES, 0, 2, 2).describeWritesWithout("1")).contains("UPLOADS FAIL");
        assertThat(services(TWO_COPIES, 0, 2, 2).describeWritesWithout("1/0")).contains("goes elsewhere");
        assertThat(services(TWO_COPIES, 0, 1, 2).describeWritesWithout("1/0")).contains("UPLOADS FAIL");
    }

    @Test
    void anErasureCodeCountsOnlyAsManyDisksOfANodeAsItHasParity() {
        var fourPlusTwo = new WriteQuorum(5, 2);

        assertThat(services(fourPlusTwo, 8, 8, 8).writeTolerance()).isZero();
        assertThat(services(fourPlusTwo, 8, 8, 1, 1).writeTolerance()).isZero();
        assertThat(services(fourPlusTwo, 8, 8, 8, 1).writeTolerance()).isOne();
    }

    /** Each node has so many writable disks, and one that takes no data. */
    private static ServicesAnswer services(WriteQuorum quorum, int... writable) {
        List<NodeService> nodes = new ArrayList<>();
        List<VolumeService> volumes = new ArrayList<>();
        for (int node = 0; node < writable.length; node++) {
            nodes.add(new NodeService("" + node, writable[node] == 0 ? 0 : 100, 100, "", null, "", Map.of()));
            for (int disk = 0; disk <= writable[node]; disk++) {
                volumes.add(new VolumeService(node + "/" + disk, "" + node, "", disk < writable[node] ? 100 : 0, 100,
                        "", null, List.of(), 10, 5, null));
            }
        }
        return new ServicesAnswer(nodes, volumes, quorum);
    }

    private static String outlook(ServicesAnswer services) {
        var cluster = new ClusterAnswer(services.nodes().stream()
                .map(node -> new NodeAnswer(node.node(), "", true, true, 0, 1, null, false, false)).toList(), null,
                false, null);
        var upgrade = new UpgradeAnswer(27, 27, UpgradeAnswer.State.FINISHED, List.of(), null, null);
        return new Nodes(cluster, Optional.empty(), services, List.of(), upgrade, Optional.empty()).outlook();
    }
}
