package io.spillway.cli.tiering;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import io.spillway.cloud.api.network.Network;
import io.spillway.cloud.api.provider.TargetProvider;
import io.spillway.cluster.api.account.CredentialsException;
import io.spillway.cluster.api.account.CredentialsFile;
import io.spillway.cluster.api.file.FileErrors;
import picocli.CommandLine.IModelTransformer;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;

/** The options that define a target. */
public final class TargetOptions {
    /** This limit exceeds the size of the certificates that a target can store. */
    private static final int MAX_CA_BYTES = 64 << 10;

    @Option(names = "--type", required = true, paramLabel = "TYPE", description = "directory, s3, b2, or azure.")
    private String type = "";

    @Option(names = "--path", paramLabel = "DIR",
            description = "The folder of a directory target; created if it does not exist.")
    private Optional<Path> path = Optional.empty();

    @Option(names = "--bucket", paramLabel = "BUCKET",
            description = "The bucket or container of a cloud target, which must exist.")
    private Optional<String> bucket = Optional.empty();

    @Option(names = "--prefix", paramLabel = "PREFIX",
            description = "Keeps everything under this prefix; each appliance needs its own.")
    private Optional<String> prefix = Optional.empty();

    @Option(names = "--endpoint", paramLabel = "URL",
            description = "The address of the service, if the type and the credentials do not imply it, such as"
                    + " http://127.0.0.1:4566.")
    private Optional<String> endpoint = Optional.empty();

    @Option(names = "--region", paramLabel = "REGION",
            description = "The region of an s3 bucket (default: the one that the service names, else us-east-1). For"
                    + " other types it selects the list prices.")
    private Optional<String> region = Optional.empty();

    @Option(names = "--credentials", paramLabel = "FILE",
            description = "A file with the credentials of a cloud target: INI, CSV, JSON or a connection string."
                    + " FILE#NAME selects a profile. It is read once and stored encrypted.")
    private Optional<Path> credentials = Optional.empty();

    @Option(names = "--aws-profile", paramLabel = "NAME",
            description = "Take credentials from this profile in the AWS files of the appliance's user, and renew"
                    + " them: a role, SSO, aws login or a credential process.")
    private Optional<String> awsProfile = Optional.empty();

    @Option(names = "--aws-chain",
            description = "Take credentials where the AWS SDK finds them in the appliance's process, and renew them:"
                    + " environment, web identity, default profile, container, instance profile.")
    private boolean awsChain;

    @Option(names = "--proxy", paramLabel = "URL|none|environment",
            description = "The HTTP proxy for a cloud target (default: environment, which is HTTPS_PROXY and NO_PROXY"
                    + " of the appliance).")
    private Optional<String> proxy = Optional.empty();

    @Option(names = "--ca", paramLabel = "FILE|none",
            description = "PEM certificates of a private CA to trust for a cloud target. They are read once and kept.")
    private Optional<String> ca = Optional.empty();

    @Option(names = "--class", paramLabel = "NAME",
            description = "The storage class that clients see for objects stored only there (default: the"
                    + " target's name)."
                    + " A class of the cloud, such as GLACIER or Cool, is also used for the uploads.")
    private Optional<String> shownClass = Optional.empty();

    @Option(names = "--encryption", paramLabel = "on|off",
            description = "Whether new data is encrypted (default: on for a new target).")
    private Optional<String> encryption = Optional.empty();

    @Option(names = "--off-site",
            description = "Declare that this folder would survive the loss of the site. A bucket counts as off-site"
                    + " without it.")
    private boolean offSite;

    @Option(names = "--compression", paramLabel = "on|off",
            description = "Whether new data is compressed, where that makes it smaller (default: on).")
    private Optional<String> compression = Optional.empty();

    @Option(names = "--pack-size", paramLabel = "SIZE",
            description = "Small objects are combined into packs of up to this size: 1MiB to 64MiB (default: 16MiB).")
    private Optional<String> packSize = Optional.empty();

    @Option(names = "--pack-objects", paramLabel = "N",
            description = "The maximum number of objects per pack (default: 4096). 1 disables packing.")
    private Optional<String> packObjects = Optional.empty();

    @Option(names = "--layout", paramLabel = "packs|native",
            description = "The layout of new objects (default: packs). native stores each object unchanged under"
                    + " its own name,"
                    + " readable by any S3 client; it needs a versioned bucket and is never encrypted.")
    private Optional<String> layout = Optional.empty();

    /**
     * Hides the options for new data. They are still accepted, so that the words of {@code target add} can be pasted.
     */
    public static final class ForReading implements IModelTransformer {
        @Override
        public CommandSpec transform(CommandSpec command) {
            for (String name : List.of("--class", "--off-site", "--encryption", "--compression", "--pack-size",
                    "--pack-objects",
                    "--layout")) {
                var option = command.findOption(name);
                command.remove(option).addOption(option.toBuilder().hidden(true).build());
            }
            return command;
        }
    }

    /** Returns the body of the request that adds the target. */
    Map<String, Object> request(String name, Map<String, String> more) throws CredentialsException {
        Map<String, String> all = settings();
        all.putAll(more);
        return Map.of("name", name, "type", type, "settings", all, "credentials", credentials());
    }

    Optional<Path> folder() {
        return path.map(given -> given.toAbsolutePath().normalize());
    }

    public String type() {
        return type;
    }

    public Map<String, String> credentials() throws CredentialsException {
        return credentials.isPresent() ? credentials(type, credentials.get()) : Map.of();
    }

    /** Reads a credentials file for a type of target. */
    public static Map<String, String> credentials(String type, Path file) throws CredentialsException {
        return CredentialsFile.read(file, TargetProvider.installed(type).flatMap(TargetProvider::credentialSpellings));
    }

    /** Only the certificates leave this process, whatever else the file holds. */
    private static String certificates(String file) throws CredentialsException {
        try (InputStream in = Files.newInputStream(Path.of(file))) {
            return Network
                    .pem(Network.certificates(new String(in.readNBytes(MAX_CA_BYTES), StandardCharsets.UTF_8)));
        } catch (IOException e) {
            throw new CredentialsException("--ca " + file + " cannot be read: " + FileErrors.reason(e), e);
        } catch (IllegalArgumentException e) {
            throw new CredentialsException("--ca " + file + ": " + e.getMessage(), e);
        }
    }

    public Map<String, String> settings() throws CredentialsException {
        Map<String, String> settings = new HashMap<>();
        if (ca.isPresent()) {
            settings.put("ca", ca.get().equals("none") ? "none" : certificates(ca.get()));
        }
        if (offSite) {
            settings.put("off-site", "on");
        }
        if (awsChain) {
            settings.put("aws-chain", "on");
        }
        awsProfile.ifPresent(value -> settings.put("aws-profile", value));
        proxy.ifPresent(value -> settings.put("proxy", value));
        path.ifPresent(value -> settings.put("path", value.toAbsolutePath().normalize().toString()));
        bucket.ifPresent(value -> settings.put("bucket", value));
        prefix.ifPresent(value -> settings.put("prefix", value));
        endpoint.ifPresent(value -> settings.put("endpoint", value));
        region.ifPresent(value -> settings.put("region", value));
        shownClass.ifPresent(value -> settings.put("class", value));
        encryption.ifPresent(value -> settings.put("encryption", value));
        compression.ifPresent(value -> settings.put("compression", value));
        layout.ifPresent(value -> settings.put("layout", value));
        packSize.ifPresent(value -> settings.put("pack-size", value));
        packObjects.ifPresent(value -> settings.put("pack-objects", value));
        return settings;
    }
}
