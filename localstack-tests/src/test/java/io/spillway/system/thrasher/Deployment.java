package io.spillway.system.thrasher;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

import com.backblaze.b2.client.structures.B2FileVersion;
import com.fasterxml.jackson.databind.JsonNode;
import com.sun.net.httpserver.HttpServer;
import io.spillway.cluster.api.LiveFolder;
import io.spillway.system.appliance.PackagedAppliance;
import io.spillway.system.azure.Azurite;
import io.spillway.system.b2.B2Fault;
import io.spillway.system.b2.B2Simulator;
import io.spillway.system.cloud.B2Buckets;
import io.spillway.system.release.Release;
import io.spillway.system.services.ModelledService;
import io.spillway.system.services.ServiceModel;
import io.spillway.system.thrasher.Plan.Feature;

/** The sites, targets and tenants of one run, and what their operator knows. */
final class Deployment {
    final Plan plan;
    final Path folder;
    /** The jars under test. */
    final Path build;
    final Model model = new Model();
    final List<Target> targets = new ArrayList<>();
    final List<Tenant> tenants = new ArrayList<>();
    final List<String> namespaces = new ArrayList<>(List.of(Site.DEFAULT));
    final ConfigFolder config;
    final Path recoveryKey;
    /** The recovery keys that were current when a site lost its targets. The manual says to keep them. */
    final Set<String> formerRecoveryKeys = new LinkedHashSet<>();
    /** How to deploy each function again. */
    final List<Action.Body> functions = new ArrayList<>();
    /** Whether a promoted site may lack the encryption key of {@link Tenant#LEAVER}, and so cannot shred it. */
    boolean leaverKeyStayedBehind;
    int largeObjects;
    int rottenObjects;
    Site primary;
    Optional<Pairing> pairing = Optional.empty();
    /** The path to the S3 target. */
    Optional<Relay> cloud = Optional.empty();
    /** Makes the first target full until the result is closed, if its service can be. */
    Optional<Callable<AutoCloseable>> fillTarget = Optional.empty();
    /** For the choices within the current step. */
    Random random;
    private final Consumer<String> log;
    private final List<AutoCloseable> resources = new ArrayList<>();
    private int names;

    /** @param options as for {@code target add} and {@code restore} */
    record Target(String namespace, String name, List<Object> options, Callable<List<String>> listing) {
        Optional<Path> folder() {
            return options.contains("--path") ? Optional.of((Path) options.getLast()) : Optional.empty();
        }
    }

    record Pairing(Site secondary, Relay link) {}

    Deployment(Plan plan, Path folder, Path build, Consumer<String> log) {
        this.plan = plan;
        this.folder = folder;
        this.build = build;
        this.log = log;
        config = new ConfigFolder(this);
        recoveryKey = folder.resolve("recovery-key");
        random = plan.random("set-up");
    }

    void setUp() throws Exception {
        primary = newSite(has(Feature.PREVIOUS_RELEASE) ? List.of(Release.values()).getLast().lib() : build);
        primary.growTo(plan.nodes());
        tenants.addAll(List.of(new Tenant(Site.DEFAULT, "media"), new Tenant(Site.DEFAULT, "partner")));
        if (has(Feature.SHREDDING)) {
            tenants.add(new Tenant(Site.DEFAULT, Tenant.LEAVER));
        }
        for (int i = 0; i < plan.targets(); i++) {
            targets.add(i == 0 ? firstTarget("t0") : folderTarget(Site.DEFAULT, "t" + i));
        }
        if (has(Feature.NAMESPACES)) {
            namespaces.add("lab");
            tenants.add(new Tenant("lab", "research"));
            targets.add(folderTarget("lab", "t0"));
        }
        createNamespaces(primary);
        for (Tenant tenant : tenants) {
            tenant.createKey(primary);
        }
        addTargets(primary, "target add");
        OperatorActions.rotateRecoveryKey(this);
        applyPolicies(primary);
        if (plan.sites() == 2) {
            pair();
        }
        for (Tenant tenant : tenants) {
            ClientActions.createBucket(this, tenant);
        }
        secure();
    }

    private Target firstTarget(String name) throws Exception {
        if (has(Feature.S3_TARGET) || has(Feature.WIDE_AREA)) {
            return s3Target(name);
        }
        if (has(Feature.AZURE_TARGET)) {
            Azurite azurite = own(Azurite.start());
            return new Target(Site.DEFAULT, name,
                    List.copyOf(azurite.place("site/", folder.resolve("target-credentials"))), () -> azurite.names(""));
        }
        return has(Feature.B2_TARGET) ? b2Target(name) : folderTarget(Site.DEFAULT, name);
    }

    private Target b2Target(String name) throws Exception {
        B2Simulator simulator = own(B2Simulator.start(5_000_000));
        B2Buckets buckets = own(B2Buckets.on(simulator));
        String bucket = buckets.make();
        fillTarget = Optional.of(() -> {
            simulator.addFault(B2Fault.on("b2_upload_file").everyTime().answers(403, "storage_cap_exceeded"));
            return simulator::clearFaults;
        });
        Path credentials = Files.writeString(folder.resolve("target-credentials"),
                buckets.keyFile(bucket, "site/", B2Buckets.NEEDED));
        return new Target(Site.DEFAULT, name, List.of("--type", "b2", "--bucket", bucket, "--prefix", "site/",
                "--endpoint", simulator.url(), "--credentials", credentials),
                () -> buckets.versions(bucket).stream().map(B2FileVersion::getFileName).toList());
    }

    private Target folderTarget(String namespace, String name) {
        Path path = folder.resolve("target-" + namespace + "-" + name);
        return new Target(namespace, name, List.of("--type", "directory", "--path", path), () -> {
            try (Stream<Path> files = LiveFolder.walk(path)) {
                return files.filter(Files::isRegularFile).map(file -> path.relativize(file).toString()).toList();
            }
        });
    }

    private Target s3Target(String name) throws IOException {
        ModelledService service = own(new ModelledService(ServiceModel.R2));
        fillTarget = Optional.of(service::fill);
        cloud = Optional.of(own(new Relay(service::endpoint, latency())));
        Path credentials = Files.writeString(folder.resolve("target-credentials"),
                "[default]\naws_access_key_id = thrasher\naws_secret_access_key = secret\n");
        return new Target(Site.DEFAULT, name, List.of("--type", "s3", "--bucket", ModelledService.BUCKET, "--region",
                "us-east-1", "--endpoint", cloud.orElseThrow().endpoint(), "--credentials", credentials),
                service::keys);
    }

    /** An address of this run's own for webhooks and alerts, which accepts and discards them. */
    URI deadEnd() throws IOException {
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0, "/",
                exchange -> exchange.sendResponseHeaders(204, -1));
        server.start();
        resources.add(() -> server.stop(0));
        return URI.create("http://127.0.0.1:" + server.getAddress().getPort());
    }

    Site newSite(Path lib) throws IOException {
        String redundant = has(Feature.ERASURE_CODING) ? "erasure(2+1)" : "copies(2)";
        return own(new Site(folder.resolve(newName("site")), lib, List.of("metachunk.size=1MiB",
                "tier.release-grace=1s", "tier.garbage-grace=2s", "tier.interval=500ms", "tier.busy-rate-limit=100MiB",
                "storage-policies.drawn=" + (has(Feature.REDUNDANCY) ? redundant : "copies(1)"),
                "storage-policy.default=drawn"), has(Feature.HIDDEN_FAULTS)));
    }

    private void createNamespaces(Site site) throws Exception {
        for (String namespace : namespaces.subList(1, namespaces.size())) {
            site.run(Site.DEFAULT, "namespace create", namespace);
        }
    }

    void addTargets(Site site, String command) throws Exception {
        for (Target target : targets) {
            site.run(target.namespace(), "%s %s --encryption %s".formatted(command, target.name(),
                    has(Feature.ENCRYPTED_TARGETS) ? "on" : "off"), target.options().toArray());
            if (site.lib.equals(PackagedAppliance.lib()) && !command.contains("--read-only")) {
                site.run(target.namespace(), "target off-site", target.name());
            }
        }
    }

    List<Target> targetsOf(String namespace) {
        return targets.stream().filter(target -> target.namespace().equals(namespace)).toList();
    }

    /** One policy for each tenant and target. A bucket's name ends with that of its policy. */
    private void applyPolicies(Site site) throws Exception {
        for (Tenant tenant : tenants) {
            for (Target target : targetsOf(tenant.namespace)) {
                String name = tenant.account + "-" + target.name();
                applyPolicy(site, tenant, name, "*-" + name,
                        "tier: " + (has(Feature.MIRRORS) && target.name().equals("t1") ? "[t0, t1]" : target.name()),
                        protects() ? "protect: { target: %s, every: 10s, history: 1d }".formatted(target.name()) : "");
            }
        }
    }

    void applyPolicy(Site site, Tenant tenant, String name, String buckets, String action) throws Exception {
        applyPolicy(site, tenant, name, buckets, action, "");
    }

    /** Whether the tenants' policies protect their buckets. */
    boolean protects() {
        return has(Feature.PROTECTION) || has(Feature.HIDDEN_FAULTS);
    }

    /** Returns whether this run may cause faults behind the product's back, and check what it then claims. */
    boolean hidesFaults() {
        return has(Feature.HIDDEN_FAULTS) && protects() && isUpgraded();
    }

    private void applyPolicy(Site site, Tenant tenant, String name, String buckets, String action, String more)
            throws Exception {
        site.run(tenant.namespace, "policy apply --yes", Files.writeString(folder.resolve("policy.yaml"), """
                apiVersion: spillway/v1
                policy: %s
                applies: { account: %s, containers: ["%s"] }
                rules: [{ name: cold, when: 'object.key.startsWith("%s")', then: { %s } }]
                """.formatted(name, tenant.account, buckets, ModelBucket.COLD, action) + more));
    }

    void pair() throws Exception {
        Site secondary = newSite(primary.lib);
        secondary.growTo(1);
        createNamespaces(secondary);
        boolean configured = has(Feature.CONFIGURED_SECONDARY);
        if (configured) {
            addTargets(secondary, "target add --read-only");
            applyPolicies(secondary);
        }
        Relay link = own(new Relay(() -> secondary.nodes.getFirst().process.s3(), latency()));
        String add = "site add" + (configured ? "" : " --share-credentials") + " --buckets both-*";
        for (String namespace : namespaces) {
            primary.run(namespace, add, secondary, "--as", primary,
                    "--endpoint", link.endpoint(), "--invitation",
                    secondary.json(namespace, "site invite").get("token").asText());
            primary.run(namespace, "site replicate --yes --buckets both-*");
        }
        pairing = Optional.of(new Pairing(secondary, link));
        synchronise();
    }

    /** Waits for the recovery point to pass the present. It avoids {@code site verify}, which would repair a loss. */
    void synchronise() throws Exception {
        if (pairing.isPresent()) {
            Instant begun = Instant.now();
            for (String namespace : namespaces) {
                Unavailable.await("replication",
                        () -> unblockShredded(namespace, secondary().json(namespace, "site status")),
                        status -> status.hasNonNull("complete")
                                && Instant.parse(status.path("complete").asText()).isAfter(begun)
                                && model.excusesLate(status));
            }
            model.replicated = begun;
        }
    }

    /** Lets off each shredded bucket that waits for an object, which can never be read again. Returns the status. */
    private JsonNode unblockShredded(String namespace, JsonNode status) throws Exception {
        for (JsonNode bucket : status.path("buckets")) {
            String name = bucket.get("name").asText();
            if (bucket.hasNonNull("blocked") && model.shredded.contains(name)) {
                primary.run(namespace, "site replicate --unordered", name);
            }
        }
        return status;
    }

    void backUp(Target target) throws Exception {
        Instant begun = Instant.now();
        primary.run(target.namespace(), "backup create --to", target.name());
        if (target.namespace().equals(Site.DEFAULT)) {
            model.backedUp = begun;
            atPrimary().forEach(bucket -> bucket.backedUp = begun);
        }
    }

    /** Brings everything within every recovery point. */
    void secure() throws Exception {
        synchronise();
        for (Target target : targets) {
            backUp(target);
        }
    }

    void check(Predicate<Fact> losable) throws Exception {
        Thrasher.require(model.violations(primary, losable));
    }

    Stream<ModelBucket> atPrimary() {
        return model.buckets.stream().filter(bucket -> bucket.home.orElse(primary).equals(primary));
    }

    Site secondary() {
        return pairing.orElseThrow().secondary();
    }

    List<Site> sites() {
        return pairing.isPresent() ? List.of(primary, secondary()) : List.of(primary);
    }

    /** Recoveries wait for this: the losses of an earlier release are not those of the build under test. */
    boolean isUpgraded() {
        return primary.lib.equals(build);
    }

    /** One way, to the S3 target and to the other site. */
    Duration latency() {
        return Duration.ofMillis(has(Feature.WIDE_AREA) ? 30 : 0);
    }

    boolean has(Feature feature) {
        return plan.has(feature);
    }

    /** Draws a feature of the plan for half of the occasions. */
    boolean uses(Feature feature) {
        return random.nextBoolean() && has(feature);
    }

    <T> T any(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    String newName(String kind) {
        return "%s-%03d".formatted(kind, ++names);
    }

    void note(String detail) {
        log.accept("    " + detail);
    }

    private <T extends AutoCloseable> T own(T resource) {
        resources.add(resource);
        return resource;
    }

    void tearDown() throws Exception {
        for (AutoCloseable resource : resources) {
            resource.close();
        }
    }
}
