package io.spillway.cluster.conscience;

/** An administrative state that an operator has set on a node or volume. */
public sealed interface Mark {
    /** Caps the score, whatever the formula yields. */
    record Locked(int most) implements Mark {
        public Locked {
            if (most < 0 || most > Conscience.MAX) {
                throw new IllegalArgumentException("a score is 0 to " + Conscience.MAX + ", not " + most);
            }
        }
    }

    /**
     * The node or volume accepts no new data, and its data is moved off.
     *
     * @param forGood whether the node leaves the cluster once it is empty
     */
    record Draining(boolean forGood) implements Mark {}

    /** The volume will not return, so its data is rebuilt from other replicas. */
    record Lost() implements Mark {}

    /** Returns the stored form. */
    default String text() {
        return switch (this) {
            case Locked(int most) -> "locked " + most;
            case Draining(boolean forGood) -> forGood ? "decommissioned" : "draining";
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

    default int mostForWriting() {
        return this instanceof Locked(int most) ? most : 0;
    }

    default int mostForReading() {
        return this instanceof Locked(int most) ? most : Conscience.MAX;
    }

    default String words() {
        return switch (this) {
            case Locked(int most) -> "locked at " + most + " by an operator";
            case Draining(boolean forGood) -> forGood ? "draining, then leaves the cluster" : "draining";
            case Lost _ -> "declared lost";
        };
    }
}
