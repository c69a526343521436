package io.spillway.tier.backup;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;

import io.spillway.cloud.api.CloudKey;
import io.spillway.cloud.api.CloudRef.ExactRef;
import io.spillway.cloud.api.Generation;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

@Tag("slow")
class StoredBackupsTest {
    private static final Instant START = Instant.parse("2027-03-01T00:00:05Z");

    private final List<StoredBackups.Entry> stored = new ArrayList<>();

    /** Makes a backup and prunes, as {@link BackupMaker} does. */
    private void backUp(Instant now, boolean incremental) {
        var before = new StoredBackups(stored);
        List<StoredBackups.Entry> parents = before.newest()
                .filter(last -> incremental && !before.isBaseOutgrown(last.name(), now))
                .map(last -> before.baseChainForNext(last.name(), now)).orElse(List.of());
        var full = new BackupName(now.getEpochSecond(), 1, now.toEpochMilli());
        BackupName name = parents.isEmpty() ? full : full.withParent(parents.getLast().name());
        Set<ExactRef> replaced = Set.copyOf(before.replacedBy(name, now.minus(Duration.ofDays(30))));
        stored.removeIf(entry -> replaced.contains(entry.ref()));
        stored.add(
                new StoredBackups.Entry(name, new ExactRef(new CloudKey(name.toString()), new Generation.Version("v")),
                        parents.isEmpty() ? 1000 : 1));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void backupsThinOutByAgeAndStayRestorable(boolean incremental) {
        Instant now = START;
        for (int minute = 0; minute < 2 * 24 * 60 + 5; minute++) {
            now = START.plusSeconds(60L * minute);
            backUp(now, incremental);
            assertThat(stored.size()).isLessThanOrEqualTo(incremental ? 40 * StoredBackups.MAX_CHAIN_LENGTH : 34);
        }

        var kept = new StoredBackups(stored);
        assertThat(stored).allMatch(entry -> !kept.chain(entry.name()).isEmpty());
        List<Instant> wanted = new ArrayList<>(List.of(now));
        Instant lastOfYesterday = now.minus(Duration.ofMinutes(5));
        IntStream.range(0, 6).forEach(i -> wanted.add(lastOfYesterday.minus(Duration.ofMinutes(10L * i))));
        IntStream.range(1, 24).forEach(i -> wanted.add(lastOfYesterday.minus(Duration.ofHours(i))));
        wanted.add(lastOfYesterday.minus(Duration.ofDays(1)));
        assertThat(stored.stream().map(entry -> entry.name().createdAt())).containsAll(wanted);
        assertThat(kept.replacedBy(kept.all().getFirst().name(), START)).as("pruning again").isEmpty();
    }
}
