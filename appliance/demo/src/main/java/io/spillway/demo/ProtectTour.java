package io.spillway.demo;

import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;

import io.spillway.cluster.api.text.Plural;
import io.spillway.demo.ObjectReader.MissingObjectException;
import io.spillway.demo.ObjectReader.ObjectName;
import io.spillway.demo.ObjectReader.StoredObject;
import io.spillway.demo.SourceFiles.Limits;

/**
 * One node and one target outlive a client that destroys files, and then the loss of the node. Each step runs the
 * commands that it prints. The tour fails unless every file is intact, and every write before the published recovery
 * point.
 */
record ProtectTour(Terminal terminal, SingleNode node, SourceFiles source) implements Tour {
    /** Enough files to raise the alarm for mass overwrites, and few enough to be copied in one round. */
    static final Limits LIMITS = new Limits(120, Limits.DEFAULT.bytes(), Limits.DEFAULT.largest());
    private static final String BUCKET = "documents";
    /** The history orders changes by the millisecond, so the attack starts a little later than the rollback time. */
    private static final Duration PAUSE = Duration.ofMillis(250);
    private static final String POLICY = """
            apiVersion: spillway/v1
            policy: protect
            applies: { account: default, containers: [%s] }
            protect: { target: %s, every: 10s, history: 7d }
            """.formatted(BUCKET, DemoPolicy.TARGET);

    @Override
    public String run() throws Exception {
        Narration narration = terminal.narration();
        narration.runStep("Start a node", () -> node.start());
        List<StoredObject> files = narration.runStep("Upload files to a bucket, and protect it", this::protect);
        Instant intact = narration.runStep("Scramble and delete the files, as ransomware would",
                () -> simulateRansomware(appliance().s3(), files));
        narration.runStep("Get the files as they were, beside the damaged bucket", () -> export(files, intact));
        narration.runStep("Roll the bucket back", () -> {
            terminal.printAndRun("bucket", "rollback", BUCKET, "--to", intact, "--yes", "--wait");
            verifyObjects(appliance().s3(), files);
            if (appliance().s3().list(BUCKET).size() != files.size()) {
                throw new DemoException("the rollback has left objects that the bucket did not have");
            }
        });
        narration.runStep("Test the recovery, as the node does every week, and write the report", () -> {
            node.awaitProtection(BUCKET, "a recovery point after " + intact,
                    bucket -> bucket.recoveryPoint() != null && bucket.recoveryPoint().isAfter(intact));
            terminal.printAndRun("backup", "test", "--from", DemoPolicy.TARGET);
            terminal.printAndRun("backup", "report", "--html", terminal.folder().recoveryReport());
        });
        var load = new JournalLoad(BUCKET);
        Instant point = narration.runStep("Destroy the node while a client writes", () -> destroy(load));
        narration.runStep("Restore it from the target and the recovery key", node::restore);
        narration.runStep("Verify all writes up to the recovery point", () -> {
            verifyObjects(appliance().s3(), files);
            narration.printLine(load.verify(appliance().s3(), point));
        });
        return "Every write before the recovery point survived.";
    }

    private List<StoredObject> protect() throws Exception {
        List<StoredObject> files = appliance().s3().putAll(BUCKET, source.files(), terminal.narration());
        terminal.narration().printParagraph("Uploaded %s to s3://%s.".formatted(Plural.count(files.size(), "file"),
                BUCKET));
        node.addEncryptedTarget();
        terminal.writePolicy(POLICY);
        terminal.printAndRun("policy", "apply", terminal.folder().policy(), "--yes");
        node.awaitProtection(BUCKET, "a history", bucket -> bucket.history() != null);
        return files;
    }

    /** Returns the last moment at which all was intact. */
    private Instant simulateRansomware(S3Connection s3, List<StoredObject> files) throws Exception {
        Instant intact = Instant.now().truncatedTo(ChronoUnit.MILLIS);
        Thread.sleep(PAUSE);
        ParallelTasks.forEach(IntStream.range(0, files.size()).boxed().toList(), number -> {
            if (number % 3 == 0) {
                s3.delete(files.get(number).name());
            } else {
                s3.put(files.get(number).name(), JournalLoad.randomBytes(number));
            }
        });
        s3.put(new ObjectName(BUCKET, "PAY-TO-GET-YOUR-FILES-BACK"), JournalLoad.randomBytes(0));
        terminal.narration()
                .printParagraph("A client deleted a third of the files, overwrote the rest, and left a ransom note.");
        terminal.printAndRun("bucket", "history", "activity", BUCKET);
        return intact;
    }

    private void export(List<StoredObject> files, Instant intact) throws Exception {
        Path folder = terminal.folder().exported();
        terminal.printAndRun("bucket", "export", BUCKET, folder, "--as-of", intact, "--wait");
        for (StoredObject file : files) {
            try (InputStream bytes = Files.newInputStream(folder.resolve(file.name().key()))) {
                if (!Fingerprint.of(bytes, file.size()).equals(file.fingerprint())) {
                    throw new DemoException("the export of " + file.name() + " differs from the upload");
                }
            }
        }
        terminal.narration().printLine(Plural.count(files.size(), "file") + " exported as they were");
    }

    private void verifyObjects(S3Connection s3, List<StoredObject> files) throws DemoException, InterruptedException {
        ParallelTasks.forEach(files, file -> {
            try {
                if (!s3.readWhole(file.name(), file.size()).equals(file.fingerprint())) {
                    throw new DemoException(file.name() + " differs from the upload");
                }
            } catch (MissingObjectException e) {
                throw new DemoException(file.name() + " is missing", e);
            }
        });
        terminal.narration().printLine(Plural.count(files.size(), "file") + " read back: 0 lost, 0 changed");
    }

    /** Returns the last recovery point that the node published. */
    private Instant destroy(JournalLoad load) throws Exception {
        try (load) {
            Instant busy = load.start(appliance().s3());
            terminal.narration()
                    .printParagraph("The client keeps writing until a recovery point covers some of its writes.");
            node.awaitProtection(BUCKET, "a recovery point after " + busy,
                    bucket -> bucket.recoveryPoint() != null && bucket.recoveryPoint().isAfter(busy));
            terminal.printAndRun("bucket", "protection", BUCKET);
            Instant point = Objects.requireNonNull(node.fetchProtectionStatus(BUCKET).recoveryPoint());
            load.requireRunning();
            node.destroy();
            return point;
        }
    }

    @Override
    public ApplianceChild appliance() {
        return node.appliance();
    }

    @Override
    public void printNextSteps() throws DemoException, InterruptedException {
        appliance().printAddresses(terminal.narration(), terminal.commands());
    }

    @Override
    public void close() {
        node.close();
    }
}
