package io.spillway.admin;

import io.micronaut.serde.annotation.Serdeable;
import org.jspecify.annotations.Nullable;

/**
 * What came of asking for an object: its bytes are local or on their way, something moves it just now, so that it must be
 * asked for again, or they went with a lost node. One of these is 1, the others are 0. For a prefix they count one page of
 * objects, and {@code next} (deprecated) is the key to go on after; it is null after the last page.
 *
 * @param lastFailure why the previous recall of the object was given up, if this request has begun another
 */
@Serdeable
public record RecallAnswer(long local, long planned, long busy, long lost, @Nullable String next,
        @Nullable String lastFailure) {}
