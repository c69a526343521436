package io.spillway.cluster.directory;

/**
 * A period in which a bucket's history was written under a wrong clock. Times are in milliseconds.
 *
 * @param position of the change at which the fault was noticed
 * @param wrongFrom the first time that the clock gave to the history
 * @param wrongTo the last such time
 * @param shift by how much those times were moved back; 0 if they were left as they are
 * @param earliest when the period truly began at the earliest
 * @param latest when it truly ended at the latest
 */
public record ClockFault(long position, long wrongFrom, long wrongTo, long shift, long earliest, long latest) {
    /** Corrects a time that was stored before the fault was noticed. The order of times is preserved. */
    public long correctTime(long time) {
        return time < wrongFrom ? time : Math.clamp(time - shift, earliest, latest);
    }

    /** Whether a moment lies in the period, by the true time or by the wrong clock. */
    public boolean makesTimeAmbiguous(long moment) {
        return (moment >= earliest && moment < latest) || (moment >= wrongFrom && moment <= wrongTo);
    }
}
