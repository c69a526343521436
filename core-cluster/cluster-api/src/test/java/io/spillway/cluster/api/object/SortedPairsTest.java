package io.spillway.cluster.api.object;

import java.util.Map;
import java.util.Random;
import java.util.TreeMap;

import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class SortedPairsTest {
    @Test
    void behavesLikeATreeMapWithTheSamePuts() {
        var random = new Random(1);
        for (int round = 0; round < 500; round++) {
            Map<String, String> model = new TreeMap<>();
            String[] texts = new String[2 * random.nextInt(6)];
            for (int at = 0; at < texts.length; at += 2) {
                texts[at] = randomName(random);
                texts[at + 1] = "value " + at;
                model.put(texts[at], texts[at + 1]);
            }
            String added = randomName(random);
            model.put(added, "added");

            SortedPairs pairs = SortedPairs.of(texts).with(added, "added");

            assertThat(pairs).containsExactlyEntriesOf(model).isEqualTo(model).hasSameHashCodeAs(model);
            String asked = randomName(random);
            assertThat(pairs.get(asked)).isEqualTo(model.get(asked));
            assertThat(pairs.get(asked.substring(0, 1), asked.substring(1))).isEqualTo(model.get(asked));
        }
    }

    private static String randomName(Random random) {
        return Integer.toBinaryString(random.nextInt(12));
    }
}
