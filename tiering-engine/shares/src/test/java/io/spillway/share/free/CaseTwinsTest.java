package io.spillway.share.free;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

import io.spillway.share.Allocations;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;

class CaseTwinsTest {
    @TempDir
    private Path root;

    @Test
    void theFirstPartOfAPathThatHasATwinIsFound() throws IOException {
        for (String folder : List.of("a/B/c", "a/b/c", "a/b/C", "a/bc/x", "a/bc/X", "a/bc/y", "z")) {
            Files.createDirectories(root.resolve(folder));
        }
        var twins = new CaseTwins(Shares.at(root).tree());

        assertThat(twins.findTwinIn("a/b/c")).contains("a/b");
        assertThat(twins.findTwinIn("a/bc/x")).contains("a/bc/x");
        assertThat(twins.findTwinIn("a/bc/y")).isEmpty();
        assertThat(twins.findTwinIn("z")).isEmpty();
    }

    @Test
    void theFoldersAboveAFileAreNotHashedAgainForTheNextFile() throws Exception {
        String deep = "d/".repeat(200);
        Files.createDirectories(root.resolve(deep));

        assertThat(countAllocatedBytes(deep + "file")).isLessThan(10 * countAllocatedBytes("file"));
    }

    private long countAllocatedBytes(String name) throws Exception {
        var twins = new CaseTwins(Shares.at(root).tree());
        return Allocations.countBytesOfRepeat(() -> assertThat(twins.findTwinIn(name)).isEmpty());
    }
}
