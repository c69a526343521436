package io.spillway.demo;

import java.net.URI;
import java.nio.file.Path;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

import io.spillway.admin.ActivityAnswer;
import io.spillway.admin.AdminClient;
import io.spillway.admin.AdminClient.RefusedException;
import io.spillway.admin.AdminClient.UnreachableException;
import io.spillway.admin.ClusterAnswer;
import io.spillway.admin.GroupsAnswer;
import io.spillway.admin.LeftBehindAnswer;
import io.spillway.admin.PlanAnswer;
import io.spillway.admin.ProtectionAnswer;
import io.spillway.admin.RunAnswer;
import io.spillway.admin.SiteAnswer;
import io.spillway.admin.SiteAnswer.ProofAnswer;
import io.spillway.admin.TargetAnswer;
import io.spillway.admin.TransferAnswer;
import io.spillway.admin.WorkState;
import io.spillway.admin.call.AccessCalls;
import io.spillway.admin.call.ClusterCalls;
import io.spillway.admin.call.PolicyCalls;
import io.spillway.admin.call.ProtectionCalls;
import io.spillway.admin.call.SiteCalls;
import io.spillway.admin.call.TargetCalls;
import io.spillway.admin.call.TransferCalls;
import io.spillway.cluster.api.account.CredentialsException;
import io.spillway.cluster.api.verdict.Depth;
import io.spillway.cluster.datadirectory.AdminToken;
import io.spillway.cluster.datadirectory.DataDirectory.DataDirectoryException;
import io.spillway.cluster.datadirectory.RunFile;

/** The demo's calls of the administration API. */
final class Administration implements AutoCloseable {
    private static final long POLL_MILLIS = 50;

    private final AdminClient client;

    private Administration(AdminClient client) {
        this.client = client;
    }

    /** Connects to the appliance that runs on this data directory, over TLS if enabled. */
    static Administration of(Path data) throws DemoException {
        try {
            RunFile running = RunFile.read(data).orElseThrow(() -> new DemoException("no appliance runs on " + data));
            return new Administration(AdminClient.at(running.admin(), AdminToken.read(data), running.certificate()));
        } catch (CredentialsException | DataDirectoryException | UnreachableException e) {
            throw new DemoException("the admin API is unreachable: " + e.getMessage(), e);
        }
    }

    /** Adds the first target, and confirms its recovery key. The tours that use this restore nothing. */
    void addTarget(String name, DemoCloud cloud) throws UnreachableException, RefusedException {
        TargetAnswer added = client.call(TargetCalls.add(cloud.toTargetRequest(name)));
        client.execute(AccessCalls.checkWholeRecoveryKey(String.valueOf(added.recoveryKey())));
    }

    TransferAnswer newestTransfer() throws UnreachableException, RefusedException {
        return client.call(TransferCalls.list())[0];
    }

    ProtectionAnswer protection(String bucket) throws UnreachableException, RefusedException {
        return client.call(ProtectionCalls.show(bucket));
    }

    /** Plans the policy change and waits for the complete plan. */
    PlanAnswer plan(String policy) throws UnreachableException, RefusedException, DemoException, InterruptedException {
        PlanAnswer plan = client.call(PolicyCalls.startPlan(policy));
        while (plan.state() == WorkState.RUNNING) {
            TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
            plan = client.call(PolicyCalls.plan(plan.plan()));
        }
        if (plan.problem() != null) {
            throw new DemoException("the plan ended early: " + plan.problem());
        }
        return plan;
    }

    void apply(PlanAnswer plan) throws UnreachableException, RefusedException {
        client.execute(PolicyCalls.applyPlan(plan.plan()));
    }

    /** Begins a run and does not wait for it. */
    RunAnswer startRun(String policy, Instant at) throws UnreachableException, RefusedException {
        return client.call(PolicyCalls.startRun(policy, at.toString())).run();
    }

    RunAnswer refreshRun(RunAnswer run) throws UnreachableException, RefusedException {
        return client.call(PolicyCalls.run(run.policy(), run.run()));
    }

    /** Returns the bytes that policy runs have moved since the node started, including unfinished uploads. */
    long movedBytes() throws UnreachableException, RefusedException {
        return Stream.of(client.call(TransferCalls.activity())).filter(activity -> activity.kind().equals("policy"))
                .mapToLong(ActivityAnswer::bytes).sum();
    }

    /** Returns a join token for a new node. */
    String inviteNode(Map<String, String> options) throws UnreachableException, RefusedException {
        return client.call(ClusterCalls.invite(options))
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

    /** Prepares this appliance to become a secondary site, and returns the invitation. */
    String inviteSite() throws UnreachableException, RefusedException {
        return client.call(SiteCalls.invite()).token();
    }

    /** Adds a secondary site and replicates all buckets to it. */
    void addSite(String name, URI endpoint, String invitation, String self)
            throws UnreachableException, RefusedException {
        client.execute(SiteCalls.add(name, endpoint.toString(), invitation, self, false, List.of(), Map.of()));
        client.execute(SiteCalls.replicate(List.of("*")));
    }

    SiteAnswer site() throws UnreachableException, RefusedException {
        return client.call(SiteCalls.status());
    }

    /** Promotes this site to primary without contacting the other site. */
    void forcePromote() throws UnreachableException, RefusedException {
        client.execute(SiteCalls.promote(true, List.of()));
    }

    /** Compares both sites, and has what differs sent again. */
    ProofAnswer compareSites() throws UnreachableException, RefusedException {
        return client.call(SiteCalls.verify(List.of(), Depth.LISTING));
    }

    /** Returns the keys that this site had not replicated at the time of the failover. */
    Set<String> listUnreplicatedKeys(String bucket) throws UnreachableException, RefusedException {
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

    /**
     * How far the moves of a run's rules have come.
     *
     * @param moved the moves that are committed
     * @param released the committed moves whose local copy is released
     * @param open the moves that are not yet committed
     */
    record MoveCount(long moved, long released, long open) {
        static MoveCount of(RunAnswer run) {
            long released = countInStates(run, List.of("released"));
            return new MoveCount(released + countInStates(run, List.of("committed")), released,
                    countInStates(run, List.of("planned", "uploading", "uploaded", "verified")));
        }

        private static long countInStates(RunAnswer run, List<String> names) {
            return run.rules().stream().map(RunAnswer.Rule::states).map(Map::entrySet).flatMap(Set::stream)
                    .filter(entry -> names.contains(entry.getKey())).mapToLong(Map.Entry::getValue).sum();
        }
    }
}
