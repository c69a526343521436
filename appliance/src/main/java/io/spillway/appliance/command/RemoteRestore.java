package io.spillway.appliance.command;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

import io.spillway.admin.AdminClient.RefusedException;
import io.spillway.cli.tiering.TargetOptions;
import io.spillway.cloud.api.machine.RentedMachines.RestoreOrder;
import io.spillway.cluster.api.account.CredentialsException;
import io.spillway.cluster.api.name.ClusterId;
import io.spillway.cluster.api.text.SmallFile;
import io.spillway.tiering.TierException;
import picocli.CommandLine;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParseResult;

import static java.nio.charset.StandardCharsets.UTF_8;

/** A restore to run on a cloud instance, validated locally before any charge is incurred. */
record RemoteRestore(ClusterId cluster, boolean readOnly, RestoreOrder order) {
    private static final Set<String> FILE_OPTIONS = Set.of("--credentials", "--recovery-key", "--former-recovery-key",
            "--master-key", "--ca");
    /** The other options describe this machine, or leave nothing to serve. */
    private static final Set<String> FORWARDED_OPTIONS = Set.of("--from", "--type", "--bucket", "--prefix",
            "--endpoint",
            "--region", "--proxy", "--class", "--encryption", "--compression", "--pack-size", "--pack-objects",
            "--layout", "--without-recovery-key", "--trust-plain-backups", "--read-only", "--as-of", "--buckets");

    /** @param words the arguments of {@code backup restore} */
    static RemoteRestore of(List<String> words)
            throws RefusedException, CredentialsException, TierException, IOException {
        var command = new RestoreCommand();
        ParseResult parsed = new CommandLine(command).parseArgs(words.toArray(String[]::new));
        RestoreOrder order = toRestoreOrder(parsed);
        return new RemoteRestore(command.check(), parsed.hasMatchedOption("--read-only"), order);
    }

    static RestoreOrder toRestoreOrder(ParseResult parsed) throws RefusedException {
        List<String> arguments = new ArrayList<>();
        List<RestoreOrder.FileOption> files = new ArrayList<>();
        for (OptionSpec option : parsed.matchedOptionsSet()) {
            String name = option.longestName();
            if (!FILE_OPTIONS.contains(name) && !FORWARDED_OPTIONS.contains(name)) {
                throw new RefusedException(name + " has no meaning on a launched instance; leave it out. Describe a"
                        + " cloud target, with --credentials FILE");
            }
            for (String value : option.stringValues()) {
                if (FILE_OPTIONS.contains(name) && !(name.equals("--ca") && value.equals("none"))) {
                    files.add(new RestoreOrder.FileOption(name,
                            read(name, Path.of(value), parsed.matchedOptionValue("--type", ""))));
                } else {
                    arguments.add(option.arity().max() == 0 ? name : name + "=" + value);
                }
            }
        }
        return new RestoreOrder(arguments, files);
    }

    private static String read(String option, Path file, String type) throws RefusedException {
        try {
            if (option.equals("--credentials") && !Files.exists(file) && file.toString().contains("#")) {
                return Base64.getEncoder().encodeToString(TargetOptions.credentials(type, file).entrySet().stream()
                        .map(Object::toString).collect(Collectors.joining("\n")).getBytes(UTF_8));
            }
            return Base64.getEncoder().encodeToString(SmallFile.readBytes(file));
        } catch (CredentialsException e) {
            throw new RefusedException(String.valueOf(e.getMessage()));
        } catch (IOException _) {
            // The value may be the key itself, so the message must not quote it.
            throw new RefusedException("the value of " + option + " is not a readable file");
        }
    }
}
