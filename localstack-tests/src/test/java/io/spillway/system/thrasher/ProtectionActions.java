package io.spillway.system.thrasher;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

import com.fasterxml.jackson.databind.JsonNode;
import io.spillway.cluster.api.file.FileTrees;
import io.spillway.system.command.CommandProcess;

import static org.assertj.core.api.Assertions.assertThat;

/** Recovery points and rollbacks. */
final class ProtectionActions {
    static final List<Action> ALL = List.of(
            new Action("await-recovery-point", 8, Deployment::protects, on -> {
                ClientActions.write(on);
                awaitRecoveryPoint(on);
                testRecovery(on);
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

    /** A hidden fault or a shredded account may rightly fail the test. */
    private static void testRecovery(Deployment on) throws Exception {
        if (!on.hidesFaults() && on.model.shredded.isEmpty() && on.primary.formatLevel() >= 27) {
            Deployment.Target target = on.any(on.targetsOf(Site.DEFAULT));
            on.note("test the recovery from " + target.name());
            on.primary.run(Site.DEFAULT, "backup test --from", target.name());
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

        /** An export of this moment that exits with 0 has exactly its files. Only a hidden fault excuses another code. */
        void checkExport(Deployment on) throws Exception {
            Path folder = Files.createTempDirectory(on.folder, "export");
            String words = "bucket export --yes --wait --accept empty-source,acl-unknown --as-of " + time;
            if (!on.hidesFaults()) {
                on.primary.run(bucket.tenant.namespace, words, bucket.name, folder);
            } else if (on.primary.attempt(bucket.tenant.namespace, words + " --timeout 1m", bucket.name, folder)
                    .code() != 0) {
                return;
            }
            Map<String, String> expected = new TreeMap<>();
            values.forEach((key, value) -> {
                if (!key.contains("?") && !value.equals(Fact.ABSENT)) {
                    expected.put(key, value.split(" ", 2)[0]);
                }
            });
            Map<String, String> exported = new TreeMap<>();
            for (Path file : FileTrees.walk(folder)) {
                if (Files.isRegularFile(file)) {
                    exported.put(folder.relativize(file).toString(), Client.digest("MD5", Files.readAllBytes(file)));
                }
            }
            // A bucket policy does not bind an operator's export.
            exported.remove(ModelBucket.DENIED);
            assertThat(exported).as("the export of %s as of %s", bucket, time).isEqualTo(expected);
            FileTrees.delete(folder);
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
        if (on.primary.formatLevel() >= 27) {
            before.checkExport(on);
        }
        if (on.hidesFaults() && !bucket.has("encryption")) {
            on.note("import a backdated file into " + bucket);
            bucket.importFiles(on.primary, on.newName("backdated"), ClientActions.body(on.random));
        }
        before.rollBack(on);
    }
}
