package io.spillway.replication;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.object.Containers.Versioning;
import io.spillway.cluster.api.object.ObjectLock;
import io.spillway.cluster.api.object.ObjectRef;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.directory.Section;
import io.spillway.replication.failover.DivergentWrites;
import io.spillway.replication.status.VerificationReport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static io.spillway.replication.SiteOnDisk.await;
import static io.spillway.replication.SiteOnDisk.awaitEqual;
import static io.spillway.replication.SiteOnDisk.context;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** What a lost site had alone, and what becomes of it. */
@Tag("slow")
class DivergentWritesTest extends TwoSites {
    /** Nobody deletes a locked object, at no site and by no way round. */
    @Test
    void whatIsLockedStaysLocked() throws Exception {
        ContainerName bucket = new ContainerName(BUCKET);
        a.store().createLockingContainer(context(), bucket, Optional.empty());
        a.pairWith(b, "*");
        awaitEqual(a, b, BUCKET);
        b.cutOff();
        a.put(BUCKET, "k", text("at a"));
        ObjectLock.Retention years = new ObjectLock.Retention(ObjectLock.Mode.COMPLIANCE,
                Instant.parse("2050-01-01T00:00:00Z"));
        a.store().changeLock(context(), ObjectRef.current(bucket, new ObjectKey("k")),
                new ObjectLock.Change.Retain(Optional.of(years)), ObjectLock.Bypass.NONE);
        b.pair().promote(true, List.of());
        b.put(BUCKET, "more", text("b"));
        b.fail(SiteOnDisk.Fault.NONE);
        await("it is left behind",
                () -> !behind(a).isEmpty() && b.pair().leftBehind().unreportedBuckets(ALL_LEFT).isEmpty());

        assertThat(b.pair().leftBehind().drop(ALL_LEFT, Optional.empty()).kept()).singleElement()
                .satisfies(kept -> assertThat(kept.reason()).contains("locked"));
        assertThat(b.pair().leftBehind().recover(ALL_LEFT, Optional.empty(), Optional.empty()).done()).hasSize(1);
        assertThat(b.store().stat(context(), ObjectRef.current(bucket, new ObjectKey("k"))).lock().retention())
                .contains(years);
        assertThat(behind(a)).isEmpty();
    }

    /** No write at the primary follows, so nothing but the failure itself can cause another attempt. */
    @Test
    void divergentWritesAreSetAsideAlthoughCallsFailDuringTheRejoin() throws Exception {
        a.create(BUCKET);
        a.put(BUCKET, "common", text("both"));
        a.pairWith(b, "*");
        awaitEqual(a, b, BUCKET);
        b.pair().promote(false, List.of());
        await("a follows", () -> !a.pair().isPrimary());
        b.cutOff();
        b.put(BUCKET, "divergent", text("at b"));
        a.skip(Duration.ofMinutes(1));
        a.pair().promote(true, List.of());

        // Calls are encrypted, so their length tells their kinds apart. The first of each kind fails.
        Set<Integer> lengths = ConcurrentHashMap.newKeySet();
        b.fail((call, bytes) -> {
            if (lengths.add(bytes.length)) {
                throw new IOException("the leader has changed");
            }
            return call.run();
        });
        Instant returned = Instant.now().plus(Duration.ofMinutes(1));
        await("the recovery point advances", () -> !b.pair().isPrimary()
                && b.pair().status().orElseThrow().complete().isAfter(returned));

        assertThat(behind(b)).containsExactly("divergent");
        assertThat(a.pair().leftBehind().unreportedBuckets(ALL_LEFT)).isEmpty();
    }

    /** The lost site's writes are later than what both had, and earlier than what clients did at the chosen one. */
    @Test
    void whatClientsHaveDoneSinceIsNotUndone() throws Exception {
        a.create(BUCKET);
        for (String key : List.of("deleted", "deleted-later", "rewritten", "older")) {
            a.put(BUCKET, key, text("both"));
        }
        a.pairWith(b, "*");
        awaitEqual(a, b, BUCKET);
        b.cutOff();
        for (String key : List.of("alone", "alone-and-deleted", "deleted", "deleted-later", "rewritten", "older")) {
            a.put(BUCKET, key, text("at a"));
        }
        b.pair().promote(true, List.of());
        b.delete(BUCKET, "deleted", Optional.empty());
        b.delete(BUCKET, "alone-and-deleted", Optional.empty());
        b.put(BUCKET, "rewritten", text("at b"));
        DivergentWrites before = b.pair().leftBehind();
        assertThatThrownBy(() -> before.recover(ALL_LEFT, Optional.empty(), Optional.empty()))
                .hasMessageContaining("has not yet reported its unreplicated writes in bucket photos");
        assertThat(before.list(ALL_LEFT, Optional.empty()).objects()).isEmpty();
        assertThat(before.unreportedBuckets(ALL_LEFT)).as("nobody knows yet what a had alone")
                .containsExactly(new ContainerName(BUCKET));
        b.fail(SiteOnDisk.Fault.NONE);
        await("a follows", () -> !a.pair().isPrimary());
        awaitEqual(b, a, BUCKET);
        await("b tells of them too", () -> b.pair().lag().orElseThrow().left() == 6);
        await("a has said all", () -> before.unreportedBuckets(ALL_LEFT).isEmpty());
        await("an alarm at b says so", () -> b.alarms().getOrDefault("site a, left behind", "").contains("6 objects"));
        b.delete(BUCKET, "deleted-later", Optional.empty());
        b.stop();
        b.open();
        DivergentWrites there = b.pair().leftBehind();
        await("b knows again what a has", () -> b.pair().isPrimary() && there.unreportedBuckets(ALL_LEFT).isEmpty());
        DivergentWrites.PageResult taken = there.recover(ALL_LEFT, Optional.empty(), Optional.empty());
        assertThat(taken.done()).extracting(left -> left.key().value()).containsExactly("alone", "older");
        assertThat(taken.kept()).extracting(kept -> kept.object().key() + ": " + kept.reason().substring(0, 14))
                .containsExactly("alone-and-deleted: it was deleted", "deleted: it was deleted",
                        "deleted-later: it was deleted",
                        "rewritten: it was written");
        assertThat(b.read(BUCKET, "older")).isEqualTo(text("at a"));
        assertThat(b.read(BUCKET, "rewritten")).isEqualTo(text("at b"));
        assertThatThrownBy(() -> b.read(BUCKET, "deleted")).isInstanceOf(ObjectStoreException.NoSuchKey.class);

        assertThat(there.recover(named("deleted"), Optional.empty(), Optional.empty()).done()).hasSize(1);
        assertThat(b.read(BUCKET, "deleted")).isEqualTo(text("at a"));
        assertThat(there.recover(named("rewritten"), Optional.empty(), Optional.empty()).kept()).hasSize(1);
        assertThat(b.read(BUCKET, "rewritten")).isEqualTo(text("at b"));

        ContainerRef bucket = b.node().directory().findContainer(new ContainerName(BUCKET)).orElseThrow().ref();
        assertThat(b.node().directory().stream().isFollowed(bucket, Section.SINCE_FAILOVER_FOLLOWER)).isTrue();
        assertThat(there.drop(ALL_LEFT, Optional.empty()).done()).hasSize(3);
        b.put(BUCKET, "more", text("b"));
        await("the log is kept no longer", () -> {
            b.skip(Duration.ofSeconds(20));
            return !b.node().directory().stream().isFollowed(bucket, Section.SINCE_FAILOVER_FOLLOWER);
        });
    }

    /** A choice from before the writes went back has nothing to do with what is left behind now. */
    @Test
    @Tag("faults")
    void whatALossLeftBehindIsTakenAfterAnEarlierChangeOverToo() throws Exception {
        a.create(BUCKET);
        a.put(BUCKET, "old", text("both"));
        a.pairWith(b, "*");
        awaitEqual(a, b, BUCKET);
        b.pair().promote(false, List.of());
        b.put(BUCKET, "second", text("b"));
        awaitEqual(b, a, BUCKET);
        VerificationReport _ = a.pair().failBack(List.of()).report();

        lose(List.of("alone", "old", "second"));
        b.put(BUCKET, "second", text("newer"));
        returnOfA(3);
        DivergentWrites.PageResult taken = b.pair().leftBehind().recover(ALL_LEFT, Optional.empty(), Optional.empty());
        assertThat(taken.done()).extracting(left -> left.key().value()).containsExactly("alone", "old");
        assertThat(taken.kept()).singleElement()
                .satisfies(kept -> assertThat(kept.reason()).contains("it was written again here at 2"));
    }

    /** Nobody has decided over the first loss when the writes go back, and a second loss comes. */
    @Test
    @Tag("faults")
    void whatAnEarlierLossLeftBehindWaitsForItsKey() throws Exception {
        a.create(BUCKET);
        a.put(BUCKET, "old", text("both"));
        a.pairWith(b, "*");
        awaitEqual(a, b, BUCKET);
        lose(List.of("first"));
        b.put(BUCKET, "first", text("newer"));
        b.delete(BUCKET, "first", Optional.empty());
        returnOfA(1);
        VerificationReport _ = a.pair().failBack(List.of()).report();

        lose(List.of("again"));
        returnOfA(2);
        DivergentWrites.PageResult taken = b.pair().leftBehind().recover(ALL_LEFT, Optional.empty(), Optional.empty());
        assertThat(taken.done()).extracting(left -> left.key().value()).containsExactly("again");
        assertThat(taken.kept()).singleElement()
                .satisfies(
                        kept -> assertThat(kept.reason()).contains("clients may have changed it since the failover"));
        assertThat(holds(b, "first")).isFalse();
    }

    /** What is left behind is known for good, whichever way the writes go later. */
    @Test
    void whatWasLeftBehindIsKnownAfterLaterChangeOversToo() throws Exception {
        a.create(BUCKET);
        a.put(BUCKET, "old", text("both"));
        a.pairWith(b, "*");
        awaitEqual(a, b, BUCKET);
        lose(List.of("alone"));
        returnOfA(1);
        VerificationReport _ = a.pair().failBack(List.of()).report();
        awaitEqual(a, b, BUCKET);
        b.pair().promote(false, List.of());
        await("b knows it again", () -> b.pair().leftBehind().unreportedBuckets(ALL_LEFT).isEmpty());
        assertThat(b.pair().leftBehind().list(ALL_LEFT, Optional.empty()).objects()).singleElement()
                .satisfies(left -> assertThat(left.key().value()).isEqualTo("alone"));
    }

    /** Site A takes some writes alone, and B is chosen. */
    private void lose(List<String> keys) throws Exception {
        b.cutOff();
        for (String key : keys) {
            a.put(BUCKET, key, text("at a"));
        }
        b.pair().promote(true, List.of());
    }

    private void returnOfA(int left) throws Exception {
        b.fail(SiteOnDisk.Fault.NONE);
        await("a follows", () -> !a.pair().isPrimary());
        awaitEqual(b, a, BUCKET);
        await("b knows what was left behind", () -> b.pair().lag().orElseThrow().left() == left
                && b.pair().leftBehind().unreportedBuckets(ALL_LEFT).isEmpty());
    }

    @Test
    void ofSeveralVersionsTheLatestIsTaken() throws Exception {
        a.create(BUCKET);
        a.store().setVersioning(context(), new ContainerName(BUCKET), Versioning.ENABLED);
        a.pairWith(b, "*");
        awaitEqual(a, b, BUCKET);
        b.cutOff();
        for (int i = 0; i < 5; i++) {
            a.put(BUCKET, "k", text("version " + i));
            // Which of two is later is told by the millisecond.
            Thread.sleep(2);
        }
        b.pair().promote(true, List.of());
        returnOfA(5);
        assertThat(b.pair().leftBehind().recover(ALL_LEFT, Optional.empty(), Optional.empty()).done()).hasSize(1);
        assertThat(b.read(BUCKET, "k")).isEqualTo(text("version 4"));
        assertThat(b.pair().leftBehind().recover(ALL_LEFT, Optional.empty(), Optional.empty()).kept()).hasSize(4);
    }

    /** The other site has never heard of it, so nothing but the lost one can tell of it. */
    @Test
    void aBucketThatWasMadeAtALostSiteIsLeftBehindAndTaken() throws Exception {
        a.create(BUCKET);
        a.pairWith(b, "*");
        awaitEqual(a, b, BUCKET);
        b.cutOff();
        a.create("solo");
        a.put("solo", "large", bytes(50_000, 3));
        a.put("solo", "small", text("a"));
        b.pair().promote(true, List.of());
        b.fail(SiteOnDisk.Fault.NONE);
        await("b names it", () -> b.pair().status().orElseThrow().problem().orElse("")
                .contains("bucket solo: only the secondary has it, where 2 objects were left behind"));
        assertThat(a.pair().lag().orElseThrow().left()).as("what the alarm tells of").isEqualTo(2);
        assertThat(b.pair().verify().equal()).isFalse();

        DivergentWrites there = b.pair().leftBehind();
        assertThat(there.list(ALL_LEFT, Optional.empty()).objects())
                .extracting(left -> left.bucket() + " " + left.key())
                .containsExactly("solo large", "solo small");
        assertThat(there.recover(ALL_LEFT, Optional.empty(), Optional.empty()).kept()).isEmpty();
        assertThat(b.read("solo", "large")).isEqualTo(bytes(50_000, 3));
        assertThat(b.read("solo", "small")).isEqualTo(text("a"));
        b.skip(Duration.ofSeconds(10));
        awaitEqual(b, a, "solo");
        assertThat(b.pair().verify().equal()).isTrue();
        assertThat(a.pair().lag().orElseThrow().left()).isZero();
    }
}
