package io.spillway.dashboard.objects;

import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;

import io.micronaut.http.HttpRequest;
import io.micronaut.http.HttpStatus;
import io.spillway.admin.AdminClient.RefusedException;
import io.spillway.admin.AdminClient.UnreachableException;
import io.spillway.admin.call.S3Calls;
import io.spillway.dashboard.Visit;
import org.jspecify.annotations.Nullable;

import static io.spillway.admin.AdminClient.encode;

/**
 * An object in the dashboard's URLs. Keys travel percent-encoded in the query, because paths and form fields would
 * change some.
 *
 * @param version empty for the current one
 * @param ifMatch the quoted ETag that a deletion requires; empty for none
 */
public record ObjectLink(String bucket, String key, String version, String ifMatch) {
    public ObjectLink(String bucket, String key, String version) {
        this(bucket, key, version, "");
    }

    static ObjectLink of(HttpRequest<?> request, String bucket) throws RefusedException {
        return ofNonEmptyKey(bucket, request.getParameters().getFirst("key").orElse(""),
                request.getParameters().getFirst("version").orElse(""),
                request.getParameters().getFirst("etag").orElse(""));
    }

    /** Reads the value of a checkbox. */
    static ObjectLink ofSelection(String bucket, String value) throws RefusedException {
        String[] parts = value.split(":", 3);
        try {
            return ofNonEmptyKey(bucket, parts.length < 2 ? "" : URLDecoder.decode(parts[1], StandardCharsets.UTF_8),
                    parts[0],
                    parts.length < 3 ? "" : parts[2]);
        } catch (IllegalArgumentException _) {
            throw new RefusedException("The selection is malformed; reload the page.", 400);
        }
    }

    /** Without a key, the S3 request would act on the bucket. */
    private static ObjectLink ofNonEmptyKey(String bucket, String key, String version, String ifMatch)
            throws RefusedException {
        if (key.isEmpty()) {
            throw new RefusedException("The request names no object; reload the page.", 400);
        }
        return new ObjectLink(bucket, key, version, ifMatch);
    }

    /**
     * Limits a deletion to the content that was listed, because a later PUT may reuse the version ID "null".
     *
     * @param etag null for a delete marker, which only the empty ETag matches
     */
    public ObjectLink withIfMatch(@Nullable String etag) {
        return version.equals("null")
                ? new ObjectLink(bucket, key, version, "\"" + (etag == null ? "" : etag) + "\"")
                : this;
    }

    public String selection() {
        return version + ":" + encode(key) + ":" + ifMatch;
    }

    public String urlFor(String action) {
        return "/objects/" + encode(bucket) + "/" + action + "?key=" + encode(key)
                + (version.isEmpty() ? "" : "&version=" + encode(version))
                + (ifMatch.isEmpty() ? "" : "&etag=" + encode(ifMatch));
    }

    public ObjectLink withVersion(String other) {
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

    void deleteObject(Visit visit, boolean ifVersioned) throws UnreachableException, RefusedException {
        Map<String, String> headers = new HashMap<>(ifVersioned ? Map.of("x-spillway-if-versioned", "true") : Map.of());
        if (!ifMatch.isEmpty()) {
            headers.put("if-match", ifMatch);
        }
        try {
            visit.execute(S3Calls.send(Map.of("method", "DELETE", "bucket", bucket, "key", key, "query", s3Query(),
                    "headers", headers)));
        } catch (RefusedException e) {
            throw e.status() == HttpStatus.PRECONDITION_FAILED.getCode()
                    ? new RefusedException(
                            key + " was overwritten" + (ifVersioned ? ", or versioning was suspended," : "")
                                    + " after this page was loaded; check its versions again",
                            e.status())
                    : e;
        }
    }
}
