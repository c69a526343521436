package io.spillway.dashboard.protect;

import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;

import io.spillway.admin.AdminClient;
import io.spillway.dashboard.Words;

/**
 * A folder of a bucket at an earlier moment.
 *
 * @param home the bucket's protection page
 */
public record PastFolder(String home, Instant asOf, String prefix) {
    private static final DateTimeFormatter FORM_FIELD_FORMAT = DateTimeFormatter.ofPattern("yyyy-MM-dd'T'HH:mm:ss.SSS",
            Locale.ROOT);

    /** Formats a time to the second, the precision at which a rollback's time is chosen. */
    public static String formatExactTime(Instant at) {
        return Words.formatExactTime(at);
    }

    /** The value of a time field. */
    public static String formatForInputField(Instant at) {
        return FORM_FIELD_FORMAT.format(at.atZone(ZoneId.systemDefault()));
    }

    public String open(String folder) {
        return home + "/objects?asOf=" + asOf + "&prefix=" + AdminClient.encode(folder);
    }

    /** Returns the URL of a key's {@code content} or {@code preview}. */
    public String urlOf(String page, String key) {
        return home + "/" + page + "?asOf=" + asOf + "&key=" + AdminClient.encode(key);
    }

    public String exportUrl() {
        return home + "/exports?asOf=" + asOf + "&prefix=" + AdminClient.encode(prefix);
    }

    /** Returns the URL that plans a rollback of one key, or of a prefix. */
    public String rollbackUrl(String keys, boolean exact) {
        return home + "/rollbacks?to=" + asOf
                + (keys.isEmpty() ? "" : (exact ? "&key=" : "&prefix=") + AdminClient.encode(keys));
    }

    /** The folders from the top down to this one. */
    public List<String> trail() {
        return IntStream.range(0, prefix.length()).filter(at -> prefix.charAt(at) == '/')
                .mapToObj(at -> prefix.substring(0, at + 1)).toList();
    }

    /** The last part of a key or folder. */
    public static String name(String key) {
        return key.substring(key.lastIndexOf('/', key.length() - 2) + 1);
    }
}
