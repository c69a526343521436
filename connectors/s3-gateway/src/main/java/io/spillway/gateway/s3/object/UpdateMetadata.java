package io.spillway.gateway.s3.object;

import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;

import io.spillway.cluster.api.object.FileOperations;
import io.spillway.cluster.api.object.ObjectStat;
import io.spillway.cluster.api.object.ObjectStat.ObjectAttributes;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.gateway.s3.error.S3Exception;
import io.spillway.gateway.s3.operation.S3Call;
import io.spillway.gateway.s3.operation.S3Response;

/** Changes an object's user metadata in place; see docs/internals/formats/file-extensions.md. */
public final class UpdateMetadata {
    private final FileOperations store;

    public UpdateMetadata(FileOperations store) {
        this.store = store;
    }

    public S3Response handle(S3Call call) throws S3Exception, ObjectStoreException {
        Map<String, String> given = RequestAttributes.parseUserMetadata(call.headers());
        boolean replaces = RequestAttributes.isReplaceDirective(call.headers(), RequestAttributes.METADATA_DIRECTIVE);
        List<String> removed = call.headers().get("x-spillway-remove-meta").stream()
                .flatMap(names -> Stream.of(names.toLowerCase(Locale.ROOT).split(","))).map(String::strip).toList();
        ObjectStat updated = store.updateAttributes(call.context(), call.bucket(), call.key(), current -> {
            ReadConditions.ofRead(call.headers()).require(current);
            Map<String, String> metadata = new HashMap<>(replaces ? Map.of() : current.attributes().metadata());
            removed.forEach(metadata::remove);
            metadata.putAll(given);
            return new ObjectAttributes(current.attributes().headers(),
                    RequestAttributes.withinLimit(metadata, current.attributes()));
        });
        return S3Response.of(200).withHeader("etag", ObjectHeaders.quoteEtag(updated.etag()));
    }
}
