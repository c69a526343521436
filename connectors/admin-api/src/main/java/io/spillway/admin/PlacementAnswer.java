package io.spillway.admin;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

import io.micronaut.serde.annotation.Serdeable;
import org.jspecify.annotations.Nullable;

/**
 * An object version and the location of its data. {@code archived} is null unless a read needs an archive restore;
 * {@code lock} is null unless the version is locked.
 */
@Serdeable
public record PlacementAnswer(String bucket, String key, String version, String account, long size, String etag,
        Instant modified, Map<String, String> tags, String storagePolicy, String storageClass,
        @Nullable String archived, @Nullable String lock, List<Version> versions,
        List<Metachunk> metachunks) {
    /** Returns the object's tags in one line, as in {@code project=apollo, stage=raw}. */
    public String tagged() {
        return tags.entrySet().stream().map(tag -> tag.getKey() + "=" + tag.getValue()).sorted()
                .collect(Collectors.joining(", "));
    }

    /**
     * A version of the object as S3 clients know it, the latest first; a delete marker has no size. A {@code lock} says
     * until when it cannot be removed.
     */
    @Serdeable
    public record Version(String id, Instant modified, @Nullable Long size, @Nullable String lock,
            @Nullable String etag) {}

    /** A presigned download URL and its expiry time. */
    @Serdeable
    public record Download(String address, Instant until) {}

    /**
     * A slice of the object: on volumes or {@code inline} in its container's file, in a target ({@code remote}), or
     * both; {@code lost} if it was there and went with a lost node.
     */
    @Serdeable
    public record Metachunk(long offset, long length, List<Chunk> chunks, boolean inline,
            @Nullable Remote remote, boolean lost) {}

    /** A whole copy, or {@code fragment} number n, from 0, of an erasure {@code code} such as {@code 4+2}. */
    @Serdeable
    public record Chunk(String chunk, String node, String volume, @Nullable String code, @Nullable Integer fragment) {}

    /**
     * Bytes in a target: as many as the metachunk has, unless they are compressed. A pair such as {@code far+near} has
     * them in both targets under the same key, and its {@code bucket} is null. Nobody can read them if they are
     * {@code shredded}: the key of their account was destroyed.
     */
    @Serdeable
    public record Remote(String target, @Nullable String bucket, String key, @Nullable String version, long offset,
            long length, boolean shredded) {}
}
