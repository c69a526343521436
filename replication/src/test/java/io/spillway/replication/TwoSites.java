package io.spillway.replication;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Stream;

import io.spillway.cluster.api.LiveFolder;
import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.format.FormatLevel;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.object.Containers.Versioning;
import io.spillway.cluster.api.object.ObjectReader.VersionListRequest;
import io.spillway.cluster.api.object.ObjectReader.VersionListing;
import io.spillway.cluster.api.object.ObjectRef;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.object.Tags;
import io.spillway.cluster.api.transition.Expiry.Expired;
import io.spillway.cluster.directory.namespace.NamespaceRestore;
import io.spillway.replication.protocol.DivergenceQuery;
import io.spillway.replication.status.LateObject;
import io.spillway.replication.status.ReplicationRules;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

import static io.spillway.replication.SiteOnDisk.context;

/** Two real nodes that speak over a real socket, and what tests do with them. */
@Execution(ExecutionMode.CONCURRENT)
abstract class TwoSites {
    static final DivergenceQuery ALL_LEFT = new DivergenceQuery(Optional.empty(), Optional.empty(), "",
            Optional.empty());

    static DivergenceQuery named(String key) {
        return new DivergenceQuery(Optional.of(new ContainerName(BUCKET)), Optional.of(new ObjectKey(key)), "",
                Optional.empty());
    }

    static final String BUCKET = "photos";
    static final List<String> ACCEPT_UNREPLICATED = List.of("unreplicated-buckets");

    @TempDir
    Path folder;

    SiteOnDisk a;

    SiteOnDisk b;

    @BeforeEach
    void open() throws Exception {
        a = site("a");
        b = site("b");
    }

    /** Pairs the sites, and lets the bucket's later writes pass objects that cannot be sent. */
    void pairUnordered() throws Exception {
        a.pair().add("b", List.of(b.endpoint()), b.pair().invite(Optional.empty()), "a", List.of("*"),
                ReplicationRules.DEFAULT.withUnordered(List.of(BUCKET)));
    }

    void useLevelAtB(FormatLevel level) throws Exception {
        b.close();
        try (NamespaceRestore older = NamespaceRestore
                .open(Files.createDirectories(folder.resolve("older/directory")).resolve("directory.db"))) {
            older.raiseLevel(level);
            older.commit(0);
        }
        b = site("older");
    }

    SiteOnDisk site(String name) throws Exception {
        return new SiteOnDisk(folder.resolve(name));
    }

    @AfterEach
    void close() {
        a.close();
        b.close();
    }

    /** Waits until both sites know that the secondary has all that was written so far. */
    void awaitRecoveryPoint() throws Exception {
        Instant now = (a.pair().isPrimary() ? a : b).now();
        SiteOnDisk.await("the recovery point", () -> Stream.of(a, b)
                .allMatch(site -> site.pair().status().filter(status -> status.complete().isAfter(now)).isPresent()));
    }

    static byte[] bytes(int size, long seed) {
        byte[] bytes = new byte[size];
        new Random(seed).nextBytes(bytes);
        return bytes;
    }

    /** Does anything that a client can do to objects. */
    static void change(SiteOnDisk site, Random random, int times) throws Exception {
        ContainerName bucket = new ContainerName(BUCKET);
        for (int i = 0; i < times; i++) {
            String key = "k" + random.nextInt(8);
            ObjectRef current = ObjectRef.current(bucket, new ObjectKey(key));
            try {
                switch (random.nextInt(10)) {
                    case 0, 1, 2, 3 -> site.put(BUCKET, key, bytes(random.nextInt(9_000), random.nextLong()));
                    case 4 -> site.put(BUCKET, key, bytes(9_000 + random.nextInt(2_500_000), random.nextLong()));
                    case 5, 6 -> site.delete(BUCKET, key, Optional.empty());
                    case 7 -> site.store().setTags(context(), current, new Tags(java.util.Map.of("n", "" + i)));
                    case 8 -> {
                        List<VersionId> versions = versions(site);
                        if (!versions.isEmpty()) {
                            for (String each : List.of(key, "k0", "k1")) {
                                site.delete(BUCKET, each, Optional.of(versions.get(random.nextInt(versions.size()))));
                            }
                        }
                    }
                    default -> site.store().setVersioning(context(), bucket,
                            random.nextInt(3) == 0 ? Versioning.SUSPENDED : Versioning.ENABLED);
                }
            } catch (ObjectStoreException.NoSuchKey | ObjectStoreException.NoSuchVersion
                    | ObjectStoreException.IsDeleteMarker _) {
                // As a client may be told.
            }
        }
    }

    static List<VersionId> versions(SiteOnDisk site) throws Exception {
        return site.store().listVersions(context(), new ContainerName(BUCKET),
                new VersionListRequest("", "", "", Optional.empty(), 1000)).entries().stream()
                .map(VersionListing.Entry::id).toList();
    }

    static List<String> late(SiteOnDisk site) {
        return lateObjects(site).stream().map(LateObject::key).toList();
    }

    static List<LateObject> lateObjects(SiteOnDisk site) {
        return Optional.ofNullable(site.pair().status().orElseThrow().buckets().get(BUCKET)).stream()
                .flatMap(bucket -> bucket.lateObjects().stream()).toList();
    }

    Path chunkOf(SiteOnDisk site) throws IOException {
        try (Stream<Path> files = LiveFolder.walk(site.folder().resolve("volume"))) {
            return files.filter(file -> Files.isRegularFile(file) && file.toFile().length() >= 100_000).findFirst()
                    .orElseThrow(() -> new IOException("no chunk at " + site.endpoint()));
        }
    }

    static boolean holds(SiteOnDisk site, String key) throws Exception {
        return holds(site, BUCKET, key);
    }

    static boolean holds(SiteOnDisk site, String bucket, String key) throws Exception {
        try {
            return site.read(bucket, key).length > 0;
        } catch (ObjectStoreException _) {
            return false;
        }
    }

    static List<String> behind(SiteOnDisk site) throws Exception {
        ContainerRef bucket = site.node().directory().findContainer(new ContainerName(BUCKET)).orElseThrow().ref();
        return site.node().directory().stream().leftBehind(bucket, "", Optional.empty(), 10).stream().map(Expired::key)
                .map(ObjectKey::value).toList();
    }

    static byte[] text(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }
}
