package io.spillway.replication;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.verdict.Result;
import io.spillway.cluster.api.verdict.SiteClaims;
import io.spillway.cluster.directory.SealedSite.Role;
import io.spillway.cluster.directory.container.ContainerFiles;
import io.spillway.replication.failover.DivergentWrites;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static io.spillway.replication.SiteOnDisk.await;
import static io.spillway.replication.SiteOnDisk.awaitEqual;
import static io.spillway.replication.SiteOnDisk.context;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** A site was lost or cut off, and comes back. */
@Tag("slow")
class LostSiteTest extends TwoSites {
    /** A site that was away past the log's limit is listed everything again, and gets the bytes that it lacks. */
    @Test
    void aSiteThatWasAwayForTooLongIsBroughtUpWithoutAPerson() throws Exception {
        a.create(BUCKET);
        a.putAll(BUCKET, 50, i -> "old-" + i, i -> bytes(20_000, i));
        a.pairWith(b, "*");
        awaitEqual(a, b, BUCKET);
        b.stop();
        for (int i = 0; i < 60; i++) {
            a.delete(BUCKET, "old-" + i / 2, Optional.empty());
            a.put(BUCKET, "new", bytes(i, i));
        }
        a.node().directory().boundChangeLogs(10);
        AtomicLong received = new AtomicLong();
        b.fail((call, bytes) -> {
            received.addAndGet(bytes.length);
            return call.run();
        });
        b.open();
        awaitEqual(a, b, BUCKET);
        assertThat(received.get()).as("bytes that b had were not sent again").isLessThan(100_000);
    }

    /** Each write that a client was told of is there, or is kept and listed at the site that had it alone. */
    @Test
    void aSiteThatWasLostFollowsWhenItIsBackAndKeepsWhatItAloneHad() throws Exception {
        a.create(BUCKET);
        a.put(BUCKET, "both", text("old"));
        a.put(BUCKET, "untouched", text("same"));
        a.pairWith(b, "*");
        awaitEqual(a, b, BUCKET);
        b.cutOff();
        a.put(BUCKET, "both", text("at a"));
        a.put(BUCKET, "alone", bytes(50_000, 3));
        a.delete(BUCKET, "untouched", Optional.empty());
        count(a);
        assertThatThrownBy(() -> b.pair().promote(false, List.of())).hasMessageContaining("--lost");
        b.pair().promote(true, List.of());
        b.put(BUCKET, "both", text("at b"));
        b.put(BUCKET, "more", text("b"));

        b.fail(SiteOnDisk.Fault.NONE);
        await("a knows what was left behind there", () -> {
            boolean follows = a.pair().site().orElseThrow().role() == Role.FOLLOWS;
            boolean known = follows && a.pair().uncomparedBuckets().isEmpty();
            assertThat(!known || !behind(a).isEmpty()).as("it is not said before that nothing was").isTrue();
            return known;
        });
        awaitEqual(b, a, BUCKET);
        assertThat(a.read(BUCKET, "both")).isEqualTo(text("at b"));
        assertThat(a.read(BUCKET, "untouched")).isEqualTo(text("same"));
        assertThat(behind(a)).containsExactly("alone", "both");

        DivergentWrites here = a.pair().leftBehind();
        assertThatThrownBy(() -> here.recover(ALL_LEFT, Optional.empty(), Optional.empty()))
                .hasMessageContaining("site b is the primary");
        DivergentWrites there = b.pair().leftBehind();
        assertThat(there.list(ALL_LEFT, Optional.empty()).objects()).extracting(left -> left.key() + " " + left.here())
                .containsExactly("alone false", "both false");
        DivergentWrites.PageResult taken = there.recover(ALL_LEFT, Optional.empty(), Optional.empty());
        assertThat(taken.done()).extracting(left -> left.key().value()).containsExactly("alone");
        assertThat(taken.kept()).singleElement()
                .satisfies(kept -> assertThat(kept.reason()).contains("it was written again here at 2"));
        assertThat(b.read(BUCKET, "alone")).isEqualTo(bytes(50_000, 3));
        assertThat(there.recover(named("both"), Optional.of(new ObjectKey("both-of-a")), Optional.empty()).done())
                .hasSize(1);
        assertThat(b.read(BUCKET, "both-of-a")).isEqualTo(text("at a"));
        awaitEqual(b, a, BUCKET);
        assertThat(behind(a)).isEmpty();
        assertThat(a.pair().lag().orElseThrow().left()).as("the unreplicated delete").isOne();
        count(a);
        count(b);
        assertThat(a.node().directory().usages()).isEqualTo(b.node().directory().usages());
    }

    private static void count(SiteOnDisk site) throws ObjectStoreException {
        while (site.node().directory().countUsage(10) > 0) {
            // Until all is counted.
        }
    }

    /** Somebody has made the bucket anew where it was missing. */
    @Test
    void twoBucketsOfOneNameHinderNoOther() throws Exception {
        a.create(BUCKET);
        a.create("own");
        a.put("own", "k", text("a"));
        a.put(BUCKET, "first", text("a"));
        a.pairWith(b, BUCKET);
        awaitEqual(a, b, BUCKET);
        b.cutOff();
        b.pair().promote(true, List.of());
        b.create("own");
        b.put("own", "k", text("b"));
        b.put(BUCKET, "k", text("b"));
        b.fail(SiteOnDisk.Fault.NONE);
        awaitEqual(b, a, BUCKET);

        b.pair().replicate(List.of("*"), List.of(), List.of());
        await("b names the remedy", () -> b.pair().status().orElseThrow().problem()
                .filter(problem -> problem.contains("bucket own: the other site has a bucket of this name itself")
                        && problem.contains("under another name"))
                .isPresent());
        b.put(BUCKET, "more", text("b"));
        awaitEqual(b, a, BUCKET);
        a.pair().promote(false, ACCEPT_UNREPLICATED);
        assertThat(a.read("own", "k")).isEqualTo(text("a"));
        assertThat(b.read("own", "k")).isEqualTo(text("b"));
    }

    /** Whoever takes the other site over gets nothing of what this one has never shared. */
    @Test
    void whatTheOtherSiteNamesTouchesNoBucketThatWasNeverShared() throws Exception {
        a.create(BUCKET);
        a.create("own");
        a.put("own", "k", text("secret"));
        a.pairWith(b, BUCKET);
        awaitEqual(a, b, BUCKET);
        List<String> own = a.contents("own");
        for (int i = 0; i < 2; i++) {
            b.pair().promote(false, ACCEPT_UNREPLICATED);
            b.pair().replicate(List.of("*"), List.of(), List.of());
            b.put(BUCKET, "k" + i, text("b"));
            awaitEqual(b, a, BUCKET);
            assertThat(a.contents("own")).isEqualTo(own);
            a.pair().failBack(List.of());
            a.put(BUCKET, "back" + i, text("a"));
            awaitEqual(a, b, BUCKET);
            assertThat(b.node().directory().findContainer(new ContainerName("own"))).isEmpty();
        }
        a.put("own", "more", text("it takes writes as ever"));
        a.pair().replicate(List.of("*"), List.of(), List.of());
        awaitEqual(a, b, "own");
    }

    /** Whoever watches the first site has the other one chosen at once. */
    @Test
    void aSiteIsChosenRightAfterTheOtherWasKilledAndNotWhileThatIsThere() throws Exception {
        a.create(BUCKET);
        a.put(BUCKET, "k", text("a"));
        a.pairWith(b, "*");
        awaitEqual(a, b, BUCKET);
        assertThatThrownBy(() -> b.pair().promote(true, List.of())).hasMessageContaining("the other site answers");
        a.put(BUCKET, "k", text("still a"));
        awaitEqual(a, b, BUCKET);

        a.stop();
        assertThat(b.pair().promote(true, List.of()).holds()).isTrue();
        b.put(BUCKET, "k", text("b"));
    }

    /** Each site has its own clock, and what was written last is right whatever they say. */
    @Test
    void aDayWithoutALinkAndAClockThatIsAnHourOffChangeNothing() throws Exception {
        a.create(BUCKET);
        a.put(BUCKET, "k", text("first"));
        a.pairWith(b, "*");
        awaitEqual(a, b, BUCKET);
        b.cutOff();
        for (int hour = 0; hour < 24; hour++) {
            a.put(BUCKET, "k", text("hour " + hour));
            a.put(BUCKET, "hour-" + hour, text("a"));
            a.skip(Duration.ofHours(1));
        }
        b.skip(Duration.ofHours(23));
        b.fail(SiteOnDisk.Fault.NONE);
        awaitEqual(a, b, BUCKET);

        b.pair().promote(false, List.of());
        b.put(BUCKET, "k", text("last"));
        awaitEqual(b, a, BUCKET);
        assertThat(a.read(BUCKET, "k")).isEqualTo(text("last"));
        assertThat(b.pair().verify().equal()).isTrue();
    }

    /** The first site was lost before the second one had all of a bucket. */
    @Test
    void aBucketThatHasNotComeWholeSaysWhatToDo() throws Exception {
        a.create(BUCKET);
        a.put(BUCKET, "bad", bytes(100_000, 1));
        Path chunk = chunkOf(a);
        byte[] sound = Files.readAllBytes(chunk);
        Files.write(chunk, new byte[sound.length]);
        a.pairWith(b, "none");
        a.pair().replicate(List.of("*"), List.of("*"), List.of());
        await("all waits for it",
                () -> a.pair().status().orElseThrow().problem().orElse("").contains("is blocked by bad"));
        b.cutOff();
        b.pair().promote(true, List.of());
        assertThat(b.pair().status().orElseThrow().problem().orElse("")).contains(
                "bucket photos: it was not fully replicated",
                "run there: spillway site promote");

        b.fail(SiteOnDisk.Fault.NONE);
        Files.write(chunk, sound);
        await("a follows", () -> a.pair().site().orElseThrow().role() == Role.FOLLOWS);
        a.pair().promote(false, List.of());
        a.put(BUCKET, "more", text("a"));
        awaitEqual(a, b, BUCKET);
    }

    /** The old site has the only copy, of an object in one piece or in three. */
    @ParameterizedTest
    @ValueSource(ints = {100_000, 2_500_000})
    void whatTheChosenSiteNeverGotIsFetchedFromTheOther(int size) throws Exception {
        a.create(BUCKET);
        a.put(BUCKET, "bad", bytes(size, 1));
        Path chunk = chunkOf(a);
        byte[] sound = Files.readAllBytes(chunk);
        byte[] damaged = sound.clone();
        damaged[50_000] ^= 1;
        Files.write(chunk, damaged);
        pairUnordered();
        await("the bad one is named", () -> late(b).equals(List.of("bad")));
        b.cutOff();
        b.pair().promote(true, List.of());
        b.put(BUCKET, "new", text("b"));
        b.fail(SiteOnDisk.Fault.NONE);
        await("a follows", () -> !a.pair().isPrimary() && holds(a, "new"));
        assertThat(b.pair().verify().passed()).isFalse();

        Files.write(chunk, sound);
        awaitEqual(a, b, BUCKET);
        assertThat(b.read(BUCKET, "bad")).isEqualTo(bytes(size, 1));
        await("nothing is late", () -> late(a).isEmpty() && late(b).isEmpty());
        assertThat(b.pair().verify().passed()).isTrue();
    }

    /** Its backup is older than what the other site has, and clients must not go on from there by themselves. */
    @Test
    void aSiteThatWasRestoredWaitsForAPerson() throws Exception {
        a.create(BUCKET);
        a.put(BUCKET, "old", text("both"));
        a.pairWith(b, "*");
        awaitEqual(a, b, BUCKET);
        a.restore();
        assertThatThrownBy(() -> a.put(BUCKET, "k", text("a"))).isInstanceOf(ObjectStoreException.Unavailable.class)
                .hasMessageContaining("restored from a backup");
        assertThatThrownBy(() -> a.pair().promote(true, List.of()))
                .hasMessageContaining("run there: spillway site promote --lost")
                .hasMessageContaining("run here: spillway site remove");
        assertThat(a.pair().isPrimary()).isFalse();

        b.cutOff();
        b.pair().promote(true, List.of());
        b.fail(SiteOnDisk.Fault.NONE);
        b.put(BUCKET, "k", text("b"));
        await("a says what to do", () -> a.pair().status().orElseThrow().problem().orElse("")
                .contains("spillway site remove"));
        assertThat(a.pair().status().orElseThrow().site().role()).isEqualTo(Role.RESTORED);
        await("an alarm says so too", () -> a.alarms().containsKey("site b, restored"));
        a.pair().unpair(List.of());
        assertThat(a.alarms()).isEmpty();
        a.put(BUCKET, "k", text("a"));
        assertThat(b.read(BUCKET, "k")).isEqualTo(text("b"));
    }

    /** Half a bucket must neither take writes nor be a measure for the whole one. */
    @Test
    void aBucketThatHadNotComeWholeIsMadeWholeByTheOldSite() throws Exception {
        a.create(BUCKET);
        a.putAll(BUCKET, 300, "k%03d"::formatted, i -> bytes(4_000, i));
        List<String> all = a.contents(BUCKET);
        AtomicInteger large = new AtomicInteger();
        b.fail((call, bytes) -> {
            if (bytes.length > 50_000 && large.incrementAndGet() > 2) {
                throw new IOException("cut off");
            }
            return call.run();
        });
        a.pairWith(b, "*");
        await("a part is there", () -> large.get() > 2);
        b.cutOff();
        assertThat(b.contents(BUCKET).size()).isBetween(10, all.size() - 10);
        b.pair().promote(true, List.of());
        assertThatThrownBy(() -> b.put(BUCKET, "k000", text("b"))).isInstanceOf(ObjectStoreException.Unavailable.class);
        b.fail(SiteOnDisk.Fault.NONE);
        await("a follows", () -> a.pair().site().orElseThrow().role() == Role.FOLLOWS);
        a.pair().promote(false, List.of());
        awaitEqual(a, b, BUCKET);
        assertThat(a.contents(BUCKET)).isEqualTo(all);
    }

    /** B was chosen and died, so A is chosen again; then B comes back with what it had taken. */
    @Test
    void theSiteThatWasChosenLastIsRight() throws Exception {
        a.create(BUCKET);
        a.put(BUCKET, "k", text("old"));
        a.pairWith(b, "*");
        awaitEqual(a, b, BUCKET);
        a.stop();
        b.skip(Duration.ofMinutes(1));
        b.pair().promote(true, List.of());
        b.put(BUCKET, "k", text("b"));
        b.put(BUCKET, "only-b", text("b"));
        b.stop();
        a.open();
        a.skip(Duration.ofMinutes(1));
        await("a takes writes", () -> a.pair().isPrimary());
        a.put(BUCKET, "k", text("a"));
        a.pair().promote(true, List.of());
        b.open();
        await("a says that it cannot know", () -> a.pair().status().orElseThrow().problem().orElse("")
                .contains("both sites are primary"));
        await("so does b", () -> b.pair().status().orElseThrow().problem().orElse("")
                .contains("both sites are primary"));
        assertThatThrownBy(() -> b.pair().verify()).hasMessageContaining("both sites are primary");
        a.pair().promote(true, List.of());
        awaitEqual(a, b, BUCKET);
        assertThat(b.read(BUCKET, "k")).isEqualTo(text("a"));
        assertThat(behind(b)).containsExactly("k", "only-b");

        // What somebody still has to decide over does not go with its bucket.
        assertThat(b.pair().lag().orElseThrow().left()).isEqualTo(2);
        a.delete(BUCKET, "k", Optional.empty());
        a.store().deleteContainer(context(), new ContainerName(BUCKET));
        await("a says why the bucket is still there", () -> a.pair().status().orElseThrow().problem().orElse("")
                .contains("2 objects were left behind"));
        assertThat(b.pair().leftBehind().drop(ALL_LEFT, Optional.empty()).done()).hasSize(2);
        await("the bucket is gone there too",
                () -> b.node().directory().findContainer(new ContainerName(BUCKET)).isEmpty());
    }

    @Test
    void aLostBucketHoldsUpNoOtherAndKeepsItsCopy() throws Exception {
        a.create(BUCKET);
        a.put(BUCKET, "kept", text("old"));
        a.pairWith(b, "*");
        awaitEqual(a, b, BUCKET);
        ContainerRef lost = a.node().directory().findContainer(new ContainerName(BUCKET)).orElseThrow().ref();
        a.stop();
        Files.delete(ContainerFiles.pathOf(a.folder().resolve("directory/containers"), lost));
        a.open();

        a.create("salvaged");
        a.put("salvaged", "new", text("new"));

        awaitEqual(a, b, "salvaged");
        assertThat(b.read(BUCKET, "kept")).isEqualTo(text("old"));
        assertThat(a.pair().drill(List.of()).assessment().result(SiteClaims.BUCKETS_ARRIVE))
                .isInstanceOf(Result.Failed.class).asString()
                .contains("bucket photos is damaged at the primary");
    }
}
