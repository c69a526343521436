package io.spillway.tiering.insights;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import io.spillway.cluster.api.object.Tags;
import io.spillway.cluster.api.transition.Candidates.Outline;
import io.spillway.policy.Rule;
import io.spillway.policy.check.CheckResult;
import io.spillway.policy.check.PolicyChecker;
import io.spillway.policy.fact.Facts;
import io.spillway.policy.fact.Truth;
import io.spillway.policy.predicate.MemoryEvaluation;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class DistributionTest {

    private static final Instant NOW = Instant.parse("2026-06-01T00:00:00Z");
    private static final List<String> ODD = List.of("a\"b'\\", "line\nbreak", "\u2028\ufffe\u00a0", "İ😀", "",
            "x: #$1");

    @Test
    void everyConditionSelectsExactlyItsBarEvenWithMoreGroupsThanFitInMemory() {
        List<Outline> objects = new ArrayList<>();
        for (int i = 0; i < 3000; i++) {
            objects.add(object("f" + i + "/a." + i, 4095 + i % 3, i));
        }
        for (String name : ODD) {
            objects.addFirst(object(name + "/early." + name, 1, 1));
            objects.add(object(name + "/late." + name, 1 << 30, 14));
        }
        objects.add(object("top", 1 << 20, 60));
        Distribution first = new Distribution(NOW);
        objects.forEach(object -> first.add("media", object));
        assertThat(first.isExact()).isFalse();
        Distribution second = first.secondPass();
        objects.forEach(object -> second.add("media", object));

        assertThat(second.histograms().getLast().bars()).extracting(Histogram.Bar::label)
                .containsAll(ODD.stream().map(name -> "media/" + name + "/").toList());
        for (Histogram histogram : second.histograms()) {
            assertThat(histogram.total().objects()).isEqualTo(objects.size());
            histogram.bars().forEach(
                    bar -> assertThat(select(bar.condition(), objects)).as(bar.condition()).isEqualTo(bar.total()));
        }
    }

    @Test
    void aTieredObjectIsLocalUntilItIsReleased() {
        Distribution distribution = new Distribution(NOW);
        for (boolean local : List.of(true, false)) {
            distribution.add("media", new Outline("a", local ? 1 : 2, NOW, Optional.empty(), Optional.of("cold"), local,
                    Optional.empty(), Tags.NONE, Instant.MIN, Map.of(), List.of()));
        }
        assertThat(distribution.histograms().getFirst().bars().getFirst().places())
                .isEqualTo(Map.of("", new Histogram.Amount(1, 1), "cold", new Histogram.Amount(1, 2)));
    }

    private static Histogram.Amount select(String condition, List<Outline> objects) {
        CheckResult result = new PolicyChecker().check("""
                apiVersion: spillway/v1
                policy: test
                applies: { containers: [media] }
                rules: [{ name: bar, when: '%s', then: { hold: {} } }]
                """.formatted(condition.replace("'", "''")));
        assertThat(result).isInstanceOf(CheckResult.Accepted.class);
        Rule rule = ((CheckResult.Accepted) result).policy().rules().getFirst();
        var sizes = objects.stream()
                .filter(object -> rule.when()
                        .accept(new MemoryEvaluation(new Facts("default", "media", object.key(), object.size(),
                                object.created(), object.lastRead().orElse(null), Map.of()), NOW)) == Truth.TRUE)
                .mapToLong(Outline::size).summaryStatistics();
        return new Histogram.Amount(sizes.getCount(), sizes.getSum());
    }

    private static Outline object(String key, long size, long halfDays) {
        return new Outline(key, size, NOW.minus(Duration.ofHours(12 * halfDays)),
                Optional.of(NOW.minus(Duration.ofHours(halfDays))).filter(_ -> halfDays % 2 == 0), Optional.empty(),
                true, Optional.empty(), Tags.NONE, Instant.MIN, Map.of(), List.of());
    }
}
