package io.spillway.policy.bill;

import java.util.Map;

/**
 * How objects become objects of a target. Bills and engine follow the same one.
 *
 * @param packBytes that small objects share one remote object up to; 0 where each has its own
 * @param packObjects that share one remote object at most
 * @param partsFrom bytes from which a remote object is sent in parts
 * @param partBytes of one part
 * @param others targets in which objects stand otherwise
 */
public record RemoteLayout(long packBytes, int packObjects, long partsFrom, long partBytes,
        Map<String, RemoteLayout> others) {
    public RemoteLayout {
        others = Map.copyOf(others);
    }

    /** The same in all targets. */
    public RemoteLayout(long packBytes, int packObjects, long partsFrom, long partBytes) {
        this(packBytes, packObjects, partsFrom, partBytes, Map.of());
    }

    /** The same in all targets but these. */
    public RemoteLayout but(Map<String, RemoteLayout> targets) {
        return new RemoteLayout(packBytes, packObjects, partsFrom, partBytes, targets);
    }

    /** How objects stand in this target. */
    public RemoteLayout in(String target) {
        return others.getOrDefault(target, this);
    }

    /** Every object alone. */
    public static RemoteLayout single(long partsFrom, long partBytes) {
        return new RemoteLayout(0, 1, partsFrom, partBytes);
    }

    /** An object's share of a remote object. */
    double share(long size) {
        return size >= packBytes ? 1 : Math.max((double) size / packBytes, 1.0 / packObjects);
    }

    /** How many remote objects hold these, if they are of one size. */
    public double remoteObjects(long objects, long bytes) {
        return objects == 0 ? 0 : objects * share(bytes / objects);
    }

    /** The length of the remote object that an object comes into. */
    long remoteBytes(long size) {
        return Math.max(size, packBytes);
    }

    /** Requests besides the one that completes a remote object. */
    public long parts(long size) {
        return size < partsFrom ? 0 : 1 + Math.ceilDiv(size, partBytes);
    }
}
