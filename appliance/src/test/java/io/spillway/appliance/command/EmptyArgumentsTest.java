package io.spillway.appliance.command;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

import io.spillway.cli.common.ExitCode;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

/** Words as from an unset variable, or that look like a file of arguments. No appliance runs. */
class EmptyArgumentsTest {
    @TempDir
    Path data;

    private CommandRun run(String words) {
        return CommandRun.of(Stream.concat(Stream.of(words.split(" ", -1)), Stream.of("", "--data", data)).toArray());
    }

    @ParameterizedTest
    @ValueSource(strings = {"key create --account a --bucket", "key create --account a --bucket films --prefix",
            "key create --account a --expires", "object expired drop films --yes --prefix",
            "object expired drop films --yes",
            "site divergent drop films --yes --prefix", "policy resume s3-lifecycle --account"})
    void aCommandThatDeletesOrGrantsRefusesIt(String words) {
        CommandRun run = run(words);

        assertThat(run.err()).contains(" is empty");
        assertThat(run.code()).isEqualTo(ExitCode.USAGE);
    }

    @Test
    void aFileOfArgumentsIsReadUnlessTheOptionsAreEnded() throws Exception {
        String file = "@" + Files.writeString(data.resolve("arguments"), "--help");

        assertThat(CommandRun.of("node", "version", "@" + Files.writeString(data.resolve("none"), "")).code()).isZero();
        assertThat(CommandRun.of("node", "version", "--", file).err()).contains(file);
    }

    @ParameterizedTest
    @ValueSource(strings = {"object expired list films --prefix", "object recall films --prefix",
            "namespace create lab --domain"})
    void otherCommandsAcceptIt(String words) {
        assertThat(run(words).code()).isEqualTo(ExitCode.UNREACHABLE);
    }
}
