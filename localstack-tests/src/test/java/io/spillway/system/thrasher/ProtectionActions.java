package io.spillway.system.thrasher;

import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

import com.fasterxml.jackson.databind.JsonNode;

/** Recovery points and rollbacks. */
final class ProtectionActions {
    static final List<Action> ALL = List.of(
            new Action("await-recovery-point", 8, Deployment::protects, ProtectionActions::awaitRecoveryPoint),
            new Action("rollback", 8, Deployment::protects, ProtectionActions::rollBack));

    private ProtectionActions() {}

    private static JsonNode status(Deployment on, ModelBucket bucket) throws Exception {
        return on.primary.json(bucket.tenant.namespace, "bucket protection", bucket.name);
    }

    /** What was acknowledged before a published recovery point has to survive every later fault. */
    private static void awaitRecoveryPoint(Deployment on) throws Exception {
        ClientActions.write(on);
        Instant begun = Instant.now();
        for (ModelBucket bucket : ClientActions.writable(on)) {
            Unavailable.await("the recovery point of " + bucket, () -> status(on, bucket),
                    status -> status.hasNonNull("recoveryPoint")
                            && Instant.parse(status.get("recoveryPoint").asText()).isAfter(begun));
            bucket.protectedUntil = begun;
            bucket.objects.values().stream().filter(Fact::exists).forEach(fact -> fact.tiered = true);
        }
    }

    private static void rollBack(Deployment on) throws Exception {
        List<ModelBucket> unlocked = ClientActions.writable(on).stream()
                .filter(bucket -> !bucket.has("object-lock") && !bucket.has("lifecycle")).toList();
        if (unlocked.isEmpty()) {
            return;
        }
        ModelBucket bucket = on.any(unlocked);
        Unavailable.await("the history of " + bucket, () -> status(on, bucket),
                status -> status.path("history").hasNonNull("since"));
        Map<String, String> before = new HashMap<>();
        bucket.objects.forEach((key, fact) -> before.put(key, fact.value()));
        Instant moment = Instant.now();
        // The command takes longer than the directory's clock needs to pass that moment.
        on.note("roll " + bucket + " back to " + moment + ": " + status(on, bucket));
        for (String key : bucket.keys()) {
            if (on.random.nextBoolean()) {
                bucket.delete(on.primary, key);
            } else {
                ClientActions.put(on, bucket, key);
            }
        }
        ClientActions.put(on, bucket, ModelBucket.COLD + on.newName("ransom"));
        if (on.random.nextBoolean()) {
            OperatorActions.tier(on, bucket);
        }
        on.primary.run(bucket.tenant.namespace, "bucket rollback --yes --wait", bucket.name, "--to", moment);
        bucket.objects.forEach((key, fact) -> fact.acknowledge(before.getOrDefault(key, Fact.ABSENT)));
    }
}
