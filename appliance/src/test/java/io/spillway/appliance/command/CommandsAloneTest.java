package io.spillway.appliance.command;

import java.nio.file.Files;
import java.nio.file.Path;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

/** What commands do without an appliance. */
class CommandsAloneTest {
    @Test
    void aPolicyIsChecked(@TempDir Path folder) throws Exception {
        Path file = Files.writeString(folder.resolve("policy.yaml"), """
                apiVersion: spillway/v1
                policy: archive
                applies: { account: default, containers: ["raw-*"] }
                rules:
                  - { name: old, when: object.age > days(30), then: { tier: cold } }
                """);

        CommandRun good = CommandRun.of("policy", "check", file, "--targets", "cold,warm");
        CommandRun bad = CommandRun.of("policy", "check", file, "--targets", "colt");

        assertThat(good.code()).as(good.err()).isZero();
        assertThat(good.out()).isEqualTo(file + ": policy archive is valid; its rules: old\n");
        assertThat(bad.code()).isEqualTo(1);
        assertThat(bad.out()).contains(file + ":5:", "\"cold\"", "remedy: did you mean \"colt\"?");
        assertThat(CommandRun.of("policy", "check", folder.resolve("none.yaml"), "--targets", "a").err())
                .contains("there is no policy file");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "serve", "node init", "status", "object explain", "job", "job wait", "volume drain",
            "key", "key create", "key list", "node version",
            "target", "target add", "target list", "target probe", "policy", "policy check", "policy plan",
            "policy apply", "policy run", "policy list", "policy show", "policy pause", "policy resume",
            "policy delete", "policy history", "policy simulate", "policy diff", "policy test", "target prices",
            "target prices list", "target prices show", "target prices check", "object recall"})
    void everyCommandHasHelpWithExamples(String command) {
        CommandRun run = CommandRun.of((Object[]) (command + " --help").strip().split(" "));

        assertThat(run.code()).isZero();
        assertThat(run.out()).startsWith(("Usage: spillway " + command).strip());
        assertThat(run.out()).containsPattern("(?m)^Examples?:|^Commands:");
    }

    @ParameterizedTest
    @ValueSource(strings = {"object explain", "object explain bucket-only", "key create", "statsu", "target add x",
            "object recall bucket-only", "object recall a/b --prefix c", "policy run", "policy run f --at noon",
            "status --nonsense"})
    void aCommandWrittenWronglySaysWhatIsWrongAndWhereHelpIs(String command) {
        CommandRun run = CommandRun.of((Object[]) command.split(" "));

        assertThat(run.code()).isEqualTo(2);
        assertThat(run.err()).startsWith("spillway: ").hasLineCount(2).containsAnyOf("--help", "Did you mean");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "key", "policy", "target"})
    void aCommandWithoutItsVerbListsTheVerbs(String command) {
        CommandRun run = command.isEmpty() ? CommandRun.of() : CommandRun.of(command);

        assertThat(run.code()).isEqualTo(2);
        assertThat(run.err()).startsWith("Usage: spillway").contains("Commands:");
    }

    @Test
    void theVersionIsPrinted() {
        assertThat(CommandRun.of("node", "version").out()).startsWith("spillway ")
                .contains("Java " + Runtime.version());
    }

    @Test
    void aVerbWithoutItsNounIsPointedToItsCommand() {
        assertThat(CommandRun.of("import", "/mnt/share", "files").err())
                .contains("Did you mean: spillway bucket import");
        assertThat(CommandRun.of("cluster", "invite").err()).contains("spillway node invite");
    }
}
