package io.spillway.cli.tiering;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;

import io.spillway.admin.AdminClient;
import io.spillway.admin.AdminClient.RefusedException;
import io.spillway.admin.AdminClient.UnreachableException;
import io.spillway.admin.TargetAnswer;
import io.spillway.admin.call.AccessCalls;
import io.spillway.admin.call.TargetCalls;
import io.spillway.cli.text.Paragraph;
import io.spillway.cluster.api.name.FileSystemId;
import io.spillway.cluster.datadirectory.PrivateFile;
import picocli.CommandLine.Option;

/** The options of {@code target add} that say where the recovery key comes from, or where it goes. */
final class RecoveryKeyOptions {
    @Option(names = "--save-key", paramLabel = "FILE",
            description = "If this target makes the recovery key, write it to a new private file instead of showing"
                    + " it. That confirms the key for a target at this site, unless the file would be lost with the"
                    + " node's disks and the target would not.")
    private Optional<Path> saveTo = Optional.empty();

    @Option(names = "--recovery-key", paramLabel = "FILE",
            description = "Use your own recovery key, from \"spillway key recovery generate\". It counts as checked.")
    private Optional<Path> supplied = Optional.empty();

    /**
     * A target that was added.
     *
     * @param json the appliance's answer, without a key that went to a file
     * @param aboutKey what the operator must know about the recovery key
     */
    record Added(String json, String aboutKey) {}

    /** Adds a target. A key file that cannot be written is refused first, because the key is made only once. */
    Added add(AdminClient client, Map<String, Object> request, Optional<Path> folder)
            throws RefusedException, UnreachableException {
        if (saveTo.isPresent() && supplied.isPresent()) {
            throw new RefusedException("give either --save-key for a new key, or --recovery-key with your own");
        }
        if (saveTo.isPresent() && !client.call(AccessCalls.recoveryKeyStatus()).exists()) {
            requireUsable(saveTo.get(), folder);
        }
        StringBuilder text = new StringBuilder();
        if (supplied.isPresent()) {
            client.call(AccessCalls.supplyRecoveryKey(RecoveryKeyFile.readStoredCopy(supplied.get()))).left()
                    .forEach(problem -> text.append(Paragraph.of("warning: " + problem)));
        }
        String json = client.json(TargetCalls.add(request));
        TargetAnswer added = AdminClient.read(json, TargetAnswer.class);
        String key = added.recoveryKey();
        if (key != null && saveTo.isPresent()) {
            boolean awaitsKey = save(client, added, key, saveTo.get()).awaitsRecoveryKey();
            // Writing the answer again would drop its empty fields, which scripts read.
            json = json.replace('"' + key + '"', "null").replace("\"awaitsRecoveryKey\":true",
                    "\"awaitsRecoveryKey\":" + awaitsKey);
            text.append(Paragraph.of("The recovery key is in " + saveTo.get() + ". Keep a copy away from this site: if"
                    + " the node is lost, its encrypted backups and objects cannot be read without it."));
        } else if (key != null) {
            text.append(TargetCommand.recoveryKeyText(key));
        } else if (saveTo.isPresent()) {
            text.append(Paragraph.of("This command made no recovery key, so it did not write " + saveTo.get() + "."));
        }
        return new Added(json, text.toString());
    }

    private static void requireUsable(Path file, Optional<Path> folder) throws RefusedException {
        if (Files.exists(file, LinkOption.NOFOLLOW_LINKS)) {
            throw new RefusedException("--save-key " + file + " exists, and may hold another key; name a new file");
        }
        if (folder.filter(file.toAbsolutePath().normalize()::startsWith).isPresent()) {
            throw new RefusedException("--save-key " + file
                    + " is inside the target, whose readers could then decrypt it; name a file elsewhere");
        }
        try {
            PrivateFile.write(file.toAbsolutePath(), "");
            Files.delete(file);
        } catch (IOException e) {
            throw new RefusedException("--save-key " + file + " cannot be written (" + e + "); name another file");
        }
    }

    /** Returns the target as it is once the key is saved. */
    private static TargetAnswer save(AdminClient client, TargetAnswer added, String key, Path file)
            throws RefusedException, UnreachableException {
        try {
            PrivateFile.write(file.toAbsolutePath(), key + "\n");
            client.execute(AccessCalls.recordSavedRecoveryKey(key, FileSystemId.of(file)));
        } catch (IOException e) {
            throw new RefusedException("the target was added, but its recovery key was not saved to " + file + " (" + e
                    + "); make another one: spillway key recovery rotate");
        }
        for (TargetAnswer now : client.call(TargetCalls.list())) {
            if (now.name().equals(added.name())) {
                return now;
            }
        }
        throw new RefusedException("target " + added.name() + " was removed meanwhile");
    }
}
