package io.spillway.system.thrasher;

import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

import com.fasterxml.jackson.databind.JsonNode;

/** What was acknowledged and what was denied, and the comparison of a site with that. */
final class Model {
    final List<ModelBucket> buckets = new ArrayList<>();
    /** The buckets of shredded accounts, as output names them. */
    final Set<String> shredded = new HashSet<>();
    /** Settings outside buckets. */
    final List<Fact> settings = new ArrayList<>();
    /** The start of the last acknowledged backup of those settings. */
    Instant backedUp = Instant.EPOCH;
    /** The start of the last comparison that found both sites equal. */
    Instant replicated = Instant.EPOCH;
    private final Map<String, Denial> denials = new LinkedHashMap<>();

    /** An access that no recovery point excuses, because it was closed before there was anything to reach. */
    interface Denial {
        boolean isOpen(Site site) throws Exception;
    }

    void deny(String access, Denial denial) {
        denials.put(access, denial);
    }

    /**
     * Whether a secondary lacks only what can never arrive. Lost objects are discarded at once, except in shredded
     * buckets, so only those hold any.
     */
    boolean excusesLate(JsonNode siteStatus) {
        return siteStatus.path("buckets").valueStream().allMatch(
                bucket -> bucket.get("late").asLong() == 0 || shredded.contains(bucket.get("name").asText()));
    }

    /** The settings, and the facts of replicated buckets. */
    Stream<Fact> replicatedFacts() {
        return Stream.concat(settings.stream(),
                buckets.stream().filter(bucket -> bucket.home.isEmpty()).flatMap(ModelBucket::facts));
    }

    /** @param losable the objects that may be unreadable, provided that the site names them */
    List<String> violations(Site primary, Predicate<Fact> losable) throws Exception {
        List<String> found = new ArrayList<>();
        for (Fact setting : settings) {
            Unavailable.retry(() -> setting.judge(setting.probe.read(primary))).ifPresent(found::add);
        }
        for (ModelBucket bucket : buckets) {
            Site site = bucket.home.orElse(primary);
            if (site.isUp()) {
                found.addAll(violations(site, bucket, losable));
            }
        }
        found.addAll(openAccesses(primary));
        return found;
    }

    List<String> openAccesses(Site primary) throws Exception {
        List<String> found = new ArrayList<>();
        for (var denial : denials.entrySet()) {
            try {
                if (denial.getValue().isOpen(primary)) {
                    found.add("access is open that was denied: " + denial.getKey());
                }
            } catch (Unavailable _) {
                // An error discloses nothing, and the facts have shown that the site serves.
            }
        }
        return found;
    }

    List<String> violations(Site site, ModelBucket bucket, Predicate<Fact> losable) throws Exception {
        List<String> found = new ArrayList<>();
        Set<String> reported = new HashSet<>();
        for (Fact fact : bucket.facts().toList()) {
            Unavailable.<Optional<String>>retry(() -> {
                try {
                    return fact.judge(fact.probe.read(site));
                } catch (Unavailable e) {
                    if (!reported.contains(fact.name)) {
                        reported.addAll(reportedLost(site, bucket));
                    }
                    if (!reported.contains(fact.name)) {
                        throw e;
                    }
                    return Optional.of(fact.name + " is reported lost, but had to survive")
                            .filter(_ -> !losable.test(fact));
                }
            }).ifPresent(found::add);
        }
        return found;
    }

    /** The names of the facts that the site lists as lost, or as late after a failover. */
    static List<String> reportedLost(Site site, ModelBucket bucket) throws Exception {
        return unreadable(site, bucket).stream().flatMap(object -> {
            String name = bucket + "/" + object.get("key").asText();
            return Stream.of(name, name + "?versionId=" + object.get("version").asText());
        }).toList();
    }

    private static List<JsonNode> unreadable(Site site, ModelBucket bucket) throws Exception {
        return Stream.concat(
                site.json(Site.DEFAULT, "object lost").valueStream()
                        .filter(lost -> lost.get("bucket").asText().equals(bucket.toString())
                                && !lost.path("history").asBoolean()),
                site.json(bucket.tenant.namespace, "site status --late").path("buckets").valueStream()
                        .filter(entry -> entry.get("name").asText().equals(bucket.toString()))
                        .flatMap(entry -> entry.path("lateObjects").valueStream()))
                .toList();
    }

    /** Deletes what the site reports as lost, as the manual advises. */
    void discardLost(Site site) throws Exception {
        for (ModelBucket bucket : buckets) {
            for (JsonNode lost : unreadable(site, bucket)) {
                bucket.delete(site, lost.get("key").asText());
                if (bucket.has("versioning")) {
                    bucket.delete(site, lost.get("key").asText() + "?versionId=" + lost.get("version").asText());
                }
            }
        }
    }
}
