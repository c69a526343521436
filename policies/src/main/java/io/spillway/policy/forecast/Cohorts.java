package io.spillway.policy.forecast;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.LongStream;
import java.util.stream.Stream;

import io.spillway.policy.Policy;
import io.spillway.policy.due.OutlookCache;
import io.spillway.policy.due.OutlookCache.ObjectGroup;
import io.spillway.policy.forecast.Cohort.Traits;

/**
 * Collects the versions for a replay in bounded memory. At first each is a cohort of its own, so the replay is exact.
 * Past the bound, versions with the same traits are merged, and then those with similar ones: sums stay exact, and
 * dates get coarser. For one thread.
 */
public final class Cohorts {
    /** This many cohorts take about 4 MB, and one second to replay a year under a daily budget. */
    private static final int MAX_COHORTS = 10_000;
    /** From this grain on, buckets and ages no longer keep versions apart. */
    private static final int ACROSS_BUCKETS = 4;

    private final Ticks ticks;
    private final Timelines timelines;
    private final long[] sizes;
    private final long inlineBytes;
    private final boolean protects;
    private final List<Cohort> single = new ArrayList<>();
    private final Map<Traits, Cohort> merged = new LinkedHashMap<>();
    private final Map<String, BackupModel.Bucket> buckets = new HashMap<>();
    /** The number of ticks that count as one when versions are merged; 0 before any merging. */
    private int grain;

    /** @param sizes from which versions are packed or priced in another way */
    public Cohorts(Policy policy, Conditions conditions, Ticks ticks, LongStream sizes) {
        this.ticks = ticks;
        this.timelines = new Timelines(policy, conditions, ticks);
        this.inlineBytes = conditions.upkeep().map(Conditions.Upkeep::inlineBytes).orElse(0L);
        this.sizes = LongStream.concat(sizes, LongStream.of(1, inlineBytes + 1)).distinct().sorted().toArray();
        this.protects = policy.protect().target().isPresent();
    }

    /** The next versions are the noncurrent ones behind this one, or behind a delete marker. */
    public void beginKey(Optional<Version> current, OutlookCache outlooks) {
        timelines.beginKey(
                current.map(version -> timelines.of(version, outlooks.of(version.facts()), /* expected= */ false)));
    }

    public int sizeClass(long size) {
        int found = Arrays.binarySearch(sizes, size);
        return found < 0 ? -found - 1 : found + 1;
    }

    /** Adds {@code count} versions like this one, with their bytes and the parts of their uploads. */
    public void add(Version version, ObjectGroup alike, double count, double bytes, double parts, boolean expected) {
        String bucket = Objects.requireNonNullElse(version.facts().container(), "");
        BackupModel.Bucket file = buckets.computeIfAbsent(bucket, _ -> new BackupModel.Bucket());
        if (!expected) {
            file.add(count, version.target().isEmpty() && version.size() <= inlineBytes ? bytes : 0);
        }
        Timeline timeline = timelines.of(version, alike, expected);
        if (!timeline.isIdle() || protects || version.target().isPresent()) {
            Optional<Instant> fileTime = Optional.ofNullable(version.facts().mtime());
            add(new Cohort(new Traits(bucket, timeline, version.target().orElse(Cohort.LOCAL), version.copy(),
                    ticks.tickAtOrAfter(version.pinnedUntil()), ticks.tickAtOrAfter(version.busyUntil()),
                    sizeClass(version.size()),
                    PackModel.ageGroup(version.created(), fileTime, ticks.at(0)), expected), version.created(),
                    fileTime,
                    Objects.requireNonNullElse(version.facts().key(), ""), version.facts().place().isCurrent(), count,
                    bytes,
                    parts));
        }
    }

    private void add(Cohort cohort) {
        if (grain == 0) {
            single.add(cohort);
        } else {
            merge(cohort);
        }
        while (single.size() + merged.size() > MAX_COHORTS && grain < Math.max(ACROSS_BUCKETS, ticks.count())) {
            List<Cohort> all = all();
            single.clear();
            merged.clear();
            grain = Math.max(1, 2 * grain);
            all.forEach(this::merge);
        }
    }

    private void merge(Cohort cohort) {
        Traits own = cohort.traits;
        boolean apart = grain < ACROSS_BUCKETS;
        merged.merge(new Traits(apart ? own.bucket() : "", own.timeline().coarse(grain), own.target(), own.copy(),
                Math.ceilDiv(own.stays(), grain), Math.ceilDiv(own.busy(), grain), own.sizeClass(),
                apart ? own.ageClass() : 0,
                own.expected()), cohort, Cohort::absorb);
    }

    public void join(Cohorts other) {
        other.all().forEach(this::add);
        other.buckets.forEach((name, file) -> buckets.computeIfAbsent(name, _ -> new BackupModel.Bucket()).join(file));
    }

    List<Cohort> all() {
        return Stream.concat(single.stream(), merged.values().stream())
                .sorted(Cohort.RUN_ORDER).toList();
    }

    Map<String, BackupModel.Bucket> buckets() {
        return buckets;
    }

    Ticks ticks() {
        return ticks;
    }
}
