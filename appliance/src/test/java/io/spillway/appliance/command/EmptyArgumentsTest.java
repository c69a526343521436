package io.spillway.appliance.command;

import java.nio.file.Path;
import java.util.stream.Stream;

import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

/** Each command ends in an empty word, as from an unset variable. No appliance runs. */
class EmptyArgumentsTest {
    @TempDir
    Path data;

    private CommandRun run(String words) {
        return CommandRun.of(Stream.concat(Stream.of(words.split(" ", -1)), Stream.of("", "--data", data)).toArray());
    }

    @ParameterizedTest
    @ValueSource(strings = {"key create --account a --bucket", "key create --account a --bucket films --prefix",
            "key create --account a --expires", "expired drop films --yes --prefix", "expired drop films --yes",
            "site left-behind drop films --yes --prefix", "policy resume s3-lifecycle --account"})
    void aCommandThatDeletesOrGrantsRefusesIt(String words) {
        CommandRun run = run(words);

        assertThat(run.err()).contains(" is empty");
        assertThat(run.code()).isEqualTo(ExitCode.USAGE);
    }

    @ParameterizedTest
    @ValueSource(strings = {"expired list films --prefix", "recall films --prefix", "namespace create lab --domain"})
    void otherCommandsAcceptIt(String words) {
        assertThat(run(words).code()).isEqualTo(ExitCode.UNREACHABLE);
    }
}
