package io.spillway.cluster.api.transition;

import java.time.Duration;
import java.time.Instant;

import io.spillway.cluster.api.transition.Intent.IntentId;

/**
 * Groups objects that will probably expire together: class 0 is the first month, 1 the second, and each further class
 * is twice as long. The last digits of an intent's ID carry the class of its file, so that the scheduler needs no
 * lookup. That is only a hint: a random ID that looks tagged costs nothing but the locality of one object.
 */
public final class AgeClass {
    public static final int COUNT = 16;
    private static final Duration MONTH = Duration.ofDays(30);
    private static final String TAG = "a9e";
    private static final int TAG_OFFSET = 28;

    private AgeClass() {}

    public static int between(Instant time, Instant now) {
        long months = Math.max(0, now.getEpochSecond() - time.getEpochSecond()) / MONTH.toSeconds();
        return Math.min(COUNT - 1, Long.SIZE - Long.numberOfLeadingZeros(months));
    }

    /** Puts a class into an ID, which keeps its time and 64 random bits. */
    public static String tag(String id, int ageClass) {
        return id.substring(0, TAG_OFFSET) + TAG + Character.forDigit(ageClass, COUNT);
    }

    /** Returns the class of the file's modification time, or 0 if the intent carries none. */
    public static int fromIntentId(IntentId id) {
        return id.value().startsWith(TAG, TAG_OFFSET)
                ? Character.digit(id.value().charAt(TAG_OFFSET + TAG.length()), COUNT)
                : 0;
    }
}
