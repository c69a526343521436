package io.spillway.cluster.upkeep;

import java.util.Optional;

import io.spillway.cluster.api.name.VolumeId;
import io.spillway.cluster.conscience.Mark;
import io.spillway.cluster.store.AccountAuthoriser;
import io.spillway.cluster.view.NodeView;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class LockedVolumesTest extends ManyVolumes {
    @Test
    void locksThatStopAllWritesAreReportedUntilOneIsLifted() throws Exception {
        open(2);
        var view = new NodeView(owner, POLICIES, node.conscience(), node.directory(), node.repair(),
                new AccountAuthoriser());
        for (VolumeId volume : volumes) {
            assertThat(view.status().damages()).isEmpty();
            node.setMark(volume.toString(), Optional.of(new Mark.Locked(0)));
        }
        assertThat(view.status().damages()).singleElement().satisfies(report -> {
            assertThat(report.subject()).isEqualTo("writes");
            assertThat(report.message()).contains("locked 2 of the volumes", "unlock");
        });

        node.setMark(volumes.getFirst().toString(), Optional.empty());
        assertThat(view.status().damages()).isEmpty();
    }
}
