package io.spillway.system.thrasher;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.spillway.system.command.CommandProcess;

import static org.assertj.core.api.Assertions.assertThat;

/** The loss of all sites, and its rehearsal. */
final class Restores {
    static final List<Action> ALL = List.of(
            new Action("restore", 4, Deployment::isUpgraded, on -> restore(on, Survivors.MASTER_KEY)),
            new Action("restore-with-volumes", 2, Deployment::isUpgraded, on -> restore(on, Survivors.VOLUMES_TOO)),
            new Action("restore-without-master-key", 2, Deployment::isUpgraded, on -> restore(on, Survivors.NOTHING)));

    /** What the operator has besides the targets and the recovery key. */
    private enum Survivors {
        NOTHING, MASTER_KEY, VOLUMES_TOO
    }

    private record Report(JsonNode json) {
        Optional<JsonNode> of(ModelBucket bucket) {
            return json.path("buckets").valueStream()
                    .filter(entry -> entry.get("name").asText().equals(bucket.toString()))
                    .findFirst();
        }

        /** Whether the bucket stops at a recovery point, so that even tiered writes may be set aside. */
        boolean hasRecoveryPoint(ModelBucket bucket) {
            return of(bucket).filter(entry -> entry.hasNonNull("recoveryPoint")).isPresent();
        }

        boolean names(String loss) {
            return json.path("problems").toString().contains(loss);
        }

        boolean takesFromFormerOwner(ModelBucket bucket) {
            return json.path("notes").valueStream().map(JsonNode::asText).anyMatch(
                    note -> note.contains(bucket.name + " of account") && note.contains("comes from the former owner"));
        }

        /** The stated recovery point. One before an acknowledged backup excuses nothing more. */
        Instant point(JsonNode stated, Instant backedUp) {
            return Collections.max(List.of(Instant.parse(stated.asText(json.get("newestCopy").asText())), backedUp));
        }
    }

    private Restores() {}

    private static Report run(Deployment on, String command, List<Object> configuration, Survivors survivors)
            throws Exception {
        List<Deployment.Target> targets = on.targetsOf(Site.DEFAULT);
        // Without the master key, the S3 target can be read only with the credentials on the command line.
        Deployment.Target from = survivors == Survivors.NOTHING ? targets.getFirst() : on.any(targets);
        return run(on, command, configuration, survivors, from);
    }

    private static Report run(Deployment on, String command, List<Object> configuration, Survivors survivors,
            Deployment.Target from) throws Exception {
        List<Object> options = new ArrayList<>(
                List.of("--json", "--from", from.name(), "--recovery-key", on.recoveryKey));
        options.addAll(from.options());
        options.addAll(configuration);
        for (String key : on.formerRecoveryKeys) {
            if (!key.equals(Files.readString(on.recoveryKey))) {
                options.addAll(List.of("--former-recovery-key",
                        Files.writeString(Files.createTempFile(on.folder, "key-", ""), key)));
            }
        }
        if (survivors != Survivors.NOTHING) {
            options.addAll(List.of("--master-key", on.primary.nodes.getFirst().data.resolve("master.key")));
        }
        CommandProcess restore = on.primary.offline(command, options);
        if (!on.has(Plan.Feature.ENCRYPTED_TARGETS) && restore.err().contains("add --trust-plain-backups")) {
            // Only a wrapped key proves that a target is unencrypted, and there may be none yet.
            options.add("--trust-plain-backups");
            restore = on.primary.offline(command, options);
        }
        assertThat(restore.code()).as("%s from %s: %s", command, from.name(), restore.err()).isIn(0, 4);
        Report report = new Report(new ObjectMapper().readTree(restore.out()));
        List<String> violations = violations(on, report);
        if (restore.code() == 0
                && (report.json().get("lostObjects").asLong() > 0 || !report.json().path("problems").isEmpty())) {
            violations.add("exits with 0 despite losses");
        }
        if (!violations.isEmpty()) {
            on.note(restore.out());
        }
        Thrasher.require(violations.stream().map(text -> command + " from " + from.name() + " " + text).toList());
        return report;
    }

    private static List<String> violations(Deployment on, Report report) {
        List<String> found = new ArrayList<>();
        for (ModelBucket bucket : on.model.buckets) {
            long tiered = bucket.facts().filter(fact -> fact.tiered).count();
            long certain = bucket.keys().stream().map(bucket.objects::get)
                    .filter(fact -> report.hasRecoveryPoint(bucket)
                            ? !fact.changedSince(bucket.protectedUntil)
                            : fact.tiered || !fact.changedSince(bucket.backedUp))
                    .count();
            Optional<JsonNode> entry = report.of(bucket);
            if (entry.isEmpty() && certain > 0 && !(isOfAnotherSite(on, bucket) && report.names(bucket.name))) {
                found.add("omits bucket %s, which has a backup and %d tiered objects".formatted(bucket, tiered));
            }
            entry.map(listed -> listed.get("objects").asLong()).filter(objects -> objects < certain).ifPresent(
                    objects -> found.add("has %d objects of %s, but %d were tiered or backed up".formatted(objects,
                            bucket, certain)));
        }
        return found;
    }

    private static boolean isOfAnotherSite(Deployment on, ModelBucket bucket) {
        return !bucket.home.orElse(on.primary).equals(on.primary);
    }

    static void rehearse(Deployment on) throws Exception {
        rehearse(on, on.any(on.targetsOf(Site.DEFAULT)));
    }

    /** Returns the receipt that freeing a share needs for this target. */
    static String rehearse(Deployment on, Deployment.Target from) throws Exception {
        return run(on, "backup restore --rehearse",
                List.of("--data", Files.createTempDirectory(on.folder, "rehearsal-")),
                Survivors.MASTER_KEY, from).json().path("receipt").asText();
    }

    /** Makes a read-only restore, and returns its data directory. */
    static Path readOnly(Deployment on) throws Exception {
        Path data = Files.createTempDirectory(on.folder, "view-");
        run(on, "backup restore --read-only", List.of("--data", data), Survivors.MASTER_KEY);
        return data;
    }

    private static void restore(Deployment on, Survivors survivors) throws Exception {
        ClientActions.work(on);
        if (on.random.nextBoolean()) {
            OperatorActions.tier(on);
        }
        for (Site site : on.sites()) {
            site.close();
        }
        Instant loss = Instant.now();
        Site lost = on.primary;
        Site restored = on.newSite(on.build);
        Site.Node node = restored.newNode();
        Set<Fact> onVolumes = new HashSet<>();
        if (survivors == Survivors.VOLUMES_TOO) {
            lost.nodes.forEach(old -> node.volumes.addAll(old.volumes));
            restored.pristine = false;
            // A hold keeps inline objects out of backups.
            on.atPrimary().filter(bucket -> !bucket.name.endsWith("held")).forEach(
                    bucket -> bucket.facts().filter(fact -> !fact.changedSince(bucket.backedUp))
                            .forEach(onVolumes::add));
        }
        Report report = run(on, "backup restore --yes", node.configuration(), survivors);
        on.note(report.json().toString());
        List<ModelBucket> withoutBackup = on.atPrimary()
                .filter(bucket -> report.of(bucket).isEmpty() && report.names(bucket.name)).toList();
        List<LaterWrites> ordered = on.model.buckets.stream().filter(report::hasRecoveryPoint)
                .map(bucket -> new LaterWrites(bucket,
                        report.point(report.of(bucket).orElseThrow().path("asOf"), bucket.backedUp)))
                .toList();
        rollBack(on, report, restored, survivors);
        on.primary = restored;
        on.pairing = Optional.empty();
        resume(on, survivors);
        for (ModelBucket bucket : withoutBackup) {
            restored.run(bucket.tenant.namespace, "bucket salvage --discard --force --yes", bucket.name);
        }
        if (survivors == Survivors.NOTHING) {
            Thrasher.require(on.model.openAccesses(restored));
            for (Action.Body deployment : on.functions) {
                deployment.run(on);
            }
        }
        List<String> violations = on.model.violations(restored, fact -> !fact.tiered && !onVolumes.contains(fact));
        if (survivors != Survivors.VOLUMES_TOO && lost.nodes.size() == 1 && on.random.nextBoolean()) {
            violations.addAll(unfenced(on, lost));
        }
        Thrasher.require(violations);
        for (LaterWrites bucket : ordered) {
            bucket.checkAndResolve(on, loss);
        }
        on.model.discardLost(restored);
        on.secure();
    }

    private static void rollBack(Deployment on, Report report, Site restored, Survivors survivors) {
        Instant settings = report.point(report.json().path("settingsAsOf"), on.model.backedUp);
        for (Fact setting : on.model.settings) {
            boolean dropped = survivors == Survivors.NOTHING && setting.secretKind.filter(report::names).isPresent();
            setting.mayRollBackTo(settings);
            if (dropped) {
                setting.mayBeAbsent();
            }
        }
        on.model.buckets.removeIf(
                bucket -> report.of(bucket).isEmpty() && (report.names(bucket.name) || isOfAnotherSite(on, bucket)));
        for (ModelBucket bucket : on.model.buckets) {
            // A bucket that never reached the promoted site returns from the lost site's backup.
            boolean returns = !bucket.existence.exists() && report.takesFromFormerOwner(bucket);
            Instant backedUp = returns ? Instant.EPOCH : bucket.backedUp;
            Instant point = report.of(bucket).map(entry -> report.point(entry.path("asOf"), backedUp)).orElse(settings);
            bucket.facts().filter(fact -> !fact.tiered).forEach(fact -> fact.mayRollBackTo(point));
            if (on.protects()) {
                // The bucket, or a key whose last write did not arrive, falls back, but not past the recovery point.
                bucket.objects.values().stream().filter(fact -> !fact.tiered || report.hasRecoveryPoint(bucket))
                        .forEach(fact -> fact.mayRollBackTo(bucket.protectedUntil));
            }
            bucket.home = bucket.home.map(_ -> restored);
        }
    }

    /** The manual's steps after a restore. */
    private static void resume(Deployment on, Survivors survivors) throws Exception {
        on.primary.start();
        for (String namespace : on.namespaces) {
            if (!on.primary.json(namespace, "site status").get("role").asText().equals("ALONE")) {
                on.primary.run(namespace, "site remove --yes");
            }
        }
        if (survivors == Survivors.NOTHING) {
            for (Tenant tenant : on.tenants) {
                tenant.createKey(on.primary);
            }
        }
        for (Deployment.Target target : on.targets) {
            on.primary.attempt(target.namespace(), "target audit", target.name());
        }
    }

    private static List<String> unfenced(Deployment on, Site lost) throws Exception {
        on.note(lost + " returns");
        List<String> found = new ArrayList<>();
        try (lost) {
            lost.start();
            for (Deployment.Target target : on.targets) {
                if (lost.attempt(target.namespace(), "backup create --to", target.name()).code() == 0) {
                    found.add("the lost node still writes to target %s of %s".formatted(target.name(),
                            target.namespace()));
                }
            }
        }
        return found;
    }
}
