package io.spillway.demo;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.spillway.admin.AdminClient;
import io.spillway.admin.SurveyAnswer;
import io.spillway.admin.SurveyAnswer.Scenario;
import io.spillway.cluster.api.text.Plural;
import io.spillway.transfer.ShareNames;

/**
 * Surveys, offloads, frees and puts back a copy of the user's files. It does not know where the originals are. It fails
 * unless the files that leave the copy are as many as the survey said, and all come back intact.
 */
record OffloadTour(Terminal terminal, SingleNode node, ShareCopy share) implements Tour {

    private static final int NOTE_LINES = 15;

    @Override
    public String run() throws Exception {
        Narration narration = terminal.narration();
        narration.printParagraph("Every step works on a copy of those files in %s; yours stay as they are.%s".formatted(
                terminal.commands().shortenPath(share.root()),
                share.backdated() ? " None is 90 days old, so every second copy was dated back by two years." : ""));
        Scenario cold = narration.runStep("Survey: see the saving before anything moves", this::survey);
        narration.runStep("Offload: copy only the cold files to an encrypted target", () -> offload(cold));
        narration.runStep("Free the source: test a restore, then remove what is safe", () -> free(cold));
        narration.runStep("Put back: return the files, and compare them all", () -> {
            terminal.printAndRun("bucket", "put-back", DemoPolicy.BUCKET, share.root(), "--yes", "--wait");
            share.requireIntact();
            narration.printParagraph(Plural.count(share.fingerprints().size(), "file")
                    + " compared by SHA-256 and modification time: 0 lost, 0 changed.");
        });
        return "Every cold file left the copy and came back intact.";
    }

    private Scenario survey() throws Exception {
        List<Object> words = new ArrayList<>(List.of("policy", "survey", share.root()));
        Scenario cold = findSuggestion(words);
        if (cold.files() == 0) {
            terminal.narration()
                    .printParagraph("All old files were read lately, so the tour goes by their last change.");
            words.add("--ignore-access-times");
            cold = findSuggestion(words);
        }
        words.addAll(List.of("--bucket", DemoPolicy.BUCKET, "--target", DemoPolicy.TARGET, "--write-policy",
                terminal.folder().policy(), "--html", terminal.folder().surveyPage()));
        terminal.narration().printCommand(terminal.commands().formatSpillwayCommand(words.toArray()));
        terminal.narration().printLine(terminal.runWithoutNode(words.toArray()));
        return cold;
    }

    private Scenario findSuggestion(List<Object> command) throws Exception {
        String json = terminal.runWithoutNode(Stream.concat(command.stream(), Stream.of("--json")).toArray());
        return AdminClient.read(json, SurveyAnswer.class).suggestedScenario();
    }

    private void offload(Scenario cold) throws Exception {
        node.start();
        node.addEncryptedTarget();

        terminal.showQuietly("node", "folder", "add", share.root());
        terminal.printAndRun("bucket", "offload", share.root(), DemoPolicy.BUCKET, "--policy",
                terminal.folder().policy(),
                "--yes", "--wait");
        var tiered = ArchiveCheck.countTiered(appliance().s3());
        requireAsSurveyed(cold.files(), tiered.objects(), "files were offloaded");
        requireAsSurveyed(cold.bytes(), tiered.bytes(), "bytes were offloaded");
    }

    private void free(Scenario cold) throws Exception {
        Narration narration = terminal.narration();

        terminal.showQuietly("node", "folder", "add", "--free", share.root());
        narration.printParagraph("Files normally wait in a quarantine for a week; the tour skips that wait."
                + " It also frees files that have only just arrived, and accepts what cannot matter for a copy.");
        terminal.printAndRun("bucket", "free-source", share.root(), DemoPolicy.BUCKET,
                "--grace", "0s", "--idle", "0s", "--accept", "access-times,hidden-attributes", "--yes", "--wait");
        List<Path> missing = share.listMissing();
        requireAsSurveyed(cold.files(), missing.size(), "files left the copy");
        Path note = missing.getFirst().resolveSibling(ShareNames.NOTE);
        narration.printCommand(terminal.commands().formatCommand("head", "-" + NOTE_LINES, note));
        narration.printLine(Files.readString(note).lines().limit(NOTE_LINES).collect(Collectors.joining("\n")));
    }

    private void requireAsSurveyed(long expected, long actual, String what) throws DemoException {
        if (expected != actual) {
            throw new DemoException("%,d %s, but the survey said %,d; see %s".formatted(actual, what, expected,
                    terminal.folder().log()));
        }
    }

    @Override
    public ApplianceChild appliance() {
        return node.appliance();
    }

    @Override
    public void printNextSteps() throws DemoException, InterruptedException {
        appliance().printAddresses(terminal.narration(), terminal.commands());
        terminal.narration().printLine("\nThe dashboard's Offload page has the same four steps.");
        printRestartSteps();
    }

    @Override
    public void printRestartSteps() {
        terminal.narration().printParagraph("Open %s for the survey's charts. To survey a whole share, run:"
                .formatted(terminal.commands().shortenPath(terminal.folder().surveyPage())));
        terminal.narration().printCommand(terminal.commands().formatSpillwayCommand("policy", "survey", "DIR"));
    }

    @Override
    public void close() {
        node.close();
    }
}
