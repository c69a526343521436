package io.spillway.cluster.api.alarm;

import java.io.IOException;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;

import io.spillway.cluster.api.name.NodeId;
import io.spillway.cluster.api.schedule.Peers;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class AlarmCollectorTest {
    private final Map<NodeId, Node> nodes = new HashMap<>();
    private final Node root = new Node(Map.of(0, 1L));
    private final Node worker = new Node(Map.of(1, 1L));
    private final Node follower = new Node(Map.of());

    private final class Node implements Peers {
        private final NodeId id = new NodeId(UUID.randomUUID());
        private final AlarmBook book = new AlarmBook(Clock.systemUTC());
        private final Map<Class<?>, Object> services = new HashMap<>();
        private final AlarmCollector collector;
        private Map<Integer, Long> led;

        Node(Map<Integer, Long> led) {
            this.led = led;
            collector = new AlarmCollector(book, this, Clock.systemUTC());
            nodes.put(id, this);
        }

        @Override
        public Map<Integer, Long> ledGroups() {
            return led;
        }

        @Override
        public Set<Integer> allGroups() {
            return Set.of(0, 1);
        }

        @Override
        public <S> Service<S> register(Class<S> calls, S own) {
            services.put(calls, own);
            return new Service<>() {
                @Override
                public <T> Answers<T> askAll(Duration timeout, Call<S, T> call) {
                    var answers = new Answers<T>(new HashMap<>(), new HashMap<>());
                    for (Node other : nodes.values().stream().filter(node -> !node.id.equals(id)).toList()) {
                        try {
                            answers.given().put(other.id, call.on(other.service(calls)));
                        } catch (IOException e) {
                            answers.failures().put(other.id, e.toString());
                        }
                    }
                    return answers;
                }
            };
        }

        private <S> S service(Class<S> calls) throws IOException {
            Object service = services.get(calls);
            if (service == null) {
                throw new IOException("no such route");
            }
            return calls.cast(service);
        }
    }

    private List<AlarmSubject> collected() {
        return root.collector.collect(List.of()).stream().map(Alarm::about).toList();
    }

    @Test
    void eachNodeReportsWhatItsRoleKeepsUpToDate() {
        worker.book.raise(AlarmKind.CHANGE_WAVE.of("photos"), "a wave");
        worker.book.raise(AlarmKind.POLICY_FROZEN.of("old"), "left over from its start");
        follower.book.raise(AlarmKind.TARGET_FULL.of("cold"), "left over from its time as a leader");
        follower.collector
                .setDerivedAlarms(() -> List.of(new Alarm(AlarmKind.CLOCK.of(), "is wrong", Instant.EPOCH, 1)));

        assertThat(collected()).containsExactlyInAnyOrder(AlarmKind.CHANGE_WAVE.of("photos"), AlarmKind.CLOCK.of());
    }

    @Test
    void aTargetThatOnlyAFollowerCannotReachIsAnAlarmAboutThatNode() {
        follower.book.raiseUnreachable(AlarmKind.TARGET.of("cold"), "does not answer");
        assertThat(collected()).singleElement().hasToString("target cold on node " + follower.id);

        worker.book.raiseUnreachable(AlarmKind.TARGET.of("cold"), "does not answer");
        assertThat(collected()).containsExactly(AlarmKind.TARGET.of("cold"));
    }

    @Test
    void aNodeThatCannotBeAskedIsOneAlarm() {
        assertThat(collected()).isEmpty();
        worker.services.clear();
        assertThat(collected()).containsExactly(AlarmKind.ALARMS_UNKNOWN.of("node " + worker.id));

        root.book.raise(AlarmKind.NODE_DOWN.of(worker.id), "does not answer");
        assertThat(collected()).containsExactly(AlarmKind.NODE_DOWN.of(worker.id));
    }

    @Test
    void aGroupWithoutALeaderIsAnAlarm() {
        worker.led = Map.of();
        assertThat(collected()).containsExactly(AlarmKind.ALARMS_UNKNOWN.of("directory group 1"));
        assertThat(follower.collector.unlessRootLeader()).isNotEmpty();
        assertThat(root.collector.unlessRootLeader()).isEmpty();
    }
}
