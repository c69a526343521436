package io.spillway.system.thrasher;

import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import com.fasterxml.jackson.databind.JsonNode;
import io.spillway.system.command.CommandProcess;

/** Recovery points and rollbacks. */
final class ProtectionActions {
    static final List<Action> ALL = List.of(
            new Action("await-recovery-point", 8, Deployment::protects, on -> {
                ClientActions.write(on);
                awaitRecoveryPoint(on);
            }),
            new Action("check-claims", 4, Deployment::hidesFaults, Claims::auditAndCheck),
            new Action("rollback", 8, Deployment::protects, ProtectionActions::rollBack));

    private ProtectionActions() {}

    static JsonNode status(Deployment on, ModelBucket bucket) throws Exception {
        return on.primary.json(bucket.tenant.namespace, "bucket protection", bucket.name);
    }

    /** What was acknowledged before a published recovery point has to survive every later fault. */
    static void awaitRecoveryPoint(Deployment on) throws Exception {
        Instant begun = Instant.now();
        for (ModelBucket bucket : ClientActions.writable(on)) {
            Unavailable.await("the recovery point of " + bucket, () -> status(on, bucket),
                    status -> status.hasNonNull("recoveryPoint")
                            && Instant.parse(status.get("recoveryPoint").asText()).isAfter(begun));
            bucket.protectedUntil = begun;
            bucket.objects.values().stream().filter(Fact::exists).forEach(fact -> fact.tiered = true);
        }
    }

    /** The state of a bucket at a moment to which it can be rolled back. */
    record Moment(ModelBucket bucket, Instant time, Map<String, String> values) {
        CommandProcess attemptRollback(Deployment on) throws Exception {
            return on.primary.attempt(bucket.tenant.namespace, "bucket rollback --yes --wait", bucket.name, "--to",
                    time);
        }

        void rollBack(Deployment on) throws Exception {
            on.primary.run(bucket.tenant.namespace, "bucket rollback --yes --wait", bucket.name, "--to", time);
            acknowledge();
        }

        void acknowledge() {
            bucket.objects.forEach((key, fact) -> fact.acknowledge(values.getOrDefault(key, Fact.ABSENT)));
        }
    }

    /** Draws a bucket that has neither locks nor lifecycle rules, and waits until it has a history. */
    static Optional<ModelBucket> drawUnlocked(Deployment on) throws Exception {
        List<ModelBucket> unlocked = ClientActions.writable(on).stream()
                .filter(bucket -> !bucket.has("object-lock") && !bucket.has("lifecycle")).toList();
        if (unlocked.isEmpty()) {
            return Optional.empty();
        }
        ModelBucket bucket = on.any(unlocked);
        Unavailable.await("the history of " + bucket, () -> status(on, bucket),
                status -> status.path("history").hasNonNull("since"));
        return Optional.of(bucket);
    }

    /** Overwrites or deletes every key, and returns the moment before. */
    static Moment scramble(Deployment on, ModelBucket bucket) throws Exception {
        Map<String, String> before = new HashMap<>();
        bucket.objects.forEach((key, fact) -> before.put(key, fact.value()));
        Instant moment = Instant.now();
        // The command takes longer than the directory's clock needs to pass that moment.
        on.note("scramble " + bucket + " after " + moment + ": " + status(on, bucket));
        for (String key : bucket.keys()) {
            if (on.random.nextBoolean()) {
                bucket.delete(on.primary, key);
            } else {
                ClientActions.put(on, bucket, key);
            }
        }
        ClientActions.put(on, bucket, ModelBucket.COLD + on.newName("ransom"));
        return new Moment(bucket, moment, before);
    }

    static void rollBack(Deployment on) throws Exception {
        Optional<ModelBucket> drawn = drawUnlocked(on);
        if (drawn.isEmpty()) {
            return;
        }
        ModelBucket bucket = drawn.get();
        Moment before = scramble(on, bucket);
        if (on.random.nextBoolean()) {
            OperatorActions.tier(on, bucket);
        }
        if (on.hidesFaults() && !bucket.has("encryption")) {
            on.note("import a backdated file into " + bucket);
            bucket.importFiles(on.primary, on.newName("backdated"), ClientActions.body(on.random));
        }
        before.rollBack(on);
    }
}
