package io.spillway.cluster.api.change;

import java.util.Optional;

/**
 * Who requested a change, and how it was made.
 *
 * @param by the ID of an access key, an operator, or the component that acted, such as {@code policy cold}
 * @param request the client's request; stored only if the bucket has followers, so that other buckets pay nothing for
 *     it
 */
public record Origin(String by, Way way, Optional<Request> request) {
    /** The origin of changes that the appliance makes by itself. */
    public static final Origin APPLIANCE = new Origin("spillway", Way.DIRECT);

    /** Begins the origin of a function's writes, {@code function:NAME:DEPTH}, and its name as a follower. */
    public static final String FUNCTION_PREFIX = "function:";

    /** Begins the origin of a change that an operator has made in the dashboard or through the admin API. */
    public static final String OPERATOR_PREFIX = "operator ";

    /** Describes a value of {@link #by}: {@code access key AKIA…}, an operator, or a part of the appliance. */
    public static String describe(String by) {
        return by.matches("[A-Z0-9]+") ? "access key " + by : by;
    }

    public Origin(String by, Way way) {
        this(by, way, Optional.empty());
    }

    /**
     * A client's request.
     *
     * @param id the request ID in the response
     * @param address the client's address
     */
    public record Request(String id, String address) {}

    /** How a change was made, which selects its S3 event. */
    public enum Way {
        DIRECT,
        /** The object was copied from another one. */
        COPY,
        /** The object was assembled from the parts of a multipart upload. */
        UPLOAD,
        /** A policy or lifecycle rule made the change. */
        RULE,
        /** A browser posted the object in a form. */
        FORM
    }
}
