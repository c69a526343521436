package io.spillway.cluster.api.object;

import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * The tags of a container or of one object version, sorted by key. The front end limits their number, length and
 * characters.
 */
public record Tags(Map<String, String> pairs) {
    public static final Tags NONE = new Tags(Map.of());
    private static final int MAX_KEY = 128;
    private static final int MAX_VALUE = 256;
    private static final String RESERVED = "aws:";
    private static final Pattern ALLOWED = Pattern.compile("[\\p{L}\\p{Z}\\p{N}_.:/=+\\-@]*");

    public Tags {
        pairs = Collections.unmodifiableMap(new TreeMap<>(pairs));
    }

    public static boolean isKey(String key) {
        return !key.isEmpty() && key.length() <= MAX_KEY && ALLOWED.matcher(key).matches();
    }

    public static boolean isReserved(String key) {
        return key.regionMatches(/* ignoreCase= */ true, 0, RESERVED, 0, RESERVED.length());
    }

    public static boolean isValue(String value) {
        return value.length() <= MAX_VALUE && ALLOWED.matcher(value).matches();
    }
}
