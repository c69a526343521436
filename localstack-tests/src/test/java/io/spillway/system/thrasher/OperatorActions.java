package io.spillway.system.thrasher;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import com.fasterxml.jackson.databind.JsonNode;
import io.spillway.system.appliance.PackagedAppliance;
import io.spillway.system.command.CommandProcess;
import io.spillway.system.thrasher.Plan.Feature;

/** Planned work within a site. None of it may lose anything. */
final class OperatorActions {
    static final List<Action> ALL = List.of(new Action("tier", 12, OperatorActions::tier),
            new Action("recall", 2, OperatorActions::recall),
            new Action("back-up", 3, on -> on.backUp(on.any(on.targets))),
            new Action("save-from-expiry", 6, Feature.LIFECYCLE, OperatorActions::saveFromExpiry),
            new Action("rotate-recovery-key", 4, OperatorActions::rotateRecoveryKey),
            new Action("rotate-master-key", 3, on -> on.any(on.sites()).run(Site.DEFAULT, "key master rotate")),
            new Action("evacuate", 3, on -> on.plan.targets() > (on.has(Feature.MIRRORS) ? 2 : 1),
                    OperatorActions::evacuate),
            new Action("shred", 5,
                    on -> on.isUpgraded() && !on.leaverKeyStayedBehind
                            && on.tenants.stream().anyMatch(Tenant::isLeaver),
                    OperatorActions::shred),
            new Action("import", 1, on -> on.isUpgraded() && hasJobCommand(on),
                    on -> ClientActions
                            .emptyBucket(on, on.any(on.tenants.stream().filter(tenant -> !tenant.isLeaver()).toList()),
                                    "imported")
                            .importFiles(on.primary, "file", ClientActions.body(on.random))),
            new Action("drain", 2, OperatorActions::drain),
            new Action("join", 5, on -> on.pairing.isEmpty() && on.primary.nodes.size() < on.plan.nodes(),
                    OperatorActions::join),
            new Action("upgrade", 25, on -> !on.isUpgraded(), OperatorActions::upgrade));

    private OperatorActions() {}

    static String policyOf(ModelBucket bucket) {
        return bucket.name.substring(bucket.name.indexOf(bucket.tenant.account));
    }

    static void tier(Deployment on) throws Exception {
        ModelBucket bucket = on.any(ClientActions.writable(on));
        ClientActions.put(on, bucket, ModelBucket.COLD + on.newName("new"));
        tier(on, bucket);
    }

    static void tier(Deployment on, ModelBucket bucket) throws Exception {
        on.note("tier " + bucket);
        on.primary.run(bucket.tenant.namespace, "policy run --at +1h --wait --timeout 2m", policyOf(bucket));
        bucket.lastTiered = Instant.now();
        Successes.requireTiered(on, bucket);
        bucket.keys().stream().filter(key -> key.startsWith(ModelBucket.COLD))
                .forEach(key -> bucket.objects.get(key).tiered = true);
    }

    private static void recall(Deployment on) throws Exception {
        ModelBucket bucket = on.any(ClientActions.writable(on));
        tier(on, bucket);
        if (hasJobCommand(on)) {
            bucket.facts().forEach(fact -> fact.tiered = false);
            disturb(on, bucket.tenant.namespace, on.primary
                    .json(bucket.tenant.namespace, "object recall --yes --keep-local 0s", bucket.name, "--prefix",
                            ModelBucket.COLD)
                    .get("recall").asText());
        }
        recall(on, bucket);
    }

    private static boolean hasJobCommand(Deployment on) {
        return on.primary.lib.equals(PackagedAppliance.lib());
    }

    /** Pauses, resumes and cancels a job, which may end at any point in between. */
    private static void disturb(Deployment on, String namespace, String job) throws Exception {
        on.primary.attempt(namespace, "job pause", job);
        on.primary.attempt(namespace, "job resume", job);
        Unavailable.await("the end of job " + job, () -> {
            on.primary.attempt(namespace, "job cancel", job);
            return on.primary.attempt(namespace, "job show", job);
            // A recall that finds nothing is forgotten.
        }, shown -> shown.out().matches("(?s).*state +(done|cancelled)\n.*")
                || shown.err().contains("there is no job"));
    }

    static void recall(Deployment on, ModelBucket bucket) throws Exception {
        bucket.facts().forEach(fact -> fact.tiered = false);
        // The objects stay until a later step tiers them as of the next hour.
        on.primary.run(bucket.tenant.namespace, "object recall --yes --wait --timeout 2m --keep-local 1m", bucket.name,
                "--prefix",
                ModelBucket.COLD);
        Successes.requireRecalled(on, bucket);
    }

    /** A lifecycle rule is due for an object, and the operator protects the object in one of four ways. */
    private static void saveFromExpiry(Deployment on) throws Exception {
        Tenant tenant = on.any(on.tenants.stream().filter(other -> !other.isLeaver()).toList());
        String way = on.any(List.of("paused", "held", "recalled", "undeleted"));
        ModelBucket bucket = ClientActions.emptyBucket(on, tenant, way);
        String key = ModelBucket.COLD + "saved";
        if (way.equals("paused")) {
            expireAll(on, bucket);
            on.primary.run(tenant.namespace, "policy pause s3-lifecycle:" + bucket.name);
        }
        ClientActions.put(on, bucket, key);
        if (way.equals("held")) {
            on.applyPolicy(on.primary, tenant, bucket.name, bucket.name, "hold: {}");
        } else if (way.equals("recalled")) {
            on.primary.run(tenant.namespace, "object recall --yes --wait --keep-local forever",
                    bucket.name + "/" + key);
        }
        expireAll(on, bucket);
        runLifecycle(on);
        if (way.equals("undeleted")) {
            Unavailable.await("the expiry", () -> {
                runLifecycle(on);
                return bucket.objects.get(key).probe.read(on.primary);
            }, Fact.ABSENT::equals);
            on.primary.run(tenant.namespace, "object expired restore", bucket.name, key);
        }
        // Otherwise a recovery point could rightly fall between the rule and the protection.
        on.secure();
    }

    private static void expireAll(Deployment on, ModelBucket bucket) throws Exception {
        bucket.configure(on.primary, "lifecycle", "2020-01-01", """
                <LifecycleConfiguration><Rule><ID>all</ID><Status>Enabled</Status><Filter/>
                <Expiration><Date>2020-01-01T00:00:00Z</Date></Expiration></Rule></LifecycleConfiguration>""");
    }

    /** What midnight would do. */
    static void runLifecycle(Deployment on) throws Exception {
        if (on.atPrimary().anyMatch(bucket -> bucket.has("lifecycle"))) {
            on.primary.run(Site.DEFAULT, "policy run s3-lifecycle");
        }
    }

    static void rotateRecoveryKey(Deployment on) throws Exception {
        Files.writeString(on.recoveryKey,
                on.primary.json(Site.DEFAULT, "key recovery rotate --yes").get("recoveryKey").asText());
        Unavailable.await("the confirmation of the new recovery key",
                () -> on.primary.attempt(Site.DEFAULT, "key recovery check --recovery-key", on.recoveryKey),
                check -> check.code() == 0 || (!on.formerRecoveryKeys.isEmpty() && onlyAsksToKeepFormerKey(check)));
        // The operator keeps the old key until the recovery point has passed the rotation.
        on.synchronise();
    }

    /** After a takeover, only the former key opens the buckets that the lost site did not replicate. */
    private static boolean onlyAsksToKeepFormerKey(CommandProcess check) {
        List<String> reasons = Stream.of(check.out().replaceAll("\\s+", " ").split("former recovery key: ")).skip(1)
                .toList();
        return check.code() == 4 && !reasons.isEmpty()
                && reasons.stream().allMatch(reason -> reason.startsWith("keep that key"));
    }

    /** The target stays, so that later policy runs move the objects back. */
    private static void evacuate(Deployment on) throws Exception {
        List<String> ends = new ArrayList<>(List.of("t0", "t" + (on.plan.targets() - 1)));
        Collections.shuffle(ends, on.random);
        tier(on);
        on.note(String.join(" to ", ends));
        if (hasJobCommand(on)) {
            on.primary.run(Site.DEFAULT, "target evacuate --yes", ends.getFirst(), "--to", ends.getLast());
            disturb(on, Site.DEFAULT, "evacuation:" + ends.getFirst());
        }
        if (on.model.shredded.isEmpty()) {
            on.primary.run(Site.DEFAULT, "target evacuate --yes --wait --timeout 2m", ends.getFirst(), "--to",
                    ends.getLast());
            Successes.requireEvacuated(on, ends.getFirst());
        } else {
            Unavailable.await("the evacuation of all but the shredded objects",
                    () -> on.primary.json(Site.DEFAULT, "target evacuate --yes", ends.getFirst(), "--to",
                            ends.getLast()),
                    OperatorActions::hasMovedAllReadableObjects);
        }
        Unavailable.retry(() -> on.primary.request("DELETE", "/v1/evacuations/" + ends.getFirst()));
    }

    /** Shredded objects stay in the target, so the evacuation's own wait would last until its timeout. */
    private static boolean hasMovedAllReadableObjects(JsonNode evacuation) {
        String onlyShredded = evacuation.get("objects").asLong() + " objects? of shredded accounts .*";
        return evacuation.get("state").asText().equals("done")
                || evacuation.path("waits").valueStream().anyMatch(reason -> reason.asText().matches(onlyShredded));
    }

    private static void shred(Deployment on) throws Exception {
        on.secure();
        Set<String> destroyed = keyFiles(on);
        on.primary.run(Site.DEFAULT, "account shred --yes", Tenant.LEAVER);
        on.tenants.removeIf(Tenant::isLeaver);
        List<ModelBucket> buckets = on.model.buckets.stream().filter(any -> any.tenant.isLeaver()).toList();
        buckets.forEach(bucket -> on.model.shredded.add(bucket.toString()));
        on.synchronise();
        Set<String> left = keyFiles(on);
        destroyed.removeAll(left);
        Set<String> ids = destroyed.stream().map(OperatorActions::keyId).collect(Collectors.toSet());
        Thrasher.require(left.stream().filter(file -> ids.contains(keyId(file)))
                .map(file -> "a copy of the shredded key remains: " + file).toList());
        for (ModelBucket bucket : buckets) {
            on.model.buckets.remove(bucket);
            for (String key : bucket.keys()) {
                Model.Denial read = site -> bucket.tenant.client.send(site.s3(), "GET", bucket.path(key))
                        .status() == 200;
                for (Site site : on.sites()) {
                    for (Site.Node node : site.nodes) {
                        Unavailable.await("the shredding at " + node,
                                () -> bucket.tenant.client.send(node.process.s3(), "GET", bucket.path(key)).status(),
                                status -> status != 200);
                    }
                }
                on.model.deny("reading the shredded " + bucket + "/" + key, read);
            }
        }
    }

    private static Set<String> keyFiles(Deployment on) throws Exception {
        Set<String> files = new TreeSet<>();
        for (Deployment.Target target : on.targets) {
            Unavailable.retry(target.listing()).stream().filter(file -> file.contains("/keys/"))
                    .forEach(file -> files.add(target.namespace() + "~" + target.name() + "/" + file));
        }
        return files;
    }

    private static String keyId(String file) {
        return file.replaceFirst(".*/keys/([0-9a-f]+).*", "$1");
    }

    static JsonNode volume(Site site, Path folder) throws Exception {
        return Unavailable.retry(() -> site.json(Site.DEFAULT, "volume list").valueStream()
                .filter(volume -> volume.get("folder").asText().equals(folder.toString())).findFirst()
                .orElseThrow(() -> new Unavailable("no volume is listed at " + folder)));
    }

    private static void drain(Deployment on) throws Exception {
        Path folder = on.any(on.any(on.primary.nodes).volumes);
        on.note(on.folder.relativize(folder).toString());
        String id = volume(on.primary, folder).get("volume").asText();
        on.primary.run(Site.DEFAULT, hasJobCommand(on) ? "volume drain --wait --timeout 2m" : "volume drain", id);
        Successes.requireDrained(on, id);
        Unavailable.await("an empty volume", () -> volume(on.primary, folder),
                volume -> volume.path("copies").asLong(-1) == 0);
        on.primary.run(Site.DEFAULT, "volume unlock", id);
    }

    private static void join(Deployment on) throws Exception {
        on.primary.pristine = false;
        on.primary.growTo(on.plan.nodes());
    }

    private static void upgrade(Deployment on) throws Exception {
        for (Site site : on.random.nextBoolean() ? on.sites() : on.sites().reversed()) {
            site.lib = on.build;
            for (Site.Node node : site.nodes) {
                on.note(node.toString());
                node.stop();
                site.start();
                ClientActions.write(on);
            }
            site.run(Site.DEFAULT, "cluster upgrade finish --yes");
        }
        if (on.build.equals(PackagedAppliance.lib().toAbsolutePath())) {
            // Without this upgrade step, an evacuation into a folder would be refused for protected buckets.
            for (Deployment.Target target : on.targets) {
                on.primary.run(target.namespace(), "target off-site", target.name());
            }
        }
        on.secure();
    }
}
