package io.spillway.tier.engine;

import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.location.Location;
import io.spillway.policy.Policy.PolicyVersion;
import io.spillway.tier.node.Policies;
import io.spillway.tier.run.RunRequest;
import io.spillway.tier.schedule.IdleContainers;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** Moves that wait for the window of their policy, perhaps millions of them. */
class IdleContainersTest extends EngineScenario {
    /** One whose window opens in some days. */
    private PolicyVersion closed() {
        String day = now().atZone(ZoneOffset.UTC).getDayOfWeek().plus(3).name().substring(0, 3)
                .toLowerCase(Locale.ROOT);
        return Policies.version(1, """
                apiVersion: spillway/v1
                policy: archive
                applies: { account: default, containers: ["raw-*"] }
                window: { days: %s }
                rules:
                  - { name: old, when: 'object.age > days(30)', then: { tier: cold } }
                """.formatted(day));
    }

    private void plan() throws Exception {
        node.engine().runs().run(new RunRequest(node.inForce(closed()), monthAhead(), RunRequest.Reach.EVERYTHING));
    }

    /** Counts how often open work is read in one round. */
    private int readsInARound() throws Exception {
        int before = node.readsOfOpenWork();
        node.engine().loop().runPass();
        return node.readsOfOpenWork() - before;
    }

    /** Looks at containers as a round does, and answers how many of them had to be read. */
    private static int read(IdleContainers quiet, List<ContainerRef> containers) {
        int read = 0;
        for (ContainerRef container : containers) {
            if (!quiet.isIdle(container, _ -> true)) {
                read++;
                quiet.beginScan(container);
                quiet.recordFutureRelease(container, Instant.MAX);
                quiet.endScan(container);
            }
        }
        quiet.endRound();
        return read;
    }

    @Test
    void ofTooManyContainersOnlyTheRestIsReadInEveryRound() {
        var quiet = new IdleContainers(_ -> 0, () -> Instant.EPOCH);
        List<ContainerRef> containers = IntStream.range(0, IdleContainers.MAX_CONTAINERS + 2)
                .mapToObj(i -> new ContainerRef("%064x".formatted(i))).toList();
        assertThat(read(quiet, containers)).isEqualTo(containers.size());
        assertThat(read(quiet, containers)).isEqualTo(2);
        assertThat(read(quiet, containers)).isEqualTo(2);

        quiet.markActive(containers.getFirst());
        List<ContainerRef> others = containers.subList(1, containers.size());
        assertThat(read(quiet, others)).as("one has taken the place of the one with work").isEqualTo(2);
        assertThat(read(quiet, others)).isEqualTo(1);

        List<ContainerRef> left = containers.subList(2, containers.size());
        assertThat(read(quiet, left)).as("the place of the one that is gone is free after the round").isEqualTo(1);
        assertThat(read(quiet, left)).isEqualTo(1);
        assertThat(read(quiet, left)).isZero();
    }

    @Test
    void whatWaitsIsReadAgainWhenSomethingIsPlannedOrNeedNotWait() throws Exception {
        plan();
        assertThat(readsInARound()).isPositive();
        assertThat(readsInARound()).isZero();

        node.put("more", OTHER);
        plan();
        assertThat(readsInARound()).isPositive();
        assertThat(readsInARound()).isZero();
        assertThat(location()).isInstanceOf(Location.Local.class);

        node.inForce(Policies.everything(2));
        assertThat(readsInARound()).isPositive();
        assertThat(node.settle(now())).isTrue();
        assertThat(location()).isInstanceOf(Location.Both.class);
        assertThat(readsInARound()).as("the release waits for its time").isPositive();
        assertThat(readsInARound()).isZero();
        node.clock().advance(Duration.ofDays(1));
        assertThat(readsInARound()).isPositive();
        assertThat(location()).isInstanceOf(Location.Remote.class);
    }
}
