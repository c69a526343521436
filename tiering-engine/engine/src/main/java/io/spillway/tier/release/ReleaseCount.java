package io.spillway.tier.release;

/**
 * The totals of one release batch.
 *
 * @param revoked moves that failed their second verification and were planned again
 * @param backups the backups uploaded first
 * @param waiting due releases that could not be done now
 */
public record ReleaseCount(int released, int revoked, int waiting, int backups) {
    static final ReleaseCount NONE = new ReleaseCount(0, 0, 0, 0);

    public ReleaseCount plus(ReleaseCount other) {
        return new ReleaseCount(released + other.released, revoked + other.revoked, waiting + other.waiting,
                backups + other.backups);
    }
}
