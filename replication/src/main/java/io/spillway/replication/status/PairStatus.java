package io.spillway.replication.status;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import io.spillway.cluster.registry.SealedSites.Site;

/**
 * The state of a site pair.
 *
 * @param heard when the other site was heard of last
 * @param complete up to which time nothing is missing at the site that follows, but for what is late
 * @param alone buckets that only this site has
 * @param kept buckets that are no longer replicated and whose copy stays as it is; also those that are deleted here altogether
 * @param problem why nothing goes on now
 * @param refused selected buckets that the secondary does not accept
 */
public record PairStatus(Site site, Optional<Instant> heard, Instant complete, Map<String, BucketProgress> buckets,
        List<String> alone, List<String> kept, Optional<String> problem, List<String> refused) {}
