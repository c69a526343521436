package io.spillway.cluster.api.account;

/**
 * Counts of stored objects and their bytes.
 *
 * @param objects current versions
 * @param former noncurrent versions and delete markers
 */
public record Usage(long objects, long bytes, long former, long formerBytes) {
    public static final Usage NONE = new Usage(0, 0, 0, 0);

    public Usage plus(Usage other) {
        return new Usage(objects + other.objects, bytes + other.bytes, former + other.former,
                formerBytes + other.formerBytes);
    }

    public Usage minus(Usage other) {
        return new Usage(objects - other.objects, bytes - other.bytes, former - other.former,
                formerBytes - other.formerBytes);
    }
}
