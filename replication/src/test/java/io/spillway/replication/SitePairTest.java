package io.spillway.replication;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.Statement;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.LongStream;

import io.spillway.cluster.api.account.AccessKeys.AccessKey;
import io.spillway.cluster.api.account.Secret;
import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.location.RemoteChunks;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.name.StoragePolicyName;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.object.Containers.Versioning;
import io.spillway.cluster.api.object.ObjectLock;
import io.spillway.cluster.api.object.ObjectRef;
import io.spillway.cluster.api.object.Tags;
import io.spillway.replication.protocol.Message;
import io.spillway.replication.site.Intervals;
import io.spillway.replication.status.BucketProgress;
import io.spillway.replication.status.PairStatus;
import io.spillway.replication.stream.ChangeReceiver;
import io.spillway.replication.stream.ChangeSender;
import io.spillway.replication.stream.PointerVerifier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import static io.spillway.replication.SiteOnDisk.await;
import static io.spillway.replication.SiteOnDisk.awaitEqual;
import static io.spillway.replication.SiteOnDisk.context;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** One site follows the other, over a line that loses and repeats what is said. */
class SitePairTest extends TwoSites {
    /** Longer than any test waits. */
    private static final Duration NEVER = Duration.ofHours(1);

    private static void awaitUninterruptibly(CountDownLatch latch) throws IOException {
        try {
            latch.await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("the site stops", e);
        }
    }

    static LongStream seeds() {
        return LongStream.rangeClosed(1, Boolean.getBoolean("spillway.faults") ? 2 : 1);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void everythingThatClientsSeeIsTheSameAtBothSites(long seed) throws Exception {
        Random random = new Random(seed);
        a.create(BUCKET);
        change(a, random, 40);
        a.pairWith(b, "*");
        change(a, random, 120);
        awaitEqual(a, b, BUCKET);
        change(a, random, 40);
        awaitEqual(a, b, BUCKET);
    }

    /** Each call may be lost before or after it is carried out, or come again when others have come in between. */
    static LongStream faultSeeds() {
        return LongStream.rangeClosed(5, Boolean.getBoolean("spillway.faults") ? 6 : 5);
    }

    @ParameterizedTest
    @MethodSource("faultSeeds")
    void lostAnswersAndOldCallsChangeNothing(long seed) throws Exception {
        a.create(BUCKET);
        a.pairWith(b, "*");
        Random dice = new Random(seed);
        AtomicInteger repeated = new AtomicInteger();
        List<SiteOnDisk.Call> old = new ArrayList<>();
        b.fail((call, _) -> {
            int thrown;
            Optional<SiteOnDisk.Call> again = Optional.empty();
            synchronized (dice) {
                thrown = dice.nextInt(10);
                if (thrown < 5) {
                    old.add(call);
                }
                if (thrown > 6 && !old.isEmpty()) {
                    again = Optional.of(old.remove(dice.nextInt(old.size())));
                    repeated.incrementAndGet();
                }
            }
            if (thrown == 0) {
                throw new IOException("lost on its way");
            }
            byte[] answer = call.run();
            if (again.isPresent()) {
                again.get().run();
            }
            if (thrown == 1) {
                throw new IOException("the answer was lost");
            }
            return answer;
        });
        // Many sections, since each says what has changed in a moment.
        for (int i = 0; i < 40; i++) {
            change(a, new Random(seed + i), 4);
            LockSupport.parkNanos(Duration.ofMillis(120).toNanos());
        }
        awaitEqual(a, b, BUCKET);
        assertThat(repeated).hasPositiveValue();

        b.fail(SiteOnDisk.Fault.NONE);
        List<String> before = b.contents(BUCKET);
        List<SiteOnDisk.Call> again;
        synchronized (dice) {
            Collections.shuffle(old, dice);
            again = List.copyOf(old);
        }
        for (SiteOnDisk.Call call : again) {
            call.run();
        }
        assertThat(b.contents(BUCKET)).isEqualTo(before);
    }

    @Test
    void whatIsDeletedWhileTheSiteIsFilledDoesNotComeBack() throws Exception {
        a.create(BUCKET);
        a.store().setVersioning(context(), new ContainerName(BUCKET), Versioning.ENABLED);
        a.putAll(BUCKET, 400, "seed-%03d"::formatted, i -> bytes(4_000, i));
        a.pairWith(b, "pho*");
        for (int i = 0; i < 400; i += 3) {
            a.delete(BUCKET, "seed-%03d".formatted(i), Optional.empty());
            a.put(BUCKET, "seed-%03d".formatted(i + 1), bytes(100, i));
        }
        for (VersionId marker : versions(a).subList(0, 5)) {
            a.delete(BUCKET, "seed-000", Optional.of(marker));
        }
        awaitEqual(a, b, BUCKET);
    }

    @Test
    void aBucketThatIsAskedForBeforeItIsMadeIsNotTakenForDamaged() throws Exception {
        a.create(BUCKET);
        a.put(BUCKET, "k", bytes(10, 1));
        ContainerRef ref = a.node().directory().findContainer(new ContainerName(BUCKET)).orElseThrow().ref();
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            assertThat(
                    new ChangeReceiver(NamespaceName.DEFAULT, b.node(),
                            new PointerVerifier(RemoteChunks.NONE, threads),
                            new NoTargets(b.accountKeys())).reportState(ref))
                    .isInstanceOf(Message.Failed.class);
        }
        a.pairWith(b, "*");
        awaitEqual(a, b, BUCKET);
    }

    @Test
    void locksTagsAndSettingsOfBucketsComeToo() throws Exception {
        ContainerName bucket = new ContainerName(BUCKET);
        a.store().createLockingContainer(context(), bucket, Optional.empty());
        a.pairWith(b, "*");
        a.put(BUCKET, "k", bytes(10, 1));
        ObjectRef ref = ObjectRef.current(bucket, new ObjectKey("k"));
        a.store().changeLock(context(), ref, new ObjectLock.Change.Retain(Optional.of(new ObjectLock.Retention(
                ObjectLock.Mode.COMPLIANCE, Instant.parse("2100-01-01T00:00:00Z")))), ObjectLock.Bypass.NONE);
        a.store().tagContainer(context(), bucket, new Tags(java.util.Map.of("a", "b")));
        awaitEqual(a, b, BUCKET);
    }

    /** Neither site is configured for it, as a second one may not be. */
    @Test
    void theStoragePolicyThatARuleGivesComesTooAndNeedNotBeKnownThere() throws Exception {
        a.create(BUCKET);
        a.pairWith(b, "*");
        a.put(BUCKET, "k", bytes(100_000, 1));
        awaitEqual(a, b, BUCKET);
        store(a, "k");
        awaitEqual(a, b, BUCKET);
        b.cutOff();
        a.put(BUCKET, "new", bytes(100_000, 2));
        store(a, "new");
        b.fail(SiteOnDisk.Fault.NONE);
        awaitEqual(a, b, BUCKET);
        assertThat(b.contents(BUCKET)).filteredOn(line -> line.contains("archive-disks")).isNotEmpty();
    }

    private static void store(SiteOnDisk site, String key) throws Exception {
        var directory = site.node().directory();
        ContainerRef ref = directory.findContainer(new ContainerName(BUCKET)).orElseThrow().ref();
        assertThat(directory.transitions().setStoragePolicy(ref, new StoragePolicyName("archive-disks"),
                List.of(directory.candidates().current(ref, new ObjectKey(key)).orElseThrow()))).isOne();
    }

    @Test
    void oneObjectThatCannotBeReadHoldsUpNothingElse() throws Exception {
        a.create(BUCKET);
        a.put(BUCKET, "bad", bytes(100_000, 1));
        Path chunk = chunkOf(a);
        byte[] sound = Files.readAllBytes(chunk);
        byte[] damaged = sound.clone();
        damaged[50_000] ^= 1;
        Files.write(chunk, damaged);
        pairUnordered();
        a.put(BUCKET, "good", bytes(100_000, 2));
        await("the good one is there", () -> holds(b, "good"));
        await("the bad one is named", () -> List.of(a, b).stream().allMatch(
                site -> lateObjects(site).stream().map(late -> late.key() + " " + late.reason()).toList().toString()
                        .startsWith("[bad it cannot be read")));
        assertThatThrownBy(() -> b.pair().failBack(List.of()))
                .hasMessageContaining("not all objects are fully replicated");
        assertThat(a.pair().isPrimary()).isTrue();

        Files.write(chunk, sound);
        awaitEqual(a, b, BUCKET);
        await("nothing is late", () -> late(a).isEmpty() && late(b).isEmpty());
    }

    @Test
    void fourBucketsWithEightLargeObjectsHoldUpNoOtherBucket() throws Exception {
        // A call that timed out would free its place for the small object.
        var quick = SiteOnDisk.QUICK;
        a.close();
        a = new SiteOnDisk(folder.resolve("patient"), new ChangeSender.Timeouts(quick.bytes(), quick.late(),
                quick.silence(), quick.timeSlice(), NEVER, quick.large()));
        AtomicInteger large = new AtomicInteger();
        CountDownLatch end = new CountDownLatch(1);
        b.fail((call, bytes) -> {
            if (bytes.length > 1 << 20) {
                large.incrementAndGet();
                awaitUninterruptibly(end);
            }
            return call.run();
        });
        byte[] body = bytes(1 << 20, 1);
        for (int i = 0; i < 8; i++) {
            if (i < 4) {
                a.create("large-" + i);
            }
            a.put("large-" + i % 4, "k" + i, body);
        }
        a.pair().add("b", List.of(b.endpoint()), b.pair().invite(Optional.empty()), "a");
        a.pair().replicate(List.of("*"), List.of("large-*"), List.of());
        try {
            await("the large ones are on their way", () -> large.get() >= 4);
            a.create(BUCKET);
            a.put(BUCKET, "k", bytes(300_000, 1));
            awaitEqual(a, b, BUCKET);
        } finally {
            end.countDown();
        }
        awaitEqual(a, b, "large-3");
    }

    /** Each call costs both sites a sync of their disks, and a bucket that is written to all the time would hold up the others. */
    @Test
    void manySmallWritesTravelTogether() throws Exception {
        a.create(BUCKET);
        a.put(BUCKET, "first", bytes(10, 1));
        a.pairWith(b, "*");
        awaitEqual(a, b, BUCKET);
        AtomicInteger calls = new AtomicInteger();
        b.fail((call, _) -> {
            calls.incrementAndGet();
            return call.run();
        });
        long begun = System.nanoTime();
        int puts = 0;
        // On a busy machine the first call may take a while.
        while (System.nanoTime() - begun < Duration.ofSeconds(2).toNanos()
                || calls.get() < 3 && System.nanoTime() - begun < Duration.ofMinutes(1).toNanos()) {
            a.put(BUCKET, "k" + puts++, bytes(100, puts));
        }
        int made = calls.get();
        long rounds = (System.nanoTime() - begun) / Intervals.POLL.toNanos();
        // A fast writer fills several sections in one round. SectionBuilder counts 1,000 bytes for each write, three
        // for each character of its key, and its body.
        int bytesPerWrite = 1_000 + 3 * ("k" + puts).length() + 100;
        int fullSections = puts / (b.node().directory().stream().sectionBytes() / bytesPerWrite);
        assertThat(made).as("calls for " + puts + " writes").isBetween(3, (int) rounds + fullSections + 5);
        awaitEqual(a, b, BUCKET);
    }

    /** More of them than are sent at a time, and each always has something new. */
    @Test
    void bucketsThatAreWrittenToAllTheTimeHoldUpNoOther() throws Exception {
        var usual = ChangeSender.Timeouts.DEFAULT;
        var endlessTurns = new ChangeSender.Timeouts(usual.bytes(), usual.late(), usual.silence(), NEVER,
                usual.answer(), usual.large());
        try (SiteOnDisk busy = new SiteOnDisk(folder.resolve("busy"), endlessTurns);
                ExecutorService clients = Executors.newVirtualThreadPerTaskExecutor()) {
            busy.create(BUCKET);
            busy.put(BUCKET, "first", bytes(10, 1));
            busy.pairWith(b, "*");
            awaitEqual(busy, b, BUCKET);
            AtomicBoolean end = new AtomicBoolean();
            for (int i = 0; i < 6; i++) {
                String bucket = "busy-" + i;
                busy.create(bucket);
                Future<?> _ = clients.submit(() -> {
                    for (int n = 0; !end.get(); n++) {
                        busy.put(bucket, "k" + n % 100, bytes(100, n));
                    }
                    return null;
                });
            }
            try {
                await("all are sent", () -> holds(b, "busy-5", "k9"));
                for (int i = 0; i < 4; i++) {
                    String key = "k" + i;
                    busy.put(BUCKET, key, bytes(10, i));
                    await(key + " is there", () -> holds(b, key));
                }
            } finally {
                end.set(true);
            }
        }
    }

    @Test
    void aRuleThatIsRemovedSendsNoDeleteThatWaited() throws Exception {
        a.create(BUCKET);
        a.put(BUCKET, "k", bytes(10, 1));
        a.pairWith(b, "*");
        awaitEqual(a, b, BUCKET);
        b.cutOff();
        a.delete(BUCKET, "k", Optional.empty());
        a.pair().replicate(List.of("others"), List.of(), List.of());
        b.fail(SiteOnDisk.Fault.NONE);
        a.create("others");
        a.put("others", "k", bytes(10, 1));
        awaitEqual(a, b, "others");
        assertThat(b.read(BUCKET, "k")).isEqualTo(bytes(10, 1));

        a.pair().replicate(List.of("*"), List.of(), List.of());
        awaitEqual(a, b, BUCKET);
    }

    @Test
    void bucketsAndKeysAreThoseOfTheOtherSite() throws Exception {
        AccessKey key = new AccessKey("SPWYALICE", new Secret("secret"), SiteOnDisk.ACCOUNT);
        a.keys().add(key, Optional.empty());
        a.create(BUCKET);
        a.pairWith(b, "*");
        awaitEqual(a, b, BUCKET);
        assertThat(b.keys().find("SPWYALICE")).contains(key);
        assertThatThrownBy(() -> b.keys().remove("SPWYALICE")).hasMessageContaining("change them there");

        a.keys().remove("SPWYALICE");
        a.put(BUCKET, "k", bytes(10, 1));
        a.delete(BUCKET, "k", Optional.empty());
        a.store().deleteContainer(context(), new ContainerName(BUCKET));
        a.create(BUCKET);
        a.put(BUCKET, "new", bytes(10, 2));
        awaitEqual(a, b, BUCKET);
        assertThat(b.keys().find("SPWYALICE")).isEmpty();
    }

    /** The other site hears that the bucket is gone before it hears what was done in it last. */
    @Test
    void aBucketThatIsDeletedWithItsLastChangesHoldsUpNothing() throws Exception {
        a.create(BUCKET);
        a.create("gone");
        a.pairWith(b, "*");
        awaitEqual(a, b, BUCKET);
        awaitEqual(a, b, "gone");
        b.fail((_, _) -> {
            throw new IOException("cut off");
        });
        a.put("gone", "k", text("a"));
        a.delete("gone", "k", Optional.empty());
        a.store().deleteContainer(context(), new ContainerName("gone"));
        b.fail(SiteOnDisk.Fault.NONE);
        await("b has removed it", () -> b.node().directory().findContainer(new ContainerName("gone")).isEmpty());
        await("nothing waits", () -> a.node().directory().changeLog()
                .containersWithChanges(ChangeSender.FOLLOWER, Optional.empty(), 10).isEmpty());
        b.pair().promote(false, List.of());
        b.put(BUCKET, "k", text("b"));
    }

    /** Plain HTTP lets anybody on the way record what is said, and say it again later. */
    @Test
    void whatIsSaidAgainByAStrangerDoesNothing() throws Exception {
        AccessKey key = new AccessKey("SPWYALICE", new Secret("secret"), SiteOnDisk.ACCOUNT);
        a.keys().add(key, Optional.empty());
        List<SiteOnDisk.Recorded> recorded = Collections.synchronizedList(new ArrayList<>());
        b.record(recorded::add);
        a.create(BUCKET);
        a.pairWith(b, "*");
        awaitEqual(a, b, BUCKET);
        assertThat(b.keys().find("SPWYALICE")).contains(key);
        b.record(_ -> {});
        a.keys().remove("SPWYALICE");
        a.create("made-since");
        awaitEqual(a, b, "made-since");
        a.stop();

        for (boolean restarted : new boolean[]{false, true}) {
            if (restarted) {
                b.stop();
                b.open();
            }
            for (SiteOnDisk.Recorded old : List.copyOf(recorded)) {
                b.replay(old);
            }
            assertThat(b.keys().find("SPWYALICE")).isEmpty();
            assertThat(b.contents("made-since")).isNotEmpty();
        }
        assertThat(b.pair().status().orElseThrow().heard()).as("nobody but a stranger has called").isEmpty();
        b.pair().promote(true, List.of());
        assertThat(b.pair().isPrimary()).isTrue();
    }

    /** Whoever is on the way can hold a call up, which then comes for the first time. */
    @Test
    void whatWasHeldUpBringsNoKeyBack() throws Exception {
        AccessKey key = new AccessKey("SPWYALICE", new Secret("secret"), SiteOnDisk.ACCOUNT);
        a.keys().add(key, Optional.empty());
        List<SiteOnDisk.Call> held = Collections.synchronizedList(new ArrayList<>());
        b.fail((call, _) -> {
            held.add(call);
            return call.run();
        });
        a.create(BUCKET);
        a.pairWith(b, "*");
        awaitEqual(a, b, BUCKET);
        assertThat(b.keys().find("SPWYALICE")).contains(key);
        b.fail(SiteOnDisk.Fault.NONE);
        a.keys().remove("SPWYALICE");
        await("the key is gone", () -> b.keys().find("SPWYALICE").isEmpty());
        a.stop();
        for (SiteOnDisk.Call call : List.copyOf(held)) {
            try {
                call.run();
            } catch (IOException _) {
                // The greeting, whose key is of no use any more.
            }
        }
        assertThat(b.keys().find("SPWYALICE")).isEmpty();
    }

    @Test
    void aSiteThatDoesNotAnswerIsNamedWithWhatToDo() throws Exception {
        a.create(BUCKET);
        a.pairWith(b, "*");
        awaitEqual(a, b, BUCKET);
        await("a knows that b has it",
                () -> a.pair().status().orElseThrow().buckets().getOrDefault(BUCKET, BucketProgress.NOT_STARTED)
                        .whole());
        b.cutOff();
        await("a has noticed", () -> !problem(a).isEmpty());
        a.skip(Duration.ofMinutes(1));
        a.create("new");
        await("a says why", () -> problem(a).contains(b.endpoint().toString()));
        assertThat(problem(a)).startsWith("site b has not answered since 20")
                .contains("Clients write here as before", "spillway site set-endpoint URL", "spillway site remove");
        assertThat(a.pair().status().orElseThrow().alone()).containsExactly("new");
        assertThatThrownBy(() -> a.pair().verify()).hasMessageStartingWith("site b has not answered since 20");
        assertThatThrownBy(() -> a.pair().drill(List.of()).report())
                .hasMessageStartingWith("site b has not answered since 20");

        assertThat(problem(b)).startsWith("site a has not answered since 20").endsWith("spillway site promote --lost");
        assertThatThrownBy(() -> b.pair().verify()).hasMessageStartingWith("site a is the primary, so compare there")
                .hasMessageEndingWith("spillway site promote --lost");

        b.fail(SiteOnDisk.Fault.NONE);
        await("all is well", () -> problem(a).isEmpty() && problem(b).isEmpty());
    }

    private static String problem(SiteOnDisk site) {
        return site.pair().status().orElseThrow().problem().orElse("");
    }

    /** Nobody has heard yet that the site is gone. */
    @Test
    void aCallThatFindsNobodyNamesTheSite() throws Exception {
        a.create(BUCKET);
        a.pairWith(b, "*");
        awaitEqual(a, b, BUCKET);
        b.fail((_, _) -> {
            throw new IOException("cut off");
        });
        await("a has noticed", () -> !problem(a).isEmpty());
        assertThatThrownBy(() -> a.pair().verify()).hasMessageStartingWith("site b has not answered since 20")
                .hasMessageContaining(b.endpoint().toString());
    }

    @Test
    void aNewBucketIsUnderWayUntilTheOtherSiteHasAnswered() throws Exception {
        a.create(BUCKET);
        a.pairWith(b, "*");
        awaitEqual(a, b, BUCKET);
        CountDownLatch busy = new CountDownLatch(1);
        b.fail((call, _) -> {
            awaitUninterruptibly(busy);
            return call.run();
        });
        a.create("new");
        PairStatus status = a.pair().status().orElseThrow();
        busy.countDown();
        assertThat(status.alone()).isEmpty();
        assertThat(status.buckets().get("new").whole()).isFalse();
        await("it is there", () -> a.pair().status().orElseThrow().buckets().get("new").whole());
    }

    @Test
    void aSiteDoesNotTakeItselfForTheOtherOne() throws Exception {
        String token = a.pair().invite(Optional.empty());
        assertThatThrownBy(() -> a.pair().add("b", List.of(a.endpoint()), token, "a")).isInstanceOf(IOException.class);
        String ofOther = b.pair().invite(Optional.empty());
        assertThatThrownBy(() -> a.pair().add("b", List.of(a.endpoint()), ofOther, "a")).isInstanceOf(IOException.class)
                .hasMessageContaining("is this site's own address");
        assertThat(a.pair().site()).isEmpty();

        a.create(BUCKET);
        a.pairWith(b, "*");
        a.pair().setEndpoints(List.of(a.endpoint()));
        await("it is told", () -> a.pair().status().orElseThrow().problem()
                .filter(problem -> problem.contains("points to this appliance itself")).isPresent());
        a.pair().setEndpoints(List.of(b.endpoint()));
        a.put(BUCKET, "k", bytes(10, 1));
        awaitEqual(a, b, BUCKET);
    }

    @Test
    void anInvitationIsHardToGuess() throws Exception {
        for (String weak : List.of("", "a", "0123456789012345678")) {
            assertThatThrownBy(() -> b.pair().invite(Optional.of(weak))).hasMessageContaining("at least 20 characters");
        }
        String token = b.pair().invite(Optional.of("01234567890123456789"));
        for (int i = 0; i < 10; i++) {
            String wrong = "wrong-wrong-wrong-wrong-" + i;
            assertThatThrownBy(() -> a.pair().add("b", List.of(b.endpoint()), wrong, "a")).hasMessageContaining("403")
                    .hasMessageContaining("the invitation is wrong, used, or older than an hour");
        }
        // Nor can anybody end it.
        a.pair().add("b", List.of(b.endpoint()), token, "a");
    }

    @Test
    void aSiteThatCameIntoUseSinceItsInvitationIsNotTakenOver() throws Exception {
        String token = b.pair().invite(Optional.empty());
        b.create("own");
        assertThatThrownBy(() -> a.pair().add("b", List.of(b.endpoint()), token, "a")).isInstanceOf(IOException.class);
        b.store().deleteContainer(context(), new ContainerName("own"));
        b.keys().add(new AccessKey("SPWYBOB", new Secret("secret"), SiteOnDisk.ACCOUNT), Optional.empty());
        assertThatThrownBy(() -> a.pair().add("b", List.of(b.endpoint()), token, "a")).isInstanceOf(IOException.class);
        assertThatThrownBy(() -> b.pair().invite(Optional.empty())).hasMessageContaining("SPWYBOB");
        assertThat(b.pair().site()).isEmpty();
        b.keys().remove("SPWYBOB");
        a.pair().add("b", List.of(b.endpoint()), token, "a");
    }

    @Test
    void aStrangerWhoListensAgainHearsNothing() throws Exception {
        a.create(BUCKET);
        a.pairWith(b, "*");
        awaitEqual(a, b, BUCKET);
        List<SiteOnDisk.Recorded> recorded = Collections.synchronizedList(new ArrayList<>());
        b.record(recorded::add);
        b.pair().promote(false, List.of());
        b.put(BUCKET, "k", bytes(10, 1));
        awaitEqual(b, a, BUCKET);
        List<SiteOnDisk.Recorded> listened = recorded.stream().filter(call -> call.path().endsWith("listen")).limit(8)
                .toList();
        assertThat(listened).isNotEmpty();
        for (SiteOnDisk.Recorded old : listened) {
            Thread.ofVirtual().start(() -> {
                try {
                    b.replay(old);
                } catch (IOException | InterruptedException _) {
                    // The test has ended.
                }
            });
        }
        for (int i = 0; i < 5; i++) {
            b.put(BUCKET, "k" + i, bytes(10, i));
            awaitEqual(b, a, BUCKET);
        }
    }

    @Test
    void aDifferenceIsFoundAndMended() throws Exception {
        a.create(BUCKET);
        a.putAll(BUCKET, 1_200, "k%04d"::formatted, i -> bytes(i % 50, i));
        a.pairWith(b, "*");
        awaitEqual(a, b, BUCKET);
        assertThat(a.pair().verify().buckets()).singleElement().satisfies(same -> {
            assertThat(same.slots()).isEqualTo(1_200);
            assertThat(same.mended()).isZero();
        });

        // No checksum of a row tells that another row is missing.
        ContainerRef ref = b.node().directory().findContainer(new ContainerName(BUCKET)).orElseThrow().ref();
        b.stop();
        Path file = folder.resolve("b/directory/containers").resolve(ref.value().substring(0, 2))
                .resolve(ref.value() + ".db");
        try (Connection database = DriverManager.getConnection("jdbc:sqlite:" + file);
                Statement statement = database.createStatement()) {
            assertThat(statement.executeUpdate("DELETE FROM metachunk WHERE owner="
                    + "(SELECT version FROM version WHERE key=CAST('k1101' AS BLOB))")).isEqualTo(1);
            assertThat(statement.executeUpdate("DELETE FROM version WHERE key=CAST('k1101' AS BLOB)")).isEqualTo(1);
        }
        b.open();
        assertThat(a.pair().verify().buckets().getFirst().mended()).isEqualTo(1);
        assertThat(b.read(BUCKET, "k1101")).isEqualTo(bytes(1, 1_101));
        assertThat(a.pair().verify().buckets().getFirst().mended()).isZero();
    }

    @Test
    void bothGoOnAfterARestart() throws Exception {
        a.create(BUCKET);
        a.pairWith(b, "*");
        change(a, new Random(7), 30);
        b.stop();
        change(a, new Random(8), 30);
        a.stop();
        a.open();
        b.open();
        await("a takes writes", a.pair()::isPrimary);
        change(a, new Random(9), 30);
        awaitEqual(a, b, BUCKET);
    }
}
