package io.spillway.demo;

import java.nio.file.Files;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.spillway.admin.AdminClient;
import io.spillway.admin.ProtectionAnswer;
import io.spillway.admin.TargetAnswer;
import io.spillway.cluster.api.file.FileTrees;
import io.spillway.cluster.api.text.Plural;
import io.spillway.demo.ApplianceChild.Launch;
import io.spillway.demo.DemoPolicy.DemoRule;
import io.spillway.demo.ObjectDoor.MissingObjectException;
import io.spillway.demo.ObjectDoor.ObjectName;
import io.spillway.demo.ObjectDoor.StoredObject;

/**
 * One node and one target outlive a client that destroys files, and then the loss of the node. Each step runs the commands that it
 * prints. The tour fails unless every file is intact, and every write before the published recovery point.
 */
final class ProtectTour implements AutoCloseable {
    private static final String BUCKET = "documents";
    /** Enough for a wave, and copied in one round. */
    static final int MAX_FILES = 120;
    /** Several rounds, on a machine that does much else. */
    private static final Duration TIMEOUT = Duration.ofMinutes(3);
    private static final Duration POLL = Duration.ofMillis(250);
    private static final String POLICY = """
            apiVersion: spillway/v1
            policy: protect
            applies: { account: default, containers: [%s] }
            protect: { target: %s, every: 10s, history: 7d }
            """.formatted(BUCKET, DemoRule.TARGET);

    private final Narration narration;
    private final CommandText commands;
    private final DemoFolder folder;
    private final Children children;
    private final DemoCloud cloud;
    private final Terminal terminal;
    private final List<ApplianceChild> started = new ArrayList<>();

    ProtectTour(Narration narration, CommandText commands, DemoFolder folder, Children children, DemoCloud cloud) {
        this.narration = narration;
        this.commands = commands;
        this.folder = folder;
        this.children = children;
        this.cloud = cloud;
        this.terminal = new Terminal(narration, commands, folder);
    }

    /** Returns the restored appliance. */
    ApplianceChild give(SourceFiles source) throws Exception {
        ApplianceChild first = narration.step("Start the appliance", this::start);
        List<StoredObject> files = narration.step("Put files in a bucket, and protect it",
                () -> protect(first, source));
        Instant intact = narration.step("Scramble and delete the files, as ransomware would",
                () -> attack(first.s3(), files));
        narration.step("Roll the bucket back", () -> {
            terminal.show("bucket", "rollback", BUCKET, "--to", intact, "--yes", "--wait");
            compare(first.s3(), files);
            if (first.s3().list(BUCKET).size() != files.size()) {
                throw new DemoException("the rollback has left objects that the bucket did not have");
            }
        });
        var load = new JournalLoad(BUCKET);
        Instant point = narration.step("Destroy the node while a client writes", () -> destroy(first, load));
        ApplianceChild restored = narration.step("Restore on an empty folder, from the target and the recovery key",
                this::restore);
        narration.step("Compare up to the recovery point", () -> {
            compare(restored.s3(), files);
            narration.line(load.verify(restored.s3(), point));
        });
        return restored;
    }

    private ApplianceChild start() throws Exception {
        Launch launch = Launch.on(folder);
        narration.command(commands.spillway(launch.arguments().toArray()));
        started.add(ApplianceChild.start(children, launch));
        return started.getLast();
    }

    private List<StoredObject> protect(ApplianceChild appliance, SourceFiles source) throws Exception {
        List<StoredObject> files = appliance.s3().putAll(BUCKET, source.files(), narration);
        narration.line("%s in s3://%s".formatted(Plural.count(files.size(), "file"), BUCKET));
        Object[] add = withTarget("target", "add", DemoRule.TARGET, "--encryption", "on", "--json");
        narration.command(
                commands.spillway(Stream.concat(Stream.of(add), Stream.of("--data", folder.appliance())).toArray()));
        Files.writeString(
                Files.createFile(folder.recoveryKey(),
                        PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------"))),
                AdminClient.read(terminal.run(add), TargetAnswer.class).recoveryKey() + "\n");
        narration.line("The recovery key that it shows is kept in " + commands.shorten(folder.recoveryKey()));
        Files.writeString(folder.policy(), POLICY);
        narration.command("cat " + commands.command(folder.policy()));
        narration.line(POLICY);
        terminal.show("policy", "apply", folder.policy(), "--yes");
        await("a history", bucket -> bucket.history() != null);
        return files;
    }

    /** Returns the last moment at which all was intact. */
    private Instant attack(S3Door s3, List<StoredObject> files) throws Exception {
        Instant intact = Instant.now().truncatedTo(ChronoUnit.MILLIS);
        // The history tells changes apart by the millisecond.
        Thread.sleep(POLL);
        Crowd.each(IntStream.range(0, files.size()).boxed().toList(), number -> {
            if (number % 3 == 0) {
                s3.delete(files.get(number).name());
            } else {
                s3.put(files.get(number).name(), JournalLoad.noise(number));
            }
        });
        s3.put(new ObjectName(BUCKET, "PAY-TO-GET-YOUR-FILES-BACK"), JournalLoad.noise(0));
        narration.line("A third of the files are deleted, the others hold noise, and there is a ransom note.");
        terminal.show("bucket", "history", "activity", BUCKET);
        return intact;
    }

    private void compare(S3Door s3, List<StoredObject> files) throws DemoException, InterruptedException {
        Crowd.each(files, file -> {
            try {
                if (!s3.readWhole(file.name(), file.size()).equals(file.fingerprint())) {
                    throw new DemoException(file.name() + " has other bytes than were put");
                }
            } catch (MissingObjectException e) {
                throw new DemoException(file.name() + " is missing", e);
            }
        });
        narration.line(Plural.count(files.size(), "file") + " read back: 0 lost, 0 changed");
    }

    /** Returns the last recovery point that the node published. */
    private Instant destroy(ApplianceChild appliance, JournalLoad load) throws Exception {
        ProtectionAnswer last;
        try (load) {
            Instant busy = load.start(appliance.s3());
            narration.line("The client writes on, until the recovery point has passed some of its writes.");
            await("a recovery point after " + busy,
                    bucket -> bucket.recoveryPoint() != null && bucket.recoveryPoint().isAfter(busy));
            terminal.show("bucket", "protection", BUCKET);
            last = protection();
            load.requireRunning();
            narration.command("kill -9 " + appliance.process().process().pid());
            appliance.kill();
        }
        narration.command(commands.command("rm", "-r", folder.appliance()));
        FileTrees.delete(folder.appliance());
        return Objects.requireNonNull(last.recoveryPoint());
    }

    private ApplianceChild restore() throws Exception {
        terminal.show(withTarget("backup", "restore", "--yes", "--recovery-key", folder.recoveryKey(), "--from",
                DemoRule.TARGET));
        return start();
    }

    private ProtectionAnswer protection() throws Exception {
        return AdminClient.read(terminal.run("bucket", "protection", BUCKET, "--json"), ProtectionAnswer.class);
    }

    private void await(String what, Predicate<ProtectionAnswer> reached) throws Exception {
        long end = System.nanoTime() + TIMEOUT.toNanos();
        while (!reached.test(protection())) {
            if (System.nanoTime() - end > 0) {
                throw new DemoException("the bucket did not get %s within %d minutes; the log is %s".formatted(what,
                        TIMEOUT.toMinutes(), folder.log()));
            }
            Thread.sleep(POLL);
        }
    }

    private Object[] withTarget(Object... words) {
        return Stream.concat(Stream.of(words), cloud.options().stream()).toArray();
    }

    @Override
    public void close() {
        started.forEach(ApplianceChild::close);
    }
}
