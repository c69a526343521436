package io.spillway.tier.node;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.Optional;
import java.util.stream.Stream;

import io.spillway.cluster.api.encryption.EncryptionKey;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.tier.encryption.EncryptionKeys;
import io.spillway.tier.encryption.KeyCustody;

/** Keys that every process of a test has; what they encrypt is as safe as their names are secret. */
public final class TestKeys implements EncryptionKeys {
    private static final EncryptionKey ACCOUNT = key(TestNode.ACCOUNT.value());
    private static final EncryptionKey ANEW = key("another of " + TestNode.ACCOUNT);
    private static final EncryptionKey NAMESPACE = key("the namespace");

    private volatile boolean destroyed;
    private volatile boolean isOff;
    private volatile boolean rotated;
    private volatile KeyCustody custody = KeyCustody.CHECKED;

    private static EncryptionKey key(String name) {
        try {
            byte[] secret = MessageDigest.getInstance("SHA-256").digest(name.getBytes(StandardCharsets.UTF_8));
            return new EncryptionKey(HexFormat.of().formatHex(secret, 0, 16), secret);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every JDK has SHA-256", e);
        }
    }

    /** As if somebody had turned encryption off for what is new. */
    public void turnOff() {
        isOff = true;
    }

    /** Gives the account a new key. The former one still decrypts. */
    public void rotate() {
        rotated = true;
    }

    /** As if somebody had shredded the account. */
    public void destroyTheAccounts() {
        destroyed = true;
    }

    @Override
    public Optional<EncryptionKey> keyForAccount(AccountName account) {
        return isOff ? Optional.empty() : Optional.of(destroyed || rotated ? ANEW : ACCOUNT);
    }

    @Override
    public Optional<EncryptionKey> keyForNamespace() {
        return Optional.of(NAMESPACE);
    }

    @Override
    public KeyCustody custody() {
        return custody;
    }

    public void setCustody(KeyCustody known) {
        custody = known;
    }

    @Override
    public boolean isDestroyed(String id) {
        return destroyed && id.equals(ACCOUNT.id());
    }

    @Override
    public Optional<EncryptionKey> find(String id) {
        return Stream.of(destroyed ? ANEW : ACCOUNT, ANEW, NAMESPACE).filter(key -> key.id().equals(id)).findFirst();
    }
}
