package io.spillway.demo;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

import io.spillway.admin.AdminClient;
import io.spillway.admin.LostAnswer;
import io.spillway.cluster.api.object.ObjectStat;
import io.spillway.cluster.api.text.Plural;
import io.spillway.demo.ApplianceChild.Launch;

/**
 * A real tree outlives the loss of both sites. Each step runs the commands that it prints, and the tour fails unless
 * every file is intact at the end, or was never tiered and is reported as lost.
 */
final class DisasterTour implements Tour {
    private static final String PARIS = DemoFolder.FIRST_SITE;
    private static final String LYON = DemoFolder.SECOND_SITE;
    private static final Duration AGE = Duration.ofDays(30);

    private final Narration narration;
    private final CommandText commands;
    private final DemoFolder folder;
    private final Children children;
    private final SourceTree source;
    private final List<ApplianceChild> startedAppliances = new ArrayList<>();

    DisasterTour(Terminal terminal, Children children, SourceTree source) {
        this.narration = terminal.narration();
        this.commands = terminal.commands();
        this.folder = terminal.folder();
        this.children = children;
        this.source = source;
    }

    @Override
    public String run() throws Exception {
        startedAppliances.addAll(TwoSites.startSites(narration, commands, folder, children));
        ApplianceChild paris = startedAppliances.getFirst();
        ApplianceChild lyon = startedAppliances.getLast();
        narration.runStep("Give paris a target and a policy, and pair the sites", () -> setUp(lyon));
        long objects = narration.runStep("Import the folder at paris", () -> {
            long copied = ArchiveTour.importFolder(terminalForSite(PARIS), source);
            TwoSites.awaitReplication(paris, Instant.now(), 0);
            return copied;
        });
        Set<String> tiered = narration.runStep("Tier the files", () -> runTieringPolicy(PARIS, paris));
        narration.runStep("Lose paris, and promote lyon", () -> {
            TwoSites.awaitReplication(paris, Instant.now(), 0);
            paris.kill(narration);
            terminalForSite(LYON).printAndRun("site", "promote", "--lost", "--yes");
        });
        narration.runStep("Continue tiering at lyon, with the replicated settings", () -> {
            Set<String> there = runTieringPolicy(LYON, lyon);
            if (!there.containsAll(tiered)) {
                throw new DemoException("lyon did not tier all that paris had; its log is " + folder.siteLog(LYON));
            }
            tiered.addAll(there);
            terminalForSite(LYON).printAndRun("backup", "create", "--to", DemoPolicy.TARGET);
        });
        ApplianceChild restored = narration.runStep("Lose lyon too, and restore from the target",
                () -> killAndRestoreSite(lyon));
        narration.runStep("Compare every file", () -> verifyRestoredObjects(restored, objects, tiered));
        return "Every tiered file survived the loss of both sites.";
    }

    private void setUp(ApplianceChild lyon) throws Exception {
        DemoCloud.inFolder(folder).addAsTarget(terminalForSite(PARIS));
        terminalForSite(PARIS).writePolicy(DemoPolicy.olderThan(AGE).text());
        terminalForSite(PARIS).printAndRun("policy", "apply", folder.policy(), "--yes");
        narration.printCommand(commands.formatSpillwayCommand("site", "invite", "--data", folder.siteFolder(LYON)));
        terminalForSite(PARIS).printAndRun("site", "add", LYON, "--endpoint", lyon.s3Address(), "--invitation",
                lyon.administration().inviteSite(), "--as", PARIS, "--share-credentials");
        terminalForSite(PARIS).printAndRun("site", "replicate", "--buckets", "*");
    }

    /** Returns the keys that the site lists as tiered. */
    private Set<String> runTieringPolicy(String name, ApplianceChild site) throws Exception {
        if (source.ageThreshold().isPresent()) {
            terminalForSite(name).printAndRun("policy", "run", DemoPolicy.NAME, "--wait");
        } else {
            narration.printLine("No file is old enough yet, so the policy runs as of next month.");
            terminalForSite(name).printAndRun("policy", "run", DemoPolicy.NAME, "--wait", "--at",
                    "+" + (AGE.toDays() + 1) + "d");
        }
        Set<String> tiered = new HashSet<>();
        site.s3().eachPage(DemoPolicy.BUCKET, page -> page.forEach((object, seen) -> {
            if (!seen.storageClass().equals(ObjectStat.STANDARD)) {
                tiered.add(object.key());
            }
        }));
        narration.printLine("Tiered at %s: %s".formatted(name, Plural.count(tiered.size(), "object")));
        return tiered;
    }

    private ApplianceChild killAndRestoreSite(ApplianceChild lyon) throws Exception {
        lyon.kill(narration);
        narration.printParagraph("The restore uses only the target, the recovery key and lyon's master key.");
        Terminal terminal = new Terminal(narration, commands, folder);
        terminal.printDataVariable();
        terminal.printAndRun(
                withTarget("backup", "restore", "--yes", "--recovery-key", folder.recoveryKey(), "--master-key",
                        folder.siteFolder(LYON).resolve("master.key"), "--from", DemoPolicy.TARGET));
        Launch launch = Launch.forFolder(folder);
        narration.printCommand(commands.formatSpillwayCommand(launch.arguments().toArray()));
        startedAppliances.add(ApplianceChild.start(children, launch));
        terminal.printAndRun("site", "remove", "--yes");
        return startedAppliances.getLast();
    }

    private void verifyRestoredObjects(ApplianceChild restored, long objects, Set<String> tiered) throws Exception {
        narration.printCommand(commands.formatSpillwayCommand("object", "lost", "--data", folder.appliance()));
        Set<String> lost = new TreeSet<>();
        for (LostAnswer.Lost object : AdminClient.read(
                new Terminal(narration, commands, folder).run("object", "lost", "--json"),
                LostAnswer.Lost[].class)) {
            if (tiered.contains(object.key())) {
                throw new DemoException(object.key() + " was tiered, but is lost");
            }
            lost.add(object.key());
        }
        lost.forEach(
                key -> narration.printLine("Never tiered, and lost with the sites: " + key.replaceAll("\\p{Cc}", "?")));
        narration.printLine(new ArchiveCheck(restored.s3(), source, narration, objects).readBack(lost));
    }

    private Object[] withTarget(Object... words) {
        return DemoCloud.inFolder(folder).withOptions(words);
    }

    private Terminal terminalForSite(String site) {
        return new Terminal(narration, commands, folder, folder.siteFolder(site));
    }

    @Override
    public ApplianceChild appliance() {
        return startedAppliances.getLast();
    }

    @Override
    public void printNextSteps() throws DemoException, InterruptedException {
        appliance().printAddresses(narration, commands);
    }

    @Override
    public void close() {
        startedAppliances.forEach(ApplianceChild::close);
    }
}
