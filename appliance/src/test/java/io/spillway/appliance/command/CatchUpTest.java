package io.spillway.appliance.command;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;

/** The secondary is off while the primary writes to its target, and then the primary is lost. */
@Tag("slow")
class CatchUpTest {
    @TempDir
    Path first;
    @TempDir
    Path second;

    @Test
    void aPromotedSiteFetchesWhatOnlyTheTargetHas() throws Exception {
        try (var primary = new Scene(first); var secondary = new Scene(second)) {
            pair(primary, secondary);
            assertThat(primary.run("site catch-up").code()).as("no other site has made backups").isEqualTo(4);
            assertThat(secondary.run("site catch-up").err()).contains("site promote --lost");
            secondary.stop();
            writeAndBackUp(primary);
            primary.stop();
            secondary.restart();
            assertThat(secondary.must("site promote --lost --yes --accept unreplicated-buckets").out())
                    .contains("spillway site catch-up");
            secondary.share("own", 1, 7);
            secondary.must("node folder add --export @");
            secondary.must("bucket import @/own files/small --wait");

            CommandRun run = secondary.run("site catch-up");

            assertThat(run.code()).as("%s", run).isEqualTo(4);
            assertThat((run.out() + run.err()).replaceAll("\\s+", " ")).contains("Copied 6 objects",
                    "bucket fringe has 1 later object whose data is in no target", "--accept partial-buckets",
                    "files/small/file0 was written or deleted here");
            assertExported(secondary, "fresh", first.resolve("small"));
            assertThat(secondary.must("bucket list").out()).as("it was not replicated").doesNotContain("archive");
            assertExported(secondary, "files/large", first.resolve("large"));
            assertThat(export(secondary, "files").resolve("file0")).as("overwritten after the last replication")
                    .hasSameBinaryContentAs(first.resolve("changed/file0"));
            assertThat(export(secondary, "files/small")).satisfies(small -> {
                assertThat(small.resolve("file0")).hasSize(7);
                assertThat(small.resolve("file1")).hasSameBinaryContentAs(first.resolve("small/file1"));
            });
            assertThat(export(secondary, "fringe").resolve("index")).as("it must not arrive without its data")
                    .doesNotExist();

            assertThat(secondary.must("site catch-up --accept partial-buckets,changed-keys").out())
                    .contains("Copied 2 objects");
            assertExported(secondary, "fringe/index", first.resolve("small"));
            assertThat(secondary.run("site catch-up absent").code()).isEqualTo(4);
            secondary.must("site catch-up archive");
            assertExported(secondary, "archive", first.resolve("files"));

            primary.restart();
            secondary.await("site divergent list --json", list -> list.contains("large/file1"));
            secondary.must("site divergent take files --prefix large/");
        }
    }

    @Test
    void theEntriesOfFilesThatWereFreedAfterTheLastReplicationAreFetched() throws Exception {
        try (var primary = new Scene(first); var secondary = new Scene(second)) {
            primary.share("nas", 3, 1000);
            primary.targetWithPolicy("nas");
            primary.must("bucket offload @/nas nas --yes --wait");
            primary.must("node folder add --free @/nas");
            primary.must("site add second --share-credentials --buckets n* --endpoint " + secondary.appliance.s3()
                    + " --invitation " + secondary.field("site invite", "token"));
            primary.await("site verify");
            secondary.stop();
            primary.must("bucket free-source @/nas nas --grace 0s --idle 0s --accept hidden-attributes --yes --wait");
            primary.stop();
            secondary.restart();
            secondary.must("site promote --lost --yes");

            secondary.must("site catch-up");

            secondary.must("bucket put-back nas " + first.resolve("nas") + " --wait");
            assertThat(first.resolve("nas").toFile().list()).contains("file0", "file1", "file2");
            primary.restart();
        }
    }

    @Test
    void aLateKeyKeepsAnObjectThatIsNewerThanTheBackup() throws Exception {
        try (var primary = new Scene(first); var secondary = new Scene(second)) {
            primary.share("v1", 1, 100);
            primary.share("v2", 1, 200);
            primary.share("v3", 1, 60_000_000);
            primary.must("bucket import @/v1 files --wait");
            primary.must("target add cold --type directory --path @/cold --encryption off");
            primary.must("backup create --to cold");
            primary.must("site add second --share-credentials --bandwidth 512KiB/s --buckets f* --endpoint "
                    + secondary.appliance.s3() + " --invitation " + secondary.field("site invite", "token"));
            primary.must("site replicate --buckets f* --unordered files --yes");
            primary.must("bucket import @/v2 files --overwrite --wait");
            primary.await("site verify");
            primary.must("bucket import @/v3 files --overwrite --wait");
            secondary.await("site status --json", status -> status.contains("\"late\":1"));
            primary.stop();
            secondary.must("site promote --lost --yes --accept late-objects");

            secondary.must("site catch-up");

            secondary.must("node folder add --export @");
            assertThat(export(secondary, "files").resolve("file0")).hasSize(200);
            primary.restart();
        }
    }

    private static void pair(Scene primary, Scene secondary) throws Exception {
        primary.share("files", 2, 20_000);
        for (String bucket : List.of("files", "fringe", "archive")) {
            primary.must("bucket import @/files " + bucket + " --wait");
        }
        primary.must("target add cold --type directory --path @/cold --off-site --save-key @/key");
        primary.must("key recovery check --recovery-key @/key");
        for (String bucket : List.of("files", "archive")) {
            primary.applyPolicy(bucket, "protect: { target: cold, every: 10s }");
        }
        primary.must("site add second --share-credentials --buckets f* --endpoint " + secondary.appliance.s3()
                + " --invitation " + secondary.field("site invite", "token"));
        secondary.await("site drill --accept unreplicated-buckets");
    }

    private static void writeAndBackUp(Scene primary) throws Exception {
        primary.share("large", 2, 700_000);
        primary.share("small", 2, 100);
        primary.share("changed", 1, 30_000);
        for (String copy : List.of("large files/large", "small files/small", "changed files --overwrite",
                "changed fringe/data", "small fringe/index")) {
            primary.must("bucket import @/" + copy + " --wait");
        }
        primary.must("bucket import @/small fresh --wait");
        Instant written = Instant.now();
        for (String bucket : List.of("files", "archive")) {
            primary.await("bucket protection " + bucket + " --json", status -> Instant
                    .parse(Scene.fieldOf(new CommandRun(0, status, ""), "recoveryPoint")).isAfter(written));
        }
        primary.must("backup create --to cold");
    }

    private void assertExported(Scene site, String source, Path original) throws IOException {
        Path copy = export(site, source);
        for (String name : List.of("file0", "file1")) {
            assertThat(copy.resolve(name)).hasSameBinaryContentAs(original.resolve(name));
        }
    }

    private Path export(Scene site, String source) throws IOException {
        Path folder = Files.createTempDirectory(second, "export");
        site.must("bucket export " + source + " " + folder + " --wait");
        return folder;
    }
}
