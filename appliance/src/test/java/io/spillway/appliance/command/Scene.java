package io.spillway.appliance.command;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Stream;

import io.spillway.admin.AdminClient;
import io.spillway.admin.TransferAnswer;
import io.spillway.admin.call.TransferCalls;
import io.spillway.appliance.configuration.Configuration;
import io.spillway.appliance.wiring.Appliance;
import io.spillway.appliance.wiring.ChangingTree;
import io.spillway.cluster.datadirectory.AdminToken;

import static org.assertj.core.api.Assertions.assertThat;

/** An appliance in this process, and the short steps from which the tests of verdicts set their scenes. */
final class Scene implements AutoCloseable {
    final Path folder;
    final Appliance appliance;
    final AdminClient admin;

    Scene(Path folder) throws Exception {
        this.folder = folder;
        appliance = Appliance.start(new Configuration.Builder().dataDirectory(folder.resolve("data").toString())
                .s3("127.0.0.1:0").adminAddress("127.0.0.1:0").set("tier.release-grace=0s").build(), "test", Map.of(),
                Clock.systemUTC(), Optional.empty());
        admin = AdminClient.at(appliance.admin(), AdminToken.read(appliance.data()), Optional.empty());
    }

    /** Runs a command, in which {@code @} stands for the scene's folder. */
    CommandRun run(String command) {
        return CommandRun.of((Object[]) words(command + " --data @/data"));
    }

    String[] words(String command) {
        return command.replace("@", folder.toString()).split(" ", -1);
    }

    CommandRun must(String command) {
        CommandRun done = run(command);
        assertThat(done.code()).as("%s: %s", command, done).isZero();
        return done;
    }

    /** Repeats a command until it succeeds. */
    void await(String command) throws InterruptedException {
        Instant deadline = Instant.now().plus(Duration.ofMinutes(3));
        for (CommandRun last = run(command); last.code() != 0; last = run(command)) {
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
        Files.writeString(folder.resolve(name + ".yaml"), """
                apiVersion: spillway/v1
                policy: %1$s
                applies: { containers: [%1$s] }
                rules: [{ name: all, when: object.size > 0, then: { tier: %1$s } }]
                """.formatted(name));
        must("policy apply --yes @/" + name + ".yaml");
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

    @Override
    public void close() {
        admin.close();
        appliance.close();
    }
}
