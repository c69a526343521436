package io.spillway.policy.fact;

import java.time.Instant;
import java.util.Optional;
import java.util.Set;

import org.jspecify.annotations.Nullable;

/**
 * The current objects under one prefix, taken together. A figure that was not asked for is null, and unknown to rules.
 *
 * @param prefix ends with a slash; the number of its slashes is the folder's depth
 * @param size in bytes
 * @param written when its newest object was
 * @param used the latest read or write of any of its objects
 */
public record Folder(String prefix, @Nullable Long size, @Nullable Instant written, @Nullable Instant used) {
    /** Each depth that a policy names costs one more pass over a bucket. */
    public static final int MAX_DEPTH = 10;

    /** The figures of a folder. To add up all three takes twice as long as one. */
    public enum Figure {
        SIZE, WRITTEN, USED
    }

    /**
     * What is asked of folders.
     *
     * @param recent any time after it may stand for the latest one, so that a busy folder need not be read to its end
     */
    public record Query(Set<Figure> figures, Instant recent) {
        /** Whether the rest of a folder can be skipped after this part. */
        public boolean isAnsweredBy(Folder part) {
            return part.size == null && (part.written == null || part.written.isAfter(recent))
                    && (part.used == null || part.used.isAfter(recent));
        }
    }

    /** The prefix of a key's folder; empty if the key has fewer slashes than the depth. */
    public static Optional<String> prefixOf(String key, int depth) {
        int end = 0;
        for (int level = 0; level < depth; level++) {
            end = key.indexOf('/', end) + 1;
            if (end == 0) {
                return Optional.empty();
            }
        }
        return Optional.of(key.substring(0, end));
    }

    /** The name of a folder's fact, as a policy writes it. */
    public static String fact(int depth, String name) {
        return "folder(" + depth + ")." + name;
    }

    /** Adds other objects of the same folder. */
    public Folder plus(Folder more) {
        return new Folder(prefix, size == null || more.size == null ? null : size + more.size,
                later(written, more.written), later(used, more.used));
    }

    private static @Nullable Instant later(@Nullable Instant one, @Nullable Instant other) {
        return one == null || (other != null && one.isAfter(other)) ? one : other;
    }
}
