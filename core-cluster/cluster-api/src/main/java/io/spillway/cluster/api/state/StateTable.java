package io.spillway.cluster.api.state;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.cluster.api.object.ObjectStoreException;

/**
 * One replicated kind of state as entries by ID, in a form that is equal at two sites that have the same settings.
 * Values are in the clear, and leave out what is each site's own, such as version numbers. IDs and values travel
 * between releases.
 */
public interface StateTable {
    /** The value of an entry that cannot be read. The other site keeps its copy, or repairs this one. */
    String DAMAGED = "\0";

    StateKind kind();

    Map<String, String> read(NamespaceName namespace);

    /** Reads at least these entries, if they exist. */
    default Map<String, String> read(NamespaceName namespace, Set<String> ids) {
        return read(namespace);
    }

    /** Returns the values that the sites compare, or empty strings where an equal ID implies an equal entry. */
    default Map<String, String> readComparableValues(NamespaceName namespace) {
        return read(namespace);
    }

    /**
     * Stores an entry of the other site, or removes it. Idempotent. The caller has checked that a qualified ID is in
     * the namespace.
     *
     * @throws Overridden if something of this site's own stands in its way
     */
    void write(NamespaceName namespace, String id, Optional<String> value) throws IOException, ObjectStoreException;

    /** Adds what the other site counted for itself below format level 25, before its entry is replaced. Idempotent. */
    default void mergeLegacyCounters(NamespaceName namespace, String id, String value) throws ObjectStoreException {}

    /** Whether replication from the other site must leave this entry unchanged. */
    default boolean isPinned(String id) {
        return false;
    }

    /** Whether this entry keeps rules from moving or deleting objects, so that a failover without it loses data. */
    default boolean protects(String id) {
        return false;
    }

    /** Returns a display name for an entry whose ID is not descriptive. */
    default Optional<String> describe(String value) {
        return Optional.empty();
    }

    /** Tries the entries out, and says what would not work after a promotion, each with its remedy. */
    default List<String> drill(NamespaceName namespace) {
        return List.of();
    }

    /** The pairing that brought this entry ends. Unless this site is the primary, the entry must stay idle. */
    default void unpair(String id) {}

    /**
     * A local setting overrides the replicated entry. The message gives the reason, and is empty if this site has no
     * use for the entry.
     */
    final class Overridden extends IOException {
        public Overridden(String reason) {
            super(reason);
        }
    }
}
