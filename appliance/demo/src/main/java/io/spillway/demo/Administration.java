package io.spillway.demo;

import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

import io.spillway.admin.AdminClient;
import io.spillway.admin.AdminClient.RefusedException;
import io.spillway.admin.AdminClient.UnreachableException;
import io.spillway.admin.CheckAnswer;
import io.spillway.admin.ClusterAnswer;
import io.spillway.admin.GroupsAnswer;
import io.spillway.admin.LeftBehindAnswer;
import io.spillway.admin.PlanAnswer;
import io.spillway.admin.RunAnswer;
import io.spillway.admin.SiteAnswer;
import io.spillway.admin.SiteAnswer.ProofAnswer;
import io.spillway.admin.TargetAnswer;
import io.spillway.admin.call.ClusterCalls;
import io.spillway.admin.call.PolicyCalls;
import io.spillway.admin.call.SiteCalls;
import io.spillway.admin.call.TargetCalls;
import io.spillway.cluster.api.account.CredentialsException;
import io.spillway.cluster.datadirectory.AdminToken;
import io.spillway.cluster.datadirectory.DataDirectory.DataDirectoryException;
import io.spillway.cluster.datadirectory.RunFile;

/** The demo's calls of the administration API. */
final class Administration implements AutoCloseable {
    private static final long POLL_MILLIS = 50;
    /** A call that long, so that progress is seen. */
    private static final int SETTLE_SECONDS = 1;
    /** Hundreds of megabytes at the pace of a slow disk. */
    private static final Duration LONGEST_RUN = Duration.ofMinutes(30);

    private final AdminClient client;

    private Administration(AdminClient client) {
        this.client = client;
    }

    /** Of the appliance on this data directory, over TLS if it speaks that. */
    static Administration of(Path data) throws DemoException {
        try {
            RunFile running = RunFile.read(data).orElseThrow(() -> new DemoException("no appliance runs on " + data));
            return new Administration(AdminClient.at(running.admin(), AdminToken.read(data), running.certificate()));
        } catch (CredentialsException | DataDirectoryException | UnreachableException e) {
            throw new DemoException("the appliance's administration cannot be reached: " + e.getMessage(), e);
        }
    }

    TargetAnswer addTarget(String name, DemoCloud cloud) throws UnreachableException, RefusedException {
        return client.call(TargetCalls.add(cloud.request(name)));
    }

    /** How many calls a second the appliance may make of a target. */
    void pace(String target, String calls) throws UnreachableException, RefusedException {
        client.execute(TargetCalls.setRateLimit(target, calls));
    }

    CheckAnswer check(String policy) throws UnreachableException, RefusedException {
        return client.call(PolicyCalls.check(policy));
    }

    /** What the policy would change; the plan is complete. */
    PlanAnswer plan(String policy) throws UnreachableException, RefusedException, DemoException, InterruptedException {
        PlanAnswer plan = client.call(PolicyCalls.startPlan(policy));
        while (plan.state().equals("running")) {
            TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
            plan = client.call(PolicyCalls.plan(plan.plan()));
        }
        if (plan.problem() != null) {
            throw new DemoException("the plan ended early: " + plan.problem());
        }
        return plan;
    }

    /** Puts in force what was planned. */
    void apply(PlanAnswer plan) throws UnreachableException, RefusedException {
        client.execute(PolicyCalls.applyPlan(plan.plan()));
    }

    /** Begins a run and does not wait for it. */
    RunAnswer begin(String policy, Instant at) throws UnreachableException, RefusedException {
        return client.call(PolicyCalls.startRun(policy, at.toString())).run();
    }

    RunAnswer look(RunAnswer run) throws UnreachableException, RefusedException {
        return client.call(PolicyCalls.run(run.policy(), run.run()));
    }

    /** Runs a policy and waits until no move is open and no release due. */
    RunAnswer runToTheEnd(String policy, Instant at, Consumer<RunAnswer> seen)
            throws UnreachableException, RefusedException, DemoException, InterruptedException {
        long end = System.nanoTime() + LONGEST_RUN.toNanos();
        RunAnswer run = over(begin(policy, at));
        while (!Boolean.TRUE.equals(run.settled())) {
            if (System.nanoTime() - end > 0) {
                throw new DemoException("the run did not come to its end within " + LONGEST_RUN.toMinutes()
                        + " minutes; look at: spillway status and spillway target list");
            }
            run = client.call(PolicyCalls.settle(run.policy(), run.run(), SETTLE_SECONDS));
            seen.accept(run);
        }
        if (!run.problems().isEmpty()) {
            throw new DemoException("the run has problems: " + String.join("; ", run.problems()));
        }
        return run;
    }

    /** Answers a token by which a node can join. */
    String inviteNode(Map<String, String> wish) throws UnreachableException, RefusedException {
        return client.call(ClusterCalls.invite(wish))
                .token();
    }

    GroupsAnswer groups() throws UnreachableException, RefusedException {
        return client.call(ClusterCalls.groups());
    }

    void rebalance() throws UnreachableException, RefusedException {
        client.execute(ClusterCalls.rebalance());
    }

    void removeNode(String node) throws UnreachableException, RefusedException {
        client.execute(ClusterCalls.removeNode(node));
    }

    ClusterAnswer cluster() throws UnreachableException, RefusedException {
        return client.call(ClusterCalls.nodes());
    }

    /** Has the appliance wait for another one that it is to follow; answers the invitation. */
    String inviteSite() throws UnreachableException, RefusedException {
        return client.call(SiteCalls.invite()).token();
    }

    /** Has a site that waits for it follow this one, with all its buckets. */
    void addSite(String name, URI endpoint, String invitation, String self)
            throws UnreachableException, RefusedException {
        client.execute(SiteCalls.add(name, endpoint.toString(), invitation, self, false, List.of()));
        client.execute(SiteCalls.replicate(List.of("*")));
    }

    SiteAnswer site() throws UnreachableException, RefusedException {
        return client.call(SiteCalls.status());
    }

    /** Has this site take the writes without asking the other one. */
    void promoteWithoutTheOther() throws UnreachableException, RefusedException {
        client.execute(SiteCalls.promote(true));
    }

    /** Compares both sites, and has what differs sent again. */
    ProofAnswer compareSites() throws UnreachableException, RefusedException {
        return client.call(SiteCalls.verify());
    }

    /** The keys of what this site alone had in a bucket when the other one was chosen. */
    Set<String> leftBehind(String bucket) throws UnreachableException, RefusedException {
        Set<String> keys = new HashSet<>();
        Map<String, String> from = Map.of("bucket", bucket);
        LeftBehindAnswer page;
        do {
            page = client.call(SiteCalls.leftBehind(from));
            page.objects().stream().filter(left -> left.change() == null).map(LeftBehindAnswer.Left::key)
                    .forEach(keys::add);
            from = Map.of("bucket", bucket, "from", String.valueOf(page.next()));
        } while (page.next() != null);
        return keys;
    }

    @Override
    public void close() {
        client.close();
    }

    private RunAnswer over(RunAnswer begun)
            throws UnreachableException, RefusedException, DemoException, InterruptedException {
        RunAnswer run = begun;
        while (run.isOpen()) {
            TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
            run = look(run);
        }
        if (run.problem() != null) {
            throw new DemoException("the run ended early: " + run.problem());
        }
        return run;
    }

    /**
     * How far the moves of a run's rules have come.
     *
     * @param moved whose bytes are in the cloud and committed
     * @param released of those, whose local bytes have been given up
     * @param open that are still to be moved
     */
    record MoveCount(long moved, long released, long open) {
        private static final List<String> OPEN = List.of("planned", "uploading", "uploaded", "verified");

        static MoveCount of(RunAnswer run) {
            long released = states(run, List.of("released"));
            return new MoveCount(released + states(run, List.of("committed")), released, states(run, OPEN));
        }

        private static long states(RunAnswer run, List<String> names) {
            return run.rules().stream().map(RunAnswer.Rule::states).map(Map::entrySet).flatMap(Set::stream)
                    .filter(entry -> names.contains(entry.getKey())).mapToLong(Map.Entry::getValue).sum();
        }
    }
}
