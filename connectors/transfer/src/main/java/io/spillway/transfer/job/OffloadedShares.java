package io.spillway.transfer.job;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;

import io.spillway.cluster.api.alarm.AlarmKind;
import io.spillway.cluster.api.alarm.AlarmSubject;
import io.spillway.cluster.api.job.JobRefusedException;
import io.spillway.cluster.api.job.JobRunner;
import io.spillway.cluster.api.job.JobState;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.state.TypedTable;
import io.spillway.cluster.api.state.UnreadableRowException;
import io.spillway.policy.Policy;
import io.spillway.policy.Policy.PolicyVersion;
import io.spillway.transfer.Excludes;
import io.spillway.transfer.TransferException;
import io.spillway.transfer.TransferRequest;
import io.spillway.transfer.folder.Mounts;

/** Plans offloads, remembers their shares, and repeats them on their schedules. Rows change under the jobs' lock. */
public final class OffloadedShares {
    /** The interval between calls of {@link #startDue}, which is also the shortest schedule. */
    public static final Duration CHECK_INTERVAL = Duration.ofMinutes(1);
    /** All rows are read at each check of the schedules. */
    private static final int MAX_SHARES = 200;
    /** A job's row holds its mount points, and must fit one log entry. */
    private static final int MAX_MOUNT_CHARACTERS = 64 << 10;

    private final TransferJobs jobs;
    private final Transfers transfers;
    private final JobRunner.Host host;
    private final TypedTable<OffloadedShare> rows;
    private final BiConsumer<AlarmSubject, Optional<String>> alarms;
    private final Set<String> alarmed = ConcurrentHashMap.newKeySet();

    OffloadedShares(TransferJobs jobs, Transfers transfers, JobRunner.Host host,
            BiConsumer<AlarmSubject, Optional<String>> alarms) {
        this.jobs = jobs;
        this.transfers = transfers;
        this.host = host;
        this.rows = OffloadedShare.ROWS.in(host.stateStore());
        this.alarms = alarms;
    }

    /**
     * Returns the shares, with the progress of running offloads. {@link #startDue} reports those that are unreadable.
     */
    public List<OffloadedShare> list() {
        List<OffloadedShare> shares = new ArrayList<>();
        for (String id : rows.ids()) {
            try {
                find(id).ifPresent(shares::add);
            } catch (UnreadableRowException _) {
                // One damaged row must not hide the other shares.
            }
        }
        return shares;
    }

    public Optional<OffloadedShare> find(String id) {
        return rows.find(id)
                .map(share -> new OffloadedShare(jobs.find(share.last().id()).orElse(share.last()), share.every()));
    }

    /** Plans an offload of a folder. Without an interval, a known share keeps its schedule. */
    public TransferJob plan(TransferRequest request, Optional<Duration> every, long rate)
            throws TransferException, JobRefusedException, ObjectStoreException {
        if (!rows.contains(OffloadedShare.idOf(request)) && rows.ids().size() >= MAX_SHARES) {
            throw new TransferException.Refused(
                    "the limit is " + MAX_SHARES + " offloaded shares; remove one with spillway bucket source remove");
        }
        return jobs.plan(withPolicyAndMounts(request, every, /* scheduled= */ false), Map.of(), rate);
    }

    /**
     * Refuses a transfer whose files could get the keys of a share's files. An import is refused only once the bucket
     * has the only copies, since freeing compares each file with its object.
     */
    void requireNoConflict(TransferRequest request) throws JobRefusedException {
        if (request.isExport()
                || (request.offload().isEmpty() && !transfers.shares().holdsFreedFiles(request.bucket()))) {
            return;
        }
        for (OffloadedShare other : list()) {
            TransferRequest known = other.last().request();
            if ((mayCollide(known, request) || mayCollide(request, known))
                    && !transfers.shares().takesOver(request, known)) {
                throw new JobRefusedException(known.destination() + " holds the files of " + known.source()
                        + ", which this job could replace; choose another prefix, neither inside nor above that"
                        + " one, or another bucket. If this is the same share at a new path, first run: spillway"
                        + " bucket source remove " + other.id());
            }
        }
    }

    /** A folder of a share may be offloaded on its own under the matching prefix, where its files keep their keys. */
    private static boolean mayCollide(TransferRequest outer, TransferRequest inner) {
        return outer.bucket().equals(inner.bucket()) && inner.prefix().startsWith(outer.prefix())
                && !(inner.source() + "/")
                        .equals(outer.source() + "/" + inner.prefix().substring(outer.prefix().length()));
    }

    private TransferRequest withPolicyAndMounts(TransferRequest request, Optional<Duration> every, boolean scheduled)
            throws TransferException, ObjectStoreException {
        PolicyVersion policy = transfers.tiering().governingPolicies(request.account(), request.bucket()).stream()
                .filter(version -> !version.policy().name().startsWith(Policy.LIFECYCLE_PREFIX)).findFirst()
                .orElseThrow(() -> new TransferException.Refused("no policy governs bucket " + request.bucket()
                        + ", so no file is due; let spillway policy survey suggest one, and apply it"));
        List<String> mounts = Mounts.of(request.source(), request.newExcludes(), rows.find(OffloadedShare.idOf(request))
                .flatMap(share -> share.last().request().offload()).map(TransferRequest.Offload::mounts)
                .orElse(List.of()));
        if (JobText.line(mounts.toArray()).length() > MAX_MOUNT_CHARACTERS) {
            throw new TransferException.Refused(
                    request.source() + " has too many mounts below it; offload its parts one by one");
        }
        return request
                .with(new TransferRequest.Offload(policy.policy().name(), policy.number(), mounts, every, scheduled));
    }

    /** Records the start or the end of an offload. An operator's plan that never starts leaves no trace. */
    void record(TransferJob job, boolean starts) throws ObjectStoreException {
        String id = OffloadedShare.idOf(job.request());
        Optional<OffloadedShare> known = rows.find(id);
        Optional<Duration> every = known.flatMap(OffloadedShare::every);
        if (starts) {
            Optional<OffloadedShare> former = list().stream()
                    .filter(share -> transfers.shares().takesOver(job.request(), share.last().request())).findAny();
            rows.put(id, new OffloadedShare(job, job.request().offload().orElseThrow().every().or(() -> every)
                    .or(() -> former.flatMap(OffloadedShare::every))));
            if (former.isPresent()) {
                remove(former.get().id());
            }
        } else if (known.filter(share -> share.last().id().equals(job.id())).isPresent()) {
            rows.put(id, new OffloadedShare(job, every));
        }
    }

    /** Fails if a file system is missing that was mounted at, above or below this path during an offload. */
    public void requireMounted(String path, Excludes excludes) throws TransferException {
        Mounts.require(
                Mounts.of(path, excludes, list().stream().flatMap(share -> share.last().request().offload().stream())
                        .flatMap(terms -> terms.mounts().stream()).toList()));
    }

    /** Ends a share's schedule. A running offload continues. */
    public void unschedule(String id) throws ObjectStoreException {
        synchronized (jobs) {
            Optional<OffloadedShare> share = rows.find(id);
            if (share.isPresent()) {
                rows.put(id, new OffloadedShare(share.get().last(), Optional.empty()));
            }
        }
        alarm(id, Optional.empty());
    }

    /** Forgets a share, its schedule and its mounts. Its objects stay. */
    public void remove(String id) throws ObjectStoreException {
        synchronized (jobs) {
            rows.delete(id);
        }
        alarm(id, Optional.empty());
    }

    /** Starts the offloads that are due, and keeps an alarm for each scheduled share whose last one failed. */
    public void startDue() {
        List<String> ids = host.leads().getAsBoolean() ? rows.ids() : List.of();
        alarmed.stream().filter(id -> !ids.contains(id)).toList().forEach(id -> alarm(id, Optional.empty()));
        for (String id : ids) {
            try {
                synchronized (jobs) {
                    startIfDue(id);
                }
            } catch (TransferException | JobRefusedException | ObjectStoreException | UnreadableRowException e) {
                alarm(id, Optional.of("the scheduled offload cannot start: " + e.getMessage()));
            }
        }
    }

    private void startIfDue(String id) throws TransferException, JobRefusedException, ObjectStoreException {
        OffloadedShare share = find(id).filter(found -> found.every().isPresent()).orElse(null);
        if (share == null) {
            return;
        }
        TransferRequest request = share.last().request();
        if (!share.nextRun().orElseThrow().isAfter(host.clock().instant()) && jobs.list().stream()
                .noneMatch(job -> job.request().hasSameEnds(request) && !job.state().isOver()
                        && job.state() != JobState.READY)) {
            // From here on, the share's own alarm reports the last job's failure.
            jobs.alarm(share.last().id(), Optional.empty());
            record(jobs.plan(withPolicyAndMounts(request, Optional.empty(), /* scheduled= */ true), Map.of(),
                    share.last().rate()), /* starts= */ true);
        }
        if (share.last().state().isOver()) {
            alarm(id, share.failure().map(reason -> "the last offload of " + request.source() + " failed: " + reason));
        }
    }

    private void alarm(String id, Optional<String> message) {
        boolean _ = message.isPresent() ? alarmed.add(id) : alarmed.remove(id);
        alarms.accept(AlarmKind.OFFLOADED_SHARE.of(id), message);
    }
}
