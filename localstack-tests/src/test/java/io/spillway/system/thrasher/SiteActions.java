package io.spillway.system.thrasher;

import java.nio.file.Files;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

import com.fasterxml.jackson.databind.JsonNode;
import io.spillway.system.command.CommandProcess;
import io.spillway.system.thrasher.Plan.Feature;

import static org.assertj.core.api.Assertions.assertThat;

/** What happens between two sites. */
final class SiteActions {
    static final List<Action> ALL = List.of(
            new Action("pair", 20, on -> on.plan.sites() == 2 && on.pairing.isEmpty(), Deployment::pair),
            new Action("cut", 3, on -> on.pairing.isPresent(), SiteActions::cut),
            new Action("delete-bucket", 3, SiteActions::canPromote, SiteActions::deleteBucket),
            new Action("drill", 2, SiteActions::canPromote, SiteActions::drill),
            new Action("switch-over", 7, SiteActions::canPromote, on -> switchOver(on, "site promote --yes")),
            new Action("fail-back", 5, on -> canPromote(on) && !on.has(Feature.UNREPLICATED_BUCKETS),
                    on -> switchOver(on, "site fail-back --yes")),
            new Action("fail-over", 8, SiteActions::canPromote, SiteActions::failOverAndReturn),
            new Action("lose-site", 5, SiteActions::canPromote, SiteActions::loseSite));

    private SiteActions() {}

    static boolean canPromote(Deployment on) {
        return on.pairing.isPresent() && on.isUpgraded();
    }

    private static void cut(Deployment on) throws Exception {
        Relay link = on.pairing.orElseThrow().link();
        link.cut = true;
        ClientActions.work(on);
        OperatorActions.tier(on);
        Successes.tryVerify(on, Site.DEFAULT, acceptUnreplicated(on));
        link.cut = false;
        Successes.tryVerify(on, Site.DEFAULT, acceptUnreplicated(on));
    }

    /** Empties and deletes a replicated bucket at once, so that its deletion can overtake those of its objects. */
    private static void deleteBucket(Deployment on) throws Exception {
        var bucket = new ModelBucket(on.any(on.tenants), on.newName("both") + "-deleted");
        bucket.create(on.primary);
        for (int i = 0; i < 4; i++) {
            ClientActions.put(on, bucket, "hot/" + i);
        }
        on.secure();
        Thrasher.require(on.model.violations(on.secondary(), bucket, _ -> false));
        Relay link = on.pairing.orElseThrow().link();
        link.cut = on.random.nextBoolean();
        on.note("delete " + bucket + (link.cut ? " while the link is cut" : ""));
        for (String key : bucket.keys()) {
            bucket.delete(on.primary, key);
        }
        bucket.tenant.client.change(on.primary, "DELETE", "/" + bucket.name, "");
        link.cut = false;
        Unavailable.await("the deletion of " + bucket + " at the secondary",
                () -> bucket.existence.probe.read(on.secondary()), Fact.ABSENT::equals);
        on.secure();
        // No later failover or restore may bring it back.
        on.model.deny("finding the deleted bucket " + bucket,
                site -> bucket.existence.probe.read(site).equals(Fact.PRESENT));
    }

    private static void drill(Deployment on) throws Exception {
        on.synchronise();
        for (ModelBucket bucket : on.model.buckets) {
            if (bucket.home.isEmpty()) {
                Thrasher.require(on.model.violations(on.secondary(), bucket, _ -> false));
            }
        }
        for (String namespace : on.namespaces) {
            JsonNode status = on.primary.json(namespace, "site status");
            boolean leavesOut = on.model.buckets.stream().anyMatch(
                    bucket -> bucket.tenant.namespace.equals(namespace) && bucket.home.equals(Optional.of(on.primary)));
            for (String command : List.of("site verify", "site drill")) {
                if (leavesOut || status.path("buckets").isEmpty()) {
                    assertThat(on.primary.attempt(namespace, command).code()).as(command).isEqualTo(4);
                }
                if (!status.path("buckets").isEmpty()) {
                    on.primary.run(namespace, command + acceptUnreplicated(on));
                }
            }
        }
    }

    private static String acceptUnreplicated(Deployment on) {
        return on.has(Feature.UNREPLICATED_BUCKETS) ? " --accept unreplicated-buckets" : "";
    }

    private static void switchOver(Deployment on, String command) throws Exception {
        ClientActions.work(on);
        promote(on, command);
        on.secure();
    }

    static void promote(Deployment on, String command) throws Exception {
        Deployment.Pairing before = on.pairing.orElseThrow();
        on.note(command + " at " + before.secondary());
        for (String namespace : on.namespaces) {
            // The model checks afterwards that no object is missing without an excuse.
            boolean isLate = before.secondary().json(namespace, "site status").findValues("late").stream()
                    .anyMatch(count -> count.asLong() > 0);
            before.secondary().run(namespace,
                    command + acceptUnreplicated(on) + (isLate ? " --accept late-objects" : ""));
        }
        on.pairing = Optional.of(new Deployment.Pairing(on.primary, before.link()));
        on.primary = before.secondary();
        // An account's encryption key reaches the secondary only with a replicated bucket.
        on.leaverKeyStayedBehind |= on.model.buckets.stream().noneMatch(bucket -> bucket.tenant.isLeaver()
                && bucket.home.isEmpty() && !bucket.existence.changedSince(on.model.replicated));
        on.formerRecoveryKeys.add(Files.readString(on.recoveryKey));
        // The new primary may hold on its own disks what the former one had tiered.
        on.model.replicatedFacts().forEach(fact -> fact.tiered = false);
    }

    /** Loses the primary, mostly with writes that the secondary lacks. Returns what had been acknowledged. */
    private static Map<Fact, String> failOver(Deployment on) throws Exception {
        if (on.random.nextBoolean()) {
            on.synchronise();
        }
        Relay link = on.pairing.orElseThrow().link();
        if (on.random.nextInt(4) > 0) {
            on.note("cut the link");
            link.cut = true;
        }
        ClientActions.work(on);
        on.primary.close();
        link.cut = false;
        Instant loss = Instant.now();
        Map<Fact, String> acknowledged = on.model.replicatedFacts()
                .collect(Collectors.toMap(fact -> fact, Fact::value));
        for (String namespace : on.namespaces) {
            Instant stated = Instant.parse(
                    on.secondary().json(namespace, "site status").path("complete").asText(Instant.EPOCH.toString()));
            on.note("recovery point of " + namespace + ": " + stated);
            Instant point = Collections.max(List.of(stated, on.model.replicated));
            on.model.replicatedFacts().filter(fact -> fact.tenant.namespace.equals(namespace))
                    .forEach(fact -> fact.mayRollBackTo(point));
        }
        promote(on, "site promote --lost --yes --accept first-copy,settings");
        on.check(fact -> fact.changedSince(on.model.replicated));
        for (ModelBucket bucket : on.model.buckets) {
            if (bucket.home.isEmpty() && isOrdered(on, bucket)) {
                Thrasher.require(bucket.order.judge(bucket.objects.values(), loss).stream().toList());
            }
        }
        return acknowledged;
    }

    /** An initial sync goes by key, and only a shredded bucket is ever let off the order. */
    private static boolean isOrdered(Deployment on, ModelBucket bucket) throws Exception {
        return on.primary.formatLevel() >= 27 && !on.model.shredded.contains(bucket.toString())
                && !isPartial(on, bucket);
    }

    private static void loseSite(Deployment on) throws Exception {
        failOver(on);
        abandonSecondary(on);
    }

    static void abandonSecondary(Deployment on) throws Exception {
        for (String namespace : on.namespaces) {
            on.primary.run(namespace, "site remove --yes");
        }
        on.pairing = Optional.empty();
        on.check(fact -> fact.changedSince(on.model.replicated));
        on.model.discardLost(on.primary);
        on.secure();
    }

    /** No client writes between the failover and the return, so nothing conflicts: every write has to come back. */
    private static void failOverAndReturn(Deployment on) throws Exception {
        Map<Fact, String> acknowledged = failOver(on);
        Instant point = on.model.replicated;
        on.note(on.secondary() + " returns");
        on.secondary().start();
        on.synchronise();
        List<ModelBucket> replicated = on.model.buckets.stream().filter(bucket -> bucket.home.isEmpty()).toList();
        List<ModelBucket> partial = new ArrayList<>();
        for (ModelBucket bucket : replicated) {
            if (bucket.existence.changedSince(point) && isPartial(on, bucket)) {
                partial.add(bucket);
            } else {
                takeLeftBehind(on, bucket);
            }
        }
        if (!partial.isEmpty()) {
            finishInitialSyncs(on, partial);
        }
        acknowledged.keySet().forEach(fact -> fact.mayRollBackTo(point));
        // A version is taken under a new ID, and a delete only by its key.
        replicated.stream().flatMap(ModelBucket::facts)
                .filter(fact -> !fact.name.contains("?") && !acknowledged.get(fact).equals(Fact.ABSENT))
                .forEach(fact -> fact.acknowledge(acknowledged.get(fact)));
        // The sites merge their settings.
        on.model.settings.forEach(setting -> setting.acknowledge(acknowledged.get(setting)));
        on.secure();
    }

    /** A bucket whose initial sync was incomplete is read-only until the former primary is promoted again. */
    private static void finishInitialSyncs(Deployment on, List<ModelBucket> partial) throws Exception {
        on.note("the initial sync was incomplete: " + partial);
        promote(on, "site promote --yes");
        for (ModelBucket bucket : partial) {
            // After a failback, nothing is taken unless it is named.
            String namespace = bucket.tenant.namespace;
            on.primary.attempt(namespace, "site divergent take --settings", bucket.name);
            for (String key : on.primary.json(namespace, "site divergent list", bucket.name)
                    .findValuesAsText("key")) {
                on.primary.attempt(namespace, "site divergent take", bucket.name, key);
            }
            takeLeftBehind(on, bucket);
            Unavailable.await("the initial sync of " + bucket, () -> !isPartial(on, bucket), whole -> whole);
        }
        promote(on, "site promote --yes");
    }

    private static boolean isPartial(Deployment on, ModelBucket bucket) throws Exception {
        return on.primary.json(bucket.tenant.namespace, "site status").path("buckets").valueStream().anyMatch(
                entry -> entry.get("name").asText().equals(bucket.toString()) && !entry.get("whole").asBoolean());
    }

    private static void takeLeftBehind(Deployment on, ModelBucket bucket) throws Exception {
        String namespace = bucket.tenant.namespace;
        if (on.primary.json(namespace, "site divergent list", bucket.name).isEmpty()) {
            return;
        }
        CommandProcess taken = on.primary.attempt(namespace, "site divergent take --all", bucket.name);
        on.note(bucket + ": " + (taken.out() + taken.err()).strip());
        if (on.protects() && (taken.out() + taken.err()).contains("--settings")) {
            // The start of protection at the promoted site counts as a change of the bucket's settings.
            on.primary.attempt(namespace, "site divergent take --settings", bucket.name);
            on.primary.attempt(namespace, "site divergent take --all", bucket.name);
        }
        on.primary.attempt(namespace, "site divergent drop --all --yes", bucket.name);
        // Superseded versions with a lock cannot be dropped.
        for (JsonNode left : on.primary.json(namespace, "site divergent list", bucket.name)) {
            on.primary.attempt(namespace, "site divergent take", bucket.name, left.get("key").asText(),
                    "--version-id",
                    left.get("version").asText(), "--as", "taken/" + left.get("version").asText());
        }
    }
}
