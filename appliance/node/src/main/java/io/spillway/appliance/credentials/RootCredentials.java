package io.spillway.appliance.credentials;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.regex.Pattern;

import io.spillway.cluster.api.account.AccessKeys.AccessKey;
import io.spillway.cluster.api.account.CredentialsException;
import io.spillway.cluster.api.account.CredentialsFile.IniFile;
import io.spillway.cluster.api.account.Secret;
import io.spillway.cluster.api.file.FileErrors;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.text.SmallFile;
import io.spillway.cluster.datadirectory.PrivateFile;
import org.jspecify.annotations.Nullable;

/**
 * The root access key of an appliance, in {@code credentials} of the data directory in the form of AWS's own file, so
 * that clients can be pointed at it. It is taken from the environment, or generated; there is no default.
 */
public final class RootCredentials {
    static final String ID_VARIABLE = "SPILLWAY_ROOT_ACCESS_KEY";
    static final String SECRET_VARIABLE = "SPILLWAY_ROOT_SECRET_KEY";
    private static final String FILE_NAME = "credentials";
    /** No slash and no comma: the id stands between them in a signature's credential. */
    private static final Pattern LEGAL_ID = Pattern.compile("[A-Za-z0-9_.-]{3,128}");
    private static final Pattern LEGAL_SECRET = Pattern.compile("[!-~]{8,128}");

    private final Path file;

    private RootCredentials(Path file) {
        this.file = file;
    }

    /** @param stored the key that the file had at the start */
    public record RootKey(AccessKey current, Optional<AccessKey> stored, boolean fromEnvironment) {}

    /** Returns the root key, creating its file at the first start. */
    public static RootKey loadOrCreate(Path dataDirectory, Map<String, String> environment,
            Supplier<AccessKey> generator) throws CredentialsException {
        Optional<AccessKey> given = fromEnvironment(environment);
        Optional<AccessKey> kept = new RootCredentials(dataDirectory.resolve(FILE_NAME)).read();
        AccessKey current = given.or(() -> kept).orElseGet(generator);
        if (kept.isEmpty()) {
            save(dataDirectory, current);
        }
        return new RootKey(current, kept, given.isPresent());
    }

    public static void save(Path dataDirectory, AccessKey key) throws CredentialsException {
        new RootCredentials(dataDirectory.resolve(FILE_NAME)).write(key);
    }

    /** Returns the modification time of the file. */
    public static Instant lastWritten(Path dataDirectory) throws CredentialsException {
        Path file = dataDirectory.resolve(FILE_NAME);
        try {
            return Files.getLastModifiedTime(file).toInstant();
        } catch (IOException e) {
            throw new CredentialsException("the credentials file " + file + " cannot be read: " + FileErrors.reason(e),
                    e);
        }
    }

    private static Optional<AccessKey> fromEnvironment(Map<String, String> environment) throws CredentialsException {
        String id = environment.get(ID_VARIABLE);
        String secret = environment.get(SECRET_VARIABLE);
        if (id == null && secret == null) {
            return Optional.empty();
        }
        return Optional.of(
                toValidAccessKey(id == null ? null : id.strip(), secret == null ? null : secret.strip(), ID_VARIABLE,
                        SECRET_VARIABLE));
    }

    private Optional<AccessKey> read() throws CredentialsException {
        try {
            Map<String, String> section = IniFile.section(SmallFile.readString(file), "default");
            return Optional.of(toValidAccessKey(section.get("aws_access_key_id"), section.get("aws_secret_access_key"),
                    "aws_access_key_id in " + file, "aws_secret_access_key in " + file));
        } catch (NoSuchFileException _) {
            return Optional.empty();
        } catch (IOException e) {
            throw new CredentialsException("the credentials file " + file + " cannot be read: " + FileErrors.reason(e),
                    e);
        }
    }

    private void write(AccessKey key) throws CredentialsException {
        try {
            PrivateFile.write(file, """
                    [default]
                    aws_access_key_id = %s
                    aws_secret_access_key = %s
                    """.formatted(key.id(), key.secret().reveal()));
        } catch (IOException e) {
            throw new CredentialsException(
                    "the credentials file " + file + " cannot be written: " + FileErrors.reason(e), e);
        }
    }

    private static AccessKey toValidAccessKey(@Nullable String id, @Nullable String secret, String idName,
            String secretName)
            throws CredentialsException {
        if (id == null || !LEGAL_ID.matcher(id).matches()) {
            throw new CredentialsException(idName + " is missing or not legal; give 3 to 128 of A-Z a-z 0-9 _ . -");
        }
        if (secret == null || !LEGAL_SECRET.matcher(secret).matches()) {
            throw new CredentialsException(
                    secretName + " is missing or not legal; give 8 to 128 printable characters without spaces");
        }
        return new AccessKey(id, new Secret(secret), AccountName.DEFAULT);
    }
}
