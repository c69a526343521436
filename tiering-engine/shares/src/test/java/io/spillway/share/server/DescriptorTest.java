package io.spillway.share.server;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

import io.spillway.share.Allocations;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

class DescriptorTest {
    @TempDir
    private Path root;

    @Test
    void aDeepFolderIsNotOpenedLevelByLevel() throws Exception {
        try (Descriptor share = Descriptor.openRoot(root.toRealPath())) {
            share.createFolder("d/".repeat(200)).close();

            assertThat(countAllocatedBytes(share, 200)).isLessThan(20 * countAllocatedBytes(share, 2));
        }
    }

    private static long countAllocatedBytes(Descriptor share, int depth) throws Exception {
        String folder = "d/".repeat(depth);
        return Allocations.countBytesOfRepeat(() -> share.openFolder(folder).close());
    }

    @ParameterizedTest
    @ValueSource(strings = {"a/link/c/", "a/link/c/new/", "a/link/", "a/B/c/", "a/b/../b/c/", "a/./b/"})
    void noFolderIsReachedThroughALinkOrADot(String folder) throws IOException {
        Files.createDirectories(root.resolve("a/b/c"));
        Files.createSymbolicLink(root.resolve("a/link"), Path.of("b"));
        Files.createSymbolicLink(root.resolve("a/B"), Path.of("b"));

        try (Descriptor share = Descriptor.openRoot(root.toRealPath())) {
            assertThatIOException().isThrownBy(() -> share.openFolder(folder));
            assertThatIOException().isThrownBy(() -> share.createFolder(folder));
        }
        assertThat(root.resolve("a/b/c")).isEmptyDirectory();
    }
}
