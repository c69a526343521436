package io.spillway.appliance.command;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;

import io.spillway.admin.AdminClient.RefusedException;
import io.spillway.admin.call.TransferCalls;
import io.spillway.cli.common.ConsoleCommand;
import io.spillway.cluster.api.account.CredentialsFile;
import io.spillway.cluster.api.file.FileErrors;
import io.spillway.cluster.api.text.SmallFile;
import io.spillway.cluster.api.verdict.CopyClaims;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(name = "import", description = {
        "Copies a folder, or a bucket of another S3 service, into a bucket. Objects keep their age.",
        "Files keep their owner, mode and times as metadata. From S3, all versions come with their delete markers,"
                + " ETags, metadata, tags and locks.",
        "The plan comes first, with what the active rules would move or expire on arrival. The appliance"
                + " then copies in the background, also after a restart, and compares the copy with the source; see"
                + " \"spillway job list\". A second run copies only changes. The source is never changed."},
        footer = {
                "%nExamples:",
                "  spillway bucket import /mnt/share archive/share --plan",
                "  spillway bucket import /mnt/share archive/share --rate 50MB --wait",
                "  spillway bucket import s3://old new --endpoint https://minio:9000 --credentials keys"})
final class ImportCommand extends ConsoleCommand implements Callable<Integer> {
    @Parameters(index = "0", paramLabel = "SOURCE",
            description = "A folder on the appliance's machine, or s3://BUCKET[/PREFIX].")
    private String source = "";

    @Parameters(index = "1", paramLabel = "BUCKET[/PREFIX]",
            description = "Where the objects go. A bucket that does not exist is created.")
    private String destination = "";

    @Option(names = "--account", paramLabel = "ACCOUNT",
            description = "The account that owns a new bucket (default: default).")
    private Optional<String> account = Optional.empty();

    @Option(names = "--all-folders",
            description = "Store an object for every folder, so that export restores its owner, mode and time. By"
                    + " default only empty or more restrictive folders get one.")
    private boolean allFolders;

    @Option(names = "--endpoint", paramLabel = "URL", description = "The S3 service of the source, if it is not AWS.")
    private Optional<String> endpoint = Optional.empty();

    @Option(names = "--region", paramLabel = "REGION",
            description = "The region of an S3 source (default: the credentials file's, or us-east-1).")
    private Optional<String> region = Optional.empty();

    @Option(names = "--credentials", paramLabel = "FILE",
            description = "A file with an access key for the S3 source: INI, CSV or JSON. FILE#NAME selects a"
                    + " profile. A public bucket needs none.")
    private Optional<Path> credentials = Optional.empty();

    @Option(names = "--source-ca", paramLabel = "FILE", description = "PEM file with the private CA of an S3 source.")
    private Optional<Path> authorities = Optional.empty();

    @Option(names = "--opaque-etags",
            description = "The ETags of the S3 source are not MD5s. Accept an object that contradicts its ETag if two"
                    + " downloads are equal.")
    private boolean opaqueEtags;

    @Option(names = "--retain-from-mtime",
            description = "Count the bucket's default retention from each object's modification time, not from"
                    + " the import.")
    private boolean retainFromMtime;

    @Mixin
    private final TransferOptions transfer = new TransferOptions.Replacing();

    @Override
    public Integer call() throws Exception {
        Map<String, Object> request = transfer.toRequestFields(destination);
        request.putAll(Map.of("source", source, "allFolders", allFolders));
        if (opaqueEtags) {
            request.put("opaqueEtags", true);
        }
        if (retainFromMtime) {
            request.put("retainFromMtime", true);
        }
        account.ifPresent(name -> request.put("account", name));
        endpoint.ifPresent(url -> request.put("endpoint", url));
        if (credentials.isPresent()) {
            Map<String, String> values = CredentialsFile.readS3(credentials.get());
            if (endpoint.isEmpty()
                    && !values.getOrDefault(CredentialsFile.SERVICE, "amazonaws.com").contains("amazonaws.com")) {
                throw new RefusedException("the key in " + credentials.get()
                        + " is for another service than AWS; name its S3 address with --endpoint");
            }
            request.put("credentials", values);
            Optional.ofNullable(values.get("region")).ifPresent(name -> request.put("region", name));
        }
        region.ifPresent(name -> request.put("region", name));
        try {
            if (authorities.isPresent()) {
                request.put("sourceCa", SmallFile.readString(authorities.get()));
            }
        } catch (IOException e) {
            throw new RefusedException("--source-ca " + authorities.get() + " cannot be read: " + FileErrors.reason(e));
        }
        if (!source.startsWith("s3://") && transfer.isLocal()) {
            transfer.nameSourceFolder(request, source, "name a folder, or s3://BUCKET");
        }
        return transfer.run(CopyClaims.IMPORTED, TransferCalls::planImport, request, err());
    }

}
