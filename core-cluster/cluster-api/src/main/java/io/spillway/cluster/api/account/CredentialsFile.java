package io.spillway.cluster.api.account;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.spillway.cluster.api.account.CredentialsSyntax.Profile;
import io.spillway.cluster.api.text.TextFile;

/**
 * Reads credentials in the forms that consoles and tools write, for every command. The result has the names of AWS's
 * and Backblaze's own files, and the parts of a key always come from one profile. No message repeats a value.
 */
public final class CredentialsFile {
    /** The entry for the endpoint that a file of MinIO, rclone or s3cmd gives with its key. */
    public static final String SERVICE = "service";
    private static final String DEFAULT = "default";
    private static final KeyFieldNames S3 = new KeyFieldNames("aws_access_key_id", "aws_secret_access_key");
    private static final KeyFieldNames B2 = new KeyFieldNames("applicationKeyId", "applicationKey");
    private static final String TOKEN = "aws_session_token";
    private static final List<KeyFieldNames> S3_FIELD_NAMES = List.of(S3, new KeyFieldNames("AWS_ACCESS_KEY_ID",
            "AWS_SECRET_ACCESS_KEY"),
            new KeyFieldNames("Access key ID", "Secret access key"), new KeyFieldNames("AccessKeyId",
                    "SecretAccessKey"),
            new KeyFieldNames("AWSAccessKeyId", "AWSSecretKey"), new KeyFieldNames("access_key_id",
                    "secret_access_key"),
            new KeyFieldNames("accessKey", "secretKey"), new KeyFieldNames("access_key", "secret_key"),
            new KeyFieldNames("Access Key", "Secret Key"),
            new KeyFieldNames("Key ID", "Secret key"), new KeyFieldNames("MINIO_ROOT_USER", "MINIO_ROOT_PASSWORD"),
            new KeyFieldNames("MINIO_ACCESS_KEY", "MINIO_SECRET_KEY"));
    private static final List<KeyFieldNames> B2_FIELD_NAMES = List.of(B2, new KeyFieldNames("keyID", "applicationKey"),
            new KeyFieldNames("B2_APPLICATION_KEY_ID", "B2_APPLICATION_KEY"));
    private static final Map<String, List<String>> SETTINGS = Map.of("region",
            List.of("region", "aws_region", "aws_default_region"),
            SERVICE,
            List.of(SERVICE, "url", "endpoint", "host_base", "endpoint_url", "aws_endpoint_url_s3", "aws_endpoint_url"),
            "proxy_user", List.of("proxy_user"),
            "proxy_password", List.of("proxy_password"));

    /** One tool's names for the ID and the secret of a key. */
    private record KeyFieldNames(String id, String secret) {}

    private CredentialsFile() {}

    /**
     * The values of the profile called default, or of the only one with a key.
     *
     * @param file may end in {@code #NAME} to select a profile
     */
    public static Map<String, String> read(Path file) throws CredentialsException {
        return read(file, Optional.empty());
    }

    /**
     * Reads a file for one type of target.
     *
     * @param vendor finds its credentials among a profile's fields, if they are no access key pair. It gets names in
     *     lower case without separators, and a file's only line under the empty name
     */
    public static Map<String, String> read(Path file, Optional<UnaryOperator<Map<String, String>>> vendor)
            throws CredentialsException {
        String given = file.toString();
        int hash = Files.exists(file) ? -1 : given.lastIndexOf('#');
        Path path = hash < 0 ? file : Path.of(given.substring(0, hash));
        String subject = "the credentials file " + path;
        if (Files.isDirectory(path)) {
            throw new CredentialsException(subject + " is a folder");
        }
        try {
            return parse(TextFile.read(path, "credentials file"), hash < 0 ? DEFAULT : given.substring(hash + 1),
                    subject, vendor);
        } catch (TextFile.UnreadableException e) {
            throw new CredentialsException(String.valueOf(e.getMessage()), e);
        }
    }

    /** Reads a file for a command that needs an S3 key. Backblaze's keys are S3 keys too. */
    public static Map<String, String> readS3(Path file) throws CredentialsException {
        Map<String, String> values = new HashMap<>(read(file));
        if (!values.containsKey(S3.id()) && !values.containsKey(B2.id())) {
            throw missingKeyError("the credentials file " + file, "no access key");
        }
        values.computeIfAbsent(S3.id(), _ -> values.get(B2.id()));
        values.computeIfAbsent(S3.secret(), _ -> values.get(B2.secret()));
        return values;
    }

    /** Parses the text of a credentials file. A blank text has no values. */
    public static Map<String, String> parse(String text) throws CredentialsException {
        return parse(text, Optional.empty());
    }

    /** Parses the text of a credentials file, as {@link #read(DecisionNode, Optional)} does. */
    public static Map<String, String> parse(String text, Optional<UnaryOperator<Map<String, String>>> vendor)
            throws CredentialsException {
        return text.isBlank() ? Map.of() : parse(text, DEFAULT, "the text of the credentials", vendor);
    }

    private static Map<String, String> parse(String text, String wanted, String subject,
            Optional<UnaryOperator<Map<String, String>>> vendor) throws CredentialsException {
        List<Profile> all = CredentialsSyntax.parseProfiles(text, subject);
        List<Profile> keyed = all.stream().filter(
                profile -> vendor.map(own -> !own.apply(normalise(profile)).isEmpty()).orElseGet(() -> hasKey(profile)))
                .toList();
        String name = all.stream().anyMatch(profile -> profile.name().equals(wanted))
                ? wanted
                : all.stream().map(Profile::name).filter(wanted::equalsIgnoreCase).findFirst().orElse(wanted);
        List<Profile> chosen = all.stream().filter(profile -> !profile.fields().isEmpty()
                && (profile.name().equals(name) || (profile.name().isEmpty() && wanted.equals(DEFAULT)))).toList();
        // A vendor's list without names holds the equivalent keys of one account.
        boolean equivalent = vendor.isPresent() && !keyed.isEmpty()
                && keyed.stream().allMatch(profile -> profile.name().matches("\\d+"));
        if (chosen.isEmpty() && (keyed.size() == 1 || equivalent) && wanted.equals(DEFAULT)) {
            chosen = List.of(keyed.getFirst());
        }
        Map<String, String> values = new HashMap<>();
        for (Profile profile : chosen) {
            SETTINGS.forEach((setting, names) -> findField(profile, names.stream())
                    .ifPresent(field -> values.put(setting, field.getValue())));
        }
        values.keySet().removeIf(setting -> vendor.isPresent() && !setting.startsWith("proxy_"));
        Optional<Profile> last = chosen.reversed().stream().filter(keyed::contains).findFirst();
        if (last.isPresent()) {
            values.putAll(vendor.isPresent()
                    ? vendor.get().apply(normalise(last.get()))
                    : extractKey(last.get(),
                            subject));
        } else if (!keyed.isEmpty() && !values.containsKey("proxy_user")) {
            throw new CredentialsException(
                    subject + " has no key for the profile \"" + wanted + "\"; append one of these to the file's name: "
                            + keyed.stream().map(profile -> "#" + (profile.name().isEmpty() ? DEFAULT : profile.name()))
                                    .limit(20).collect(Collectors.joining(", ")));
        } else if (vendor.isPresent() && values.isEmpty()) {
            throw new CredentialsException(
                    subject + " has no credentials in a form that this type of target reads;"
                            + " write account_key = ... for Azure, or "
                            + B2.id() + " = ... and " + B2.secret()
                            + " = ... for B2. docs/reference/credentials.md lists all forms");
        } else if (chosen.stream()
                .anyMatch(profile -> findField(profile,
                        Stream.of("role_arn", "sso_session", "sso_start_url", "credential_process")).isPresent())
                && !values.containsKey("proxy_user")) {
            throw new CredentialsException(subject
                    + " describes a login, not a key; save the output of \"aws configure export-credentials\" and"
                    + " name that file");
        } else if (values.isEmpty()) {
            throw missingKeyError(subject, text.contains("[")
                    ? "nothing under [" + wanted + "] that is a key"
                    : "no access key");
        }
        return values;
    }

    private static CredentialsException missingKeyError(String subject, String lack) {
        return new CredentialsException(subject + " has " + lack
                + "; name the CSV or JSON file that the console offers for a new access key, or write the lines "
                + S3.id() + " = ... and " + S3.secret() + " = ... (for B2, " + B2.id() + " and " + B2.secret() + ")");
    }

    private static Stream<KeyFieldNames> allFieldNames() {
        return Stream.concat(S3_FIELD_NAMES.stream(), B2_FIELD_NAMES.stream());
    }

    private static boolean hasKey(Profile profile) {
        return findField(profile, allFieldNames().flatMap(spelling -> Stream.of(spelling.id(), spelling.secret())))
                .isPresent();
    }

    private static Map<String, String> extractKey(Profile profile, String subject) throws CredentialsException {
        Map<String, String> key = new HashMap<>();
        for (List<KeyFieldNames> family : List.of(S3_FIELD_NAMES, B2_FIELD_NAMES)) {
            for (KeyFieldNames spelling : family.reversed()) {
                findField(profile, Stream.of(spelling.id()))
                        .ifPresent(id -> findField(profile, Stream.of(spelling.secret())).ifPresent(
                                secret -> key.putAll(Map.of(family.getFirst().id(), id.getValue(),
                                        family.getFirst().secret(), secret.getValue()))));
            }
        }
        if (key.isEmpty()) {
            throw incompleteKeyError(profile, subject);
        }
        // Only s3cmd calls it access_token. Among shell variables, that is the secret of some other service.
        findField(profile, Stream.of(TOKEN, "SessionToken", "aws_security_token"))
                .or(() -> findField(profile, Stream.of("access_token"))
                        .filter(_ -> profile.fields().containsKey("access_key")))
                .ifPresent(token -> key.put(TOKEN, token.getValue()));
        return key;
    }

    private static CredentialsException incompleteKeyError(Profile profile, String subject) {
        List<Map.Entry<String, String>> partners = allFieldNames()
                .flatMap(one -> Stream.of(Map.entry(one.id(), one.secret()), Map.entry(one.secret(), one.id())))
                .toList();
        String present = findField(profile, partners.stream().map(Map.Entry::getKey)).orElseThrow().getKey();
        String absent = partners.stream().filter(pair -> normalise(pair.getKey()).equals(normalise(present)))
                .min(Comparator.comparing(pair -> !pair.getKey().equals(present))).orElseThrow().getValue();
        return new CredentialsException("%s has \"%s\" but no \"%s\"%s; %s".formatted(subject, present, absent,
                profile.name().matches("\\d*") ? "" : " under " + profile.name(), profile.remedy().formatted(absent)));
    }

    /** Returns the first of these fields that is not empty, ignoring letter case and separators. */
    private static Optional<Map.Entry<String, String>> findField(Profile profile, Stream<String> names) {
        return names.map(CredentialsFile::normalise).flatMap(name -> profile.fields().entrySet().stream()
                .filter(field -> normalise(field.getKey()).equals(name) && !field.getValue().isEmpty())).findFirst();
    }

    private static Map<String, String> normalise(Profile profile) {
        return profile.fields().entrySet().stream().filter(field -> !field.getValue().isEmpty())
                .collect(Collectors.toMap(field -> normalise(field.getKey()), Map.Entry::getValue,
                        (_, later) -> later));
    }

    private static String normalise(String name) {
        return name.toLowerCase(Locale.ROOT).replace("_", "").replace("-", "").replace(" ", "");
    }

    /** The exact form in which an appliance stores its root key, whose secret may begin and end with quotes. */
    public static final class IniFile {
        private IniFile() {}

        public static Map<String, String> section(String text, String name) {
            Map<String, String> values = new HashMap<>();
            boolean inside = name.equals(DEFAULT);
            for (String line : text.lines().map(String::strip).toList()) {
                int equals = line.indexOf('=');
                if (line.startsWith("[")) {
                    inside = line.equals("[" + name + "]");
                } else if (inside && equals > 0 && !line.startsWith("#") && !line.startsWith(";")) {
                    values.put(line.substring(0, equals).strip(), line.substring(equals + 1).strip());
                }
            }
            return values;
        }
    }
}
