package io.spillway.cluster.directory.engine.placement;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.stream.Gatherers;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.change.Origin;
import io.spillway.cluster.api.job.JobHistory;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.registry.StateStore;
import io.spillway.cluster.directory.ContainerEntries.ContainerEntry;
import io.spillway.cluster.directory.FileCommand.Handoff;
import io.spillway.cluster.directory.FileCommand.Handoff.Step;
import io.spillway.cluster.directory.NamespaceCommand;
import io.spillway.cluster.directory.Outcome;
import io.spillway.cluster.directory.Refusal;
import io.spillway.cluster.directory.container.ContainerReads;
import io.spillway.cluster.directory.engine.hosting.RootView;
import io.spillway.cluster.directory.engine.protocol.NodeCalls;
import io.spillway.cluster.directory.engine.protocol.RemoteGroup;
import io.spillway.cluster.directory.engine.routing.DirectoryRouter;
import io.spillway.cluster.directory.engine.routing.RoutedProposal;
import io.spillway.cluster.directory.topology.BucketHome;
import io.spillway.cluster.directory.topology.BucketLoad;
import io.spillway.cluster.directory.topology.GroupMap;
import io.spillway.cluster.directory.topology.GroupMap.Group;
import io.spillway.cluster.directory.topology.GroupMap.Replica;
import io.spillway.cluster.directory.topology.GroupPlanner;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Moves buckets between groups, one at a time, on the root's leader. One conditional write of the {@link BucketHome}
 * decides each move. A leader that finds an undecided move aborts it and begins again; it completes a decided one.
 */
public final class BucketMoves {
    private static final Logger LOG = LoggerFactory.getLogger(BucketMoves.class);
    private static final String REQUEST_PREFIX = GroupMap.PREFIX + "move/";
    /** A bucket is frozen only after catch-up rounds this short, so that its pause is short too. */
    private static final Duration SHORT_ROUND = Duration.ofMillis(700);
    /** If a copy has not caught up by then, the bucket is written faster than it can be followed. */
    private static final Duration COPY_TIMEOUT = Duration.ofHours(12);
    private static final Duration RETRY_DELAY = Duration.ofSeconds(5);
    private static final int MAX_CONCURRENT_REQUESTS = 64;

    private final DirectoryRouter router;
    private final RootView root;
    private final Groups groups;
    private final JobHistory history;
    /** The last failure of each pending move. */
    private final Map<ContainerRef, Failure> failures = new ConcurrentHashMap<>();

    private volatile Duration lastPause = Duration.ZERO;
    private volatile Consumer<String> observer = _ -> {};

    /** @param problem why the last attempt failed */
    public record Request(ContainerRef bucket, int to, Optional<String> problem) {}

    private record Failure(String message, long at) {}

    BucketMoves(DirectoryRouter router, Groups groups, StateStore state) {
        this.router = router;
        this.root = router.root();
        this.groups = groups;
        this.history = new JobHistory(state);
    }

    /** Lets tests crash nodes between the steps. */
    public void setStepObserver(Consumer<String> steps) {
        observer = steps;
    }

    /** How long the last moved bucket was frozen. */
    public Duration lastPause() {
        return lastPause;
    }

    public List<Request> pending() {
        return root.namespace().settings(REQUEST_PREFIX).entrySet().stream().map(row -> {
            ContainerRef bucket = new ContainerRef(row.getKey().substring(REQUEST_PREFIX.length()));
            return new Request(bucket, Integer.parseInt(row.getValue()),
                    Optional.ofNullable(failures.get(bucket)).map(Failure::message));
        }).toList();
    }

    /** Queues a move, in place of an earlier request. Naming the bucket's own group cancels that one. */
    public void requestMove(ContainerRef bucket, int to) throws ObjectStoreException {
        if (root.map().group(to).id() == GroupMap.ROOT_GROUP
                && root.bucketHomeOf(bucket).group() != GroupMap.ROOT_GROUP) {
            throw new IllegalArgumentException("the root group accepts no new buckets; specify another group");
        }
        boolean cancels = root.bucketHomeOf(bucket).group() == to
                && pending().stream().anyMatch(move -> move.bucket.equals(bucket) && move.to != to);
        Outcome.Applied _ = storeMoveRequest(bucket, to).applied();
        if (cancels) {
            history.save(cancellationKey(bucket), Integer.toString(to));
        }
    }

    /** Whether the bucket's last move was cancelled. */
    public boolean isCancelled(ContainerRef bucket) {
        return history.find(cancellationKey(bucket)).isPresent();
    }

    private static String cancellationKey(ContainerRef bucket) {
        return JobHistory.CANCELLED + "move:" + bucket.value();
    }

    private Outcome storeMoveRequest(ContainerRef bucket, int to) {
        return router.propose(
                new NamespaceCommand.KeepSetting(REQUEST_PREFIX + bucket.value(), Optional.of(Integer.toString(to))));
    }

    /** Queues the moves that empty the root and level the other groups. */
    public void rebalance() throws ObjectStoreException {
        List<Integer> open = groups.acceptingBuckets();
        if (open.isEmpty()) {
            throw new IllegalArgumentException(
                    "no other group is ready; a cluster gets more groups when it has more than three nodes");
        }
        for (Outcome outcome : BucketLoad.rebalance(groups.loads(), open).entrySet().stream()
                .gather(Gatherers.mapConcurrent(MAX_CONCURRENT_REQUESTS,
                        move -> storeMoveRequest(move.getKey(), move.getValue())))
                .toList()) {
            Outcome.Applied _ = outcome.applied();
        }
    }

    /** Processes the pending moves, starting with those whose buckets may be frozen. */
    public void run() {
        if (!root.map().exists() || !root.leads()) {
            failures.clear();
            return;
        }
        for (Request request : pending().stream().sorted(Comparator.comparing(each -> isSettled(each.bucket)))
                .toList()) {
            Failure failed = failures.get(request.bucket);
            if (!root.leads() || Thread.currentThread().isInterrupted()) {
                return;
            }
            try {
                if (failed == null || !isSettled(request.bucket)
                        || System.nanoTime() - failed.at > RETRY_DELAY.toNanos()) {
                    processRequest(request);
                    failures.remove(request.bucket);
                }
            } catch (IOException e) {
                if (failures.put(request.bucket,
                        new Failure(String.valueOf(e.getMessage()), System.nanoTime())) == null) {
                    LOG.warn("Bucket {} has not moved to group {}; retrying: {}", bucketName(request.bucket),
                            request.to,
                            e.getMessage());
                }

            }
        }
    }

    /** A bucket whose move has failed may be frozen, and must not wait for the copies of others. */
    private void settleFailed(ContainerRef moving) {
        for (ContainerRef bucket : failures.keySet()) {
            try {
                if (!bucket.equals(moving)) {
                    finishOrAbortMove(bucket);
                }
            } catch (IOException e) {
                LOG.debug("The move of bucket {} cannot be settled yet", bucket, e);
            }
        }
    }

    private String bucketName(ContainerRef bucket) {
        return root.namespace().byRef(bucket).map(entry -> entry.name().value()).orElse(bucket.value());
    }

    private boolean isSettled(ContainerRef bucket) {
        return root.bucketHomeOf(bucket).phase() == BucketHome.Phase.SETTLED;
    }

    private boolean isQueued(Request request) {
        return root.namespace().setting(REQUEST_PREFIX + request.bucket.value())
                .equals(Optional.of(Integer.toString(request.to)));
    }

    private boolean isWanted(Request request) {
        return root.leads() && isQueued(request)
                && root.namespace().byRef(request.bucket)
                        .filter(entry -> entry.state() != ContainerEntry.State.DRAINING).isPresent();
    }

    private void processRequest(Request request) throws IOException {
        finishOrAbortMove(request.bucket);
        if (root.bucketHomeOf(request.bucket).group() != request.to && isWanted(request)) {
            try {
                move(request);
            } finally {
                finishOrAbortMove(request.bucket);
            }
        }
        if (isQueued(request)) {
            groups.swapSetting(REQUEST_PREFIX + request.bucket.value(), Integer.toString(request.to), "");
        }
    }

    private void move(Request request) throws IOException {
        ContainerRef bucket = request.bucket;
        Group destination = root.map().group(request.to);
        if (destination.changing() || !destination.members().stream().allMatch(groups.survey()::isRunning)) {
            throw new IOException("group " + request.to + " lacks a member, or is changing its members");
        }
        try {
            long _ = router.read(bucket, ContainerReads::lastChange);
            if (isQueued(request)) {
                history.delete(cancellationKey(bucket));
            }
        } catch (ObjectStoreException e) {
            throw new IOException(e.getMessage(), e);
        }
        BucketHome settled = root.bucketHomeOf(bucket);
        BucketHome home = swapHome(bucket, settled, settled.copyingTo(request.to));
        var move = new NodeCalls.Move(bucket, home.move(), home.group());
        proposeStep(request.to, new Handoff(bucket, home.move(), Step.EXPECT));
        long deadline = System.nanoTime() + COPY_TIMEOUT.toNanos();
        // A round can end an earlier, long one, so only the second short round in a row proves a short backlog.
        for (int shortRounds = 0; shortRounds < 2;) {
            settleFailed(bucket);
            long begun = System.nanoTime();
            shortRounds = stageOnDestination(destination, move, false)
                    && System.nanoTime() - begun < SHORT_ROUND.toNanos()
                            ? shortRounds + 1
                            : 0;
            if (!isWanted(request) || begun - deadline > 0 || !root.map().group(request.to).equals(destination)) {
                throw new IOException("the copy was cancelled, or cannot keep up with the bucket's writes");
            }
        }
        observer.accept("COPIED");
        long frozen = System.nanoTime();
        proposeStep(home.group(), new Handoff(bucket, home.move(), Step.FREEZE));
        if (!stageOnDestination(destination, move, true)) {
            throw new IOException("the last changes took too long to copy");
        }
        observer.accept("STAGED");
        proposeStep(request.to, new Handoff(bucket, home.move(), Step.ADOPT));
        BucketHome _ = swapHome(bucket, home, home.committed());
        proposeStep(request.to, new Handoff(bucket, home.move(), Step.RESUME));
        lastPause = Duration.ofNanos(System.nanoTime() - frozen);

        LOG.info("Bucket {} moved from group {} to group {}, and paused for {} ms", bucketName(bucket), home.group(),
                request.to,
                lastPause.toMillis());
    }

    private boolean stageOnDestination(Group destination, NodeCalls.Move move, boolean frozen) throws IOException {
        try {
            return !destination.members().stream().gather(Gatherers.mapConcurrent(GroupPlanner.GROUP_SIZE, member -> {
                try {
                    return root.others()
                            .nodeCallsTo(member.address(), frozen ? SHORT_ROUND.multipliedBy(2) : RemoteGroup.TIMEOUT)
                            .stage(destination.id(), move, frozen);
                } catch (IOException e) {
                    throw new UncheckedIOException(member.address() + " cannot copy the bucket: " + e.getMessage(), e);
                }
            })).toList().contains(false);
        } catch (UncheckedIOException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    private void finishOrAbortMove(ContainerRef bucket) throws IOException {
        BucketHome home = root.bucketHomeOf(bucket);
        if (home.phase() == BucketHome.Phase.COPYING) {
            home = swapHome(bucket, home, home.aborted());
            var move = new NodeCalls.Move(bucket, home.move(), home.group());
            root.map().group(home.other()).members()
                    .forEach(member -> Thread.startVirtualThread(() -> discardStagedFile(member, move)));
        }
        if (home.phase() == BucketHome.Phase.DECIDED) {
            proposeStep(home.group(), new Handoff(bucket, home.move(), Step.RESUME));
            proposeStep(home.other(), new Handoff(bucket, home.move(), Step.EVICT));
            BucketHome _ = swapHome(bucket, home, home.settled());
        }
    }

    private void discardStagedFile(Replica member, NodeCalls.Move move) {
        try {
            root.others().nodeCallsTo(member.address(), RemoteGroup.TIMEOUT).unstage(move);
        } catch (IOException e) {
            LOG.debug("{} drops its copy at the next move or start", member.address(), e);
        }
    }

    private BucketHome swapHome(ContainerRef bucket, BucketHome from, BucketHome to) throws IOException {
        groups.swapSetting(BucketHome.PREFIX + bucket.value(), from.text(), to.text());
        observer.accept(to.phase().name());
        return to;
    }

    private void proposeStep(int group, Handoff step) throws IOException {
        Outcome outcome = new RoutedProposal(router.hosted(), router.newOperation(), Origin.APPLIANCE, step,
                OptionalLong.of(root.term()))
                .sendTo(group, System.nanoTime() + RemoteGroup.DOWN_AFTER.toNanos());
        if (!(outcome instanceof Outcome.Refused(Refusal refusal) && isNeedless(step.step(), refusal))) {
            try {
                Outcome.Applied _ = outcome.applied();
            } catch (ObjectStoreException e) {
                throw new IOException(
                        "group " + group + " did not take the step " + step.step() + ": " + e.getMessage(), e);
            }
        }
        observer.accept(step.step().name());
    }

    /**
     * A destination that the move never reached has nothing to evict, and a bucket that was given up as lost has
     * nothing to resume.
     */
    private static boolean isNeedless(Step step, Refusal refusal) {
        return refusal instanceof Refusal.Damaged
                ? step == Step.RESUME || step == Step.EVICT
                : step == Step.EVICT
                        && (refusal instanceof Refusal.NoSuchContainer || refusal instanceof Refusal.ConditionFailed);
    }
}
