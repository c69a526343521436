package io.spillway.tier.restore;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;

import io.spillway.cluster.api.account.Usage;
import io.spillway.cluster.api.alarm.Alarm;
import io.spillway.cluster.api.history.History;
import io.spillway.cluster.api.history.History.Action;
import io.spillway.cluster.api.job.JobContract;
import io.spillway.cluster.api.job.JobRunner;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.object.BucketAsOf;
import io.spillway.cluster.api.object.Containers.Versioning;
import io.spillway.cluster.api.object.ObjectContent;
import io.spillway.cluster.api.object.ObjectLock;
import io.spillway.cluster.api.object.ObjectLock.Bypass;
import io.spillway.cluster.api.object.ObjectReader.VersionListRequest;
import io.spillway.cluster.api.object.ObjectReader.VersionListing;
import io.spillway.cluster.api.object.ObjectRef;
import io.spillway.cluster.api.object.ObjectStat;
import io.spillway.cluster.api.object.ObjectStat.ObjectAttributes;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.object.ObjectWriter.CopyRequest;
import io.spillway.cluster.api.object.ObjectWriter.WriteCondition;
import io.spillway.cluster.api.object.Tags;
import io.spillway.cluster.directory.DivergentChange;
import io.spillway.cluster.directory.Section;
import io.spillway.policy.Policy.PolicyVersion;
import io.spillway.tier.node.TestNode;
import io.spillway.tier.protect.Rollback;
import io.spillway.tier.protect.RollbackJobs;
import io.spillway.tier.protect.Wave;
import io.spillway.tier.run.RunRequest;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

class RollbackTest extends ProtectedScenario {
    private void tag(String key, String value) throws Exception {
        store().setTags(node.context(), TestNode.ref(key), new Tags(Map.of("t", value)));
    }

    private List<VersionListing.Entry> versions() throws Exception {
        return store().listVersions(node.context(), TestNode.BUCKET,
                new VersionListRequest("", "", "", Optional.empty(), 1000)).entries();
    }

    private void change(Random random, boolean versioned) throws Exception {
        String key = "k" + random.nextInt(5);
        boolean exists = node.list().contains(key);
        switch (random.nextInt(versioned ? 8 : 7)) {
            case 0, 1 -> node.put(key, bytes(random.nextLong(), List.of(0, 100, SMALL).get(random.nextInt(3))));
            case 2 -> node.delete(key);
            case 3 -> putWithAttributes(node, key, bytes(random.nextLong(), 100));
            case 4 -> {
                if (exists) {
                    tag(key, "v" + random.nextInt());
                }
            }
            case 5 -> {
                if (exists) {
                    store().copy(node.context(), new CopyRequest(TestNode.ref(key), TestNode.BUCKET, new ObjectKey(key),
                            Optional.of(new ObjectAttributes(Map.of(), Map.of("n", "v" + random.nextInt()))), Set.of(),
                            Optional.empty(), WriteCondition.ALWAYS));
                }
            }
            case 6 -> {
                if (exists && !versioned) {
                    node.rename(key, "k" + random.nextInt(5));
                }
            }
            default -> {
                List<VersionListing.Entry> all = versions();
                if (!all.isEmpty()) {
                    VersionListing.Entry one = all.get(random.nextInt(all.size()));
                    store().delete(node.context(), ObjectRef.current(TestNode.BUCKET, one.key()).atVersion(one.id()),
                            WriteCondition.ALWAYS);
                }
                if (random.nextInt(4) == 0) {
                    store().setVersioning(node.context(), TestNode.BUCKET,
                            random.nextBoolean() ? Versioning.ENABLED : Versioning.SUSPENDED);
                }
            }
        }
    }

    private List<Object> snapshot() throws Exception {
        return List.of(contents(), versions().stream().map(entry -> entry.key() + " " + entry.id()).toList());
    }

    /** Reads a moment in pages of two keys. */
    private Map<String, String> contentsAt(Instant moment) throws Exception {
        BucketAsOf past = node.cluster().batchReads().asOf(TestNode.BUCKET, moment);
        Map<String, String> contents = new LinkedHashMap<>();
        for (Optional<String> after = Optional.of(""); after.isPresent();) {
            BucketAsOf.Page page = past.list("", after.get(), 2);
            assertThat(page.gone()).isEmpty();
            for (ObjectStat listed : page.objects()) {
                try (ObjectContent content = past.open(listed.ref().key())) {
                    ByteBuffer bytes = ByteBuffer.allocate((int) listed.size());
                    while (bytes.hasRemaining()) {
                        content.read(bytes);
                    }
                    assertThat(contents.put(listed.ref().key().value(),
                            Arrays.hashCode(bytes.array()) + " " + listed.etag() + " " + listed.attributes())).isNull();
                }
            }
            after = page.next();
        }
        assertThat(List.copyOf(contents.keySet())).isSorted();
        return contents;
    }

    private Map<String, String> contentsWithoutTags() throws Exception {
        Map<String, String> contents = new TreeMap<>();
        for (String key : node.list()) {
            contents.put(key,
                    Arrays.hashCode(node.read(key)) + " " + node.stat(key).etag() + " " + node.stat(key).attributes());
        }
        return contents;
    }

    @ParameterizedTest
    @CsvSource({"5,false", "6,true"})
    void everyMomentCanBeReadUntilItIsPurged(long seed, boolean versioned) throws Exception {
        var random = new Random(seed);
        Instant tooEarly = moment();
        protect(HISTORY);
        Map<Instant, Map<String, String>> moments = new LinkedHashMap<>();
        for (int step = 0; step < 50; step++) {
            if (versioned && step == 10) {
                store().setVersioning(node.context(), TestNode.BUCKET, Versioning.ENABLED);
            }
            change(random, versioned && step >= 10);
            moments.put(moment(), contentsWithoutTags());
        }

        for (var moment : moments.entrySet()) {
            assertThat(contentsAt(moment.getKey())).isEqualTo(moment.getValue());
        }
        assertThatThrownBy(() -> contentsAt(tooEarly))
                .hasMessageContaining("begins at " + history().state(bucket).since().orElseThrow());
        BucketAsOf past = node.cluster().batchReads().asOf(TestNode.BUCKET, List.copyOf(moments.keySet()).get(25));
        ObjectKey listed = past.list("", "", 1).objects().getFirst().ref().key();
        history().purge(bucket, moment());
        assertThatThrownBy(() -> past.open(listed)).isInstanceOf(ObjectStoreException.OutsideHistory.class);
        assertThatThrownBy(() -> past.list("", listed.value(), 1))
                .isInstanceOf(ObjectStoreException.OutsideHistory.class);
    }

    @Test
    void withoutAHistoryVersionsTellAMomentUntilOneIsDestroyed() throws Exception {
        store().setVersioning(node.context(), TestNode.BUCKET, Versioning.ENABLED);
        node.put("a", bytes(1, 100));
        node.put("b", bytes(2, 100));
        VersionId first = node.stat("a").version();
        Map<String, String> before = contentsWithoutTags();
        Instant moment = moment();
        node.put("a", bytes(3, 100));
        node.delete("b");
        node.put("c", bytes(4, 100));

        assertThat(contentsAt(moment)).isEqualTo(before);
        store().delete(node.context(), TestNode.ref("a").atVersion(first), WriteCondition.ALWAYS);
        assertThatThrownBy(() -> contentsAt(moment)).hasMessageContaining("complete only from");
    }

    @Test
    void anEditInPlaceWhileVersioningIsSuspendedEndsTheReachOfVersions() throws Exception {
        store().setVersioning(node.context(), TestNode.BUCKET, Versioning.SUSPENDED);
        node.put("a", bytes(1, 100));
        Instant moment = moment();
        store().copy(node.context(), new CopyRequest(TestNode.ref("a"), TestNode.BUCKET, new ObjectKey("a"),
                Optional.of(new ObjectAttributes(Map.of(), Map.of("mode", "644"))), Set.of(), Optional.empty(),
                WriteCondition.ALWAYS));

        assertThatThrownBy(() -> contentsAt(moment)).hasMessageContaining("complete only from");
    }

    @Test
    void versioningTakenFromAFormerPrimaryTellsNoMomentBeforeIt() throws Exception {
        node.put("a", bytes(1, 100));
        Instant moment = moment();
        node.delete("a");
        var versioned = new Section.Settings(Versioning.ENABLED, Optional.empty(), Tags.NONE, Optional.empty(),
                List.of(), Optional.empty(), Optional.empty(), Optional.empty());
        var _ = node.cluster().directory().stream().applyDivergent(bucket,
                new DivergentChange(1, DivergentChange.Kind.SETTINGS, 0, now(), Optional.empty(), VersionId.NULL,
                        Optional.empty(), Optional.of(versioned), /* unmerged= */ false),
                DivergentChange.Scope.ALL);

        assertThatThrownBy(() -> contentsAt(moment)).hasMessageContaining("complete only from");
    }

    /** Rollbacks are among the changes, so later ones undo and redo them. */
    @ParameterizedTest
    @CsvSource({"1,false", "2,false", "3,true", "4,true"})
    @Tag("slow")
    void everyMomentComesBackAfterAnyChanges(long seed, boolean versioned) throws Exception {
        var random = new Random(seed);
        change(random, false);
        protect(HISTORY);
        Map<Instant, List<Object>> moments = new LinkedHashMap<>();
        long changed = 0;
        for (int step = 0; step < 60; step++) {
            if (versioned && step == 10) {
                store().setVersioning(node.context(), TestNode.BUCKET, Versioning.ENABLED);
            }
            moments.put(moment(), snapshot());
            if (step % 6 == 5) {
                Instant to = List.copyOf(moments.keySet()).get(random.nextInt(moments.size()));
                assertThat(history().list(bucket, to, "", "").entries().stream().map(History.Entry::key).toList())
                        .isEqualTo(List.copyOf(((Map<?, ?>) moments.get(to).getFirst()).keySet()));
                changed += rollBack(to).done().changes();
                assertThat(snapshot()).as("step %d", step).isEqualTo(moments.get(to));
            } else {
                change(random, versioned && step >= 10);
            }
        }
        assertThat(changed).isGreaterThan(10);
        assertThat(node.cluster().directory().recount(bucket)).isEqualTo(Usage.NONE);

        Map<String, String> last = contents();
        clock.advance(Duration.ofDays(8));
        collectLocal();
        assertThat(history().totals(bucket).kept()).isEqualTo(new History.Amount(0, 0));
        assertThat(contents()).isEqualTo(last);
        assertThat(history().state(bucket).covers(moments.keySet().iterator().next())).isFalse();
    }

    @Test
    void aVersionedBucketWithoutHistoryGoesBackAndForth() throws Exception {
        store().setVersioning(node.context(), TestNode.BUCKET, Versioning.ENABLED);
        node.put("kept", bytes(1, 10));
        node.put("deleted", bytes(2, 10));
        List<Object> before = snapshot();
        Instant good = moment();
        node.put("kept", bytes(3, 10));
        node.delete("deleted");
        node.put("new", bytes(4, 10));
        List<Object> after = snapshot();

        Rollback job = rollBack(good);
        assertThat(snapshot()).isEqualTo(before);
        assertThat(job.done().keys()).containsEntry(Action.REVERT, 1L).containsEntry(Action.RESTORE, 1L)
                .containsEntry(Action.REMOVE, 1L);

        rollBack(job.started().orElseThrow());
        assertThat(snapshot()).isEqualTo(after);
    }

    @Test
    void aMomentOutOfReachIsRefused() throws Exception {
        Instant early = moment();
        assertThatThrownBy(() -> rollBack(early)).hasMessageContaining("neither a history nor versions");
        protect(HISTORY);
        assertThatThrownBy(() -> rollBack(early)).hasMessageContaining("begins at");
        assertThatThrownBy(() -> rollBack(now().plusSeconds(600))).hasMessageContaining("in the future");
    }

    @Test
    void aPrefixLimitsItAndALaterWriteStays() throws Exception {
        protect(HISTORY);
        Instant empty = moment();
        for (String key : List.of("a/1", "a/2", "b/1")) {
            node.put(key, bytes(1, 10));
        }
        Rollback job = rollBack(empty, "a/", () -> node.put("a/2", bytes(2, 10)));
        assertThat(node.list()).containsExactly("a/2", "b/1");
        assertThat(job.done().examples()).contains(new Rollback.Example(Action.SKIPPED, "a/2"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"in/", "done/"})
    void aRenamedObjectGetsItsNameBackUnderEitherPrefix(String prefix) throws Exception {
        protect(HISTORY);
        node.put("in/x", bytes(1, 10));
        Instant good = moment();
        node.rename("in/x", "work/x");
        node.rename("work/x", "done/x");
        rollBack(good, prefix, () -> null);
        assertThat(node.list()).containsExactly("in/x");
    }

    @Test
    void renamesAcrossPagesAreUndone() throws Exception {
        protect(HISTORY);
        for (int i = 0; i < History.MAX_KEYS + 10; i++) {
            node.put("m" + i, bytes(i, 10));
        }
        Map<String, String> before = contents();
        Instant good = moment();
        for (int i = 0; i < History.MAX_KEYS + 10; i++) {
            node.rename("m" + i, (i % 2 == 0 ? "a" : "z") + i);
        }
        assertThat(rollBack(good).done().failures()).isZero();
        assertThat(contents()).isEqualTo(before);
    }

    @Test
    void aRollbackCanBeUndoneAfterAShortHistoryHasMovedOn() throws Exception {
        protect("{ history: 10m }");
        node.put("other", bytes(1, SMALL));
        Instant empty = moment();
        node.put("k", bytes(1, SMALL));
        Instant undo = rollBack(empty).started().orElseThrow();
        clock.advance(Duration.ofHours(1));
        node.put("other", bytes(2, SMALL));
        clock.advance(Duration.ofDays(6));
        collectLocal();

        assertThat(rollBack(undo).done().keys()).containsEntry(Action.RESTORE, 1L).containsEntry(Action.GONE, 1L);
        assertThat(node.read("k")).isEqualTo(bytes(1, SMALL));
    }

    @Test
    void aLockedVersionWithOtherMetadataIsCovered() throws Exception {
        store().setVersioning(node.context(), TestNode.BUCKET, Versioning.ENABLED);
        store().setObjectLock(node.context(), TestNode.BUCKET, ObjectLock.Settings.NO_DEFAULT_RETENTION);
        putWithAttributes(node, "k", bytes(1, 10));
        Map<String, String> before = contents();
        Instant good = moment();
        store().changeLock(node.context(), node.put("k", bytes(1, 10)).ref(),
                new ObjectLock.Change.Hold(ObjectLock.LegalHold.ON), Bypass.NONE);
        rollBack(good);
        assertThat(contents()).isEqualTo(before);
    }

    @Test
    void lockedVersionsStayUnderACopyOrAMarker() throws Exception {
        store().setVersioning(node.context(), TestNode.BUCKET, Versioning.ENABLED);
        store().setObjectLock(node.context(), TestNode.BUCKET, ObjectLock.Settings.NO_DEFAULT_RETENTION);
        putWithAttributes(node, "k", bytes(1, LARGE));
        Map<String, String> before = contents();
        Instant good = moment();
        List<ObjectStat> locked = List.of(node.put("k", bytes(2, 10)), node.put("new", bytes(3, 10)));
        for (ObjectStat version : locked) {
            store().changeLock(node.context(), version.ref(), new ObjectLock.Change.Hold(ObjectLock.LegalHold.ON),
                    Bypass.NONE);
        }

        assertThat(rollBack(good).done().keys()).containsEntry(Action.COPY, 1L).containsEntry(Action.REMOVE, 1L);

        assertThat(contents()).isEqualTo(before);
        assertThat(node.read(locked.getFirst().ref())).isEqualTo(bytes(2, 10));
        assertThat(node.read(locked.getLast().ref())).isEqualTo(bytes(3, 10));
        assertThat(rollBack(good).planned().changes()).as("repeated").isZero();
    }

    @Test
    void aWriteDuringACopyStaysCurrent() throws Exception {
        store().setVersioning(node.context(), TestNode.BUCKET, Versioning.ENABLED);
        store().setObjectLock(node.context(), TestNode.BUCKET, ObjectLock.Settings.NO_DEFAULT_RETENTION);
        List<String> keys = List.of("being-copied", "waiting");
        for (String key : keys) {
            node.put(key, bytes(1, LARGE));
        }
        PolicyVersion policy = protect(HISTORY, "{ name: all, when: 'object.size > 0', then: { tier: cold } }");
        var _ = node.engine().runs().run(new RunRequest(policy, monthAhead(), RunRequest.Reach.EVERYTHING));
        assertThat(node.engine().loop().awaitRunMoves("safe", monthAhead(), Duration.ofMinutes(2))).isTrue();
        Instant good = moment();
        for (String key : keys) {
            store().changeLock(node.context(), node.put(key, bytes(2, 10)).ref(),
                    new ObjectLock.Change.Hold(ObjectLock.LegalHold.ON), Bypass.NONE);
        }
        faults.onOpen((target, object, range) -> {
            faults.none();
            keys.forEach(key -> assertDoesNotThrow(() -> node.put(key, bytes(3, 10))));
            return target.open(object, range);
        });

        assertThat(rollBack(good).done().count(Action.SKIPPED)).isEqualTo(2);
        for (String key : keys) {
            assertThat(node.read(key)).isEqualTo(bytes(3, 10));
        }
    }

    @Test
    void aPastListingMarksTheFoldersThatWereWrittenSince() throws Exception {
        protect(HISTORY);
        for (String key : List.of("a/1", "a/deep/2", "b/1")) {
            node.put(key, bytes(1, 10));
        }
        Instant good = moment();
        node.delete("a/deep/2");
        assertThat(history().list(bucket, good, "", "").entries()).extracting(History.Entry::changed)
                .containsExactly(true, false);
    }

    @Test
    void aDeletedBucketComesBackAndIsProtectedAgain() throws Exception {
        protect(BOTH);
        node.put("k", bytes(1, SMALL));
        round();
        Instant good = moment();
        node.delete("k");
        store().deleteContainer(node.context(), TestNode.BUCKET);
        round();
        var _ = node.engine().backups().backUp("cold", _ -> {});
        clock.advance(Duration.ofDays(6));
        collectLocal();
        node.cluster().directory().resumePendingContainers();

        rollBack(good);
        assertThat(node.read("k")).isEqualTo(bytes(1, SMALL));

        round();
        clock.advance(Duration.ofDays(2));
        var _ = node.engine().collector().run();
        node.close();
        assertThat(LostNode.isComplete(LostNode.of(folder, clock).restore())).isTrue();
        node = open();
        assertThat(node.read("k")).isEqualTo(bytes(1, SMALL));
    }

    @Test
    void whatARuleExpiresIsKeptForTheWholeHistory() throws Exception {
        PolicyVersion policy = protect("{ history: 30d }",
                "{ name: all, when: 'object.size > 0', then: { expire: {} } }");
        node.put("k", bytes(1, SMALL));
        Instant good = moment();
        var _ = node.engine().runs().run(new RunRequest(policy, now(), RunRequest.Reach.EVERYTHING));
        assertThat(node.list()).isEmpty();
        clock.advance(Duration.ofDays(20));
        collectLocal();

        rollBack(good);
        assertThat(node.read("k")).isEqualTo(bytes(1, SMALL));
    }

    @Test
    void aPurgeFreesTheSpaceAndAShorterHistoryWaitsADay() throws Exception {
        protect(HISTORY);
        node.put("k", bytes(1, SMALL));
        Instant good = moment();
        node.delete("k");
        node.removePolicy();
        round();
        collectLocal();
        assertThat(history().state(bucket).covers(good)).isTrue();
        assertThat(history().totals(bucket).kept()).isEqualTo(new History.Amount(1, SMALL));
        int files = files("volume", "").size();

        history().purge(bucket, moment());
        collectLocal();
        assertThat(files("volume", "")).hasSize(files - 1);
        assertThat(history().state(bucket).covers(good)).isFalse();

        clock.advance(History.SHORTENING_DELAY);
        node.put("k", bytes(1, SMALL));
        node.delete("k");
        assertThat(history().state(bucket).since()).isEmpty();
        assertThat(history().totals(bucket).kept().versions()).isZero();
    }

    @Test
    void aWaveNamesItsStartUntilItIsRolledBack() throws Exception {
        protect(HISTORY);
        for (int i = 0; i < 40; i++) {
            node.put("k" + i, bytes(i, 10));
        }
        node.put("k0", bytes(0, 11));
        clock.advance(Duration.ofHours(2));
        round();
        assertThat(node.engine().alarms()).isEmpty();
        Map<String, String> before = contents();
        var _ = moment();
        for (int i = 0; i < 40; i++) {
            node.put("k" + i, bytes(-i, 12));
        }
        round();
        Wave wave = Wave.find(history(), bucket, history().state(bucket), now()).orElseThrow();
        assertThat(node.engine().alarms()).singleElement().extracting(Alarm::message).asString()
                .contains("40 overwrites", wave.by(), "--to " + wave.before());

        rollBack(wave.before(), "k39", () -> null);
        round();
        assertThat(node.engine().alarms()).as("after one file is back").hasSize(1);
        rollBack(wave.before());
        round();
        assertThat(contents()).isEqualTo(before);
        assertThat(node.engine().alarms()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"2, true", "10, false"})
    void aWaveThatSpansTwoPeriodsIsFoundIfItLastsNoLongerThanOne(int minutes, boolean found) throws Exception {
        protect(HISTORY);
        for (int i = 0; i < 30; i++) {
            node.put("k" + i, bytes(i, 10));
        }
        clock.advance(Duration.between(now(), now().truncatedTo(ChronoUnit.HOURS).plus(Duration.ofMinutes(129))));
        Instant before = moment();
        for (int i = 0; i < 30; i++) {
            node.put("k" + i, bytes(-i, 12));
            clock.advance(Duration.ofMinutes(i == 14 ? minutes : 0));
        }

        Optional<Wave> wave = Wave.find(history(), bucket, history().state(bucket), now());

        assertThat(wave.map(Wave::overwrites)).isEqualTo(found ? Optional.of(30L) : Optional.empty());
        wave.ifPresent(it -> assertThat(it.start()).isBetween(before, before.plusSeconds(59)));
    }

    @Nested
    class AsAJob implements JobContract {
        private RollbackJobs jobs;
        private Instant empty;

        @BeforeEach
        void write() throws Exception {
            protect(HISTORY);
            empty = moment();
            node.put("k", bytes(1, 10));
            jobs = rollbacks();
        }

        @Override
        public JobRunner<?> runner() {
            return jobs;
        }

        @Override
        public String create() throws Exception {
            return jobs.plan(new Rollback.Selection(bucket, TestNode.BUCKET, empty, "", false, false)).id();
        }

        @Override
        public boolean hasWorked() throws Exception {
            return node.list().isEmpty();
        }
    }
}
