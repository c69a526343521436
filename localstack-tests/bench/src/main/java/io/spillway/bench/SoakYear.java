package io.spillway.bench;

import java.io.File;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.StringJoiner;
import java.util.function.LongPredicate;

import io.spillway.bench.Measurement.Figure;

import static io.spillway.bench.SoakClient.BODY;
import static io.spillway.bench.SoakNode.require;

/**
 * Twelve monthly batches of files, each from its import until its last byte has left the target. Two of three
 * neighbouring files expire early, so that every pack is compacted. A stage that did not happen ends the run with an
 * exception.
 */
final class SoakYear {
    static final int MONTHS = 12;
    static final String TOTAL = "all stages";
    static final String CPU = "CPU of the appliance";
    private static final int STEPS_A_MONTH = 3;
    /** Longer than each grace period of seven days. */
    private static final Duration STEP = Duration.ofDays(365).dividedBy(MONTHS * STEPS_A_MONTH);

    private static final String POLICY = """
            apiVersion: spillway/v1
            policy: soak
            applies: { containers: [soak] }
            brake: 100%
            protect: { target: cold, every: 10s, history: 7d }
            rules:
              - { name: drafts, when: 'object.age > days(35) && object.extension == "draft"', then: { expire: {} } }
              - { name: finals, when: 'object.age > days(95)', then: { expire: {} } }
              - { name: cold, when: 'object.age > days(15)', then: { tier: cold } }
            """;
    // The age of a batch, in steps, by which the policy and the grace periods have had each effect.
    private static final int TIERED = 3;
    private static final int DRAFTS_EXPIRED = 4;
    private static final int COMPACTED = 9;
    private static final int ALL_EXPIRED = 10;
    private static final int ERASED = 14;

    private static final int FINAL_ONE_IN = 3;
    private static final int FILES_A_FOLDER = 1000;
    private static final int FILES_A_CLIENT_WRITE = 100;
    private static final int READERS = 8;
    /** Only the second half of the year is timed: the code is compiled, and the bucket has its full size. */
    private static final int TIMED_MONTHS = 6;

    private final SoakNode node;
    private final long batch;
    private final long clientWrites;
    /** For each batch, the packs that the target had once it was protected. */
    private final List<Set<File>> firstPacks = new ArrayList<>();
    private final Map<SoakGauge, List<Double>> samples = new EnumMap<>(SoakGauge.class);
    private final Map<String, Double> microsPerFile = new LinkedHashMap<>();
    private int step;

    private interface Stage {
        void run() throws IOException, InterruptedException;
    }

    SoakYear(SoakNode node, long batch) {
        this.node = node;
        this.batch = batch;
        this.clientWrites = Math.max(SoakClient.KEYS, batch / FILES_A_CLIENT_WRITE);
    }

    Map<SoakGauge, List<Double>> samples() {
        return samples;
    }

    Map<String, Double> microsPerFile() {
        return microsPerFile;
    }

    void run() throws IOException, InterruptedException {
        node.configure(POLICY);
        for (step = 0; step <= (MONTHS - 1) * STEPS_A_MONTH + ERASED; step++) {
            ProcessUsage before = ProcessUsage.of(node.appliance().pid());
            // The client rests while the clock moves, which would time its request out.
            node.advance(STEP);
            if (hasBatchOfAge(0)) {
                fillShare(batchOfAge(0));
            }
            try (var _ = new SoakClient(node, MONTHS * batch + step * clientWrites, clientWrites)) {
                timed(TOTAL, this::work);
            } catch (IOException e) {
                throw new IOException("day " + STEP.multipliedBy(step).toDays() + " of the soak: " + e.getMessage(), e);
            }
            // An unprotected write would keep what has expired since for another step.
            node.awaitRecoveryPoint();
            charge(CPU, ProcessUsage.of(node.appliance().pid()).since(before).cpuSeconds());
            node.awaitMetric("spillway_objects", liveObjects());
            if (hasBatchOfAge(STEPS_A_MONTH - 1)) {
                sample();
            }
        }
        long left = SoakNode.bytes(node.packs().stream());
        require(left < COMPACTED * clientWrites * BODY.size(),
                "all files have expired, but packs still have " + left + " bytes, more than the client explains");
        node.requireCleanAudit();
    }

    private void work() throws IOException, InterruptedException {
        timed("tier and expire", node::runPolicy);
        if (hasBatchOfAge(0)) {
            Set<File> before = node.packs();
            timed("import", () -> node.importShare("month-" + batchOfAge(0), batch));
            timed("protect", node::awaitRecoveryPoint);
            firstPacks.add(node.packs());
            long added = SoakNode.bytes(firstPacks.getLast().stream().filter(pack -> !before.contains(pack)));
            require(added >= batch * BODY.size(),
                    "the batch has a recovery point, but new packs have only " + added + " bytes");
        }
        timed("compact and collect", node::awaitCollection);
        if (hasBatchOfAge(TIERED)) {
            timed("read", () -> readFromTarget(batchOfAge(TIERED), _ -> true));
        }
        if (hasBatchOfAge(COMPACTED)) {
            // A pack of very few files may be mostly alive, and then waits for its deadline.
            long left = SoakNode.bytes(firstPacks.get(batchOfAge(COMPACTED)).stream());
            require(left < batch * BODY.size() / 10, left + " bytes of packs were not compacted");
            timed("read", () -> readFromTarget(batchOfAge(COMPACTED), SoakYear::isFinal));
        }
    }

    private boolean hasBatchOfAge(int age) {
        return step >= age && (step - age) % STEPS_A_MONTH == 0 && batchOfAge(age) < MONTHS;
    }

    private int batchOfAge(int age) {
        return (step - age) / STEPS_A_MONTH;
    }

    private long liveObjects() {
        long live = SoakClient.KEYS;
        for (int age = 0; age < ALL_EXPIRED; age++) {
            if (hasBatchOfAge(age)) {
                live += age < DRAFTS_EXPIRED ? batch : Math.ceilDiv(batch, FINAL_ONE_IN);
            }
        }
        return live;
    }

    private static boolean isFinal(long file) {
        return file % FINAL_ONE_IN == 0;
    }

    private static String name(long file) {
        return "%05d/%08d.%s".formatted(file / FILES_A_FOLDER, file, isFinal(file) ? "final" : "draft");
    }

    /** Overwrites the last batch in place: deleting many files would slow the appliance's file system. */
    private void fillShare(int month) throws IOException {
        for (long file = 0; file < batch; file++) {
            Path path = node.share().resolve(name(file));
            if (file % FILES_A_FOLDER == 0) {
                Files.createDirectories(path.getParent());
            }
            try (FileChannel channel = FileChannel.open(path, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
                for (long offset = 0; offset < BODY.size();) {
                    offset += channel.write(BODY.piece(month * batch + file, offset));
                }
            }
            // An import takes an object's age from this time, and reads it past the preloaded library.
            Files.setLastModifiedTime(path, FileTime.from(node.now()));
        }
    }

    private void readFromTarget(int month, LongPredicate exists) throws IOException, InterruptedException {
        String metric = "spillway_target_read_bytes_total";
        double before = node.appliance().metric(metric);
        Measurement read = new Load("read", READERS, batch, Duration.ofDays(1), OptionalLong.empty())
                .run(() -> reader(node.connect(), month, exists));
        require(read.operations() == batch, "reads of batch " + month + " failed; the errors are above");
        double fetched = node.appliance().metric(metric) - before;
        require(fetched >= read.bytes(), "only %.0f of %d bytes came from the target".formatted(fetched, read.bytes()));
    }

    private Load.Client reader(S3Connection s3, int month, LongPredicate exists) {
        return new Load.Client() {
            @Override
            public long run(long file) throws IOException {
                String path = "/" + SoakNode.BUCKET + "/month-" + month + "/" + name(file);
                if (exists.test(file)) {
                    SoakClient.verify(s3, path, month * batch + file);
                    return BODY.size();
                }
                require(s3.get(path, "", (_, _) -> {}).status() == 404, path + " has not expired");
                return 0;
            }

            @Override
            public void close() throws IOException {
                s3.close();
            }
        };
    }

    private void sample() throws IOException, InterruptedException {
        StringJoiner line = new StringJoiner(", ", "month " + (batchOfAge(0) + 1) + ": ", "");
        for (SoakGauge gauge : SoakGauge.values()) {
            double value = gauge.sample(node, liveObjects() * BODY.size());
            samples.computeIfAbsent(gauge, _ -> new ArrayList<>()).add(value);
            line.add(gauge + " " + Figure.format(value));
        }
        System.out.println(line);
    }

    private void timed(String name, Stage stage) throws IOException, InterruptedException {
        long begun = System.nanoTime();
        stage.run();
        charge(name, (System.nanoTime() - begun) / 1e9);
    }

    private void charge(String name, double seconds) {
        int month = batchOfAge(0);
        if (month >= MONTHS - TIMED_MONTHS && month < MONTHS) {
            microsPerFile.merge(name, seconds * 1e6 / (TIMED_MONTHS * batch), Double::sum);
        }
    }
}
