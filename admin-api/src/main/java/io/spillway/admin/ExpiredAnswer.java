package io.spillway.admin;

import java.time.Instant;
import java.util.List;

import io.micronaut.serde.annotation.Serdeable;
import org.jspecify.annotations.Nullable;

/**
 * A page of what rules have expired in a bucket, and what the brake holds there. The next page begins at {@code next}, as it
 * stands there.
 */
@Serdeable
public record ExpiredAnswer(List<Expired> objects, List<Held> held, @Nullable String next) {
    /**
     * What can be brought back.
     *
     * @param marked whether it is still there, behind a delete marker
     * @param until when it goes for good
     */
    @Serdeable
    public record Expired(String key, String version, long bytes, boolean marked, Instant at, Instant until,
            String policy, String rule) {}

    /** What takes room in a bucket although a rule has deleted it: versions without a delete marker. */
    @Serdeable
    public record Aside(String bucket, long objects, long bytes) {}

    /** What became of a page that was to go for good; {@code marked} objects are old versions of the bucket, and stay. */
    @Serdeable
    public record Dropped(long objects, long bytes, long marked, @Nullable String next) {}

    /** A version of a policy that expires nothing more in the bucket until a person has looked. */
    @Serdeable
    public record Held(String policy, long version, Instant since) {}

    /** What the brake held, and until when it may expire now. */
    @Serdeable
    public record LetGo(List<Held> held, Instant until) {}

    /**
     * What became of a page that was to come back.
     *
     * @param taken keys at which a newer object stands, which is never replaced
     * @param lost keys that stay away, since their bytes went with a former node
     * @param next from where to go on; null at the end
     */
    @Serdeable
    public record BroughtBack(long objects, long bytes, List<String> taken, List<String> lost,
            @Nullable String next) {}
}
