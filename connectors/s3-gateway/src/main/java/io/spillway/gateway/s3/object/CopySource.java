package io.spillway.gateway.s3.object;

import io.spillway.cluster.api.object.ObjectReader;
import io.spillway.cluster.api.object.ObjectRef;
import io.spillway.cluster.api.object.ObjectStat;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.gateway.s3.encryption.EncryptionHeaders;
import io.spillway.gateway.s3.error.S3ErrorCode;
import io.spillway.gateway.s3.error.S3Exception;
import io.spillway.gateway.s3.operation.S3Call;
import io.spillway.gateway.s3.operation.S3Response;
import io.spillway.gateway.s3.request.PercentCoding;
import io.spillway.gateway.s3.request.ResourcePath;

/**
 * The object that {@code x-amz-copy-source} names: a bucket and a key, percent-encoded, with or without a slash before
 * them.
 *
 * @param ref pinned to the version that was looked at, if the request has conditions on it
 * @param exact whether the request names the version
 */
public record CopySource(ObjectRef ref, ObjectStat stat, boolean exact) {
    private static final String VERSION = "?versionId=";

    /** Looks up the source and checks the request's preconditions against it. */
    public static CopySource of(S3Call call, ObjectReader objects) throws S3Exception, ObjectStoreException {
        ObjectRef named = parse(call.header("x-amz-copy-source").orElse(""));
        var source = new ObjectRef(named.container().inNamespace(call.namespace()), named.key(), named.version());
        ObjectStat stat = stat(call, objects, source);
        EncryptionHeaders.requireSourceKey(call, stat);
        ReadConditions conditions = ReadConditions.ofCopySource(call.headers());
        conditions.require(stat);
        return new CopySource(conditions.hasConditions() ? stat.ref() : source, stat, source.version().isPresent());
    }

    public static boolean namesVersion(S3Call call) throws S3Exception {
        return call.header("x-amz-copy-source").filter(source -> source.contains(VERSION)).isPresent();
    }

    private static ObjectStat stat(S3Call call, ObjectReader objects, ObjectRef source)
            throws S3Exception, ObjectStoreException {
        try {
            return objects.stat(call.context(), source);
        } catch (ObjectStoreException.IsDeleteMarker _) {
            throw S3Exception.invalidRequest(
                    "The source of a copy request may not specifically refer to a delete marker by version id.");
        }
    }

    /** Adds the source's version ID to the response. */
    public S3Response withSourceVersion(S3Response response) {
        return stat.publicId().map(version -> response.withHeader("x-amz-copy-source-version-id", version.toString()))
                .orElse(response);
    }

    public static ObjectRef parse(String header) throws S3Exception {
        try {
            return parseSourceHeader(header);
        } catch (S3Exception e) {
            throw e.code() == S3ErrorCode.INVALID_ARGUMENT
                    ? e
                    : S3Exception.invalidArgument("x-amz-copy-source", header, "Invalid copy source: " + e.text());
        }
    }

    private static ObjectRef parseSourceHeader(String header) throws S3Exception {
        int query = header.indexOf('?');
        if (query >= 0 && !header.startsWith(VERSION, query)) {
            throw S3Exception.invalidArgument("x-amz-copy-source", header,
                    "Only " + VERSION + " may follow the key of a copy source; write a ? of the key as %3F");
        }
        String named = query < 0 ? header : header.substring(0, query);
        String path = PercentCoding.decodePath(named.startsWith("/") ? named.substring(1) : named);
        int slash = path.indexOf('/');
        if (slash < 0 || slash == path.length() - 1) {
            throw S3Exception.invalidArgument("x-amz-copy-source", header,
                    "Copy Source must mention the source bucket and key: sourcebucket/sourcekey");
        }
        ObjectRef current = ObjectRef.current(ResourcePath.parseBucketName(path.substring(0, slash)),
                ResourcePath.parseKey(path.substring(slash + 1)));
        return query < 0
                ? current
                : current.atVersion(ResourcePath.parseVersionId(header.substring(query
                        + VERSION.length())));
    }
}
