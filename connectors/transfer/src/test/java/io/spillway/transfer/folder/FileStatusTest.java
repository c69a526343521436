package io.spillway.transfer.folder;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.List;
import java.util.Map;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

class FileStatusTest {
    @TempDir
    private Path folder;

    @Test
    void agreesWithTheJdk() throws IOException {
        Path file = Files.writeString(FileNames.resolve(folder, "K\u00f6ln \u201BFF"), "text");
        Posix.setTimes(file, Instant.ofEpochSecond(5, 6), Instant.ofEpochSecond(-7, 8));
        Path link = Files.createSymbolicLink(folder.resolve("link"), file);

        for (Path path : List.of(file, link, folder, Path.of("/proc/version"))) {
            assertThat(FileStatus.of(path)).isEqualTo(readWithJdk(path));
        }
        assertThat(FileStatus.read(link)).isEqualTo(readWithJdk(file));
        assertThatThrownBy(() -> FileStatus.of(folder.resolve("absent"))).isInstanceOf(NoSuchFileException.class);
    }

    private static FileStatus readWithJdk(Path path) throws IOException {
        Map<String, Object> all = Files.readAttributes(path, "unix:*", LinkOption.NOFOLLOW_LINKS);
        return new FileStatus((int) all.get("mode"), (int) all.get("uid"), (int) all.get("gid"), (long) all.get("size"),
                ((FileTime) all.get("lastModifiedTime")).toInstant(),
                ((FileTime) all.get("lastAccessTime")).toInstant(),
                ((FileTime) all.get("ctime")).toInstant(), (int) all.get("nlink"), (long) all.get("dev"),
                (long) all.get("ino"));
    }
}
