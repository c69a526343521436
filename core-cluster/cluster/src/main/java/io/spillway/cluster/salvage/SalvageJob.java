package io.spillway.cluster.salvage;

import java.time.Instant;
import java.util.Optional;

import io.spillway.cluster.api.job.JobState;
import io.spillway.cluster.api.job.StoredJob;
import io.spillway.cluster.api.state.RowCodec;
import io.spillway.cluster.api.state.RowLayout;
import io.spillway.cluster.directory.command.Cbor;
import io.spillway.cluster.salvage.SalvageStatus.State;

/**
 * A salvage or discard as a job. A pause and a cancellation are stored as failures with a known text.
 */
public record SalvageJob(SalvageStatus status) implements StoredJob<SalvageJob> {
    static final RowCodec<SalvageJob> ROWS = RowLayout.SALVAGE
            .of((_, text) -> new SalvageJob(Cbor.decodeBase64(text, SalvageStatus.class)),
                    job -> Cbor.encodeBase64(job.status));
    private static final Optional<String> PAUSE = Optional.of("it was paused; repeat the command to resume");
    private static final Optional<String> CANCELLATION = Optional.of("it was cancelled; repeat the command to resume");

    @Override
    public String id() {
        return status.bucket().value();
    }

    @Override
    public Instant begun() {
        return status.begun();
    }

    @Override
    public JobState state() {
        return switch (status.state()) {
            case RUNNING -> JobState.RUNNING;
            case DONE, DISCARDED -> JobState.DONE;
            case FAILED -> problem().equals(PAUSE)
                    ? JobState.PAUSED
                    : problem().equals(CANCELLATION) ? JobState.CANCELLED : JobState.FAILED;
        };
    }

    @Override
    public Optional<String> problem() {
        return status.problem();
    }

    @Override
    public SalvageJob withState(JobState next, Optional<String> why) {
        return new SalvageJob(switch (next) {
            case RUNNING -> status.withState(State.RUNNING, why);
            case DONE -> status.withState(status.into().isPresent() ? State.DONE : State.DISCARDED, why);
            case PAUSED -> status.withState(State.FAILED, PAUSE);
            case CANCELLED -> status.withState(State.FAILED, CANCELLATION);
            default -> status.withState(State.FAILED, why);
        });
    }
}
