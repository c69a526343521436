package io.spillway.cluster.directory;

import java.util.Map;

/** A target as stored in the log and in {@code directory.db}, with sealed credentials. */
public record SealedTarget(String name, String kind, String fingerprint, long ownerEpoch, Map<String, String> settings,
        Map<String, SealedSecret> credentials) {
    public SealedTarget {
        settings = Map.copyOf(settings);
        credentials = Map.copyOf(credentials);
    }
}
