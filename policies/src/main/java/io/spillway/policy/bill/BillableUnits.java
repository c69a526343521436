package io.spillway.policy.bill;

/**
 * The billable quantities of a group of objects. Counts are fractional where small objects share a pack.
 *
 * @param remote the number of remote objects
 * @param small the remote objects that the target bills as small
 * @param parts the requests beyond one per remote object
 * @param homeSmall the objects that their source bills as small
 */
record BillableUnits(double objects, double bytes, double remote, double small, double smallBytes, double parts,
        double homeSmall, double homeSmallBytes) {
    static final BillableUnits NONE = new BillableUnits(0, 0, 0, 0, 0, 0, 0, 0);

    /**
     * Returns the quantities of one object.
     *
     * @param smallBelow the target's small-object threshold
     * @param homeSmallBelow the source's small-object threshold
     */
    static BillableUnits of(long size, RemoteLayout layout, long smallBelow, long homeSmallBelow) {
        double remote = layout.share(size);
        boolean small = layout.remoteBytes(size) < smallBelow;
        boolean smallAtHome = size < homeSmallBelow;
        return new BillableUnits(1, size, remote, small ? remote : 0, small ? size : 0, layout.parts(size),
                smallAtHome ? 1 : 0,
                smallAtHome ? size : 0);
    }

    BillableUnits plus(BillableUnits other) {
        return new BillableUnits(objects + other.objects, bytes + other.bytes, remote + other.remote,
                small + other.small,
                smallBytes + other.smallBytes, parts + other.parts, homeSmall + other.homeSmall,
                homeSmallBytes + other.homeSmallBytes);
    }

    BillableUnits times(double factor) {
        return factor == 1
                ? this
                : new BillableUnits(objects * factor, bytes * factor, remote * factor, small * factor,
                        smallBytes * factor,
                        parts * factor, homeSmall * factor, homeSmallBytes * factor);
    }

}
