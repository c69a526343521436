package io.spillway.tier.journal;

import java.lang.reflect.Proxy;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.transition.Intent;
import io.spillway.cluster.api.transition.Intent.Cause;
import io.spillway.cluster.api.transition.Intent.Generation;
import io.spillway.cluster.api.transition.Intent.IntentId;
import io.spillway.cluster.api.transition.Intent.Movement;
import io.spillway.cluster.api.transition.TransitionState;
import io.spillway.cluster.api.transition.Transitions;
import io.spillway.tier.fault.Failpoints;
import io.spillway.tier.pace.MoveThrottle;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class IntentJournalTest {
    private static final Duration COMMAND = Duration.ofMillis(5);

    private final List<Integer> commands = new ArrayList<>();
    private final List<Long> begun = new ArrayList<>();
    private final AtomicBoolean inUse = new AtomicBoolean();
    private final IntentJournal journal = new IntentJournal(noting(), Failpoints.NONE, new Random(1),
            Clock.systemUTC(), new MoveThrottle(inUse::get, 1));

    /** Notes how many versions each plan or release names. */
    private Transitions noting() {
        return (Transitions) Proxy.newProxyInstance(Transitions.class.getClassLoader(),
                new Class<?>[]{Transitions.class}, (_, _, arguments) -> {
                    begun.add(System.nanoTime());
                    commands.add(arguments[0] instanceof List<?> released
                            ? released.size()
                            : ((Map<?, ?>) arguments[3]).size());
                    Thread.sleep(COMMAND);
                    return arguments[0] instanceof List ? Set.of() : List.of();
                });
    }

    @Test
    void aPackIsOneCommandUnlessClientsWouldWaitBehindIt() throws Exception {
        List<Intent> pack = Collections.nCopies(130, new Intent(new IntentId("0".repeat(32)),
                new ContainerRef("0".repeat(64)),
                new Generation(new ObjectKey("k"), new VersionId("0".repeat(32)), 1, "d"),
                new Cause.ByRequest("request", Instant.EPOCH), new Movement.Recall("cold"), Instant.EPOCH,
                new TransitionState.Planned()));
        var again = new TransitionState.Evidence("crc32c", "00000000", Instant.EPOCH);

        journal.release(pack, again);
        inUse.set(true);
        journal.release(pack, again);

        assertThat(commands).containsExactly(130, 64, 64, 2);
    }

    @Test
    void theLogRestsAfterEachCommandAboutManyObjectsWhileClientsUseTheStore() throws Exception {
        List<Generation> versions = IntStream.range(0, 130)
                .mapToObj(i -> new Generation(new ObjectKey("key-" + i), new VersionId("%032x".formatted(i)), 1, "d"))
                .toList();
        inUse.set(true);
        journal.plan(new ContainerRef("0".repeat(64)), versions, new Cause.ByRequest("request", Instant.EPOCH),
                new Movement.Recall("cold"));
        assertThat(commands).containsExactly(64, 64, 2);
        for (int i = 1; i < begun.size(); i++) {
            assertThat(Duration.ofNanos(begun.get(i) - begun.get(i - 1))).isGreaterThan(COMMAND.multipliedBy(4));
        }
    }
}
