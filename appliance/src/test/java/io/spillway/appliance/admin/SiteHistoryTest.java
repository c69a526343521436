package io.spillway.appliance.admin;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

import io.spillway.admin.SiteAnswer.ProofAnswer;
import io.spillway.admin.SiteAnswer.ProvenAnswer;
import io.spillway.admin.SiteHistoryAnswer.LagAnswer;
import io.spillway.cluster.api.registry.StateStore;
import io.spillway.replication.status.ReplicationLag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;

class SiteHistoryTest {
    private static final Instant BEGINNING = Instant.parse("2026-12-22T00:00:00Z");

    @TempDir
    private Path folder;
    private final StateStore texts = new StateStore.InMemoryStateStore();
    private Instant now = BEGINNING;

    @Test
    void aDayFitsAPictureAndTheWorstSecondOfItIsNotLost() {
        SiteHistory history = new SiteHistory(texts, folder, () -> now);
        for (int i = 0; i < 2 * 24 * 60 * 60; i++) {
            now = BEGINNING.plusSeconds(i);
            history.recordLag(Optional
                    .of(new ReplicationLag(Duration.ofSeconds(i == 100_000 ? 90 : 1), 0, 0, 0, Optional.empty())));
        }

        List<LagAnswer> lag = history.answer().lag();

        assertThat(lag).hasSizeBetween(180, 360);
        assertThat(lag.getFirst().at()).isBefore(now.minus(Duration.ofHours(24)));
        assertThat(lag.stream().mapToLong(LagAnswer::behindMillis).max()).hasValue(90_000);
        history.recordLag(Optional.empty());
        assertThat(history.answer().lag()).as("of a pair that is no more").isEmpty();
    }

    @Test
    void certificatesOutliveARestartAndTheOldestGoFirst() {
        SiteHistory history = new SiteHistory(texts, folder, () -> now);
        for (int i = 0; i < 60; i++) {
            history.saveReport(certificate(i, 1));
        }
        assertThat(new SiteHistory(texts, folder, () -> now).answer().proofs()).hasSize(50).first()
                .isEqualTo(certificate(59, 1));

        history.saveReport(certificate(60, 12_000));
        assertThat(new SiteHistory(texts, folder, () -> now).answer().proofs()).as("one for very many buckets")
                .containsExactly(certificate(60, 12_000));
        assertThat(Files.exists(folder.resolve("site-certificates.jsonl"))).isTrue();
    }

    @Test
    void aNewLeaderHasTheReportsAndTheLag(@TempDir Path other) throws IOException {
        SiteHistory first = new SiteHistory(texts, folder, () -> now);
        SiteHistory second = new SiteHistory(texts, other, () -> now);
        assertThat(second.answer().proofs()).isEmpty();
        first.saveReport(certificate(1, 1));
        for (int seconds = 1; seconds <= 3; seconds++) {
            now = now.plusSeconds(60);
            (seconds < 3 ? first : second).sampleLag(
                    Optional.of(new ReplicationLag(Duration.ofSeconds(seconds), 0, 0, 0, Optional.empty())),
                    true);
        }
        assertThat(second.answer().proofs()).containsExactly(certificate(1, 1));
        assertThat(second.answer().lag()).extracting(LagAnswer::behindMillis).containsExactly(1000L, 2000L, 3000L);
    }

    @Test
    void reportsInTheFileOfAnEarlierReleaseAreKept() {
        new SiteHistory(new StateStore.InMemoryStateStore(), folder, () -> now).saveReport(certificate(1, 1));
        SiteHistory history = new SiteHistory(texts, folder, () -> now);
        history.saveReport(certificate(2, 1));
        assertThat(history.answer().proofs()).hasSize(2);
    }

    private static ProofAnswer certificate(int number, int buckets) {
        return new ProofAnswer(BEGINNING.plusSeconds(number), "lyon", true, ProofAnswer.COMPARED,
                IntStream.range(0, buckets)
                        .mapToObj(bucket -> new ProvenAnswer("bucket-" + bucket, 1, 2, 3, 0, 0)).toList(),
                null);
    }
}
