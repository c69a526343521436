package io.spillway.appliance.resource;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

import io.spillway.admin.ResourceType;

/** One kind of resource, as flat settings. Names carry the prefix of their namespace. */
interface ResourceKind {
    /** How a setting changes. */
    enum Use {
        /** Set at creation. */
        FIXED,
        /** Once set, it always has a value, which stays if a description lacks it. */
        KEPT,
        /** Removed by the value {@code none}, or by pruning. */
        OPTIONAL,
        /** The setting is optional, and its value is never shown. */
        SECRET
    }

    ResourceType type();

    Map<String, Use> keys();

    default Optional<Use> usageOfKey(String key) {
        return Optional.ofNullable(keys().get(key));
    }

    /** Whether the appliance keeps no value of this secret, so that a comparison needs none. */
    default boolean isNeverStored(String secret) {
        return false;
    }

    List<String> names();

    /** The canonical settings, secrets included; empty if there is no such resource. */
    Optional<Map<String, String>> read(String name) throws Exception;

    /**
     * Checks complete settings, and changes nothing.
     *
     * @return what {@link #read} will answer after the write; a new resource may get further defaults
     */
    Checked check(String name, Map<String, String> wanted, PendingResources pending) throws Exception;

    /** Settings that can be written. Writing may be repeated after a failure. */
    record Checked(Map<String, String> settings, List<String> notes, Write write) {}

    interface Write {
        /** Returns notes for the operator. */
        List<String> run() throws Exception;
    }

    /** Builds {@link #keys} from names that are separated by spaces. */
    static Map<String, Use> buildKeyTable(Map<Use, String> names) {
        Map<String, Use> keys = new TreeMap<>();
        names.forEach((use, list) -> Stream.of(list.split(" ")).forEach(key -> keys.put(key, use)));
        return keys;
    }
}
