package io.spillway.appliance.command;

import java.io.IOException;
import java.io.OutputStream;
import java.io.Writer;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.BinaryOperator;
import java.util.stream.Stream;

import io.micronaut.serde.annotation.Serdeable;
import io.spillway.admin.AdminClient;
import io.spillway.admin.AdminClient.RefusedException;
import io.spillway.cli.common.AnswerOptions;
import io.spillway.cli.common.ConsoleCommand;
import io.spillway.cli.tiering.TargetOptions;
import io.spillway.cloud.api.CloudException;
import io.spillway.cluster.api.text.DataSize;
import io.spillway.cluster.api.text.Plural;
import io.spillway.cluster.api.verdict.CommandClaims;
import io.spillway.keys.RecoveryKey;
import io.spillway.tier.pack.PackIdentity;
import io.spillway.tier.restore.PackedVersions;
import io.spillway.tiering.targets.RestoreSource;
import io.spillway.tiering.targets.TargetProviders;
import io.spillway.transfer.export.ExportedFile;
import io.spillway.transfer.folder.FileNames;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(name = "extract", modelTransformer = TargetOptions.ForReading.class, description = {
        "Salvages files from the packs in a target, without an appliance or a backup. Only reads the target.",
        "Packs know nothing of deletes, renames, metadata or server-side encryption, so check the files before"
                + " you use them."},
        footer = {
                "%nExample:",
                "  spillway target extract --from archive --type directory --path /mnt/archive \\",
                "      --to /srv/salvage"})
final class PackExtractCommand extends ConsoleCommand implements Callable<Integer> {
    private static final String NOTICE_FILE_NAME = "SALVAGE.txt";
    private static final String NOTICE_TEXT = "This is salvage. Deleted objects reappear, renamed ones may have"
            + " their old names,"
            + " and those with server-side encryption are ciphertext.";

    @Parameters(paramLabel = "PACK",
            description = "Keys of packs, as an audit names them, or their beginnings (default: all packs).")
    private List<String> packs = new ArrayList<>();

    @Option(names = "--from", required = true, paramLabel = "NAME", description = "The target's name in its appliance.")
    private String name = "";

    @Mixin
    private final TargetOptions target = new TargetOptions();

    @Option(names = "--recovery-key", paramLabel = "FILE",
            description = "A file with the recovery key, which is required for an encrypted target.")
    private Optional<Path> recoveryKey = Optional.empty();

    @Option(names = "--to", required = true, paramLabel = "DIR",
            description = "A new or empty folder. Each key's newest version goes to newest/ACCOUNT/BUCKET/KEY, and"
                    + " others to versions/.")
    private Path folder = Path.of("");

    @Mixin
    private final AnswerOptions answer = new AnswerOptions();

    /** The totals of an extraction; {@code problems} describes each failure. */
    @Serdeable
    record SalvagedFiles(int packs, long files, long bytes, List<String> problems) {}

    @Override
    public Integer call() throws Exception {
        Optional<RecoveryKey> recovery = recoveryKey.isPresent()
                ? Optional.of(RecoveryCommand.read(recoveryKey.get()))
                : Optional.empty();
        folder = folder.toAbsolutePath().normalize();
        try (RestoreSource from = RestoreSource.open(RestoreCommand.describe(name, target),
                new TargetProviders(folder, List.of()))) {
            requireEmpty();
            var versions = new PackedVersions(from.target(recovery));
            List<String> problems = new ArrayList<>();
            for (String prefix : packs.isEmpty() ? List.of("") : packs) {
                if (!versions.scan(prefix, problems::add)) {
                    throw new RefusedException("target " + name + " has no pack" + (prefix.isEmpty()
                            ? "s"
                            : " whose key begins with " + prefix + "; leave out the target's own prefix"));
                }
            }
            SalvagedFiles result = extract(versions, problems);
            answer.print(AdminClient.write(result), () -> formatSummary(result));
            return answer.concludeQuietly(
                    CommandClaims.change(problems.isEmpty(), "the listed packs or objects could not be extracted"));
        } catch (CloudException | IOException e) {
            throw new RefusedException("the extraction has stopped: " + e + "; run it again into an empty folder");
        }
    }

    /** An empty folder has no file to overwrite, and no symbolic link to follow. */
    private void requireEmpty() throws IOException, RefusedException {
        if (Files.exists(folder)) {
            try (Stream<Path> entries = Files.list(folder)) {
                if (entries.findAny().isPresent()) {
                    throw new RefusedException(folder + " is not empty; name a new folder with --to");
                }
            }
        }
    }

    private SalvagedFiles extract(PackedVersions versions, List<String> problems) throws IOException {
        Files.createDirectories(folder,
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
        Map<String, Instant> newest = new HashMap<>();
        versions.all().forEach(version -> newest.merge(objectPath(version.identity()),
                version.identity().version().writtenAt(), BinaryOperator.maxBy(Comparator.naturalOrder())));
        long files = 0;
        long bytes = 0;
        Path partial = folder.resolve("partial");
        try (Writer label = Files.newBufferedWriter(folder.resolve(NOTICE_FILE_NAME))) {
            label.write(NOTICE_TEXT + "\n\nFILE\tVERSION\tOBJECT\n");
            for (PackedVersions.Version version : versions.all()) {
                PackIdentity is = version.identity();
                try {
                    try (OutputStream out = Files.newOutputStream(partial)) {
                        versions.copy(version, out);
                    }
                    Files.setLastModifiedTime(partial, FileTime.from(is.version().writtenAt()));
                    String file = moveIntoPlace(partial, version, is.version().writtenAt()
                            .equals(newest.get(objectPath(is))));
                    label.write(file + "\t" + is.version() + "\t" + objectPath(is) + "\n");
                    files++;
                    bytes += version.size();
                } catch (CloudException | IOException e) {
                    Files.deleteIfExists(partial);
                    problems.add(objectPath(is) + ", version " + is.version() + ": " + e.getMessage());
                }
            }
        }
        return new SalvagedFiles(versions.packs(), files, bytes, problems);
    }

    private static String objectPath(PackIdentity is) {
        return is.account() + "/" + is.container() + "/" + is.key();
    }

    /** Moves a file to its first usable path. A key may be an invalid path, or collide with another key's folder. */
    private String moveIntoPlace(Path partial, PackedVersions.Version version, boolean isNewest) throws IOException {
        PackIdentity is = version.identity();
        String older = "versions/" + is.version() + "/" + objectPath(is);
        for (String file : isNewest ? List.of("newest/" + objectPath(is), older) : List.of(older)) {
            if (ExportedFile.invalidPathReason(file, version.size()).isEmpty()) {
                Path wanted = FileNames.path(FileNames.text(folder) + "/" + file);
                try {
                    Files.createDirectories(wanted.getParent());
                    Files.move(partial, wanted);
                    return file;
                } catch (FileSystemException _) {
                    // The last place below fails too, unless the name was the cause.
                }
            }
        }
        Path unnamed = Files.createTempFile(Files.createDirectories(folder.resolve("unnamed")), "", "");
        return folder.relativize(Files.move(partial, unnamed, StandardCopyOption.REPLACE_EXISTING)).toString();
    }

    private String formatSummary(SalvagedFiles result) {
        StringBuilder text = new StringBuilder("salvaged %s (%s) from %s; %s lists them%n%s%n".formatted(
                Plural.count(result.files(), "file"), new DataSize(result.bytes()),
                Plural.count(result.packs(), "pack"), folder.resolve(NOTICE_FILE_NAME), NOTICE_TEXT));
        result.problems().forEach(problem -> text.append("not extracted: ").append(problem).append('\n'));
        return text.toString();
    }
}
