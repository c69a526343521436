package io.spillway.system.tier;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.spillway.cluster.api.LiveFolder;
import io.spillway.system.appliance.Poll;
import io.spillway.system.command.CommandProcess;
import io.spillway.system.mount.MountProcess;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.model.S3Exception;

import static org.assertj.core.api.Assertions.assertThat;

/** A folder hangs, as a hard NFS mount does while its server is down. */
class HungFolderIT extends TierScenario {
    private final byte[] body = random(3 * MIB, 1);

    @Override
    List<String> place() {
        return List.of("--type", "directory", "--path", folder.resolve("nas").toString());
    }

    @Override
    List<String> inTarget() throws IOException {
        try (Stream<Path> files = LiveFolder.walk(folder.resolve("nas"))) {
            return files.map(Path::toString).toList();
        }
    }

    @Test
    void aHungTargetFailsOnlyItsOwnReadsUntilItReturns() throws Exception {
        addTarget();
        put("old/tiered", body);
        tierAll();
        put("local", body);
        Path identity = folder.resolve("nas/.spillway/identity");
        Path saved = Files.move(identity, folder.resolve("identity"));
        assertThat(new ProcessBuilder("mkfifo", identity.toString()).start().waitFor()).isZero();

        List<CompletableFuture<byte[]>> reads = Stream.generate(() -> getLater("old/tiered")).limit(16).toList();

        assertThat(getLater("local")).succeedsWithin(PATIENCE).isEqualTo(body);
        for (CompletableFuture<byte[]> read : reads) {
            assertThat(read).failsWithin(PATIENCE).withThrowableThat().havingCause()
                    .isInstanceOfSatisfying(S3Exception.class, e -> assertThat(e.statusCode()).isEqualTo(503))
                    .withMessageContaining("target cold");
        }
        put("more", body);
        assertThat(get("more")).isEqualTo(body);
        assertThat(spillway("target", "add", "cold", "--type", "directory", "--path", folder.resolve("nas")).err())
                .containsIgnoringWhitespaces("does not answer");
        Poll.awaitThat("the status names the reason", PATIENCE,
                () -> quietly(() -> spillway("status", "--json").out().indexOf("does not answer")) > 0);

        // As after a new mount, the calls that hang never return.
        Files.move(saved, identity, StandardCopyOption.ATOMIC_MOVE);
        done(spillway("target", "probe", "cold"));
        assertThat(get("old/tiered")).isEqualTo(body);
    }

    @Test
    void aHungShareHoldsUpNoOtherTransfer() throws Exception {
        Path nas = Files.createSymbolicLink(folder.resolve("nas"), Files.createDirectory(folder.resolve("disk")));
        launch = launch.with("export.folders=" + folder);
        killAndServe();
        addTarget();
        client.createBucket(create -> create.bucket("share"));
        client.putObject(put -> put.bucket("share").key("in/file"), RequestBody.fromBytes(random(40 * MIB, 2)));

        try (MountProcess share = new MountProcess("share", folder.resolve("share"), launch.data(), appliance.s3())) {
            List<String> hung = List.of(
                    begin("import", share.path("in"), "copy"),
                    begin("export", "share/in", share.path("out")));
            share.signal("STOP");
            try {
                Files.delete(nas);
                Files.createSymbolicLink(nas, share.path("target"));
                for (String job : hung) {
                    done(spillway("job", "limit", job, "1GB"));
                }
                for (String job : hung) {
                    Poll.awaitThat("the job names the reason", PATIENCE, () -> quietly(
                            () -> spillway("job", "show", job, "--json").out().indexOf("does not answer")) > 0);
                    done(spillway("job", "cancel", job));
                }

                done(spillway("bucket", "export", "share/in", folder.resolve("healthy"), "--wait"));

                assertThat(folder.resolve("healthy/file")).hasSize(40 * MIB);
            } finally {
                share.signal("CONT");
            }
        }
    }

    private CompletableFuture<byte[]> getLater(String key) {
        return CompletableFuture.supplyAsync(() -> get(key), Thread::startVirtualThread);
    }

    private String begin(String kind, Object from, Object to) throws Exception {
        CommandProcess begun = spillway("bucket", kind, from, to, "--rate", "100KB", "--json");
        done(begun);
        return new ObjectMapper().readTree(begun.out()).get("transfer").asText();
    }
}
