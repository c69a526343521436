package io.spillway.appliance.job;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

import io.spillway.cluster.api.job.JobState;
import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.cluster.api.name.Namespaces;
import io.spillway.cluster.api.object.ObjectStoreException;
import jakarta.inject.Singleton;

/** Counts jobs for the metrics. */
@Singleton
public final class JobCounts {
    /** Stands for the state in the count of those jobs that are done, and whose claim does not hold. */
    public static final String WITH_ERRORS = "done with errors";

    private final List<JobSource> sources;

    JobCounts(List<JobSource> sources) {
        // The state of policy runs is read from all buckets, which is too much for a scrape.
        this.sources = sources.stream().filter(source -> !(source instanceof PolicyRunSource)).toList();
    }

    /** Counts jobs by kind and state, including zero counts. A kind that cannot be read is omitted. */
    public Map<List<String>, Integer> count(Namespaces namespaces) {
        Map<List<String>, Integer> counts = new HashMap<>();
        for (JobSource source : sources) {
            try {
                for (NamespaceName namespace : source instanceof UpkeepSource
                        ? List.of(NamespaceName.DEFAULT)
                        : namespaces.names()) {
                    for (JobView job : source.list(namespace)) {
                        counts.merge(job.labels(), 1, Integer::sum);
                        if (job.state() == JobState.DONE && !job.assess().holds()) {
                            counts.merge(List.of(job.labels().getFirst(), WITH_ERRORS), 1, Integer::sum);
                        }
                    }
                }
                source.kinds().forEach(kind -> counts.putIfAbsent(List.of(kind, WITH_ERRORS), 0));
                source.kinds().forEach(kind -> Stream.of(JobState.values())
                        .forEach(state -> counts.putIfAbsent(List.of(kind, state.label()), 0)));
            } catch (ObjectStoreException | RuntimeException _) {
                counts.keySet().removeIf(labels -> source.kinds().contains(labels.getFirst()));
            }
        }
        return counts;
    }
}
