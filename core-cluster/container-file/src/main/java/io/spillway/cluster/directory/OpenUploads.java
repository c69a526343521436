package io.spillway.cluster.directory;

/**
 * Multipart uploads that are neither completed nor aborted.
 *
 * @param bytes of their parts
 */
public record OpenUploads(long count, long bytes) {
    public static final OpenUploads NONE = new OpenUploads(0, 0);
}
