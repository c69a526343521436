package io.spillway.appliance.command;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import io.spillway.admin.AdminClient;
import io.spillway.admin.TransferAnswer;
import io.spillway.admin.call.TransferCalls;
import io.spillway.appliance.configuration.Configuration;
import io.spillway.appliance.wiring.Appliance;
import io.spillway.appliance.wiring.ChangingTree;
import io.spillway.cluster.api.FreePorts;
import io.spillway.cluster.datadirectory.AdminToken;

import static org.assertj.core.api.Assertions.assertThat;

/** An appliance in this process, and the short steps from which the tests of verdicts set their scenes. */
final class Scene implements AutoCloseable {
    final Path folder;
    Appliance appliance;
    AdminClient admin;
    /** Values that only the running appliance can tell, by the word that stands for them in a command. */
    final Map<String, String> values = new HashMap<>();
    /** The environment of the next start. */
    Map<String, String> environment;
    private final Configuration configuration;

    Scene(Path folder, String... settings) throws Exception {
        this(folder, Optional.empty(), settings);
    }

    Scene(Path folder, Optional<String> invitation, String... settings) throws Exception {
        this(folder, Map.of(), invitation, settings);
    }

    Scene(Path folder, Map<String, String> environment, Optional<String> invitation, String... settings)
            throws Exception {
        this.folder = folder;
        this.environment = environment;
        // A second site must find this one again after a restart.
        var builder = new Configuration.Builder().dataDirectory(folder.resolve("data").toString())
                .s3("127.0.0.1:" + FreePorts.reserve()).adminAddress("127.0.0.1:0").set("tier.release-grace=0s");
        for (String setting : settings) {
            builder.set(setting.replace("@", folder.toString()));
        }
        configuration = builder.build();
        start(invitation);
    }

    /** Starts the appliance again after {@link #stop}. */
    void restart() throws Exception {
        start(Optional.empty());
    }

    private void start(Optional<String> invitation) throws Exception {
        appliance = Appliance.start(configuration, "test", environment, Clock.systemUTC(), invitation);
        admin = AdminClient.at(appliance.admin(), AdminToken.read(appliance.data()), Optional.empty());
    }

    /** Runs a command, in which {@code @} stands for the scene's folder. */
    CommandRun run(String command) {
        return CommandRun.of((Object[]) words(command + " --data @/data"));
    }

    String[] words(String command) {
        return Stream.of(command.replace("@", folder.toString()).split(" ", -1))
                .map(word -> values.getOrDefault(word, word)).toArray(String[]::new);
    }

    CommandRun must(String command) {
        CommandRun done = run(command);
        assertThat(done.code()).as("%s: %s", command, done).isZero();
        return done;
    }

    /** Returns the first text that the JSON answer of a successful command has in a field. */
    String field(String command, String name) {
        return fieldOf(must(command + " --json"), name);
    }

    static String fieldOf(CommandRun run, String name) {
        return Pattern.compile("\"" + name + "\": ?\"([^\"]*)\"").matcher(run.out()).results().findFirst()
                .orElseThrow(() -> new AssertionError(name + " is missing in " + run)).group(1);
    }

    void write(String name, String text) throws IOException {
        Files.writeString(folder.resolve(name), text);
    }

    /** Applies a policy for the bucket of the same name. */
    void applyPolicy(String name, String lines) throws IOException {
        write(name + ".yaml",
                "apiVersion: spillway/v1\npolicy: %1$s\napplies: { containers: [%1$s] }\n".formatted(name) + lines);
        must("policy apply --yes @/" + name + ".yaml");
    }

    /** Repeats a command until it succeeds. */
    void await(String command) throws InterruptedException {
        await(command, _ -> true);
    }

    /** Repeats a command until it succeeds with the expected output. */
    void await(String command, Predicate<String> expected) throws InterruptedException {
        Instant deadline = Instant.now().plus(Duration.ofMinutes(3));
        for (CommandRun last = run(command); last.code() != 0 || !expected.test(last.out()); last = run(command)) {
            assertThat(Instant.now()).as("%s: %s", command, last).isBefore(deadline);
            Thread.sleep(200);
        }
    }

    /** Makes a folder of old files that do not compress. */
    void share(String name, int files, int size) throws IOException {
        Files.createDirectories(folder.resolve(name));
        for (int i = 0; i < files; i++) {
            byte[] content = new byte[size];
            new Random(i).nextBytes(content);
            Files.setLastModifiedTime(Files.write(folder.resolve(name).resolve("file" + i), content),
                    FileTime.fromMillis(1L << 40));
        }
    }

    /** Adds a target, and a policy that tiers the bucket of the same name to it. */
    void targetWithPolicy(String name) throws IOException {
        must("target add " + name + " --type directory --path @/" + name + "-target --encryption off");
        applyPolicy(name, "rules: [{ name: all, when: object.size > 0, then: { tier: " + name + " } }]");
    }

    /** Imports a new share, and leaves the only copy of its objects in a target. All three have this name. */
    void tieredImport(String name, int files, int size) throws IOException {
        share(name, files, size);
        must("bucket import @/" + name + " " + name + " --wait");
        targetWithPolicy(name);
        must("policy run " + name + " --wait");
    }

    void cancelOpenTransfers() throws Exception {
        for (TransferAnswer job : admin.call(TransferCalls.list())) {
            if (!job.isOver()) {
                admin.execute(TransferCalls.cancel(job.transfer()));
            }
        }
    }

    List<Path> packs(String target) throws IOException {
        try (Stream<Path> files = ChangingTree.files(folder.resolve(target + "-target"))) {
            List<Path> packs = files.filter(file -> file.toString().endsWith(".pack.object")).sorted().toList();
            assertThat(packs).isNotEmpty();
            return packs;
        }
    }

    void stop() {
        admin.close();
        appliance.close();
    }

    @Override
    public void close() {
        stop();
    }
}
