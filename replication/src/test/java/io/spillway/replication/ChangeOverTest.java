package io.spillway.replication;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.directory.SealedSite.Role;
import io.spillway.cluster.registry.SealedSites;
import io.spillway.replication.status.DrillReport;
import io.spillway.replication.status.VerificationReport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static io.spillway.replication.SiteOnDisk.await;
import static io.spillway.replication.SiteOnDisk.awaitEqual;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** Two sites change their roles, and either may be lost in the middle. */
@Tag("slow")
class ChangeOverTest extends TwoSites {
    @Test
    void theSiteThatFollowsCanBeReadOnly() throws Exception {
        a.create(BUCKET);
        a.put(BUCKET, "k", bytes(10, 1));
        Instant before = Instant.now();
        a.pairWith(b, "*");
        awaitEqual(a, b, BUCKET);
        assertThatThrownBy(() -> b.put(BUCKET, "k", bytes(1, 1))).isInstanceOf(ObjectStoreException.ReadOnly.class)
                .hasMessageContaining("write to site a");
        assertThatThrownBy(() -> b.create("other")).isInstanceOf(ObjectStoreException.ReadOnly.class);
        await("it says that it is complete", () -> b.pair().recoveryPoint().orElseThrow().isAfter(before));
        assertThat(b.pair().isPrimary()).isFalse();

        a.put(BUCKET, "large", bytes(100_000, 2));
        awaitEqual(a, b, BUCKET);
        Files.createFile(folder.resolve("b/directory/rehearsal-of-a-killed-node.db"));
        for (SiteOnDisk site : List.of(a, b)) {
            DrillReport drill = site.pair().drill(List.of()).report();
            assertThat(drill.buckets()).singleElement().satisfies(bucket -> {
                assertThat(bucket.problems()).isEmpty();
                assertThat(bucket.tried()).isTrue();
                assertThat(bucket.read()).isPositive();
            });
        }
        assertThat(b.contents(BUCKET)).as("nothing of the drill stays").isEqualTo(a.contents(BUCKET));
        assertThat(folder.resolve("b/directory")).isDirectoryNotContaining("glob:**/rehearsal*");

        Path chunk = chunkOf(b);
        byte[] damaged = Files.readAllBytes(chunk);
        damaged[50_000] ^= 1;
        Files.write(chunk, damaged);
        a.delete(BUCKET, "k", Optional.empty());
        await("k is gone", () -> !holds(b, "k"));
        assertThat(a.pair().drill(List.of()).report().buckets().getFirst().problems().toString())
                .contains("large cannot be read");
    }

    @Test
    void theWritesGoOverAndBackWithoutALoss() throws Exception {
        a.create(BUCKET);
        a.pairWith(b, "*");
        Random random = new Random(9);
        change(a, random, 50);
        b.pair().promote(false, List.of());
        assertThatThrownBy(() -> b.pair().promote(false, List.of())).hasMessage("this site is already the primary");
        await("a follows", () -> a.pair().status().orElseThrow().site().role() == Role.FOLLOWS);
        assertThatThrownBy(() -> a.put(BUCKET, "k", bytes(1, 1))).isInstanceOf(ObjectStoreException.class);
        change(b, random, 50);
        b.create("second");
        b.put("second", "k", bytes(20, 2));
        awaitEqual(b, a, BUCKET);
        awaitEqual(b, a, "second");

        VerificationReport proof = a.pair().failBack(List.of()).report();
        assertThat(proof.buckets()).extracting(VerificationReport.OfBucket::name).containsExactlyInAnyOrder(BUCKET,
                "second");
        assertThat(proof.passed() && proof.mended() == 0).isTrue();
        change(a, random, 50);
        awaitEqual(a, b, BUCKET);
        awaitEqual(a, b, "second");
        assertThatThrownBy(() -> a.pair().failBack(List.of())).hasMessageContaining("is already the primary");
    }

    /** The site that has just handed the writes over does not know yet that the other one has taken them. */
    @Test
    void thePersonWhoWantsTheWritesBackAtOnceGetsThem() throws Exception {
        a.create(BUCKET);
        a.pairWith(b, "*");
        awaitEqual(a, b, BUCKET);
        CompletableFuture<Void> heard = new CompletableFuture<>();
        b.fail((call, _) -> {
            byte[] answer = call.run();
            if (b.pair().isPrimary()) {
                heard.join();
            }
            return answer;
        });
        b.pair().promote(false, List.of());
        CompletableFuture<SealedSites.Site> back = new CompletableFuture<>();
        Thread person = Thread.ofPlatform().start(() -> {
            try {
                a.pair().promote(false, List.of());
                back.complete(a.pair().site().orElseThrow());
            } catch (IOException e) {
                back.completeExceptionally(e);
            }
        });
        await("a waits for the writes", () -> person.getState() == Thread.State.TIMED_WAITING);
        heard.complete(null);
        assertThat(back.get(2, TimeUnit.MINUTES).role()).isEqualTo(Role.WRITES);
        a.put(BUCKET, "k", bytes(10, 1));
        awaitEqual(a, b, BUCKET);
    }

    /** Its copy is older than the bucket, and neither may overwrite the other. */
    @Test
    void aBucketThatIsNoLongerReplicatedHindersNoChange() throws Exception {
        a.create(BUCKET);
        a.create("second");
        a.put(BUCKET, "k", bytes(10, 1));
        a.pairWith(b, "*");
        awaitEqual(a, b, BUCKET);
        List<String> copy = b.contents(BUCKET);
        a.pair().replicate(List.of("second"), List.of(), List.of());
        a.put(BUCKET, "k", bytes(10, 2));
        b.pair().promote(false, ACCEPT_UNREPLICATED);
        b.put("second", "k", bytes(10, 3));

        assertThat(a.pair().failBack(List.of()).report().buckets()).extracting(VerificationReport.OfBucket::name)
                .containsExactly("second");
        assertThat(a.read(BUCKET, "k")).isEqualTo(bytes(10, 2));
        assertThat(b.contents(BUCKET)).isEqualTo(copy);
        a.pair().replicate(List.of("*"), List.of(), List.of());
        awaitEqual(a, b, BUCKET);
    }

    /** A site that has taken the writes over has to make backups, before it may move anything to a target. */
    @Test
    void aBucketThatCameFromAnotherSiteCanBeBackedUp() throws Exception {
        a.create(BUCKET);
        a.put(BUCKET, "k", bytes(10, 1));
        a.pairWith(b, "*");
        awaitEqual(a, b, BUCKET);
        ContainerRef bucket = b.node().directory().findContainer(new ContainerName(BUCKET)).orElseThrow().ref();
        assertThat(b.node().directory().backups().copyTo(bucket, folder.resolve("copy.db"))).isPositive();
    }

    /** Whoever hears that a site is primary writes there at once. */
    @Test
    void aSiteIsPrimaryWhenEachBucketTakesWrites() throws Exception {
        List<String> buckets = IntStream.range(0, 12).mapToObj(number -> "bucket-" + number).toList();
        for (String bucket : buckets) {
            a.create(bucket);
        }
        a.pairWith(b, "*");
        awaitEqual(a, b, buckets.getLast());
        Thread asking = Thread.ofVirtual().start(() -> {
            try {
                b.pair().promote(false, List.of());
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
        while (!b.pair().isPrimary()) {
            assertThat(asking.isAlive() || b.pair().isPrimary()).as("b is given the writes").isTrue();
            LockSupport.parkNanos(Duration.ofMillis(1).toNanos());
        }
        for (String bucket : buckets.reversed()) {
            b.put(bucket, "k", text("b"));
        }
        asking.join();
        awaitEqual(b, a, buckets.getFirst());
    }

    /** It may have been killed between the change of its role and that of the bucket. */
    @Test
    void aBucketThatWasNotOpenedBeforeACrashIsOpenedAfterTheStart() throws Exception {
        a.create(BUCKET);
        a.pairWith(b, "*");
        awaitEqual(a, b, BUCKET);
        b.stop();
        ContainerRef bucket = a.node().directory().findContainer(new ContainerName(BUCKET)).orElseThrow().ref();
        a.node().directory().stream().stopWriting(bucket);
        a.stop();
        a.open();
        a.skip(Duration.ofMinutes(1));
        await("a takes writes", a.pair()::isPrimary);
        a.put(BUCKET, "k", text("a"));
        b.open();
        awaitEqual(a, b, BUCKET);
    }

    @Test
    void aReturningSiteIsNotCompleteBeforeItHasCaughtUp() throws Exception {
        a.create(BUCKET);
        a.pairWith(b, "*");
        a.put(BUCKET, "shared", text("a"));
        awaitEqual(a, b, BUCKET);
        b.cutOff();
        b.pair().promote(true, List.of());
        byte[] body = new byte[200_000];
        new Random(1).nextBytes(body);
        b.pair().replicate(List.of("*"), List.of("*"), List.of());
        Instant written = b.put(BUCKET, "new", body).modified();
        a.skip(Duration.ofMinutes(2));
        AtomicInteger heldBack = new AtomicInteger();
        b.fail((call, _) -> {
            byte[] answer = call.run();
            if (answer.length > 20_000) {
                heldBack.incrementAndGet();
                throw new IOException("the line drops large messages");
            }
            return answer;
        });
        await("the object is sent", () -> heldBack.get() > 0);
        for (int beat = 0; beat < 3; beat++) {
            var heard = b.pair().status().orElseThrow().heard();
            await("a heartbeat", () -> !b.pair().status().orElseThrow().heard().equals(heard));
        }

        assertThat(b.pair().status().orElseThrow().complete()).isBeforeOrEqualTo(written);
    }

    @Test
    void theRecoveryPointWaitsForTheLastPageOfAnInitialSync() throws Exception {
        a.pairWith(b, "*");
        b.fail((_, _) -> {
            throw new IOException("cut off");
        });
        a.create(BUCKET);
        Instant first = a.put(BUCKET, "z", text("on the last page")).modified();
        a.putAll(BUCKET, 1_100, i -> "k" + i, _ -> text("small"));
        AtomicInteger heldBack = new AtomicInteger();
        b.fail((call, message) -> {
            if (message.length > 5_000 && hasFirstPage(b)) {
                heldBack.incrementAndGet();
                throw new IOException("the line drops large messages");
            }
            return call.run();
        });
        await("the second page is sent", () -> heldBack.get() > 1);

        assertThat(holds(b, "z")).isFalse();
        assertThat(a.pair().status().orElseThrow().complete()).isBeforeOrEqualTo(first);
    }

    private static boolean hasFirstPage(SiteOnDisk site) throws IOException {
        try {
            return holds(site, "k0");
        } catch (Exception e) {
            throw new IOException(e);
        }
    }

    /** Clients must not wait for long because a person has asked for the writes elsewhere. */
    @Test
    void theWritesStayIfTheOtherSiteIsLostBeforeTheyAreOffered() throws Exception {
        a.create(BUCKET);
        a.pairWith(b, "*");
        awaitEqual(a, b, BUCKET);
        b.fail((call, _) -> {
            if (!a.pair().isPrimary()) {
                throw new IOException("cut off");
            }
            return call.run();
        });
        Thread asking = Thread.ofVirtual().start(() -> assertThatThrownBy(() -> b.pair().promote(false, List.of())));
        await("a hands over", () -> !a.pair().isPrimary());
        assertThatThrownBy(() -> a.put(BUCKET, "k", text("a"))).isInstanceOf(ObjectStoreException.Unavailable.class);
        a.skip(Duration.ofMinutes(2));
        await("a has them back", a.pair()::isPrimary);
        a.put(BUCKET, "k", text("a"));
        awaitEqual(a, b, BUCKET);
        asking.join();
    }

    /** The other site may have taken them, so only a person can know. Here it has, and then each site writes once. */
    @Test
    void whatWasOfferedIsTakenBackByAPersonOnly() throws Exception {
        a.create(BUCKET);
        a.pairWith(b, "*");
        awaitEqual(a, b, BUCKET);
        b.fail((call, _) -> {
            byte[] answer = b.pair().isPrimary() ? new byte[0] : call.run();
            if (b.pair().isPrimary()) {
                throw new IOException("the answer was lost");
            }
            return answer;
        });
        b.pair().promote(false, List.of());
        b.put(BUCKET, "only-b", text("b"));
        b.stop();
        a.skip(Duration.ofMinutes(2));
        await("a says what to do", () -> a.pair().status().orElseThrow().problem().orElse("")
                .contains("If it is lost, make this site the primary again with"));
        assertThat(a.pair().isPrimary()).isFalse();
        a.pair().promote(true, List.of());
        a.put(BUCKET, "k", text("a"));
        b.fail(SiteOnDisk.Fault.NONE);
        b.open();
        awaitEqual(a, b, BUCKET);
        assertThat(behind(b)).containsExactly("only-b");
    }

    /** Whatever is lost of the talk about it, one site takes the writes in the end, and never both. */
    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 3, 4, 5})
    void aHandOverThatIsCutOffGoesOnAfterARestart(int calls) throws Exception {
        a.create(BUCKET);
        a.pairWith(b, "*");
        change(a, new Random(calls), 10);
        awaitEqual(a, b, BUCKET);
        AtomicInteger left = new AtomicInteger(calls / 2);
        AtomicBoolean begun = new AtomicBoolean();
        AtomicBoolean cut = new AtomicBoolean();
        b.fail((call, _) -> {
            begun.compareAndSet(false, !a.pair().isPrimary());
            boolean last = begun.get() && left.getAndDecrement() <= 0;
            if (last && calls % 2 == 0) {
                cut.set(true);
                throw new IOException("lost on its way");
            }
            byte[] answer = call.run();
            if (last) {
                cut.set(true);
                throw new IOException("the answer was lost");
            }
            return answer;
        });
        Thread asking = Thread.ofVirtual().start(() -> {
            try {
                b.pair().promote(false, List.of());
            } catch (IOException _) {
                // It is cut off.
            }
        });
        await("the talk is cut off", cut::get);
        a.stop();
        b.stop();
        asking.join();
        b.fail(SiteOnDisk.Fault.NONE);
        b.open();
        a.open();
        await("one takes the writes", () -> {
            assertThat(a.pair().isPrimary() && b.pair().isPrimary()).isFalse();
            return b.pair().isPrimary();
        });
        b.put(BUCKET, "after", text("b"));
        awaitEqual(b, a, BUCKET);
    }
}
