package io.spillway.appliance.wiring;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

import io.spillway.cluster.api.job.JobAction;
import io.spillway.cluster.api.job.JobState;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.policy.check.CheckResult;
import io.spillway.transfer.Finding;
import io.spillway.transfer.TransferRequest;
import io.spillway.transfer.TransferRequest.Folder;
import io.spillway.transfer.folder.AllowedFolders;
import io.spillway.transfer.job.TransferJob;
import io.spillway.transfer.job.TransferJobs;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;

@Tag("slow")
class OffloadScheduleTest {
    private static final Duration EVERY = Duration.ofMillis(1);

    @TempDir
    private Path folder;
    private Path share;
    private TierOnDisk node;
    private TransferJobs jobs;

    @BeforeEach
    void open() throws Exception {
        share = Files.createDirectory(folder.toRealPath().resolve("share"));
        addOldFile("first");
        node = TierOnDisk.open(folder.resolve("node"));
        node.addFolderTarget("cold", folder.resolve("cold"));
        applyPolicy(365);
        jobs = node.routes().transfers().jobs();
        jobs.start();
    }

    @AfterEach
    void close() {
        node.close();
    }

    private void applyPolicy(int days) throws Exception {
        String text = """
                apiVersion: spillway/v1
                policy: archive
                applies: { containers: [archive] }
                rules: [{ name: idle, when: object.idle > days(%d), then: { tier: cold } }]
                """.formatted(days);
        var policies = node.routes().policies();
        policies.register(((CheckResult.Accepted) policies.check(NamespaceName.DEFAULT, text)).policy(), text);
    }

    private void addOldFile(String name) throws IOException {
        FileTime old = FileTime.fromMillis(1L << 40);
        Files.setAttribute(Files.setLastModifiedTime(Files.writeString(share.resolve(name), name), old),
                "lastAccessTime", old);
    }

    private String plan() throws Exception {
        var route = new TransferRequest.Route.FromFolder(
                new Folder(share.toString(), AllowedFolders.inode(share), true));
        String id = jobs.shares()
                .plan(new TransferRequest(route, AccountName.DEFAULT, new ContainerName("archive"), "", List.of(),
                        Set.of()),
                        Optional.of(EVERY), 0)
                .id();
        assertThat(awaitRest(id).state()).isEqualTo(JobState.READY);
        return id;
    }

    private TransferJob awaitRest(String id) throws Exception {
        TriggerFixture.await(() -> !jobs.find(id).orElseThrow().state().isActive());
        return jobs.find(id).orElseThrow();
    }

    private TransferJob start(String id) throws Exception {
        return awaitRest(jobs.control(id, JobAction.RESUME).id());
    }

    private TransferJob runSchedule() throws Exception {
        jobs.shares().startDue();
        return awaitRest(jobs.shares().list().getFirst().last().id());
    }

    @Test
    void aScheduledRunFailsWithAnAlarmWhileTheShareIsAwayAndThenCatchesUp() throws Exception {
        start(plan());
        addOldFile("second");
        Path away = Files.move(share, folder.resolve("away"));
        Files.createDirectory(share);

        assertThat(runSchedule().problem().orElseThrow()).contains("mount it again");
        assertThat(runSchedule().state()).isEqualTo(JobState.FAILED);
        assertThat(node.routes().engine().alarms()).anyMatch(alarm -> alarm.subject().startsWith("offloaded share"));

        Files.delete(share);
        Files.move(away, share);
        applyPolicy(400);

        assertThat(runSchedule().state()).isEqualTo(JobState.DONE);
        assertThat(node.read("archive", "second")).asString().isEqualTo("second");
        TransferJob last = runSchedule();
        assertThat(node.routes().engine().alarms()).noneMatch(alarm -> alarm.subject().startsWith("offloaded share"));
        jobs.shares().unschedule(jobs.shares().list().getFirst().id());
        assertThat(runSchedule().id()).isEqualTo(last.id());
    }

    @Test
    void aPlanIsNotCarriedOutUnderAnotherPolicyAndReportsFilesThatTurnedWarm() throws Exception {
        String outdated = plan();
        applyPolicy(1);
        assertThat(start(outdated).problem().orElseThrow()).contains("no longer governs");

        String current = plan();
        Files.writeString(share.resolve("first"), "new work");
        assertThat(start(current).found()).isEqualTo(Map.of(Finding.Kind.NO_LONGER_DUE, 1L));
    }
}
