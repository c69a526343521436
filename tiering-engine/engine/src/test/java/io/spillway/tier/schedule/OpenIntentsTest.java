package io.spillway.tier.schedule;

import java.lang.reflect.Proxy;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.transition.DueIntents;
import io.spillway.cluster.api.transition.Intent;
import io.spillway.cluster.api.transition.Intent.Cause;
import io.spillway.cluster.api.transition.Intent.Generation;
import io.spillway.cluster.api.transition.Intent.IntentId;
import io.spillway.cluster.api.transition.Intent.Movement;
import io.spillway.cluster.api.transition.TransitionState;
import io.spillway.cluster.api.transition.Transitions;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class OpenIntentsTest {
    private final Map<String, List<Intent>> open = new TreeMap<>();
    private final List<String> met = new ArrayList<>();

    private static ContainerRef bucket(String letter) {
        return new ContainerRef(letter.repeat(64));
    }

    private void fill(String letter, int intents) {
        open.put(letter, IntStream.range(0, intents).mapToObj(i -> new Intent(new IntentId("%032x".formatted(i)),
                bucket(letter), new Generation(new ObjectKey("k" + i), new VersionId("%032x".formatted(i + 1)), 100,
                        "aa".repeat(32)),
                new Cause.ByRequest("test", Instant.EPOCH),
                new Movement.Tier("t", "f", "t", Duration.ZERO), Instant.EPOCH, new TransitionState.Planned()))
                .toList());
    }

    private Transitions transitions() {
        return (Transitions) Proxy.newProxyInstance(Transitions.class.getClassLoader(),
                new Class<?>[]{Transitions.class}, (_, method, arguments) -> switch (method.getName()) {
                    case "containersWithOpenIntents" -> open.keySet().stream().map(OpenIntentsTest::bucket)
                            .filter(ref -> ((Optional<?>) arguments[0])
                                    .map(last -> ref.value().compareTo(((ContainerRef) last).value()) > 0).orElse(true))
                            .limit((Integer) arguments[1]).toList();
                    case "dueIntents" -> page(open.get(((ContainerRef) arguments[0]).value().substring(0, 1)).stream()
                            .filter(intent -> ((Optional<?>) arguments[1])
                                    .map(last -> intent.id().value().compareTo(((IntentId) last).value()) > 0)
                                    .orElse(true))
                            .toList(), (Integer) arguments[2]);
                    default -> throw new UnsupportedOperationException(method.getName());
                });
    }

    /** Has time for one page of intents. */
    private final class Hasty implements OpenIntents.Visitor {
        private boolean over;

        @Override
        public boolean shouldContinue() {
            return !over;
        }

        @Override
        public void visit(Intent intent) {
            String letter = intent.container().value().substring(0, 1);
            if (met.isEmpty() || !met.getLast().equals(letter)) {
                met.add(letter);
            }
            over = true;
        }

        @Override
        public boolean shouldSkip(ContainerRef container) {
            return false;
        }

        @Override
        public void onContainerEnd(ContainerRef container, boolean whole) {
            // Nothing was gathered.
        }

        @Override
        public void onUnreadable(ContainerRef container, ObjectStoreException reason) {
            throw new AssertionError(reason);
        }
    }

    @Test
    void aBucketWithVeryManyMovesLetsTheOthersHaveTheirTurn() throws Exception {
        fill("a", 1000);
        fill("b", 3);
        fill("c", 500);
        fill("d", 1);
        var work = new OpenIntents(transitions(), Instant.EPOCH);
        var round = new OpenIntents.Round();
        int walks = 0;
        while (!round.isOver()) {
            round.recordStop(work.walk(new Hasty(), round));
            walks++;
        }
        assertThat(met).containsExactly("a", "b", "c", "d", "a", "c", "a", "c", "a");
        assertThat(walks).as("each page once").isBetween(10, 13);
    }

    @Test
    void newWorkInAnotherBucketDoesNotWaitForTheEndOfALargeOne() throws Exception {
        fill("b", 1000);
        var work = new OpenIntents(transitions(), Instant.EPOCH);
        var round = new OpenIntents.Round();
        for (int walk = 0; walk < 3; walk++) {
            round.recordStop(work.walk(new Hasty(), round));
        }

        fill("a", 1);
        round.rescanOtherContainers();
        int walks = 0;
        for (; !round.isOver(); walks++) {
            round.recordStop(work.walk(new Hasty(), round));
        }

        assertThat(met).containsExactly("b", "a", "b");
        assertThat(walks).as("the large one goes on where it was").isLessThanOrEqualTo(5);
    }

    private static DueIntents page(List<Intent> rest, int limit) {
        return new DueIntents(rest.stream().limit(limit).toList(),
                rest.size() > limit ? Optional.of(rest.get(limit - 1).id()) : Optional.empty(), Optional.empty());
    }
}
