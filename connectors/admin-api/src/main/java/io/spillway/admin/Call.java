package io.spillway.admin;

import java.util.Map;
import java.util.stream.Stream;
/**
 * One request to the admin API, and the type of its response. The package {@code call} has one for each route.
 *
 * @param fields the JSON body of a POST, and the query of other methods
 */
public record Call<T>(Method method, String path, Map<String, ?> fields, Class<T> response) {
    /** The HTTP methods of the API. */
    public enum Method {
        GET, POST, DELETE
    }

    public static <T> Call<T> get(Class<T> response, String route, Object... segments) {
        return new Call<>(Method.GET, expand(route, segments), Map.of(), response);
    }

    public static <T> Call<T> post(Class<T> response, String route, Object... segments) {
        return new Call<>(Method.POST, expand(route, segments), Map.of(), response);
    }

    public static <T> Call<T> delete(Class<T> response, String route, Object... segments) {
        return new Call<>(Method.DELETE, expand(route, segments), Map.of(), response);
    }

    public Call<T> with(Map<String, ?> values) {
        return new Call<>(method, path, values, response);
    }

    /** Replaces each {@code %s} by an escaped segment, so that a name cannot select another route. */
    private static String expand(String route, Object... segments) {
        return route.formatted(Stream.of(segments).map(segment -> AdminClient.encode(segment.toString())).toArray());
    }

    /** Leaves out the fields, which may hold secrets. */
    @Override
    public String toString() {
        return method + " " + path;
    }
}
