package io.spillway.appliance.wiring;

import java.nio.file.Path;
import java.time.Clock;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.change.Origin;
import io.spillway.cluster.api.job.JobAction;
import io.spillway.cluster.api.job.JobState;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.NodeId;
import io.spillway.cluster.api.object.KeyRights;
import io.spillway.cluster.api.object.RequestContext;
import io.spillway.cluster.api.object.Tags;
import io.spillway.functions.api.Deployment;
import io.spillway.functions.api.FunctionId;
import io.spillway.functions.api.Invocation;
import io.spillway.functions.api.Outcome.Status;
import io.spillway.functions.api.Trigger;
import io.spillway.functions.trigger.ActiveFunction;
import io.spillway.functions.trigger.Batches;
import io.spillway.functions.trigger.DeadLetters;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static io.spillway.appliance.wiring.TriggerFixture.await;
import static io.spillway.appliance.wiring.TriggerFixture.key;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

class FunctionTriggersTest {
    private TriggerFixture site;

    @BeforeEach
    void open(@TempDir Path folder) throws Exception {
        site = new TriggerFixture(folder);
    }

    @AfterEach
    void close() {
        site.close();
    }

    @Test
    void aStuckKeyThatOverflowsTheWindowBlocksNoOtherAndKeepsItsOrderAcrossARestart() throws Exception {
        site.code = (_, call) -> key(call).equals("stuck") ? Status.DEFERRED : Status.SUCCEEDED;
        site.deploy("f", "created:photos", "");
        // Many subscriptions make each window small.
        Deployment f = site.functions.get("f");
        site.functions.put("wide", new Deployment(new FunctionId(AccountName.DEFAULT, "wide"), 1, f.created(), "",
                IntStream.range(0, 1024)
                        .<Trigger>mapToObj(
                                i -> new Trigger.Event("s3:ObjectCreated:*", new ContainerName("absent-" + i), "", ""))
                        .toList(),
                f.role(), Map.of(), List.of(), f.limits(), 0));
        site.triggers.sync(f.id());
        site.triggers.close();
        for (int size = 0; size < 60; size++) {
            site.put("stuck", size);
        }
        site.put("other", 0);
        site.start(Clock.systemUTC());
        await(() -> site.succeeded.size() == 1);
        site.triggers.close();
        site.start(Clock.systemUTC());
        await(() -> site.succeeded.size() == 2);

        site.code = (_, _) -> Status.SUCCEEDED;
        await(() -> site.succeeded.size() == 62 && site.function("f").backlog() == 0);
        assertThat(site.succeeded.stream().skip(2).map(Invocation::size))
                .containsExactlyElementsOf(LongStream.range(0, 60).boxed().toList());
    }

    @Test
    void failuresBecomeDeadLettersThatCanBeRetriedAndDropped() throws Exception {
        site.code = (_, call) -> key(call).equals("in/rejected") ? Status.REJECTED : Status.FAILED;
        DeadLetters letters = site.deploy("f", "created:photos/in/", "object.size > 0 && !('skip' in object.tags)")
                .deadLetters();
        site.put("out/side", 1);
        site.put("in/empty", 0);
        site.put("in/failed", 1);
        site.put("in/rejected", 1);
        await(() -> letters.count() == 2 && !site.alarms.activeAlarms().isEmpty());
        assertThat(letters.list()).map(letter -> letter.event().key() + " " + letter.attempts() + " " + letter.reason())
                .containsExactlyInAnyOrder("in/failed 2 broken", "in/rejected 1 broken");

        site.code = (_, _) -> Status.SUCCEEDED;
        letters.drop(Optional.of(letters.list().getLast().id()));
        letters.retry(Optional.empty());
        await(() -> site.alarms.activeAlarms().isEmpty());
        assertThat(site.succeeded).hasSize(1);
    }

    @Test
    void ownWritesTriggerNothingAndACycleEndsByDepth() throws Exception {
        site.code = (name, call) -> {
            var self = new RequestContext.Principal.AccountPrincipal(AccountName.DEFAULT,
                    Origin.FUNCTION_PREFIX + name + ":" + (call.depth() + 1), KeyRights.ALL);
            site.node.cluster().store().setTags(new RequestContext(self, "test", Instant.now().plusSeconds(60)),
                    call.object().orElseThrow(), new Tags(Map.of(name, "" + call.depth())));
            return Status.SUCCEEDED;
        };
        ActiveFunction ping = site.deploy("ping", "tagged:photos", "");
        ActiveFunction pong = site.deploy("pong", "tagged:photos", "");
        site.put("ball", 1);
        site.node.tag("photos", "ball");

        await(() -> ping.deadLetters().count() == 1 && pong.deadLetters().count() == 1 && site.succeeded.size() == 16);
        assertThat(ping.deadLetters().list().getFirst().reason()).contains("cycle");
    }

    @Test
    void aDroppedFollowerIsReportedAndARemovalDuringAnOutageLeavesNothing() throws Exception {
        site.deploy("f", "created:photos", "");
        site.triggers.close();
        site.put("lost", 1);
        site.node.engine().boundChangeLogs(0);
        site.start(Clock.systemUTC());
        ContainerRef photos = site.node.engine().findContainer(new ContainerName("photos")).orElseThrow().ref();
        await(() -> site.node.engine().isFollowed(photos));
        assertThat(site.function("f").deadLetters().list().getFirst().reason()).contains("store.max-change-backlog");

        site.triggers.close();
        site.functions.clear();
        site.start(Clock.systemUTC());
        await(() -> site.node.engine().stateStore().list("function-").isEmpty());
        assertThat(site.node.engine().isFollowed(photos)).isFalse();
    }

    @Test
    void aDeletedBucketDeliversItsLastEventsAndItsNextOwnerIsNotFollowed() throws Exception {
        var name = new ContainerName("photos");
        site.deploy("f", "removed:photos", "");
        site.triggers.close();
        site.put("last", 1);
        site.node.delete("photos", "last");
        site.node.engine().deleteContainer(site.node.engine().findContainer(name).orElseThrow().ref());
        site.node.as(new AccountName("other")).createBucket("photos");
        site.start(Clock.systemUTC());

        await(() -> site.keys().equals(List.of("last")));
        assertThat(site.node.engine().isFollowed(site.node.engine().findContainer(name).orElseThrow().ref())).isFalse();
        assertThatThrownBy(() -> site.function("f").batches().plan("photos", "")).hasMessageContaining("has no bucket");
    }

    @Test
    void missedTimesRunOnce() throws Exception {
        site.deploy("f", "schedule:0 3 1 * *", "");
        for (String now : List.of("2100-03-09T10:00:00Z", "2100-04-01T03:00:00Z")) {
            site.triggers.close();
            site.start(Clock.fixed(Instant.parse(now), ZoneOffset.UTC));
            await(() -> site.node.engine().stateStore().list("function-trigger/")
                    .containsValue(now.substring(0, 8) + "01T03:00:00Z"));
        }
        assertThat(site.succeeded).map(call -> call.time().toString()).containsExactly("2100-03-01T03:00:00Z",
                "2100-04-01T03:00:00Z");
    }

    @Test
    void aBatchResumesAtItsCheckpoint() throws Exception {
        for (int i = 100; i < 350; i++) {
            site.put("in/" + i, 1);
        }
        site.put("out", 1);
        site.code = (_, call) -> key(call).equals("in/349") ? Status.DEFERRED : Status.SUCCEEDED;
        Batches batches = site.deploy("f", "removed:photos", "").batches();
        String id = batches.plan("photos/in/", "").id();
        await(() -> batches.require(id).state() == JobState.READY);
        assertThat(batches.require(id).total().objects()).isEqualTo(250);
        assertThat(site.succeeded).isEmpty();
        batches.control(id, JobAction.RESUME);
        await(() -> site.succeeded.size() == 249);

        site.triggers.close();
        site.code = (_, _) -> Status.SUCCEEDED;
        site.start(Clock.systemUTC());
        await(() -> site.function("f").batches().require(id).state() == JobState.DONE);
        assertThat(site.keys()).containsOnlyOnce("in/100", "in/349");
        assertThat(batches.require(id).checkpoint().succeeded()).isEqualTo(250);
    }

    @Test
    void dispatchPrefersAHolderThenTheBestScoreAndFallsBackToTheLeader() throws Exception {
        var best = new NodeId(UUID.randomUUID());
        var holder = new NodeId(UUID.randomUUID());
        site.scores.putAll(Map.of(site.self, 50, best, 90, holder, 10));
        site.deploy("f", "created:photos", "");
        site.put("a", 1);
        await(() -> site.succeeded.size() == 1);

        site.holders.add(holder);
        site.othersRefuse = true;
        site.put("b", 1);
        await(() -> site.succeeded.size() == 2);
        assertThat(site.called).containsExactly(best, holder);
    }
}
