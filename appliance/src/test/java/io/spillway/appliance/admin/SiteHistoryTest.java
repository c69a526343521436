package io.spillway.appliance.admin;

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
import io.spillway.replication.status.ReplicationLag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;

class SiteHistoryTest {
    private static final Instant BEGINNING = Instant.parse("2026-12-22T00:00:00Z");

    @TempDir
    private Path folder;
    private Instant now = BEGINNING;

    @Test
    void aDayFitsAPictureAndTheWorstSecondOfItIsNotLost() {
        SiteHistory history = new SiteHistory(folder, () -> now);
        for (int i = 0; i < 2 * 24 * 60 * 60; i++) {
            now = BEGINNING.plusSeconds(i);
            history.note(Optional.of(new ReplicationLag(Duration.ofSeconds(i == 100_000 ? 90 : 1), 0, 0)));
        }

        List<LagAnswer> lag = history.answer().lag();

        assertThat(lag).hasSizeBetween(180, 360);
        assertThat(lag.getFirst().at()).isBefore(now.minus(Duration.ofHours(24)));
        assertThat(lag.stream().mapToLong(LagAnswer::behindMillis).max()).hasValue(90_000);
        history.note(Optional.empty());
        assertThat(history.answer().lag()).as("of a pair that is no more").isEmpty();
    }

    @Test
    void certificatesOutliveARestartAndTheOldestGoFirst() {
        SiteHistory history = new SiteHistory(folder, () -> now);
        for (int i = 0; i < 60; i++) {
            history.keep(certificate(i, 1));
        }
        assertThat(new SiteHistory(folder, () -> now).answer().proofs()).hasSize(50).first()
                .isEqualTo(certificate(59, 1));

        history.keep(certificate(60, 12_000));
        assertThat(new SiteHistory(folder, () -> now).answer().proofs()).as("one for very many buckets")
                .containsExactly(certificate(60, 12_000));
        assertThat(Files.exists(folder.resolve("site-certificates.jsonl"))).isTrue();
    }

    private static ProofAnswer certificate(int number, int buckets) {
        return new ProofAnswer(BEGINNING.plusSeconds(number), "lyon", true, ProofAnswer.COMPARED,
                IntStream.range(0, buckets)
                        .mapToObj(bucket -> new ProvenAnswer("bucket-" + bucket, 1, 2, 3, 0, 0)).toList());
    }
}
