package io.spillway.tier.restore;

import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;

import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.object.ObjectStat.ObjectAttributes;
import io.spillway.cluster.api.object.ObjectWriter.PutRequest;
import io.spillway.cluster.api.object.ObjectWriter.WriteCondition;
import io.spillway.cluster.api.restore.RebuildResult;
import io.spillway.tier.node.BytesSource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests when backups run, and which dates they get. */
class BackupTimingTest extends ProtectedScenario {
    private static final Duration YEAR = Duration.ofDays(365);

    @Test
    void aRoundFinishesDuringTheBackupOfALargeBucket() throws Exception {
        protect(BOTH);
        var large = new ContainerName("large");
        node.createBucket(large);
        for (int i = 0; i < 20; i++) {
            var attributes = new ObjectAttributes(Map.of(), Map.of("padding", "x".repeat(60_000)));
            store().put(node.context(), new PutRequest(large, new ObjectKey("k" + i), attributes, Set.of(),
                    Optional.empty(), WriteCondition.ALWAYS), new BytesSource(new byte[0]));
        }
        String largeRef = node.directory().candidates().containers(Optional.empty(), 10).stream()
                .filter(entry -> entry.name().equals(large)).findFirst().orElseThrow().ref().value();
        var uploading = new CompletableFuture<Void>();
        var finish = new CompletableFuture<Void>();
        faults.onPut((target, key, source, condition, journal) -> {
            if (key.value().contains(largeRef)) {
                uploading.complete(null);
                finish.join();
            }
            return target.put(key, source, condition, journal);
        });
        try (ExecutorService threads = Executors.newCachedThreadPool()) {
            try {
                var _ = threads.submit(() -> node.engine().backups().backUp("cold", _ -> {}));
                uploading.get(30, TimeUnit.SECONDS);
                node.put("k", bytes(1, SMALL));
                threads.submit(() -> {
                    round();
                    return null;
                }).get(30, TimeUnit.SECONDS);
                assertThat(history().state(bucket).progress().recoveryPoint()).contains(Instant.MAX);
            } finally {
                finish.complete(null);
            }
        }
        assertThat(files("scratch", ".sqlite")).isEmpty();
    }

    private void backUpAYearAhead() throws Exception {
        protect(BOTH);
        clock.set(YEAR);
        node.put("ahead", bytes(1, SMALL));
        round();
        clock.advance(Duration.ofHours(1));
        node.put("ahead", bytes(2, SMALL));
        round();
        clock.set(YEAR.negated());
    }

    private RebuildResult.Container restore() throws Exception {
        node.close();
        RestoreReport report = LostNode.of(folder, clock).restore();
        node = open();
        return report.rebuilt().containers().getFirst();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aCorrectedClockDatesTheNextBackup(boolean writes) throws Exception {
        backUpAYearAhead();
        node.close();
        node = open();
        Instant corrected = moment();
        if (writes) {
            node.put("k", bytes(1, SMALL));
        }
        var _ = node.engine().backups().backUp("cold", _ -> {});

        assertThat(restore().asOf()).isBetween(corrected, now());
    }

    @Test
    void aRestoreClaimsNoWriteAfterABackupThatIsDatedInTheFuture() throws Exception {
        backUpAYearAhead();
        Instant beforeTheLostWrite = moment();
        node.put("lost", bytes(1, SMALL));

        assertThat(restore().protection().orElseThrow().recoveryPoint().orElseThrow()).isBefore(beforeTheLostWrite);
    }

    @Test
    void aRestoreAsOfAMomentNamesTheMisdatedBackupThatItSkips() throws Exception {
        backUpAYearAhead();
        node.close();
        RestoreReport report = LostNode.of(folder, clock).restoreAsOf(now());
        node = open();

        assertThat(report.unusable()).singleElement().satisfies(copy -> {
            assertThat(copy.target()).isEqualTo("cold");
            assertThat(copy.reason()).contains("a fast clock dated it", "without --as-of");
        });
    }
}
