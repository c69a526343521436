package io.spillway.appliance.credentials;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

import io.spillway.cluster.api.account.CredentialsException;
import io.spillway.cluster.api.account.Secret;
import io.spillway.cluster.api.digest.Digests;
import io.spillway.cluster.datadirectory.AdminToken;
import org.slf4j.LoggerFactory;

/**
 * Who may use the administration API: the token of the data directory, which is an operator's, and named keys with a
 * role each. Only the SHA-256 of a token is stored.
 */
public final class AdminKeys {
    /** The name under which the token of the data directory acts. */
    public static final String ROOT_TOKEN_NAME = "admin-token";
    private static final int TOKEN_BYTES = 32;
    private static final int MAX_KEYS = 1000;
    private static final Pattern NAME_PATTERN = Pattern.compile("[a-z0-9][a-z0-9._@-]{0,63}");

    private final Store store;
    private final Secret ownerSecret;
    private final SecureRandom random;
    private final Clock clock;
    /** Loading has its own lock, because writers may hold theirs while waiting for a quorum. */
    private final Object loadLock = new Object();
    private volatile Loaded loaded;

    private record Loaded(Object stamp, Map<String, Entry> byDigest) {}

    /** Keys by name, each as {@code ROLE CREATED DIGEST}. */
    public interface Store {
        /** Differs after a change that another node or site has made. Answers from memory. */
        Object stamp();

        Map<String, String> read() throws IOException;

        /** Whether a key came from the primary site, so that one made here replaces it. */
        default boolean isReplica(String name) {
            return false;
        }

        /** Stores a key, or deletes it if the value is empty. */
        void write(String name, Optional<String> key) throws IOException;
    }

    /** @param ownerSecret the token of the data directory */
    public AdminKeys(Store store, Secret ownerSecret, SecureRandom random, Clock clock) throws CredentialsException {
        this.store = store;
        this.ownerSecret = ownerSecret;
        this.random = random;
        this.clock = clock;
        try {
            this.loaded = load();
        } catch (IOException e) {
            throw new CredentialsException(String.valueOf(e.getMessage()), e);
        }
    }

    /** What a caller may do; each role may do what those before it may. */
    public enum Role {
        /** Any caller, without authentication. */
        ANYONE,
        /** Has read-only access. */
        VIEWER,
        /** Writes policies and runs them, and recalls objects. */
        AUTHOR,
        /** Has full access. */
        OPERATOR;

        public boolean includes(Role needed) {
            return compareTo(needed) >= 0;
        }

        /** Parses the name of an assignable role. */
        public static Role fromName(String text) {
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

    /** Needed only after another node has changed the master key. */
    public void reload() {
        synchronized (loadLock) {
            try {
                loaded = load();
            } catch (IOException e) {
                LoggerFactory.getLogger(AdminKeys.class).warn("{}", e.getMessage());
            }
        }
    }

    private Loaded load() throws IOException {
        Object stamp = store.stamp();
        Map<String, Entry> keys = new HashMap<>();
        store.read().forEach((name, key) -> keys.putAll(parse(name, key)));
        keys.put(hashToken(ownerSecret), new Entry(ROOT_TOKEN_NAME, Role.OPERATOR, Instant.EPOCH));
        return new Loaded(stamp, keys);
    }

    static Map<String, Entry> parse(String name, String key) {
        String[] words = key.split(" ", -1);
        return Map.of(words[2], new Entry(name, Role.fromName(words[0]), Instant.parse(words[1])));
    }

    private Map<String, Entry> byDigest() {
        if (!loaded.stamp.equals(store.stamp())) {
            reload();
        }
        return loaded.byDigest;
    }

    /** Returns the key that a token belongs to. */
    public Optional<Entry> find(String token) {
        return Optional.ofNullable(byDigest().get(hashToken(new Secret(token))));
    }

    /** All keys that were made, by name. */
    public List<Entry> list() {
        return byDigest().values().stream().filter(entry -> !entry.name().equals(ROOT_TOKEN_NAME))
                .sorted(Comparator.comparing(Entry::name)).toList();
    }

    /**
     * Creates a key and returns its token, which is not stored.
     *
     * @throws IllegalArgumentException if the name is invalid or already in use
     */
    public synchronized Secret create(String name, Role role) throws IOException {
        if (!NAME_PATTERN.matcher(name).matches() || name.equals(ROOT_TOKEN_NAME)) {
            throw new IllegalArgumentException(
                    "\"" + name + "\" cannot name an administration key; use up to 64 of a-z 0-9 . _ @ -");
        }
        if (!store.isReplica(name) && byDigest().values().stream().anyMatch(entry -> entry.name().equals(name))) {
            throw new IllegalArgumentException(
                    "there is an administration key " + name + " already; delete it first, or choose another name");
        }
        if (byDigest().size() > MAX_KEYS) {
            throw new IllegalArgumentException("there are " + MAX_KEYS + " administration keys; delete some first");
        }
        Secret token = new Secret(AdminToken.generate(random, TOKEN_BYTES));
        store(name, Optional.of(role + " " + clock.instant().truncatedTo(ChronoUnit.SECONDS) + " " + hashToken(token)));
        return token;
    }

    /** Deletes a key with immediate effect, and returns whether it existed. */
    public synchronized boolean delete(String name) throws IOException {
        if (list().stream().noneMatch(entry -> entry.name().equals(name))) {
            return false;
        }
        store(name, Optional.empty());
        return true;
    }

    private void store(String name, Optional<String> key) throws IOException {
        try {
            store.write(name, key);
        } finally {
            reload();
        }
    }

    /** Tokens are long and random, so an unsalted digest is irreversible and lookup timing reveals nothing. */
    private static String hashToken(Secret token) {
        return HexFormat.of().formatHex(
                Digests.sha256().digest(token.reveal().getBytes(StandardCharsets.UTF_8)));
    }
}
