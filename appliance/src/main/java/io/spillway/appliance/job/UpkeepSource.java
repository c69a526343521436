package io.spillway.appliance.job;

import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.ToLongFunction;

import io.micronaut.context.annotation.Requires;
import io.spillway.cluster.api.job.JobState;
import io.spillway.cluster.api.job.RecurringJobSettings;
import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.cluster.api.name.NodeId;
import io.spillway.cluster.api.state.UnreadableRowException;
import io.spillway.cluster.upkeep.Balancer;
import io.spillway.cluster.upkeep.ChunkScrubber;
import io.spillway.cluster.upkeep.EncryptionJob;
import io.spillway.cluster.upkeep.Job;
import io.spillway.cluster.upkeep.Repair;
import io.spillway.cluster.upkeep.UpkeepJobs;
import io.spillway.membership.ClusterMembership;
import jakarta.inject.Singleton;

/** Repair, scrubbing, balancing and encryption. They recur, and serve all namespaces. */
@Singleton
@Requires(beans = ClusterMembership.class)
record UpkeepSource(ClusterMembership nodes) implements JobSource {
    private static final Map<String, String> TITLES = Map.of(Repair.NAME, "missing and misplaced chunks",
            ChunkScrubber.NAME, "the checksums of all chunks",
            Balancer.NAME, "data across disks and nodes", EncryptionJob.NAME, "existing objects");

    @Override
    public List<String> kinds() {
        return List.of("upkeep");
    }

    @Override
    public List<JobView> list(NamespaceName namespace) {
        return nodes.cluster().upkeep().progress().entrySet().stream()
                .map(job -> viewOrError(job.getKey(), job.getValue())).toList();
    }

    /** Shows the job as blocked if a node's progress is unreadable, since the other nodes' counts would omit losses. */
    private JobView viewOrError(String name, Job.Progress here) {
        try {
            return toJobView(name, here);
        } catch (UnreadableRowException e) {
            return new JobView(name, "upkeep", TITLES.getOrDefault(name, name), JobState.RUNNING)
                    .withProblem(Optional.ofNullable(e.getMessage())).blockedIf(true);
        }
    }

    private JobView toJobView(String name, Job.Progress here) {
        UpkeepJobs upkeep = nodes.cluster().upkeep();
        RecurringJobSettings order = upkeep.findOrder(name).orElseThrow();
        boolean repairs = name.equals(Repair.NAME);
        List<Job.Progress> runs = repairs
                ? nodes.cluster().repair().lastCompletedPass().stream().toList()
                : progressOnAllNodes(name,
                        here);
        ToLongFunction<String> sum = what -> runs.stream().mapToLong(run -> run.count(what)).sum();
        // Repair takes many passes, and one from before the last change of nodes or volumes proves nothing.
        long left = repairs ? sum.applyAsLong(Repair.DEGRADED) + sum.applyAsLong(Repair.MISPLACED) : 0;
        boolean unfinished = repairs && !nodes.cluster().conscience().hasOneVolume() && (runs.isEmpty() || left > 0);
        JobState unpaused = unfinished
                ? JobState.RUNNING
                : runs.isEmpty()
                        ? JobState.IDLE
                        : runs.stream().allMatch(run -> run.ended().isPresent()) ? JobState.DONE : JobState.RUNNING;
        JobView view = new JobView(name, "upkeep", TITLES.getOrDefault(name, name),
                order.isPaused() ? JobState.PAUSED : unpaused)
                .addFailures(sum.applyAsLong(Repair.LOST) + sum.applyAsLong("damaged"),
                        "chunks that are lost or damaged")
                .addFailures(repairs ? 0 : sum.applyAsLong(Repair.DEGRADED), "left for the next pass")
                .addFindings(left == 0 ? List.of() : List.of("chunks to rebuild or move: %,d".formatted(left)))
                .addFailures(sum.applyAsLong(Job.UNREADABLE_BUCKETS), "buckets that could not be read")
                .addFailures(sum.applyAsLong(EncryptionJob.VERSIONED), "unencrypted versions in versioned buckets")
                .addFailures(sum.applyAsLong(EncryptionJob.TIERED), "tiered objects without server-side encryption")
                .withProblem(order.problem()).blockedIf(upkeep.isBlocked(name))
                .allowPauseAndResume(paused -> upkeep.configure(name, paused, order.bytesPerSecond()))
                .withRateLimit(order.bytesPerSecond(), rate -> upkeep.configure(name, order.isPaused(), rate));
        runs.stream().map(Job.Progress::begun).max(Comparator.naturalOrder())
                .ifPresent(begun -> view.withStartTime(begun).withProgress(sum.applyAsLong(Repair.EXAMINED),
                        name.equals(EncryptionJob.NAME) ? "object" : "chunk"));
        return view;
    }

    /** Each node scrubs and balances its own chunks. Only the leader encrypts. */
    private List<Job.Progress> progressOnAllNodes(String name, Job.Progress here) {
        Map<NodeId, Job.Progress> runs = new HashMap<>();
        if (name.equals(ChunkScrubber.NAME) || name.equals(Balancer.NAME)) {
            runs.putAll(Job.progress(nodes.cluster().registry(), name));
            runs.keySet().removeIf(nodes.cluster().conscience()::isRemoved);
        }
        runs.put(nodes.self(), here);
        return runs.values().stream().filter(run -> !run.reason().isEmpty()).toList();
    }

    @Override
    public List<JobView> listUnreadableJobs() {
        return JobView.forUnreadableRows(nodes.cluster().upkeep(), "upkeep");
    }
}
