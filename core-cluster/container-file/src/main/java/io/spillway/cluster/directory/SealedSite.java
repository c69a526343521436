package io.spillway.cluster.directory;

import java.time.Instant;
import java.util.List;
import java.util.Optional;

import io.spillway.cluster.api.name.ClusterId;

/**
 * The site pairing as stored in the log and in {@code directory.db}.
 *
 * @param endpoint the peer's address; empty if the peer connects to this site
 * @param secret the sealed shared secret
 * @param epoch increases with each role change; the higher epoch wins
 * @param buckets name patterns of the replicated buckets
 * @param complete the last recorded time up to which this site had every change
 * @param strict name patterns of the only buckets that releases below format level 27 replicate in order
 */
public record SealedSite(String name, ClusterId id, Optional<String> endpoint, SealedSecret secret, Role role,
        long epoch, List<String> buckets, Instant complete, List<String> strict) {
    public SealedSite {
        buckets = List.copyOf(buckets);
        strict = List.copyOf(strict);
    }

    public enum Role {
        /** This site is the primary. */
        WRITES,
        /** A switchover is in progress. This site refuses writes until the peer responds. */
        HANDS_OVER,
        /** This site is the read-only standby. */
        FOLLOWS,
        /**
         * This site was restored from a backup and may be behind its peer. Writes and replication stop until an
         * operator unpairs the sites.
         */
        RESTORED
    }

    /** Returns what is left of the pairing without the master key: it only keeps this site from accepting writes. */
    public SealedSite restoredWithoutSecret() {
        return new SealedSite(name, id, endpoint, new SealedSecret(new byte[0]), Role.RESTORED, epoch, buckets,
                complete,
                strict);
    }

    public SealedSite withRole(Role other) {
        return new SealedSite(name, id, endpoint, secret, other, epoch, buckets, complete, strict);
    }
}
