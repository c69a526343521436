package io.spillway.cluster.api.change;

import java.util.Optional;

/**
 * Who asked for a change, and how it came about.
 *
 * @param by the id of an access key, or the part of the appliance that acted, such as {@code policy cold}
 * @param request by which a client asked for it. It is kept for changes that somebody follows, so that others pay nothing for it
 */
public record Origin(String by, Way way, Optional<Request> request) {
    /** Whatever the appliance does by itself. */
    public static final Origin APPLIANCE = new Origin("spillway", Way.DIRECT);

    /** Begins the origin of a function's writes, {@code function:NAME:DEPTH}, and its name as a follower. */
    public static final String FUNCTION = "function:";

    public Origin(String by, Way way) {
        this(by, way, Optional.empty());
    }

    /**
     * A client's request.
     *
     * @param id as its answer names it
     * @param address that it came from
     */
    public record Request(String id, String address) {}

    /** What tells changes of one kind apart. */
    public enum Way {
        DIRECT,
        /** The object was copied from another one. */
        COPY,
        /** The object was put together of the parts of an upload. */
        UPLOAD,
        /** A rule asked for it, and no person. */
        RULE,
        /** A browser posted it in a form. From format level 25. */
        FORM
    }
}
