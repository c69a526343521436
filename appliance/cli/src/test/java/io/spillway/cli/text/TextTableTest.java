package io.spillway.cli.text;

import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class TextTableTest {
    @Test
    void columnsAreAsWideAsTheirWidestCellAndNumbersStandToTheRight() {
        TextTable table = new TextTable("NAME", "BYTES");
        table.add("a", 7);
        table.add("photos", 12345);

        assertThat(table).hasToString("""
                NAME    BYTES
                a           7
                photos  12345
                """);
    }

    @Test
    void aNameForgesNoRow() {
        TextTable table = new TextTable("BUCKET", "RULE");
        table.add("logs", "old\nphotos  keep\u001b[2K\u202e\u2028x");

        assertThat(table).hasToString("BUCKET  RULE\nlogs    old?photos  keep?[2K??x\n");
    }

    @Test
    void aColumnWithoutACellIsLeftOut() {
        TextTable table = new TextTable("RUN", "PROBLEM", "STATE");
        table.add(1, "", "done");

        assertThat(table).hasToString("""
                RUN  STATE
                  1  done
                """);
    }

    @Test
    void whatDoesNotFitATerminalGoesOnBelow() {
        TextTable table = new TextTable("POLICY", "STATE", "PROBLEM");
        table.add("p".repeat(63), "in force", "disk ".repeat(30).strip());
        table.add("q", "paused", "none");

        assertThat(table.toString().lines()).allMatch(line -> line.length() <= 80).startsWith(
                "POLICY" + " ".repeat(59) + "STATE", "    PROBLEM", "p".repeat(63) + "  in force",
                "    disk disk disk disk disk disk disk disk disk disk disk disk disk disk disk");
    }
}
