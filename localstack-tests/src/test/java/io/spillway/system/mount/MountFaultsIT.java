package io.spillway.system.mount;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.UserDefinedFileAttributeView;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

import io.spillway.system.appliance.ApplianceCredentials;
import io.spillway.system.appliance.ApplianceProcess;
import io.spillway.system.command.CommandProcess;
import io.spillway.system.transfer.ForeignTree;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

@Tag("faults")
@Isolated("A child process of another test would sync the files that these tests hold open.")
class MountFaultsIT extends MountScenario {
    @Test
    void randomOperationsOnFilesLargerThanTheCacheMatchALocalFileSystem() throws IOException {
        compareWithLocal(mount, 2, 80, 24 * MIB);
    }

    @Test
    void aVersionedBucketBehavesTheSame() throws IOException {
        bucket.createAnother("versioned");
        try (S3Client s3 = s3();
                MountProcess versioned = mount("versioned/a/prefix", "versioned")) {
            s3.putBucketVersioning(
                    put -> put.bucket("versioned").versioningConfiguration(versioning -> versioning.status("Enabled")));
            compareWithLocal(versioned, 3, 600, 20_000);
        }
    }

    @Test
    void aBucketWithDefaultRetentionTakesWrites() throws IOException {
        try (S3Client s3 = s3()) {
            s3.createBucket(create -> create.bucket("locked").objectLockEnabledForBucket(true));
            s3.putObjectLockConfiguration(
                    put -> put.bucket("locked").objectLockConfiguration(lock -> lock.objectLockEnabled("Enabled")
                            .rule(rule -> rule.defaultRetention(retention -> retention.mode("GOVERNANCE").days(1)))));
        }
        try (MountProcess locked = mount("locked", "locked")) {
            for (int length : List.of(9 * MIB, 10)) {
                assertThat(Files.write(locked.path("file"), bytes(length))).hasBinaryContent(bytes(length));
            }
        }
    }

    @Test
    void aConflictKeepsPartsThatHaveLeftTheCache() throws IOException {
        loseConflict(20 * MIB);
    }

    @Test
    void aKillLosesNothingSyncedAndSigtermStoresTheRest() throws IOException {
        try (MountProcess killed = mount(BUCKET, "restarted")) {
            FileChannel file = FileChannel.open(killed.path("synced"), StandardOpenOption.CREATE,
                    StandardOpenOption.WRITE);
            file.write(ByteBuffer.wrap(bytes(5000)));
            file.force(true);
            file.write(ByteBuffer.wrap(bytes(9 * MIB)));
            killed.kill();
            assertThatThrownBy(file::close).isInstanceOf(IOException.class);
            // What a kill between two pages of a folder's rename leaves.
            bucket.put("new/1", bytes(1));
            bucket.put("old/2", bytes(2));
            bucket.put(".spillway-mount/rename-1", "old/\0new/\0".getBytes(UTF_8));

            try (MountProcess again = mount(BUCKET, "restarted")) {
                assertThat(again.path("synced")).hasBinaryContent(bytes(5000));
                assertThat(bucket.keys()).contains("new/1", "new/2").doesNotContain("old/2",
                        ".spillway-mount/rename-1");
                OutputStream open = Files.newOutputStream(again.path("open"));
                open.write(bytes(9));
                assertThat(again.stop()).isZero();
                assertThat(again.isMounted()).isFalse();
                assertThat(bucket.read("open").orElseThrow()).isEqualTo(bytes(9));
                assertThatThrownBy(open::close).isInstanceOf(IOException.class);
            }
        }
    }

    @Test
    void twoMountsAppendInTurn() throws IOException {
        try (MountProcess second = mount(BUCKET, "second")) {
            second.sh("for i in {1..20}; do echo $i >>log; echo $i >>../mount/log; seq $i | sed p | cmp - log; done");
        }
    }

    @Test
    void aLostResponseIsNoConflictAndASmallChangeUploadsOnePart() throws IOException {
        Files.write(folder.resolve("large"), bytes(25 * MIB));
        try (LossyProxy proxy = new LossyProxy(appliance.s3());
                MountProcess lossy = new MountProcess(BUCKET + "/lossy", folder.resolve("lossy"), data(),
                        proxy.endpoint())) {
            for (var step : List.of(Map.entry("PUT ", "mkdir d"), Map.entry("PUT ", "echo 1 | tee d/a"),
                    Map.entry("PUT ", "echo 2 | tee -a d/a"), Map.entry("renameObject", "mv d/a d/b"),
                    Map.entry("renamePrefix", "mv d e"), Map.entry("<CompleteMultipartUpload>", "cp ../large e"),
                    Map.entry("<CompleteMultipartUpload>", "echo 3 | tee -a ../large e/large"))) {
                proxy.uploaded.set(0);
                proxy.lose.set(step.getKey());
                lossy.sh(step.getValue());
                assertThat(proxy.lose).as(step.getValue()).hasValue(null);
            }
            assertThat(proxy.uploaded).hasValueLessThan(2 * MIB);
            assertThat(lossy.sh("cmp ../large e/large; ls e; cat e/b").lines()).containsExactly("b", "large", "1", "2");
        }
    }

    @Test
    void anUploadThatIsCorruptedInTransitIsSentAgain() throws IOException {
        try (LossyProxy proxy = new LossyProxy(appliance.s3());
                MountProcess noisy = new MountProcess(BUCKET + "/noisy", folder.resolve("noisy"), data(),
                        proxy.endpoint())) {
            for (int repeats : List.of(10, MIB)) {
                byte[] contents = "contents ".repeat(repeats).getBytes(UTF_8);
                proxy.corrupt.set("contents ");
                Files.write(noisy.path("file"), contents);
                assertThat(proxy.corrupt).hasValue(null);
                assertThat(bucket.read("noisy/file").orElseThrow()).isEqualTo(contents);
            }
        }
    }

    @Test
    void aRenameFailsIfItsSourceStays() throws IOException {
        bucket.createAnother("copied");
        try (S3Client s3 = s3();
                LossyProxy proxy = new LossyProxy(appliance.s3());
                MountProcess copied = new MountProcess("copied", folder.resolve("copied"), data(), proxy.endpoint())) {
            s3.putBucketVersioning(
                    put -> put.bucket("copied").versioningConfiguration(versioning -> versioning.status("Enabled")));
            proxy.decline.set("x-spillway-delete-source");
            proxy.refuse.set("DELETE ");
            copied.sh("echo 1 >a");
            assertThatThrownBy(() -> Files.move(copied.path("a"), copied.path("b")))
                    .hasMessageContaining("Input/output error");
            proxy.refuse.set("DELETE ");
            proxy.lose.set("x-spillway-delete-source");
            assertThat(copied.sh("mv a b; ls")).isEqualTo("b");
            assertThat(proxy.lose).hasValue(null);
            assertThat(proxy.refuse).as("an atomic rename sends no DELETE").hasValue("DELETE ");
        }
    }

    @Test
    void aPutFunctionGetsALargeFileWholeOrNotAtAll() throws IOException {
        CommandProcess deploy = CommandProcess.within("function", "deploy",
                "../core-cluster/functions/examples/wasm/redact.wasm",
                "--name", "redact", "--on", "put:" + BUCKET + "/checked/", "--timeout", "2m", "--data", data());
        assertThat(deploy.code()).as(deploy.toString()).isZero();
        mount.sh("mkdir checked; yes $(seq 100) | head -c 20M >../text; dd if=../text of=checked/fits bs=1M count=9");

        assertThat(bucket.read("checked/fits").orElseThrow()).hasSize(9 * MIB);
        assertThat(mount.sh("! cp ../text checked/large")).contains("No space");
        assertThatThrownBy(() -> Files.write(mount.path("checked/binary"), bytes(9 * MIB)))
                .hasMessageContaining("not permitted");
        assertThat(bucket.keys()).doesNotContain("checked/large", "checked/binary");
        assertThat(mount.sh("! chmod 600 checked/fits")).contains("not permitted");
    }

    @Test
    void writingOnAfterAFunctionChangedTheFileIsExactOrFails() throws IOException {
        CommandProcess deploy = CommandProcess.within("function", "deploy",
                "../core-cluster/functions/examples/wasm/redact.wasm",
                "--name", "mask", "--on", "put:" + BUCKET + "/masked/", "--data", data());
        assertThat(deploy.code()).as(deploy.toString()).isZero();
        try (LossyProxy proxy = new LossyProxy(appliance.s3());
                MountProcess masked = new MountProcess(BUCKET + "/masked", folder.resolve("masked"), data(),
                        proxy.endpoint())) {
            for (String name : List.of("answered", "lost")) {
                try (FileChannel file = FileChannel.open(masked.path(name), StandardOpenOption.CREATE,
                        StandardOpenOption.WRITE)) {
                    file.write(UTF_8.encode("a@b.c one"));
                    file.force(true);
                    file.write(UTF_8.encode(" two"));
                    proxy.lose.set("PUT /share/masked/lost");
                    file.force(true);
                    // A second open drops the cached bytes.
                    assertThat(masked.path(name)).hasContent("[redacted] one two");
                    assertThatThrownBy(() -> file.write(UTF_8.encode(" three"))).hasMessageContaining("Input/output");
                }
                assertThat(masked.sh("printf ' four' >>" + name + "; cat " + name))
                        .isEqualTo("[redacted] one two four");
            }
            assertThat(proxy.lose).hasValue(null);
        }
    }

    @Test
    void aSyncKeepsTheAttributesThatAnotherMountChanged() throws IOException {
        try (MountProcess other = mount(BUCKET, "other")) {
            for (int length : List.of(10, 9 * MIB)) {
                String name = "attributes" + length;
                Path path = Files.createFile(mount.path(name));
                Files.setAttribute(path, "user:removed", bytes(1));
                try (FileChannel file = FileChannel.open(path, StandardOpenOption.WRITE)) {
                    file.write(ByteBuffer.wrap(bytes(length)));
                    Files.setAttribute(path, "user:mine", bytes(2));
                    // No child process: it would close the inherited descriptor, and so sync the file.
                    Files.setAttribute(other.path(name), "unix:mode", 0710);
                    Files.setAttribute(other.path(name), "user:theirs", bytes(3));
                    Files.getFileAttributeView(other.path(name), UserDefinedFileAttributeView.class).delete("removed");
                }
                assertThat(other.path(name)).hasBinaryContent(bytes(length));
                assertThat(other.sh("stat -c %a " + name)).isEqualTo("710");
                assertThat(Files.readAttributes(other.path(name), "user:*")).containsOnlyKeys("mine", "theirs");
            }
        }
    }

    @Test
    void aSwiftDirectoryMarkerDoesNotHideItsFolder() throws IOException {
        try (S3Client s3 = s3()) {
            for (String key : List.of("swift/found", "swift/listed")) {
                s3.putObject(put -> put.bucket(BUCKET).key(key).contentType("application/directory"),
                        RequestBody.empty());
                bucket.put(key + "/file", bytes(1));
            }
        }
        assertThat(mount.path("swift/found/file")).hasBinaryContent(bytes(1));
        assertThat(mount.sh("ls -p swift; mv swift/found swift/moved; rm -r swift/listed; ls -p swift").lines())
                .containsExactly("found/", "listed/", "moved/");
    }

    @Test
    void theFoldersLinksAndAttributesOfOtherToolsCanBeReadAndChanged() throws Exception {
        try (S3Client s3 = s3()) {
            ForeignTree.store(s3, BUCKET, "foreign/");
            ForeignTree.verify(mount.path("foreign"));

            var attributes = Files.getFileAttributeView(mount.path("foreign/s3fs/file"),
                    UserDefinedFileAttributeView.class);
            attributes.delete("colour");
            assertThat(attributes.list()).isEmpty();
            assertThat(mount.sh(
                    "cd foreign; mv link moved; touch -h moved; readlink moved; mv swift empty; chmod 700 hadoop; mv file.rclonelink s3fs; mv -T mc moved; ls -p")
                    .lines())
                    .containsExactly("s3fs", "empty/", "hadoop/", "mc", "moved", "s3fs/");
            mount.sh("rm -r foreign");
            assertThat(s3.listObjectsV2(list -> list.bucket(BUCKET).prefix("foreign")).contents()).isEmpty();
        }
    }

    @Test
    void aWrongEndpointOrCertificateNamesTheRemedy() throws Exception {
        assertThat(refusal(appliance.admin())).contains("S3 port");
        mount.sh("cd ..; openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=node -keyout key.pem -out cert.pem");
        assertThat(refusal(appliance.s3(), "--certificate", folder.resolve("key.pem"))).contains("no certificate");
        try (var secure = ApplianceProcess.start(ApplianceProcess.Launch.on(folder.resolve("secure"))
                .with("s3.tls.certificate=" + folder.resolve("cert.pem"), "s3.tls.key=" + folder.resolve("key.pem")))) {
            String address = secure.s3().getAuthority();
            assertThat(refusal("https://" + address)).contains("--certificate");
            assertThat(refusal("http://" + address)).contains(address, "https://");
        }
    }

    private static String refusal(Object... endpointAndOptions) throws Exception {
        List<Object> arguments = new ArrayList<>(
                List.of("bucket", "mount", BUCKET, Files.createDirectories(folder.resolve("unused")),
                        "--credentials", data().resolve("credentials"), "--endpoint"));
        arguments.addAll(List.of(endpointAndOptions));
        CommandProcess command = CommandProcess.run(arguments.toArray());
        assertThat(command.code()).isNotZero();
        assertThat(command.err()).doesNotContain("Exception");
        return command.err().replaceAll("\\s+", " ");
    }

    private static S3Client s3() throws IOException {
        return S3Client.builder().endpointOverride(appliance.s3()).region(Region.US_EAST_1).forcePathStyle(true)
                .credentialsProvider(ApplianceCredentials.of(data())).build();
    }
}
