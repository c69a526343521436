package io.spillway.appliance.command;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

import io.spillway.admin.call.TransferCalls;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

/** Scripts delete a source after exit code 0. Isolated, because an appliance takes over the process's logging. */
@Isolated
class CopyVerdictsTest {
    private static Scene scene;

    @BeforeAll
    static void start(@TempDir Path folder) throws Exception {
        scene = new Scene(folder);
    }

    @AfterAll
    static void stop() {
        scene.close();
    }

    private static void harm(String target, String how) throws IOException {
        for (Path pack : scene.packs(target)) {
            if (how.equals("deleted")) {
                Files.delete(pack);
            } else {
                byte[] bytes = Files.readAllBytes(pack);
                for (int at = 5_000; at < bytes.length; at += 8_000) {
                    bytes[at] ^= 1;
                }
                Files.write(pack, bytes);
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"rotten, 100000", "deleted, 100000", "rotten, 5000000"})
    void aRepeatedImportWithChecksumsCopiesDamagedObjectsAgain(String how, int size) throws Exception {
        String name = how + size;
        scene.tieredImport(name, 3, size);
        harm(name, how);

        assertThat(scene.must("bucket import @/" + name + " " + name + " --checksum --wait").out())
                .contains("copied      3 objects", "verdict: the copy matches the source");

        scene.must("bucket export " + name + " @/" + name + "-back --wait");
        assertThat(scene.folder.resolve(name + "-back/file2"))
                .hasSameBinaryContentAs(scene.folder.resolve(name + "/file2"));
    }

    @Test
    void aRepeatedImportStatesItsSampleAndFailsIfThatIsDamaged() throws Exception {
        scene.tieredImport("many", 200, 20_000);
        assertThat(scene.must("bucket import @/many many --wait").out()).contains("sampled:", "4,000,000)");

        harm("many", "rotten");
        CommandRun again = scene.run("bucket import @/many many --yes --wait");

        assertThat(again.code()).as("%s", again).isEqualTo(4);
        assertThat(again.out()).contains("verdict: the copy is incomplete", "--checksum");
    }

    @Test
    void aLossIsAcceptedByItsNameAndNotByYes() throws Exception {
        Files.createDirectory(scene.folder.resolve("empty"));
        CommandRun refused = scene.run("bucket import @/empty empty --yes --wait");
        assertThat(refused.code()).isEqualTo(4);
        assertThat(refused.out()).contains("--accept empty-source");
        String job = scene.admin.call(TransferCalls.list())[0].transfer();
        assertThat(scene.run("job wait " + job)).satisfies(wait -> assertThat(wait.code()).as("%s", wait).isEqualTo(4));
        assertThat(scene.must("job list").out()).contains("done with errors");

        assertThat(scene.run("job wait " + job + " --accept everything").code()).isEqualTo(2);
        assertThat(scene.must("job wait " + job + " --accept empty-source").out()).contains("accepted:");

        assertThat(scene.admin.call(TransferCalls.show(job)).assessment().holds()).isTrue();
        scene.must("bucket import @/empty empty --yes --wait --accept empty-source");
    }

    @ParameterizedTest
    @ValueSource(strings = {"import", "offload"})
    void aFolderWithOnlyWhatTheFileSystemMadeIsNoShare(String verb) throws Exception {
        scene.targetWithPolicy(verb);
        Files.createDirectories(scene.folder.resolve(verb + "/lost+found"));
        Files.createDirectories(scene.folder.resolve(verb + "/.snapshot"));

        CommandRun refused = scene.run("bucket " + verb + " @/" + verb + " " + verb + " --yes --wait");

        assertThat(refused.code()).isEqualTo(1);
        assertThat(refused.err()).contains("mount the share");
    }
}
