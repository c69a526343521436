package io.spillway.tiering.keys;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

import io.spillway.cloud.api.CloudException;
import io.spillway.cloud.api.CloudReader;
import io.spillway.cloud.api.CloudReader.CloudContent;
import io.spillway.cloud.api.CloudReader.ReadRange;
import io.spillway.cloud.api.Listing;
import io.spillway.cloud.api.Listing.ListCursor;
import io.spillway.cluster.api.account.CredentialsException;
import io.spillway.cluster.api.encryption.EncryptionKey;
import io.spillway.cluster.api.name.ClusterId;
import io.spillway.keys.AccountKeys;
import io.spillway.keys.RecoveryKey;
import io.spillway.tier.encryption.EncryptionKeys;
import io.spillway.tier.restore.ClusterBackups;
import io.spillway.tiering.keys.TargetKeys.Encryption;

/**
 * A lost node's keys, unwrapped from a target with the recovery key.
 *
 * @param owners the owner of each key
 * @param destroyed the IDs of shredded accounts' keys
 * @param targetEncryption whether this target itself is encrypted; it may also hold keys for other targets
 */
public record RecoveredKeys(Optional<RecoveryKey> key, Map<EncryptionKey, String> owners, Set<String> destroyed,
        Encryption targetEncryption)
        implements
            EncryptionKeys {
    private static final int PAGE_SIZE = 1000;

    /** What a restore does if the target holds keys but no recovery key is given. */
    public enum MissingKeyPolicy {
        REFUSED,
        /** The restore proceeds, and abandons encrypted objects in other targets. */
        ACCEPTED
    }

    /**
     * Unwraps every key that it can. The others are foreign, or left by an interrupted change.
     *
     * @param name the target's name as the operator gave it
     * @param given the recovery key, if any
     * @throws CredentialsException if a recovery key is needed but is missing or wrong
     */
    public static RecoveredKeys unwrapFrom(CloudReader target, String name, ClusterId cluster,
            Optional<RecoveryKey> given,
            MissingKeyPolicy missing)
            throws CredentialsException, CloudException {
        Map<EncryptionKey, String> owners = new LinkedHashMap<>();
        List<WrappedKey> copies = readWrappedKeys(target, cluster, given.map(RecoveryKey::signingSecret));
        Encryption targetEncryption = copies.stream().anyMatch(copy -> copy.targetEncryption() == Encryption.ON)
                ? Encryption.ON
                : Encryption.OFF;
        if (given.isEmpty() && targetEncryption == Encryption.ON) {
            throw new CredentialsException(
                    "the backups there are encrypted; name a file with the recovery key: --recovery-key FILE");
        }
        if (given.isEmpty() && !copies.isEmpty() && missing == MissingKeyPolicy.REFUSED) {
            throw new CredentialsException(
                    "the lost node has encrypted objects in other targets, or with server-side encryption; name a"
                            + " file with the recovery key:"
                            + " --recovery-key FILE. If the node never had one, name its master.key: --master-key FILE."
                            + " If it is lost, give those objects up: --without-recovery-key");
        }
        if (given.isPresent() && !copies.isEmpty() && copies.stream().noneMatch(copy -> copy.target().equals(name))) {
            throw new CredentialsException(
                    ("the keys there were written for a target named \"%s\", not \"%s\". If the lost node"
                            + " used that name, restore by that name. Otherwise its keys have been replaced; restore"
                            + " from another target")
                            .formatted(copies.getFirst().target(), name));
        }
        Set<String> destroyed = copies.stream().filter(WrappedKey::isDestroyed).map(WrappedKey::id)
                .collect(Collectors.toUnmodifiableSet());
        given.ifPresent(key -> copies.stream().filter(copy -> !destroyed.contains(copy.id()))
                .forEach(copy -> unwrap(copy, key, owners)));
        if (given.isPresent() && copies.isEmpty()
                && !target.list(WrappedKey.folder(cluster), ListCursor.START, 1).items()
                        .isEmpty()) {
            throw new CredentialsException(
                    "the recovery key opens no key in this target; the right one was shown when the"
                            + " first encrypted target was added, or by the last \"spillway key recovery rotate\"");
        }
        return new RecoveredKeys(copies.isEmpty() ? Optional.empty() : given, owners, destroyed, targetEncryption);
    }

    /**
     * Adds what a recovery key opens in another folder of keys. A key that either side knows to be destroyed is
     * dropped.
     */
    public RecoveredKeys withKeysFrom(CloudReader target, ClusterId cluster, RecoveryKey given) throws CloudException {
        List<WrappedKey> copies = readWrappedKeys(target, cluster, Optional.of(given.signingSecret()));
        Set<String> gone = new HashSet<>(destroyed);
        copies.stream().filter(WrappedKey::isDestroyed).map(WrappedKey::id).forEach(gone::add);
        Map<EncryptionKey, String> all = new LinkedHashMap<>(owners);
        all.keySet().removeIf(known -> gone.contains(known.id()));
        copies.stream().filter(copy -> !gone.contains(copy.id())).forEach(copy -> unwrap(copy, given, all));
        return new RecoveredKeys(key.or(() -> Optional.of(given).filter(_ -> !copies.isEmpty())), all, gone,
                targetEncryption);
    }

    /** False if the target has later keys, wrapped for another recovery key, that the restore cannot do without. */
    public boolean sufficeFor(CloudReader target, ClusterId cluster, MissingKeyPolicy missing) throws CloudException {
        List<WrappedKey> all = readWrappedKeys(target, cluster, Optional.empty());
        Set<String> gone = all.stream().filter(WrappedKey::isDestroyed).map(WrappedKey::id).collect(Collectors.toSet());
        return all.stream().noneMatch(copy -> copy.targetEncryption() == Encryption.ON
                || missing == MissingKeyPolicy.REFUSED && !gone.contains(copy.id()) && find(copy.id()).isEmpty());
    }

    /** Returns whether the owner has written to the target, and has never encrypted there. */
    public static boolean holdsOnlyPlaintext(CloudReader target, ClusterId owner) throws CloudException {
        return ClusterBackups.exist(target, owner)
                && readWrappedKeys(target, owner, Optional.empty()).stream()
                        .noneMatch(copy -> copy.targetEncryption() == Encryption.ON);
    }

    /** Whether the lost node's signed key files say that this target is unencrypted. */
    public boolean isKnownToBePlain() {
        return key.isPresent() && targetEncryption == Encryption.OFF;
    }

    private static List<WrappedKey> readWrappedKeys(CloudReader target, ClusterId cluster, Optional<byte[]> signing)
            throws CloudException {
        return readWrappedKeys(target, WrappedKey.folder(cluster), signing);
    }

    static List<WrappedKey> readWrappedKeys(CloudReader target, String prefix, Optional<byte[]> signing)
            throws CloudException {
        List<WrappedKey> copies = new ArrayList<>();
        for (Listing.Item item : target.listAll(prefix, PAGE_SIZE)) {
            if (item instanceof Listing.Stored stored && stored.length() <= WrappedKey.MAX_BYTES) {
                WrappedKey.decode(stored.key(), read(target, stored), signing).ifPresent(copies::add);
            }
        }
        return copies;
    }

    private static void unwrap(WrappedKey copy, RecoveryKey key, Map<EncryptionKey, String> owners) {
        if (owners.keySet().stream().anyMatch(known -> known.id().equals(copy.id()))) {
            return; // An older version of the same copy.
        }
        try {
            String[] opened = new String(key.unwrap(HexFormat.of().parseHex(copy.wrapped()), copy.id()),
                    StandardCharsets.US_ASCII).split("\n", 2);
            owners.put(new EncryptionKey(copy.id(), HexFormat.of().parseHex(opened[1])), opened[0]);
        } catch (IllegalArgumentException | IndexOutOfBoundsException _) {
            // Objects that need this key are reported individually later.
        }
    }

    private static String read(CloudReader target, Listing.Stored stored) throws CloudException {
        ByteArrayOutputStream text = new ByteArrayOutputStream();
        try (CloudContent content = target.open(stored.ref().ref(), ReadRange.WHOLE)) {
            ByteBuffer buffer = ByteBuffer.allocate(1024);
            while (content.read(buffer.clear()) >= 0) {
                text.write(buffer.array(), 0, buffer.position());
            }
        }
        return text.toString(StandardCharsets.US_ASCII);
    }

    @Override
    public Optional<EncryptionKey> find(String id) {
        return owners.keySet().stream().filter(key -> key.id().equals(id)).findFirst();
    }

    /** Whether the key file that the cluster wrote last may be for another recovery key than this one. */
    public boolean mayBeSupersededIn(CloudReader target, ClusterId cluster) {
        try {
            return key.isPresent() && target.listAll(WrappedKey.folder(cluster), PAGE_SIZE).stream()
                    .filter(Listing.Stored.class::isInstance).map(Listing.Stored.class::cast)
                    .max(Comparator.comparing(Listing.Stored::modified))
                    .filter(newest -> !newest.key().value().endsWith(key.get().publicHalf().fingerprint())).isPresent();
        } catch (CloudException _) {
            return true;
        }
    }

    /** @param confirmed when the recovery key counts as checked; empty if the operator has yet to check it */
    public void importInto(AccountKeys keys, Optional<Instant> confirmed) throws IOException {
        if (key().isPresent()) {
            keys.importRecoveredKeys(key().get(), destroyed(), owners(), confirmed);
        }
    }
}
