package io.spillway.appliance.survey;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;

import io.spillway.cluster.api.format.FormatLevel;
import io.spillway.cluster.api.job.JobContract;
import io.spillway.cluster.api.job.JobRunner;
import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.cluster.api.registry.StateStore;
import io.spillway.policy.price.PriceBooks;
import io.spillway.share.smb.SmbShares;
import io.spillway.transfer.folder.AllowedFolders;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

class SurveyJobsTest implements JobContract {

    @TempDir
    private Path folder;

    @AutoClose
    private final SurveyJobs jobs = new SurveyJobs(
            new AllowedFolders("import.folders", () -> List.of(folder.resolve("share")), List::of),
            new SmbShares(new StateStore.InMemoryStateStore(), () -> FormatLevel.OLDEST_RUNNING,
                    InstantSource.system()),
            PriceBooks::builtIn,
            new JobRunner.Host(new StateStore.InMemoryStateStore(), () -> true, InstantSource.system()));

    @BeforeEach
    void createShare() throws IOException {
        Files.writeString(Files.createDirectory(folder.resolve("share")).resolve("file"), "text");
    }

    @Override
    public JobRunner<?> runner() {
        return jobs;
    }

    @Override
    public String create() throws Exception {
        return survey(folder.resolve("share"));
    }

    private String survey(Path share) throws Exception {
        return jobs.create(NamespaceName.DEFAULT,
                new SurveyRequest(share.toString(), null, null, null, null, null, null, null, null, null)).id();
    }

    @Override
    public boolean hasWorked() {
        return jobs.list().stream().anyMatch(job -> job.result() != null && job.result().bytes() == 4);
    }

    @Test
    void aSurveyNeedsAnAllowedFolderAndStaysInItsNamespace() throws Exception {
        create();
        assertThat(jobs.listIn(new NamespaceName("other"))).isEmpty();
        Path link = Files.createSymbolicLink(folder.resolve("share/up"), folder);
        assertThatThrownBy(() -> survey(link)).hasMessageContaining("not in import.folders");
    }

    @Test
    void anotherFolderInThePlaceOfTheShareFailsTheJob() throws Exception {
        String id = create();
        Files.move(folder.resolve("share"), folder.resolve("unmounted"));
        createShare();

        jobs.start();
        JobContract.await(() -> jobs.find(id).orElseThrow().state().isOver());

        assertThat(jobs.find(id).orElseThrow().error()).contains("mount it again");
    }
}
