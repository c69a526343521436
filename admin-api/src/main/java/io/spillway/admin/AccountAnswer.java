package io.spillway.admin;

import io.micronaut.serde.annotation.Serdeable;
import org.jspecify.annotations.Nullable;

/** An account. Objects and bytes are counted about once a second. */
@Serdeable
public record AccountAnswer(String account, Share buckets, Share objects, Share bytes, Share uploads) {
    /** One of the things that are limited: how much there is, and how much there may be; null for any number. */
    @Serdeable
    public record Share(long has, @Nullable Long may) {}

    /** An account that is gone, and how many keys went with it. */
    @Serdeable
    public record RemovedAccountAnswer(String account, int keys) {}
}
