package io.spillway.appliance.credentials;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

import io.spillway.cluster.api.account.CredentialsException;
import io.spillway.cluster.api.account.Secret;
import io.spillway.cluster.datadirectory.PrivateFile;
import io.spillway.cluster.datadirectory.SecretFiles;
import org.slf4j.LoggerFactory;

/**
 * Who may use the administration API: the token of the data directory, which is an operator's, and named keys with a role
 * each. The file {@code admin-keys} holds a line for each key, with the SHA-256 of its token and never the token itself.
 */
public final class AdminKeys {
    /** The name under which the token of the data directory acts. */
    public static final String OWNER = "admin-token";
    private static final int TOKEN_BYTES = 32;
    /** People and programs that administer one appliance. */
    private static final int MOST = 1000;
    private static final Pattern NAME = Pattern.compile("[a-z0-9][a-z0-9._@-]{0,63}");

    private final Path file;
    private final Secret owner;
    private final SecureRandom random;
    private final Clock clock;
    private volatile Map<String, Entry> byDigest;

    private AdminKeys(Path file, Secret owner, SecureRandom random, Clock clock, Map<String, Entry> byDigest) {
        this.file = file;
        this.owner = owner;
        this.random = random;
        this.clock = clock;
        this.byDigest = byDigest;
    }

    /** What a caller may do; each role may do what those before it may. */
    public enum Role {
        /** Whoever reaches the port, without a key. */
        ANYONE,
        /** Looks at everything and changes nothing. */
        VIEWER,
        /** Writes policies and runs them, and recalls objects. */
        AUTHOR,
        /** Does everything. */
        OPERATOR;

        public boolean includes(Role needed) {
            return compareTo(needed) >= 0;
        }

        /** The role that an operator can give to a key. */
        public static Role named(String text) {
            for (Role role : List.of(VIEWER, AUTHOR, OPERATOR)) {
                if (role.toString().equals(text)) {
                    return role;
                }
            }
            throw new IllegalArgumentException("there is no role \"" + text + "\"; write viewer, author or operator");
        }

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** A key, without its token. */
    public record Entry(String name, Role role, Instant created) {}

    /** Reads the keys of a data directory; {@code owner} is its own token. */
    public static AdminKeys open(Path dataDirectory, Secret owner, SecureRandom random, Clock clock)
            throws CredentialsException {
        Path file = dataDirectory.resolve(SecretFiles.ADMIN_KEYS);
        return new AdminKeys(file, owner, random, clock, read(file, owner));
    }

    /** After another node has changed the file. */
    public synchronized void readAgain() {
        try {
            byDigest = read(file, owner);
        } catch (CredentialsException e) {
            LoggerFactory.getLogger(AdminKeys.class).warn("{}", e.getMessage());
        }
    }

    private static Map<String, Entry> read(Path file, Secret owner) throws CredentialsException {
        Map<String, Entry> keys = new LinkedHashMap<>();
        keys.put(digest(owner), new Entry(OWNER, Role.OPERATOR, Instant.EPOCH));
        try {
            for (String line : Files.readAllLines(file)) {
                String[] words = line.split(" ", -1);
                keys.put(words[3], new Entry(words[0], Role.named(words[1]), Instant.parse(words[2])));
            }
        } catch (NoSuchFileException _) {
            // No key was made yet.
        } catch (IOException | IllegalArgumentException | IndexOutOfBoundsException | DateTimeException e) {
            throw new CredentialsException("the file " + file + " cannot be read (" + e.getMessage()
                    + "); put back a good copy, or remove it and make the administration keys again", e);
        }
        return keys;
    }

    /** Whose token this is. */
    public Optional<Entry> find(String token) {
        return Optional.ofNullable(byDigest.get(digest(new Secret(token))));
    }

    /** All keys that were made, by name. */
    public List<Entry> list() {
        return byDigest.values().stream().filter(entry -> !entry.name().equals(OWNER))
                .sorted(Comparator.comparing(Entry::name)).toList();
    }

    /**
     * Makes a key and answers its token, which is kept nowhere.
     *
     * @throws IllegalArgumentException if the name is not legal or taken
     */
    public synchronized Secret create(String name, Role role) throws IOException {
        if (!NAME.matcher(name).matches() || name.equals(OWNER)) {
            throw new IllegalArgumentException(
                    "\"" + name + "\" cannot name an administration key; use up to 64 of a-z 0-9 . _ @ -");
        }
        if (byDigest.values().stream().anyMatch(entry -> entry.name().equals(name))) {
            throw new IllegalArgumentException(
                    "there is an administration key " + name + " already; delete it first, or choose another name");
        }
        if (byDigest.size() > MOST) {
            throw new IllegalArgumentException("there are " + MOST + " administration keys; delete some first");
        }
        Secret token = new Secret(AccessKeyGenerator.token(random, TOKEN_BYTES));
        Map<String, Entry> next = new LinkedHashMap<>(byDigest);
        next.put(digest(token), new Entry(name, role, clock.instant().truncatedTo(ChronoUnit.SECONDS)));
        store(next);
        return token;
    }

    /** Whether there was such a key; it opens nothing from now on. */
    public synchronized boolean delete(String name) throws IOException {
        Map<String, Entry> next = new LinkedHashMap<>(byDigest);
        if (name.equals(OWNER) || !next.values().removeIf(entry -> entry.name().equals(name))) {
            return false;
        }
        store(next);
        return true;
    }

    private void store(Map<String, Entry> next) throws IOException {
        PrivateFile.write(file, next.entrySet().stream().filter(key -> !key.getValue().name().equals(OWNER))
                .map(key -> "%s %s %s %s%n".formatted(key.getValue().name(), key.getValue().role(),
                        key.getValue().created(), key.getKey()))
                .collect(Collectors.joining()));
        byDigest = next;
    }

    /** Tokens are random and long, so a plain digest cannot be turned back, and looking one up tells nothing by its time. */
    private static String digest(Secret token) {
        try {
            return HexFormat.of().formatHex(
                    MessageDigest.getInstance("SHA-256").digest(token.reveal().getBytes(StandardCharsets.UTF_8)));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java has SHA-256", e);
        }
    }
}
