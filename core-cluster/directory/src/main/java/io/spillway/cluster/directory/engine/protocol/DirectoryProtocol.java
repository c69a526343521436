package io.spillway.cluster.directory.engine.protocol;

import java.time.Duration;

/** The routes on which nodes call each other's directory, and the values on which both sides must agree. */
public final class DirectoryProtocol {
    public static final String PATH = "/directory/";
    public static final String READ_INDEX = PATH + "read-index";
    public static final String PROPOSE_PATH = PATH + "propose";
    public static final String CONTAINER_PATH = PATH + "container";
    public static final String JOIN_PATH = PATH + "join";
    public static final String MEMBER_PATH = PATH + "member";
    public static final String HOLD_PATH = PATH + "hold";
    public static final String RELEASE_PATH = PATH + "release";
    public static final String POSITION_PATH = PATH + "position";
    public static final String SNAPSHOT_PATH = PATH + "snapshot";
    public static final String INTACT_PATH = PATH + "intact";
    public static final String NODE_PATH = PATH + "node";
    public static final String LEADER_PATH = PATH + "leader";
    public static final String READ_PATH = PATH + "read";
    public static final String SCAN_PATH = PATH + "scan";
    public static final String WORK_PATH = PATH + "work";

    /** The status of a query on a damaged bucket. */
    public static final int DAMAGED_STATUS = 422;
    /** How long the log is retained for a stalled copy: long enough to restart its node. */
    public static final Duration LOG_RETENTION_LEASE = Duration.ofMinutes(10);

    private DirectoryProtocol() {}
}
