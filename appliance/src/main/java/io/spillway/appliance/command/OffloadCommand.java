package io.spillway.appliance.command;

import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;

import io.spillway.admin.call.TransferCalls;
import io.spillway.cli.common.ConsoleCommand;
import io.spillway.cluster.api.verdict.CopyClaims;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(name = "offload", description = {
        "Copies the cold files of a share straight to a target.",
        "The bucket's policy selects the files. They need no space on the appliance's disks. The"
                + " job is done when they are"
                + " verified in the target and named by a backup, and it continues after a restart."
                + " The share is never changed."},
        footer = {"%nExamples:",
                "  spillway bucket offload /mnt/share archive --policy offload.yaml --wait",
                "  spillway bucket offload /mnt/share archive --plan",
                "  spillway bucket offload /mnt/share archive --every 7d --wait",
                "  spillway bucket offload smb://nas/projects archive --credentials nas.txt"})
final class OffloadCommand extends ConsoleCommand implements Callable<Integer> {
    @Parameters(index = "0", paramLabel = "DIR",
            description = "The share: smb://SERVER/SHARE[/FOLDER], or its mount on the appliance's machine.")
    private String source = "";

    @Parameters(index = "1", paramLabel = "BUCKET[/PREFIX]",
            description = "Where the objects go. A policy must govern the bucket, which is created"
                    + " if it does not exist.")
    private String destination = "";

    @Option(names = "--account", paramLabel = "ACCOUNT",
            description = "The account that owns a new bucket (default: default).")
    private Optional<String> account = Optional.empty();

    @Option(names = "--policy", paramLabel = "FILE",
            description = "Apply this policy first, such as the one that \"spillway policy survey --write-policy\" wrote.")
    private Optional<Path> policy = Optional.empty();

    @Option(names = "--every", paramLabel = "DURATION",
            description = "Repeat the offload at this interval, such as 7d; see \"spillway bucket source list\".")
    private Optional<String> every = Optional.empty();

    @Option(names = "--include-snapshots",
            description = "Also enter snapshot folders and recycle bins, such as .snapshot and #recycle.")
    private boolean includeSnapshots;

    @Mixin
    private final SmbOptions smb = new SmbOptions();

    @Mixin
    private final TransferOptions transfer = new TransferOptions.Replacing();

    @Override
    public Integer call() throws Exception {
        Map<String, Object> request = transfer.toRequestFields(destination);
        request.putAll(Map.of("source", source, "includeSnapshots", includeSnapshots));
        account.ifPresent(name -> request.put("account", name));
        every.ifPresent(interval -> request.put("every", interval));
        if (!smb.nameShare(request, "source", source) && transfer.isLocal()) {
            transfer.nameSourceFolder(request, source, "mount the share");
        }
        if (policy.isPresent()) {
            transfer.applyPolicy(policy.get(), String.valueOf(request.get("bucket")), err());
        }
        return transfer.run(CopyClaims.OFFLOADED, TransferCalls::planOffload, request, err());
    }
}
