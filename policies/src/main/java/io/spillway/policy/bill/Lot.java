package io.spillway.policy.bill;

/**
 * Some objects as their prices see them, in the target and where they come from. Numbers are broken where small objects share
 * remote ones.
 *
 * @param remote objects in the target
 * @param small those that the target pays in another way, because they are small
 * @param parts requests besides one for each remote object
 * @param homeSmall objects that are small where they come from
 */
record Lot(double objects, double bytes, double remote, double small, double smallBytes, double parts,
        double homeSmall, double homeSmallBytes) {
    static final Lot NONE = new Lot(0, 0, 0, 0, 0, 0, 0, 0);

    /**
     * One object.
     *
     * @param smallBelow the size under which the target counts an object as small
     * @param homeSmallBelow the same where it comes from
     */
    static Lot of(long size, RemoteLayout layout, long smallBelow, long homeSmallBelow) {
        double remote = layout.share(size);
        boolean small = layout.remoteBytes(size) < smallBelow;
        boolean smallAtHome = size < homeSmallBelow;
        return new Lot(1, size, remote, small ? remote : 0, small ? size : 0, layout.parts(size), smallAtHome ? 1 : 0,
                smallAtHome ? size : 0);
    }

    Lot plus(Lot other) {
        return new Lot(objects + other.objects, bytes + other.bytes, remote + other.remote, small + other.small,
                smallBytes + other.smallBytes, parts + other.parts, homeSmall + other.homeSmall,
                homeSmallBytes + other.homeSmallBytes);
    }

    Lot times(double factor) {
        return factor == 1
                ? this
                : new Lot(objects * factor, bytes * factor, remote * factor, small * factor, smallBytes * factor,
                        parts * factor, homeSmall * factor, homeSmallBytes * factor);
    }

}
