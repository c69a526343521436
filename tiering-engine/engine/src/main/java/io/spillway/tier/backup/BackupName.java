package io.spillway.tier.backup;

import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.Comparator;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import io.spillway.cloud.api.CloudKey;

/**
 * The last segment of a backup's key, {@code <sequence>-<term>-<milliseconds>.sqlite}. Names sort by term first,
 * because a restored node may continue from a lower sequence but always has a higher term.
 *
 * @param sequence the last change included; for a namespace, the last log index
 * @param term the term of the node that made it
 * @param millis the creation time; never later than the directory's time, by which garbage is due
 * @param parent the base of an incremental backup, without its own parent; ignored in the order
 */
public record BackupName(long sequence, long term, long millis,
        Optional<BackupName> parent) implements Comparable<BackupName> {
    /** A name has room for 18 digits of the term. */
    static final long MAX_TERM = 999_999_999_999_999_999L;
    private static final String ID = "([0-8][0-9]{18})-([0-9]{1,18})-([0-9]{1,18})";
    private static final Pattern NAME_PATTERN = Pattern.compile(ID + "\\.(?:sqlite|after-" + ID + ")");
    private static final Comparator<BackupName> ORDER = Comparator.comparingLong(BackupName::term)
            .thenComparingLong(BackupName::sequence).thenComparingLong(BackupName::millis);

    public BackupName(long sequence, long term, long millis) {
        this(sequence, term, millis, Optional.empty());
    }

    /** Parses a backup's name from its key, or returns empty for any other key. */
    public static Optional<BackupName> of(CloudKey key) {
        Matcher name = NAME_PATTERN.matcher(key.value().substring(key.value().lastIndexOf('/') + 1));
        if (!name.matches()) {
            return Optional.empty();
        }
        return Optional.of(name.group(4) == null ? parse(name, 1) : parse(name, 1).withParent(parse(name, 4)));
    }

    private static BackupName parse(Matcher name, int group) {
        return new BackupName(Long.parseLong(name.group(group)), Long.parseLong(name.group(group + 1)),
                Long.parseLong(name.group(group + 2)));
    }

    BackupName withParent(BackupName other) {
        return new BackupName(sequence, term, millis,
                Optional.of(new BackupName(other.sequence, other.term, other.millis)));
    }

    /** This name, or one with a term that makes it newer than the other. */
    BackupName newerThan(BackupName other) {
        if (compareTo(other) > 0) {
            return this;
        }
        BackupName sameTerm = new BackupName(sequence, other.term, millis, parent);
        return sameTerm.compareTo(other) > 0 ? sameTerm : new BackupName(sequence, other.term + 1, millis, parent);
    }

    /**
     * Compares backups of one file across targets. A term can be raised in one target alone, and a restore can lower
     * the sequence. So time decides where those two disagree, and only there, because a clock can be wrong.
     */
    public boolean isNewerThanInOtherTarget(BackupName other) {
        return term == other.term || Long.signum(term - other.term) == Long.signum(sequence - other.sequence)
                ? compareTo(other) > 0
                : millis > other.millis;
    }

    public Instant createdAt() {
        return Instant.ofEpochMilli(millis);
    }

    /** Whether a clock that was ahead has dated it. The clocks of healthy nodes differ by less than a minute. */
    public boolean isMisdated(Instant now) {
        return createdAt().isAfter(now.plus(Duration.ofMinutes(1)));
    }

    /** The day on which it was made, in UTC. */
    LocalDate day() {
        return LocalDate.ofInstant(createdAt(), ZoneOffset.UTC);
    }

    @Override
    public int compareTo(BackupName other) {
        return ORDER.compare(this, other);
    }

    @Override
    public String toString() {
        return id() + parent.map(other -> ".after-" + other.id()).orElse(".sqlite");
    }

    private String id() {
        return "%019d-%d-%d".formatted(sequence, term, millis);
    }
}
