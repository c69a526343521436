package io.spillway.dashboard.objects;

import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;

import io.micronaut.http.HttpRequest;
import io.spillway.admin.AdminClient.RefusedException;
import io.spillway.admin.Call;
import io.spillway.admin.S3Answer;
import io.spillway.admin.call.S3Calls;

import static io.spillway.admin.AdminClient.encode;

/**
 * An object in the dashboard's URLs. Keys travel percent-encoded in the query, because paths and form fields would change some.
 *
 * @param version empty for the current one
 */
public record ObjectLink(String bucket, String key, String version) {
    static ObjectLink of(HttpRequest<?> request, String bucket) throws RefusedException {
        return checked(bucket, request.getParameters().getFirst("key").orElse(""),
                request.getParameters().getFirst("version").orElse(""));
    }

    /** Reads the value of a checkbox. */
    static ObjectLink ofSelection(String bucket, String value) throws RefusedException {
        int colon = value.indexOf(':');
        try {
            return checked(bucket, URLDecoder.decode(value.substring(colon + 1), StandardCharsets.UTF_8),
                    value.substring(0, Math.max(0, colon)));
        } catch (IllegalArgumentException _) {
            throw new RefusedException("The selection is malformed; reload the page.", 400);
        }
    }

    /** Without a key, the S3 request would act on the bucket. */
    private static ObjectLink checked(String bucket, String key, String version) throws RefusedException {
        if (key.isEmpty()) {
            throw new RefusedException("The request names no object; reload the page.", 400);
        }
        return new ObjectLink(bucket, key, version);
    }

    public String selection() {
        return version + ":" + encode(key);
    }

    public String to(String action) {
        return "/objects/" + encode(bucket) + "/" + action + "?key=" + encode(key)
                + (version.isEmpty() ? "" : "&version=" + encode(version));
    }

    public ObjectLink at(String other) {
        return new ObjectLink(bucket, key, other);
    }

    public Folder folder() {
        return Folder.at(bucket, key.substring(0, key.lastIndexOf('/') + 1));
    }

    public String name() {
        return key.endsWith("/") ? key : key.substring(key.lastIndexOf('/') + 1);
    }

    String s3Query() {
        return version.isEmpty() ? "" : "versionId=" + encode(version);
    }

    Call<S3Answer> deletion() {
        return S3Calls.send("DELETE", bucket, key, s3Query(), "");
    }
}
