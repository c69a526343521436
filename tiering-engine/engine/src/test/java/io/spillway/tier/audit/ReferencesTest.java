package io.spillway.tier.audit;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;

import io.spillway.cloud.api.CloudKey;
import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.tier.audit.ReferenceSorter.Reference;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;

class ReferencesTest {
    private static final ContainerRef CONTAINER = new ContainerRef("ab".repeat(32));

    /** In the order of Java's characters the second last comes behind the last. */
    private static final List<String> NAMES = List.of("2026", "a b", "a", "\u00e9", "\uff5e", "\ud83d\ude00");

    @TempDir
    Path folder;

    /** More than memory takes at a time; a key comes once, with all that is known of it. */
    @Test
    void referencesComeInTheOrderOfTheirKeys() throws IOException {
        Random random = new Random(5);
        List<Reference> added = new ArrayList<>();
        Path files = folder.resolve("files");
        try (ReferenceSorter references = new ReferenceSorter(files, 50)) {
            for (int i = 0; i < 1_234; i++) {
                String key = "c/%s/%02d/%x-1.pack".formatted(NAMES.get(random.nextInt(NAMES.size())),
                        1 + random.nextInt(9), random.nextInt(100));
                Reference reference = new Reference(key, "Version[id=a b]", random.nextInt(4) == 0
                        ? Optional.empty()
                        : Optional.of(new Reference.Required(CONTAINER, i, 5, 7, i % 2 == 0)));
                added.add(reference);
                references.add(reference);
            }
            references.sort();
            List<Reference> read = new ArrayList<>();
            CloudKey last = new CloudKey("-");
            for (List<Reference> same = references.next(); !same.isEmpty(); same = references.next()) {
                assertThat(same).extracting(Reference::key).containsOnly(same.getFirst().key());
                assertThat(new CloudKey(same.getFirst().key())).isGreaterThan(last);
                last = new CloudKey(same.getFirst().key());
                read.addAll(same);
            }
            assertThat(read).containsExactlyInAnyOrderElementsOf(added);
        }
        try (var left = Files.list(files)) {
            assertThat(left).as("nothing is left on the disk").isEmpty();
        }
    }
}
