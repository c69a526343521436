package io.spillway.demo;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;

import io.spillway.appliance.command.SpillwayCommand;
import io.spillway.demo.SourceFiles.Limits;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The command {@code demo}: chooses a tour, runs it, and leaves no process behind. */
@Command(name = "demo", description = {
        "Runs a guided tour on real files, in about a minute. It needs no cloud account.",
        "The tour imports a folder, prices a policy at AWS, Azure and B2, tiers the files encrypted through a crash,"
                + " destroys the node, restores it from the target, and compares every file.",
        "Each step prints its commands. The node then stays up until Ctrl-C."},
        footer = {"%nExamples:",
                "  spillway demo", "  spillway demo --from ~/Pictures", "  spillway demo --sites 2",
                "  spillway demo --exit --cloud localstack"})
public final class Demo implements Callable<Integer> {
    /** Nodes that live for seconds spend more on the optimizing compiler than it saves them. */
    private static final List<String> SHORT_LIVED_JVM = List.of("-XX:TieredStopAtLevel=1");

    private enum Cloud {
        DIRECTORY, LOCALSTACK, B2, AZURE
    }

    @Option(names = "--data", paramLabel = "DIR", defaultValue = "spillway-demo", description = "The demo's working"
            + " folder (default: ./${DEFAULT-VALUE}). The files of an earlier demo there are replaced.")
    private Path data = Path.of("");

    @Option(names = "--from", paramLabel = "DIR", description = "Survey, offload, free and put back a copy of"
            + " up to 2,000 files and 256 MiB from this folder, which is only read. Other tours take"
            + " their files from it.")
    private Optional<Path> from = Optional.empty();

    @Option(names = "--cloud", paramLabel = "CLOUD", defaultValue = "directory", description = "The target: directory,"
            + " a local folder; localstack, an S3 simulator (needs Python 3.13); b2, a Backblaze B2 simulator (Python"
            + " 3.14 or later); or azure, the emulator Azurite (Node 26 or micromamba). Default: ${DEFAULT-VALUE}.")
    private Cloud cloud = Cloud.DIRECTORY;

    @Option(names = "--sites", paramLabel = "NUMBER", defaultValue = "1", description = "2 shows site failover"
            + " instead. With --from, both sites are then lost, and the files are restored from the target.")
    private int sites;

    @Option(names = "--nodes", paramLabel = "NUMBER", defaultValue = "1", description = "3 shows leader failover and"
            + " the replacement of a node instead. 6 grows three nodes to six under load, and loses one.")
    private int nodes;

    @Option(names = "--functions", description = "Show functions instead: thumbnails, tags, tiering by tag, and a"
            + " chargeback report.")
    private boolean functions;

    @Option(names = "--protect", description = "Show protection instead: scrambled and deleted files are rolled back,"
            + " and a node that is destroyed under load is restored from its target.")
    private boolean protect;

    @Option(names = "--exit", description = "Stop after the tour, with exit code 0 if every check passed.")
    private boolean exit;

    /** The checkout, as the launcher names it. */
    private final Optional<Path> home = Optional.ofNullable(System.getProperty("spillway.home")).map(Path::of);
    private final CommandText commands = new CommandText(Path.of("").toAbsolutePath(), home);
    private final Narration narration;

    private Demo(PrintWriter out, PrintWriter err) {
        this.narration = new Narration(out, err);
    }

    static void main(String[] arguments) {
        PrintWriter out = new PrintWriter(System.out, true, StandardCharsets.UTF_8);
        PrintWriter err = new PrintWriter(System.err, true, StandardCharsets.UTF_8);
        System.exit(SpillwayCommand.commandLine(out, err, new Demo(out, err)).execute(arguments));
    }

    @Override
    public Integer call() throws Exception {
        // The user's own folder may be large enough to need the optimizing compiler for encryption.
        try (Children children = Children.withShutdownHook(from.isPresent() ? List.of() : SHORT_LIVED_JVM)) {
            checkOptions();
            try (Tour tour = prepareTour(children)) {
                run(tour, children);
            } catch (Exception e) {
                children.awaitEndIfSignalled();
                throw e;
            }
            return 0;
        } catch (DemoException e) {
            narration.err().println("spillway: " + e.getMessage());
            return 1;
        }
    }

    private void checkOptions() throws DemoException, IOException {
        if (sites != 1 && sites != 2) {
            throw new DemoException("--sites must be 1 or 2, not " + sites);
        }
        if (nodes != 1 && nodes != 3 && nodes != 6) {
            throw new DemoException("--nodes must be 1, 3 or 6, not " + nodes);
        }
        boolean severalNodes = sites > 1 || nodes > 1;
        if ((severalNodes && cloud != Cloud.DIRECTORY) || (sites > 1 && nodes > 1)) {
            throw new DemoException("--sites, --nodes and --cloud cannot be combined; choose one");
        }
        if (protect && (functions || severalNodes)) {
            throw new DemoException("--protect cannot be combined with --functions, --sites or --nodes");
        }
        if (functions && (severalNodes || from.isPresent())) {
            throw new DemoException("--functions cannot be combined with --from, --sites or --nodes");
        }
        if (from.isPresent() && !Files.isDirectory(from.get())) {
            throw new DemoException(from.get() + " is not a folder; name another with --from");
        }
        if (from.isPresent() && Files.exists(data) && from.get().toRealPath().startsWith(data.toRealPath())) {
            throw new DemoException(from.get() + " is in the demo's working folder, whose files are replaced;"
                    + " name another with --from or --data");
        }
    }

    /** Checks the source before it replaces the files of an earlier demo. */
    private Tour prepareTour(Children children) throws Exception {
        if (functions) {
            Path examples = checkout().resolve("core-cluster/functions/examples/wasm");
            Terminal terminal = openFolder();
            return new FunctionsTour(terminal, singleNode(terminal, children), examples);
        }
        if (protect) {
            SourceFiles files = selectFiles(ProtectTour.LIMITS);
            Terminal terminal = openFolder();
            return new ProtectTour(terminal, singleNode(terminal, children), files);
        }
        if (nodes > 1) {
            SourceFiles files = selectFiles(Limits.DEFAULT);
            return nodes == 3
                    ? new ThreeNodes(openFolder(), children, files)
                    : new SixNodes(openFolder(), children, files);
        }
        if (from.isPresent()) {
            return sites == 2
                    ? prepareDisasterTour(new SourceTree(from.get().toRealPath()), children)
                    : prepareOffloadTour(children);
        }
        if (sites == 2) {
            SourceFiles files = selectFiles(Limits.DEFAULT);
            return TwoSites.start(openFolder(), children, files);
        }
        Terminal terminal = openFolder();
        SourceTree sample = SourceTree.copySample(checkout(), terminal.folder().sample());
        narration.printParagraph("The files are a sample of this checkout's manual and libraries.");
        return new ArchiveTour(terminal, singleNode(terminal, children), sample, DemoPolicy.BY_TYPE);
    }

    private Tour prepareDisasterTour(SourceTree source, Children children) throws Exception {
        if (source.sumFileSizes(_ -> true) == 0) {
            throw new DemoException(source.root() + " holds no data; name another folder with --from");
        }
        narration.printParagraph("The files are those in %s, which the demo only reads.".formatted(source.root()));
        return new DisasterTour(openFolder(), children, source);
    }

    private Tour prepareOffloadTour(Children children) throws Exception {
        SourceFiles files = selectFiles(Limits.DEFAULT);
        if (files.files().stream().allMatch(file -> file.size() == 0)) {
            throw new DemoException("those files hold no data; name another folder with --from");
        }
        Terminal terminal = openFolder();
        ShareCopy copy = ShareCopy.create(files.files(), terminal.folder().sample());
        return new OffloadTour(terminal, singleNode(terminal, children), copy);
    }

    private void run(Tour tour, Children children) throws Exception {
        String verified = tour.run();
        narration.printLine("\n");
        narration.printParagraph("The tour took %s. %s".formatted(narration.elapsed(), verified));
        if (exit) {
            tour.printRestartSteps();
            return;
        }
        tour.printNextSteps();
        narration.printLine("\nThe demo stays up until Ctrl-C.");
        children.awaitExitOrSignal(tour.appliance().process());
        throw new DemoException("a node has stopped unexpectedly; see the logs in " + data);
    }

    private Path checkout() throws DemoException {
        return home.orElseThrow(() -> new DemoException("the demo needs a checkout; run ./spillway demo in one"));
    }

    private SourceFiles selectFiles(Limits limits) throws DemoException {
        Path source = (from.isPresent() ? from.get() : checkout()).toAbsolutePath().normalize();
        SourceFiles files = SourceFiles.scanFolder(source, limits);
        if (files.files().isEmpty()) {
            throw new DemoException("there is no file to upload under " + source + "; name another folder with --from");
        }
        narration.printParagraph("The demo reads %,d files from %s. Skipped: %s.".formatted(files.files().size(),
                source,
                files.describeSkipped(limits)));
        return files;
    }

    private Terminal openFolder() throws DemoException {
        DemoFolder folder = DemoFolder.prepare(data.toAbsolutePath().normalize());
        narration.printParagraph(
                "The demo keeps its data and logs in %s.".formatted(commands.shortenPath(folder.path())));
        return new Terminal(narration, commands, folder);
    }

    private SingleNode singleNode(Terminal terminal, Children children) throws Exception {
        DemoFolder folder = terminal.folder();
        return new SingleNode(terminal, children, switch (cloud) {
            case DIRECTORY -> DemoCloud.inFolder(folder);
            case LOCALSTACK -> narration.runStep("Start LocalStack (the first use installs it, in about a minute)",
                    () -> DemoCloud.localStack(children, folder, home));
            case B2 -> narration.runStep("Start the Backblaze B2 simulator (the first use installs it)",
                    () -> DemoCloud.b2(children, folder, home));
            case AZURE -> narration.runStep("Start Azurite, the Azure emulator (the first use installs it)",
                    () -> DemoCloud.startAzurite(children, folder, home));
        });
    }
}
