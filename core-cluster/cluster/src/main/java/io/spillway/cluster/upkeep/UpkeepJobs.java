package io.spillway.cluster.upkeep;

import java.time.Duration;
import java.time.InstantSource;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.BooleanSupplier;

import io.spillway.cluster.api.job.JobOrder;
import io.spillway.cluster.api.job.RecurringJobs;
import io.spillway.cluster.api.registry.KeptTexts;
import io.spillway.cluster.api.schedule.PeriodicTask;
import io.spillway.cluster.conscience.Conscience;
import io.spillway.line.pace.Throttle;

/** Runs repair, scrubbing, balancing and encryption. Every node runs its own share, so each is the leader of these jobs. */
public final class UpkeepJobs extends RecurringJobs {
    /** A pass stops at its next file, which may take this long on a slow disk. */
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(30);

    private final Map<String, Kind> kinds = new LinkedHashMap<>();

    /** @param interval the time between checks for work */
    private record Kind(Job job, Duration interval, BooleanSupplier applies, PeriodicTask.Work pass) {}

    /** @param encryptsExisting whether the configuration asks for the encryption of existing objects */
    public UpkeepJobs(KeptTexts texts, InstantSource clock, Conscience conscience, Repair repair,
            Verification verification, Balancer balancer, EncryptionJob encryption, boolean encryptsExisting) {
        super("upkeep", new Host(texts, () -> true, clock));
        BooleanSupplier manyVolumes = () -> !conscience.hasOneVolume();
        kinds.put(Repair.NAME, new Kind(repair.job, Duration.ofSeconds(1), manyVolumes, repair::runIfDue));
        kinds.put(Verification.NAME,
                new Kind(verification.job, Duration.ofMinutes(1), () -> true, verification::runIfDue));
        kinds.put(Balancer.NAME, new Kind(balancer.job, Duration.ofSeconds(30), manyVolumes, balancer::runIfDue));
        kinds.put(EncryptionJob.NAME,
                new Kind(encryption.job, Duration.ofSeconds(10), () -> encryptsExisting, encryption::runIfDue));
    }

    /** This node's progress, by job, in the order in which they are shown. */
    public Map<String, Job.Progress> progress() {
        Map<String, Job.Progress> progress = new LinkedHashMap<>();
        kinds.forEach((id, kind) -> progress.put(id, kind.job.state()));
        return progress;
    }

    @Override
    public Collection<String> ids() {
        return kinds.keySet();
    }

    @Override
    protected Duration interval(String id) {
        return kind(id).interval;
    }

    @Override
    protected boolean admits(JobOrder job) {
        return super.admits(job) && kind(job.id()).applies.getAsBoolean();
    }

    @Override
    protected void pass(String id, Throttle throttle) throws Exception {
        kind(id).job.under(throttle, kind(id).pass);
    }

    private Kind kind(String id) {
        return Objects.requireNonNull(kinds.get(id));
    }

    @Override
    protected Duration closing() {
        return STOP_TIMEOUT;
    }
}
