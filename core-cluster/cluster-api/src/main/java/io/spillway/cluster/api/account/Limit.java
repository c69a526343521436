package io.spillway.cluster.api.account;

/** The kinds of account quota. */
public enum Limit {
    /** The number of buckets, which is enforced exactly. */
    BUCKETS,
    /**
     * The number of objects. It is compared with the last count, so running requests and two seconds of writes can
     * exceed it.
     */
    OBJECTS,
    /** The stored bytes, including the parts of open uploads. It is enforced like {@link #OBJECTS}. */
    BYTES,
    /** The number of open multipart uploads. It is enforced like {@link #OBJECTS}. */
    UPLOADS
}
