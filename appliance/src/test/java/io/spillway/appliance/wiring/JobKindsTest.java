package io.spillway.appliance.wiring;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

import io.spillway.cluster.api.job.JobAction;
import io.spillway.cluster.api.job.JobContract;
import io.spillway.cluster.api.job.JobRunner;
import io.spillway.cluster.api.job.JobState;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.object.ArchivedObjects.Speed;
import io.spillway.cluster.api.registry.StateStore;
import io.spillway.cluster.api.transition.Candidates;
import io.spillway.cluster.api.transition.Transitions;
import io.spillway.cluster.upkeep.ChunkScrubber;
import io.spillway.cluster.upkeep.UpkeepJobs;
import io.spillway.functions.trigger.Batches;
import io.spillway.keys.RecoveryKey;
import io.spillway.line.pace.Ticker;
import io.spillway.tier.audit.AuditJobs;
import io.spillway.tier.recall.RecallSelection;
import io.spillway.tier.targets.Targets.Evacuation;
import io.spillway.tiering.targets.TargetRequest;
import io.spillway.tiering.targets.admin.EvacuationJobs;
import io.spillway.transfer.TransferRequest;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;

/** Each kind of job on a real node, whose bucket has one object. */
@Tag("slow")
class JobKindsTest {
    private static final ContainerName PHOTOS = new ContainerName("photos");
    private static final ObjectKey KEY = new ObjectKey("a");

    private Path folder;
    private TriggerFixture site;
    private TierOnDisk.Tier tier;
    private Candidates.ContainerEntry bucket;

    @BeforeEach
    void open(@TempDir Path temporary) throws Exception {
        folder = temporary.toRealPath();
        site = new TriggerFixture(folder.resolve("node"));
        site.put("a", 20_000);
        tier = site.node.routes();
        bucket = tier.recalls().bucket(PHOTOS);
        var _ = tier.encryption().supply(RecoveryKey.parse(SuppliedKey.TEXT));
        tier.targets().add(
                new TargetRequest("cold", "directory", Map.of("path", folder.resolve("cold").toString()), Map.of()));
    }

    @AfterEach
    void close() {
        site.close();
    }

    private Candidates.Candidate object() throws Exception {
        return site.node.engine().candidates().current(bucket.ref(), KEY).orElseThrow();
    }

    @Nested
    class Exports implements JobContract {

        @Override
        public JobRunner<?> runner() {
            return tier.transfers().jobs();
        }

        @Override
        public String create() throws Exception {
            Path out = Files.createDirectories(folder.resolve("out"));
            var route = new TransferRequest.Route.ToFolder(
                    new TransferRequest.Folder(out.toString(), (Long) Files.getAttribute(out, "unix:ino"), true));
            return tier.transfers().jobs()
                    .plan(new TransferRequest(route, AccountName.DEFAULT, PHOTOS, "", List.of(), Set.of()), Map.of(), 0)
                    .id();
        }

        @Override
        public boolean hasWorked() throws Exception {
            return Files.exists(folder.resolve("out/a"));
        }
    }

    @Nested
    class BulkRecalls implements JobContract {
        @BeforeEach
        void moveOut() throws Exception {
            tier.engine().requestedMoves().plan(bucket, KEY, object().generation().version(), "cold");
            assertThat(tier.engine().loop().awaitRunMoves("none", Instant.now(), Duration.ofMinutes(2))).isTrue();
        }

        @Override
        public JobRunner<?> runner() {
            return tier.recalls().jobs();
        }

        @Override
        public String create() throws Exception {
            return tier.recalls().jobs()
                    .plan(new RecallSelection(NamespaceName.DEFAULT, Optional.of(bucket), "", Optional.empty(),
                            Optional.empty(), Optional.empty(), Optional.empty(), List.of(), false),
                            Transitions.FOREVER, Speed.BULK)
                    .id();
        }

        @Override
        public boolean hasWorked() throws Exception {
            return object().target().isEmpty();
        }
    }

    @Nested
    class Evacuations implements JobContract {
        private EvacuationJobs jobs;

        @BeforeEach
        void moveOut() throws Exception {
            tier.targets().add(new TargetRequest("other", "directory",
                    Map.of("path", folder.resolve("other").toString()), Map.of()));
            tier.engine().requestedMoves().plan(bucket, KEY, object().generation().version(), "cold");
            assertThat(tier.engine().loop().awaitRunMoves("none", Instant.now(), Duration.ofMinutes(2))).isTrue();
            // The engine can move nothing until the job has begun to wait for it.
            Path away = Files.move(folder.resolve("cold"), folder.resolve("away"));
            Ticker returnsTheTarget = new Ticker() {
                @Override
                public long nanos() {
                    return System.nanoTime();
                }

                @Override
                public void park(long nanos) {
                    var _ = away.toFile().renameTo(folder.resolve("cold").toFile());
                    tier.engine().targetChecks().retryTarget("cold");
                    Ticker.super.park(nanos);
                }
            };
            jobs = new EvacuationJobs(tier.evacuations(),
                    new JobRunner.Host(site.node.engine().stateStore(), () -> true, InstantSource.system(),
                            returnsTheTarget));
        }

        @Override
        public void afterItsWork(String id) throws Exception {
            assertThat(jobs.control(id, JobAction.CANCEL).state()).isEqualTo(JobState.DONE);
            assertThat(tier.targets().evacuation(id)).as("the target takes objects again").isEmpty();
        }

        @Test
        void anOrderOfFormat24BecomesAJob() throws Exception {
            var _ = tier.evacuations().set("cold", new Evacuation("other", true));
            assertThat(jobs.list()).extracting(EvacuationJobs.Progress::state).containsExactly(JobState.PAUSED);
        }

        @Override
        public JobRunner<?> runner() {
            return jobs;
        }

        @Override
        public String create() throws Exception {
            return jobs.set("cold", new Evacuation("other", false)).target();
        }

        @Override
        public boolean hasWorked() throws Exception {
            return object().target().equals(Optional.of("other"));
        }
    }

    @Nested
    class Audits implements JobContract {
        @Override
        public JobRunner<?> runner() {
            return tier.engine().auditor().jobs();
        }

        @Override
        public String create() throws Exception {
            return AuditJobs.id(tier.engine().auditor().requestAudit("cold").orElseThrow().target());
        }

        @Override
        public boolean hasWorked() throws Exception {
            return tier.engine().auditor().reports().getFirst().ended().isPresent();
        }
    }

    @Nested
    class Upkeep implements JobContract {
        @Override
        public UpkeepJobs runner() {
            return site.node.upkeep();
        }

        @Override
        public String create() {
            return ChunkScrubber.NAME;
        }

        @Override
        public boolean hasWorked() {
            return runner().progress().get(ChunkScrubber.NAME).ended().isPresent();
        }
    }

    @Nested
    class Backups implements JobContract {

        @Override
        public JobRunner<?> runner() {
            return tier.backups();
        }

        @Override
        public String create() throws Exception {
            return tier.backups().begin("cold").id();
        }

        @Override
        public boolean hasWorked() throws Exception {
            return tier.backups().backupTimes("cold").last().isPresent();
        }
    }

    @Nested
    class FunctionBatches implements JobContract {
        private Batches batches;

        @BeforeEach
        void deploy() throws Exception {
            batches = site.deploy("f", "removed:photos", "").batches();
        }

        @Test
        void rowsHaveOnlyTheStatesOfFormat24() throws Exception {
            batches.close();
            String id = create();
            String name = "function-trigger/" + site.function("f").id() + "/batch/" + id;
            StateStore texts = site.node.engine().stateStore();
            String row = texts.find(name).orElseThrow();
            assertThat(row).contains("\"state\":\"COUNTING\"").endsWith("\"failed\":0}}");

            texts.save(name, row.replace("COUNTING", "RUNNING"));
            batches.control(id, JobAction.PAUSE);
            assertThat(texts.find(name).orElseThrow()).contains("\"state\":\"READY\"");
        }

        @Override
        public JobRunner<?> runner() {
            return batches;
        }

        @Override
        public String create() throws Exception {
            return batches.plan("photos", "").id();
        }

        @Override
        public boolean hasWorked() throws Exception {
            return !site.succeeded.isEmpty();
        }
    }
}
