package io.spillway.cli.text;

import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class ParagraphTest {
    @Test
    void aLongSentenceIsBrokenBetweenWords() {
        assertThat(Paragraph.wrapLongLines("word ".repeat(20) + "\n").lines()).hasSize(2).allMatch(Paragraph::fits);
    }

    @Test
    void aCommandWithAQuotedPathStaysOnOneLine() {
        String line = "start it with: spillway serve --data '/srv/the archive of the legal department/restored node'\n";

        assertThat(Paragraph.wrapLongLines(line)).isEqualTo(line);
    }
}
