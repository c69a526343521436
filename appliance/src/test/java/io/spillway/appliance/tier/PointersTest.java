package io.spillway.appliance.tier;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.LongStream;
import java.util.stream.Stream;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.spillway.appliance.wiring.ChangingTree;
import io.spillway.appliance.wiring.TierOnDisk;
import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.location.Location;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.object.FileOperations;
import io.spillway.cluster.api.object.KeyRights;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.object.RequestContext;
import io.spillway.cluster.api.transition.Intent;
import io.spillway.cluster.api.transition.SiteReplicaVerifier;
import io.spillway.cluster.api.transition.SiteReplicaVerifier.Answer;
import io.spillway.cluster.datadirectory.NodeIdentity;
import io.spillway.cluster.datadirectory.SecretFiles;
import io.spillway.cluster.directory.ObjectVersion;
import io.spillway.cluster.directory.SealedSite.Role;
import io.spillway.policy.check.CheckResult;
import io.spillway.replication.SitePair;
import io.spillway.replication.status.BucketProgress;
import io.spillway.replication.transport.PeerCall;
import io.spillway.tiering.targets.TargetRequest;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import static org.assertj.core.api.Assertions.assertThat;

/** Two sites that read the same target: what is there is at the second one as a pointer, and never as a dead one. */
@Execution(ExecutionMode.CONCURRENT)
@Tag("slow")
class PointersTest {
    private static final String BUCKET = "archive";
    private static final String RULE = """
            apiVersion: spillway/v1
            policy: old
            applies: { account: default, containers: ["*"] }
            rules:
              - { name: old, when: 'object.age > days(1)', then: { tier: cold } }
            """;

    @TempDir
    Path folder;
    private volatile Duration ahead = Duration.ZERO;
    private final Clock clock = new Clock() {
        @Override
        public Instant instant() {
            return Instant.now().plus(ahead);
        }

        @Override
        public ZoneId getZone() {
            return ZoneOffset.UTC;
        }

        @Override
        public Clock withZone(ZoneId zone) {
            return this;
        }
    };
    private final Map<String, byte[]> expected = new TreeMap<>();
    private Site a;
    private Site b;

    /** A site with its door, which can be shut. */
    private final class Site implements AutoCloseable {
        private final NodeIdentity identity = NodeIdentity.fresh(clock);
        private final HttpServer server;
        private final TierOnDisk node;
        private final SitePair pair;
        private volatile boolean shut;
        /** Once, before a message is answered that is as long as only a section with several pointers is. */
        private final AtomicReference<Callable<?>> atASection = new AtomicReference<>();

        Site(Path at) throws Exception {
            node = TierOnDisk.open(at, identity, clock, 256 << 10);
            pair = node.pair(identity.cluster());
            server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
            server.setExecutor(Executors.newVirtualThreadPerTaskExecutor());
            server.createContext(PeerCall.PREFIX, this::answer);
            server.start();
        }

        private void answer(HttpExchange exchange) throws IOException {
            try (exchange) {
                Optional<PeerCall> visit = shut
                        ? Optional.empty()
                        : pair.admit(exchange.getRequestURI().getPath(),
                                String.valueOf(exchange.getRequestHeaders().getFirst("Authorization")));
                if (visit.isEmpty()) {
                    exchange.sendResponseHeaders(503, -1);
                    return;
                }
                try {
                    byte[] asked = exchange.getRequestBody().readAllBytes();
                    byte[] answer = visit.get().answer(asked);
                    if (asked.length > 6000) {
                        Optional.ofNullable(atASection.getAndSet(null))
                                .ifPresent(work -> new FutureTask<>(work).run());
                    }
                    exchange.sendResponseHeaders(200, answer.length);
                    exchange.getResponseBody().write(answer);
                } catch (IOException _) {
                    exchange.sendResponseHeaders(503, -1);
                }
            }
        }

        URI endpoint() {
            return URI.create("http://127.0.0.1:" + server.getAddress().getPort());
        }

        ContainerRef bucket() {
            return node.engine().findContainer(new ContainerName(BUCKET)).orElseThrow().ref();
        }

        boolean isRemote(String key) throws Exception {
            if (node.engine().findContainer(new ContainerName(BUCKET)).isEmpty()) {
                return false;
            }
            Optional<ObjectVersion> version = node.engine().findCurrentVersion(bucket(), new ObjectKey(key));
            return version.isPresent() && node.engine().metachunks(bucket(), version.get().version(), 0, 100).stream()
                    .allMatch(metachunk -> metachunk.location() instanceof Location.Remote);
        }

        boolean holds(Map<String, byte[]> objects) {
            try {
                for (Map.Entry<String, byte[]> object : objects.entrySet()) {
                    if (!java.util.Arrays.equals(node.read(BUCKET, object.getKey()), object.getValue())) {
                        return false;
                    }
                }
                return true;
            } catch (Exception _) {
                return false;
            }
        }

        /** Keys that are listed here and cannot be read. */
        List<String> unreadable() throws Exception {
            List<String> keys = new ArrayList<>();
            for (String key : expected.keySet()) {
                while (node.engine().findCurrentVersion(bucket(), new ObjectKey(key)).isPresent()) {
                    try {
                        var _ = node.read(BUCKET, key);
                    } catch (ObjectStoreException.NoSuchKey _) {
                        continue;
                    } catch (ObjectStoreException e) {
                        keys.add(key + ": " + e.getMessage());
                    }
                    break;
                }
            }
            return keys;
        }

        void register(String rule) throws Exception {
            CheckResult checked = node.routes().policies().check(NamespaceName.DEFAULT, rule);
            assertThat(checked).as(checked.toString()).isInstanceOf(CheckResult.Accepted.class);
            node.routes().policies().register(((CheckResult.Accepted) checked).policy(), rule);
        }

        /** Moves everything that is old enough, and lets the local bytes go. */
        void move() throws Exception {
            node.routes().runs().requestRun("old", Optional.empty());
            assertThat(node.routes().runs().runDue()).isPositive();
            assertThat(node.routes().engine().loop().awaitRunMoves("old", clock.instant(), Duration.ofMinutes(2)))
                    .isTrue();
        }

        void collect(Duration after) throws Exception {
            ahead = ahead.plus(after);
            var _ = node.routes().engine().collector().run();
        }

        @Override
        public void close() {
            server.stop(0);
            node.close();
        }
    }

    @BeforeEach
    void open() throws Exception {
        a = new Site(folder.resolve("a"));
        b = new Site(folder.resolve("b"));
        a.node.supplyRecoveryKey();
        addTarget(a, Map.of());
    }

    @AfterEach
    void close() {
        a.close();
        b.close();
    }

    private void addTarget(Site site, Map<String, String> more) throws Exception {
        Map<String, String> settings = new HashMap<>(more);
        Files.createDirectories(folder.resolve("cold"));
        Files.createSymbolicLink(mounted(site), folder.resolve("cold"));
        settings.put("path", mounted(site).toString());
        var _ = site.node.routes().targets().add(new TargetRequest("cold", "directory", settings, Map.of()));
    }

    /** Where a site sees the folder. */
    private Path mounted(Site site) {
        return folder.resolve(site == a ? "at-a" : "at-b");
    }

    private void pair() throws Exception {
        a.pair.add("b", List.of(b.endpoint()), b.pair.invite(Optional.empty()), "a");
        a.pair.replicate(List.of("*"), List.of(), List.of());
    }

    private void put(String key, int size) throws Exception {
        byte[] bytes = new byte[size];
        new Random(key.hashCode() + (long) size).nextBytes(bytes);
        a.node.put(BUCKET, key, bytes);
        expected.put(key, bytes);
    }

    private void delete(String key) throws Exception {
        a.node.delete(BUCKET, key);
        expected.remove(key);
    }

    private long packs() throws IOException {
        return packNames().size();
    }

    private List<String> packNames() throws IOException {
        try (Stream<Path> files = ChangingTree.files(folder.resolve("cold"))) {
            return files.map(Path::toString).filter(file -> file.contains(".pack")).sorted().toList();
        }
    }

    private void await(String what, Callable<Boolean> condition) throws Exception {
        long end = System.nanoTime() + Duration.ofMinutes(2).toNanos();
        while (!condition.call()) {
            assertThat(System.nanoTime()).as(what + ": " + a.pair.status() + " " + b.pair.status()).isLessThan(end);
            Thread.sleep(20);
        }
    }

    /** Waits until the first site knows that the other one has everything. */
    private void awaitNoLag() throws Exception {
        await("nothing waits", () -> {
            BucketProgress progress = a.pair.status().orElseThrow().buckets().get(BUCKET);
            return progress != null && progress.whole() && progress.lagMillis() == 0 && progress.late() == 0;
        });
    }

    /** Small ones in a pack, one that is inline at first, and a large one of several metachunks. */
    private void archive() throws Exception {
        a.node.createBucket(BUCKET);
        for (int i = 0; i < 6; i++) {
            put("small-" + i, 20_000 + i);
        }
        put("tiny", 500);
        put("large", 700_000);
        a.register(RULE);
        ahead = ahead.plusDays(2);
        a.move();
    }

    private void archiveAtBoth() throws Exception {
        addTarget(b, Map.of("read-only", "on"));
        pair();
        archive();
        for (String key : expected.keySet()) {
            await(key + " is a pointer", () -> b.isRemote(key));
        }
        assertThat(b.holds(expected)).isTrue();
    }

    @Test
    void renamedObjectsStayPointers() throws Exception {
        archiveAtBoth();
        var context = new RequestContext(
                new RequestContext.Principal.AccountPrincipal(AccountName.DEFAULT, "root", KeyRights.ALL), "test",
                clock.instant().plusSeconds(60));
        for (var rename : Map.of("large", "renamed", "small-0", "small-1").entrySet()) {
            a.node.store().rename(context, new FileOperations.RenameRequest(new ContainerName(BUCKET),
                    new ObjectKey(rename.getKey()), new ObjectKey(rename.getValue()), _ -> true, _ -> true,
                    Optional.empty()));
            expected.put(rename.getValue(), expected.remove(rename.getKey()));
        }
        await("all is there", () -> b.holds(expected));
        a.collect(Duration.ofDays(8));
        assertThat(b.isRemote("renamed")).isTrue();
        assertThat(b.holds(expected)).isTrue();
    }

    @Test
    void withoutTheTargetBytesTravel() throws Exception {
        pair();
        archive();
        await("all is there", () -> b.holds(expected));
        assertThat(b.isRemote("large")).isFalse();
        delete("large");
        awaitNoLag();
        long before = packs();
        a.collect(Duration.ofDays(8));
        assertThat(packs()).as("nothing is held back").isLessThan(before);
    }

    /** The follower hears nothing while the first site overwrites, deletes, recalls, rewrites packs and collects. Then that one is lost. */
    @Test
    void everyPointerReadsAfterTheFirstSiteHasCollectedAndIsLost() throws Exception {
        archiveAtBoth();
        Map<String, byte[]> then = new TreeMap<>(expected);
        b.shut = true;
        delete("small-0");
        delete("large");
        put("small-1", 30_000);
        a.node.routes().engine().requestedRecalls().recall(a.bucket(), new ObjectKey("small-2"), "test");
        await("it is back", () -> {
            boolean _ = a.node.routes().engine().loop().awaitRunMoves("old", clock.instant(), Duration.ofMillis(100));
            return !a.isRemote("small-2");
        });
        for (int i = 0; i < 20; i++) {
            a.collect(Duration.ofDays(8));
        }
        assertThat(a.holds(expected)).isTrue();
        assertThat(b.holds(then)).as("what the other site had when it heard last").isTrue();
        a.close();
        var _ = b.pair.promote(true, List.of());
        assertThat(b.holds(then)).isTrue();
    }

    /** The same, and the follower comes back: it carries all out, and then what nobody needs goes. */
    @Test
    void whatIsDeletedLeavesTheTargetOnceBothSitesNeedItNoMore() throws Exception {
        archiveAtBoth();
        b.shut = true;
        delete("large");
        delete("small-0");
        long before = packs();
        a.collect(Duration.ofDays(8));
        assertThat(packs()).isEqualTo(before);
        b.shut = false;
        awaitNoLag();
        assertThat(b.node.engine().findCurrentVersion(b.bucket(), new ObjectKey("large"))).isEmpty();
        a.collect(Duration.ofDays(1));
        assertThat(packs()).as("the grace begins when both have let it go").isEqualTo(before);
        a.collect(Duration.ofDays(8));
        assertThat(packs()).isLessThan(before);
        assertThat(b.holds(expected)).isTrue();
    }

    /** The second site would point to bytes that go with the object here. */
    @Test
    void aPointerIsNoCopyThatOutlivesTheObject() throws Exception {
        archiveAtBoth();
        awaitNoLag();
        a.pair.replicate(List.of(), List.of(), List.of());
        List<Intent.Generation> large = List.of(a.node.engine().candidates()
                .current(a.bucket(), new ObjectKey("large")).orElseThrow().generation());
        await("it is refused",
                () -> a.pair.copies().verifyReplicas("b", a.bucket(), large,
                        0) instanceof Answer.Checked(var _, var copies, var _)
                        && copies.equals(List.of(SiteReplicaVerifier.Copy.IN_TARGET)));
    }

    /** Somebody who takes the second site over must not read in the target what never was to be there. */
    @Test
    void onlyKeysOfAccountsWithAReplicatedBucketComeToTheSecondSite() throws Exception {
        AccountName research = new AccountName("research");
        TierOnDisk other = a.node.as(research);
        other.createBucket("secret");
        other.put("secret", "plan", new byte[30_000]);
        a.register(RULE.replace("policy: old", "policy: research").replace("account: default", "account: research"));
        addTarget(b, Map.of("read-only", "on"));
        a.pair.add("b", List.of(b.endpoint()), b.pair.invite(Optional.empty()), "a");
        a.pair.replicate(List.of(BUCKET), List.of(), List.of());
        archive();
        a.node.routes().runs().requestRun("research", Optional.empty());
        assertThat(a.node.routes().runs().runDue()).isPositive();
        assertThat(a.node.routes().engine().loop().awaitRunMoves("research", clock.instant(), Duration.ofMinutes(2)))
                .isTrue();
        await("it is a pointer", () -> b.isRemote("large"));
        assertThat(keyOwners(a)).contains("default", "research");
        assertThat(keyOwners(b)).containsExactly("default");

        a.pair.replicate(List.of("*"), List.of(), List.of());
        TierOnDisk there = b.node.as(research);
        await("it can be read there", () -> reads(there, "secret", "plan"));
        assertThat(keyOwners(b)).containsExactly("default", "research");

        // Nobody hears of the account's buckets any more. That its key was destroyed, the other site hears all the same.
        a.pair.replicate(List.of(BUCKET), List.of(), List.of());
        var _ = a.node.routes().encryption().shred(research, Optional::empty);
        await("its key is gone there", () -> !keyOwners(b).contains("research"));
        assertThat(reads(there, "secret", "plan")).isFalse();
        assertThat(keyOwners(b)).containsExactly("default");
        assertThat(b.holds(expected)).isTrue();
    }

    private static boolean reads(TierOnDisk node, String bucket, String key) {
        try {
            return node.read(bucket, key).length > 0;
        } catch (Exception _) {
            return false;
        }
    }

    /** Accounts whose encryption keys a site has. */
    private List<String> keyOwners(Site site) throws IOException {
        Path keys = folder.resolve(site == a ? "a" : "b").resolve("data").resolve(SecretFiles.ACCOUNT_KEYS);
        try (Stream<Path> files = Files.list(keys).filter(file -> file.toString().endsWith(".key"))) {
            List<String> owners = new ArrayList<>();
            for (Path file : files.toList()) {
                Files.readAllLines(file).stream().filter(line -> line.startsWith("owner="))
                        .map(line -> line.substring("owner=".length()))
                        .filter(owner -> !owner.contains(" ")).forEach(owners::add);
            }
            return owners.stream().sorted().toList();
        } catch (NoSuchFileException e) {
            // A shred has deleted a file since the listing.
            assertThat(keys).as(e.toString()).isDirectory();
            return keyOwners(site);
        }
    }

    /** A lost site has deleted objects that the other one still has. It comes back after the grace, and must not remove their bytes. */
    @Test
    void aLostSiteThatComesBackRemovesNothingThatTheOtherOneHas() throws Exception {
        archiveAtBoth();
        awaitNoLag();
        Map<String, byte[]> then = new TreeMap<>(expected);
        b.shut = true;
        ahead = ahead.plusMinutes(1);
        delete("large");
        delete("small-0");
        var _ = b.pair.promote(true, List.of());
        b.node.delete(BUCKET, "small-5");
        then.remove("small-5");
        a.collect(Duration.ofDays(8));
        assertThat(b.holds(then)).isTrue();
        b.shut = false;
        await("it follows", () -> a.pair.site().filter(site -> site.role() == Role.FOLLOWS).isPresent());
        await("both have the same", () -> a.holds(then));
        a.collect(Duration.ofDays(8));
        assertThat(b.holds(then)).isTrue();
        assertThat(a.isRemote("large")).isTrue();

        // From now on the new site looks after the target, and the old one reads there.
        var _ = b.node.routes().targets().takeOver("cold");
        b.node.delete(BUCKET, "large");
        then.remove("large");
        await("it is gone there too",
                () -> a.node.engine().findCurrentVersion(a.bucket(), new ObjectKey("large")).isEmpty());
        await("the new site knows", () -> b.pair.status().orElseThrow().buckets().get(BUCKET).lagMillis() == 0);
        long before = packs();
        b.collect(Duration.ofDays(8));
        b.collect(Duration.ofDays(2));
        assertThat(packs()).isLessThan(before);
        assertThat(a.holds(then)).isTrue();
        assertThat(b.holds(then)).isTrue();
        assertThat(b.pair.verify().equal()).isTrue();
    }

    @Test
    void aRecalledObjectComesWithItsBytesAndAPackThatIsRewrittenIsFollowed() throws Exception {
        archiveAtBoth();
        a.node.routes().engine().requestedRecalls().recall(a.bucket(), new ObjectKey("small-2"), "test");
        await("it is back at both", () -> {
            boolean _ = a.node.routes().engine().loop().awaitRunMoves("old", clock.instant(), Duration.ofMillis(100));
            return !a.isRemote("small-2") && !b.isRemote("small-2");
        });
        delete("small-3");
        awaitNoLag();
        List<String> before = packNames();
        for (int i = 0; i < 14; i++) {
            a.collect(Duration.ofDays(8));
            awaitNoLag();
        }
        assertThat(packNames()).as("the pack was rewritten").hasSameSizeAs(before).isNotEqualTo(before);
        assertThat(b.holds(expected)).isTrue();
        assertThat(b.isRemote("small-4")).isTrue();
        assertThat(a.pair.verify().equal()).isTrue();
        assertThat(a.pair.drill(List.of()).assessment().holds()).isTrue();
    }

    @Test
    void whatTheSecondSiteCannotReadNowIsLateAndComesWhenItCan() throws Exception {
        addTarget(b, Map.of("read-only", "on"));
        pair();
        a.node.createBucket(BUCKET);
        put("large", 700_000);
        await("it has come", () -> b.holds(expected));
        Files.delete(mounted(b));
        a.register(RULE);
        ahead = ahead.plusDays(2);
        a.move();
        await("it is late", () -> a.pair.lag().orElseThrow().late() == 1);
        assertThat(b.isRemote("large")).isFalse();
        assertThat(b.holds(expected)).isTrue();
        Files.createSymbolicLink(mounted(b), folder.resolve("cold"));
        // An attempt that is failing right now schedules its retry from the clock at its end, so one jump may come too early.
        await("it is a pointer", () -> {
            ahead = ahead.plusSeconds(1);
            return b.isRemote("large");
        });
        assertThat(b.holds(expected)).isTrue();
    }

    /** The second site has the bytes of all, and then a pointer for the only one that was changed since it reads the target. */
    private void archiveWithOnePointer() throws Exception {
        pair();
        archive();
        awaitNoLag();
        assertThat(b.isRemote("small-0")).isFalse();
        addTarget(b, Map.of("read-only", "on"));
        await("small-0 is a pointer", () -> {
            a.node.tag(BUCKET, "small-0");
            return b.isRemote("small-0");
        });
        awaitNoLag();
        assertThat(b.isRemote("small-1")).isFalse();
    }

    /** The new owner knows only of its own pointers. */
    @Test
    void aTargetThatIsTakenOverKeepsWhatTheOldSiteReads() throws Exception {
        archiveWithOnePointer();
        var _ = b.pair.promote(false, List.of());
        await("a follows", () -> a.pair.site().filter(site -> site.role() == Role.FOLLOWS).isPresent());
        var _ = b.node.routes().targets().takeOver("cold");
        b.node.delete(BUCKET, "small-0");
        expected.remove("small-0");
        await("it is gone there too",
                () -> a.node.engine().findCurrentVersion(a.bucket(), new ObjectKey("small-0")).isEmpty());
        long before = packs();
        await("what nobody needs leaves the target", () -> {
            b.collect(Duration.ofDays(1));
            assertThat(a.unreadable()).isEmpty();
            return packs() < before;
        });
        assertThat(a.holds(expected)).isTrue();
        assertThat(b.holds(expected)).isTrue();
        assertThat(a.pair.failBack(List.of()).report().equal()).isTrue();
        assertThat(a.holds(expected)).isTrue();
    }

    @Test
    void whatIsInATargetIsCountedAtBoth() throws Exception {
        archiveAtBoth();
        await("it is counted", () -> b.node.routes().census().latest()
                .filter(count -> count.of("cold").objects() == expected.size()).isPresent());
    }

    /** They may be the last ones. */
    @Test
    @Tag("faults")
    void aComparisonTakesNoBytesAway() throws Exception {
        archiveWithOnePointer();
        for (String pack : packNames()) {
            Files.delete(Path.of(pack));
        }
        assertThat(a.pair.verify().equal()).isTrue();
        for (String key : expected.keySet()) {
            assertThat(b.isRemote(key)).as(key).isEqualTo(key.equals("small-0"));
        }
    }

    /** Its places at the first site are then on that site's volumes, and mean nothing at the other one. */
    @Test
    void anObjectThatIsRecalledWhileItsPlacesAreAskedForComesWithItsBytes() throws Exception {
        archiveAtBoth();
        b.shut = true;
        for (int i = 0; i < 6; i++) {
            put("late-" + i, 700_000);
        }
        ahead = ahead.plusDays(2);
        a.move();
        b.atASection.set(() -> {
            var _ = a.node.routes().engine().requestedRecalls().recall(a.bucket(), new ObjectKey("late-0"), "test");
            return a.node.routes().engine().loop().awaitRunMoves("old", clock.instant(), Duration.ofSeconds(10));
        });
        b.shut = false;

        await("it is recalled", () -> !a.isRemote("late-0"));
        await("the other site has its bytes", () -> b.holds(expected) && !b.isRemote("late-0"));
    }

    /** Whatever the first site does, and however long the other one hears nothing: what that shows can be read there. */
    static LongStream seeds() {
        return LongStream.rangeClosed(2, Boolean.getBoolean("spillway.faults") ? 4 : 2);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void noPointerIsEverDead(long seed) throws Exception {
        Random random = new Random(seed);
        archiveAtBoth();
        for (int i = 0; i < 40; i++) {
            String key = "small-" + random.nextInt(6);
            switch (random.nextInt(8)) {
                case 0, 1 -> put(key, random.nextBoolean() ? 700_000 + i : 20_000 + i);
                case 2 -> a.node.delete(BUCKET, key);
                case 3 -> {
                    var _ = a.node.routes().engine().requestedRecalls().recall(a.bucket(), new ObjectKey(key), "test");
                    boolean _ = a.node.routes().engine().loop().awaitRunMoves("old", clock.instant(),
                            Duration.ofSeconds(5));
                }
                case 4 -> {
                    ahead = ahead.plusDays(2);
                    a.move();
                }
                case 5, 6 -> a.collect(Duration.ofDays(random.nextInt(1, 40)));
                default -> b.shut = !b.shut;
            }
            assertThat(b.unreadable()).as("seed " + seed + ", step " + i).isEmpty();
        }
        a.close();
        ahead = ahead.plusMinutes(1);
        var _ = b.pair.promote(true, List.of());
        assertThat(b.unreadable()).as("seed " + seed).isEmpty();
    }
}
