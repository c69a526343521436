package io.spillway.bench;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

class FileTreeTest {
    @Test
    void variantsDifferFromEachOtherAndTheComparisonNoticesIt(@TempDir Path source, @TempDir Path out)
            throws IOException {
        Files.writeString(source.resolve("a"), "abc");
        Files.createSymbolicLink(source.resolve("b"), Path.of("a"));
        FileTree tree = FileTree.of(source);

        assertThat(tree.scaled(0.5, out.resolve("half")).objects()).isOne();
        assertThat(tree.scaled(10, out.resolve("ten")).objects()).isEqualTo(20);

        tree.verify(out.resolve("ten/0"));
        assertThat(out.resolve("ten/1/a")).hasContent("bcd");
        assertThatThrownBy(() -> tree.verify(out.resolve("ten/1"))).hasMessageContaining("differs");
        Files.createFile(out.resolve("ten/0/c"));
        assertThatThrownBy(() -> tree.verify(out.resolve("ten/0"))).hasMessageContaining("lacks");
    }
}
