package io.spillway.admin;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

import io.micronaut.serde.annotation.Serdeable;
import org.jspecify.annotations.Nullable;

/**
 * What a bucket holds.
 *
 * @param objects current ones
 * @param oldVersions versions that are not current, and delete markers
 * @param onlyInTargets bytes of all versions that are not here any more, by target; null until they are counted first
 * @param lostBytes of the versions whose data was lost with a former node
 */
@Serdeable
public record UsageAnswer(String account, String bucket, long objects, long bytes, long oldVersions, long oldBytes,
        @Nullable Map<String, Long> onlyInTargets, long lostBytes) {
    /** The bucket name of a row that totals all buckets. */
    public static final String ALL = "(all)";

    /** What each account holds in all its buckets, by name. */
    public static List<UsageAnswer> byAccount(List<UsageAnswer> buckets) {
        Map<String, UsageAnswer> accounts = new TreeMap<>();
        buckets.forEach(bucket -> accounts.merge(bucket.account(), bucket.plus(
                new UsageAnswer(bucket.account(), ALL, 0, 0, 0, 0, Map.of(), 0)), UsageAnswer::plus));
        return List.copyOf(accounts.values());
    }

    public UsageAnswer plus(UsageAnswer other) {
        Map<String, Long> targets = onlyInTargets == null || other.onlyInTargets == null
                ? null
                : new HashMap<>(onlyInTargets);
        if (targets != null && other.onlyInTargets != null) {
            other.onlyInTargets.forEach((target, more) -> targets.merge(target, more, Long::sum));
        }
        return new UsageAnswer(account, ALL, objects + other.objects, bytes + other.bytes,
                oldVersions + other.oldVersions, oldBytes + other.oldBytes, targets, lostBytes + other.lostBytes);
    }
}
