package io.spillway.system.thrasher;

import java.time.Duration;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;

import io.spillway.system.thrasher.Plan.Feature;

import static org.assertj.core.api.Assertions.assertThat;

/** Resets and stalls in the middle of transfers that take several parts and ranges. */
final class LineFaults {
    /** The S3 target keeps them in this process's memory, and every later step reads them. */
    private static final int LARGE_OBJECTS = 2;

    static final List<Action> ALL = List.of(new Action("rough-line", 40,
            on -> on.has(Feature.WIDE_AREA) && on.isUpgraded() && on.largeObjects < LARGE_OBJECTS,
            LineFaults::roughLine));

    private static final int MIB = 1 << 20;
    private static final String KEY = ModelBucket.COLD + "large";
    /** Makes a request a straggler. */
    private static final Duration STALL = Duration.ofSeconds(3);
    /** Longer than a connection to a target may be silent. */
    private static final Duration LONG_STALL = Duration.ofSeconds(40);

    private LineFaults() {}

    private static void roughLine(Deployment on) throws Exception {
        on.largeObjects++;
        boolean killed = on.random.nextInt(3) == 0;
        boolean recalled = on.random.nextBoolean();
        ModelBucket bucket = ClientActions.createBucket(on, on.tenants.getFirst(), on.targets.getFirst());
        if (!on.protects()) {
            putAndReplicate(on, bucket);
        }
        Relay cloud = on.cloud.orElseThrow();
        disturbed(on, killed ? "tiering and a kill" : "tiering", cloud, _ -> {
            if (on.protects()) {
                // Protection uploads the object before any run does.
                putAndReplicate(on, bucket);
            }
            if (killed) {
                on.primary.run(bucket.tenant.namespace, "policy run", OperatorActions.policyOf(bucket));
                Unavailable.await("the upload", cloud::pendingFaults, List::isEmpty);
                NodeFaults.killAll(on);
            }
            OperatorActions.tier(on, bucket);
        });
        Fact large = bucket.objects.get(KEY);
        // Without a retry: the client must not notice the faults.
        disturbed(on, "GET", cloud, _ -> Thrasher.require(large.judge(large.probe.read(on.primary)).stream().toList()));
        if (recalled) {
            disturbed(on, "recall", cloud, _ -> OperatorActions.recall(on, bucket));
        }
    }

    private static void putAndReplicate(Deployment on, ModelBucket bucket) throws Exception {
        if (on.pairing.isPresent() && bucket.home.isEmpty()) {
            disturbed(on, "replication", on.pairing.orElseThrow().link(), _ -> {
                put(on, bucket);
                on.synchronise();
            });
            Thrasher.require(on.model.violations(on.secondary(), bucket, _ -> false));
        } else {
            put(on, bucket);
        }
    }

    private static void put(Deployment on, ModelBucket bucket) throws Exception {
        byte[] body = new byte[on.random.nextInt(40 * MIB, 44 * MIB)];
        on.random.nextBytes(body);
        bucket.put(on.primary, KEY, body, on.any(List.of(ModelBucket.Upload.values())));
    }

    /** Both faults fall within the bytes of one large object. */
    private static void disturbed(Deployment on, String what, Relay line, Action.Body transfer) throws Exception {
        List<Relay.Fault> faults = Arrays.asList(new Relay.Fault.Reset(on.random.nextInt(MIB, 19 * MIB)),
                new Relay.Fault.Stall(on.random.nextInt(MIB, 19 * MIB),
                        on.uses(Feature.LONG_STALLS) ? LONG_STALL : STALL));
        Collections.shuffle(faults, on.random);
        on.note(what + " with " + faults);
        line.inject(faults);
        transfer.run(on);
        assertThat(line.pendingFaults()).as("faults that the %s did not meet", what).isEmpty();
    }
}
