package io.spillway.appliance.command;

import java.io.IOException;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.Callable;

import io.spillway.admin.AdminClient.RefusedException;
import io.spillway.admin.call.TransferCalls;
import io.spillway.cli.common.ConsoleCommand;
import io.spillway.cluster.api.verdict.CopyClaims;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(name = "put-back", description = {"Puts freed files back into their share, and never replaces anything.",
        "Files that are still in the quarantine are moved back, without the target. The others are read from the"
                + " bucket, where they stay. Each file then counts as just read."},
        footer = {"%nExamples:", "  spillway bucket put-back archive /mnt/share projects/2019 --wait",
                "  spillway bucket put-back archive /mnt/share --plan"})
final class PutBackCommand extends ConsoleCommand implements Callable<Integer> {
    @Parameters(index = "0", paramLabel = "BUCKET[/PREFIX]", description = "Where the share was offloaded to.")
    private String source = "";

    @Parameters(index = "1", paramLabel = "DIR",
            description = "The root of the share, or its smb:// address, as it was offloaded.")
    private String share = "";

    @Parameters(index = "2", arity = "0..1", paramLabel = "PATH",
            description = "A file or folder, relative to DIR (default: all).")
    private String path = "";

    @Option(names = "--elsewhere",
            description = "Allow a DIR other than the recorded share, as after the share has moved.")
    private boolean elsewhere;

    @Option(names = "--all",
            description = "Also put back missing files that were offloaded but not freed, such as those"
                    + " that somebody has deleted.")
    private boolean all;

    @Mixin
    private final SmbOptions smb = new SmbOptions();

    @Mixin
    private final TransferOptions transfer = new TransferOptions();

    @Override
    public Integer call() throws Exception {
        Map<String, Object> request = transfer.toRequestFields(source);
        request.putAll(Map.of("folder", share, "path", path));
        if (elsewhere) {
            request.put("elsewhere", true);
        }
        if (all) {
            request.put("all", true);
        }
        if (!smb.nameShare(request, "folder", share) && transfer.isLocal()) {
            try {
                transfer.nameLocalFolder(request, "folder", Path.of(share));
            } catch (IOException | InvalidPathException _) {
                throw new RefusedException(
                        "the folder " + share + " cannot be opened; check its name, and mount the share");
            }
        }
        return transfer.run(CopyClaims.PUT_BACK, TransferCalls::planPutBack, request, err());
    }
}
