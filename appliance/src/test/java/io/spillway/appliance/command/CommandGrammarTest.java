package io.spillway.appliance.command;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

/** The shape of the command line. */
class CommandGrammarTest {
    private final PrintWriter nowhere = new PrintWriter(Writer.nullWriter());

    @Test
    void theHelpHasAtMostTwentyEntriesInGroups() {
        String help = CommandRun.of("--help").out();
        Set<String> nouns = SpillwayCommand.commandLine(nowhere, nowhere).getSubcommands().keySet();

        assertThat(nouns).hasSizeLessThanOrEqualTo(20)
                .allSatisfy(noun -> assertThat(help).contains("\n  " + noun + " "));
        assertThat(help).containsSubsequence("\n Data\n", "  bucket ", "\n Machines\n", "  volume ");
    }

    @ParameterizedTest
    @CsvSource({"y, is not a whole number", "1.5, is not a whole number", "99999999999999999999, is out of range"})
    void aWrongNumberIsRefusedInPlainWords(String value, String message) {
        assertThat(CommandRun.of("policy", "rollback", "p", "--to", value).err()).contains("--to", value, message);
    }

    @ParameterizedTest
    @CsvSource({"status, --admin", "bucket mount b m, --endpoint"})
    void aUrlWithoutItsSchemeIsRefusedInPlainWords(String command, String option) {
        assertThat(CommandRun.of((Object[]) (command + " " + option + " 127.0.0.1:1").split(" ")).err())
                .contains(option, "is not a URL", "http://").doesNotContain("Exception");
    }

    @Test
    void aCommandMayComeFromAFileOfArguments(@TempDir Path folder) throws IOException {
        assertThat(CommandRun.of("@" + Files.writeString(folder.resolve("words"), "node version\n")).out())
                .contains("data format");
    }

    @ParameterizedTest
    @CsvSource({"spillway jo,job", "spillway job wa,wait", "spillway key master r,rotate",
            "spillway policy run --ti,--timeout"})
    void bashCompletes(String typed, String completed, @TempDir Path folder) throws Exception {
        StringWriter script = new StringWriter();
        assertThat(SpillwayCommand.run(new PrintWriter(script), nowhere, "completion", "bash")).isZero();
        Path file = Files.writeString(folder.resolve("complete.sh"), script + """
                COMP_LINE=$1; COMP_WORDS=($1); COMP_CWORD=$((${#COMP_WORDS[@]} - 1))
                _complete_spillway
                echo "${COMPREPLY[@]}"
                """);

        Process bash = new ProcessBuilder("bash", file.toString(), typed).start();

        assertThat(new String(bash.getInputStream().readAllBytes(), UTF_8).strip()).isEqualTo(completed);
    }
}
