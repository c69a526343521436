package io.spillway.cluster.upkeep;

import java.time.Duration;
import java.time.InstantSource;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.BooleanSupplier;

import io.spillway.cluster.api.job.RecurringJobSettings;
import io.spillway.cluster.api.job.RecurringJobs;
import io.spillway.cluster.api.registry.StateStore;
import io.spillway.cluster.api.schedule.PeriodicTask;
import io.spillway.cluster.conscience.Conscience;
import io.spillway.line.pace.Throttle;

/**
 * Runs repair, scrubbing, balancing and encryption. Every node runs its own share, so each is the leader of these jobs.
 */
public final class UpkeepJobs extends RecurringJobs {
    /** A pass stops at its next file, which may take this long on a slow disk. */
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(30);

    private final Map<String, JobDefinition> kinds = new LinkedHashMap<>();

    /** @param interval the time between checks for work */
    private record JobDefinition(Job job, Duration interval, BooleanSupplier applies, PeriodicTask.Work pass) {}

    /** @param encryptsExisting whether the configuration asks for the encryption of existing objects */
    public UpkeepJobs(StateStore stateStore, InstantSource clock, Conscience conscience, Repair repair,
            ChunkScrubber verification, Balancer balancer, EncryptionJob encryption, boolean encryptsExisting) {
        super("upkeep", new Host(stateStore, () -> true, clock));
        BooleanSupplier manyVolumes = () -> !conscience.hasOneVolume();
        kinds.put(Repair.NAME, new JobDefinition(repair.job, Duration.ofSeconds(1), manyVolumes, repair::runIfDue));
        kinds.put(ChunkScrubber.NAME,
                new JobDefinition(verification.job, Duration.ofMinutes(1), () -> true, verification::runIfDue));
        kinds.put(Balancer.NAME, new JobDefinition(balancer.job, Duration.ofSeconds(30), manyVolumes,
                balancer::runIfDue));
        kinds.put(EncryptionJob.NAME,
                new JobDefinition(encryption.job, Duration.ofSeconds(10), () -> encryptsExisting,
                        encryption::runIfDue));
    }

    /** This node's progress, by job, in the order in which they are shown. */
    public Map<String, Job.Progress> progress() {
        Map<String, Job.Progress> progress = new LinkedHashMap<>();
        kinds.forEach((id, kind) -> progress.put(id, kind.job.currentProgress()));
        return progress;
    }

    @Override
    public Collection<String> jobIds() {
        return kinds.keySet();
    }

    @Override
    protected Duration interval(String id) {
        return kind(id).interval;
    }

    @Override
    protected boolean mayStart(RecurringJobSettings job) {
        return super.mayStart(job) && kind(job.id()).applies.getAsBoolean();
    }

    @Override
    protected void runPass(String id, Throttle throttle) throws Exception {
        kind(id).job.runThrottled(throttle, kind(id).pass);
    }

    private JobDefinition kind(String id) {
        return Objects.requireNonNull(kinds.get(id));
    }

    @Override
    protected Duration closeTimeout() {
        return STOP_TIMEOUT;
    }
}
