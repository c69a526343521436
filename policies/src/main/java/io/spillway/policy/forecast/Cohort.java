package io.spillway.policy.forecast;

import java.time.Instant;
import java.util.Comparator;
import java.util.Optional;

/** Versions that a replay treats as one, with their state in it. They count as if each had their mean size. */
public final class Cohort {
    /** Denotes the local volumes in place of a target's name. */
    public static final String LOCAL = "";

    /** Bucket by bucket, old versions first, by key, the latest first. */
    static final Comparator<Cohort> RUN_ORDER = Comparator.comparing(Cohort::expected)
            .thenComparing(cohort -> cohort.traits.bucket)
            .thenComparing(cohort -> cohort.current && !cohort.hidden).thenComparing(cohort -> cohort.key)
            .thenComparing(cohort -> cohort.created, Comparator.reverseOrder());

    final Traits traits;
    final Instant created;
    /** The modification time of the file, if a client recorded one and the forecast has read it. */
    final Optional<Instant> fileTime;
    private final String key;
    private final boolean current;
    double count;
    double bytes;
    double parts;

    /** {@link #LOCAL}, or the target that the versions were moved to. */
    String location;
    /** The storage policy that a rule last assigned; empty if none has. */
    String storagePolicy = "";
    /** Tracks the cohort's bytes in a target, including protection copies. */
    Optional<PackModel.PackSlice> share = Optional.empty();
    Optional<Replay.Residency> stay = Optional.empty();
    Optional<Replay.Residency> copy = Optional.empty();
    /** The first tick at which the versions may be tiered or expire. */
    int stays;
    /** The tick of the next run that evaluates the cohort. */
    int nextRunTick;
    boolean moving;
    /** When a rule last hid or deleted the versions. */
    Instant expired = Instant.MIN;
    boolean hidden;
    boolean deleted;
    /** Whether the first run wanted to move them, and they have not arrived. */
    boolean backlog;

    /** What versions must have in common to be merged. {@code stays} and {@code busy} are ticks. */
    record Traits(String bucket, Timeline timeline, String target, boolean copy, int stays, int busy, int sizeClass,
            int ageClass, boolean expected) {}

    Cohort(Traits traits, Instant created, Optional<Instant> fileTime, String key, boolean current, double count,
            double bytes, double parts) {
        this.traits = traits;
        this.created = created;
        this.fileTime = fileTime;
        this.key = key;
        this.current = current;
        this.count = count;
        this.bytes = bytes;
        this.parts = parts;
        this.location = origin();
        this.stays = traits.stays;
    }

    public double count() {
        return count;
    }

    public double bytes() {
        return bytes;
    }

    /** The requests of multipart uploads, besides those that complete them. */
    public double parts() {
        return parts;
    }

    public long size() {
        return Math.round(bytes / count);
    }

    /** Returns the versions' location at the start of the forecast. */
    public String origin() {
        return traits.copy ? LOCAL : traits.target;
    }

    /** Whether the versions are projected future writes. */
    public boolean expected() {
        return traits.expected;
    }

    Cohort absorb(Cohort other) {

        count += other.count;
        bytes += other.bytes;
        parts += other.parts;
        return this;
    }

    /** Keeps {@code kept} versions, and returns the rest as a new cohort. */
    Cohort split(double kept) {
        double part = 1 - kept / count;
        Cohort rest = new Cohort(traits, created, fileTime, key, current, count - kept, bytes * part, parts * part);
        count = kept;
        bytes -= rest.bytes;
        parts -= rest.parts;
        rest.location = location;
        rest.storagePolicy = storagePolicy;
        rest.share = share;
        rest.stay = stay;
        rest.copy = copy;
        rest.stays = stays;
        rest.hidden = hidden;
        rest.backlog = backlog;
        return rest;
    }
}
