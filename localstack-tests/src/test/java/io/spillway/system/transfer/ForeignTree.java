package io.spillway.system.transfer;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;

import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.S3Client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

/** Folders, links and attributes as s3fs, Swift, rclone and mc store them, and what export and the mount must make of them. */
public final class ForeignTree {
    private record Stored(String key, String type, Map<String, String> metadata, String body) {}

    private ForeignTree() {}

    public static void store(S3Client s3, String bucket, String prefix) {
        for (Stored object : List.of(new Stored("s3fs", "application/x-directory", Map.of("mode", "16872"), ""),
                new Stored("s3fs/file", "a/b", Map.of("xattr", "%7B%22user.colour%22%3A%22cmVk%22%7D"), "text"),
                new Stored("swift", "application/directory", Map.of(), ""),
                new Stored("hadoop_$folder$", "a/b", Map.of(), ""),
                new Stored("link.rclonelink", "a/b", Map.of(), "s3fs"),
                new Stored("file.rclonelink", "a/b", Map.of("mode", "100644"), "text"),
                new Stored("mc", "a/b", Map.of("mc-attrs", "mode:33256/mtime:1420070400#25"), "text"),
                new Stored("mc.rclonelink", "a/b", Map.of("mode", "120777"), "its name is taken"))) {
            s3.putObject(put -> put.bucket(bucket).key(prefix + object.key()).contentType(object.type())
                    .metadata(object.metadata()), RequestBody.fromString(object.body()));
        }
    }

    public static void verify(Path folder) throws IOException, InterruptedException {
        assertThat(folder.resolve("link/file")).hasContent("text");
        assertThat(Operator.sh(folder, "find . -mindepth 1 -printf '%P %y\\n'").lines())
                .containsExactlyInAnyOrder("s3fs d", "s3fs/file f", "swift d", "hadoop d", "link l",
                        "file.rclonelink f", "mc f", "mc.rclonelink l");
        assertThat(Operator.sh(folder, "stat -c %a s3fs mc").lines()).containsExactly("750", "750");
        assertThat(Files.getLastModifiedTime(folder.resolve("mc")).toInstant())
                .isEqualTo(Instant.ofEpochSecond(1420070400, 25));
        assertThat(Files.getAttribute(folder.resolve("s3fs/file"), "user:colour")).isEqualTo("red".getBytes(UTF_8));
    }
}
