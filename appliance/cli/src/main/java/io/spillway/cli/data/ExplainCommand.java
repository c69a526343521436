package io.spillway.cli.data;

import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

import io.spillway.admin.AdminClient;
import io.spillway.admin.AdminClient.RefusedException;
import io.spillway.admin.AdminClient.UnreachableException;
import io.spillway.admin.ExpiredAnswer;
import io.spillway.admin.HistoryAnswer;
import io.spillway.admin.PlacementAnswer;
import io.spillway.admin.call.ClusterCalls;
import io.spillway.admin.call.ObjectCalls;
import io.spillway.cli.common.ClientCommand;
import io.spillway.cli.common.ExitCode;
import io.spillway.cli.text.Paragraph;
import io.spillway.cli.text.TextTable;
import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.cluster.api.name.Shell;
import io.spillway.cluster.api.registry.TargetRecords;
import io.spillway.cluster.api.text.DataSize;
import io.spillway.policy.DurationText;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.TypeConversionException;

@Command(name = "explain", description = {
        "Shows where an object's data is stored, why, and what happens to it next.",
        "It names the storage policy, and the rule and version that moved the object or will move it.",
        "For a deleted object, shows who deleted it, and how and until when it can be restored."},
        footer = {
                "%nExamples:", "  spillway object explain photos/2026/07/beach.jpg",
                "  spillway object explain photos/a.jpg --json"})
public final class ExplainCommand extends ClientCommand {
    private static final int NOT_FOUND = 404;

    @Parameters(paramLabel = "BUCKET/KEY", converter = ObjectPath.Converter.class,
            description = "The object's bucket and key.")
    private ObjectPath object = new ObjectPath("", "");

    @Option(names = "--version-id", paramLabel = "ID", description = "This version, instead of the current one.")
    private Optional<String> version = Optional.empty();

    @Override
    public Integer call() throws Exception {
        Map<String, String> query = new HashMap<>(Map.of("bucket", object.bucket(), "key", object.key()));
        version.ifPresent(id -> query.put("version", id));
        try (AdminClient client = appliance.connect()) {
            String why = client.json(ObjectCalls.history(query));
            HistoryAnswer history = AdminClient.read(why, HistoryAnswer.class);
            Optional<String> where = fetchPlacement(client, query, history);
            String text = (where.isPresent()
                    ? format(AdminClient.read(where.get(), PlacementAnswer.class), history)
                    : object.bucket() + "/" + object.key() + "\n") + formatDeletions(client, history);
            answer.print("{\"placement\":" + where.orElse("null") + ",\"history\":" + why + "}", () -> text);
        }
        return ExitCode.DONE;
    }

    /** Returns the placement as JSON, or empty for a deleted object that still has a deletion record. */
    private static Optional<String> fetchPlacement(AdminClient client, Map<String, String> query, HistoryAnswer history)
            throws UnreachableException, RefusedException {
        try {
            return Optional.of(client.json(ObjectCalls.placement(query)));
        } catch (RefusedException e) {
            if (e.status() == NOT_FOUND && history.tellsOfDeletion()) {
                return Optional.empty();
            }
            throw e;
        }
    }

    /** Describes who deleted the object or its versions, and how to restore each. */
    @SuppressWarnings("ReferenceEquality") // Identity is intended.
    private String formatDeletions(AdminClient client, HistoryAnswer history)
            throws UnreachableException, RefusedException {
        StringBuilder text = new StringBuilder();
        HistoryAnswer.Deleted deleted = history.deleted();
        // A delete marker created by a rule is reported below, with that rule.
        if (deleted != null && history.expired().stream().noneMatch(ExpiredAnswer.Expired::marked)) {
            text.append('\n').append(formatRow("deleted",
                    "at %s by %s; a delete marker hides it".formatted(deleted.at(),
                            deleted.who())));
            text.append(deleted.behind() == null
                    ? formatRow("restorable", "no: only the delete marker is left of it")
                    : formatRow("restorable", "as long as version " + deleted.behind() + " is kept, with:")
                            + formatCommand(List.of(List.of("aws", "--endpoint-url",
                                    client.call(ClusterCalls.status()).s3(),
                                    "s3api", "delete-object"),
                                    object.key().startsWith("-")
                                            ? List.of("--bucket", NamespaceName.local(object.bucket()),
                                                    "--key=" + object.key())
                                            : List.of("--bucket", NamespaceName.local(object.bucket()), "--key",
                                                    object.key()),
                                    List.of("--version-id", deleted.marker()))));
        }
        for (ExpiredAnswer.Expired gone : history.expired().reversed()) {
            text.append('\n').append(formatRow("deleted", "%sat %s by rule \"%s\" of policy %s".formatted(
                    history.expired().size() == 1 ? "" : "version " + gone.version() + " ", gone.at(), gone.rule(),
                    gone.policy())));
            text.append(formatRow("still stored",
                    gone.marked() ? "behind a delete marker, until the old version is removed" : null));
            text.append(formatRow("restorable", "until " + gone.until() + ", with:"));
            text.append(restoreCommand(client.namespace(),
                    history.expired().size() == 1 ? List.of() : List.of("--version-id", gone.version())));
            text.append(formatRow("also at", history.keeper() == null || gone != history.expired().getLast()
                    ? null
                    : "site " + history.keeper() + ", which keeps its copy"));
        }
        return text.toString();
    }

    private String restoreCommand(NamespaceName namespace, List<String> version) {
        List<String> where = namespace.isDefault() ? List.of() : List.of("--namespace", namespace.value());
        return formatCommand(object.key().startsWith("-") || object.key().startsWith("@")
                ? List.of(List.of("spillway", "object", "expired", "restore", object.bucket()), version, where,
                        List.of("--", object.key()))
                : List.of(List.of("spillway", "object", "expired", "restore", object.bucket(), object.key()), version,
                        where));
    }

    /** Formats a shell command, with one part per line if it is too long for one line. */
    private static String formatCommand(List<List<String>> parts) {
        List<String> lines = parts.stream().filter(words -> !words.isEmpty())
                .map(words -> Shell.command(words.toArray())).toList();
        String command = "  " + String.join(" ", lines);
        return (Paragraph.fits(command) ? command : "  " + String.join(" \\\n    ", lines)) + "\n";
    }

    private static String format(PlacementAnswer placement, HistoryAnswer history) {
        StringBuilder text = new StringBuilder(format(placement)).append('\n');
        HistoryAnswer.Transition last = history.last();
        if (last == null) {
            text.append(formatRow("why here", "it has never been moved"));
        } else {
            text.append(formatRow("why here", last.movement() + ": " + last.state() + ", " + cause(last)));
            text.append(formatRow("moved with", last.proof() == null ? null : last.proof() + " at " + last.proven()));
            text.append(formatRow("local until", last.releaseDue()));
            text.append(formatRow("abandoned", last.reason()));
        }
        HistoryAnswer.Proof proof = history.proof();
        if (proof != null) {
            text.append(formatRow("last verified", proof.text(ExplainCommand::formatAge)));
            text.append(formatRow("last listed", proof.listing(ExplainCommand::formatAge)));
        }
        if (history.staysForGood()) {
            text.append(formatRow("stays",
                    "indefinitely, because it was recalled; a recall with --keep-local 0s ends that"));
        } else if (history.stays() != null) {
            text.append(formatRow("stays until", history.stays() + ", because it was recalled"));
        }
        HistoryAnswer.Cost reading = history.reading();
        text.append(formatRow("a read costs", reading == null
                ? null
                : "%s%.4f %s".formatted(reading.complete() ? "at most " : "over ", reading.amount(),
                        reading.currency())));
        HistoryAnswer.Outlook outlook = history.outlook();
        HistoryAnswer.Outlook lifecycle = history.lifecycle();
        HistoryAnswer.Outlook capacity = history.capacity();
        String remedy = history.remedy(placement);
        if (outlook == null && lifecycle == null && capacity == null) {
            return text.append(formatRow("what next", remedy == null
                    ? "nothing: no policy governs its bucket"
                    : remedy))
                    .toString();
        }
        if (outlook != null) {
            appendOutlook(text, outlook, remedy);
        }
        if (lifecycle != null) {
            text.append(outlook == null ? "" : "\n");
            appendOutlook(text, lifecycle, remedy);
            text.append('\n')
                    .append(Paragraph.of("As in S3, a day of a lifecycle rule ends at midnight UTC: the rule acts at"
                            + " the first midnight after the object has reached its age."));
        }
        if (capacity != null) {
            text.append(outlook == null && lifecycle == null ? "" : "\n");
            appendOutlook(text, capacity, remedy);
        }
        return text.toString();
    }

    private static String formatAge(Instant at) {
        Duration age = Duration.between(at, Instant.now());
        ChronoUnit unit = Stream.of(ChronoUnit.DAYS, ChronoUnit.HOURS, ChronoUnit.MINUTES)
                .filter(large -> age.compareTo(large.getDuration()) >= 0).findFirst().orElse(ChronoUnit.SECONDS);
        return DurationText.format(age.isNegative() ? Duration.ZERO : age.truncatedTo(unit)) + " ago ("
                + at.truncatedTo(ChronoUnit.SECONDS) + ")";
    }

    private static void appendOutlook(StringBuilder text, HistoryAnswer.Outlook outlook, @Nullable String remedy) {
        String undecided = outlook.reasons().stream().anyMatch(reason -> reason.action().startsWith("retain"))
                ? "no rule moves, holds or expires it"
                : "no rule matches";
        text.append(formatRow("policy", "%s, version %d; now %s".formatted(outlook.policy(), outlook.version(),
                outlook.ruleNow() == null ? undecided : "rule \"" + outlook.ruleNow() + "\" decides")));
        text.append(formatRow("also at", outlook.replicate() == null
                ? null
                : "site " + outlook.replicate() + "; spillway site status shows the progress"));
        text.append(formatRow("protected by",
                outlook.protectedBy() == null
                        ? null
                        : "target " + outlook.protectedBy() + "; spillway bucket protection shows the progress"));
        text.append(formatRow("what next", remedy));
        if (remedy == null || (outlook.nextRule() != null && !outlook.there())) {
            text.append(formatRow("what next", formatNextAction(outlook)));
        }
        text.append(formatRow("waits until",
                outlook.waitsUntil() == null ? null : outlook.waitsUntil() + ": " + outlook.waitsFor()));
        text.append(formatRow("waits, because", outlook.waitsUntil() == null ? outlook.waitsFor() : null));
        for (HistoryAnswer.Reason reason : outlook.reasons()) {
            text.append("%nrule \"%s\" (%s)%n%s".formatted(reason.rule(), reason.action(),
                    reason.condition().indent(2)));
        }
    }

    private static String formatNextAction(HistoryAnswer.Outlook outlook) {
        if (outlook.nextRule() == null) {
            return "nothing, unless the object changes";
        }
        return outlook.there()
                ? (outlook.changesStoragePolicy()
                        ? "nothing: it has the storage policy that rule \"%s\" wants"
                        : "nothing: its bytes are where rule \"%s\" wants them").formatted(outlook.nextRule())
                : "%s by rule \"%s\", due from %s on".formatted(outlook.nextAction(), outlook.nextRule(),
                        outlook.nextAt());
    }

    private static String cause(HistoryAnswer.Transition last) {
        return last.rule() == null
                ? (last.movement().startsWith("copy") ? "for protection, at " : "requested at ") + last.at()
                : "by rule \"%s\" of policy %s, version %d, at %s".formatted(last.rule(), last.policy(),
                        last.version(), last.at());
    }

    private static String formatRow(String label, @Nullable Object value) {
        return value == null ? "" : Paragraph.of("%-16s".formatted(label), value.toString());
    }

    private static String format(PlacementAnswer placement) {
        TextTable chunks = new TextTable("OFFSET", "LENGTH", "WHERE");
        // Many slices may stand in one remote object.
        Set<String> remotes = new LinkedHashSet<>();
        for (PlacementAnswer.Metachunk metachunk : placement.metachunks()) {
            if (metachunk.lost()) {
                chunks.add(metachunk.offset(), metachunk.length(), "lost");
                remotes.add(Paragraph.of("lost: ", "with the former node; put the object again, or delete it"));
                continue;
            }
            for (PlacementAnswer.Chunk chunk : metachunk.chunks()) {
                chunks.add(metachunk.offset(), metachunk.length(), "volume " + chunk.volume()
                        + (chunk.code() == null ? "" : ", " + chunk.code() + " #" + chunk.fragment()));
            }
            if (metachunk.inline()) {
                chunks.add(metachunk.offset(), metachunk.length(), "directory");
            }
            PlacementAnswer.Remote remote = metachunk.remote();
            if (remote != null) {
                String size = remote.length() == metachunk.length()
                        ? ""
                        : ", compressed to " + new DataSize(remote.length());
                for (String target : TargetRecords.members(remote.target())) {
                    chunks.add(metachunk.offset(), metachunk.length(), "target " + target + size);
                    remotes.add(Paragraph.of("target " + target + ": ",
                            (remote.bucket() == null ? "" : remote.bucket() + "/") + remote.key()));
                }
            }
        }
        return """
                %s/%s
                version         %s
                account         %s
                size            %s (%d bytes)
                etag            %s
                modified        %s
                %s%sstorage policy  %s
                storage class   %s
                %s
                %s""".formatted(placement.bucket(), placement.key(), placement.version(), placement.account(),
                new DataSize(placement.size()), placement.size(), placement.etag(), placement.modified(),
                placement.tags().isEmpty() ? "" : formatRow("tags", placement.tagged()),
                placement.lock() == null ? "" : formatRow("locked", placement.lock()),
                placement.storagePolicy(), placement.storageClass(),
                placement.archived() == null ? "" : formatRow("archived", placement.archived()),
                chunks + String.join("", remotes))
                + formatVersions(placement) + shreddedNotice(placement);
    }

    /** An object that was never overwritten needs no list. */
    private static String formatVersions(PlacementAnswer placement) {
        if (placement.versions().size() < 2) {
            return "";
        }
        TextTable versions = new TextTable("VERSION", "WRITTEN", "SIZE", "LOCKED");
        placement.versions().forEach(version -> versions.add(version.id(), version.modified(),
                version.size() == null ? "delete marker" : new DataSize(version.size()),
                version.lock() == null ? "" : version.lock()));
        return "\n" + versions;
    }

    private static String shreddedNotice(PlacementAnswer placement) {
        return placement.metachunks().stream().map(PlacementAnswer.Metachunk::remote)
                .filter(remote -> remote != null && remote.shredded()).findFirst()
                .map(remote -> Paragraph.of("Its data in target " + remote.target()
                        + " is unreadable: the encryption key of account " + placement.account() + " was destroyed."))
                .orElse("");
    }

    /** An object given on the command line as BUCKET/KEY. */
    record ObjectPath(String bucket, String key) {
        /** Removes a leading {@code s3://}. */
        static String stripScheme(String text) {
            return text.startsWith("s3://") ? text.substring("s3://".length()) : text;
        }

        static final class Converter implements ITypeConverter<ObjectPath> {
            @Override
            public ObjectPath convert(String text) {
                String path = stripScheme(text);
                int slash = path.indexOf('/');
                if (slash < 1 || slash == path.length() - 1) {
                    throw new TypeConversionException("\"" + text + "\" is not an object; write BUCKET/KEY");
                }
                return new ObjectPath(path.substring(0, slash), path.substring(slash + 1));
            }
        }
    }
}
