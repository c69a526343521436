package io.spillway.appliance.wiring;

import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.spillway.admin.AdminClient;
import io.spillway.admin.BackgroundJobAnswer;
import io.spillway.admin.BackupAnswer;
import io.spillway.admin.BillAnswer;
import io.spillway.admin.WorkState;
import io.spillway.admin.call.AccessCalls;
import io.spillway.admin.call.JobCalls;
import io.spillway.admin.call.PolicyCalls;
import io.spillway.admin.call.S3Calls;
import io.spillway.admin.call.TargetCalls;
import io.spillway.appliance.command.SpillwayCommand;
import io.spillway.appliance.configuration.Configuration;
import io.spillway.cluster.api.account.Secret;
import io.spillway.cluster.datadirectory.AdminToken;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

import static org.assertj.core.api.Assertions.assertThat;

/** What long work reports, and what it holds up, when it is in trouble. Isolated, because an appliance takes over the process's logging. */
@Isolated
@Tag("slow")
class JobOutcomesTest {
    /** Random, so that its copy in a target is known by its size. */
    private static final String FILM = new Random(1).ints(120_000, 'a', 'z').mapToObj(Character::toString)
            .collect(Collectors.joining());

    @TempDir
    private static Path folder;
    private static Appliance appliance;
    private static AdminClient admin;

    @BeforeAll
    static void start() throws Exception {
        appliance = Appliance.start(new Configuration.Builder().dataDirectory(folder.resolve("data").toString())
                .s3("127.0.0.1:0").adminAddress("127.0.0.1:0").set("tier.release-grace=0s").build(), "test", Map.of(),
                Clock.systemUTC(), Optional.empty());
        admin = AdminClient.at(appliance.admin(), AdminToken.read(appliance.data()), Optional.empty());
    }

    @AfterAll
    static void stop() {
        admin.close();
        appliance.close();
    }

    @Test
    void aRecallWaitsForAnUnreachableTarget() throws Exception {
        tier("far", "0s");
        Files.move(folder.resolve("far"), folder.resolve("away"));
        run("object recall far --prefix a --yes");

        assertThat(await(newest("recall"), job -> job.outcome().equals("waiting")).problem()).contains("target far");

        Files.move(folder.resolve("away"), folder.resolve("far"));
        run("target probe far");
        assertThat(await(newest("recall"), job -> job.problem() == null).outcome()).isIn("running", "done");
    }

    @Test
    void aRecallOfLostObjectsEndsWithErrors() throws Exception {
        tier("lost", "0s");
        try (Stream<Path> files = ChangingTree.files(folder.resolve("lost"))) {
            List<Path> copies = files.filter(file -> file.toFile().length() > FILM.length() / 2).toList();
            assertThat(copies).isNotEmpty();
            for (Path copy : copies) {
                Files.delete(copy);
            }
        }
        run("object recall lost --prefix a --yes");

        BackgroundJobAnswer job = await(newest("recall"), BackgroundJobAnswer::ended);
        assertThat(job.outcome()).as("%s", job).isEqualTo("done with errors");
        assertThat(job.progress()).isEqualTo("0 of 2 objects");
    }

    @Test
    void aRecallIsNoErrorOfThePolicyRun() throws Exception {
        tier("wanted", "7d");
        run("object recall wanted --prefix a --yes --wait");

        assertThat(await("policy:wanted:1", BackgroundJobAnswer::ended).outcome()).isEqualTo("done");
    }

    @Test
    void blockedImportsQueueNoOtherTransfer() throws Exception {
        List<String> blocked = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            bucket("default", "full" + i);
            run("bucket quota full" + i + " --bytes 1KiB");
            blocked.add(startImport("full" + i));
            await(blocked.getLast(), job -> String.valueOf(job.problem()).contains("do not fit"));
        }

        assertThat(await(startImport("free"), BackgroundJobAnswer::ended).outcome()).isEqualTo("done");

        for (int i = 0; i < 3; i++) {
            run("bucket quota full" + i + " --bytes none");
        }
        for (String id : blocked) {
            assertThat(await(id, BackgroundJobAnswer::ended).outcome()).isEqualTo("done");
        }
    }

    @Test
    void anObjectThatWasNotCopiedIsNoProgress() throws Exception {
        bucket("default", "newer");
        admin.execute(S3Calls.send("PUT", "newer", "a", "", "written by a client"));

        BackgroundJobAnswer job = await(startImport("newer"), BackgroundJobAnswer::ended);

        assertThat(job.outcome()).isEqualTo("done with errors");
        assertThat(job.failures()).isOne();
        assertThat(job.progress()).isEqualTo("1 of 2 objects");
    }

    @Test
    void aDeadLetterIsNoProgress() throws Exception {
        bucket("default", "letters");
        admin.execute(S3Calls.send("PUT", "letters", "a", "", FILM));
        // (module (memory (export "memory") 1) (func (export "_start") unreachable))
        Path module = Files.write(folder.resolve("trap.wasm"), HexFormat.of().parseHex("0061736d01000000010401600000"
                + "030201000503010001071302066d656d6f72790200065f737461727400000a05010300000b"));
        run("function deploy --name trap --retries 0 " + module);
        run("function batch trap letters --yes");

        BackgroundJobAnswer job = await(newest("batch"), BackgroundJobAnswer::ended);

        assertThat(job.outcome()).isEqualTo("done with errors");
        assertThat(job.progress()).isEqualTo("0 of 1 object");
    }

    @Test
    void anEstimateIsInTheCurrencyOfItsTargets() throws Exception {
        for (String currency : List.of("eur", "usd")) {
            Path policy = policy(currency, "0s");
            run("target prices set " + currency + " --storage 1048576 --currency " + currency);
            BillAnswer bill = AdminClient.read(run("policy simulate --json " + policy), BillAnswer.class);
            assertThat(bill.currency()).isEqualToIgnoringCase(currency);
            assertThat(bill.total().complete()).isTrue();
        }
        Path both = Files.writeString(folder.resolve("both.yaml"), """
                apiVersion: spillway/v1
                policy: both
                applies: { containers: [eur] }
                rules:
                  - { name: one, when: 'object.key == "a1"', then: { tier: usd } }
                  - { name: two, when: 'object.key == "a2"', then: { tier: eur } }
                """);

        BillAnswer bill = AdminClient.read(run("policy simulate --json " + both), BillAnswer.class);

        assertThat(bill.currency()).isEqualTo("USD");
        assertThat(bill.total().complete()).isFalse();
        assertThat(bill.warnings()).anyMatch(warning -> warning.contains("target eur are in EUR"));
    }

    /** A writer to a folder opens its lock first, and a pipe blocks it there. */
    @Test
    void aPausedBackupKeepsNoOldProgramWaiting() throws Exception {
        run("target add slow --recovery-key " + SuppliedKey.FILE + " --type directory --path "
                + folder.resolve("slow"));
        Path lock = folder.resolve("slow/.spillway/lock");
        Files.delete(lock);
        assertThat(new ProcessBuilder("mkfifo", lock.toString()).start().waitFor()).isZero();
        try {
            String id = admin.call(TargetCalls.startBackup("slow")).backup();
            run("job pause " + id);

            BackupAnswer backup = admin.call(TargetCalls.backup(id));
            assertThat(backup.state()).isEqualTo(WorkState.FAILED);
            assertThat(backup.problem()).contains("spillway job resume " + id);
        } finally {
            try (FileChannel _ = FileChannel.open(lock, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
                Files.delete(lock);
            }
        }
    }

    @Test
    void stalledZipDownloadsBlockNoOtherAccount() throws Exception {
        List<InputStream> downloads = new ArrayList<>();
        try {
            for (String account : List.of("lab", "sales", "legal")) {
                var key = admin.call(AccessCalls.createKey(Map.of("account", account)));
                bucket(account, account);
                // More than the sockets buffer.
                for (int i = 0; i < 30; i++) {
                    admin.execute(S3Calls.send("PUT", account, "d/" + i, "", FILM.repeat(6)));
                }
                downloads.add(admin.with(new Secret("s3:" + key.accessKeyId() + ":" + key.secretAccessKey()), Map.of())
                        .open(S3Calls.archive(account, "", List.of(), List.of("d/"))));
            }
            assertThat(downloads.getLast().readAllBytes().length).isGreaterThan(180 * FILM.length());
        } finally {
            for (InputStream download : downloads) {
                download.close();
            }
        }
    }

    private static String startImport(String bucket) throws Exception {
        Path files = Files.createDirectory(folder.resolve(bucket));
        for (String name : List.of("a", "b")) {
            Files.setLastModifiedTime(Files.writeString(files.resolve(name), FILM), FileTime.fromMillis(1L << 40));
        }
        run("bucket import --yes " + files + " " + bucket);
        return newest("import");
    }

    private static void tier(String name, String keepLocal) throws Exception {
        run("policy apply --yes " + policy(name, keepLocal));
        run("policy run " + name + " --wait");
        await(() -> admin.call(PolicyCalls.run(name, 1)).rules().getFirst().states(),
                Map.of(keepLocal.equals("0s") ? "released" : "committed", 2L)::equals);
    }

    /** Makes a bucket with two objects, a target and a policy's file, all of this name. */
    private static Path policy(String name, String keepLocal) throws Exception {
        bucket("default", name);
        for (String key : List.of("a1", "a2")) {
            admin.execute(S3Calls.send("PUT", name, key, "", FILM));
        }
        run("target add " + name + " --recovery-key " + SuppliedKey.FILE + " --type directory --path "
                + folder.resolve(name));
        return Files.writeString(folder.resolve(name + ".yaml"), """
                apiVersion: spillway/v1
                policy: %1$s
                applies: { containers: [%1$s] }
                rules: [{ name: all, when: object.size > 0, then: { tier: %1$s%2$s } }]
                """.formatted(name, keepLocal.equals("0s") ? "" : ", keep: { local: " + keepLocal + " }"));
    }

    private static void bucket(String account, String name) throws Exception {
        admin.execute(S3Calls.send(Map.of("method", "PUT", "account", account, "bucket", name)));
    }

    private static String newest(String kind) throws Exception {
        return Stream.of(admin.call(JobCalls.list(Map.of("kind", kind))))
                .max(Comparator.comparing(BackgroundJobAnswer::begun)).orElseThrow().id();
    }

    private static BackgroundJobAnswer await(String id, Predicate<BackgroundJobAnswer> condition) throws Exception {
        return await(() -> admin.call(JobCalls.show(id)), condition);
    }

    private static <T> T await(Callable<T> read, Predicate<T> condition) throws Exception {
        Instant deadline = Instant.now().plus(Duration.ofMinutes(3));
        T now = read.call();
        while (!condition.test(now)) {
            assertThat(Instant.now()).as("%s", now).isBefore(deadline);
            Thread.sleep(100);
            now = read.call();
        }
        return now;
    }

    private static String run(String command) {
        var out = new StringWriter();
        var err = new StringWriter();
        int code = SpillwayCommand.run(new PrintWriter(out), new PrintWriter(err),
                (command + " --data " + appliance.data()).split(" "));
        assertThat(code).as("%s: %s%s", command, out, err).isZero();
        return out.toString();
    }
}
