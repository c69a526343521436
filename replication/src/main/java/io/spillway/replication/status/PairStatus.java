package io.spillway.replication.status;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import io.spillway.cluster.registry.SealedSites.Site;

/**
 * The state of a site pair.
 *
 * @param heard the time of the last contact with the peer
 * @param complete the secondary's recovery point, which excludes late objects
 * @param alone buckets that only this site has
 * @param kept buckets that are no longer replicated, or deleted here, and whose site replica is retained
 * @param problem why replication is stalled
 * @param refused selected buckets that the secondary does not accept
 * @param excluded the primary's buckets that an operator has excluded by name
 * @param losses at the secondary, what a forced promotion would lack apart from the latest writes
 * @param peerRootKeys the IDs of the peer's root keys that work at this site
 * @param blocked the object that each of the first blocked buckets waits for
 */
public record PairStatus(Site site, Optional<Instant> heard, Instant complete, Map<String, BucketProgress> buckets,
        List<String> alone, List<String> kept, Optional<String> problem, List<String> refused, List<String> excluded,
        List<String> losses, List<String> peerRootKeys, ReplicationRules rules, Map<String, String> blocked) {}
