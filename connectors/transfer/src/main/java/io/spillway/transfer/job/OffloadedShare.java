package io.spillway.transfer.job;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;

import io.spillway.cluster.api.digest.Digests;
import io.spillway.cluster.api.job.JobState;
import io.spillway.cluster.api.state.RowCodec;
import io.spillway.cluster.api.state.RowLayout;
import io.spillway.cluster.api.verdict.Assessment;
import io.spillway.cluster.api.verdict.Result;
import io.spillway.transfer.TransferRequest;

/**
 * A folder that was offloaded to a bucket and prefix.
 *
 * @param last the latest offload that started, which this record keeps after the job history has dropped it
 * @param every the interval of its schedule
 */
public record OffloadedShare(TransferJob last, Optional<Duration> every) {
    static final RowCodec<OffloadedShare> ROWS = RowLayout.OFFLOADED_SHARE.ofFields(
            (_, row) -> new OffloadedShare(JobText.read(row.text("job"), row.text("text")),
                    row.optional("every").map(Duration::parse)),
            share -> List.of(share.last.id(), share.every.map(Duration::toString).orElse(""),
                    JobText.write(share.last)));

    static String idOf(TransferRequest request) {
        byte[] ends = JobText.line(request.source(), request.destination()).getBytes(StandardCharsets.UTF_8);
        return HexFormat.of().formatHex(Digests.sha256().digest(ends), 0, 6);
    }

    public String id() {
        return idOf(last.request());
    }

    /** Returns when the next offload is due. It starts only after the last one has ended. */
    public Optional<Instant> nextRun() {
        return every.map(last.begun()::plus);
    }

    /** Returns why the last offload left files behind, if it did. */
    public Optional<String> failure() {
        Assessment copy = CopyAssessment.of(last, last.begun());
        return last.state() == JobState.FAILED
                ? last.problem()
                : Optional.of(copy.headline() + "; see: spillway job show " + last.id())
                        .filter(_ -> last.state() == JobState.DONE
                                && copy.unmet().stream()
                                        .anyMatch(check -> copy.result(check) instanceof Result.Failed));
    }
}
