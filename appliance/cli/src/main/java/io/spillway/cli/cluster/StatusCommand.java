package io.spillway.cli.cluster;

import java.net.URI;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;

import io.spillway.admin.AdminClient;
import io.spillway.admin.SiteAnswer;
import io.spillway.admin.StatusAnswer;
import io.spillway.admin.StatusAnswer.Account;
import io.spillway.admin.StatusAnswer.Target;
import io.spillway.admin.StatusAnswer.Volume;
import io.spillway.admin.StatusAnswer.Warning;
import io.spillway.admin.TargetState;
import io.spillway.admin.call.ClusterCalls;
import io.spillway.admin.call.SiteCalls;
import io.spillway.cli.common.ActivityWatch;
import io.spillway.cli.common.ClientCommand;
import io.spillway.cli.common.ExitCode;
import io.spillway.cli.protect.ProtectionCommand;
import io.spillway.cli.text.Paragraph;
import io.spillway.cli.text.TextTable;
import io.spillway.cluster.api.text.DataSize;
import picocli.CommandLine.Command;

import static io.spillway.admin.StatusAnswer.orZero;
import static io.spillway.cluster.api.text.Plural.count;

@Command(name = "status", description = {
        "Shows alarms, usage, today's moves and pending work."},
        footer = {
                "%nExamples:", "  spillway status", "  spillway status --data /srv/spillway --json"})
public final class StatusCommand extends ClientCommand {
    /** The text must fit on one screen; --json prints everything. */
    private static final int MAX_ACCOUNTS_SHOWN = 5;
    private static final int MAX_ALARMS_SHOWN = 8;
    private static final DateTimeFormatter TIME_FORMAT = DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm")
            .withZone(ZoneId.systemDefault());

    @Override
    public Integer call() throws Exception {
        try (AdminClient client = appliance.connect()) {
            String status = client.json(ClusterCalls.status());
            String site = answer.json()
                    ? ""
                    : formatSiteRole(client.call(SiteCalls.status()));
            answer.print(status, StatusAnswer.class,
                    known -> formatStatus(known, site, client.address()) + new ActivityWatch(client, _ -> true)
                            .formatRunning());
        }
        return ExitCode.DONE;
    }

    /** Formats the status with the most urgent sections first. */
    private static String formatStatus(StatusAnswer status, String site, URI dashboard) {
        return String.join("\n", "spillway %s serves %s from %s%n".formatted(status.version(), status.s3(),
                status.dataDirectory())
                + (status.swift() == null ? "" : "Swift clients log in at %s%n".formatted(status.swift())) + site,
                formatAlarms(status, dashboard) + formatPaused(status), namespaceNotice(status)
                        + formatLocalStorage(status),
                formatProtection(status) + formatTargets(status));
    }

    private static String formatProtection(StatusAnswer status) {
        StatusAnswer.Protection known = status.protection();
        if (known == null) {
            return "the data at risk if this site is lost is not known yet; see: spillway bucket protection\n\n";
        }
        String text = (known.buckets().isEmpty()
                ? ""
                : ProtectionCommand.table(known.buckets())
                        + "as of " + TIME_FORMAT.format(known.checked())
                        + (known.more() == 0
                                ? ""
                                : "; for %,d more, see: spillway bucket protection".formatted(known.more()))
                        + "\n")
                + (known.unprotected() == 0 ? "" : Paragraph.of(known.exposed()));
        return text.isEmpty() ? "" : text + "\n";
    }

    /** Returns the line with this site's role, which an operator needs first after a disaster. */
    private static String formatSiteRole(SiteAnswer site) {
        return site.name() == null ? "" : SiteCommand.format(site, 0).lines().findFirst().orElse("") + "\n";
    }

    private static String formatAlarms(StatusAnswer status, URI dashboard) {
        if (status.alarms().isEmpty()) {
            return "no alarms\n";
        }
        StringBuilder text = new StringBuilder();
        for (Warning alarm : status.alarms().stream().limit(MAX_ALARMS_SHOWN).toList()) {
            text.append(Paragraph.of("ALARM  ", alarm.effect() + " (" + alarm.severity() + ")"));
            text.append(
                    Paragraph.of("       ", alarm.remedy() + ": " + dashboard.resolve(String.valueOf(alarm.link()))));
            text.append(Paragraph.of(" cause ", "%s (since %s, %s)".formatted(alarm.cause(),
                    TIME_FORMAT.format(alarm.since()), alarm.times() == 1 ? "once" : alarm.times() + " times")));
        }
        int more = status.alarms().size() - MAX_ALARMS_SHOWN;
        return text + (more > 0 ? "and " + more + " more alarms; --json lists all\n" : "");
    }

    private static String formatPaused(StatusAnswer status) {
        return status.paused().stream().map(paused -> Paragraph.of(
                "paused since %s: %s. %s Resume it with: spillway policy resume"
                        .formatted(TIME_FORMAT.format(paused.since()), paused.what(), StatusAnswer.Paused.EFFECT)))
                .collect(Collectors.joining());
    }

    private static String namespaceNotice(StatusAnswer status) {
        return status.namespace() == null
                ? ""
                : Paragraph.of("Objects, accounts and targets are those of namespace "
                        + status.namespace() + ". For the others, see: spillway namespace list");
    }

    private static String formatLocalStorage(StatusAnswer status) {
        long old = status.accounts().stream().mapToLong(Account::noncurrent).sum();
        long objects = status.accounts().stream().mapToLong(Account::objects).sum() - old;
        long bytes = status.accounts().stream().mapToLong(Account::bytes).sum();
        StringBuilder text = new StringBuilder("%s with %s%s%n".formatted(
                count(objects, "object") + (old == 0 ? "" : " and " + count(old, "old version")),
                new DataSize(bytes), status.counted() == null && !status.targets().isEmpty()
                        ? ""
                        : ", of which " + new DataSize(orZero(status.bytesHere())) + " are here"));
        if (status.redundancy() != null) {
            status.redundancy().summary().forEach(line -> text.append(line).append('\n'));
        }
        TextTable volumes = new TextTable("VOLUME", "SCORE", "FREE", "CAPACITY", "STATE");
        for (Volume volume : status.volumes()) {
            volumes.add(volume.volume(), volume.score(), new DataSize(volume.freeBytes()),
                    new DataSize(volume.capacityBytes()), volume.state());
        }
        TextTable accounts = new TextTable("ACCOUNT", "BUCKETS", "OBJECTS", "BYTES");
        List<Account> largest = status.accounts().stream().sorted(Comparator.comparingLong(Account::bytes).reversed())
                .limit(MAX_ACCOUNTS_SHOWN).toList();
        for (Account account : largest) {
            accounts.add(account.account(), account.containers(), account.objects() - account.noncurrent(),
                    new DataSize(account.bytes()));
        }
        int more = status.accounts().size() - largest.size();
        return text.append(volumes).append('\n').append(accounts)
                .append(more > 0 ? "and " + more + " smaller accounts\n" : "").toString();
    }

    private static String formatTargets(StatusAnswer status) {
        if (status.targets().isEmpty()) {
            return "no targets yet; add one with: spillway target add\n";
        }
        boolean counted = status.counted() != null;
        TextTable table = new TextTable("TARGET", "OBJECTS", "BYTES", "MOVED TODAY", "WAITING", "STATE");
        for (Target target : status.targets()) {
            table.add(target.target(), counted ? orZero(target.objects()) : "?",
                    counted ? new DataSize(orZero(target.bytes())) : "?",
                    target.movedToday() + " (" + new DataSize(target.bytesToday()) + ")",
                    counted ? orZero(target.waiting()) : "?",
                    target.state());
        }
        TextTable backups = new TextTable("TARGET", "OWNER", "LAST BACKUP", "NEXT BACKUP");
        for (Target target : status.targets()) {
            backups.add(target.target(), target.owner(),
                    target.lastBackup() != null ? TIME_FORMAT.format(target.lastBackup()) : counted ? "none yet" : "?",
                    target.state() == TargetState.READ_ONLY
                            ? "not from here"
                            : TIME_FORMAT.format(target.nextBackup()));
        }
        StringBuilder text = new StringBuilder(table.toString());
        text.append('\n').append(backups);
        for (Target target : status.targets()) {
            if (target.lastRestoreCheck() != null) {
                text.append(Paragraph.of("%s last passed the restore check at %s".formatted(target.target(),
                        TIME_FORMAT.format(target.lastRestoreCheck()))));
            }
        }
        if (!counted) {
            text.append("the objects in targets are still being counted\n");
        }
        for (Target target : status.targets()) {
            if (orZero(target.waiting()) > 0) {
                text.append(Paragraph.of("%s to be moved to %s: %s".formatted(count(orZero(target.waiting()), "object"),
                        target.target(), waitReason(status, target))));
            }
            if (orZero(target.releasing()) > 0) {
                text.append(Paragraph.of("%s in %s and still here too, until the grace is over and no alarm holds them"
                        .formatted(count(orZero(target.releasing()), "object"), target.target())));
            }
            if (orZero(target.deadBytes()) > 0) {
                text.append(Paragraph.of(
                        ("%s in %s are garbage (deleted, moved or repacked). They are removed with their"
                                + " packs, or by the tier.erase-within deadline")
                                .formatted(new DataSize(orZero(target.deadBytes())), target.target())));
            }
            if (orZero(target.shredded()) > 0) {
                text.append(
                        Paragraph.of("%s in %s are unreadable: the encryption key of their account was destroyed"
                                .formatted(count(orZero(target.shredded()), "object"), target.target())));
            }
            if (target.givenUpToday() > 0) {
                text.append(Paragraph.of("%s to %s %s abandoned today; spillway object explain shows why"
                        .formatted(count(target.givenUpToday(), "move"), target.target(),
                                target.givenUpToday() == 1 ? "was" : "were")));
            }
        }
        if (orZero(status.recalling()) + status.recalledToday() > 0) {
            text.append("recalled today: %,d; being recalled: %,d%s%n".formatted(status.recalledToday(),
                    orZero(status.recalling()), status.namespace() == null ? "" : " (in all namespaces)"));
        }
        return text.toString();
    }

    private static String waitReason(StatusAnswer status, Target target) {
        boolean alarm = status.alarms().stream().map(Warning::subject).filter(subject -> subject.startsWith("target "))
                // The alarm subject of a mirrored pair names both targets.
                .anyMatch(subject -> List.of(subject.substring(7).split("\\+")).contains(target.target()));
        if (alarm || target.state() == TargetState.ALARM) {
            return "an alarm above says why";
        }
        if (target.state() != TargetState.IN_SERVICE) {
            return "the target " + (target.state().works() ? "is " : "") + target.state();
        }
        if (target.restsUntil() == null && target.windowOpens() != null) {
            return "a policy's window is closed, and its moves wait until " + TIME_FORMAT.format(target.windowOpens());
        }
        return target.restsUntil() == null
                ? "they are queued"
                : "its budget is used up, and resets at " + TIME_FORMAT.format(target.restsUntil());
    }
}
