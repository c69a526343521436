package io.spillway.cluster.salvage;

import java.io.Closeable;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import io.spillway.cluster.api.account.Usage;
import io.spillway.cluster.api.job.JobAction;
import io.spillway.cluster.api.job.JobRefusedException;
import io.spillway.cluster.api.job.JobRun;
import io.spillway.cluster.api.job.JobRunner;
import io.spillway.cluster.api.job.JobState;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.object.ObjectReader.ListRequest;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.restore.RemoteRemains;
import io.spillway.cluster.api.schedule.PeriodicTask;
import io.spillway.cluster.directory.ContainerEntries.ContainerEntry;
import io.spillway.cluster.directory.FileCommand;
import io.spillway.cluster.directory.NamespaceCommand;
import io.spillway.cluster.directory.OpenUploads;
import io.spillway.cluster.directory.Outcome;
import io.spillway.cluster.directory.Refusal;
import io.spillway.cluster.directory.SealedSite;
import io.spillway.cluster.directory.engine.port.RegistryDirectory;
import io.spillway.cluster.salvage.SalvageStatus.Result;
import io.spillway.cluster.salvage.SalvageStatus.State;
import io.spillway.cluster.store.LocalNode;

/**
 * Starts salvages and discards on the leader, one at a time. Both first have the bucket's file abandoned on every
 * member. Its garbage notes go with it, and the orphan sweep decides nothing without it, so only a discard removes any
 * of the bucket's data.
 */
public final class Salvages extends JobRunner<SalvageJob> {
    static final String INTERRUPTED = "it was interrupted by a restart or a change of leader; repeat the"
            + " command to resume";
    /** About ten minutes, in which a salvage that continues by itself waits for nodes and targets to return. */
    private static final int MAX_RETRIES = 15;

    private final RegistryDirectory directory;
    private final LocalNode node;
    private final Path folder;
    /** The last job that a command has started in this process. Only that job may discard, or be forced. */
    private volatile Optional<Command> command = Optional.empty();
    private volatile Optional<RemoteRemains.Finder> targets = Optional.empty();

    private record Command(String job, Instant begun, boolean force) {}

    /** @param folder for reports and scratch files; made on first use */
    public Salvages(RegistryDirectory directory, LocalNode node, Path folder) {
        super("salvage", SalvageJob.ROWS, Integer.MAX_VALUE,
                new Host(directory.stateStore(), directory::isLeader, node.clock()));
        this.directory = directory;
        this.node = node;
        this.folder = folder;
    }

    public void start(RemoteRemains.Finder finder) {
        targets = Optional.of(finder);
        start();
    }

    /** @param force whether to go on without nodes, volumes and targets that do not answer */
    public synchronized SalvageStatus salvage(ContainerName bucket, Optional<ContainerName> wanted, boolean force)
            throws JobRefusedException, ObjectStoreException {
        ContainerEntry lost = requireIdle(bucket);
        Optional<ContainerName> earlier = lastStatus(lost).flatMap(SalvageStatus::into);
        ContainerName into = wanted.or(() -> earlier)
                .or(() -> Optional.of(bucket.value() + "-salvaged").filter(ContainerName::isLegalQualified)
                        .map(ContainerName::new))
                .orElseThrow(() -> new JobRefusedException("name the new bucket with --into"));
        if (directory.findContainer(into).isPresent() && !earlier.equals(Optional.of(into))) {
            throw new JobRefusedException("bucket " + into + " exists; name a new one with --into");
        }
        if (directory.site(bucket.namespace()).filter(site -> site.role() != SealedSite.Role.WRITES).isPresent()) {
            throw new JobRefusedException(
                    "this site is the secondary, and cannot create a bucket; the primary has the data");
        }
        return begin(lost, Optional.of(into), force);
    }

    /** @param force whether to delete data that may not have been salvaged */
    public synchronized SalvageStatus discard(ContainerName bucket, boolean force)
            throws JobRefusedException, ObjectStoreException {
        ContainerEntry lost = requireIdle(bucket);
        // A status without a new bucket is that of a discard that was cut short.
        if (!force && lastStatus(lost).filter(last -> last.into().isEmpty() || last.state() == State.DONE
                && last.count(Result.PENDING) + last.count(Result.SKIPPED) == 0
                && last.into().flatMap(directory::findContainer).isPresent()).isEmpty()) {
            throw new JobRefusedException(
                    "bucket " + bucket + " may have data that is not salvaged; salvage it first, or add --force");
        }
        if (!force && directory.site(bucket.namespace()).isPresent()) {
            throw new JobRefusedException("the other site may have a complete copy of bucket " + bucket
                    + ", whose tiered objects a discard on the primary can destroy; copy what you need from there,"
                    + " then add --force");
        }
        return begin(lost, Optional.empty(), force);
    }

    private ContainerEntry requireIdle(ContainerName bucket) throws ObjectStoreException, JobRefusedException {
        // The command may be repeated for a salvage that continues by itself, for example to force it.
        Optional<SalvageJob> running = list().stream().filter(
                job -> job.state().isActive() && (!job.id().equals(bucket.value()) || commandOf(job).isPresent()))
                .findAny();
        if (running.isPresent()) {
            throw new JobRefusedException("the salvage of bucket " + running.get().id()
                    + " is still running; \"spillway bucket salvage\" shows its progress");
        }
        return directory.findContainer(bucket).orElseThrow(() -> new ObjectStoreException.NoSuchContainer(bucket));
    }

    private Optional<SalvageStatus> lastStatus(ContainerEntry lost) {
        return list().stream().map(SalvageJob::status).filter(status -> status.ref().equals(lost.ref())).findFirst();
    }

    private SalvageStatus begin(ContainerEntry lost, Optional<ContainerName> into, boolean force)
            throws JobRefusedException, ObjectStoreException {
        Outcome abandoned = directory.propose(new FileCommand.AbandonFile(lost.ref(), force));
        if (abandoned instanceof Outcome.Refused(Refusal.ConditionFailed _)) {
            throw new JobRefusedException("bucket " + lost.name()
                    + " is not lost: a node has its metadata, or does not answer and may have it. If \"spillway"
                    + " cluster status\" shows a node as away, start it, or remove it if it is permanently lost"
                    + (force
                            ? ""
                            : ". If its database is damaged everywhere but still opens, --force gives it up"
                                    + " permanently"));
        }
        Outcome.Applied _ = abandoned.applied();
        // The new bucket takes its place in the account's quota.
        Outcome.Applied _ = directory.propose(new NamespaceCommand.CountUsage(List.of(
                new NamespaceCommand.Count(lost.ref(), lost.account(), Usage.NONE,
                        Optional.of(new OpenUploads(0, 0))))))
                .applied();
        for (SalvageJob old : list()) {
            if (directory.findContainer(old.status().ref()).isEmpty()) {
                remove(old.id());
            }
        }
        SalvageJob job = add(
                new SalvageJob(new SalvageStatus(lost.ref(), lost.name(), into, State.RUNNING, Optional.empty(),
                        Optional.empty(), Map.of(), List.of(),
                        onThisNode(reportFile(lost, into)), node.clock().instant().truncatedTo(ChronoUnit.MILLIS))),
                Integer.MAX_VALUE);
        command = Optional.of(new Command(job.id(), job.begun(), force));
        return job.status();
    }

    private Path reportFile(ContainerEntry lost, Optional<ContainerName> into) {
        return folder
                .resolve(lost.ref().value().substring(0, 16) + (into.isPresent() ? "-salvage.txt" : "-discard.txt"));
    }

    private String onThisNode(Path file) {
        return file + " on node " + node.settings().node();
    }

    private Optional<Command> commandOf(SalvageJob job) {
        return command.filter(given -> given.job.equals(job.id()) && given.begun.equals(job.begun()));
    }

    /** A discard always runs to completion, so it must not be shown as stopped while it deletes. */
    @Override
    public Optional<JobState> stateAfter(SalvageJob job, JobAction action) {
        return super.stateAfter(job, action).filter(_ -> job.status().into().isPresent());
    }

    @Override
    protected boolean mayStart(SalvageJob job) {
        return runs().isEmpty();
    }

    @Override
    protected boolean interruptsOnStop() {
        return !isStarted();
    }

    @Override
    protected boolean shouldRetry(JobRun<SalvageJob> run, Exception failure) {
        return commandOf(run.job()).isEmpty() && run.job().status().into().isPresent()
                && run.consecutiveFailures() < MAX_RETRIES;
    }

    @Override
    protected PeriodicTask.Work createStep(JobRun<SalvageJob> run) {
        return () -> {
            SalvageStatus status = run.job().status();
            Optional<Command> given = commandOf(run.job());
            // The row may come from a backup, whose restore has brought the bucket back.
            if (status.into().isEmpty() && given.isEmpty()) {
                throw new IOException(INTERRUPTED);
            }
            ContainerEntry lost = directory.findContainer(status.ref())
                    .orElseThrow(() -> new ObjectStoreException.NoSuchContainer(status.bucket()));
            if (given.isEmpty() && isReadable(lost)) {
                run.checkpoint(job -> job.withState(JobState.FAILED,
                        Optional.of("bucket " + lost.name() + " is readable again, and needs no salvage")));
                return;
            }
            Path scratch = Files.createDirectories(folder.resolve("scratch"));
            Path file = reportFile(lost, status.into());
            var report = new SalvageReport(status.withReportFile(onThisNode(file)),
                    given.filter(Command::force).isPresent(), file, now -> {
                        run.clearWait(false);
                        run.report(_ -> new SalvageJob(now));
                    });
            try (report; Closeable _ = () -> clearFolder(scratch)) {
                clearFolder(scratch);
                var attempt = new SalvageRun(directory, node, lost, targets.orElseThrow()
                        .of(new RemoteRemains.Bucket(lost.ref(), lost.account(), lost.name(), lost.created()), report),
                        report, scratch, run.throttle());
                if (status.into().isPresent()) {
                    attempt.salvage(status.into().get());
                } else {
                    attempt.discard();
                }
            } finally {
                run.report(_ -> new SalvageJob(report.status()));
            }
            run.checkpoint(job -> job.withState(JobState.DONE));
        };
    }

    private boolean isReadable(ContainerEntry bucket) {
        try {
            var _ = node.directory().list(bucket.ref(), new ListRequest("", "", "", 1));
            return true;
        } catch (ObjectStoreException _) {
            return false;
        }
    }

    private static void clearFolder(Path scratch) throws IOException {
        try (DirectoryStream<Path> files = Files.newDirectoryStream(scratch)) {
            for (Path file : files) {
                Files.delete(file);
            }
        }
    }
}
