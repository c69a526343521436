package io.spillway.cluster.api.registry;

import java.util.List;
import java.util.Map;
import java.util.Optional;

import io.spillway.cluster.api.account.Secret;
import io.spillway.cluster.api.name.NamespaceName;

/** Stores the namespace's targets. A change is durable and visible once {@link #put} returns. */
public interface TargetRecords {
    /** Returns the named target. It reads only memory, because every remote read calls it. */
    Optional<TargetRecord> find(String name);

    /** Returns all targets, sorted by name. */
    List<TargetRecord> list();

    /**
     * Adds a target, or gives a known one other settings, credentials, or a higher owner's epoch.
     *
     * @throws IllegalArgumentException if the name stands for a target of another kind or fingerprint, or for one that
     *         is claimed with a higher owner's epoch
     */
    void put(TargetRecord target);

    /** Removes a target, if it exists. The caller must have checked that nothing uses it. */
    void remove(String name);

    /**
     * The targets that a rule or a pointer names: one, or both of a pair. A pair is called after its members, in the
     * order of the alphabet and with a plus between them, and has no record of its own.
     */
    static List<String> members(String name) {
        return List.of(name.split("\\+", -1));
    }

    static String pairName(String one, String other) {
        return one.compareTo(other) < 0 ? one + "+" + other : other + "+" + one;
    }

    /**
     * A target as the namespace knows it.
     *
     * @param name what rules and pointers call it: 1 to 63 of a-z 0-9 -, a letter or digit first
     * @param kind which connector opens it, such as {@code s3}
     * @param fingerprint of its identity, which never changes under a name
     * @param ownerEpoch the epoch of our claim on it; another one in the target's marker means that it was taken over
     * @param settings as the connector reads them, none of them secret
     * @param credentials as the connector reads them; stored sealed
     */
    record TargetRecord(String name, String kind, String fingerprint, long ownerEpoch, Map<String, String> settings,
            Map<String, Secret> credentials) {
        public TargetRecord {
            requireName(name);
            settings = Map.copyOf(settings);
            credentials = Map.copyOf(credentials);
        }

        /** @throws IllegalArgumentException if this is not a valid target name */
        public static void requireName(String name) {
            if (!name.matches(NamespaceName.PREFIX + "[a-z0-9][a-z0-9-]{0,62}")) {
                throw new IllegalArgumentException("\"" + name
                        + "\" cannot name a target; use 1 to 63 of a-z 0-9 - and begin with a letter or digit");
            }
        }
    }
}
