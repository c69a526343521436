package io.spillway.appliance.recovery;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Function;

import io.spillway.cluster.api.format.FormatFeature;
import io.spillway.cluster.api.job.JobRefusedException;
import io.spillway.cluster.api.job.JobRun;
import io.spillway.cluster.api.job.JobRunner;
import io.spillway.cluster.api.job.JobState;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.HexId;
import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.registry.TargetRecords;
import io.spillway.cluster.api.registry.TargetRecords.TargetRecord;
import io.spillway.cluster.api.schedule.PeriodicTask;
import io.spillway.cluster.api.state.RowCodec;
import io.spillway.cluster.api.state.RowLayout;
import io.spillway.cluster.directory.SealedSite;
import io.spillway.cluster.directory.command.Cbor;
import io.spillway.cluster.registry.SealedSites.Site;
import io.spillway.replication.site.SiteContext;

/** Runs the catch-ups of a promoted site, one at a time. */
public final class CatchUpJobs extends JobRunner<CatchUpJob> {
    private static final RowCodec<CatchUpJob> JOBS = RowLayout.CATCH_UP
            .of((_, row) -> Cbor.decodeBase64(row, CatchUpJob.class), Cbor::encodeBase64);
    private static final int JOBS_KEPT = 20;
    /** A short outage must not end the job. Each attempt restores the metadata again. */
    private static final int MAX_ATTEMPTS = 3;

    private final RecoveryTrial.Ports ports;
    private final TargetRecords records;
    private final Function<NamespaceName, SiteContext> sites;

    public CatchUpJobs(RecoveryTrial.Ports ports, TargetRecords records, Function<NamespaceName, SiteContext> sites,
            Host host) {
        super("catch-up", JOBS, JOBS_KEPT, host);
        this.ports = ports;
        this.records = records;
        this.sites = sites;
    }

    public synchronized CatchUpJob begin(NamespaceName namespace, List<ContainerName> buckets, List<String> accepted)
            throws JobRefusedException, ObjectStoreException {
        ports.engine().directory().levels().require(FormatFeature.CATCH_UP_JOBS, "a catch-up");
        Optional<Site> peer = sites.apply(namespace).sites().find();
        if (peer.filter(site -> site.role() != SealedSite.Role.WRITES).isPresent()) {
            throw new JobRefusedException("this site is not the primary; first run: spillway site promote --lost");
        }
        if (peer.isEmpty() && buckets.isEmpty()) {
            throw new JobRefusedException("there is no other site, so it is unknown which buckets were replicated; name"
                    + " those to copy from the backups of a target's former owner");
        }
        Instant now = host().clock().instant();
        return add(new CatchUpJob(HexId.timeOrdered(now.toEpochMilli(), ThreadLocalRandom.current()), namespace,
                buckets, accepted, now, JobState.RUNNING, Optional.empty(), CatchUpJob.Tally.NONE), MAX_OPEN_JOBS);
    }

    /** One job at a time bounds the scratch space. */
    @Override
    protected boolean mayStart(CatchUpJob job) {
        return runs().isEmpty();
    }

    @Override
    protected boolean interruptsOnStop() {
        return !isStarted();
    }

    @Override
    protected boolean shouldRetry(JobRun<CatchUpJob> run, Exception failure) {
        return run.consecutiveFailures() + 1 < MAX_ATTEMPTS;
    }

    @Override
    protected PeriodicTask.Work createStep(JobRun<CatchUpJob> run) {
        return () -> {
            NamespaceName namespace = run.job().namespace();
            run.report(job -> job.withTally(CatchUpJob.Tally::withoutFindings));
            new CatchUpRun(ports, sites.apply(namespace), run)
                    .run(records.list().stream().map(TargetRecord::name).filter(namespace::contains).toList());
            run.checkpoint(job -> job.withState(JobState.DONE));
        };
    }
}
