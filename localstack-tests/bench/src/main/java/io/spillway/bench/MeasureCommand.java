package io.spillway.bench;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(name = "measure", mixinStandardHelpOptions = true,
        description = "Starts the packaged appliance on fresh data directories, measures it, and writes a report.")
final class MeasureCommand implements Callable<Integer> {
    /** What can be measured. */
    enum Part {
        /** PUT and GET at three sizes, each PUT beside the plain disk. */
        SIZES,
        /** PUT and GET compared with an earlier build; only on request. */
        EARLIER,
        /** The dashboard over a million objects; only if asked for. */
        PAGES,
        /** The mount beside s3fs and rclone. */
        MOUNT,
        /** The first call, the overhead and the event rate of functions. */
        FUNCTIONS,
        /** Many objects in one container. */
        MANY,
        /** One large object through a small heap. */
        LARGE,
        /** Start and memory of an appliance at rest. */
        IDLE,
        /** The effect of tiering on client latency. */
        USERS,
        /** Transfers across a long line, beside rclone; only if asked for. */
        LINE,
        /** A real tree to the cloud and back, beside restic; only if asked for. */
        TREE,
        /** An offload of many small files, and two more with few changes, beside restic; only if asked for. */
        NIGHTLY,
        /** Offload, free-source and put-back on a local disk and over SMB, beside rclone; only if asked for. */
        SHARES,
        /** History, continuous protection, rollback and restore; only if asked for. */
        PROTECT,
        /** The time from an empty machine to the first file, beside restic; only if asked for. */
        RECOVERY,
        /** PUT, listing and backup of a huge bucket beside a small one; only if asked for. */
        HUGE,
        /** Moves and recalls beside very many tiered objects; only if asked for. */
        ARCHIVE,
        /** Very many buckets; only if asked for. */
        BUCKETS,
        /** Site replication and failover; only on request. */
        SITES,
        /** Three nodes beside one, and the loss of one of them; only if asked for. */
        NODES,
        /** The work of a PUT on three, six and nine nodes; only if asked for. */
        SCALE,
        /** PUT and GET against MinIO; only if asked for. */
        MINIO,
        /** The rebuild rate after the loss of a volume; only on request. */
        REPAIR,
        /** The plan of an import with 1 ms added to each file-system call. */
        IMPORT_WALK,
        /** The survey of a share beside du; only if asked for. */
        SURVEY,
        /** A policy's first and repeated passes over one container; only if asked for, since to fill it takes long. */
        POLICY,
        /** A year of imports, tiering and expiration; only if asked for. */
        SOAK
    }

    @Option(names = "--launcher", required = true, description = "the appliance's launcher: ./spillway")
    private Path launcher = Path.of("");
    @Option(names = "--work", required = true,
            description = "a folder on the disk to measure; what is made there is removed")
    private Path work = Path.of("");
    @Option(names = "--report", required = true, description = "the files to write, without .md and .csv")
    private Path report = Path.of("");
    @Option(names = "--command", defaultValue = "bench measure",
            description = "the command line to quote in the report")
    private String command = "";
    @Option(names = "--label", defaultValue = "unknown", description = "what is measured, such as a commit")
    private String label = "";
    @Option(names = "--only", split = ",",
            description = "some of: ${COMPLETION-CANDIDATES}; default: SIZES, MANY, LARGE, IDLE and USERS")
    private Set<Part> parts = EnumSet.of(Part.SIZES, Part.MANY, Part.LARGE, Part.IDLE, Part.USERS);
    @Mixin
    private LineOptions line = new LineOptions();
    @Mixin
    private TreeOptions tree = new TreeOptions();
    @Mixin
    private ShareTransfers.Options shares = new ShareTransfers.Options();
    @Mixin
    private RecoveryOptions recovery = new RecoveryOptions();
    @Option(names = "--protect-rows", split = ",",
            description = "for the part PROTECT: some of ${COMPLETION-CANDIDATES}; default: all")
    private Set<Protection.Row> protectRows = EnumSet.allOf(Protection.Row.class);
    @Option(names = "--protect-objects", split = ",", defaultValue = "1000000,10000",
            description = "for the part PROTECT: the sizes of its buckets; default: ${DEFAULT-VALUE}")
    private List<Long> protectObjects = List.of();
    @Option(names = "--protect-seconds", defaultValue = "120",
            description = "for the part PROTECT: duration of the rows POINT and ROUNDS; default: ${DEFAULT-VALUE}")
    private int protectSeconds;
    @Option(names = "--earlier",
            description = "for the parts EARLIER and RECOVERY: ./spillway of a checkout that was built")
    private Optional<Path> earlier = Optional.empty();
    @Option(names = "--rclone", defaultValue = "rclone",
            description = "for the parts LINE and SHARES: the program; default: ${DEFAULT-VALUE}")
    private Path rclone = Path.of("");

    @Option(names = "--minio", defaultValue = "minio",
            description = "for the parts MINIO, LINE, TREE, SHARES and PROTECT: the server program; default: ${DEFAULT-VALUE}")
    private Path minio = Path.of("");

    @Option(names = "--nodes", defaultValue = "3",
            description = "for the part MINIO: nodes on each side; default: ${DEFAULT-VALUE}")
    private int nodes;

    @Option(names = "--encrypted", description = "for the part MINIO: both sides encrypt every object at rest")
    private boolean encrypted;

    @Option(names = "--storage-policy",
            description = "for the part MINIO: such as erasure(2+1); also measures GET with one node stopped")
    private Optional<String> storagePolicy = Optional.empty();

    @Option(names = "--rounds", defaultValue = "3", description = "default: ${DEFAULT-VALUE}")
    private int rounds;
    @Option(names = "--buckets", defaultValue = "100000",
            description = "for the part BUCKETS; default: ${DEFAULT-VALUE}")
    private int buckets;
    @Option(names = "--seconds", defaultValue = "10",
            description = "duration of each load in SIZES and each quiet period in USERS; default: ${DEFAULT-VALUE}")
    private int seconds;
    @Option(names = "--objects",
            description = "number of objects; default: 100000 for MANY and SITES, 20000 for REPAIR, 1000000 for SOAK"
                    + " and SURVEY, 10000 for SHARES, 500000 for NIGHTLY, 10000000 for POLICY, HUGE and ARCHIVE")
    private Optional<Long> objects = Optional.empty();
    @Option(names = "--large", defaultValue = "5GiB", description = "the large object; default: ${DEFAULT-VALUE}")
    private Size large = new Size(0);
    @Option(names = "--moved",
            description = "objects that move; default: 10000 for ARCHIVE, 50000 for USERS, and 16 of 64 MiB for SITES")
    private Optional<Long> moved = Optional.empty();
    @Option(names = "--warm-up", defaultValue = "180",
            description = "seconds of small requests before anything is measured; default: ${DEFAULT-VALUE}")
    private int warmUp;
    @Option(names = "--minutes", defaultValue = "150",
            description = "timeout of the whole run; default: ${DEFAULT-VALUE}")
    private int minutes;
    @Option(names = "--java-options", defaultValue = Launcher.AS_ON_2_GIB,
            description = "JVM options of the appliance in profile normal; default: ${DEFAULT-VALUE}")
    private String javaOptions = "";

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (parts.contains(Part.EARLIER) && earlier.filter(Files::isRegularFile).isEmpty()) {
            System.err.println(earlier.map(named -> named + " is not a file. ").orElse("")
                    + "The part earlier needs the launcher of the other build; name it by --earlier DIR/spillway");
            return 2;
        }
        if (!line.isValid()) {
            System.err.println("The part line needs positive rates and times, and a --size of at least 1MiB");
            return 2;
        }
        if (parts.contains(Part.TREE) && !tree.isValid()) {
            System.err.println("The part tree needs a folder as --tree, and scales above 0 and up to "
                    + FileTree.MAX_SCALE);
            return 2;
        }
        if (!recovery.isValid()) {
            System.err.println("The part recovery needs positive counts");
            return 2;
        }
        if (parts.contains(Part.SOAK) && objects.filter(count -> count < Soak.MIN_FILES).isPresent()) {
            System.err.println("The part soak needs --objects of at least " + Soak.MIN_FILES);
            return 2;
        }
        Deadline.exitAfter(Duration.ofMinutes(minutes));
        Files.createDirectories(work);
        Path folder = Files.createTempDirectory(work, "bench-");
        Report table = new Report();
        try {
            Testbed bed = new Testbed(Launcher.normal(launcher, javaOptions), folder,
                    Duration.ofSeconds(warmUp));
            List<String> notes = notes(bed);
            // All rounds of a part, then the next: the last one removes many files, which makes others slow to make.
            for (Part part : parts) {
                for (int round = 1; round <= rounds; round++) {
                    System.out.println("round " + round + " of " + rounds + ": " + part);
                    scenario(part, bed, round).runRound(table);
                    // Write after each round, so that results survive a later failure.
                    write(table, notes);
                }
            }
        } finally {
            Folders.remove(folder);
        }
        System.out.println("wrote " + report + ".md and " + report + ".csv");
        return table.errors() == 0 ? 0 : 1;
    }

    private Scenario scenario(Part part, Testbed bed, int round) {
        return switch (part) {
            case SIZES -> new Sizes(bed, Duration.ofSeconds(seconds));
            case EARLIER -> new EarlierBuild(bed, Launcher.normal(earlier.orElseThrow(), javaOptions));
            case FUNCTIONS -> new FunctionRuns(bed);
            case MOUNT -> new FileSystems(bed, objects.orElse(10_000L));
            case PAGES -> new DashboardPages(bed, objects.orElse(1_000_000L));
            case MANY -> new OneContainer(bed, objects.orElse(100_000L));
            case LARGE -> new LargeObject(bed, large);
            case IDLE -> new Idle(bed);
            case USERS -> new TieringUnderLoad(bed, moved.orElse(50_000L), Duration.ofSeconds(seconds));
            case LINE -> new LineTransfers(line.smallProfile ? bed.small() : bed, line, minio, rclone, tree.profiler);
            case TREE -> new TreeTransfers(line.smallProfile ? bed.small() : bed, tree, line, minio);
            case NIGHTLY -> new NightlyRuns(line.smallProfile ? bed.small() : bed, round,
                    Math.toIntExact(objects.orElse(500_000L)), line, tree, minio);
            case SHARES -> new ShareTransfers(line.smallProfile ? bed.small() : bed, shares,
                    Math.toIntExact(objects.orElse(10_000L)), line, tree, minio, rclone);
            case PROTECT -> new Protection(bed, line.shape(), minio, protectRows, protectObjects,
                    Duration.ofSeconds(protectSeconds));
            case RECOVERY -> new Recovery(bed, recovery, line.shape(), minio, tree.restic,
                    earlier.map(script -> Launcher.normal(script, javaOptions)));
            case HUGE -> new HugeBucket(bed, objects.orElse(10_000_000L), Duration.ofSeconds(seconds));
            case ARCHIVE -> new LargeArchive(bed, objects.orElse(10_000_000L), moved.orElse(10_000L));
            case BUCKETS -> new ManyBuckets(bed, buckets, Duration.ofSeconds(seconds));
            case SITES -> new SecondSite(bed, objects.orElse(100_000L), moved.orElse(16L));
            case NODES -> new SeveralNodes(bed, Duration.ofSeconds(seconds));
            case SCALE -> new ScaleOut(bed, objects.orElse(3_240L));
            case MINIO -> new MinioComparison(bed, minio, nodes, storagePolicy, encrypted, Duration.ofSeconds(seconds));
            case REPAIR -> new LostVolume(bed, objects.orElse(20_000L));
            case IMPORT_WALK -> new SlowWalk(bed, tree.source);
            case SURVEY -> new SurveyWalk(bed, objects.orElse(1_000_000L));
            case SOAK -> new Soak(bed, objects.orElse(1_000_000L));
            case POLICY -> new RepeatedPass(bed, objects.orElse(10_000_000L));
        };
    }

    private void write(Report table, List<String> notes) throws IOException {
        Files.writeString(Path.of(report + ".md"), table.markdown(notes));
        Files.writeString(Path.of(report + ".csv"), table.csv());
    }

    private List<String> notes(Testbed bed) throws IOException, InterruptedException {
        List<String> version = bed.launcher().run(List.of("node", "version")).lines().toList();
        return List.of(LocalDate.now(ZoneOffset.UTC) + ", commit " + label + ", " + String.join(", ", version),
                Machine.describe(work), "made by `" + command + "`, every round on fresh data directories",
                "appliance in " + bed.launcher().describe()
                        + ", over loopback; rows that say -Xmx128m or small in profile small",
                "every byte of every GET is compared with what was put");
    }

    /** Ends a hung run, so that an unresponsive server cannot occupy the machine. */
    private static final class Deadline {
        /** The exit code that coreutils' {@code timeout} uses. */
        private static final int TIMED_OUT = 124;

        private Deadline() {}

        /** Ends this process, and by its shutdown hooks those that it started, unless it has ended before. */
        static void exitAfter(Duration time) {
            Thread.ofPlatform().daemon().name("deadline").start(() -> {
                try {
                    Thread.sleep(time);
                } catch (InterruptedException _) {
                    return;
                }
                System.err
                        .println("timed out after " + time.toMinutes()
                                + " minutes; raise --minutes if it was not hanging");
                System.exit(TIMED_OUT);
            });
        }
    }

    /** Describes the hardware and system software in one line. */
    private static final class Machine {
        private Machine() {}

        static String describe(Path disk) throws IOException {
            return "%d cores (%s), %s of memory, Linux %s, %s on %s, Java %s".formatted(
                    Runtime.getRuntime().availableProcessors(), field(Path.of("/proc/cpuinfo"), "model name"),
                    field(Path.of("/proc/meminfo"), "MemTotal"), System.getProperty("os.version"),
                    Files.getFileStore(disk).type(), Files.getFileStore(disk).name(),
                    System.getProperty("java.runtime.version"));
        }

        private static String field(Path file, String name) throws IOException {
            List<String> lines = Files.readAllLines(file);
            return lines.stream().filter(line -> line.startsWith(name)).map(line -> line.split(":", 2)[1].strip())
                    .findFirst().orElse("unknown");
        }
    }
}
