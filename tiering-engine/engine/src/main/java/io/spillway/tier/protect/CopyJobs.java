package io.spillway.tier.protect;

import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.history.History;
import io.spillway.cluster.api.history.ProtectionQueue;
import io.spillway.cluster.api.job.JobRun;
import io.spillway.cluster.api.job.JobRunner;
import io.spillway.cluster.api.job.JobState;
import io.spillway.cluster.api.job.StoredJob;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.name.VolumeId;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.schedule.PeriodicTask;
import io.spillway.cluster.api.state.RowCodec;
import io.spillway.cluster.api.state.RowLayout;
import io.spillway.cluster.api.transition.Candidates.Candidate;
import io.spillway.cluster.api.transition.Candidates.ContainerEntry;
import io.spillway.cluster.api.transition.Intent;
import io.spillway.cluster.api.transition.Intent.Cause;
import io.spillway.cluster.api.transition.Intent.Generation;
import io.spillway.cluster.api.transition.Intent.Movement;
import io.spillway.cluster.api.transition.LocalChunks;
import io.spillway.cluster.api.transition.TransitionState;
import io.spillway.tier.evidence.KeptVersions;

/**
 * The two jobs on a bucket's protecting copies. A refetch brings back the local bytes of objects whose volumes are
 * lost; meanwhile they are read from the target. A cleanup gives up the copies of a bucket that has had no target for a
 * day.
 */
public final class CopyJobs extends JobRunner<CopyJobs.Job> {
    static final RowCodec<Job> ROWS = RowLayout.COPY_JOB.ofFields(
            (id, row) -> new Job(id, Kind.valueOf(row.text("kind")), row.text("reason"),
                    new ContainerName(row.text("bucket")), row.time("begun"), JobState.valueOf(row.text("state")),
                    row.number("seen"), row.number("failed"), row.text("cursor"), Optional.empty()),
            job -> List.of(job.kind, job.reason, job.bucket.value(), job.begun, job.state, job.seen, job.failed,
                    job.cursor));

    /** Few jobs run at once, because each reads or writes a whole bucket. */
    private static final int MAX_CONCURRENT_JOBS = 2;
    private static final Duration POLL = Duration.ofMillis(200);

    private final ProtectionPorts ports;
    private final ProtectedList list;

    public enum Kind {
        REFETCH, CLEANUP
    }

    /**
     * A bucket's last job. The ID is the bucket's reference.
     *
     * @param reason the lost volumes, or the time since which the bucket has no target; another reason starts another
     *     job
     * @param cursor of a {@link KeptVersions}
     */
    public record Job(String id, Kind kind, String reason, ContainerName bucket, Instant begun, JobState state,
            long seen,
            long failed, String cursor, Optional<String> problem) implements StoredJob<Job> {
        @Override
        public Job withState(JobState next, Optional<String> why) {
            return new Job(id, kind, reason, bucket, begun, next, seen, failed, cursor, why);
        }

        Job withProgress(String next, long objects, long failures) {
            return new Job(id, kind, reason, bucket, begun, state, seen + objects, failed + failures, next, problem);
        }
    }

    CopyJobs(ProtectionPorts ports, ProtectedList list) {
        super("copy job", ROWS, Integer.MAX_VALUE, new Host(ports.stateStore(), ports.leadership()::isLeader,
                ports.clock()));
        this.ports = ports;
        this.list = list;
    }

    /** Starts the jobs that have become necessary. For the root's leader. */
    public synchronized void startNeededJobs() throws ObjectStoreException {
        String lost = ports.chunks().lostVolumes().stream().map(VolumeId::toString).sorted()
                .collect(Collectors.joining(","));
        Set<String> unreadable = unreadable().keySet();
        for (Map.Entry<ContainerRef, ProtectedList.Entry> listed : list.all().entrySet()) {
            ContainerRef ref = listed.getKey();
            if (unreadable.contains(ref.value())) {
                continue;
            }
            ProtectedList.Entry entry = listed.getValue();
            Optional<ContainerEntry> bucket = ports.candidates().container(ref);
            if (bucket.isEmpty()) {
                remove(ref.value());
                list.put(ref, ProtectedList.Entry.NONE);
            } else if (entry.copying() && !lost.isEmpty()) {
                var _ = start(bucket.get(), Kind.REFETCH, Integer.toHexString(lost.hashCode()));
            } else if (entry.copiesSince()
                    .filter(since -> since.plus(History.SHORTENING_DELAY).isBefore(ports.clock().instant())).isPresent()
                    && start(bucket.get(), Kind.CLEANUP, entry.copiesSince().get().toString()).state().isOver()) {
                list.put(ref, new ProtectedList.Entry(entry.on(), false, Optional.empty()));
            }
        }
    }

    private Job start(ContainerEntry bucket, Kind kind, String reason) throws ObjectStoreException {
        Optional<Job> known = find(bucket.ref().value()).filter(job -> job.reason.equals(reason));
        if (known.isPresent()) {
            return known.get();
        }
        var job = new Job(bucket.ref().value(), kind, reason, bucket.name(), ports.clock().instant(), JobState.RUNNING,
                0, 0, KeptVersions.START.cursor(), Optional.empty());
        String _ = store(job);
        schedule();
        return job;
    }

    /**
     * Restarts a bucket's refetch, because other versions have become current. One that is paused or cancelled stays
     * so.
     */
    public synchronized void repeatRefetch(ContainerRef bucket) throws ObjectStoreException {
        if (unreadable().containsKey(bucket.value())) {
            // The refetch starts from the beginning once an operator has deleted the row.
            return;
        }
        Optional<Job> last = find(bucket.value())
                .filter(job -> job.kind == Kind.REFETCH && job.state != JobState.CANCELLED);
        if (last.isPresent()) {
            Job job = last.get();
            String _ = store(new Job(job.id, job.kind, job.reason, job.bucket, ports.clock().instant(),
                    job.state.isOver() ? JobState.RUNNING : job.state, 0, 0, KeptVersions.START.cursor(),
                    Optional.empty()));
            schedule();
        }
    }

    /** Replaces the local bytes of one version, of which a chunk is damaged or missing. */
    public void refetch(ContainerRef bucket, ObjectKey key, VersionId version) throws ObjectStoreException {
        var _ = refetch(bucket,
                ports.candidates().findVersion(bucket, key, version).filter(Candidate::hasProtectionCopy).stream()
                        .toList());
    }

    private List<Intent> refetch(ContainerRef bucket, List<Candidate> versions) throws ObjectStoreException {
        var cause = new Cause.ByRequest(Cause.ByRequest.REFETCH, ports.clock().instant().truncatedTo(ChronoUnit.HOURS));
        List<Intent> planned = new ArrayList<>();
        for (var from : versions.stream().collect(Collectors.groupingBy(version -> version.target().orElseThrow()))
                .entrySet()) {
            planned.addAll(
                    ports.journal().plan(bucket, from.getValue().stream().map(Candidate::generation).toList(), cause,
                            new Movement.Recall(from.getKey())));
        }
        ports.wake().run();
        return planned;
    }

    @Override
    protected boolean mayStart(Job job) {
        return runs().size() < MAX_CONCURRENT_JOBS;
    }

    @Override
    protected PeriodicTask.Work createStep(JobRun<Job> run) {
        return () -> {
            Job job = run.job();
            var bucket = new ContainerRef(job.id);
            if (job.kind == Kind.CLEANUP && ports.history().state(bucket).target().isPresent()) {
                run.checkpoint(now -> now.withState(JobState.CANCELLED));
                return;
            }
            var walk = new KeptVersions(job.cursor);
            List<Candidate> page = walk.readPage(ports.candidates(), bucket);
            long failed = job.kind == Kind.REFETCH ? refetch(run, bucket, page) : cleanUp(bucket, page);
            // Versions that are not current are rarely read, so they are not fetched.
            Optional<KeptVersions> next = walk.cursorAfter(page).filter(at -> at.isAtCurrent()
                    || job.kind == Kind.CLEANUP);
            run.checkpoint(
                    now -> next.map(at -> now.withProgress(at.cursor(), page.size(), failed))
                            .orElse(now.withState(JobState.DONE)));
        };
    }

    /** Refetches the versions that lack local bytes, and returns how many failed. */
    private long refetch(JobRun<Job> run, ContainerRef bucket, List<Candidate> page) throws ObjectStoreException {
        List<Candidate> lacking = new ArrayList<>();
        for (Candidate version : page) {
            if (version.local() && version.target().isPresent() && ports.chunks().needsRefetch(bucket,
                    version.generation())) {
                lacking.add(version);
            }
        }
        var _ = refetch(bucket, lacking);
        long failed = 0;
        for (Candidate version : lacking) {
            while (ports.transitions().latest(bucket, version.generation())
                    .filter(intent -> intent.movement() instanceof Movement.Recall
                            && intent.state() instanceof TransitionState.Open)
                    .isPresent()) {
                ports.breaker().describeOutage(ports.targets(), version.target().orElseThrow())
                        .ifPresentOrElse(why -> run.reportWait(why, false), () -> run.clearWait(false));
                run.throttle().sleep(POLL);
            }
            failed += ports.chunks().needsRefetch(bucket, version.generation()) ? 1 : 0;
        }
        return failed;
    }

    /** Returns how many copies stay, because the local bytes are not intact. */
    private long cleanUp(ContainerRef bucket, List<Candidate> page) throws ObjectStoreException {
        List<Generation> copied = page.stream().filter(Candidate::hasProtectionCopy).map(Candidate::generation)
                .toList();
        return (long) copied.size() - dropIfIntact(ports.chunks(), ports.queue(), bucket, copied).size();
    }

    /** Drops the protection copies of versions whose local bytes are intact, and returns those versions. */
    public static List<Generation> dropIfIntact(LocalChunks chunks, ProtectionQueue queue, ContainerRef bucket,
            List<Generation> versions) throws ObjectStoreException {
        List<Generation> intact = new ArrayList<>();
        for (Generation version : versions) {
            try {
                if (chunks.isIntact(bucket, version)) {
                    intact.add(version);
                }
            } catch (ObjectStoreException.NoSuchVersion _) {
                // The version was deleted together with its protection copy.
            }
        }
        queue.dropProtectionCopies(bucket, intact);
        return intact;
    }
}
