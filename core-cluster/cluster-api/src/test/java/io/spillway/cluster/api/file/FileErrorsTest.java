package io.spillway.cluster.api.file;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchIOException;

class FileErrorsTest {
    @Test
    void theCommonErrorsReadAsInAShell(@TempDir Path folder) throws IOException {
        Path file = Files.write(folder.resolve("file"), new byte[]{-1});

        assertThat(FileErrors.reason(catchIOException(() -> Files.size(folder.resolve("absent")))))
                .isEqualTo("No such file or directory");
        assertThat(FileErrors.reason(catchIOException(() -> Files.createFile(file.resolve("child")))))
                .isEqualTo("Not a directory");
        assertThat(FileErrors.reason(catchIOException(() -> Files.delete(folder)))).isEqualTo("Directory not empty");
        assertThat(FileErrors.reason(catchIOException(() -> Files.readString(file)))).isEqualTo("it is not UTF-8 text");
        assertThat(FileErrors.describe(catchIOException(() -> Files.createDirectories(file))))
                .isEqualTo(file + ": File exists");
    }
}
