package io.spillway.tier.engine;

import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

import io.spillway.cluster.api.job.JobAction;
import io.spillway.cluster.api.job.JobRefusedException;
import io.spillway.cluster.api.job.JobState;
import io.spillway.cluster.api.location.Location;
import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.object.ArchivedObjects.Speed;
import io.spillway.cluster.api.object.ObjectRef;
import io.spillway.cluster.api.object.Tags;
import io.spillway.cluster.api.transition.Transitions;
import io.spillway.tier.node.ArchivingCloud;
import io.spillway.tier.node.TestNode;
import io.spillway.tier.recall.RecallJob;
import io.spillway.tier.recall.RecallJobs;
import io.spillway.tier.recall.RecallSelection;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

/** Recalls of many objects, from a target whose packs have to be restored first, which takes five hours. */
@Tag("slow")
class RecallJobsTest extends EngineScenario {
    private static final Duration TAKES = Duration.ofHours(5);
    private static final int MANY = 6;

    private final TestNode.Setup plain = TestNode.Setup.plain();
    private final ArchivingCloud cloud = new ArchivingCloud(plain.clock(), TAKES);

    @Override
    TestNode.Setup setup() {
        return plain.withArchive(cloud);
    }

    private void archived() throws Exception {
        for (int i = 0; i < MANY; i++) {
            node.put("2026/" + i, bytes(i, 2_000 + i));
        }
        tier();
        assertThat(node.settle(monthAhead())).isTrue();
        assertThat(here()).isZero();
    }

    private int here() throws Exception {
        int here = 0;
        for (int i = 0; i < MANY; i++) {
            here += node.directory().metachunks()
                    .of(node.bucket().ref(), node.candidate("2026/" + i).generation()).orElseThrow().getFirst()
                    .location() instanceof Location.Local ? 1 : 0;
        }
        return here;
    }

    private RecallJobs jobs() {
        return node.engine().recallJobs();
    }

    private RecallSelection prefix(String prefix) throws Exception {
        return new RecallSelection(NamespaceName.DEFAULT, Optional.of(node.bucket()), prefix, Optional.empty(),
                Optional.empty(),
                Optional.empty(), Optional.empty(), List.of(), false);
    }

    private RecallJob planned(RecallSelection selection) throws Exception {
        jobs().start();
        RecallJob job = jobs().plan(selection, now().plus(Duration.ofDays(90)), Speed.STANDARD);
        return await(job, now -> now.state() != JobState.PLANNING);
    }

    private RecallJob await(RecallJob job, Predicate<RecallJob> condition) throws Exception {
        long end = System.nanoTime() + Duration.ofMinutes(2).toNanos();
        RecallJob now = jobs().find(job.id()).orElseThrow();
        while (!condition.test(now)) {
            assertThat(System.nanoTime() - end).as(now.toString()).isNegative();
            TimeUnit.MILLISECONDS.sleep(20);
            now = jobs().find(job.id()).orElseThrow();
        }
        return now;
    }

    private void restored() throws Exception {
        // A job requests the restores of a page before it plans the page's recalls.
        for (RecallJob job : jobs().list()) {
            await(job, now -> now.state() != JobState.RUNNING || now.cursor().round() > 0
                    || now.cursor().at().isEmpty());
        }
        node.clock().advance(TAKES.plusMinutes(1));
        node.engine().restores().pollRestores();
        assertThat(node.settle(now())).isTrue();
    }

    @Test
    void aJobIsCountedFirstAndBringsBackWhatItsPrefixNames() throws Exception {
        archived();

        RecallJob job = planned(prefix("2026/"));

        assertThat(job.state()).isEqualTo(JobState.READY);
        assertThat(job.objects()).isEqualTo(MANY);
        assertThat(job.found().get("cold").remoteObjects()).isEqualTo(MANY);
        assertThat(cloud.requests()).as("nothing begins before somebody has agreed").isEmpty();
        jobs().control(job.id(), JobAction.RESUME);
        assertThat(await(job, _ -> cloud.requests().size() == MANY).left()).isEqualTo(MANY);
        restored();
        RecallJob done = await(job, now -> now.state().isOver());
        assertThat(done.state()).isEqualTo(JobState.DONE);
        assertThat(done.left()).isZero();
        assertThat(here()).isEqualTo(MANY);
        assertThat(node.read("2026/3")).isEqualTo(bytes(3, 2_003));
        assertThat(node.candidate("2026/3").stays()).contains(job.stays().truncatedTo(ChronoUnit.MILLIS));
        assertThat(location()).as("k has another prefix").isInstanceOf(Location.Remote.class);
    }

    @Test
    void aJobBringsBackWhatARuleHasMovedSinceATime() throws Exception {
        archived();
        node.clock().advance(Duration.ofDays(1));
        Instant between = now();
        node.put("later", OTHER);
        tier();

        assertThat(planned(moved("old", Optional.empty(), Optional.empty())).objects()).isEqualTo(MANY + 2);
        assertThat(planned(moved("old", Optional.of(between), Optional.empty())).objects()).isEqualTo(1);
        assertThat(planned(moved("old", Optional.empty(), Optional.of(between))).objects()).isEqualTo(MANY + 1);
        assertThat(planned(moved("other", Optional.empty(), Optional.empty())).state()).isEqualTo(JobState.DONE);

        RecallJob job = planned(moved("old", Optional.of(between), Optional.empty()));
        jobs().control(job.id(), JobAction.RESUME);
        await(job, now -> now.state() == JobState.DONE);
        assertThat(node.candidate("later").target()).isEmpty();
        assertThat(cloud.requests()).as("its bytes were still here").isEmpty();
    }

    private void tag(String key, Map<String, String> tags) throws Exception {
        node.cluster().store().setTags(node.context(), ObjectRef.current(TestNode.BUCKET, new ObjectKey(key)),
                new Tags(tags));
    }

    private static RecallSelection tagged(Optional<String> rule, String... tags) {
        return new RecallSelection(NamespaceName.DEFAULT, Optional.empty(), "", rule.map(_ -> "archive"), rule,
                Optional.empty(),
                Optional.empty(), List.of(tags), false);
    }

    @Test
    void aJobBringsBackWhatHasATag() throws Exception {
        archived();
        tag("2026/1", Map.of("project", "apollo"));
        tag("2026/2", Map.of("project", "gemini", "keep", ""));
        tag("2026/3", Map.of("project", "gemini"));
        node.put("here", OTHER);
        tag("here", Map.of("project", "apollo"));

        assertThat(planned(tagged(Optional.empty(), "project")).objects()).isEqualTo(3);
        assertThat(planned(tagged(Optional.empty(), "project=apollo")).objects()).isEqualTo(1);
        assertThat(planned(tagged(Optional.empty(), "project=gemini", "keep")).objects()).isEqualTo(1);
        assertThat(planned(tagged(Optional.of("old"), "project=gemini")).objects()).isEqualTo(2);
        assertThat(planned(tagged(Optional.of("other"), "project=gemini")).objects()).isZero();
        assertThat(planned(tagged(Optional.empty(), "project=ap")).objects()).isZero();
        assertThatIllegalArgumentException().isThrownBy(() -> tagged(Optional.empty(), "=apollo"))
                .withMessageContaining("a tag has a key");

        RecallJob job = planned(tagged(Optional.empty(), "project=apollo"));
        jobs().control(job.id(), JobAction.RESUME);
        await(job, _ -> cloud.requests().size() == 1);
        node.close();
        node = TestNode.open(folder, setup());
        jobs().start();
        assertThat(jobs().find(job.id()).orElseThrow().selection()).isEqualTo(job.selection());
        restored();
        await(job, now -> now.state() == JobState.DONE);
        assertThat(here()).isEqualTo(1);
        assertThat(node.candidate("2026/1").target()).isEmpty();
    }

    private static RecallSelection moved(String rule, Optional<Instant> since, Optional<Instant> before) {
        return new RecallSelection(NamespaceName.DEFAULT, Optional.empty(), "", Optional.of("archive"),
                Optional.of(rule), since, before,
                List.of(), false);
    }

    @Test
    void aPausedJobGoesOnAfterARestart() throws Exception {
        archived();
        RecallJob job = planned(prefix("2026/"));
        jobs().control(job.id(), JobAction.RESUME);
        await(job, _ -> cloud.requests().size() == MANY);
        jobs().control(job.id(), JobAction.PAUSE);
        restored();
        assertThat(here()).isZero();
        node.close();
        node = TestNode.open(folder, setup());
        jobs().start();
        restored();
        assertThat(here()).as("it is still paused").isZero();
        assertThat(jobs().find(job.id()).orElseThrow().state()).isEqualTo(JobState.PAUSED);
        assertThatExceptionOfType(JobRefusedException.class).isThrownBy(() -> jobs().control(job.id(), JobAction.PAUSE))
                .withMessageContaining("it is paused");

        jobs().control(job.id(), JobAction.RESUME);
        assertThat(node.settle(now())).isTrue();

        await(job, now -> now.state() == JobState.DONE);
        assertThat(here()).isEqualTo(MANY);
        assertThat(cloud.requests()).hasSize(MANY);
    }

    @Test
    void aRunningJobGoesOnAfterARestart() throws Exception {
        archived();
        RecallJob job = planned(prefix("2026/"));
        jobs().control(job.id(), JobAction.RESUME);
        node.close();
        node = TestNode.open(folder, setup());
        jobs().start();

        await(job, _ -> cloud.requests().size() == MANY);
        restored();

        await(job, now -> now.state() == JobState.DONE);
        assertThat(here()).isEqualTo(MANY);
    }

    @Test
    void aCancelledJobLeavesTheRestWhereItIs() throws Exception {
        archived();
        jobs().cancelAndRemove(planned(prefix("2026/")).id());
        assertThat(jobs().list()).as("nobody misses a plan").isEmpty();
        RecallJob job = planned(prefix("2026/"));
        jobs().control(job.id(), JobAction.RESUME);
        await(job, _ -> cloud.requests().size() == MANY);

        jobs().cancelAndRemove(job.id());

        await(job, now -> now.state() == JobState.CANCELLED);
        restored();
        assertThat(here()).isZero();
        assertThat(node.read("2026/3")).as("the restore is done all the same").isEqualTo(bytes(3, 2_003));
        RecallJob again = planned(moved("old", Optional.empty(), Optional.empty()));
        assertThat(again.objects()).as("nothing was forgotten").isEqualTo(MANY + 1);
        jobs().control(again.id(), JobAction.RESUME);
        assertThat(await(again, now -> now.left() == MANY + 1).state()).isEqualTo(JobState.RUNNING);
        await(again, _ -> cloud.requests().size() == MANY + 1);
        restored();
        await(again, now -> now.state() == JobState.DONE);
        assertThat(here()).isEqualTo(MANY);
    }

    @Test
    void aRecallThatNamesNoStayMakesNoneShorter() throws Exception {
        archived();
        node.directory().transitions().pinLocal(node.bucket().ref(), List.of(node.candidate("2026/3").generation()),
                Transitions.FOREVER);
        RecallJob job = planned(prefix("2026/"));

        jobs().control(job.id(), JobAction.RESUME);

        await(job, _ -> cloud.requests().size() == MANY);
        assertThat(node.candidate("2026/3").stays()).contains(Transitions.FOREVER);
        assertThat(node.candidate("2026/2").stays()).contains(job.stays().truncatedTo(ChronoUnit.MILLIS));
    }

    @Test
    void whatACancelledRecallLeavesInItsTargetDoesNotStayForGood() throws Exception {
        archived();
        jobs().start();
        RecallJob job = await(jobs().plan(prefix("2026/"), Transitions.FOREVER, Speed.STANDARD),
                now -> now.state() == JobState.READY);
        jobs().control(job.id(), JobAction.RESUME);
        await(job, _ -> cloud.requests().size() == MANY);
        assertThat(node.candidate("2026/3").stays()).contains(Transitions.FOREVER);

        jobs().cancelAndRemove(job.id());

        await(job, now -> now.state() == JobState.CANCELLED);
        assertThat(node.candidate("2026/3").stays().orElseThrow()).isBeforeOrEqualTo(now());
    }

    @Test
    void aRepeatedJobWaitsForWhatTheFirstOneBrings() throws Exception {
        archived();
        RecallJob first = planned(prefix("2026/"));
        jobs().control(first.id(), JobAction.RESUME);
        await(first, _ -> cloud.requests().size() == MANY);
        RecallJob second = planned(prefix("2026/"));
        jobs().control(second.id(), JobAction.RESUME);
        // These take more checkpoints than all rounds of the second job would.
        for (int i = 0; i < 12; i++) {
            assertThat(planned(prefix("none/")).state()).isEqualTo(JobState.DONE);
        }
        assertThat(jobs().find(second.id()).orElseThrow()).returns(JobState.RUNNING, RecallJob::state).returns(
                (long) MANY,
                RecallJob::left);

        restored();

        assertThat(await(second, now -> now.state().isOver()).left()).isZero();
    }
}
