package io.spillway.tiering.status;

import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.schedule.Peers;
import io.spillway.cluster.api.transition.Intent;
import io.spillway.cluster.api.transition.Intent.Cause;
import io.spillway.cluster.api.transition.Intent.Movement;
import io.spillway.cluster.api.transition.TransitionState;
import io.spillway.cluster.api.transition.Transitions;
import io.spillway.cluster.api.transition.Transitions.Advance;
import io.spillway.tiering.status.MeteredTransitions.Moves;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;

class MeteredTransitionsTest {
    private static final Instant NOON = Instant.parse("2027-01-01T12:00:00Z");
    private static final Intent RECALL = new Intent(new Intent.IntentId("11".repeat(16)),
            new ContainerRef("22".repeat(32)),
            new Intent.Generation(new ObjectKey("k"), new VersionId("33".repeat(16)), 5, "44".repeat(32)),
            new Cause.ByRequest("test", NOON), new Movement.Recall("cold"), NOON, new TransitionState.Planned());
    private final Transitions journal = (Transitions) Proxy.newProxyInstance(Transitions.class.getClassLoader(),
            new Class<?>[]{Transitions.class}, (_, _, _) -> new Advance.Advanced(RECALL));

    @TempDir
    Path folder;

    private MeteredTransitions at(Instant now) {
        return new MeteredTransitions(journal, folder.resolve("moved-today"), Clock.fixed(now, ZoneOffset.UTC),
                Peers.NONE);
    }

    @Test
    void aRestartGoesOnWithTheDayAndTheNextDayBeginsAnew() throws Exception {
        for (int start = 1; start <= 3; start++) {
            try (MeteredTransitions counted = at(NOON)) {
                counted.advance(RECALL, new TransitionState.Recalled());
                assertThat(counted.today()).containsEntry(MeteredTransitions.RECALLS_KEY, new Moves(0, 0, 0, start, 0));
                assertThat(counted.sinceStart()).containsEntry(MeteredTransitions.RECALLS_KEY,
                        new Moves(0, 0, 0, 1, 0));
            }
        }
        try (MeteredTransitions counted = at(NOON.plus(Duration.ofDays(1)))) {
            assertThat(counted.today()).isEmpty();
        }
    }
}
