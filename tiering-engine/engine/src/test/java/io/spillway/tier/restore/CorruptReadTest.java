package io.spillway.tier.restore;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

import io.spillway.cluster.api.alarm.Alarm;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.transition.RemoteObjects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

class CorruptReadTest extends ProtectedScenario {
    private static final String ALARM = "objects altered in target cold";

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theAlarmOutlastsARestartAndEndsWhenAnAuditFindsThePackIntact(boolean byRecall) throws Exception {
        node.put("k", bytes(1, SMALL));
        tier(node);
        assertThat(node.settle(monthAhead())).isTrue();
        node.engine().auditor().reportFindings();
        Path pack = files("target", ".pack.object").getFirst();
        byte[] intact = Files.readAllBytes(pack);
        damage(pack);

        if (byRecall) {
            var _ = node.engine().requestedRecalls().recall(bucket, new ObjectKey("k"), "test");
            node.workUntil(() -> openIntents(node).isEmpty());
        } else {
            assertThatThrownBy(() -> node.read("k")).isInstanceOf(ObjectStoreException.Damaged.class);
        }

        for (int start = 0; start < 3; start++) {
            node.engine().backups().checkBackups();
            if (start > 0) {
                node.engine().auditor().reportFindings();
            }
            assertThat(node.engine().alarms()).map(Alarm::subject).contains(ALARM);
            assertThat(node.engine().readability().findLost(node.bucket(), List.of(node.stat("k")))).hasSize(1);
            if (start == 1) {
                node.engine().auditor().runDueAudits();
            }
            node.close();
            node = open();
        }
        Files.write(pack, intact);
        var _ = node.engine().auditor().requestAudit("cold");
        node.engine().auditor().runDueAudits();
        assertThat(node.engine().alarms()).isEmpty();
        assertThat(node.engine().readability().findLost(node.bucket(), List.of(node.stat("k")))).isEmpty();
    }

    @Test
    void anAuditsEarlierOrPartialCheckDoesNotEraseWhatAReadFound() throws Exception {
        node.put("k", bytes(1, SMALL));
        tier(node);
        assertThat(node.settle(monthAhead())).isTrue();
        damage(files("target", ".pack.object").getFirst());
        assertThatThrownBy(() -> node.read("k")).isInstanceOf(ObjectStoreException.Damaged.class);
        RemoteObjects packs = node.engine().directory().objects();
        var pack = packs.listFailedVerification(bucket, 0, 1).getFirst();
        Instant found = pack.proof().doubt().orElseThrow().since();

        for (var late : List.of(
                new RemoteObjects.Proof(RemoteObjects.Grade.WHOLE, found.minusSeconds(1), Optional.empty()),
                new RemoteObjects.Proof(RemoteObjects.Grade.SAMPLE, found.plusSeconds(1), Optional.empty()))) {
            packs.saveVerifications(bucket, List.of(new RemoteObjects.Note(pack.id(), pack.object().key(), late)));
            assertThat(packs.listFailedVerification(bucket, 0, 1)).hasSize(1);
        }
    }
}
