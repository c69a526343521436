package io.spillway.cluster.api.access;

import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;

import io.spillway.cluster.api.digest.Digests;

/**
 * Who wrote a value that grants access. The record is stored beside the value.
 *
 * @param digest of the value that {@code last} wrote, so that a value written without a record is credited to nobody
 * @param earlier the authors of former values, since an edit may have kept what they wrote
 */
public record Authorship(String digest, Lineage last, Lineage earlier) {
    /** The bucket documents whose authors are recorded. */
    public static final List<String> BUCKET_KINDS = List.of(BucketAccess.POLICY, Acl.NAME, BucketAccess.OWNERSHIP,
            BucketAccess.PUBLIC_ACCESS);
    /** Appended to the name of a bucket document or IAM entity to name its authorship record. */
    public static final String SUFFIX = "-authors";
    public static final Authorship NONE = new Authorship("", Lineage.NONE, Lineage.NONE);

    /** Returns who wrote, or deleted, a bucket's current document of one kind. */
    public static Authorship of(Map<String, String> documents, String kind, long now) {
        String stored = documents.get(kind + SUFFIX);
        return stored == null && !documents.containsKey(kind)
                ? NONE
                : (stored == null ? NONE : decode(stored)).checkedAgainst(documents.getOrDefault(kind, ""), now);
    }

    /** Returns this record if its digest matches the value, and otherwise one whose last author is unknown. */
    public Authorship checkedAgainst(String value, long now) {
        return digest.equals(digestOf(value)) ? this : withNewValue(value, Lineage.of(Lineage.UNKNOWN, now));
    }

    public Authorship withNewValue(String value, Lineage author) {
        return new Authorship(digestOf(value), author, allAuthors());
    }

    /** Returns the record of a value that Spillway itself has edited, which keeps its authors. */
    public Authorship withEdit(String before, String after) {
        return digest.equals(digestOf(before)) ? new Authorship(digestOf(after), last, earlier) : this;
    }

    public Lineage allAuthors() {
        return earlier.merge(last);
    }

    public String encode() {
        return digest + ";" + last.encode() + ";" + earlier.encode();
    }

    public static Authorship decode(String text) {
        String[] fields = text.split(";", 3);
        return new Authorship(fields[0], Lineage.decode(fields[1]), Lineage.decode(fields[2]));
    }

    private static String digestOf(String value) {
        return HexFormat.of().formatHex(Digests.sha256().digest(value.getBytes(StandardCharsets.UTF_8)), 0, 8);
    }
}
