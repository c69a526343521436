package io.spillway.cluster.api.object;

import java.util.Map;
import java.util.regex.Pattern;

/**
 * The tags of a container or of one object version, sorted by key. The front end limits their number, length and
 * characters.
 */
public record Tags(Map<String, String> pairs) {
    public static final Tags NONE = new Tags(Map.of());
    private static final int MAX_KEY_LENGTH = 128;
    private static final int MAX_VALUE_LENGTH = 256;
    private static final String RESERVED_PREFIX = "aws:";
    private static final Pattern ALLOWED = Pattern.compile("[\\p{L}\\p{Z}\\p{N}_.:/=+\\-@]*");

    public Tags {
        pairs = SortedPairs.copyOf(pairs);
    }

    public static boolean isValidKey(String key) {
        return !key.isEmpty() && key.length() <= MAX_KEY_LENGTH && ALLOWED.matcher(key).matches();
    }

    public static boolean isReserved(String key) {
        return key.regionMatches(/* ignoreCase= */ true, 0, RESERVED_PREFIX, 0, RESERVED_PREFIX.length());
    }

    public static boolean isValidValue(String value) {
        return value.length() <= MAX_VALUE_LENGTH && ALLOWED.matcher(value).matches();
    }
}
