package io.spillway.system.thrasher;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

import io.spillway.system.command.CommandProcess;
import io.spillway.system.thrasher.Plan.Feature;

import static org.assertj.core.api.Assertions.assertThat;

/** Faults within a site, and their repair by the manual. */
final class NodeFaults {
    static final List<Action> ALL = List.of(new Action("kill", 4, on -> underLoad(on, NodeFaults::kill)),
            new Action("kill-all", 2, on -> underLoad(on, NodeFaults::killAll)),
            new Action("pause", 3, on -> underLoad(on, NodeFaults::pause)),
            new Action("slow-target", 5, on -> on.cloud.isPresent(), NodeFaults::slowTarget),
            new Action("lose-disk", 3, NodeFaults::loseDisk),
            new Action("lose-node", 4, on -> on.primary.nodes.size() >= 3, NodeFaults::loseNode));

    /** Longer than an election timeout. */
    private static final Duration PAUSE = Duration.ofSeconds(4);

    private NodeFaults() {}

    /** Runs a fault while a policy tiers and a client writes. The keys are new, since a failed attempt may land late. */
    private static void underLoad(Deployment on, Action.Body fault) throws Exception {
        ModelBucket bucket = on.any(ClientActions.writable(on));
        Random random = new Random(on.random.nextLong());
        String prefix = ModelBucket.COLD + on.newName("load") + "-";
        on.primary.run(bucket.tenant.namespace, "policy run", OperatorActions.policyOf(bucket));
        var begun = new CountDownLatch(1);
        try (ExecutorService thread = Executors.newVirtualThreadPerTaskExecutor()) {
            Future<?> writes = thread.submit(() -> {
                for (int i = 0; i < 6; i++) {
                    try {
                        bucket.put(on.primary, prefix + i, ClientActions.body(random), ModelBucket.Upload.SINGLE);
                    } finally {
                        begun.countDown();
                    }
                }
                return null;
            });
            begun.await();
            fault.run(on);
            writes.get();
        }
    }

    private static void kill(Deployment on) throws Exception {
        Site site = on.any(on.sites());
        Site.Node node = on.any(site.nodes);
        on.note("kill " + node);
        node.kill();
        site.start();
    }

    static void killAll(Deployment on) throws Exception {
        on.primary.close();
        on.primary.start();
    }

    private static void pause(Deployment on) throws Exception {
        Site site = on.any(on.sites());
        Site.Node node = on.any(site.nodes);
        on.note("pause " + node);
        node.serving = false;
        node.process.freeze();
        Thread.sleep(PAUSE);
        node.process.wake();
        node.serving = true;
        site.awaitNodes();
    }

    /** Clients overwrite and delete objects that are on their way, or a node dies meanwhile. */
    private static void slowTarget(Deployment on) throws Exception {
        Relay cloud = on.cloud.orElseThrow();
        cloud.latency = Duration.ofMillis(300);
        ClientActions.write(on);
        for (Tenant tenant : on.tenants) {
            on.primary.run(tenant.namespace, "policy run", tenant.account + "-t0");
        }
        ClientActions.write(on);
        if (on.random.nextBoolean()) {
            kill(on);
        }
        on.check(_ -> false);
        cloud.latency = on.latency();
    }

    private static void loseDisk(Deployment on) throws Exception {
        Site.Node node = on.any(on.primary.nodes);
        Path disk = on.any(node.volumes);
        on.note(on.folder.relativize(disk).toString());
        String id = OperatorActions.volume(on.primary, disk).get("volume").asText();
        Files.move(disk, on.folder.resolve(on.newName("lost-disk")));
        on.primary.run(Site.DEFAULT, "volume abandon --yes", id);
        node.stop();
        Files.createDirectories(disk);
        CommandProcess init = on.primary.offline("node init", node.configuration());
        assertThat(init.code()).as("%s", init).isZero();
        on.primary.start();
        afterLoss(on);
    }

    private static void loseNode(Deployment on) throws Exception {
        Site.Node node = on.any(on.primary.nodes);
        on.note(node.toString());
        String id = OperatorActions.volume(on.primary, node.volumes.getFirst()).get("node").asText();
        node.kill();
        Files.move(node.data, on.folder.resolve(on.newName("lost-node")));
        node.volumes.removeIf(volume -> !volume.startsWith(node.data));
        node.join(on.primary.json(Site.DEFAULT, "node replace", id).get("token").asText());
        on.primary.awaitNodes();
        afterLoss(on);
    }

    /** Redundancy has to cover the first loss. A second one may come before repair has finished. */
    static void afterLoss(Deployment on) throws Exception {
        boolean covered = on.has(Feature.REDUNDANCY) && on.primary.pristine;
        on.primary.pristine = false;
        on.check(fact -> !covered && !fact.tiered);
        on.model.discardLost(on.primary);
    }
}
