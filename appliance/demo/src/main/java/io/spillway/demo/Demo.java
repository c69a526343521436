package io.spillway.demo;

import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.BiFunction;
import java.util.stream.Stream;

import io.spillway.appliance.command.SpillwayCommand;
import io.spillway.demo.ApplianceChild.Launch;
import io.spillway.demo.DemoPolicy.DemoRule;
import io.spillway.demo.SourceFiles.Limits;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The command {@code demo}: starts the appliance and its cloud, gives the tour, and leaves no process behind. */
@Command(name = "demo", description = {
        "Gives a tour of the appliance on real files, in some minutes and a folder of its own.",
        "Files come in over S3, a policy moves the cold ones to a cloud, every read answers the same bytes,"
                + " also after the appliance was killed in the middle. Each step prints the command that does it by hand.",
        "With --from and files older than 30 days, the folder is imported with its real ages, priced, tiered by the real clock,"
                + " read back and exported. That needs disk space for three copies of it.",
        "With --sites 2, a second appliance follows the first and takes over when that is killed."
                + " With --from too, the folder is tiered, both sites are lost, and it is restored from the target and compared.",
        "With --nodes 3, three nodes are one appliance, and any of them may fail. With --nodes 6, they grow to six.",
        "Then the appliance stays up until Ctrl-C."}, footer = {"%nExamples:", "  spillway demo",
                "  spillway demo --from ~/Pictures", "  spillway demo --sites 2",
                "  spillway demo --exit --cloud localstack"})
public final class Demo implements Callable<Integer> {
    private enum Cloud {
        DIRECTORY, LOCALSTACK, B2, AZURE
    }

    @Option(names = "--data", paramLabel = "DIR", defaultValue = "spillway-demo", description = "The folder for all that the demo makes (default: ./${DEFAULT-VALUE}); what an earlier demo made there is replaced.")
    private Path data = Path.of("");

    @Option(names = "--from", paramLabel = "DIR", description = "The folder whose files are taken in (default: the project's own tree). They are only read.")
    private Optional<Path> from = Optional.empty();

    @Option(names = "--cloud", paramLabel = "CLOUD", defaultValue = "directory", description = "directory, a folder that stands for a cloud; localstack, S3 on this machine, which needs Python 3.13; b2, a simulator of Backblaze B2, which needs Python 3.11 or later; or azure, the emulator Azurite, which needs Node 22 or micromamba (default: ${DEFAULT-VALUE}).")
    private Cloud cloud = Cloud.DIRECTORY;

    @Option(names = "--sites", paramLabel = "NUMBER", defaultValue = "1", description = "2 shows a pair of sites instead: one is lost, and the other one goes on.")
    private int sites;

    @Option(names = "--nodes", paramLabel = "NUMBER", defaultValue = "1", description = "3 shows three nodes that are one appliance instead: one is killed, another one is lost, and clients notice nothing. 6 grows them to six under load, and loses one.")
    private int nodes;

    @Option(names = "--functions", description = "Shows functions instead: thumbnails, tags, a policy that tiers by tag, and a chargeback report.")
    private boolean functions;
    @Option(names = "--protect", description = "Shows protection instead: scrambled and deleted files are rolled back, and a node that is destroyed under load is restored from its target.")
    private boolean protect;

    @Option(names = "--exit", description = "End after the tour, with code 0 if all was as promised.")
    private boolean exit;

    /** The project's folder, which the launcher knows. */
    private final Optional<Path> home = Optional.ofNullable(System.getProperty("spillway.home")).map(Path::of);
    private final CommandText commands = new CommandText(Path.of("").toAbsolutePath(), home);
    private final Narration narration;
    private final PrintWriter err;

    private Demo(PrintWriter out, PrintWriter err) {
        this.narration = new Narration(out, err);
        this.err = err;
    }

    static void main(String[] arguments) {
        PrintWriter out = new PrintWriter(System.out, true, StandardCharsets.UTF_8);
        PrintWriter err = new PrintWriter(System.err, true, StandardCharsets.UTF_8);
        System.exit(SpillwayCommand.commandLine(out, err, new Demo(out, err)).execute(arguments));
    }

    @Override
    public Integer call() throws Exception {
        try {
            run();
            return 0;
        } catch (DemoException e) {
            err.println("spillway: " + e.getMessage());
            return 1;
        }
    }

    private void run() throws Exception {
        if (sites != 1 && sites != 2) {
            throw new DemoException("--sites " + sites + " is not possible; write 1 or 2");
        }
        if (nodes != 1 && nodes != 3 && nodes != 6) {
            throw new DemoException("--nodes " + nodes + " is not possible; write 1, 3 or 6");
        }
        if (sites + nodes > 2 && cloud != Cloud.DIRECTORY || sites == 2 && nodes > 1) {
            throw new DemoException(
                    "the demos of two sites and of several nodes stand alone; leave out --cloud, or one of the two");
        }
        if (protect && (functions || sites + nodes > 2)) {
            throw new DemoException(
                    "--protect shows one node and its target; leave out --functions, --sites and --nodes");
        }
        if (functions) {
            tourOfFunctions();
            return;
        }
        Path source = from.or(() -> home).map(path -> path.toAbsolutePath().normalize())
                .orElseThrow(() -> new DemoException("no folder to take files from: name one with --from"));
        if (protect) {
            tourOfProtection(source);
            return;
        }
        if (from.isPresent() && sites == 2 && Files.isDirectory(source)) {
            try (Stream<Path> entries = Files.list(source)) {
                if (entries.findAny().isEmpty()) {
                    throw new DemoException(source + " is empty; name another folder with --from");
                }
            }
            tourOfDisasters(source.toRealPath());
            return;
        }
        Optional<Duration> age = from.isPresent() && sites + nodes == 2 ? ArchiveTour.ageFor(source) : Optional.empty();
        if (age.isPresent()) {
            tourOfArchive(source.toRealPath(), age.get());
            return;
        }
        SourceFiles files = SourceFiles.under(source, Limits.DEFAULT);
        if (files.files().isEmpty()) {
            throw new DemoException(
                    "there is no file to take in under " + source + "; name another folder with --from");
        }
        if (sites + nodes == 2 && files.files().stream().noneMatch(file -> file.rule() == DemoRule.REST)) {
            throw new DemoException("no file under " + source + " would move by the demo's policy, "
                    + "which keeps what is small or ends in .md; name another folder with --from");
        }
        DemoFolder folder = DemoFolder.take(data.toAbsolutePath().normalize());
        narration.line("""
                files     %,d from %s
                left out  %s
                folder    %s, with the appliance's log""".formatted(files.files().size(), source,
                files.leftOutText(Limits.DEFAULT), commands.shorten(folder.path())));
        try (Children children = Children.bound()) {
            try {
                if (sites == 2) {
                    tourOfTwoSites(children, folder, files);
                } else if (nodes > 1) {
                    tourOfCluster(children, folder, files);
                } else {
                    tour(children, folder, files);
                }
            } catch (Exception e) {
                children.awaitEndIfSignalled();
                throw e;
            }
        }
    }

    private void tourOfFunctions() throws Exception {
        if (sites + nodes > 2 || from.isPresent()) {
            throw new DemoException(
                    "--functions draws its own pictures on one node; leave out --from, --sites and --nodes");
        }
        Path examples = home
                .orElseThrow(
                        () -> new DemoException("the examples are in the project's folder; run ./spillway demo there"))
                .resolve("functions/examples/wasm");
        DemoFolder folder = DemoFolder.take(data.toAbsolutePath().normalize());
        narration.line("folder    %s, with the appliance's log".formatted(commands.shorten(folder.path())));
        onOneNode(folder, (remote, appliance) -> new FunctionsTour(new Terminal(narration, commands, folder), remote,
                appliance, examples)::give);
    }

    private void tourOfArchive(Path source, Duration age) throws Exception {
        DemoFolder folder = DemoFolder.take(data.toAbsolutePath().normalize());
        narration.line("""
                archive   %s, which is only read
                folder    %s, with the appliance's log""".formatted(source, commands.shorten(folder.path())));
        onOneNode(folder, (remote,
                appliance) -> new ArchiveTour(narration, commands, folder, remote, appliance, source, age)::give);
    }

    private void tourOfDisasters(Path source) throws Exception {
        DemoFolder folder = DemoFolder.take(data.toAbsolutePath().normalize());
        narration.line("""
                archive   %s, which is only read
                folder    %s, with the logs""".formatted(source, commands.shorten(folder.path())));
        try (Children children = Children.bound()) {
            try (DisasterTour tour = new DisasterTour(narration, commands, folder, children, source)) {
                ApplianceChild restored = tour.give();
                narration.line("\nThe tour is over after %s: nothing tiered was lost, nothing was changed."
                        .formatted(narration.soFar()));
                stayUp(children, folder, restored);
            } catch (Exception e) {
                children.awaitEndIfSignalled();
                throw e;
            }
        }
    }

    private void tourOfProtection(Path source) throws Exception {
        SourceFiles files = SourceFiles.under(source,
                new Limits(ProtectTour.MAX_FILES, Limits.DEFAULT.bytes(), Limits.DEFAULT.largest()));
        if (files.files().isEmpty()) {
            throw new DemoException(
                    "there is no file to take in under " + source + "; name another folder with --from");
        }
        DemoFolder folder = DemoFolder.take(data.toAbsolutePath().normalize());
        narration.line("""
                files     from %s, which is only read
                folder    %s, with the appliance's log""".formatted(source, commands.shorten(folder.path())));
        try (Children children = Children.bound()) {
            try (var tour = new ProtectTour(narration, commands, folder, children, startCloud(children, folder))) {
                ApplianceChild restored = tour.give(files);
                narration.line("\nThe tour is over after %s: nothing before the recovery point was lost."
                        .formatted(narration.soFar()));
                stayUp(children, folder, restored);
            } catch (Exception e) {
                children.awaitEndIfSignalled();
                throw e;
            }
        }
    }

    private void stayUp(Children children, DemoFolder folder, ApplianceChild appliance) throws Exception {
        if (!exit) {
            narration.line(
                    "dashboard  %s\nS3         %s, with the keys in %s\n\nThe appliance stays up until Ctrl-C."
                            .formatted(appliance.pages(), appliance.s3Address(),
                                    commands.shorten(folder.credentials())));
            children.stayWith(appliance.process());
            throw new DemoException("the appliance has ended by itself; its log is " + folder.log());
        }
    }

    private void onOneNode(DemoFolder folder, BiFunction<DemoCloud, ApplianceChild, Narration.Work> tour)
            throws Exception {
        try (Children children = Children.bound()) {
            try {
                DemoCloud remote = startCloud(children, folder);
                try (ApplianceChild appliance = narration.step("Start the appliance", () -> start(children, folder))) {
                    tour.apply(remote, appliance).run();
                    narration.line("\nThe tour is over after %s: nothing was lost, nothing was changed.".formatted(
                            narration.soFar()));
                    stayUp(children, folder, appliance);
                }
            } catch (Exception e) {
                children.awaitEndIfSignalled();
                throw e;
            }
        }
    }

    private void tourOfTwoSites(Children children, DemoFolder folder, SourceFiles files) throws Exception {
        try (TwoSites pair = TwoSites.start(narration, commands, folder, children)) {
            pair.give(files);
            narration.line("\nThe tour is over after %s: nothing was lost for good, nothing was changed.".formatted(
                    narration.soFar()));
            if (!exit) {
                pair.sayWhatToTry();
                children.stayWith(pair.primary());
                throw new DemoException("site lyon has ended by itself; its log is "
                        + folder.siteLog(DemoFolder.SECOND_SITE));
            }
        }
    }

    private void tourOfCluster(Children children, DemoFolder folder, SourceFiles files) throws Exception {
        try (ClusterTour tour = nodes == 3
                ? new ThreeNodes(narration, commands, folder, children)
                : new SixNodes(narration, commands, folder, children)) {
            tour.give(files);
            narration.line("\nThe tour is over after %s: nothing was lost, nothing was changed.".formatted(
                    narration.soFar()));
            if (!exit) {
                tour.sayWhatToTry();
                children.stayWith(tour.first());
                throw new DemoException("node 1 has ended by itself; its log is " + folder.nodeLog(1));
            }
        }
    }

    private void tour(Children children, DemoFolder folder, SourceFiles files) throws Exception {
        DemoCloud remote = startCloud(children, folder);
        ApplianceChild first = narration.step("Start the appliance", () -> start(children, folder));
        Tour tour = new Tour(narration, commands, folder, remote, Instant.now());
        try (ApplianceChild appliance = tour.give(first, children, files)) {
            narration.line("\nThe tour is over after %s: nothing was lost, nothing was changed.".formatted(
                    narration.soFar()));
            if (!exit) {
                tour.sayWhatToTry(appliance);
                children.stayWith(appliance.process());
                throw new DemoException("the appliance has ended by itself; its log is " + folder.log());
            }
        }
    }

    private DemoCloud startCloud(Children children, DemoFolder folder) throws Exception {
        return switch (cloud) {
            case DIRECTORY -> DemoCloud.inFolder(folder);
            case LOCALSTACK -> narration.step("Start LocalStack (the first time it is installed, about a minute)",
                    () -> DemoCloud.localStack(children, folder, home));
            case B2 -> narration.step("Start the simulator of Backblaze B2 (the first time it is installed)",
                    () -> DemoCloud.b2(children, folder, home));
            case AZURE -> narration.step("Start Azurite, the emulator of Azure (the first time it is installed)",
                    () -> DemoCloud.azure(children, folder, home));
        };
    }

    private ApplianceChild start(Children children, DemoFolder folder) throws Exception {
        Launch launch = Launch.on(folder).with(functions ? List.of("--set", "prices.disks=20") : List.of());
        narration.command(commands.spillway(launch.arguments().toArray()));
        ApplianceChild appliance = ApplianceChild.start(children, launch);
        narration.line("S3 at %s, administration at %s".formatted(appliance.s3Address(), appliance.adminAddress()));
        return appliance;
    }
}
