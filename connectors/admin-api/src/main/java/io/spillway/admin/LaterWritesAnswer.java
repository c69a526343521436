package io.spillway.admin;

import java.time.Instant;
import java.util.List;
import java.util.Locale;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.micronaut.serde.annotation.Serdeable;
import org.jspecify.annotations.Nullable;

/**
 * A page of the writes that a restore has set aside, because they came after the recovery point.
 *
 * @param next the value of {@code after} for the next page; absent at the end
 * @param assessment of taking or discarding this page; absent in a list
 */
@Serdeable
public record LaterWritesAnswer(List<Write> writes, @Nullable Long next, @Nullable AssessmentAnswer assessment) {
    @Serdeable
    public enum Kind {
        @JsonProperty("written")
        WRITTEN,
        /** A client has written, edited or deleted the key since the restore. */
        @JsonProperty("conflict")
        CONFLICT,
        /** Taking it repeats nothing, because the delete may be the second half of a move whose copy is lost. */
        @JsonProperty("deleted")
        DELETED;

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** @param obstacle why it was not taken or discarded */
    @Serdeable
    public record Write(String key, Kind kind, Instant time, long bytes, @Nullable String obstacle) {}
}
