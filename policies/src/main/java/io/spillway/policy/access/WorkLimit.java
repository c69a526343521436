package io.spillway.policy.access;

/** Bounds the time and memory of one query, since a client chooses both a policy's patterns and a request's values. */
public final class WorkLimit {
    /**
     * This many steps take a few milliseconds. Matching a full-size policy against the longest key needs a third of
     * them.
     */
    private long steps = 4_000_000;

    WorkLimit() {}

    static final class Exceeded extends RuntimeException {}

    void spend(long count) {
        steps -= count;
        if (steps < 0) {
            throw new Exceeded();
        }
    }
}
