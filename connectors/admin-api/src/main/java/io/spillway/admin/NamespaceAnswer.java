package io.spillway.admin;

import java.util.List;

import io.micronaut.serde.annotation.Serdeable;
import org.jspecify.annotations.Nullable;

/**
 * A namespace, and what it holds.
 *
 * @param slots empty if it may use all volumes
 * @param site the name of its other site, if it has one
 * @param primary whether clients write to it at this site
 */
@Serdeable
public record NamespaceAnswer(String name, String region, @Nullable String domain, String storagePolicy,
        List<String> slots, long accounts, long buckets, long objects, long bytes, @Nullable String site,
        boolean primary) {
    /** The role of this site, for people. */
    public String replication() {
        return site == null ? "none" : (primary ? "primary, to " : "secondary of ") + site;
    }
}
