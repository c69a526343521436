package io.spillway.policy.forecast;

import java.time.Instant;
import java.util.Comparator;
import java.util.Optional;

/** Versions that a replay treats as one, with their state in it. They count as if each had their mean size. */
public final class Cohort {
    /** Stands where others have a target's name. */
    public static final String HERE = "";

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

    /** {@link #HERE}, or the target that the versions were moved to. */
    String place;
    /** The last one that a rule has given them; empty if none has. */
    String storagePolicy = "";
    /** Their bytes in a target, also as a protecting copy. */
    Optional<Packs.Share> share = Optional.empty();
    Optional<Replay.Stay> stay = Optional.empty();
    Optional<Replay.Stay> copy = Optional.empty();
    /** The first tick at which they may move out or expire. */
    int stays;
    /** The run that looks at them next. */
    int wake;
    boolean moving;
    /** When a rule last hid or deleted them. */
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
        this.place = origin();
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

    /** Where they were when the forecast began. */
    public String origin() {
        return traits.copy ? HERE : traits.target;
    }

    /** Whether they are not written yet. */
    public boolean expected() {
        return traits.expected;
    }

    Cohort absorb(Cohort other) {

        count += other.count;
        bytes += other.bytes;
        parts += other.parts;
        return this;
    }

    /** Keeps so many versions, and returns the others. */
    Cohort split(double kept) {
        double part = 1 - kept / count;
        Cohort rest = new Cohort(traits, created, fileTime, key, current, count - kept, bytes * part, parts * part);
        count = kept;
        bytes -= rest.bytes;
        parts -= rest.parts;
        rest.place = place;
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
