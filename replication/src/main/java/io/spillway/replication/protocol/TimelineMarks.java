package io.spillway.replication.protocol;

/**
 * What heartbeats and their answers carry, so that a reverted or cloned site is noticed.
 *
 * @param sent the sender's latest mark
 * @param acknowledged the latest of the sender's marks that its peer has confirmed
 * @param received the latest of the peer's marks that the sender has stored
 * @param revertedAt grows each time that the sender finds itself reverted; 0 if it never has
 * @param resentFor the last {@code revertedAt} of the peer for which the sender has begun to send again
 */
public record TimelineMarks(Mark sent, Mark acknowledged, Mark received, long revertedAt, long resentFor) {
    /** The marks of a site that has no history with its peer. */
    public static final TimelineMarks NONE = new TimelineMarks(Mark.NONE, Mark.NONE, Mark.NONE, 0, 0);

    /** One step of a site's replication history. Two copies of a site draw different nonces for the same number. */
    public record Mark(long number, long nonce) {
        public static final Mark NONE = new Mark(0, 0);
    }

    /** Returns whether a mark that the peer has stored belongs to the history that the sender remembers. */
    public boolean remembers(Mark stored) {
        return stored.equals(sent) || stored.equals(acknowledged) || stored.number() < acknowledged.number();
    }
}
