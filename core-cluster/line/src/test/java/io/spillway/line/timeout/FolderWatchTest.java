package io.spillway.line.timeout;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

@Timeout(120)
class FolderWatchTest {
    private final AtomicLong now = new AtomicLong();
    private Path witness;
    private FolderWatch watch;

    @BeforeEach
    void hang(@TempDir Path folder) throws Exception {
        witness = folder.resolve("identity");
        assertThat(new ProcessBuilder("mkfifo", witness.toString()).start().waitFor()).isZero();
        watch = new FolderWatch(folder, witness, now::get);
        assertThat(watch.checkForHang()).as("the first probe has only begun").isEmpty();
    }

    @Test
    void callsFailWithoutStartingUntilTheFolderAnswers() throws Exception {
        CompletableFuture<FileChannel> waiting = watch.longTimeout().begin(() -> FileChannel.open(witness));
        now.addAndGet(Duration.ofSeconds(4).toNanos());

        assertThatThrownBy(() -> watch.longTimeout().await(waiting, IOException.class))
                .hasMessageContaining("does not answer");
        assertThatThrownBy(() -> watch.shortTimeout().begin(() -> 1)).isInstanceOf(TimeoutException.class);

        try (var _ = FileChannel.open(witness, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            waiting.get().close();
            while (watch.checkForHang().isPresent()) {
                Thread.sleep(1);
            }
        }
        assertThat(watch.shortTimeout().call(() -> 1, RuntimeException.class)).isOne();
    }

    @Test
    void aLaterProbeFindsANewMount() throws Exception {
        now.addAndGet(Duration.ofHours(1).toNanos());
        assertThatThrownBy(() -> watch.shortTimeout().begin(() -> 1))
                .isInstanceOf(TimeoutException.class);

        Files.delete(witness);
        now.addAndGet(Duration.ofMinutes(15).toNanos());
        while (watch.checkForHang().isPresent()) {
            Thread.sleep(1);
        }

        assertThat(watch.shortTimeout().call(() -> 1, RuntimeException.class)).isOne();
    }

    @Test
    void hangingCallsTakeABoundedNumberOfThreads() throws Exception {
        CompletableFuture<Integer> answer = new CompletableFuture<>();
        for (int i = 0; i < 256; i++) {
            var _ = watch.shortTimeout().begin(answer::get);
        }

        assertThatThrownBy(() -> watch.shortTimeout().begin(() -> 1)).hasMessageContaining("too many");
        answer.complete(1);
    }
}
