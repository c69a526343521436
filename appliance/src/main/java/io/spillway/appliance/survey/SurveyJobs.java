package io.spillway.appliance.survey;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.function.LongConsumer;

import io.spillway.admin.AdminClient;
import io.spillway.admin.AdminClient.RefusedException;
import io.spillway.admin.SurveyAnswer;
import io.spillway.cluster.api.job.JobRefusedException;
import io.spillway.cluster.api.job.JobRun;
import io.spillway.cluster.api.job.JobRunner;
import io.spillway.cluster.api.job.JobState;
import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.schedule.PeriodicTask;
import io.spillway.cluster.api.state.RowCodec;
import io.spillway.cluster.api.state.RowLayout;
import io.spillway.policy.price.PriceBooks;
import io.spillway.share.smb.SmbShares;
import io.spillway.tiering.TierException;
import io.spillway.transfer.TransferException.Refused;
import io.spillway.transfer.TransferRequest.Folder;
import io.spillway.transfer.folder.AllowedFolders;

/** Runs surveys of the folders that imports may read. A survey that is interrupted starts again from the beginning. */
public final class SurveyJobs extends JobRunner<SurveyJob> {

    private static final RowCodec<SurveyJob> ROWS = RowLayout.SURVEY.of((_, row) -> decode(row), AdminClient::write);
    private static final int FINISHED_JOBS = 10;
    /** The request is stored in the job's row. */
    private static final int MAX_REQUEST_LENGTH = 32_000;

    private final AllowedFolders allowed;
    private final SmbShares smb;
    private final Prices prices;

    public interface Prices {
        PriceBooks load() throws TierException;
    }

    public SurveyJobs(AllowedFolders allowed, SmbShares smb, Prices prices, Host host) {
        super("survey", ROWS, FINISHED_JOBS, host);
        this.allowed = allowed;
        this.smb = smb;
        this.prices = prices;
    }

    private static SurveyJob decode(String row) {
        try {
            return AdminClient.read(row, SurveyJob.class);
        } catch (RefusedException e) {
            throw new IllegalArgumentException("it is not the JSON of a survey", e);
        }
    }

    SurveyJob create(NamespaceName namespace, SurveyRequest request)
            throws Refused, TierException, JobRefusedException, ObjectStoreException {
        if (request.folder() == null) {
            throw new Refused("the request needs a \"folder\"");
        }
        if (AdminClient.write(request).length() > MAX_REQUEST_LENGTH) {
            throw new Refused("the request has more than %,d characters; run it with: spillway policy survey"
                    .formatted(MAX_REQUEST_LENGTH));
        }
        Folder folder = SmbShares.isNamed(request.folder(), request.credentials())
                ? smb.admit(namespace, request.folder(), request.credentials())
                : allowed.admit(request.folder(), OptionalLong.empty());
        Instant now = host().clock().instant();
        // This validates the rest of the request.
        var _ = new Surveyor(request, prices.load(), now);
        return add(new SurveyJob(UUID.randomUUID().toString(), namespace.value(), now, JobState.RUNNING, null,
                folder.path(), folder.inode(), request.withoutCredentials(), 0, null), MAX_OPEN_JOBS);
    }

    public List<SurveyJob> listIn(NamespaceName namespace) {
        return list().stream().filter(job -> job.namespace().equals(namespace.value())).toList();
    }

    /** One survey at a time bounds the memory and the load on the file server. */
    @Override
    protected boolean mayStart(SurveyJob job) {
        return runs().stream().allMatch(run -> run.throttle().isStopped());
    }

    @Override
    protected boolean shouldRetry(JobRun<SurveyJob> run, Exception failure) {
        return failure instanceof ObjectStoreException;
    }

    @Override
    protected Optional<String> waitingFor(JobRun<SurveyJob> run) {
        return AllowedFolders.detectHang(folderOf(run.job())).or(run::waitingFor);
    }

    @Override
    protected PeriodicTask.Work createStep(JobRun<SurveyJob> run) {
        return () -> {
            var surveyor = new Surveyor(run.job().request(), prices.load(), host().clock().instant());
            LongConsumer progress = files -> {
                run.throttle().throwIfStopped();
                run.report(job -> job.withProgress(files, null));
            };
            Folder folder = folderOf(run.job());
            SurveyAnswer result = folder.isOnSmb()
                    ? surveyor.survey(smb.open(new NamespaceName(run.job().namespace()), folder.path()), progress)
                    : surveyor.survey(allowed.open(folder), allowed.ownFolders(), progress);
            run.checkpoint(job -> job.withProgress(result.files(), result).withState(JobState.DONE));
        };
    }

    private static Folder folderOf(SurveyJob job) {
        return new Folder(job.folder(), job.inode(), /* granted= */ false);
    }
}
