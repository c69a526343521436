package io.spillway.cluster.api.format;

import java.util.Arrays;

/**
 * What an appliance may store. A release reads every level up to its own and writes the level that the directory holds,
 * so the previous release can take over until an operator raises it. A new table, command, or result of applying one
 * needs a new level.
 */
public enum FormatLevel {
    V23(23),
    /** Imports, settings documents of buckets, the index of file times, the reverse directory, and erasure coding. */
    V24(24),
    /** Fenced state writes, admin keys in the directory, settings at the second site, and inline objects in backups. */
    V25(25),
    /**
     * Timelines that reveal a clone or a revert, and a history in commit order and at both sites, with notes on waves,
     * wrong clocks and destroyed versions. Imports and recalls commit in batches, imports write straight into packs,
     * and open intents have an index. Attributes are compact, backups are compressed, and each bucket keeps the sums of
     * its moves and packs. Offloads select files, stream them to a target, and remember their shares. Files can
     * be freed from a share and put back.
     */
    V26(26),
    /** {@link FormatFeature} lists what this level adds. */
    V27(27);

    /** The level of stored data that names none. */
    public static final FormatLevel BASE = V23;
    /** The lowest level at which a node or its peer site runs. Metadata of a lower level is migrated to this one. */
    public static final FormatLevel OLDEST_RUNNING = V26;
    /** The highest level that this release reads and writes. New installations start at it. */
    public static final FormatLevel NEWEST = V27;

    private final int number;

    FormatLevel(int number) {
        this.number = number;
    }

    /** Returns the number that {@code spillway node version} prints. */
    public int number() {
        return number;
    }

    /**
     * The level with this number.
     *
     * @param what carries the number, for the message
     * @throws FormatTooNewException if a later release introduced it
     */
    public static FormatLevel of(int number, String what) {
        if (number > NEWEST.number) {
            throw new FormatTooNewException(what, number, NEWEST.number);
        }
        return Arrays.stream(values()).filter(level -> level.number == number).findFirst()
                .orElseThrow(() -> new IllegalArgumentException(what + " has the unknown format " + number));
    }

    public boolean has(FormatFeature feature) {
        return isAtLeast(feature.level());
    }

    public boolean isAtLeast(FormatLevel other) {
        return number >= other.number;
    }
}
