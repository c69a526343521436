package io.spillway.appliance.command;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.Writer;
import java.lang.reflect.Field;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.spillway.admin.AdminClient;
import io.spillway.admin.AssessmentAnswer;
import io.spillway.admin.ServicesAnswer.VolumeService;
import io.spillway.admin.SiteAnswer;
import io.spillway.admin.call.ClusterCalls;
import io.spillway.appliance.text.GeneratedDocument;
import io.spillway.cli.common.Verdict;
import io.spillway.cluster.api.FreePorts;
import io.spillway.cluster.api.verdict.Assessment;
import io.spillway.cluster.api.verdict.Check;
import io.spillway.cluster.api.verdict.Claim;
import io.spillway.cluster.datadirectory.AdminToken;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import picocli.CommandLine;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Exit code 0 needs evidence, in every command. {@link VerdictScenes} says of each command whether it concludes.
 * Isolated, because an appliance takes over the process's logging.
 */
@Isolated
class VerdictContractTest {

    private static final Path ROOT = Path.of("..");
    private static final PrintWriter NOWHERE = new PrintWriter(Writer.nullWriter());

    @TempDir
    private static Path folder;
    private static Scene scene;

    @AfterAll
    static void stop() {
        if (scene != null) {
            scene.close();
        }
    }

    private static Scene scene() throws Exception {
        if (scene == null) {
            scene = new Scene(folder);
            VerdictScenes.prepare(scene);
        }
        return scene;
    }

    private static Map<String, CommandLine> commands() {
        Map<String, CommandLine> all = new TreeMap<>();
        collect(SpillwayCommand.commandLine(NOWHERE, NOWHERE), all);
        return all;
    }

    private static void collect(CommandLine parent, Map<String, CommandLine> all) {
        for (CommandLine command : parent.getSubcommands().values()) {
            if (!command.getCommandSpec().usageMessage().hidden()) {
                if (command.getSubcommands().isEmpty() || command.getCommand() instanceof Callable) {
                    all.put(command.getCommandSpec().qualifiedName().replaceFirst("^spillway ", ""), command);
                }
                collect(command, all);
            }
        }
    }

    @Test
    void everyCommandSaysWhetherItConcludes() {
        Set<String> concluding = new TreeSet<>(VerdictScenes.ELSEWHERE.keySet());
        VerdictScenes.all().forEach(one -> concluding.add(one.command()));

        assertThat(Stream.concat(concluding.stream(), VerdictScenes.WITHOUT_CLAIM.stream()))
                .as("add each new command to VerdictScenes").containsExactlyInAnyOrderElementsOf(commands().keySet());
        commands().forEach((name, command) -> assertThat(concluding.contains(name) || Stream.of("--wait", "--accept")
                .noneMatch(command.getCommandSpec().optionsMap()::containsKey)).as("%s needs a claim", name).isTrue());
    }

    @Test
    void theTestsOfTheOtherConcludingCommandsExist() throws IOException {
        Set<String> tests = Stream
                .concat(Stream.concat(sources("appliance/src/test"), sources("appliance/node/src/test")),
                        sources("localstack-tests/src/test"))
                .map(file -> file.getFileName().toString().replace(".java", "")).collect(Collectors.toSet());
        assertThat(tests).containsAll(VerdictScenes.ELSEWHERE.values());
    }

    @Test
    void noCommandChoosesItsOwnExitCodeOrPollsByItself() throws IOException {
        List<Path> commands = Stream.concat(sources("appliance/cli/src/main"),
                sources("appliance/src/main/java/io/spillway/appliance/command")).toList();
        assertThat(namesOfThoseWith("ExitCode.PARTLY", commands)).containsOnly("Verdict.java");
        // A mount ends by a signal, and a command that throws has no verdict.
        assertThat(namesOfThoseWith("ExitCode.FAILED", commands)).containsOnly("Verdict.java", "MountCommand.java",
                "SpillwayCommand.java");
        assertThat(namesOfThoseWith(".sleep(", commands)).containsOnly("Waiting.java");
    }

    private static Stream<Path> sources(String folder) throws IOException {
        try (Stream<Path> files = Files.walk(ROOT.resolve(folder))) {
            return files.filter(file -> file.toString().endsWith(".java")).toList().stream();
        }
    }

    private static List<String> namesOfThoseWith(String text, List<Path> files) throws IOException {
        List<String> names = new ArrayList<>();
        for (Path file : files) {
            if (Files.readString(file).contains(text)) {
                names.add(file.getFileName().toString());
            }
        }
        return names;
    }

    static List<Claim> claims() throws Exception {
        List<Claim> claims = new ArrayList<>();
        for (Path file : sources("core-cluster/cluster-api/src/main/java/io/spillway/cluster/api/verdict")
                .filter(one -> one.toString().endsWith("Claims.java")).sorted().toList()) {
            for (Field field : Class.forName(Claim.class.getPackageName() + "."
                    + file.getFileName().toString().replace(".java", "")).getFields()) {
                if (field.get(null) instanceof Claim claim) {
                    claims.add(claim);
                }
            }
        }
        return claims;
    }

    @Test
    void noClaimHoldsWithOneCheckFailedOrMissing() throws Exception {
        assertThat(claims()).extracting(Claim::id).doesNotHaveDuplicates();
        for (Claim claim : claims()) {
            Assessment passed = claim.assess(Instant.now());
            for (Check check : claim.checks()) {
                passed = passed.require(check, true, "");
            }
            String sent = AdminClient.write(AssessmentAnswer.of(passed));
            assertThat(exitCode(claim, sent)).isZero();
            for (Map.Entry<String, UnaryOperator<String>> fault : faults(claim).entrySet()) {
                assertThat(exitCode(claim, fault.getValue().apply(sent))).as("%s, %s", claim.id(), fault.getKey())
                        .isIn(1, 4);
            }
        }
    }

    private static int exitCode(Claim claim, String json) throws Exception {
        return Verdict.concludeQuietly(AssessmentAnswer.read(claim, AdminClient.read(json, AssessmentAnswer.class)),
                new CommandLine(CommandLine.Model.CommandSpec.create()).setOut(NOWHERE).setErr(NOWHERE));
    }

    /** Returns each way in which the evidence for a claim can fall short, as a change of an answer. */
    private static Map<String, UnaryOperator<String>> faults(Claim claim) {
        Map<String, UnaryOperator<String>> faults = new LinkedHashMap<>();
        faults.put("no assessment", json -> json.replace("\"claim\":\"" + claim.id() + "\"", "\"claim\":\"another\""));
        for (Check check : claim.checks()) {
            String name = "\"check\":\"" + check.id() + "\"";
            faults.put(check.id() + " missing", json -> json.replace(name, "\"check\":\"another\""));
            faults.put(check.id() + " failed",
                    json -> json.replaceAll("(" + name + "[^}]*\"state\":)\"\\w+\"", "$1\"failed\""));
            faults.put(check.id() + " covers nothing", json -> json
                    .replaceAll("(" + name + "[^}]*)\"checked\":\\d+,\"total\":\\d+", "$1\"checked\":0,\"total\":1"));
        }
        return faults;
    }

    static List<Concluding> scenes() {
        return VerdictScenes.ofOneNode();
    }

    @ParameterizedTest
    @MethodSource("scenes")
    @Tag("slow")
    void aCommandExitsWithZeroOnlyOnEvidence(Concluding concluding) throws Exception {
        check(scene(), concluding);
    }

    @Test
    @Tag("slow")
    void theCommandsOfASiteExitWithZeroOnlyOnEvidence(@TempDir Path first, @TempDir Path second) throws Exception {
        try (var primary = new Scene(first); var secondary = new Scene(second)) {
            primary.share("files", 2, 100);
            primary.must("bucket import @/files files --wait");
            primary.must("site add second --endpoint " + secondary.appliance.s3() + " --invitation "
                    + AdminClient.read(secondary.admin.post("/v1/site/invitations", Map.of()),
                            SiteAnswer.InvitationAnswer.class).token());
            assertThat(List.of(primary.run("site verify"), primary.run("site drill"), secondary.run("site drill")))
                    .as("no bucket is replicated").allMatch(run -> run.code() == 4);
            primary.must("site replicate --buckets *");
            secondary.await("site drill");

            Map<String, Concluding> scenes = VerdictScenes.ofSites();
            check(primary, scenes.get("site verify"));
            check(primary, scenes.get("site settings credentials"));
            check(secondary, scenes.get("site drill"));
            check(secondary, scenes.get("site promote"));
            primary.await("site drill");
            check(primary, scenes.get("site fail-back"));
            secondary.await("site drill");

            secondary.must("bucket protection files");
            primary.must("bucket import @/files ended --wait");
            primary.await("site verify");
            primary.must("site replicate --end ended --yes");
            secondary.await("site status --json", status -> status.contains("\"kept\":[\"ended\"]"));
            assertThat(secondary.run("bucket protection ended").code()).as("a copy that the primary may lack")
                    .isEqualTo(4);

            secondary.stop();
            primary.must("bucket import @/files files/alone --wait");
            primary.must("key admin create anna --role viewer");
            primary.stop();
            secondary.restart();
            assertThat(secondary.run("bucket protection files").code()).as("without the primary").isEqualTo(4);
            secondary.must("site promote --lost --yes");
            secondary.must("key admin create anna --role author");
            primary.restart();
            secondary.await("site divergent list --json",
                    list -> Stream.of("alone/file0", "alone/file1").allMatch(list::contains));
            secondary.await("site settings list --json", list -> list.contains("admin-keys/anna"));
            for (String command : List.of("site settings resolve", "site divergent take", "site divergent drop")) {
                check(secondary, scenes.get(command));
            }
        }
    }

    @Test
    @Tag("slow")
    void theCommandsOfAClusterExitWithZeroOnlyOnEvidence(@TempDir Path nodes) throws Exception {
        try (var first = node(nodes, Optional.empty())) {
            first.share("files", 2, 100_000);
            first.must("bucket import @/files files --wait");
            try (var _ = node(nodes, Optional.of(first));
                    var _ = node(nodes, Optional.of(first));
                    var last = node(nodes, Optional.of(first))) {
                first.await("cluster groups",
                        groups -> groups.lines().filter(line -> line.contains(" healthy")).count() == 5);
                VolumeService volume = first.admin.call(ClusterCalls.services()).volumes().stream()
                        .filter(one -> Path.of(one.folder()).startsWith(last.folder)).findFirst().orElseThrow();
                first.values.putAll(Map.of("VOLUME", volume.volume(), "NODE", volume.node()));
                for (Concluding concluding : VerdictScenes.ofCluster()) {
                    check(first, concluding);
                }
            }
        }
    }

    private static Scene node(Path nodes, Optional<Scene> inviting) throws Exception {
        return new Scene(Files.createTempDirectory(nodes, "node"),
                inviting.map(member -> member.field("node invite", "token")),
                "cluster.address=127.0.0.1:" + FreePorts.reserve(), "volumes=@/data/one,@/data/two");
    }

    @Test
    @Tag("slow")
    void theCommandsOfARecoveryExitWithZeroOnlyOnEvidence(@TempDir Path node) throws Exception {
        try (var on = new Scene(node)) {
            for (Concluding concluding : VerdictScenes.ofRecovery()) {
                check(on, concluding);
            }
        }
    }

    @Test
    @Tag("slow")
    void aSalvageExitsWithZeroOnlyOnEvidence(@TempDir Path node) throws Exception {
        try (var on = new Scene(node)) {
            on.share("files", 2, 100_000);
            on.must("bucket import @/files files --wait");
            on.stop();
            try (Stream<Path> files = Files.walk(node.resolve("data/directory/containers"))) {
                for (Path file : files.filter(Files::isRegularFile).toList()) {
                    Files.delete(file);
                }
            }
            on.restart();
            check(on, VerdictScenes.ofLostBucket());
        }
    }

    private static void check(Scene on, Concluding concluding) throws Exception {
        concluding.preparation().run(on);
        String data = concluding.needsAppliance() ? " --data @/data" : "";
        for (String fault : concluding.faults()) {
            assertThat(CommandRun.of((Object[]) on.words(concluding.command() + " " + fault + data)))
                    .as("%s %s", concluding.command(), fault)
                    .matches(run -> run.code() == 1 || run.code() == 4, "exits with 1 or 4");
        }
        on.cancelOpenTransfers();
        if (concluding.sent().isPresent()) {
            checkWithEachCheckFailedOrMissing(on, concluding, concluding.sent().get());
        } else {
            assertThat(CommandRun.of((Object[]) on.words(concluding + data))).as("%s", concluding)
                    .matches(run -> run.code() == 0, "exits with 0");
        }
    }

    private static void checkWithEachCheckFailedOrMissing(Scene on, Concluding concluding, Claim claim)
            throws Exception {
        try (var replayed = new ReplayedAppliance(on.appliance.admin())) {
            Object[] words = on.words(concluding + " --admin " + replayed.address() + " --token "
                    + AdminToken.read(on.appliance.data()).reveal());
            assertThat(CommandRun.of(words)).as("%s on a healthy appliance", concluding).matches(run -> run.code() == 0,
                    "exits with 0");
            replayed.replay(UnaryOperator.identity());
            assertThat(CommandRun.of(words)).as("%s in a replay", concluding).matches(run -> run.code() == 0,
                    "exits with 0");
            faults(claim).forEach((name, fault) -> {
                replayed.replay(fault);
                assertThat(CommandRun.of(words)).as("%s with %s", concluding, name).matches(
                        run -> run.code() == 1 || run.code() == 4,
                        "exits with 1 or 4");
            });
        }
    }

    @Test
    void theManualListsEveryClaim() throws Exception {
        StringBuilder table = new StringBuilder("| Claim | Verdict | Needs evidence that |\n|---|---|---|\n");
        for (Claim claim : claims()) {
            table.append("| `%s` | %s | %s |\n".formatted(claim.id(), claim.affirmed(),
                    claim.checks().stream().map(check -> check.title() + switch (check.kind()) {
                        case SAMPLE -> " (*sample*)";
                        case ACCEPTABLE -> " (*loss* `" + check.id() + "`)";
                        case COMPLETE, ESSENTIAL -> "";
                    }).collect(Collectors.joining("; "))));
        }
        new GeneratedDocument("../internals/claims.md", getClass()).checkTable("claims", table.toString());
    }
}
