package io.spillway.cluster.conscience;

/** An administrative state that an operator has set on a node or volume. */
public sealed interface Mark {
    /** Caps the score, whatever the formula yields. */
    record Locked(int maxScore) implements Mark {
        public Locked {
            if (maxScore < 0 || maxScore > Conscience.MAX_SCORE) {
                throw new IllegalArgumentException("a score is 0 to " + Conscience.MAX_SCORE + ", not " + maxScore);
            }
        }
    }

    /**
     * The node or volume accepts no new data, and its data is moved off.
     *
     * @param decommission whether the node leaves the cluster once it is empty
     */
    record Draining(boolean decommission) implements Mark {}

    /** The volume will not return, so its data is rebuilt from other replicas. */
    record Lost() implements Mark {}

    /** Returns the stored form. */
    default String text() {
        return switch (this) {
            case Locked(int maxScore) -> "locked " + maxScore;
            case Draining(boolean decommission) -> decommission ? "decommissioned" : "draining";
            case Lost _ -> "lost";
        };
    }

    /** Reads what {@link #text} has written. */
    static Mark parse(String text) {
        return switch (text) {
            case "draining" -> new Draining(false);
            case "decommissioned" -> new Draining(true);
            case "lost" -> new Lost();
            default -> new Locked(Integer.parseInt(text.substring(text.indexOf(' ') + 1)));
        };
    }

    default int maxWriteScore() {
        return this instanceof Locked(int maxScore) ? maxScore : 0;
    }

    default int maxReadScore() {
        return this instanceof Locked(int maxScore) ? maxScore : Conscience.MAX_SCORE;
    }

    default String displayText() {
        return switch (this) {
            case Locked(int maxScore) -> "locked at " + maxScore + " by an operator";
            case Draining(boolean decommission) -> decommission ? "draining, then leaves the cluster" : "draining";
            case Lost _ -> "declared lost";
        };
    }
}
