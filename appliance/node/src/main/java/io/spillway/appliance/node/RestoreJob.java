package io.spillway.appliance.node;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

import io.spillway.cloud.api.owner.Owner;
import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.job.JobState;
import io.spillway.cluster.api.job.StoredJob;
import io.spillway.cluster.directory.rebuild.UnfinishedRestore;
import io.spillway.tier.restore.Restore.PlainBackups;
import io.spillway.tier.restore.RestoreReport;
import io.spillway.tier.restore.RestoreReport.UnusableBackup;

/**
 * The part of a restore that the restored node does. Its progress is in the files of {@link UnfinishedRestore}.
 *
 * @param from the target that the operator has named
 * @param namespace the key of the namespace's backup
 * @param targets those whose backups the restore has listed, with what becomes of plain ones there
 * @param buckets how many the job has to finish
 * @param earlierProblems how many the command has reported
 * @param unusable the first damaged backups that the job has met
 * @param withoutBackup the first buckets that it had to give up
 * @param findings the problems and notes, once it has ended
 */
public record RestoreJob(Instant begun, JobState state, Optional<String> problem, String from, String namespace,
        Owner owner, Map<String, PlainBackups> targets, int buckets, int earlierProblems, List<UnusableBackup> unusable,
        List<ContainerRef> withoutBackup, List<String> findings) implements StoredJob<RestoreJob> {
    /** A node is restored once, so there is one such job at most. */
    public static final String ID = "restore";
    /** Bounds each list, because the job is one row. */
    static final int MAX_LISTED = 30;

    static RestoreJob begin(Instant now, String from, RestoreReport report, Map<String, PlainBackups> targets,
            int earlierProblems) {
        return new RestoreJob(now, JobState.RUNNING, Optional.empty(), from, report.namespace().orElseThrow(),
                report.owner(), targets, report.rebuilt().unfinished().size(), earlierProblems, List.of(), List.of(),
                List.of());
    }

    @Override
    public String id() {
        return ID;
    }

    @Override
    public RestoreJob withState(JobState next, Optional<String> why) {
        return new RestoreJob(begun, next, why, from, namespace, owner, targets, buckets, earlierProblems, unusable,
                withoutBackup, findings);
    }

    RestoreJob withMore(List<UnusableBackup> backups, List<ContainerRef> givenUp, List<String> lines) {
        return new RestoreJob(begun, state, problem, from, namespace, owner, targets, buckets, earlierProblems,
                join(unusable, backups), join(withoutBackup, givenUp), join(findings, lines));
    }

    private static <T> List<T> join(List<T> known, List<T> more) {
        return Stream.concat(known.stream(), more.stream()).distinct().limit(MAX_LISTED).toList();
    }
}
