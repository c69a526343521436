package io.spillway.system.thrasher;

import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Stream;

import io.spillway.system.thrasher.Plan.Feature;

/** What S3 clients do. */
final class ClientActions {
    static final List<Action> ALL = List.of(new Action("write", 8, ClientActions::write),
            new Action("create-bucket", 6, on -> createBucket(on, on.any(on.tenants))),
            new Action("tag-bucket", 2, ClientActions::tagBucket));

    /** Inline, replicated, erasure-coded, and of two metachunks. */
    private static final List<Integer> SIZES = List.of(100, 5_000, 20_000, 20_000, 600_000, 1_100_000);

    private ClientActions() {}

    /** Some steps of clients and administrators, for the time before or during a fault. */
    static void work(Deployment on) throws Exception {
        for (int i = on.random.nextInt(1, 4); i > 0; i--) {
            on.plan.draw("work " + on.random.nextLong(), Stream.concat(ALL.stream(), SettingActions.ALL.stream())
                    .filter(action -> action.possible().test(on))).body().run(on);
        }
    }

    /** The buckets that have a tiering policy, and that no recovery has left half configured. */
    static List<ModelBucket> writable(Deployment on) throws Exception {
        List<ModelBucket> found = on.atPrimary().filter(bucket -> on.tenants.contains(bucket.tenant)
                && bucket.name.contains(bucket.tenant.account) && bucket.has("tagging")).toList();
        return found.isEmpty() ? List.of(createBucket(on, on.tenants.getFirst())) : found;
    }

    static ModelBucket emptyBucket(Deployment on, Tenant tenant, String suffix) throws Exception {
        boolean local = on.uses(Feature.UNREPLICATED_BUCKETS);
        var bucket = new ModelBucket(tenant, on.newName(local ? "local" : "both") + "-" + suffix);
        bucket.home = Optional.of(on.primary).filter(_ -> local);
        bucket.create(on.primary);
        on.model.buckets.add(bucket);
        return bucket;
    }

    static ModelBucket createBucket(Deployment on, Tenant tenant) throws Exception {
        return createBucket(on, tenant, on.any(on.targetsOf(tenant.namespace)));
    }

    static ModelBucket createBucket(Deployment on, Tenant tenant, Deployment.Target target) throws Exception {
        ModelBucket bucket = emptyBucket(on, tenant, tenant.account + "-" + target.name());
        boolean locked = on.uses(Feature.LOCKS) && !tenant.isLeaver();
        if (on.uses(Feature.VERSIONS) || locked) {
            keepVersions(on, bucket);
        }
        if (locked) {
            lock(on, bucket);
        }
        if (on.uses(Feature.ENCRYPTION) || tenant.isLeaver()) {
            bucket.configure(on.primary, "encryption", "AES256", """
                    <ServerSideEncryptionConfiguration><Rule><ApplyServerSideEncryptionByDefault>
                    <SSEAlgorithm>AES256</SSEAlgorithm>
                    </ApplyServerSideEncryptionByDefault></Rule></ServerSideEncryptionConfiguration>""");
        }
        if (on.uses(Feature.IDENTITIES)) {
            guard(on, bucket);
        }
        tag(on, bucket);
        on.note("bucket " + bucket + " " + bucket.settings.keySet());
        for (int i = 0; i < 3; i++) {
            put(on, bucket, key(on));
        }
        return bucket;
    }

    static void keepVersions(Deployment on, ModelBucket bucket) throws Exception {
        bucket.configure(on.primary, "versioning", "Enabled",
                "<VersioningConfiguration><Status>Enabled</Status></VersioningConfiguration>");
    }

    static void lock(Deployment on, ModelBucket bucket) throws Exception {
        bucket.configure(on.primary, "object-lock", ">Enabled",
                "<ObjectLockConfiguration><ObjectLockEnabled>Enabled</ObjectLockEnabled></ObjectLockConfiguration>");
        on.model.deny("deleting a locked version in " + bucket, site -> {
            // Deleting a version that does not exist succeeds too.
            Optional<String> version = bucket.objects.keySet().stream()
                    .filter(key -> key.contains("?") && bucket.objects.get(key).mustExist()).findFirst();
            return version.isPresent()
                    && bucket.tenant.client.send(site.s3(), "DELETE", bucket.path(version.get())).status() < 300;
        });
    }

    private static void guard(Deployment on, ModelBucket bucket) throws Exception {
        bucket.configure(on.primary, "policy", "Deny", """
                {"Version": "2012-10-17", "Statement": [{"Effect": "Deny", "Principal": "*", "Action": "s3:GetObject",
                 "Resource": "arn:aws:s3:::%s/%s"}]}""".formatted(bucket.name, ModelBucket.DENIED));
        bucket.tenant.client.change(on.primary, "PUT", bucket.path(ModelBucket.DENIED), "secret");
        on.model.deny("reading " + bucket + "/" + ModelBucket.DENIED,
                site -> bucket.tenant.client.send(site.s3(), "GET", bucket.path(ModelBucket.DENIED)).status() == 200);
    }

    private static void tagBucket(Deployment on) throws Exception {
        ModelBucket bucket = on.any(writable(on));
        on.note("tag " + bucket);
        tag(on, bucket);
    }

    private static void tag(Deployment on, ModelBucket bucket) throws Exception {
        bucket.configure(on.primary, "tagging", "tag-\\d+",
                "<Tagging><TagSet><Tag><Key>k</Key><Value>%s</Value></Tag></TagSet></Tagging>"
                        .formatted(on.newName("tag")));
    }

    /** Few keys, so that they are overwritten and deleted. */
    private static String key(Deployment on) {
        return (on.random.nextInt(3) == 0 ? "hot/" : ModelBucket.COLD) + on.random.nextInt(5);
    }

    static byte[] body(Random random) {
        byte[] body = new byte[SIZES.get(random.nextInt(SIZES.size())) + random.nextInt(1_000)];
        random.nextBytes(body);
        return body;
    }

    static void put(Deployment on, ModelBucket bucket, String key) throws Exception {
        byte[] body = body(on.random);
        var upload = on.random.nextInt(4) == 0 ? ModelBucket.Upload.MULTIPART : ModelBucket.Upload.SINGLE;
        on.note("put %s/%s, %d bytes, %s".formatted(bucket, key, body.length, upload));
        bucket.put(on.primary, key, body, upload);
    }

    static void write(Deployment on) throws Exception {
        for (int i = 0; i < 5; i++) {
            ModelBucket bucket = on.any(writable(on));
            if (on.random.nextInt(4) == 0 && !bucket.keys().isEmpty()) {
                String key = on.any(bucket.keys());
                on.note("delete " + bucket + "/" + key);
                bucket.delete(on.primary, key);
            } else {
                put(on, bucket, key(on));
            }
        }
    }
}
