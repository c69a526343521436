package io.spillway.cli.common;

import java.io.PrintWriter;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.ToLongFunction;

import io.spillway.admin.AdminClient;
import io.spillway.cluster.api.text.DataSize;
import org.jspecify.annotations.Nullable;

/**
 * Prints a list of objects page by page, since there may be millions.
 *
 * @param formatter formats an object's line
 * @param bytes returns an object's size
 * @param emptyMessage the message for an empty list
 * @param totalLabel the label of the totals line
 */
public record ObjectList<T>(Function<T, String> formatter, ToLongFunction<T> bytes, String emptyMessage,
        String totalLabel) {
    /**
     * One page of objects.
     *
     * @param next the cursor of the next page, or null on the last page
     */
    public record Page<T>(List<T> objects, @Nullable String next) {}

    /** Fetches a page from the appliance. */
    public interface PageSource<T> {
        Page<T> get(Map<String, String> query) throws Exception;
    }

    /** Prints all pages and returns the number of objects. */
    public long print(PrintWriter out, AnswerOptions answer, Map<String, String> query, PageSource<T> pages)
            throws Exception {
        long objects = 0;
        long size = 0;
        Map<String, String> from = new HashMap<>(query);
        Page<T> page;
        do {
            page = pages.get(from);
            for (T object : page.objects) {
                out.print(answer.json()
                        ? (objects == 0 ? "[" : ",\n") + AdminClient.write(object)
                        : formatter.apply(object));
                objects++;
                size += bytes.applyAsLong(object);
            }
            out.flush();
            if (page.next != null) {
                from.put("from", page.next);
            }
        } while (page.next != null);
        if (answer.json()) {
            out.print(objects == 0 ? "[]\n" : "]\n");
        } else {
            out.print(objects == 0
                    ? emptyMessage + "\n"
                    : "%n%s: %,d, with %s%n".formatted(totalLabel, objects, new DataSize(size)));
        }
        out.flush();
        return objects;
    }
}
