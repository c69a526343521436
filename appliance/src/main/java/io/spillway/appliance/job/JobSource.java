package io.spillway.appliance.job;

import java.util.List;
import java.util.Optional;

import io.spillway.cluster.api.job.JobState;
import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.state.UnreadableRowException;

/** The jobs of one feature. */
interface JobSource {
    /** What its jobs are called in {@code spillway job list --kind}. */
    List<String> kinds();

    /** The open jobs of a namespace, and the finished ones that the feature remembers. It calls no target. */
    List<JobView> list(NamespaceName namespace) throws ObjectStoreException;

    /** Like {@link #list}, but a row that fails the listing is shown as a failed job, and spares other sources. */
    default List<JobView> listOrFailure(NamespaceName namespace) throws ObjectStoreException {
        try {
            return list(namespace);
        } catch (UnreadableRowException e) {
            // The row's name may belong to another namespace.
            return List.of(namespace.isDefault()
                    ? JobView.forUnreadableRows(e, kinds().getFirst())
                    : new JobView(JobView.UNREADABLE_ID_PREFIX + kinds().getFirst(), kinds().getFirst(),
                            "unreadable row; the default namespace shows it", JobState.FAILED));
        }
    }

    /** A source overrides this if listing is expensive, or if it knows more jobs than it lists. */
    default Optional<JobView> find(NamespaceName namespace, String id) throws ObjectStoreException {
        return listOrFailure(namespace).stream().filter(job -> job.id().equals(id)).findFirst();
    }

    /** Lists the jobs whose rows cannot be decoded. Their namespace is unknown, so the default namespace shows them. */
    default List<JobView> listUnreadableJobs() {
        return List.of();
    }
}
