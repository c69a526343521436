package io.spillway.cli.cluster;

import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

import io.spillway.admin.AdminClient;
import io.spillway.admin.AdminClient.RefusedException;
import io.spillway.admin.Call;
import io.spillway.admin.LeftBehindAnswer;
import io.spillway.admin.LeftBehindAnswer.Decided;
import io.spillway.admin.LeftBehindAnswer.Kept;
import io.spillway.admin.LeftBehindAnswer.Left;
import io.spillway.admin.call.SiteCalls;
import io.spillway.cli.common.AnswerOptions;
import io.spillway.cli.common.ApplianceOptions;
import io.spillway.cli.common.Confirmation;
import io.spillway.cli.common.ConsoleCommand;
import io.spillway.cli.common.ExitCode;
import io.spillway.cli.common.ObjectList;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.text.DataSize;
import io.spillway.cluster.api.text.PrintableWriter;
import io.spillway.cluster.api.verdict.SiteClaims;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(name = "divergent", description = {
        "Resolves divergent writes: objects and metadata changes that only the former primary had at a failover.",
        "They are kept until you take or drop them."},
        footer = {
                "%nExamples:", "  spillway site divergent list", "  spillway site divergent take photos --all",
                "  spillway site divergent drop photos a.jpg"})
public final class LeftBehindCommand extends ConsoleCommand {
    private static final DateTimeFormatter TIME_FORMAT = DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm")
            .withZone(ZoneId.systemDefault());

    private static String format(Left left) {
        String what = left.change() == null
                ? new DataSize(left.bytes()).toString()
                : PrintableWriter.line(left.change());
        return "%s/%s (%s), at %s since %s%n".formatted(left.bucket(), PrintableWriter.line(left.key()),
                left.key().isEmpty() ? what : what + ", version " + left.version(),
                left.here() ? "this site" : "the other site",
                TIME_FORMAT.format(left.since()));
    }

    @Command(description = {"Lists the divergent writes.",
            "The primary lists those of both sites; the secondary lists only its own."},
            footer = {
                    "%nExample:", "  spillway site divergent list photos --prefix 2026/"})
    int list(
            @Parameters(arity = "0..1", paramLabel = "BUCKET",
                    description = "Only this bucket.") @Nullable String bucket,
            @Option(names = "--prefix", paramLabel = "TEXT",
                    description = "Only keys with this prefix.") @Nullable String prefix,
            @Mixin ApplianceOptions appliance, @Mixin AnswerOptions answer) throws Exception {
        try (AdminClient client = appliance.connect()) {
            Map<String, String> query = nonNullParameters("bucket", bucket, "prefix", prefix);
            LeftBehindAnswer first = client.call(SiteCalls.leftBehind(query));
            String none = first.unheard().isEmpty()
                    ? "nothing was left behind"
                    : "divergent writes are not known yet: since the failover, the sites have not compared bucket "
                            + first.unheard().getFirst();
            new ObjectList<>(LeftBehindCommand::format, Left::bytes, none, "left behind").print(out(), answer, query,
                    from -> {
                        LeftBehindAnswer page = from.containsKey("from")
                                ? client.call(SiteCalls.leftBehind(from))
                                : first;
                        return new ObjectList.Page<>(page.objects(), page.next());
                    });
        }
        return ExitCode.DONE;
    }

    private static Map<String, String> nonNullParameters(@Nullable String... namesAndValues) {
        Map<String, String> given = new HashMap<>();
        for (int i = 0; i < namesAndValues.length; i += 2) {
            String value = namesAndValues[i + 1];
            if (value != null) {
                given.put(String.valueOf(namesAndValues[i]), value);
            }
        }
        return given;
    }

    /** The options that select divergent writes. */
    static final class Chosen {
        @Parameters(index = "0", paramLabel = "BUCKET", description = "The bucket.")
        private String bucket = "";

        @Parameters(index = "1", arity = "0..1", paramLabel = "KEY", description = "One object.")
        private @Nullable String key;

        @Option(names = "--version-id", paramLabel = "ID", description = "Only this version of KEY.")
        private @Nullable String version;

        @Option(names = "--prefix", paramLabel = "TEXT", description = "All objects with this key prefix.")
        private @Nullable String prefix;

        @Option(names = "--all", description = "All such objects in the bucket.")
        private boolean all;

        @Option(names = "--settings",
                description = "Only the bucket's settings, even if they have changed since the failover.")
        private boolean settings;

        private Map<String, String> query() throws RefusedException {
            if ((key == null ? 0 : 1) + (prefix == null ? 0 : 1) + (all ? 1 : 0) + (settings ? 1 : 0) != 1) {
                throw new RefusedException("select the objects: a KEY, --prefix or --all; or --settings");
            }
            if (version != null && key == null) {
                throw new RefusedException("--version-id needs the KEY too");
            }
            return nonNullParameters("bucket", bucket, "key", key, "version", settings
                    ? VersionId.NULL.value()
                    : version, "prefix",
                    prefix);
        }
    }

    @Command(description = {"Restores divergent writes to their bucket as new objects. Run it on the primary.",
            "Keys that clients have overwritten or deleted since the failover are skipped and listed, with"
                    + " exit code 4.",
            "Changes of tags, metadata and bucket settings are applied too. A delete is only listed: it needs its KEY, a"
                    + " permanent one also --version-id.",
            "Name a KEY to restore a deleted object. Use --as to restore an object beside a newer one."},
            footer = {
                    "%nExamples:", "  spillway site divergent take photos --all",
                    "  spillway site divergent take photos a.jpg --as a-from-the-old-site.jpg"})
    int take(@Mixin Chosen chosen,
            @Option(names = "--as", paramLabel = "KEY",
                    description = "Restore a single object under this key.") @Nullable String as,
            @Mixin ApplianceOptions appliance, @Mixin AnswerOptions answer) throws Exception {
        Map<String, String> query = chosen.query();
        if (as != null && chosen.key == null) {
            throw new RefusedException("--as needs a KEY");
        }
        query.putAll(nonNullParameters("as", as));
        return resolveWrites(SiteCalls::takeLeftBehind, query, "taken", appliance, answer);
    }

    @Command(description = "Deletes divergent writes permanently.", footer = {"%nExample:",
            "  spillway site divergent drop photos --prefix tmp/"})
    int drop(@Mixin Chosen chosen, @Mixin Confirmation confirmation, @Mixin ApplianceOptions appliance,
            @Mixin AnswerOptions answer) throws Exception {
        Map<String, String> query = chosen.query();
        confirmation.require("No site has another copy of these " + (chosen.settings ? "settings" : "objects")
                + ". They cannot be restored.");
        return resolveWrites(SiteCalls::dropLeftBehind, query, "dropped", appliance, answer);
    }

    private int resolveWrites(Function<Map<String, ?>, Call<Decided>> decision, Map<String, String> query, String done,
            ApplianceOptions appliance,
            AnswerOptions answer) throws Exception {
        long objects = 0;
        long bytes = 0;
        List<Kept> kept = new ArrayList<>();
        Map<String, Object> wanted = new HashMap<>(query);
        Decided page;
        try (AdminClient client = appliance.connect()) {
            do {
                page = client.call(decision.apply(wanted));
                objects += page.objects();
                bytes += page.bytes();
                kept.addAll(page.kept());
                if (page.next() != null) {
                    wanted.putAll(Map.of("from", page.next(), "resolved", objects, "skipped",
                            kept.stream().filter(Kept::wasSelected).count()));
                    answer.printNotice("%s so far: %,d, with %s".formatted(done, objects, new DataSize(bytes)));
                }
            } while (page.next() != null);
        }
        Decided whole = new Decided(objects, bytes, kept, null, page.assessment());
        answer.print(AdminClient.write(whole), () -> format(whole, done));
        return answer.conclude(SiteClaims.DIVERGENCE_RESOLVED, whole.assessment());
    }

    private static String format(Decided decided, String done) {

        StringBuilder text = new StringBuilder(
                "%s: %,d, with %s%n".formatted(done, decided.objects(), new DataSize(decided.bytes())));
        decided.kept().forEach(kept -> text.append("not %s: %s/%s: %s%n".formatted(done, kept.bucket(),
                PrintableWriter.line(kept.key()), kept.reason())));
        return text.toString();
    }
}
