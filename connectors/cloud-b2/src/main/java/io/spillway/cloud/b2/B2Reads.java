package io.spillway.cloud.b2;

import java.util.function.Consumer;

import com.backblaze.b2.client.contentSources.B2Headers;
import com.backblaze.b2.client.structures.B2DownloadByIdRequest;
import com.backblaze.b2.client.structures.B2DownloadByNameRequest;
import com.backblaze.b2.client.structures.B2FileVersion;
import com.backblaze.b2.util.B2ByteRange;
import io.spillway.cloud.api.CloudException;
import io.spillway.cloud.api.CloudKey;
import io.spillway.cloud.api.CloudReader.CloudContent;
import io.spillway.cloud.api.CloudReader.ReadRange;
import io.spillway.cloud.api.CloudRef;
import io.spillway.cloud.api.Generation;
import io.spillway.cloud.api.StoredObject;

/** Opening and describing files: by id where a version is named, by name for the newest. */
final class B2Reads {
    private final B2BucketContext context;

    B2Reads(B2BucketContext context) {
        this.context = context;
    }

    CloudContent open(CloudRef ref, ReadRange range) throws CloudException {
        return switch (ref.generation()) {
            case Generation.Newest _ -> openNewest(ref.key(), range);
            case Generation.Version version -> openVersion(ref.key(), version.id(), range);
            case Generation.Tagged _ -> openVersion(ref.key(), stat(ref).etag(), range);
        };
    }

    private CloudContent openNewest(CloudKey key, ReadRange range) throws CloudException {
        var request = B2DownloadByNameRequest.builder(context.bucket(), context.fileName(key));
        applyRange(range, request::setRange);
        return open(key, range, sink -> context.client().downloadByName(request.build(), sink));
    }

    private CloudContent openVersion(CloudKey key, String id, ReadRange range) throws CloudException {
        var request = B2DownloadByIdRequest.builder(id);
        applyRange(range, request::setRange);
        B2Content content = open(key, range, sink -> context.client().downloadById(request.build(), sink));
        if (!id.equals(content.headers().getValueOrNull(B2Headers.FILE_ID))
                || !context.fileName(key).equals(content.headers().getFileNameOrNull())) {
            content.close();
            throw new CloudException.NotFound(context.describeOperation("reading", key) + ": version " + id
                    + " is of another file");
        }
        return content;
    }

    private static void applyRange(ReadRange range, Consumer<B2ByteRange> setRange) {
        if (range instanceof ReadRange.Part part) {
            setRange.accept(B2ByteRange.between(part.offset(), part.end() - 1));
        }
    }

    private B2Content open(CloudKey key, ReadRange range, B2Content.Download download) throws CloudException {
        String doing = context.describeOperation("reading", key);
        B2Content content;
        try {
            content = B2Content.open(doing, download);
        } catch (CloudException e) {
            throw classifyNotFound(doing, e);
        }
        try {
            requireRange(doing, range, content);
            return content;
        } catch (CloudException e) {
            content.close();
            throw e;
        }
    }

    /** B2 cuts a range that goes past the end, and answers one that encloses the whole file without Content-Range. */
    private static void requireRange(String doing, ReadRange range, B2Content content) throws CloudException {
        if (range instanceof ReadRange.Part part) {
            String expected = "bytes " + part.offset() + "-" + (part.end() - 1) + "/";
            String answered = content.headers().getValueOrNull(B2Headers.CONTENT_RANGE);
            boolean begins = answered == null ? part.offset() == 0 : answered.startsWith(expected);
            if (!begins || content.length() != part.length()) {
                throw new CloudException.Corrupt(doing + ": asked for " + expected + ", answered "
                        + (answered == null ? "the whole file of " + content.length() + " bytes" : answered));
            }
        }
    }

    StoredObject stat(CloudRef ref) throws CloudException {
        try {
            return switch (ref.generation()) {
                case Generation.Newest _ -> statNewest(ref.key());
                case Generation.Version version -> statVersion(ref.key(), version.id());
                case Generation.Tagged tagged -> requireTag(statNewest(ref.key()), tagged);
            };
        } catch (CloudException e) {
            throw classifyNotFound(context.describeOperation("asking for", ref.key()), e);
        }
    }

    /** Distinguishes a missing file from a missing bucket. A malformed ID counts as a missing version. */
    private CloudException classifyNotFound(String doing, CloudException e) throws CloudException {
        if (e instanceof CloudException.NotFound || B2Exceptions.isBadRequest(e)) {
            context.requireBucketExists();
            return e instanceof CloudException.NotFound
                    ? e
                    : new CloudException.NotFound(doing + ": there is no such version", e);
        }
        return e;
    }

    private static StoredObject requireTag(StoredObject newest, Generation.Tagged tagged) throws CloudException {
        if (!newest.etag().equals(tagged.etag())) {
            throw new CloudException.PreconditionFailed(
                    "\"" + newest.key() + "\" holds version " + newest.etag() + ", not " + tagged.etag());
        }
        return newest;
    }

    private StoredObject statNewest(CloudKey key) throws CloudException {
        B2FileVersion file = context.call(context.describeOperation("asking for", key), B2Exceptions.Effect.NONE,
                () -> context.client().getFileInfoByName(context.bucket(), context.fileName(key)));
        if (file.getFileId() == null) {
            throw new CloudException.Corrupt("the service describes \"" + key + "\" without its file id");
        }
        return StoredFile.of(key, file);
    }

    /** Checks name and type too, because an ID may identify another key's file, an unfinished file or a hide marker. */
    private StoredObject statVersion(CloudKey key, String id) throws CloudException {
        String doing = context.describeOperation("asking for", key);
        B2FileVersion file = context.call(doing, B2Exceptions.Effect.NONE, () -> context.client().getFileInfo(id));
        if (!file.getFileName().equals(context.fileName(key)) || !B2Listings.isContent(file)) {
            throw new CloudException.NotFound(doing + ": version " + id + " is none of its objects");
        }
        return StoredFile.of(key, file);
    }
}
