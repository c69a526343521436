package io.spillway.cli.text;

import java.io.PrintWriter;
import java.io.StringWriter;

import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class ProgressTest {
    @Test
    void aTerminalShowsTheLastLineAndErasesIt() {
        StringWriter screen = new StringWriter();
        try (Progress progress = new Progress(new PrintWriter(screen), /* terminal= */ true)) {
            progress.update("open moves: 1\n9 MiB/s");
            progress.update("done");
        }
        assertThat(screen).hasToString("\r9 MiB/s\rdone   \r    \r");
    }
}
