package io.spillway.appliance.command;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;

import io.spillway.admin.AdminClient.RefusedException;
import io.spillway.admin.call.TransferCalls;
import io.spillway.cli.common.ConsoleCommand;
import io.spillway.cli.common.MomentConverter;
import io.spillway.cluster.api.file.FileErrors;
import io.spillway.cluster.api.verdict.CopyClaims;
import io.spillway.share.smb.SmbAddress;
import io.spillway.transfer.folder.AllowedFolders;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(name = "export", description = {
        "Copies the objects of a bucket into a folder, as they are or as they were, with their times, modes and owners.",
        "Tiered objects are read from their target, and stay there. Nothing in the folder is deleted, and newer"
                + " files are kept."
                + " Like an import, an export is planned, runs in the background, and copies only changes the"
                + " second time."},
        footer = {
                "%nExamples:", "  spillway bucket export archive/share /mnt/restored --wait",
                "  spillway bucket export archive/share/plans /mnt/plans-before --as-of yesterday --wait",
                "  spillway bucket export archive /mnt/restored --plan"})
final class ExportCommand extends ConsoleCommand implements Callable<Integer> {
    static final String KEEP_FOLDER_MODE_HELP = "Leave the permissions of DIR as they are, even if they admit users whom"
            + " the source's folders kept out.";

    @Parameters(index = "0", paramLabel = "BUCKET[/PREFIX]",
            description = "The objects to export. The prefix does not become part of the paths.")
    private String source = "";

    @Parameters(index = "1", paramLabel = "DIR",
            description = "A folder on the appliance's machine. It is created if it does not exist.")
    private String destination = "";

    @Option(names = "--as-of", paramLabel = "TIME", converter = MomentConverter.class,
            description = "Write the objects as they were at this time, from the bucket's history, "
                    + MomentConverter.FORMATS_HELP + ".")
    private Optional<Instant> asOf = Optional.empty();

    @Option(names = "--keep-folder-mode",
            description = KEEP_FOLDER_MODE_HELP)
    private boolean keepFolderMode;

    @Mixin
    private final TransferOptions transfer = new TransferOptions.Replacing();

    @Override
    public Integer call() throws Exception {
        if (SmbAddress.isAddress(destination)) {
            throw new RefusedException(AllowedFolders.SMB_REFUSAL);
        }
        Map<String, Object> request = transfer.toRequestFields(source);
        request.put("folder", destination);
        asOf.ifPresent(moment -> request.put("asOf", moment.toString()));
        request.put("keepFolderMode", keepFolderMode);
        if (transfer.isLocal() && !destination.isEmpty()) {
            try {
                request.put("created", !Files.exists(Path.of(destination)));
                transfer.nameLocalFolder(request, "folder", Files.createDirectories(Path.of(destination)));
            } catch (IOException | InvalidPathException e) {
                throw new RefusedException(
                        "the folder " + destination + " cannot be created: " + FileErrors.describe(e));
            }
        }
        return transfer.run(CopyClaims.EXPORTED, TransferCalls::planExport, request, err());
    }
}
