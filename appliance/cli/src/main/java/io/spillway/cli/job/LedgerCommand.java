package io.spillway.cli.job;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;

import io.spillway.admin.AdminClient;
import io.spillway.admin.AdminClient.RefusedException;
import io.spillway.admin.Call;
import io.spillway.admin.call.FreeCalls;
import io.spillway.admin.free.LedgerAnswer;
import io.spillway.admin.free.LedgerAnswer.FreedFileEntry;
import io.spillway.cli.common.AnswerOptions;
import io.spillway.cli.common.ApplianceOptions;
import io.spillway.cli.common.ConsoleCommand;
import io.spillway.cli.common.ExitCode;
import io.spillway.cluster.api.name.Shell;
import io.spillway.cluster.api.text.DataSize;
import io.spillway.cluster.api.text.Plural;
import io.spillway.cluster.api.verdict.ShareClaims;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(name = "ledger", description = "Lists the freed files, whose only copies no rule or client can destroy.",
        footer = {"%nExample:", "  spillway bucket ledger list archive/projects/2019"})
public final class LedgerCommand extends ConsoleCommand {
    private static final String SCOPE = "The bucket, or the key of one file or folder in it.";

    @Command(description = "Lists the files that were freed and are not back. With --json, each is one line.",
            footer = {"%nExample:", "  spillway bucket ledger list archive/projects/2019"})
    int list(@Parameters(paramLabel = "BUCKET[/PATH]", description = SCOPE) String scope,
            @Mixin ApplianceOptions appliance,
            @Mixin AnswerOptions answer) throws Exception {
        long files = forEachFile(appliance, toFields(scope), FreeCalls::ledger,
                file -> out().println(answer.json() ? AdminClient.write(file) : format(file)));
        if (files == 0) {
            answer.printNotice("The ledger has no freed file there.");
        }
        out().flush();
        return ExitCode.DONE;
    }

    @Command(name = "allow-deletion", description = {"Lets rules and clients destroy the only copies of freed files.",
            "It deletes nothing itself, and a file can be put back while its copy lasts. Files that are freed later are"
                    + " guarded again."},
            footer = {"%nExample:", "  spillway bucket ledger allow-deletion archive/2015 --accept freed-files"})
    int allowDeletion(@Parameters(paramLabel = "BUCKET[/PATH]", description = SCOPE) String scope,
            @Option(names = "--accept", paramLabel = "LOSS",
                    description = "Accept the loss, whose name is " + ShareClaims.FREED_FILES
                            + ".") Optional<String> loss,
            @Mixin ApplianceOptions appliance, @Mixin AnswerOptions answer) throws Exception {
        Map<String, Object> fields = toFields(scope);
        loss.ifPresent(name -> fields.put("accept", List.of(name)));
        long files = forEachFile(appliance, fields, FreeCalls::allowDeletion, _ -> {});
        if (files == 0) {
            throw new RefusedException("the ledger has no freed file at " + Shell.quote(scope)
                    + "; see: spillway bucket ledger list");
        }
        answer.print(AdminClient.write(Map.of("files", files)),
                () -> "Rules and clients may now destroy the copies of " + Plural.count(files, "freed file") + ".\n");
        return ExitCode.DONE;
    }

    @Command(name = "revoke-links",
            description = {"Revokes the self-service links in the notes of a folder and its subfolders.",
                    "A folder gets a new link when more of its files are freed."},
            footer = {"%nExample:", "  spillway bucket ledger revoke-links archive/personnel"})
    int revokeLinks(
            @Parameters(paramLabel = "BUCKET[/PATH]", description = "The bucket, or one folder in it.") String scope,
            @Mixin ApplianceOptions appliance, @Mixin AnswerOptions answer) throws Exception {
        try (AdminClient client = appliance.connect()) {
            client.execute(FreeCalls.revokeLinks(toFields(scope)));
        }
        answer.print(AdminClient.write(Map.of("revoked", scope)), () -> "The links are revoked.\n");
        return ExitCode.DONE;
    }

    private static Map<String, Object> toFields(String scope) {
        String[] parts = scope.replaceFirst("^s3://", "").split("/", 2);
        Map<String, Object> fields = new HashMap<>(Map.of("bucket", parts[0]));
        if (parts.length > 1 && !parts[1].isEmpty()) {
            fields.put("path", parts[1]);
        }
        return fields;
    }

    /** Requests all pages, and returns the number of files. */
    private static long forEachFile(ApplianceOptions appliance, Map<String, Object> fields,
            Function<Map<String, ?>, Call<LedgerAnswer>> request, Consumer<FreedFileEntry> action) throws Exception {
        long files = 0;
        try (AdminClient client = appliance.connect()) {
            while (true) {
                LedgerAnswer page = client.call(request.apply(fields));
                page.files().forEach(action);
                files += page.files().size();
                String next = page.next();
                if (next == null) {
                    return files;
                }
                fields.put("after", next);
            }
        }
    }

    private static String format(FreedFileEntry file) {
        return "%s  %s  version %s%s%s".formatted(Shell.quote(file.place()), new DataSize(file.size()), file.version(),
                file.doubtful() ? "  doubtful" : "", file.deletable() ? "  deletable" : "");
    }
}
