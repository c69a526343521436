package io.spillway.tiering.status;

import java.time.Clock;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

import io.spillway.cluster.api.alarm.Alarm;
import io.spillway.cluster.api.alarm.AlarmBook;
import io.spillway.cluster.api.alarm.AlarmKind;
import io.spillway.cluster.api.name.ClusterId;
import io.spillway.cluster.api.name.NodeId;
import io.spillway.cluster.api.name.StoragePolicyName;
import io.spillway.cluster.api.name.VolumeId;
import io.spillway.cluster.api.view.ClusterView.ClusterStatus;
import io.spillway.cluster.api.view.ClusterView.NodeReport;
import io.spillway.cluster.api.view.ClusterView.VolumeReport;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class ServiceAlarmsTest {
    private static final List<NodeId> NODES = List.of(new NodeId(new UUID(0, 1)), new NodeId(new UUID(0, 2)),
            new NodeId(new UUID(0, 3)));

    private final AlarmBook alarms = new AlarmBook(Clock.systemUTC());

    private void look(List<NodeReport> nodes, VolumeReport... volumes) {
        ServiceAlarms.updateAlarms(
                new ClusterStatus(new ClusterId(new UUID(0, 0)), new StoragePolicyName("twice"), List.of(),
                        List.of(volumes), nodes, true, List.of(), Optional.empty()),
                alarms);
    }

    private static NodeReport well(int node) {
        return new NodeReport(NODES.get(node), 100, 100, false, List.of());
    }

    private static NodeReport silent(int node) {
        return new NodeReport(NODES.get(node), 0, 0, true, List.of());
    }

    private static VolumeReport volume(long free, int score, boolean isSetAside) {
        return new VolumeReport(NODES.getFirst(), new VolumeId(new UUID(0, 9)), score, 1000, free, isSetAside,
                "read-only");
    }

    @Test
    void aSilentNodeHasAnAlarmThatSaysWhatTheNextFailureWouldStop() {
        look(List.of(well(0), well(1), silent(2)));
        assertThat(alarms.activeAlarms()).singleElement().satisfies(alarm -> {
            assertThat(alarm.subject()).isEqualTo("node " + NODES.getLast());
            assertThat(alarm.message()).contains("If one more fails", "spillway node replace " + NODES.getLast());
        });
        look(List.of(well(0), well(1), well(2)));
        assertThat(alarms.activeAlarms()).isEmpty();
        look(List.of(well(0), well(1), silent(2)));
        look(List.of(well(0), well(1)));
        assertThat(alarms.activeAlarms()).as("it was replaced").isEmpty();
    }

    @Test
    void objectsWhoseNamesLookTheSameDoNoHarm() {
        alarms.raise(AlarmKind.OBJECT.of("a\nb"), "is damaged");
        alarms.raise(AlarmKind.OBJECT.of("a\rb"), "is damaged");
        look(List.of(well(0)));
        assertThat(alarms.activeAlarms()).hasSize(2);
    }

    @Test
    void theAlarmAboutAConfigurationTellsWhatIsWrongNow() {
        for (List<String> troubles : List.of(List.of("no disk", "other policies"), List.of("other policies"))) {
            for (int i = 0; i < 3; i++) {
                look(List.of(well(0), new NodeReport(NODES.get(1), 100, 100, false, troubles)));
            }
            assertThat(alarms.activeAlarms()).singleElement().extracting(Alarm::subject, Alarm::message)
                    .containsExactly("configuration of node " + NODES.get(1), String.join(". ", troubles));
        }
        look(List.of(well(0), well(1)));
        assertThat(alarms.activeAlarms()).isEmpty();
    }

    @Test
    void aVolumeHasAnAlarmUnlessAnOperatorWantsItSoOrItsNodeIsSilent() {
        look(List.of(well(0)), volume(20, 50, false));
        assertThat(alarms.activeAlarms()).singleElement()
                .satisfies(alarm -> assertThat(alarm.message()).contains("nearly full: 20 B", "history purge"));
        look(List.of(well(0)), volume(500, 50, false));
        assertThat(alarms.activeAlarms()).isEmpty();
        look(List.of(well(0)), volume(500, 0, false));
        assertThat(alarms.activeAlarms()).singleElement()
                .satisfies(alarm -> assertThat(alarm.message()).isEqualTo("takes no objects: read-only"));
        look(List.of(well(0)), volume(500, 0, true));
        assertThat(alarms.activeAlarms()).isEmpty();
        look(List.of(silent(0)), volume(500, 0, false));
        assertThat(alarms.activeAlarms()).singleElement()
                .satisfies(alarm -> assertThat(alarm.subject()).startsWith("node"));
    }

    @Test
    void aSecondFailureChangesTheAdviceForBothNodes() {
        look(List.of(well(0), well(1), silent(2)));
        look(List.of(well(0), silent(1), silent(2)));
        assertThat(alarms.activeAlarms()).hasSize(2).allMatch(alarm -> alarm.message().endsWith("cluster recover"));
    }
}
