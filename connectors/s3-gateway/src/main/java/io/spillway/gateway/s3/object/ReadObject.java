package io.spillway.gateway.s3.object;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import io.spillway.cluster.api.object.ArchivedObjects;
import io.spillway.cluster.api.object.Checksum;
import io.spillway.cluster.api.object.ObjectContent;
import io.spillway.cluster.api.object.ObjectContent.ByteRange;
import io.spillway.cluster.api.object.ObjectReader;
import io.spillway.cluster.api.object.ObjectStat;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.object.StoredPartChecksums;
import io.spillway.gateway.s3.encryption.EncryptionHeaders;
import io.spillway.gateway.s3.error.S3Exception;
import io.spillway.gateway.s3.operation.S3Call;
import io.spillway.gateway.s3.operation.S3Response;

/** GetObject and HeadObject. */
public final class ReadObject {
    private final ObjectReader objects;
    private final ArchivedObjects archive;

    public <S extends ObjectReader & ArchivedObjects> ReadObject(S store) {
        this.objects = store;
        this.archive = store;
    }

    public S3Response get(S3Call call) throws S3Exception, ObjectStoreException {
        Selection.validate(call);
        ObjectContent content = objects.get(EncryptionHeaders.readContext(call), call.object());
        boolean handedOn = false;
        try {
            ObjectStat stat = content.stat();
            ReadConditions.ofRead(call.headers()).require(stat);
            Selection selection = Selection.fromRangeOrPartNumber(call, stat);
            Optional<ByteRange> range = selectedRange(selection);
            range.ifPresent(content::select);
            S3Response response = new S3Response(responseStatus(selection, stat),
                    responseHeaders(call, stat, selection),
                    new S3Response.Content(content, contentLength(selection, stat)));
            handedOn = true;
            return EncryptionHeaders.describe(call, stat, response);
        } finally {
            if (!handedOn) {
                content.close();
            }
        }
    }

    public S3Response head(S3Call call) throws S3Exception, ObjectStoreException {
        Selection.validate(call);
        ObjectStat stat = EncryptionHeaders.statAndCheckCustomerKey(call, objects);
        ReadConditions.ofRead(call.headers()).require(stat);
        Selection selection = Selection.fromRangeOrPartNumber(call, stat);
        return EncryptionHeaders.describe(call, stat,
                new S3Response(responseStatus(selection, stat), responseHeaders(call, stat, selection),
                        new S3Response.LengthOnly(contentLength(selection, stat))));
    }

    private static Optional<ByteRange> selectedRange(Selection selection) {
        return switch (selection) {
            case Selection.Whole _ -> Optional.empty();
            case Selection.Range range -> Optional.of(range.range());
            case Selection.Part part -> Optional.of(part.range());
        };
    }

    private static long contentLength(Selection selection, ObjectStat stat) {
        return selectedRange(selection).map(ByteRange::length).orElse(stat.size());
    }

    /** An empty object gets 200 even for a part, because Content-Range cannot express zero bytes. */
    private static int responseStatus(Selection selection, ObjectStat stat) {
        return selectedRange(selection).isEmpty() || stat.size() == 0 ? 200 : 206;
    }

    private Map<String, String> responseHeaders(S3Call call, ObjectStat stat, Selection selection)
            throws S3Exception, ObjectStoreException {
        Map<String, String> headers = new LinkedHashMap<>(ObjectHeaders.of(stat, call.query()));
        if (stat.mayBeRestored()) {
            archive.restoration(call.systemContext(), stat.ref())
                    .ifPresent(known -> headers.put("x-amz-restore", RestoreObject.formatRestoreHeader(known)));
        }
        Optional<ByteRange> range = selectedRange(selection);
        if (responseStatus(selection, stat) == 206) {
            headers.put("content-range", RangeHeader.contentRange(range.orElseThrow(), stat.size()));
        }
        if (selection instanceof Selection.Part(var _, int _, int parts) && parts > 0) {
            headers.put("x-amz-mp-parts-count", Integer.toString(parts));
        }
        boolean whole = range.map(ByteRange::length).orElse(stat.size()) == stat.size();
        boolean wanted = checksumMode(call);
        List<Checksum> ofParts = call.query().has("partNumber") ? StoredPartChecksums.of(stat) : List.of();
        if (wanted && !ofParts.isEmpty() && selection instanceof Selection.Part part) {
            headers.putAll(ObjectHeaders.checksumHeaders(List.of(ofParts.get(part.number() - 1)), 0));
            headers.put("x-amz-checksum-type", stat.checksums().getFirst().kind().name());
        } else if (wanted && whole) {
            headers.putAll(ObjectHeaders.checksumHeaders(stat.checksums(), stat.partSizes().size()));
        }
        return headers;
    }

    private static boolean checksumMode(S3Call call) throws S3Exception {
        Optional<String> mode = call.header("x-amz-checksum-mode");
        if (mode.isPresent() && !mode.get().equalsIgnoreCase("ENABLED")) {
            throw S3Exception.invalidArgument("x-amz-checksum-mode", mode.get(),
                    "Value for x-amz-checksum-mode header is invalid; it is ENABLED or not given");
        }
        return mode.isPresent();
    }
}
