package io.spillway.cluster.datadirectory;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Base64;

import io.spillway.cluster.api.account.CredentialsException;
import io.spillway.cluster.api.account.Secret;
import io.spillway.cluster.api.file.FileErrors;
import io.spillway.cluster.api.text.SmallFile;

/** The token of the administration API, in {@code admin-token} of the data directory. */
public final class AdminToken {
    private static final String FILE_NAME = "admin-token";
    private static final int TOKEN_BYTES = 32;

    private AdminToken() {}

    /** Returns the token, creating its file if necessary. */
    public static Secret readOrCreate(Path dataDirectory, SecureRandom random) throws CredentialsException {
        Path file = dataDirectory.resolve(FILE_NAME);
        try {
            if (!Files.exists(file)) {
                PrivateFile.write(file, generate(random, TOKEN_BYTES) + "\n");
            }
        } catch (IOException e) {
            throw new CredentialsException("the token file " + file + " cannot be written: " + FileErrors.reason(e), e);
        }
        return read(dataDirectory);
    }

    /** Returns whether the token's file exists. It does not before a node's first start, also after a restore. */
    public static boolean exists(Path dataDirectory) {
        return Files.exists(dataDirectory.resolve(FILE_NAME));
    }

    public static Secret read(Path dataDirectory) throws CredentialsException {
        Path file = dataDirectory.resolve(FILE_NAME);
        try {
            String token = SmallFile.readString(file).strip();
            if (token.isEmpty()) {
                throw new CredentialsException(
                        "the token file " + file + " is empty; remove it, and the next start makes a new one");
            }
            return new Secret(token);
        } catch (NoSuchFileException e) {
            throw new CredentialsException("there is no token file " + file
                    + "; is this the data directory? Name it with --data, or the appliance with --admin URL", e);
        } catch (IOException e) {
            throw new CredentialsException("the token file " + file + " cannot be read: " + FileErrors.reason(e), e);
        }
    }

    /** Generates a token without a leading dash, which a command line could mistake for an option. */
    public static String generate(SecureRandom random, int bytes) {
        byte[] drawn = new byte[bytes];
        random.nextBytes(drawn);
        String token = Base64.getUrlEncoder().withoutPadding().encodeToString(drawn);
        return token.startsWith("-") ? generate(random, bytes) : token;
    }
}
