package io.spillway.line;

/**
 * The network link to one remote service, with independent concurrency limits.
 *
 * @param downloads background downloads, which may be rate-limited
 * @param clients downloads for clients, which never queue behind background ones
 */
public record Line(Lane uploads, Lane downloads, Lane clients) {
    /** The size of a connection pool that serves three full lanes, and leaves connections for single requests. */
    public static final int CONNECTIONS = 3 * Lane.MAX_STREAMS + 64;

    public Line() {
        this(new Lane(), new Lane(), new Lane());
    }
}
