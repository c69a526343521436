package io.spillway.policy.forecast;

/**
 * What a target counts for its invoice. Deletions are free, and left out.
 *
 * @param uploads of whole objects, and completions of multipart uploads
 * @param parts the other requests of multipart uploads
 * @param reads GET and HEAD requests for object data; {@code checks} are those for all else
 * @param ingress bytes sent to the target; {@code egress} are those fetched from it
 * @param byteDays of storage
 */
public record Traffic(double uploads, double parts, double listings, double reads, double checks, double ingress,
        double egress, double byteDays) {
    public static final Traffic NONE = new Traffic(0, 0, 0, 0, 0, 0, 0, 0);
    /** The reads of one inspection of a bucket: its existence, versioning and lifecycle rules. */
    public static final int READS_PER_INSPECTION = 3;

    static Traffic uploading(double uploads, double parts, double bytes) {
        return new Traffic(uploads, parts, 0, 0, 0, bytes, 0, 0);
    }

    public static Traffic reading(double reads, double bytes) {
        return new Traffic(0, 0, 0, reads, 0, 0, bytes, 0);
    }

    static Traffic metadataRequests(double listings, double checks) {
        return new Traffic(0, 0, listings, 0, checks, 0, 0, 0);
    }

    public Traffic withByteDays(double other) {
        return new Traffic(uploads, parts, listings, reads, checks, ingress, egress, other);
    }

    public double requests() {
        return uploads + parts + listings + reads + checks;
    }

    public Traffic plus(Traffic other) {
        return new Traffic(uploads + other.uploads, parts + other.parts, listings + other.listings, reads + other.reads,
                checks + other.checks,
                ingress + other.ingress, egress + other.egress, byteDays + other.byteDays);
    }

    public Traffic times(double factor) {
        return new Traffic(uploads * factor, parts * factor, listings * factor, reads * factor, checks * factor,
                ingress * factor,
                egress * factor, byteDays * factor);
    }
}
