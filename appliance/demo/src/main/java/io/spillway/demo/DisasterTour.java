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
    private final List<ApplianceChild> started = new ArrayList<>();

    DisasterTour(Terminal terminal, Children children, SourceTree source) {
        this.narration = terminal.narration();
        this.commands = terminal.commands();
        this.folder = terminal.folder();
        this.children = children;
        this.source = source;
    }

    @Override
    public String run() throws Exception {
        started.addAll(TwoSites.startSites(narration, commands, folder, children));
        ApplianceChild paris = started.getFirst();
        ApplianceChild lyon = started.getLast();
        narration.step("Give paris a target and a policy, and pair the sites", () -> setUp(lyon));
        long objects = narration.step("Import the folder at paris", () -> {
            long copied = ArchiveTour.importFolder(at(PARIS), source);
            TwoSites.awaitReplication(paris, Instant.now(), 0);
            return copied;
        });
        Set<String> tiered = narration.step("Tier the files", () -> tier(PARIS, paris));
        narration.step("Lose paris, and promote lyon", () -> {
            TwoSites.awaitReplication(paris, Instant.now(), 0);
            paris.kill(narration);
            at(LYON).show("site", "promote", "--lost", "--yes");
        });
        narration.step("Continue tiering at lyon, with the replicated settings", () -> {
            Set<String> there = tier(LYON, lyon);
            if (!there.containsAll(tiered)) {
                throw new DemoException("lyon did not tier all that paris had; its log is " + folder.siteLog(LYON));
            }
            tiered.addAll(there);
            at(LYON).show("backup", "create", "--to", DemoPolicy.TARGET);
        });
        ApplianceChild restored = narration.step("Lose lyon too, and restore from the target", () -> restore(lyon));
        narration.step("Compare every file", () -> compare(restored, objects, tiered));
        return "Every tiered file survived the loss of both sites.";
    }

    private void setUp(ApplianceChild lyon) throws Exception {
        at(PARIS).show(withTarget("target", "add", DemoPolicy.TARGET));
        at(PARIS).writePolicy(DemoPolicy.olderThan(AGE).text());
        at(PARIS).show("policy", "apply", folder.policy(), "--yes");
        narration.command(commands.spillway("site", "invite", "--data", folder.site(LYON)));
        at(PARIS).show("site", "add", LYON, "--endpoint", lyon.s3Address(), "--invitation",
                lyon.administration().inviteSite(), "--as", PARIS, "--share-credentials");
        at(PARIS).show("site", "replicate", "--buckets", "*");
    }

    /** Returns the keys that the site lists as tiered. */
    private Set<String> tier(String name, ApplianceChild site) throws Exception {
        if (source.ageThreshold().isPresent()) {
            at(name).show("policy", "run", DemoPolicy.NAME, "--wait");
        } else {
            narration.line("No file is old enough yet, so the policy runs as of next month.");
            at(name).show("policy", "run", DemoPolicy.NAME, "--wait", "--at", "+" + (AGE.toDays() + 1) + "d");
        }
        Set<String> tiered = new HashSet<>();
        site.s3().eachPage(DemoPolicy.BUCKET, page -> page.forEach((object, seen) -> {
            if (!seen.storageClass().equals(ObjectStat.STANDARD)) {
                tiered.add(object.key());
            }
        }));
        narration.line("Tiered at %s: %s".formatted(name, Plural.count(tiered.size(), "object")));
        return tiered;
    }

    private ApplianceChild restore(ApplianceChild lyon) throws Exception {
        lyon.kill(narration);
        narration.printParagraph("The restore uses only the target and lyon's master key.");
        Terminal terminal = new Terminal(narration, commands, folder);
        terminal.printDataVariable();
        terminal.show(withTarget("backup", "restore", "--yes", "--master-key",
                folder.site(LYON).resolve("master.key"), "--from", DemoPolicy.TARGET));
        Launch launch = Launch.on(folder);
        narration.command(commands.spillway(launch.arguments().toArray()));
        started.add(ApplianceChild.start(children, launch));
        terminal.show("site", "remove", "--yes");
        return started.getLast();
    }

    private void compare(ApplianceChild restored, long objects, Set<String> tiered) throws Exception {
        narration.command(commands.spillway("object", "lost", "--data", folder.appliance()));
        Set<String> lost = new TreeSet<>();
        for (LostAnswer.Lost object : AdminClient.read(
                new Terminal(narration, commands, folder).run("object", "lost", "--json"),
                LostAnswer.Lost[].class)) {
            if (tiered.contains(object.key())) {
                throw new DemoException(object.key() + " was tiered, but is lost");
            }
            lost.add(object.key());
        }
        lost.forEach(key -> narration.line("Never tiered, and lost with the sites: " + key.replaceAll("\\p{Cc}", "?")));
        narration.line(new ArchiveCheck(restored.s3(), source, narration, objects).readBack(lost));
    }

    private Object[] withTarget(Object... words) {
        return DemoCloud.inFolder(folder).withOptions(words);
    }

    private Terminal at(String site) {
        return new Terminal(narration, commands, folder, folder.site(site));
    }

    @Override
    public ApplianceChild appliance() {
        return started.getLast();
    }

    @Override
    public void printNextSteps() throws DemoException, InterruptedException {
        appliance().printAddresses(narration, commands);
    }

    @Override
    public void close() {
        started.forEach(ApplianceChild::close);
    }
}
