package io.spillway.appliance.job;

import java.util.List;

import io.spillway.appliance.credentials.AdminKeys.Role;
import io.spillway.cluster.api.job.JobState;
import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.cluster.api.name.Shell;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.tier.recall.RecallJob;
import io.spillway.tier.recall.RecallSelection;
import io.spillway.tiering.recall.Recalls;
import jakarta.inject.Singleton;

/** Bulk recalls. */
@Singleton
record RecallSource(Recalls recalls) implements JobSource {
    @Override
    public List<String> kinds() {
        return List.of("recall");
    }

    @Override
    public List<JobView> list(NamespaceName namespace) {
        return recalls.jobs().list().stream().filter(job -> job.selection().namespace().equals(namespace))
                .map(this::toJobView).toList();
    }

    private JobView toJobView(RecallJob job) {
        JobState state = job.state();
        RecallSelection selection = job.selection();
        String title = selection.bucket().map(bucket -> NamespaceName.local(bucket.name().value()))
                .orElse("all buckets")
                + (selection.prefix().isEmpty() ? "" : ", prefix " + Shell.quote(selection.prefix()))
                + selection.policy().map(policy -> ", moved by " + NamespaceName.local(policy)).orElse("");
        return JobView.of(recalls.jobs(), job, job.id(), "recall", title).controlledBy(Role.AUTHOR)
                .withProgress(state == JobState.PLANNING ? 0 : Math.max(0, job.objects() - job.left()), "object")
                .of(job.objects())
                .withScope(state != JobState.DONE || job.objects() + job.staying() > 0 || namesLocalObjects(selection),
                        "the selection matches no object; check the bucket, prefix, tags and rule")
                .addFailures(state == JobState.DONE ? job.left() : 0, "objects that were not recalled");
    }

    /** A recall of a folder whose objects are all local has nothing to do, and is done. */
    private boolean namesLocalObjects(RecallSelection selection) {
        if (selection.bucket().isEmpty() || selection.policy().isPresent() || !selection.tags().isEmpty()) {
            return false;
        }
        try {
            return !recalls.listKeys(selection.bucket().get().name(), selection.prefix()).isEmpty();
        } catch (ObjectStoreException _) {
            return false;
        }
    }

    @Override
    public List<JobView> listUnreadableJobs() {
        return JobView.forUnreadableRows(recalls.jobs(), "recall");
    }
}
