package io.spillway.keys;

import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

import io.spillway.cluster.api.account.Secret;
import io.spillway.cluster.api.encryption.EncryptionKey;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.keys.RecoveryKey.RecoveryPublicKey;
import io.spillway.keys.RecoveryKeyStore.RecoveryKeyState;

/** Writes and reads the text in which two sites send each other their encryption keys. The text contains secrets. */
public record SiteKeyExchange(AccountKeys keys) {
    private static final String RECOVERY = "recovery";
    private static final String RETIRED = "retired";
    private static final String KEY = "key";
    private static final String DESTROYED = "destroyed";
    private static final String UNCONFIRMED = "-";

    /** Exports the public recovery key, these accounts' keys for targets, and the IDs of all destroyed keys. */
    public String exportTargetKeys(Set<AccountName> accounts) {
        synchronized (keys) {
            List<String> lines = new ArrayList<>();
            keys.recoveryKey().current().ifPresent(pair -> lines.add(String.join(" ", RECOVERY, pair.publicHalf().hex(),
                    pair.signing().reveal(), pair.made().toString(),
                    pair.confirmed().map(Instant::toString).orElse(UNCONFIRMED))));
            if (!keys.recoveryKey().retiredKeys().isEmpty()) {
                lines.add(RETIRED + " " + String.join(" ", keys.recoveryKey().retiredKeys()));
            }
            return export(lines, accounts.stream().map(AccountName::value).collect(Collectors.toSet()));
        }
    }

    /** Exports these accounts' keys for server-side encryption, and the IDs of all destroyed keys. */
    public String exportSseKeys(Set<AccountName> accounts) {
        return export(new ArrayList<>(), accounts.stream()
                .map(account -> account.value() + StoredKey.SSE_OWNER_SUFFIX).collect(Collectors.toSet()));
    }

    private String export(List<String> lines, Set<String> owners) {
        keys.storedKeys().stream().filter(stored -> owners.contains(stored.owner()))
                .map(stored -> String.join(" ", KEY, stored.key().id(), HexFormat.of().formatHex(stored.key().secret()),
                        stored.owner()))
                .sorted().forEach(lines::add);
        keys.destroyedIds().stream().sorted().forEach(id -> lines.add(DESTROYED + " " + id));
        return String.join("\n", lines);
    }

    /**
     * Merges the other site's keys. A site without a recovery key adopts the other's, so that one key recovers both
     * sites, and each follows the other's rotations.
     *
     * @param namespace the paired namespace; keys of others are ignored
     * @param accounts is asked about the account of each key that exists here and was destroyed there, and decides
     *     whether to destroy it
     */
    public void merge(NamespaceName namespace, String text, Predicate<AccountName> accounts) throws IOException {
        List<List<String>> lines = text.lines().map(line -> List.of(line.split(" ", -1))).toList();
        synchronized (keys) {
            // The peer of one namespace must not replace a key that protects the others, unless the key was its own.
            boolean renewed = (namespace.isDefault() || keys.recoveryKey().isFrom(namespace))
                    && keys.recoveryKey().current()
                            .filter(own -> lines.stream()
                                    .anyMatch(words -> words.getFirst().equals(RETIRED)
                                            && words.contains(own.publicHalf().hex())))
                            .isPresent();
            for (List<String> words : lines) {
                if (words.getFirst().equals(DESTROYED)) {
                    keys.followShred(words.get(1), accounts);
                } else if (words.getFirst().equals(RECOVERY)) {
                    RecoveryKeyState theirs = parseRecoveryKey(words);
                    if (renewed || keys.recoveryKey().current().map(own -> confirms(theirs, own)).orElse(true)) {
                        keys.recoveryKey().adopt(theirs, namespace);
                    }
                } else if (words.getFirst().equals(KEY) && namespace.contains(words.get(3))) {
                    keys.addSiteKey(words.get(3),
                            new EncryptionKey(words.get(1), HexFormat.of().parseHex(words.get(2))));
                }
            }
        }
    }

    private static RecoveryKeyState parseRecoveryKey(List<String> words) {
        return new RecoveryKeyState(new RecoveryPublicKey(words.get(1)), new Secret(words.get(2)),
                Instant.parse(words.get(3)),
                Optional.of(words.get(4)).filter(time -> !time.equals(UNCONFIRMED)).map(Instant::parse));
    }

    private static boolean confirms(RecoveryKeyState theirs, RecoveryKeyState own) {
        return own.publicHalf().equals(theirs.publicHalf()) && own.confirmed().isEmpty()
                && theirs.confirmed().isPresent();
    }
}
