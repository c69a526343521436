package io.spillway.system.thrasher;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

import io.spillway.system.appliance.PackagedAppliance;
import io.spillway.system.appliance.Snapshots;

import static org.assertj.core.api.Assertions.assertThat;

/** What people do to virtual machines: they snapshot, revert and clone them, and let their clocks go wrong. */
final class MachineFaults {
    static final List<Action> ALL = List.of(
            new Action("revert-site", 6, on -> canSnapshot(on, on.primary), MachineFaults::revertSite),
            new Action("clone", 7, on -> canSnapshot(on, on.primary) && on.primary.nodes.size() == 1,
                    MachineFaults::runClone),
            new Action("early-clone", 5,
                    on -> canSnapshot(on, on.primary) && on.primary.nodes.size() == 1 && SiteActions.canPromote(on),
                    MachineFaults::runEarlyClone),
            new Action("revert-member", 6, on -> canSnapshot(on, on.primary) && on.primary.nodes.size() >= 3,
                    MachineFaults::revertMember),
            new Action("revert-secondary", 6, on -> on.pairing.isPresent() && canSnapshot(on, on.secondary()),
                    MachineFaults::revertSecondary),
            // Only this build can be given a clock. The thrasher compares the sites' recovery point with its own.
            new Action("step-clock", 8, on -> on.hidesFaults() && on.build.equals(PackagedAppliance.lib())
                    && on.primary.nodes.size() == 1 && on.plan.sites() == 1, MachineFaults::stepClock));

    private MachineFaults() {}

    private static boolean canSnapshot(Deployment on, Site site) {
        return on.hidesFaults() && site.nodes.stream()
                .allMatch(node -> node.volumes.stream().allMatch(volume -> volume.startsWith(node.data)));
    }

    /** Copies the disks of running nodes as a hypervisor does: all at one moment, and without a shutdown. */
    private static Map<Site.Node, Path> snapshot(Deployment on, List<Site.Node> nodes) throws Exception {
        Map<Site.Node, Path> snapshots = new LinkedHashMap<>();
        for (Site.Node node : nodes) {
            node.process.freeze();
        }
        for (Site.Node node : nodes) {
            snapshots.put(node, Snapshots.copy(node.data, on.folder.resolve(on.newName("snapshot"))));
        }
        for (Site.Node node : nodes) {
            node.process.wake();
        }
        return snapshots;
    }

    /** Returns the state that the snapshots have replaced. */
    private static Map<Site.Node, Path> revert(Site site, Map<Site.Node, Path> snapshots) throws Exception {
        Map<Site.Node, Path> replaced = new LinkedHashMap<>();
        for (Map.Entry<Site.Node, Path> snapshot : snapshots.entrySet()) {
            snapshot.getKey().kill();
            replaced.put(snapshot.getKey(), Snapshots.revert(snapshot.getKey().data, snapshot.getValue()));
        }
        site.start();
        return replaced;
    }

    private static Map<Site.Node, Path> outdatedSnapshot(Deployment on) throws Exception {
        OperatorActions.tier(on);
        Map<Site.Node, Path> snapshots = snapshot(on, on.primary.nodes);
        ClientActions.write(on);
        if (on.pairing.isPresent()) {
            changeAccounts(on);
        }
        ProtectionActions.awaitRecoveryPoint(on);
        on.secure();
        return snapshots;
    }

    /**
     * Makes the primary announce its accounts in every namespace, which outdates earlier snapshots at the secondary.
     * Writes alone may not, because they may all go to unreplicated buckets.
     */
    private static void changeAccounts(Deployment on) throws Exception {
        Tenant tenant = on.tenants.getFirst();
        Client key = Client.of(on.primary.json(tenant.namespace, "key create --account", tenant.account));
        on.primary.run(tenant.namespace, "key delete", key.keyId());
    }

    /** Destroys the data of a copy, as a tester would who believes that it is separate. The model ignores all of it. */
    private static void emptyCopy(Deployment on, Site copy) throws Exception {
        for (ModelBucket bucket : ClientActions.writable(on)) {
            for (String key : bucket.keys()) {
                bucket.tenant.client.change(copy, "DELETE", bucket.path(key), "");
            }
            copy.attempt(bucket.tenant.namespace, "bucket history purge --yes", bucket.name, "--before", Instant.now());
        }
        for (Deployment.Target target : on.targets) {
            assertThat(copy.attempt(target.namespace(), "backup create --to", target.name()).code())
                    .as("the exit code of an outdated copy's backup to %s", target.name()).isNotZero();
        }
        Unavailable.await("the copy's alarm", () -> copy.attempt(Site.DEFAULT, "status --json").out(),
                status -> status.contains("timeline of target"));
        for (ModelBucket bucket : ClientActions.writable(on)) {
            Unavailable.await("the end of the copy's claim for " + bucket,
                    () -> copy.json(bucket.tenant.namespace, "bucket protection", bucket.name),
                    status -> !status.hasNonNull("recoveryPoint"));
        }
    }

    /** Reverts every node, works there, and then returns to the latest state. */
    private static void revertSite(Deployment on) throws Exception {
        Map<Site.Node, Path> latest = revert(on.primary, outdatedSnapshot(on));
        emptyCopy(on, on.primary);
        revert(on.primary, latest);
        Claims.auditAndCheck(on);
        checkSecondary(on);
    }

    private static void runClone(Deployment on) throws Exception {
        Path snapshot = outdatedSnapshot(on).get(on.primary.nodes.getFirst());
        try (Site clone = on.newSite(on.build)) {
            Files.move(snapshot, clone.newNode().data);
            clone.start();
            emptyCopy(on, clone);
            Claims.auditAndCheck(on);
        }
        checkSecondary(on);
    }

    /** The clone of a primary that is switched off takes over the secondary, and empties a bucket there. */
    private static void runEarlyClone(Deployment on) throws Exception {
        var bucket = new ModelBucket(on.any(on.tenants), on.newName("both") + "-cloned");
        String namespace = bucket.tenant.namespace;
        if (!on.primary.json(namespace, "site status").hasNonNull("endpoint")) {
            on.note("the secondary opens the connections, so it would not reach a clone");
            return;
        }
        bucket.create(on.primary);
        on.model.buckets.add(bucket);
        for (int i = 0; i < 4; i++) {
            ClientActions.put(on, bucket, "kept/" + i);
        }
        on.secure();
        on.primary.close();
        try (Site clone = on.newSite(on.build)) {
            Snapshots.copy(on.primary.nodes.getFirst().data, clone.newNode().data);
            clone.start();
            for (String key : bucket.keys()) {
                bucket.tenant.client.change(clone, "DELETE", bucket.path(key), "");
            }
            on.synchronise();
        }
        on.primary.start();
        Unavailable.await("the secondary's alarm", () -> on.secondary().json(namespace, "site status"),
                status -> status.path("problem").asText().contains("reverted to a snapshot or cloned"));

        on.secondary().run(namespace, "site promote --lost --yes --accept unreplicated-buckets");
        Unavailable.await("the versions that the clone deleted",
                () -> on.secondary().json(namespace, "site divergent list", bucket.name).size(),
                count -> count >= bucket.keys().size());
        on.secondary().attempt(namespace, "site divergent take --all", bucket.name);
        Thrasher.require(on.model.violations(on.secondary(), bucket, _ -> false));
        on.primary.close();
        SiteActions.promote(on, "site promote --lost --yes");
        SiteActions.abandonSecondary(on);
    }

    private static void revertMember(Deployment on) throws Exception {
        Site.Node member = on.any(on.primary.nodes);
        on.note(member.toString());
        Map<Site.Node, Path> snapshot = snapshot(on, List.of(member));
        ClientActions.write(on);
        ProtectionActions.awaitRecoveryPoint(on);
        on.secure();
        revert(on.primary, snapshot);
        NodeFaults.afterLoss(on);
    }

    private static void revertSecondary(Deployment on) throws Exception {
        on.synchronise();
        Map<Site.Node, Path> snapshots = snapshot(on, on.secondary().nodes);
        ClientActions.work(on);
        ClientActions.write(on);
        on.synchronise();
        revert(on.secondary(), snapshots);
        checkSecondary(on);
    }

    private static void checkSecondary(Deployment on) throws Exception {
        on.synchronise();
        for (ModelBucket bucket : ClientActions.writable(on)) {
            if (on.pairing.isPresent() && bucket.home.isEmpty()) {
                Thrasher.require(on.model.violations(on.secondary(), bucket, _ -> false));
            }
        }
    }

    /** The offset stays within the 15 minutes that request signatures allow. */
    private static void stepClock(Deployment on) throws Exception {
        Duration offset = Duration.ofMinutes(on.any(List.of(10, 10, 2, -10)));
        on.note("the clock is off by " + offset);
        on.primary.nodes.getFirst().withClockOffset(offset, () -> {
            ClientActions.write(on);
            on.secure();
            return null;
        });
        ClientActions.write(on);
        Claims.auditAndCheck(on);
        ProtectionActions.rollBack(on);
    }
}
