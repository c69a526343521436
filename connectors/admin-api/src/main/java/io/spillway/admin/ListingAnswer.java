package io.spillway.admin;

import java.time.Instant;
import java.util.List;

import io.micronaut.serde.annotation.Serdeable;
import org.jspecify.annotations.Nullable;

/** A page of objects in key order. The next page starts after {@code next}, which is null on the last page. */
@Serdeable
public record ListingAnswer(List<Entry> objects, @Nullable String next) {
    /**
     * An object's current version.
     *
     * @param read when it was last read, in steps of a day; null if never since it was written
     * @param target that holds its bytes, if one does
     * @param here whether its bytes are here; both are so for a time after a move
     * @param moving whether a move of it is planned or under way
     * @param step what its policy will do with it next, from {@code due} on, by {@code rule}; null for nothing
     * @param lost whether its bytes were lost with a former node, whatever {@code here} says
     */
    @Serdeable
    public record Entry(String key, long size, Instant written, @Nullable Instant read, @Nullable String target,
            boolean here, boolean moving, @Nullable String step, @Nullable Instant due, @Nullable String rule,
            boolean lost) {}
}
