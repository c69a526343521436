package io.spillway.cli.tiering;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.spillway.admin.AdminClient;
import io.spillway.admin.AdminClient.RefusedException;
import io.spillway.admin.EvacuationAnswer;
import io.spillway.admin.TargetAnswer;
import io.spillway.admin.TargetGarbage;
import io.spillway.admin.WorkState;
import io.spillway.admin.call.TargetCalls;
import io.spillway.cli.common.ActivityWatch;
import io.spillway.cli.common.AnswerOptions;
import io.spillway.cli.common.ApplianceOptions;
import io.spillway.cli.common.Confirmation;
import io.spillway.cli.common.ConsoleCommand;
import io.spillway.cli.common.ExitCode;
import io.spillway.cli.common.Waiting;
import io.spillway.cli.text.Paragraph;
import io.spillway.cli.text.TextTable;
import io.spillway.cluster.api.text.DataSize;
import io.spillway.cluster.api.text.Plural;
import io.spillway.cluster.api.verdict.JobClaims;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(name = "target", description = {
        "Manages the cloud buckets and folders that objects move to.",
        "A target's location is fixed; its credentials and storage class can change."},
        footer = {
                "%nExamples:", "  spillway target add archive --type directory --path /mnt/archive",
                "  spillway target list"})
public final class TargetCommand extends ConsoleCommand {
    private static final String NAME_HELP = "The target.";

    @Command(description = {"Claims a bucket or folder for this appliance and adds it as a target.",
            "Run it again with the same location to change the credentials or class, without a restart."},
            footer = {
                    "%nExamples:", "  spillway target add archive --type directory --path /mnt/archive \\",
                    "      --save-key recovery-key",
                    "  spillway target add cold --type s3 --bucket my-archive --region eu-west-3 \\",
                    "      --credentials ~/.aws/archive-credentials --class STANDARD_IA",
                    "  spillway target add role --type s3 --bucket my-archive --aws-chain",
                    "  spillway target add minio --type s3 --bucket archive --credentials minio-key \\",
                    "      --endpoint https://minio.example.org:9000 --ca company-ca.pem",
                    "  spillway target add cheap --type b2 --bucket my-archive --prefix spillway \\",
                    "      --credentials b2-key",
                    "  spillway target add blob --type azure --bucket my-archive --class Cold \\",
                    "      --credentials connection-string",
                    "  spillway target add open --type b2 --bucket my-files --layout native \\",
                    "      --credentials b2-key",
                    "  spillway target add cold --type directory --path /mnt/archive --read-only"})
    int add(@Parameters(paramLabel = "NAME",
            description = "The name that rules use: 1 to 63 of a-z 0-9 -.") String name,
            @Mixin TargetOptions target, @Mixin RecoveryKeyOptions recoveryKey, @Mixin PaceOptions pace,
            @Option(names = "--accounts", paramLabel = "NAMES",
                    description = "Accounts whose S3 lifecycle rules may move objects there, separated by"
                            + " commas (default:"
                            + " default). '*' is all accounts.") Optional<String> accounts,
            @Option(names = "--read-only",
                    description = "Add the primary site's target to this secondary, read-only. Objects in it need no"
                            + " local space.") boolean readOnly,
            @Option(names = "--detect",
                    description = "Detect the capabilities of an existing target's S3-compatible service again,"
                            + " for example"
                            + " after its upgrade.") boolean detect,
            @Mixin ApplianceOptions appliance, @Mixin AnswerOptions answer) throws Exception {
        Map<String, String> more = pace.toSettings();
        if (detect) {
            more.put("detect", "on");
        }
        if (readOnly) {
            more.put("read-only", "on");
        }
        accounts.ifPresent(names -> more.put("accounts", names));
        Map<String, Object> request = target.request(name, more);
        try (AdminClient client = appliance.connect()) {
            RecoveryKeyOptions.Added added = recoveryKey.add(client, request, target.folder());
            answer.print(added.json(), TargetAnswer.class, now -> readOnly
                    ? "target %s is %s, and is read-only here%n".formatted(now.name(), now.where())
                    : describeAdded(now) + added.aboutKey() + keyNotice(now));
        }
        return ExitCode.DONE;
    }

    private static String describeAdded(TargetAnswer added) {
        return "target %s is %s; its S3 storage class is %s; %sencryption is %s%n".formatted(added.name(),
                added.where(),
                added.storageClass(),
                added.layout().equals("native") ? "each object is stored under its own name; " : "",
                added.encryption().equals("on") ? "on" : "off: names and data are stored as plaintext from now on")
                + details(added) + diskNotice(added);
    }

    private static String diskNotice(TargetAnswer target) {
        return target.onNodeDisk()
                ? Paragraph.of("The folder is on a disk of this node. If it should be a share or"
                        + " another disk, that was not mounted.")
                : "";
    }

    /** Says what to type if the target waits for the recovery key. */
    public static String keyNotice(TargetAnswer target) {
        return target.awaitsRecoveryKey()
                ? Paragraph
                        .of(target.name() + ": local copies stay and offloads wait until you have stored the recovery"
                                + " key away from this site, and have run:")
                        + "  spillway key recovery check\n"
                        + (target.encryption().equals("on")
                                ? ""
                                : Paragraph
                                        .of("This concerns the accounts that use server-side encryption. If you have no"
                                                + " recovery key, first run:")
                                        + "  spillway key recovery rotate\n")
                : "";
    }

    @Command(name = "off-site", description = {"Declares that a target would survive the loss of this site.",
            "Only such a target lets a bucket pass as protected. A bucket is off-site by default, and a folder is not."},
            footer = {"%nExamples:", "  spillway target off-site remote-nas", "  spillway target off-site minio --no"})
    int offSite(@Parameters(paramLabel = "NAME", description = NAME_HELP) String name,
            @Option(names = "--no", description = "Declare that it would be lost with this site.") boolean no,
            @Mixin ApplianceOptions appliance, @Mixin AnswerOptions answer) throws Exception {
        return answer.show(appliance, TargetCalls.declareOffSite(name, !no),
                target -> "target %s counts as %s%n".formatted(target.name(), location(target))
                        + (no ? warnings(target) : diskNotice(target)) + keyNotice(target));
    }

    private static String location(TargetAnswer target) {
        return target.offSite() ? "off-site" : "at this site";
    }

    @Command(description = {"Lists the targets with their state and request counts since startup.",
            "Credentials are never shown."},
            footer = {"%nExamples:", "  spillway target list",
                    "  spillway target list --json"})
    int list(@Mixin ApplianceOptions appliance, @Mixin AnswerOptions answer) throws Exception {
        return answer.show(appliance, TargetCalls.list(), TargetCommand::format);
    }

    private static String format(TargetAnswer[] targets) {
        if (targets.length == 0) {
            return "no targets yet; add one with: spillway target add\n";
        }
        TextTable table = new TextTable("TARGET", "OWNER", "CALLS", "FAILED", "STORED", "READ");
        for (TargetAnswer target : targets) {
            table.add(target.name(), target.owner(), target.calls(), target.failedCalls(),
                    new DataSize(target.bytesStored()), new DataSize(target.bytesRead()));
        }
        StringBuilder text = new StringBuilder(table.toString()).append('\n');
        for (TargetAnswer target : targets) {
            text.append(
                    Paragraph.of(
                            "%s: %s, %s, %s; readers see class %s; open to lifecycle rules of %s; %s; %s%s".formatted(
                                    target.name(), target.type(), target.where(), location(target),
                                    target.storageClass(),
                                    formatAllowedAccounts(target),
                                    target.layout().equals("native")
                                            ? "layout native, encryption off"
                                            : "%s; encryption %s; compression %s%s".formatted(packs(target),
                                                    target.encryption(), target.compression(),
                                                    formatCompressionSavings(target)),
                                    target.describeState(),
                                    target.pace() == null ? "" : "; at most " + target.pace())));
            text.append(details(target)).append(keyNotice(target));
            if (target.line() != null) {
                text.append(Paragraph.of(target.name() + ": " + target.line()));
            }
            if (!target.budget().isEmpty()) {
                text.append(
                        Paragraph.of("%s: budget used: %s%s".formatted(target.name(), String.join(", ",
                                target.budget()),
                                target.restsUntil() == null ? "" : "; no move begins before " + target.restsUntil())));
            }
        }
        return text.toString();
    }

    private static String details(TargetAnswer target) {
        return target.details().isEmpty()
                ? ""
                : Paragraph.of(target.name() + ": " + String.join("; ", target.details()));
    }

    private static String warnings(TargetAnswer target) {
        return target.details().stream().filter(line -> line.startsWith("warning: ")).map(Paragraph::of)
                .collect(Collectors.joining());
    }

    private static String packs(TargetAnswer target) {
        return target.packObjects() == 1
                ? "packing off"
                : "packs of up to %s and %,d objects".formatted(new DataSize(target.packBytes()), target.packObjects());
    }

    private static String formatCompressionSavings(TargetAnswer target) {
        return target.compressedBytes() >= target.originalBytes()
                ? ""
                : ", which made %s of %s since the start".formatted(new DataSize(target.compressedBytes()),
                        new DataSize(target.originalBytes()));
    }

    @Command(description = {
            "Sets a target's rate limits and its daily or monthly budget for moves, recalls and backups.",
            "Client reads are never throttled. Omitted options keep their values."},
            footer = {
                    "%nExamples:",
                    "  spillway target limit cold --bandwidth 20MiB/s --calls 50",
                    "  spillway target limit cold --zone Europe/Paris \\",
                    "      --bandwidth \"20MiB/s, 5MiB/s mon-fri 08:00-18:00\"",
                    "  spillway target limit cold --budget \"500GiB/day, 2000000 calls/month\"",
                    "  spillway target limit cold --bandwidth none"})
    int limit(@Parameters(paramLabel = "NAME", description = NAME_HELP) String name,
            @Mixin PaceOptions pace,
            @Mixin ApplianceOptions appliance, @Mixin AnswerOptions answer) throws Exception {
        Map<String, String> given = pace.toSettings();
        if (given.isEmpty()) {
            throw new RefusedException("give a limit: --bandwidth RATE, --calls N, --budget LIMITS, or none for any");
        }
        given.put("name", name);
        return answer.show(appliance, TargetCalls.setRateLimit(given),
                target -> "target %s %s%n".formatted(target.name(),
                        target.pace() == null ? "has no limits" : "is limited to " + target.pace()));
    }

    @Command(description = {
            "Shows or changes the accounts whose S3 lifecycle rules may move objects to a target.",
            "Operator policies can always use it. Initially only the account \"default\" is allowed."},
            footer = {
                    "%nExamples:", "  spillway target accounts cold --add research,media",
                    "  spillway target accounts cold --remove media",
                    "  spillway target accounts cold --add '*'"})
    int accounts(@Parameters(paramLabel = "NAME", description = NAME_HELP) String name,
            @Option(names = "--add", paramLabel = "NAMES",
                    description = "Accounts to allow, separated by commas. '*' is all accounts.") Optional<String> add,
            @Option(names = "--remove", paramLabel = "NAMES",
                    description = "Accounts to disallow. Running moves finish.") Optional<String> remove,
            @Mixin ApplianceOptions appliance, @Mixin AnswerOptions answer) throws Exception {
        return answer.show(appliance,
                TargetCalls.changeAccounts(name, splitCommaSeparated(add), splitCommaSeparated(remove)),
                target -> "lifecycle rules of %s may move objects to target %s%n".formatted(formatAllowedAccounts(
                        target),
                        target.name()));
    }

    private static List<String> splitCommaSeparated(Optional<String> given) {
        return given.stream().flatMap(names -> Stream.of(names.split(","))).map(String::strip).toList();
    }

    private static String formatAllowedAccounts(TargetAnswer target) {
        return target.accounts().isEmpty()
                ? "no account"
                : target.accounts().contains("*")
                        ? "all accounts"
                        : "account " + String.join(", ", target.accounts());
    }

    @Command(description = {
            "Moves all objects in a target to another target, without interrupting clients.",
            "Shows the amount first. The target gets no new objects meanwhile. Without --to, shows the progress.",
            "The target can be removed once it is empty and tier.garbage-grace has passed."},
            footer = {"%nExamples:",
                    "  spillway target evacuate old --to archive --wait", "  spillway job pause evacuation:old",
                    "  spillway target evacuate old"})
    int evacuate(@Parameters(paramLabel = "NAME", description = NAME_HELP) String name,
            @Option(names = "--to", paramLabel = "TARGET", description = "The destination target.") Optional<String> to,
            @Mixin Confirmation confirmation, @Mixin Waiting waiting, @Mixin ApplianceOptions appliance,
            @Mixin AnswerOptions answer) throws Exception {
        try (AdminClient client = appliance.connect()) {
            Map<String, String> other = to.map(target -> Map.of("to", target)).orElse(Map.of());
            EvacuationAnswer now = client.call(TargetCalls.evacuation(name, other));
            if (to.isPresent()) {
                confirmation.requireAfterShowing(formatEvacuationPlan(now));
                if (confirmation.isGiven()) {
                    answer.printNotice(formatEvacuationPlan(now));
                }
                now = client.call(TargetCalls.evacuate(name, to.get()));
            }
            String emptied = now.target();
            ActivityWatch watch = new ActivityWatch(client,
                    one -> one.kind().equals("evacuation") && one.name().equals(emptied));
            EvacuationAnswer end = waiting.isRequested()
                    ? Waiting.until(EvacuationAnswer::isAtRest,
                            waiting.deadlineNanos(), now,
                            () -> client.call(TargetCalls.evacuation(name)),
                            then -> "%,d objects are left, %s%s".formatted(then.objects(), new DataSize(then.bytes()),
                                    then.waits().isEmpty() ? "" : "; waiting: " + then.waits().getFirst()),
                            watch,
                            err())
                    : now;
            answer.print(AdminClient.write(end),
                    () -> format(end) + (end.state() == WorkState.DONE ? watch.summary() : watch.formatRunning()));
            return waiting.isRequested() ? answer.conclude(JobClaims.TARGET_EMPTY, end.assessment()) : ExitCode.DONE;
        }
    }

    private static String formatEvacuationPlan(EvacuationAnswer now) {
        return "This moves %s in %s, %s, from target %s to target %s: as many reads and uploads.%s This costs %s.%s%s%s"
                .formatted(Plural.count(now.objects(), "object"), Plural.count(now.requests(), "remote object"),
                        new DataSize(now.bytes()), now.target(), now.to(),
                        now.archive() == null ? "" : restores(now.archive()),
                        now.cost() == null ? "what your provider charges for them; no prices are known" : now.cost(),
                        now.archive() == null || now.archive().early() == null
                                ? ""
                                : " Objects younger than the minimum storage duration of their class incur an"
                                        + " early deletion charge: up to " + now.archive().early() + " more.",
                        now.decrypts()
                                ? " Target " + now.to()
                                        + " is not encrypted: the objects will be stored there as plaintext, and"
                                        + " \"account shred\" will not reach them. \"target add --encryption on\""
                                        + " prevents that."
                                : "",
                        affectedPoliciesNotice(now) + (now.time() == null ? "" : " It takes " + now.time() + "."));
    }

    private static String restores(EvacuationAnswer.Archive archive) {
        return " They are in an archive class: %,d restores are needed first, each of which takes %s.".formatted(
                archive.restores(), archive.hours() == null ? "hours" : "up to " + archive.hours() + " hours");
    }

    private static String affectedPoliciesNotice(EvacuationAnswer now) {
        return now.policies().isEmpty() || now.state() == WorkState.NONE
                ? ""
                : " Nothing new comes to target " + now.target()
                        + ", so change the rules and protection that name it: policy "
                        + String.join(", ", now.policies()) + ".";
    }

    private static String format(EvacuationAnswer now) {
        String left = "target %s holds %s, %s".formatted(now.target(), Plural.count(now.objects(), "object"),
                new DataSize(now.bytes()));
        return Paragraph.of(switch (now.state()) {
            case NONE -> left + ", and is not being evacuated";
            case DONE ->
                "nothing is read from target " + now.target()
                        + " any more. Its copies are deleted after the final verification and tier.garbage-grace; then"
                        + " remove it with: spillway target remove " + now.target();
            case PAUSED -> left + "; the move to target " + now.to() + " is paused";
            default -> left + ", and is being evacuated to target " + now.to();
        } + "." + affectedPoliciesNotice(now))
                + now.waits().stream().map(why -> Paragraph.of("waiting: ", why)).collect(Collectors.joining());
    }

    @Command(name = "take-over", description = {
            "Makes this appliance the target's only writer, and fences the previous owner.",
            "Use it after a site failover, a mistaken restore, or a revert to a snapshot. A full backup follows.",
            "Backups that this appliance does not know are kept as a branch. Other diverged targets are"
                    + " taken over too."},
            footer = {
                    "%nExamples:", "  spillway target take-over archive"})
    int takeOver(@Parameters(paramLabel = "NAME", description = NAME_HELP) String name,
            @Mixin Confirmation confirmation,
            @Mixin ApplianceOptions appliance, @Mixin AnswerOptions answer) throws Exception {
        try (AdminClient client = appliance.connect()) {
            confirmation.require("Any other node that uses target " + name
                    + " can then no longer move objects there or make backups. Unless it is the other site of this one,"
                    + " what it has moved there since is unknown here, and what was deleted here is deleted from"
                    + " the target, even if the other node needs it.");
            answer.print(client, TargetCalls.takeOver(name),
                    taken -> "target %s belongs to %s; a backup of everything has begun%n".formatted(taken.name(),
                            taken.owner())
                            + warnings(taken));
        }
        return ExitCode.DONE;
    }

    @Command(description = {
            "Removes a target that no rule, object, move or pending deletion uses.",
            "If it is in use, shows why and what to do. Backups stay in the target, but its copies of the"
                    + " encryption keys are deleted, so encrypted backups become unreadable."},
            footer = {
                    "%nExamples:", "  spillway target remove archive", "  spillway target remove burnt --lost"})
    int remove(@Parameters(paramLabel = "NAME", description = NAME_HELP) String name,
            @Option(names = "--lost",
                    description = "The target is permanently lost: do not wait for pending deletions.") boolean lost,
            @Mixin Confirmation confirmation, @Mixin ApplianceOptions appliance)
            throws Exception {
        try (AdminClient client = appliance.connect()) {
            if (lost) {
                TargetGarbage left = client.call(TargetCalls.garbage(name));
                confirmation.require(
                        ("%,d deleted objects, %s, wait in target %s for their removal. Spillway will forget"
                                + " them. If the target is still there, they stay, and may still be charged.")
                                .formatted(left.objects(), new DataSize(left.bytes()), name));
            }
            client.execute(TargetCalls.remove(name, lost));
            out().print(Paragraph.of("target " + name + " is removed. " + (lost
                    ? "If it is still there, the current recovery key opens the keys in it, also after"
                            + " \"account shred\"."
                            + " To withdraw them, add it again and remove it without --lost."
                    : "Its backups are still there.")));
            out().flush();
        }
        return ExitCode.DONE;
    }

    /** The options for a target's rate limits and budgets. */
    static final class PaceOptions {
        @Option(names = "--bandwidth", paramLabel = "RATE",
                description = "The limit for uploads and downloads combined, such as 20MiB/s, or none. Limits for"
                        + " time windows follow after commas.")
        private Optional<String> bandwidth = Optional.empty();

        @Option(names = "--zone", paramLabel = "ZONE",
                description = "The time zone for time windows and budgets (default: UTC).")
        private Optional<String> zone = Optional.empty();

        @Option(names = "--calls", paramLabel = "N", description = "Requests per second, or none.")
        private Optional<String> calls = Optional.empty();

        @Option(names = "--budget", paramLabel = "LIMITS",
                description = "Daily or monthly budgets, such as 500GiB/day or 2000000 calls/month, separated by"
                        + " commas, or none."
                        + " When one is used up, no move starts until the next period.")
        private Optional<String> budget = Optional.empty();

        private Map<String, String> toSettings() {
            Map<String, String> given = new HashMap<>();
            bandwidth.ifPresent(value -> given.put("bandwidth", value));
            zone.ifPresent(value -> given.put("zone", value));
            calls.ifPresent(value -> given.put("calls", value));
            budget.ifPresent(value -> given.put("budget", value));
            return given;
        }
    }

    /** Formats a new recovery key with instructions for storing it. */
    public static String recoveryKeyText(String key) {
        return "%n    %s%n%n".formatted(key)
                + Paragraph.of(
                        "This is the recovery key. It is shown only now. Write it down and keep it away from"
                                + " this node: if"
                                + " the node is lost, its encrypted backups and objects cannot be read without it."
                                + " Then check what you"
                                + " wrote: spillway key recovery check");
    }
}
