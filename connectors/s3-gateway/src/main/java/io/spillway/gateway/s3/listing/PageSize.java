package io.spillway.gateway.s3.listing;

import java.util.Optional;
import java.util.stream.Stream;

import io.spillway.gateway.s3.error.S3Exception;
import io.spillway.gateway.s3.request.Query;
import io.spillway.gateway.s3.xml.XmlOutput;

/** The number of entries that a page may have. */
public final class PageSize {
    /** A larger requested size is capped at this, as in S3. */
    public static final int MAX = 1000;

    /** This many keys always fit {@link #MAX_TEXT}, whatever their length and characters. */
    public static final int REDUCED = 128;
    /** The memory to build a page: the store's keys, the XML text and its copy. */
    public static final long HEAP_BYTES = 4 << 20;
    /** The maximum characters of all keys in a page. */
    private static final long MAX_TEXT = 1 << 20;

    private PageSize() {}

    /** Returns whether these keys are too long for one page, which must then shrink to {@link #REDUCED} entries. */
    public static boolean isTooLong(Stream<String> keys, KeyEncoding encoding) {
        return keys.mapToLong(key -> XmlOutput.escapedLength(encoding.apply(key))).sum() > MAX_TEXT;
    }

    public static int of(Query query, String parameter) throws S3Exception {
        Optional<String> text = query.get(parameter).filter(value -> !value.isEmpty());
        if (text.isEmpty()) {
            return MAX;
        }
        if (!text.get().matches("[0-9]{1,10}") || Long.parseLong(text.get()) > Integer.MAX_VALUE) {
            throw S3Exception.invalidArgument(parameter, text.get(),
                    "Argument " + parameter + " must be an integer between 0 and 2147483647");
        }
        return (int) Math.min(MAX, Long.parseLong(text.get()));
    }
}
