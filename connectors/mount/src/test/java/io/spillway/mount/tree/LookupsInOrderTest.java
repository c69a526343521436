package io.spillway.mount.tree;

import java.time.Duration;
import java.util.stream.IntStream;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;

class LookupsInOrderTest {
    @ParameterizedTest
    @CsvSource({"a/8, 0, 32", "a/3, 0, 0", "b/8, 0, 0", "a/8, 2, 0"})
    void onlyASteadyWalkThroughOneFolderListsAhead(String next, int secondsLater, int listed) {
        var lookups = new SequentialLookupDetector();
        assertThat(IntStream.range(0, 7).map(i -> lookups.recordLookup("a/" + i, 0))).containsExactly(0, 0, 0, 0, 0, 0,
                32);

        assertThat(lookups.recordLookup(next, Duration.ofSeconds(secondsLater).toNanos())).isEqualTo(listed);
    }
}
