package io.spillway.policy.bill;

import java.util.Map;

/**
 * How objects are packed and split in a target. Estimates and the engine use the same layout.
 *
 * @param packBytes the maximum size of a pack; 0 disables packing
 * @param packObjects the maximum number of objects per pack
 * @param partsFrom the multipart threshold, in bytes
 * @param partBytes the part size
 * @param others the targets with a different layout
 */
public record RemoteLayout(long packBytes, int packObjects, long partsFrom, long partBytes,
        Map<String, RemoteLayout> others) {
    public RemoteLayout {
        others = Map.copyOf(others);
    }

    /** Creates a layout that applies to all targets. */
    public RemoteLayout(long packBytes, int packObjects, long partsFrom, long partBytes) {
        this(packBytes, packObjects, partsFrom, partBytes, Map.of());
    }

    public RemoteLayout withOverrides(Map<String, RemoteLayout> targets) {
        return new RemoteLayout(packBytes, packObjects, partsFrom, partBytes, targets);
    }

    public RemoteLayout forTarget(String target) {
        return others.getOrDefault(target, this);
    }

    /** Returns a layout without packing. */
    public static RemoteLayout unpacked(long partsFrom, long partBytes) {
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
