package io.spillway.cluster.account;

import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.util.HexFormat;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;

import io.spillway.cluster.api.account.AccessKeys.AccessKey;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.directory.NamespaceCommand.KeepSetting;
import io.spillway.cluster.directory.Outcome;
import io.spillway.cluster.directory.SharedState;

/**
 * Remembers deleted keys that may have been root keys, because old files and environments still name them. A mark
 * covers one ID with one secret, so the ID can be used again. Marks are not sealed, so that every restore keeps them.
 */
record DeletedRootKeys(SharedState directory) {
    private static final String PREFIX = "deleted-root-key/";
    /** An operator may have chosen a weak secret and used it elsewhere, so its digest is slow to guess from. */
    private static final int DIGEST_ITERATIONS = 100_000;

    enum Cause {
        /** An operator deleted the key at this site. */
        OPERATOR,
        /** The peer has deleted or replaced the key, or the pairing ended. A later pairing may bring it back. */
        PEER,
        /** A node has started with another key in its environment. */
        REPLACED
    }

    static boolean isLikeRoot(AccessKey key) {
        return key.equals(new AccessKey(key.id(), key.secret(), AccountName.DEFAULT));
    }

    void mark(AccessKey key, Cause cause) {
        if (isLikeRoot(key)) {
            Outcome.Applied _ = directory.propose(new KeepSetting(row(key), Optional.of(cause.name())))
                    .appliedTo("access key " + key.id(), "changed");
        }
    }

    /** Lets a key that was replaced be registered again. */
    void forgetReplacement(AccessKey key) {
        if (find(key).equals(Optional.of(Cause.REPLACED))) {
            Outcome.Applied _ = directory.propose(new KeepSetting(row(key), Optional.empty()))
                    .appliedTo("access key " + key.id(), "changed");
        }
    }

    /** Returns the marks of the replaced keys, each as {@code ID/DIGEST}. */
    Set<String> listReplaced() {
        return directory.stateStore().list(PREFIX).entrySet().stream()
                .filter(row -> row.getValue().equals(Cause.REPLACED.name()))
                .map(row -> row.getKey().substring(PREFIX.length())).collect(Collectors.toSet());
    }

    /** Returns whether one of these results of {@link #listReplaced} is the key's. */
    static boolean isListed(AccessKey key, Set<String> marks) {
        return marks.stream().anyMatch(mark -> mark.startsWith(key.id() + "/"))
                && marks.contains(row(key).substring(PREFIX.length()));
    }

    Optional<Cause> find(AccessKey key) {
        return directory.stateStore().list(PREFIX + key.id() + "/").isEmpty()
                ? Optional.empty()
                : directory.stateStore().find(row(key)).map(Cause::valueOf);
    }

    private static String row(AccessKey key) {
        try {
            var secret = new PBEKeySpec(key.secret().reveal().toCharArray(), key.id().getBytes(StandardCharsets.UTF_8),
                    DIGEST_ITERATIONS, 128);
            return PREFIX + key.id() + "/" + HexFormat.of()
                    .formatHex(
                            SecretKeyFactory.getInstance("PBKDF2WithHmacSHA256").generateSecret(secret).getEncoded());
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every JDK has PBKDF2", e);
        }
    }
}
