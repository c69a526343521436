package io.spillway.system.thrasher;

import java.nio.file.Files;
import java.util.List;

import com.fasterxml.jackson.databind.JsonNode;
import io.spillway.system.appliance.PackagedAppliance;
import io.spillway.system.thrasher.Plan.Feature;

import static org.assertj.core.api.Assertions.assertThat;

/** Policies beyond the tenants' own. Each gets a new bucket, whose name it takes, and stays in force. */
final class PolicyActions {
    static final List<Action> ALL = List.of(
            new Action("capacity-policy", 2, PolicyActions::isThisBuild, PolicyActions::freeSpace),
            new Action("policy-rollback", 2, PolicyActions::isThisBuild, PolicyActions::rollBack),
            new Action("direct-import", 1, on -> isThisBuild(on) && on.isUpgraded(), PolicyActions::importDirectly),
            new Action("retain", 2, on -> isThisBuild(on) && on.has(Feature.LOCKS), PolicyActions::retain));

    private static final String COLD = ModelBucket.COLD + "object";
    private static final String HOT = "hot/object";

    private PolicyActions() {}

    static boolean isThisBuild(Deployment on) {
        return on.primary.lib.equals(PackagedAppliance.lib());
    }

    /** Every pool is beyond this mark, so the policy has to act unasked, and to spare what the bucket's policy holds. */
    private static void freeSpace(Deployment on) throws Exception {
        ModelBucket bucket = filled(on, "full");
        on.applyPolicy(on.primary, bucket.tenant, bucket.name + "-hold", bucket.name, "hold: {}");
        expect(on, bucket, apply(on, bucket, "*",
                "when: pool.free < 900000*TiB, until: pool.free > 1000000*TiB, then: { tier: t0 }"));
        Unavailable.await("the move of " + bucket.path(HOT), () -> isTiered(on, bucket, HOT), tiered -> tiered);
        run(on, bucket);
        assertThat(isTiered(on, bucket, COLD)).as("the held object is tiered").isFalse();
        bucket.objects.get(HOT).tiered = true;
    }

    /** The files go straight into a pack, unless a site is paired. Most are then deleted, which leaves it sparse. */
    private static void importDirectly(Deployment on) throws Exception {
        ModelBucket bucket = filled(on, "direct");
        expect(on, bucket,
                apply(on, bucket, bucket.tenant.account, "when: object.age > days(365), then: { tier: t0 }"));
        bucket.importFiles(on.primary, "file", ClientActions.body(on.random), 1000);
    }

    /** The second version tiers too much, and only that comes back. */
    private static void rollBack(Deployment on) throws Exception {
        ModelBucket bucket = filled(on, "reverted");
        String first = apply(on, bucket, bucket.tenant.account,
                "when: 'object.key == \"%s\"', then: { tier: t0 }".formatted(COLD));
        expect(on, bucket, first);
        expect(on, bucket, apply(on, bucket, bucket.tenant.account, "when: 'true', then: { tier: t0 }"));
        // A run releases only the local copies whose grace is over.
        Unavailable.await("the release of " + bucket.path(HOT), () -> {
            run(on, bucket);
            return isLocal(on, bucket, HOT);
        }, local -> !local);
        JsonNode answer = on.primary.json(bucket.tenant.namespace, "policy rollback --yes --recall --to 1",
                bucket.name);
        expect(on, bucket, first);
        assertThat(answer.at("/recall/objects").asLong()).as("objects to recall in %s", answer).isOne();
        Unavailable.await("the recall of " + bucket.path(HOT), () -> isLocal(on, bucket, HOT), local -> local);
        assertThat(isTiered(on, bucket, COLD)).as("%s stays tiered", COLD).isTrue();
        bucket.objects.get(COLD).tiered = true;
    }

    /** The object is written before the bucket has object lock, so only the rule can have locked it. */
    private static void retain(Deployment on) throws Exception {
        ModelBucket bucket = empty(on, "records");
        ClientActions.keepVersions(on, bucket);
        ClientActions.put(on, bucket, COLD);
        ClientActions.lock(on, bucket);
        expect(on, bucket, apply(on, bucket, bucket.tenant.account,
                "when: 'true', then: { retain: { mode: governance, until: object.created + days(2) } }"));
        run(on, bucket);
        bucket.retained(COLD);
        // Otherwise a recovery point could rightly fall between the write and the lock.
        on.secure();
    }

    private static ModelBucket empty(Deployment on, String suffix) throws Exception {
        return ClientActions.emptyBucket(on, on.any(on.tenants.stream().filter(tenant -> !tenant.isLeaver()).toList()),
                suffix);
    }

    /** Its objects are too large to be stored inline. */
    private static ModelBucket filled(Deployment on, String suffix) throws Exception {
        ModelBucket bucket = empty(on, suffix);
        for (String key : List.of(COLD, HOT)) {
            byte[] body = new byte[200_000];
            on.random.nextBytes(body);
            bucket.put(on.primary, key, body, ModelBucket.Upload.SINGLE);
        }
        return bucket;
    }

    /** @return the policy's text */
    private static String apply(Deployment on, ModelBucket bucket, String account, String rule) throws Exception {
        String text = "{ apiVersion: spillway/v1, policy: %1$s, applies: { account: '%2$s', containers: [%1$s] }, rules: [{ name: only, %3$s }] }"
                .formatted(bucket.name, account, rule);
        on.primary.run(bucket.tenant.namespace, "policy apply --yes",
                Files.writeString(on.folder.resolve("policy.yaml"), text));
        return text;
    }

    private static void expect(Deployment on, ModelBucket bucket, String text) throws Exception {
        SettingActions.add(on, "policy " + bucket, bucket.tenant, text,
                site -> site.json(bucket.tenant.namespace, "policy list").valueStream()
                        .filter(policy -> policy.get("policy").asText().endsWith(bucket.name)).findFirst()
                        .map(policy -> policy.get("text").asText().strip()).orElse(Fact.ABSENT));
    }

    private static void run(Deployment on, ModelBucket bucket) throws Exception {
        on.primary.run(bucket.tenant.namespace, "policy run --wait --timeout 2m", bucket.name);
    }

    private static boolean isTiered(Deployment on, ModelBucket bucket, String key) throws Exception {
        return placement(on, bucket, key).hasNonNull("remote");
    }

    private static boolean isLocal(Deployment on, ModelBucket bucket, String key) throws Exception {
        return !placement(on, bucket, key).path("chunks").isEmpty();
    }

    private static JsonNode placement(Deployment on, ModelBucket bucket, String key) throws Exception {
        return on.primary.json(bucket.tenant.namespace, "object explain", bucket.name + "/" + key)
                .requiredAt("/placement/metachunks/0");
    }
}
