package io.spillway.transfer.job;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.IntStream;

import io.spillway.cluster.api.registry.StateStore;
import io.spillway.transfer.Finding;
import io.spillway.transfer.Tally;
import io.spillway.transfer.job.TransferJob.Phase;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class JobStoreTest {
    /** As a release stores it. */
    private static final String STORED = """
            job 2026-12-27T00%3A15%3A05Z PAUSED 50000000 \s
            bucket default archive old+share%2F
            route from-s3 src a%2F https%3A%2F%2Fminio%3A9000 us-east-1\s
            exclude *.tmp
            option OVERWRITE
            progress COPY b%0Ac 1500 1000 100
            notice Mind+this. true
            count PLAN NEW 3 30
            effect PLAN archive old+files cold 2 20
            effect PLAN archive logs  1 10
            found COPY SYMBOLIC_LINK 1""";

    private final StateStore texts = new StateStore.InMemoryStateStore();
    private final JobStore store = new JobStore(texts);

    @Test
    void aStoredJobIsReadAndWrittenUnchanged() {
        TransferJob job = JobText.read("id", STORED);

        assertThat(job.begun()).isEqualTo(Instant.parse("2026-12-27T00:15:05Z"));
        assertThat(job.request().destination()).isEqualTo("archive/old share/");
        assertThat(job.progress().cursor()).isEqualTo("b\nc");
        assertThat(JobText.write(job)).isEqualTo(STORED);
    }

    @Test
    void findingsOfAnAttemptWithoutCheckpointAreNotListedTwice() throws Exception {
        store.append("id", Phase.COPY, 0, findings("kept", 10));
        store.append("id", Phase.COPY, 10, findings("lost", 3000));
        store.append("id", Phase.COPY, 10, findings("again, longer", 700));
        Tally tally = new Tally();
        tally.add(Finding.Kind.MISSING, 710);
        TransferJob job = JobText.read("id", STORED);

        List<Finding> listed = store
                .findings(job.with(job.progress().at("x", tally, Duration.ZERO, 0)), Phase.COPY);

        assertThat(listed).hasSize(710).endsWith(findings("again, longer", 700).toArray(Finding[]::new));
        store.remove("id");
        assertThat(texts.list("")).isEmpty();
    }

    private static List<Finding> findings(String name, int count) {
        return IntStream.range(0, count).mapToObj(i -> new Finding(Finding.Kind.MISSING, name + i, "")).toList();
    }
}
