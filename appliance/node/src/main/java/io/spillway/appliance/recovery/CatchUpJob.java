package io.spillway.appliance.recovery;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

import io.spillway.cluster.api.job.JobState;
import io.spillway.cluster.api.job.StoredJob;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.cluster.api.text.DataSize;
import io.spillway.cluster.api.text.Plural;
import io.spillway.cluster.api.verdict.Assessment;
import io.spillway.cluster.api.verdict.Check;
import io.spillway.cluster.api.verdict.JobClaims;
import io.spillway.cluster.api.verdict.SiteClaims;

/**
 * One fetch of what the former primary's backups have and this site lacks.
 *
 * @param buckets those that the operator has named; without names, the replicated ones are meant
 * @param accepted the names of the losses that the operator has accepted
 */
public record CatchUpJob(String id, NamespaceName namespace, List<ContainerName> buckets, List<String> accepted,
        Instant begun, JobState state, Optional<String> problem, Tally tally) implements StoredJob<CatchUpJob> {

    /**
     * What a catch-up has done.
     *
     * @param shortfalls by the ID of the check that they fail
     * @param leftOut the first buckets that were not replicated, and that the job was not asked to copy
     */
    public record Tally(long objects, long bytes, Map<String, Shortfall> shortfalls, List<String> leftOut) {
        static final Tally NONE = new Tally(0, 0, Map.of(), List.of());
        /** A job is one row, so it names only its first findings. */
        static final int MAX_NAMED = 5;

        Tally plusObject(long size) {
            return new Tally(objects + 1, bytes + size, shortfalls, leftOut);
        }

        Tally plusShortfall(Check check, String reason) {
            Map<String, Shortfall> all = new TreeMap<>(shortfalls);
            all.merge(check.id(), new Shortfall(1, List.of(reason)),
                    (earlier, added) -> new Shortfall(earlier.count + 1,
                            Stream.concat(earlier.first.stream(), added.first.stream()).limit(MAX_NAMED).toList()));
            return new Tally(objects, bytes, all, leftOut);
        }

        Tally withLeftOut(List<String> buckets) {
            return new Tally(objects, bytes, shortfalls, buckets);
        }

        /** A run that follows a pause or a change of leader finds the shortfalls again. */
        Tally withoutFindings() {
            return new Tally(objects, bytes, Map.of(), List.of());
        }
    }

    public record Shortfall(long count, List<String> first) {
        private List<String> describe() {
            return count == first.size()
                    ? first
                    : Stream.concat(first.stream(), Stream.of("and %,d more".formatted(count - first.size()))).toList();
        }
    }

    @Override
    public CatchUpJob withState(JobState next, Optional<String> why) {
        return new CatchUpJob(id, namespace, buckets, accepted, begun, next, why, tally);
    }

    CatchUpJob withTally(UnaryOperator<Tally> change) {
        return new CatchUpJob(id, namespace, buckets, accepted, begun, state, problem, change.apply(tally));
    }

    public Assessment assess(Instant now) {
        Assessment assessment = JobClaims.assess(SiteClaims.CAUGHT_UP, now, id, state, problem);
        if (state != JobState.DONE) {
            return assessment;
        }
        for (Check check : SiteClaims.CAUGHT_UP.checks()) {
            assessment = assessment.examined(check, 1,
                    Optional.ofNullable(tally.shortfalls.get(check.id())).map(Shortfall::describe).orElse(List.of()));
        }
        return assessment.accepting(accepted);
    }

    /** Returns what an operator should know beside the verdict. */
    public List<String> describe() {
        List<String> lines = new ArrayList<>();
        if (tally.objects > 0) {
            lines.add("Copied " + Plural.count(tally.objects, "object") + " with " + new DataSize(tally.bytes)
                    + ". Deletes, noncurrent versions and edits of metadata are not repeated.");
        }
        if (!tally.leftOut.isEmpty()) {
            lines.add("The backups also have buckets that were not replicated up to the failover, such as "
                    + String.join(", ", tally.leftOut) + ". To copy one, run: spillway site catch-up "
                    + tally.leftOut.getFirst());
        }
        return lines;
    }
}
