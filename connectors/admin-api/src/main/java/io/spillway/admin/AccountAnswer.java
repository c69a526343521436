package io.spillway.admin;

import io.micronaut.serde.annotation.Serdeable;
import org.jspecify.annotations.Nullable;

/** An account. Objects and bytes are counted about once a second. */
@Serdeable
public record AccountAnswer(String account, Share buckets, Share objects, Share bytes, Share uploads) {
    /** The usage of a resource ({@code has}) and its quota ({@code may}, null if unlimited). */
    @Serdeable
    public record Share(long has, @Nullable Long may) {}

    /**
     * A deleted account, and the number of access keys deleted with it.
     *
     * @param next if grants to it may remain, the {@code after} of the request that continues their removal
     */
    @Serdeable
    public record RemovedAccountAnswer(String account, int keys, @Nullable String next) {}
}
