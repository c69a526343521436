package io.spillway.replication;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;

import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.object.Containers.Versioning;
import io.spillway.cluster.api.object.ObjectLock;
import io.spillway.cluster.api.object.ObjectLock.LegalHold;
import io.spillway.cluster.api.object.ObjectLock.Mode;
import io.spillway.cluster.api.object.ObjectLock.Retention;
import io.spillway.cluster.api.object.ObjectRef;
import io.spillway.cluster.api.object.ObjectStat;
import io.spillway.cluster.api.object.Tags;
import io.spillway.cluster.directory.DivergentChange;
import io.spillway.replication.failover.DivergentChanges;
import io.spillway.replication.protocol.DivergenceQuery;
import io.spillway.replication.protocol.DivergentChangePage.Cursor;
import io.spillway.replication.status.VerificationReport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static io.spillway.replication.SiteOnDisk.await;
import static io.spillway.replication.SiteOnDisk.awaitEqual;
import static io.spillway.replication.SiteOnDisk.context;
import static org.assertj.core.api.Assertions.assertThat;

/** Metadata that a lost primary changed alone. */
@Tag("slow")
class DivergentChangesTest extends TwoSites {
    private static final ContainerName PHOTOS = new ContainerName(BUCKET);
    private static final Tags AT_A = new Tags(Map.of("site", "a"));
    private static final Tags AT_B = new Tags(Map.of("site", "b"));

    @Test
    void theStrongerLockWinsAndALockedVersionSurvivesItsDelete() throws Exception {
        a.store().createLockingContainer(context(), PHOTOS, Optional.empty());
        replicateAndCutOff("held", "retained", "shorter", "deleted", "hidden");
        hold(a, "held", LegalHold.ON);
        hold(a, "deleted", LegalHold.ON);
        retain(a, "retained", retention(Mode.COMPLIANCE, 2050));
        retain(a, "shorter", retention(Mode.GOVERNANCE, 2040));
        a.delete(BUCKET, "hidden", Optional.empty());
        b.pair().promote(true, List.of());
        retain(b, "retained", retention(Mode.GOVERNANCE, 2045));
        retain(b, "shorter", retention(Mode.COMPLIANCE, 2045));
        b.delete(BUCKET, "deleted", Optional.of(stat(b, "deleted").version()));
        rejoin(4);

        for (SiteOnDisk site : List.of(a, b)) {
            assertThat(stat(site, "held").lock().hold()).contains(LegalHold.ON);
            assertThat(stat(site, "retained").lock().retention()).isEqualTo(retention(Mode.COMPLIANCE, 2050));
            assertThat(stat(site, "shorter").lock().retention()).isEqualTo(retention(Mode.COMPLIANCE, 2045));
        }
        await("the alarm does not wait",
                () -> b.alarms().getOrDefault("site a, left behind", "").contains("1 objects and 4 metadata changes;"));
        assertThat(b.pair().leftBehind().recover(named("deleted"), Optional.empty(), Optional.empty()).done())
                .hasSize(1);
        assertThat(stat(b, "deleted").lock().hold()).contains(LegalHold.ON);

        hold(b, "held", LegalHold.OFF);
        assertThat(conflicts(ALL_LEFT)).containsExactly("LOCK held", "LOCK shorter", "MARKER hidden");
        assertThat(conflicts(named("hidden"))).isEmpty();
        assertThat(holds(b, "hidden")).isFalse();
        assertThat(changes().drop(ALL_LEFT, Cursor.START).done()).isEqualTo(2);
        assertThat(stat(b, "held").lock().hold()).as("a lock is merged only once").contains(LegalHold.OFF);
        assertThat(b.pair().verify().equal()).isTrue();
    }

    @Test
    void tagsSettingsAndDeletesAreKeptAndUndoNoLaterChange() throws Exception {
        a.create(BUCKET);
        replicateAndCutOff("tagged", "both", "deleted");
        a.store().setTags(context(), ref("tagged"), AT_A);
        a.store().setTags(context(), ref("both"), AT_A);
        for (String key : List.of("deleted", "temporary")) {
            a.put(BUCKET, key, text("at a"));
            a.delete(BUCKET, key, Optional.empty());
        }
        a.store().setVersioning(context(), PHOTOS, Versioning.ENABLED);
        b.pair().promote(true, List.of());
        b.store().setTags(context(), ref("both"), AT_B);
        rejoin(4);
        assertThat(stat(a, "tagged").publicId()).as("the secondary has the primary's settings").isEmpty();

        assertThat(conflicts(ALL_LEFT)).containsExactly("TAGS both", "DELETE deleted");
        assertThat(stat(b, "tagged").tags()).isEqualTo(AT_A);
        assertThat(stat(b, "both").tags()).isEqualTo(AT_B);
        assertThat(b.put(BUCKET, "new", text("b")).publicId()).isPresent();
        assertThat(conflicts(named("both"))).isEmpty();
        assertThat(conflicts(new DivergenceQuery(Optional.of(PHOTOS), Optional.of(new ObjectKey("deleted")), "",
                Optional.of(stat(b, "deleted").version())))).isEmpty();
        assertThat(holds(b, "deleted")).isFalse();
        assertThat(changes().list(ALL_LEFT, Cursor.START).entries()).isEmpty();
    }

    @Test
    @Tag("faults")
    void severalPagesOfLocksAreMergedAndStayListedAfterARestartAndAFailback() throws Exception {
        a.store().createLockingContainer(context(), PHOTOS, Optional.empty());
        String[] keys = IntStream.range(0, 450).mapToObj(i -> "k" + i).toArray(String[]::new);
        replicateAndCutOff(keys);
        for (String key : keys) {
            hold(a, key, LegalHold.ON);
        }
        b.pair().promote(true, List.of());
        rejoin(keys.length);
        a.stop();
        a.open();

        VerificationReport _ = a.pair().failBack(List.of()).report();
        for (String key : keys) {
            assertThat(stat(a, key).lock().hold()).contains(LegalHold.ON);
        }
        assertThat(a.pair().lag().orElseThrow().left()).isEqualTo(keys.length);
    }

    private void replicateAndCutOff(String... keys) throws Exception {

        for (String key : keys) {
            a.put(BUCKET, key, text("both"));
        }
        a.pairWith(b, "*");
        awaitEqual(a, b, BUCKET);
        b.cutOff();
    }

    private void rejoin(int expected) throws Exception {
        b.fail(SiteOnDisk.Fault.NONE);
        await("all locks are merged", () -> changes().total().equals(new DivergentChange.Count(expected, 0)));
        awaitEqual(b, a, BUCKET);
    }

    private DivergentChanges changes() {
        return b.pair().leftBehind().changes();
    }

    private List<String> conflicts(DivergenceQuery taken) throws Exception {
        return changes().recover(taken, Cursor.START).conflicts().stream().map(conflict -> conflict.entry().change())
                .map(change -> change.kind() + " " + change.key().orElse(null)).toList();
    }

    private static ObjectRef ref(String key) {
        return ObjectRef.current(PHOTOS, new ObjectKey(key));
    }

    private static ObjectStat stat(SiteOnDisk site, String key) throws Exception {
        return site.store().stat(context(), ref(key));
    }

    private static Optional<Retention> retention(Mode mode, int year) {
        return Optional.of(new Retention(mode, Instant.parse(year + "-01-01T00:00:00Z")));
    }

    private static void hold(SiteOnDisk site, String key, LegalHold hold) throws Exception {
        site.store().changeLock(context(), ref(key), new ObjectLock.Change.Hold(hold), ObjectLock.Bypass.GOVERNANCE);
    }

    private static void retain(SiteOnDisk site, String key, Optional<Retention> retention) throws Exception {
        site.store().changeLock(context(), ref(key), new ObjectLock.Change.Retain(retention), ObjectLock.Bypass.NONE);
    }
}
