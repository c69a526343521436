package io.spillway.keys;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import javax.crypto.Cipher;
import javax.crypto.KDF;
import javax.crypto.SecretKey;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.HKDFParameterSpec;
import javax.crypto.spec.SecretKeySpec;

import io.spillway.cluster.api.account.Secret;
import io.spillway.cluster.datadirectory.PrivateFile;
import io.spillway.cluster.directory.SealedSecret;
import io.spillway.keys.MasterKeyFile.Entry;
import io.spillway.keys.MasterKeyFile.Plain;
import io.spillway.keys.MasterKeyFile.Wrapped;

/**
 * The AES-256-GCM key that encrypts the node's secrets. It is stored in an owner-only file, as plaintext or wrapped by
 * Vault.
 *
 * <p>During a rotation the file holds both keys, so every secret stays readable until re-encryption finishes. In a
 * cluster, all nodes get the new key before it encrypts anything.
 */
public final class MasterKey {
    /** The sizes that GCM is specified with (NIST SP 800-38D). */
    private static final int NONCE_BYTES = 12;
    private static final int TAG_BITS = 128;

    private final Path file;
    private final SecureRandom random;
    private final MasterKeySource source;
    /** The stored form of {@link #keys}. */
    private volatile List<Entry> entries;
    /** The first key encrypts, and all decrypt. There are several only during a rotation. */
    private volatile List<SecretKey> keys;
    /** Whether another node has changed the file since a key was prepared here. */
    private boolean changedElsewhere;

    private MasterKey(Path file, List<Entry> entries, MasterKeySource source, SecureRandom random) throws IOException {
        this.file = file;
        this.random = random;
        this.source = source;
        this.entries = entries;
        this.keys = source.keys(entries);
    }

    /**
     * Loads or creates the key.
     *
     * @param mayCreate false once secrets exist, since a new key could not decrypt them
     */
    public static MasterKey load(Path file, boolean mayCreate, MasterKeySource source, SecureRandom random)
            throws IOException {
        if (!Files.exists(file)) {
            if (!mayCreate) {
                throw new IOException("the master key " + file
                        + " is missing, and secrets are encrypted with it; restore the file from its backup");
            }
            MasterKey created = new MasterKey(file, List.of(source.create(random)), source, random);
            write(file, MasterKeyFile.encode(created.entries));
            return created;
        }
        return new MasterKey(file, read(file), source, random);
    }

    /**
     * Returns a key that proves read access to the file and needs no Vault. It must not seal anything that is stored.
     */
    public static MasterKey forReadAccessCheck(Path file, SecureRandom random) throws IOException {
        List<Entry> entries = read(file).stream().map(entry -> entry instanceof Wrapped(String text)
                ? Plain.of(derive(new SecretKeySpec(text.getBytes(StandardCharsets.US_ASCII), "Generic"), "readers"))
                : entry).toList();
        return new MasterKey(file, entries, MasterKeySource.LOCAL, random);
    }

    private static List<Entry> read(Path file) throws IOException {
        Set<PosixFilePermission> allowed = PosixFilePermissions.fromString("rw-------");
        if (!allowed.containsAll(Files.getPosixFilePermissions(file))) {
            throw new IOException("the master key " + file + " may be read by others; run chmod 600 on it");
        }
        return parse(file);
    }

    private static List<Entry> parse(Path file) throws IOException {
        if (!isKeyFile(file)) {
            throw new IOException("the master key " + file + " has " + Files.size(file) + " bytes instead of "
                    + MasterKeyFile.KEY_BYTES + ", and is not a wrapped key; restore the file from its backup");
        }
        return MasterKeyFile.parse(Files.readAllBytes(file));
    }

    /** Returns whether a file has the format of a master key. */
    public static boolean isKeyFile(Path file) throws IOException {
        return Files.size(file) <= MasterKeyFile.MAX_BYTES && !MasterKeyFile.parse(Files.readAllBytes(file)).isEmpty();
    }

    private static void write(Path file, byte[] bytes) throws IOException {
        // A crash of an earlier release may have left a key there.
        Files.deleteIfExists(file.resolveSibling(file.getFileName() + ".new"));
        PrivateFile.write(file, bytes);
    }

    /** The Vault key that wraps the current key; empty if it is stored as plaintext. */
    public Optional<String> vaultKey() {
        return vaultKey(entries.getFirst());
    }

    private static Optional<String> vaultKey(Entry entry) {
        return entry instanceof Wrapped wrapped ? Optional.of(wrapped.vaultKey()) : Optional.empty();
    }

    /** The Vault key that the next rotation uses. */
    public Optional<String> configuredVaultKey() {
        return source.vaultKey();
    }

    /** Whether every key in the file is wrapped, or not, as a new one would be. */
    public boolean isStoredAsConfigured() {
        return entries.stream().allMatch(entry -> vaultKey(entry).equals(source.vaultKey()));
    }

    /** Returns whether a rotation is unfinished, so that secrets may still need an earlier key. */
    public boolean isRotating() {
        return keys.size() > 1;
    }

    /** Switches to a new key. The previous one still decrypts until {@link #dropPreviousKeys}. */
    public synchronized void rotate() throws IOException {
        if (isRotating()) {
            throw new IllegalStateException("a master key rotation is already in progress");
        }
        saveEntries(List.of(source.create(random), entries.getFirst()));
    }

    /** Adds a key for decryption only, so that other nodes can receive it before {@link #activatePreparedKey}. */
    public synchronized void prepareNewKey() throws IOException {
        if (keys.size() == MasterKeyFile.MAX_KEYS) {
            throw new IOException(
                    "master key rotation was started " + MasterKeyFile.MAX_KEYS
                            + " times without completing; restore the file "
                            + file
                            + " from its backup");
        }
        List<Entry> more = new ArrayList<>(entries);
        more.add(1, source.create(random));
        saveEntries(more);
        changedElsewhere = false;
    }

    /** Seals with the key that was prepared last. */
    public synchronized void activatePreparedKey() throws IOException {
        List<Entry> other = new ArrayList<>(entries);
        other.addFirst(other.remove(1));
        saveEntries(other);
    }

    private void saveEntries(List<Entry> all) throws IOException {
        List<SecretKey> usable = source.keys(all);
        write(file, MasterKeyFile.encode(all));
        entries = List.copyOf(all);
        keys = usable;
    }

    /** Reloads the file after another node has changed it. */
    public synchronized void reload() throws IOException {
        List<Entry> now = parse(file);
        changedElsewhere |= !now.equals(entries);
        keys = source.keys(now);
        entries = now;
    }

    /** Returns whether the first key file contains the current key of the second. */
    public static boolean containsCurrentKeyOf(byte[] content, byte[] sealing) {
        return MasterKeyFile.parse(sealing).stream().limit(1).anyMatch(MasterKeyFile.parse(content)::contains);
    }

    /** Drops the earlier keys, once all secrets are re-encrypted. */
    public synchronized void dropPreviousKeys() throws IOException {
        if (changedElsewhere) {
            throw new IOException(
                    "another node is also rotating the master key, and all keys remain valid; rotate it again");
        }
        saveEntries(List.of(entries.getFirst()));
    }

    /** Derives 32 bytes from the current key and, during a rotation, from each other key. */
    public List<byte[]> derive(String purpose) {
        return keys.stream().map(key -> derive(key, purpose)).toList();
    }

    /** Derives from a copy of the key file, as {@link #derive(String)} does. */
    public static List<byte[]> derive(Path copy, MasterKeySource source, String purpose) throws IOException {
        return isKeyFile(copy)
                ? source.keys(parse(copy)).stream().map(key -> derive(key, purpose)).toList()
                : List.of();
    }

    private static byte[] derive(SecretKey key, String purpose) {
        try {
            return KDF.getInstance("HKDF-SHA256").deriveData(HKDFParameterSpec.ofExtract().addIKM(key)
                    .thenExpand(purpose.getBytes(StandardCharsets.UTF_8), MasterKeyFile.KEY_BYTES));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every JDK 25 has HKDF-SHA256", e);
        }
    }

    /** Encrypts a secret with {@code purpose} as associated data, so that it decrypts only for that purpose. */
    public SealedSecret seal(Secret secret, String purpose) {
        byte[] nonce = new byte[NONCE_BYTES];
        random.nextBytes(nonce);
        byte[] sealed;
        try {
            sealed = crypt(keys.getFirst(), Cipher.ENCRYPT_MODE, nonce, purpose,
                    secret.reveal().getBytes(StandardCharsets.UTF_8));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("a secret of " + purpose + " cannot be sealed", e);
        }
        return new SealedSecret(ByteBuffer.allocate(nonce.length + sealed.length).put(nonce).put(sealed).array());
    }

    /** Decrypts a secret that was encrypted for this purpose. */
    public Secret open(SealedSecret sealed, String purpose) {
        byte[] bytes = sealed.bytes();
        byte[] nonce = Arrays.copyOf(bytes, NONCE_BYTES);
        byte[] content = Arrays.copyOfRange(bytes, NONCE_BYTES, bytes.length);
        GeneralSecurityException wrong = new GeneralSecurityException("there is no key");
        for (SecretKey key : keys) {
            try {
                return new Secret(new String(crypt(key, Cipher.DECRYPT_MODE, nonce, purpose, content),
                        StandardCharsets.UTF_8));
            } catch (GeneralSecurityException e) {
                wrong = e;
            }
        }
        throw new IllegalStateException("a secret of " + purpose + " was sealed with another master key", wrong);
    }

    private static byte[] crypt(SecretKey key, int mode, byte[] nonce, String purpose, byte[] input)
            throws GeneralSecurityException {
        Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
        cipher.init(mode, key, new GCMParameterSpec(TAG_BITS, nonce));
        cipher.updateAAD(purpose.getBytes(StandardCharsets.UTF_8));
        return cipher.doFinal(input);
    }
}
