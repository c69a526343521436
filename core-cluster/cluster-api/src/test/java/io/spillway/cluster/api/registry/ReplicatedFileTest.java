package io.spillway.cluster.api.registry;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.nio.charset.StandardCharsets;
import java.util.Random;
import java.util.stream.Collectors;

import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

class ReplicatedFileTest {
    private final StateStore texts = new StateStore.InMemoryStateStore();
    private final ReplicatedFile file = new ReplicatedFile(texts, "list");
    private final String large = new Random(1).longs(40_000).mapToObj(Long::toString).collect(Collectors.joining("\n"));

    @Test
    void aLargeFileIsPagedAndLeavesNoPagesWhenReplaced() throws IOException {
        assertThat(file.read().readAllAsString()).isEmpty();
        file.write(large);
        assertThat(texts.list("list/").values()).hasSizeGreaterThan(2).allMatch(page -> page.length() < 200 << 10);
        assertThat(file.read().readAllAsString()).isEqualTo(large);
        file.write("small");
        assertThat(texts.list("list/")).hasSize(1);
    }

    @Test
    void aFailedWriteKeepsTheOldContent() throws IOException {
        file.write("old");
        InputStream closed = InputStream.nullInputStream();
        closed.close();
        var failing = new SequenceInputStream(new ByteArrayInputStream(large.getBytes(StandardCharsets.UTF_8)), closed);
        assertThatThrownBy(() -> file.write(failing)).isInstanceOf(IOException.class);
        assertThat(file.read().readAllAsString()).isEqualTo("old");
        file.write("new");
        assertThat(file.read().readAllAsString()).isEqualTo("new");
        assertThat(texts.list("list/")).hasSize(1);
    }
}
