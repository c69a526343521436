package io.spillway.keys;

import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import java.util.stream.Stream;

import io.spillway.cluster.api.account.Secret;
import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.cluster.datadirectory.PrivateFile;
import io.spillway.keys.RecoveryKey.RecoveryPublicKey;

/** The stored half of the recovery key, which wraps the copies of account keys in targets, and the keys it replaced. */
public final class RecoveryKeyStore {
    static final String FILE = "recovery";
    private static final String RETIRED = "retired";

    private final KeyFolder folder;
    private final KeyReplicator replicator;
    private final SecureRandom random;
    private final InstantSource clock;
    /** The account keys share this lock, so that none is wrapped while the recovery key changes. */
    private final Object lock;
    private volatile Optional<RecoveryKeyState> current = Optional.empty();
    /** The public keys of earlier recovery keys, one per rotation. */
    private volatile List<String> retired = List.of();
    /** The namespace whose other site the recovery key came from; empty if it was made here. */
    private volatile String adoptedIn = "";
    private volatile SavedCopy savedCopy = SavedCopy.NONE;

    /**
     * The stored part of the recovery key; the operator keeps the private key.
     *
     * @param signing the secret that signs key backups
     * @param confirmed when the operator proved possession of the private key
     */
    public record RecoveryKeyState(RecoveryPublicKey publicHalf, Secret signing, Instant made,
            Optional<Instant> confirmed) {}

    /** Where the file is to which a client wrote the current recovery key when it was made. */
    public enum SavedCopy {
        NONE, WITH_NODE, APART
    }

    RecoveryKeyStore(KeyFolder folder, KeyReplicator replicator, SecureRandom random, InstantSource clock,
            Object lock) {
        this.folder = folder;
        this.replicator = replicator;
        this.random = random;
        this.clock = clock;
        this.lock = lock;
    }

    void read(Path file) throws IOException {
        Properties lines = KeyFolder.readProperties(file);
        RecoveryPublicKey half = new RecoveryPublicKey(lines.getProperty("public", ""));
        retired = words(lines.getProperty(RETIRED, ""));
        adoptedIn = lines.getProperty("adopted", "");
        savedCopy = SavedCopy.valueOf(lines.getProperty("saved", SavedCopy.NONE.name()));
        current = Optional.of(new RecoveryKeyState(half,
                folder.decrypt(lines.getProperty("signing", ""), FILE + " " + half),
                Instant.parse(lines.getProperty("made", "")),
                Optional.ofNullable(lines.getProperty("confirmed")).map(Instant::parse)));
    }

    private static List<String> words(String line) {
        return Stream.of(line.split(" ", -1)).filter(word -> !word.isEmpty()).toList();
    }

    /** Takes over what another instance has just read from the same folder. The caller holds the lock. */
    void reloadFrom(RecoveryKeyStore other) {
        current = other.current;
        retired = other.retired;
        adoptedIn = other.adoptedIn;
        savedCopy = other.savedCopy;
    }

    /** Returns the public recovery key and its confirmation; empty until the first encrypted target is added. */
    public Optional<RecoveryKeyState> current() {
        return current;
    }

    public SavedCopy savedCopy() {
        return savedCopy;
    }

    /** Returns whether an operator has shown a copy of the current recovery key. */
    public boolean isConfirmed() {
        return current.flatMap(RecoveryKeyState::confirmed).isPresent();
    }

    /** Whether a copy in a target is wrapped for a recovery key that the current one has replaced. */
    public boolean isForRetiredKey(String copy) {
        return retired.stream().anyMatch(half -> half.startsWith(copy.substring(copy.lastIndexOf('-') + 1)));
    }

    /** The derived pair is never stored or confirmed, so it cannot displace a real recovery key or its copies. */
    RecoveryKeyState currentOrDerived() {
        return current.orElseGet(() -> {
            RecoveryKey derived = RecoveryKey.derivedFrom(folder.master()).getFirst();
            return new RecoveryKeyState(derived.publicHalf(),
                    new Secret(HexFormat.of().formatHex(derived.signingSecret())),
                    Instant.EPOCH, Optional.empty());
        });
    }

    /** Returns the public keys of earlier recovery keys. */
    List<String> retiredKeys() {
        return retired;
    }

    /** Returns whether the recovery key came from the other site of this namespace. */
    boolean isFrom(NamespaceName namespace) {
        return namespace.value().equals(adoptedIn);
    }

    /** Creates the recovery key if there is none. The returned private key is stored nowhere. */
    public Optional<RecoveryKey> createIfAbsent() throws IOException {
        synchronized (lock) {
            return current.isPresent() ? Optional.empty() : Optional.of(rotate());
        }
    }

    /** Rotates the recovery key. The previous one keeps working until the new one is confirmed. */
    public RecoveryKey rotate() throws IOException {
        synchronized (lock) {
            RecoveryKey fresh = RecoveryKey.create(random);
            save(fresh, Optional.empty());
            return fresh;
        }
    }

    /**
     * Confirms the recovery key if the given public key matches, which ends reminders and allows the previous key to be
     * retired.
     */
    public boolean confirm(RecoveryPublicKey given) throws IOException {
        synchronized (lock) {
            Optional<RecoveryKeyState> right = current.filter(pair -> pair.publicHalf().equals(given));
            if (right.isPresent()) {
                save(new RecoveryKeyState(given, right.get().signing(), right.get().made(),
                        Optional.of(clock.instant())));
            }
            return right.isPresent();
        }
    }

    /** Records that the recovery key was written to a file. Returns false if the given key is not the current one. */
    public boolean recordSavedCopy(RecoveryPublicKey given, SavedCopy place) throws IOException {
        synchronized (lock) {
            Optional<RecoveryKeyState> right = current.filter(pair -> pair.publicHalf().equals(given));
            if (right.isPresent()) {
                save(right.get(), adoptedIn, place);
            }
            return right.isPresent();
        }
    }

    /** Returns whether {@link #supply} would take this key. A key that a rotation has replaced never returns. */
    public boolean accepts(RecoveryKey given) {
        return !retired.contains(given.publicHalf().hex()) && current
                .filter(pair -> pair.confirmed().isPresent() && !pair.publicHalf().equals(given.publicHalf()))
                .isEmpty();
    }

    /**
     * Makes an operator's own key the confirmed recovery key. It replaces a key that nobody has confirmed.
     *
     * @return false if another key is confirmed already, or has replaced this one
     */
    public boolean supply(RecoveryKey given) throws IOException {
        synchronized (lock) {
            boolean accepted = accepts(given);
            if (accepted && !confirm(given.publicHalf())) {
                save(given, Optional.of(clock.instant()));
            }
            return accepted;
        }
    }

    /** Makes the recovery key of a namespace's other site this site's too. */
    void adopt(RecoveryKeyState pair, NamespaceName namespace) throws IOException {
        synchronized (lock) {
            boolean same = current.filter(own -> own.publicHalf().equals(pair.publicHalf())).isPresent();
            save(pair, same ? adoptedIn : namespace.value());
        }
    }

    /** Writes the file again, sealed with the current master key. The caller holds the lock. */
    void sealAgain() throws IOException {
        if (current.isPresent()) {
            save(current.get());
        }
    }

    /** Makes a key the current one. The caller holds the lock. */
    void save(RecoveryKey key, Optional<Instant> confirmed) throws IOException {
        save(new RecoveryKeyState(key.publicHalf(),
                new Secret(HexFormat.of().formatHex(key.signingSecret())), clock.instant(),
                confirmed), "");
    }

    private void save(RecoveryKeyState pair) throws IOException {
        save(pair, adoptedIn);
    }

    private void save(RecoveryKeyState pair, String adopted) throws IOException {
        boolean same = current.filter(former -> former.publicHalf().equals(pair.publicHalf())).isPresent();
        save(pair, adopted, same ? savedCopy : SavedCopy.NONE);
    }

    private void save(RecoveryKeyState pair, String adopted, SavedCopy saved) throws IOException {
        List<String> replaced = Stream
                .concat(retired.stream(), current.stream().map(former -> former.publicHalf().hex()))
                .filter(half -> !half.equals(pair.publicHalf().hex())).toList();
        folder.create();
        PrivateFile.write(folder.resolve(FILE),
                """
                        # The public half of the recovery key: it wraps keys and opens none.
                        public=%s
                        signing=%s
                        made=%s
                        retired=%s
                        adopted=%s
                        %s""".formatted(pair.publicHalf(),
                        folder.encrypt(pair.signing(), FILE + " " + pair.publicHalf()),
                        pair.made(), String.join(" ", replaced), adopted,
                        pair.confirmed().map(at -> "confirmed=" + at + "\n")
                                .orElse(saved == SavedCopy.NONE ? "" : "saved=" + saved.name() + "\n")));
        replicator.run();
        current = Optional.of(pair);
        retired = replaced;
        adoptedIn = adopted;
        savedCopy = saved;
    }
}
