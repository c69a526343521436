package io.spillway.tier.restore;

import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

import io.spillway.cloud.api.CloudKey;
import io.spillway.cloud.api.CloudStore;
import io.spillway.cloud.api.Listing;
import io.spillway.cloud.api.owner.Owner;
import io.spillway.cloud.api.owner.TargetOwnership;
import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.history.History;
import io.spillway.cluster.api.job.JobAction;
import io.spillway.cluster.api.job.JobContract;
import io.spillway.cluster.api.job.JobRunner;
import io.spillway.cluster.api.job.JobState;
import io.spillway.cluster.api.object.ObjectStat;
import io.spillway.cluster.api.object.ObjectStore;
import io.spillway.policy.Policy.PolicyVersion;
import io.spillway.tier.fault.Failpoints;
import io.spillway.tier.move.PackLimits;
import io.spillway.tier.node.FaultyCloud;
import io.spillway.tier.node.FolderTarget;
import io.spillway.tier.node.Policies;
import io.spillway.tier.node.TestNode;
import io.spillway.tier.protect.Rollback;
import io.spillway.tier.protect.RollbackJobs;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;

import static org.assertj.core.api.Assertions.assertThat;

/** A node whose policy protects its bucket. The test makes the rounds. */
abstract class ProtectedScenario extends RestoreScenario {
    static final String HISTORY = "{ history: 7d }";
    static final String BOTH = "{ target: cold, every: 1h, history: 7d }";
    /** More than one metachunk. */
    static final int LARGE = 200_000;
    /** Too large to be inline. */
    static final int SMALL = 10_000;

    final FaultyCloud.Faults faults = new FaultyCloud.Faults();
    final AtomicInteger requests = new AtomicInteger();
    TestNode node;
    ContainerRef bucket;
    /** Listings show these objects in an archive class. */
    final Set<CloudKey> archivedKeys = ConcurrentHashMap.newKeySet();
    private long version;

    @Override
    TestNode open() throws Exception {
        TestNode opened = TestNode.open(folder,
                new TestNode.Setup(new FolderTarget(), clock, Failpoints.NONE, store -> counted(faults.apply(store)))
                        .withPacks(new PackLimits(128 << 10, 100, TestNode.DEAD)));
        Owner _ = TargetOwnership.of(opened.cloud()).claim(TestNode.CLUSTER.value());
        return opened;
    }

    private List<Listing.Item> markArchived(List<?> items) {
        return items.stream().map(Listing.Item.class::cast)
                .map(item -> item instanceof Listing.Stored stored && archivedKeys.contains(stored.key())
                        ? new Listing.Stored(stored.ref(), stored.length(), stored.modified(), true)
                        : item)
                .toList();
    }

    private CloudStore counted(CloudStore store) {
        return (CloudStore) Proxy.newProxyInstance(CloudStore.class.getClassLoader(), new Class<?>[]{CloudStore.class},
                (_, method, arguments) -> {
                    requests.addAndGet(arguments == null ? 0 : 1);
                    try {
                        Object answer = method.invoke(store, arguments);
                        if (answer instanceof Listing listing) {
                            return new Listing(markArchived(listing.items()), listing.next());
                        }
                        return method.getName().equals("listAll") ? markArchived((List<?>) answer) : answer;
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                });
    }

    @BeforeEach
    void start() throws Exception {
        node = open();
        node.createBucket();
        bucket = node.bucket().ref();
    }

    @AfterEach
    void stop() {
        node.close();
    }

    PolicyVersion protect(String line, String... rules) throws Exception {
        PolicyVersion policy = node.inForce(Policies.version(++version, """
                apiVersion: spillway/v1
                policy: safe
                applies: { containers: ["raw-*"] }
                protect: %s
                """.formatted(line) + (rules.length == 0 ? "" : "rules: [" + String.join(", ", rules) + "]")));
        round();
        return policy;
    }

    void round() throws Exception {
        node.engine().protector().runRoundsNow();
    }

    History history() {
        return node.directory().history();
    }

    ObjectStore store() {
        return node.cluster().store();
    }

    /** A moment between two changes. */
    Instant moment() {
        clock.advance(Duration.ofSeconds(1));
        Instant moment = now();
        clock.advance(Duration.ofSeconds(1));
        return moment;
    }

    RollbackJobs rollbacks() {
        return new RollbackJobs(history(), node.directory().candidates(), node.engine().readability(),
                node.cluster().rewrites()::copyAsCurrent, node.engine().protector().copyJobs(),
                new JobRunner.Host(node.directory().stateStore(), () -> true, clock), new Random());
    }

    Rollback rollBack(Instant to) throws Exception {
        return rollBack(to, "", () -> null);
    }

    /** @param afterPlan runs between the plan and the rollback */
    Rollback rollBack(Instant to, String prefix, Callable<?> afterPlan) throws Exception {
        try (RollbackJobs jobs = rollbacks()) {
            jobs.start();
            String id = jobs.plan(new Rollback.Selection(bucket, TestNode.BUCKET, to, prefix, false,
                    jobs.findDeletedBucket(TestNode.BUCKET, to).isPresent())).id();
            assertThat(await(jobs, id).state()).isEqualTo(JobState.READY);
            afterPlan.call();
            clock.advance(Duration.ofSeconds(1));
            jobs.control(id, JobAction.RESUME);
            Rollback job = await(jobs, id);
            assertThat(job.state()).isEqualTo(JobState.DONE);
            return job;
        }
    }

    private static Rollback await(RollbackJobs jobs, String id) {
        JobContract
                .await(() -> jobs.find(id).filter(job -> job.state().isActive() && job.problem().isEmpty()).isEmpty());
        assertThat(jobs.find(id).orElseThrow().problem()).isEmpty();
        return jobs.find(id).orElseThrow();
    }

    /** What clients see of the current objects. */
    Map<String, String> contents() throws Exception {
        Map<String, String> contents = new TreeMap<>();
        for (String key : node.list()) {
            ObjectStat stat = node.stat(key);
            contents.put(key,
                    Arrays.hashCode(node.read(key)) + " " + stat.etag() + " " + stat.tags() + " " + stat.attributes());
        }
        return contents;
    }

    /** Runs the collector of local garbage until it has nothing left that is due. */
    void collectLocal() throws Exception {
        for (int pass = 0; pass < 3; pass++) {
            node.cluster().collector().run();
        }
    }

    List<Path> files(String under, String suffix) throws IOException {
        try (Stream<Path> all = Files.walk(folder.resolve(under))) {
            return all.filter(Files::isRegularFile).filter(file -> file.toString().endsWith(suffix)
                    && !file.toString().contains("/.spillway")).sorted().toList();
        }
    }
}
