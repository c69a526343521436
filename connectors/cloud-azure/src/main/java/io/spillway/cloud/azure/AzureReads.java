package io.spillway.cloud.azure;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.Base64;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import javax.xml.stream.XMLStreamException;

import com.azure.core.http.HttpHeaderName;
import com.azure.core.http.HttpMethod;
import com.azure.core.http.HttpResponse;
import com.azure.core.util.Context;
import com.azure.storage.blob.BlobClient;
import com.azure.storage.blob.models.BlobItem;
import com.azure.storage.blob.models.BlockList;
import com.azure.storage.blob.specialized.BlobClientBase;
import com.azure.xml.XmlReader;
import io.spillway.cloud.api.AnswerBody;
import io.spillway.cloud.api.Checksum;
import io.spillway.cloud.api.CloudException;
import io.spillway.cloud.api.CloudKey;
import io.spillway.cloud.api.CloudReader.CloudContent;
import io.spillway.cloud.api.CloudReader.ReadRange;
import io.spillway.cloud.api.CloudRef;
import io.spillway.cloud.api.Generation;
import io.spillway.cloud.api.StoredObject;
import io.spillway.cloud.api.StretchedCrc32c;
import io.spillway.cloud.azure.AzureExceptions.Effect;

/** Finds, describes and opens blobs. */
record AzureReads(AzureContainer container, AzureListings listings) {
    /** Metadata of a blob that was sent whole: a {@link BlockId}. Names cannot have hyphens. */
    static final String WHOLE_BLOB_METADATA = "spillwaywhole";
    /** Metadata of a blob of blocks: its CRC-32C, for the time in which the Archive tier withholds the block list. */
    static final String CRC_METADATA = "spillwaycrc";

    private static final HttpHeaderName COPY_STATUS = HttpHeaderName.fromString("x-ms-copy-status");

    AzureBlob find(CloudRef ref) throws CloudException {
        CloudKey key = ref.key();
        return switch (ref.generation()) {
            case Generation.Newest _ -> AzureBlob.read(container, key, container.blob(key));
            case Generation.Version _ -> throw new CloudException.NotFound(
                    container.describeOperation("describing", key) + ": blobs are named by entity tag");
            case Generation.Tagged(String etag) -> find(key, etag);
        };
    }

    private AzureBlob find(CloudKey key, String etag) throws CloudException {
        try {
            AzureBlob current = find(CloudRef.newest(key));
            if (!current.etag().equals(etag)) {
                throw new CloudException.PreconditionFailed(
                        container.describeOperation("describing", key) + ": the blob or its metadata was replaced");
            }
            return current;
        } catch (CloudException.NotFound | CloudException.PreconditionFailed e) {
            BlobItem version = listings.previousVersions(key).stream()
                    .filter(item -> AzureListings.etag(item).equals(etag)).findFirst().orElseThrow(() -> e);
            return AzureBlob.read(container, key, container.blob(key).getVersionClient(version.getVersionId()));
        }
    }

    StoredObject describe(AzureBlob blob) throws CloudException {
        return new StoredObject(blob.key(), Optional.empty(), blob.etag(), blob.properties().getBlobSize(),
                storedCrc32c(blob).map(crc -> Checksum.crc32c(HexFormat.of().toHexDigits(crc))),
                blob.properties().getLastModified().toInstant(), Optional.empty(), blob.lockedUntil());
    }

    private Optional<Integer> storedCrc32c(AzureBlob blob) throws CloudException {
        Optional<String> stated = blob.metadata(CRC_METADATA).filter(hex -> hex.matches("[0-9a-f]{8}"));
        if (stated.isEmpty()) {
            return blob.metadata(WHOLE_BLOB_METADATA).flatMap(BlockId::parse)
                    .filter(id -> Arrays.equals(Base64.getDecoder().decode(id.md5()),
                            blob.properties().getContentMd5()))
                    .map(BlockId::crc32c);
        }
        if (blob.isArchived()) {
            // The CRC was stored by the commit of the verified blocks, and any later write changes the ETag.
            return stated.map(HexFormat::fromHexDigits);
        }
        String doing = container.describeOperation("listing the blocks of", blob.key());
        // The SDK's own method cannot name a version.
        String url = blob.client().getBlobUrl();
        HttpResponse answer = AzureExceptions.call(doing, Effect.NONE, () -> container.send(HttpMethod.GET,
                url + (url.contains("?") ? "&" : "?") + "comp=blocklist&blocklisttype=committed", Map.of(),
                Context.NONE));
        if (!AzureContainer.unquoted(answer.getHeaderValue(HttpHeaderName.ETAG)).equals(blob.etag())) {
            throw new CloudException.PreconditionFailed(doing + ": the blob was replaced");
        }
        try (XmlReader xml = XmlReader.fromBytes(answer.getBodyAsBinaryData().toBytes())) {
            return crc32c(BlockList.fromXml(xml));
        } catch (XMLStreamException | IllegalStateException e) {
            throw AzureExceptions.translate(doing, Effect.NONE, e);
        }
    }

    private static Optional<Integer> crc32c(BlockList blocks) {
        int crc = 0;
        int index = 0;
        for (var block : blocks.getCommittedBlocks()) {
            Optional<BlockId> id = BlockId.parse(block.getName());
            if (id.isEmpty() || id.get().index() != index++) {
                return Optional.empty();
            }
            crc = StretchedCrc32c.join(crc, id.get().crc32c(), block.getSizeLong());
        }
        return index == 0 ? Optional.empty() : Optional.of(crc);
    }

    CloudContent open(CloudRef ref, ReadRange range) throws CloudException {
        BlobClient current = container.blob(ref.key());
        if (ref.generation() instanceof Generation.Newest) {
            return open(ref.key(), current, Optional.empty(), range);
        }
        if (ref.generation() instanceof Generation.Tagged(String etag)) {
            try {
                return open(ref.key(), current, Optional.of(etag), range);
            } catch (CloudException.NotFound | CloudException.PreconditionFailed | CloudException.Corrupt
                    | CloudException.Archived _) {
                // The failure may be that of another blob, which hides this version.
            }
        }
        return openIfOnline(ref, range);
    }

    /** Fetches the properties first, because Azure bills even the refused read of an archived blob. */
    CloudContent openIfOnline(CloudRef ref, ReadRange range) throws CloudException {
        AzureBlob blob = find(ref);
        if (blob.isArchived()) {
            throw new CloudException.Archived(container.describeOperation("reading", ref.key()));
        }
        return open(ref.key(), blob.client(), Optional.of(blob.etag()), range);
    }

    private CloudContent open(CloudKey key, BlobClientBase blob, Optional<String> etag, ReadRange range)
            throws CloudException {
        String doing = container.describeOperation("reading", key);
        Map<String, String> headers = new HashMap<>();
        etag.ifPresent(tag -> headers.put("If-Match", AzureContainer.quoted(tag)));
        Optional<String> span = range instanceof ReadRange.Part part
                ? Optional.of(part.offset() + "-" + (part.end() - 1))
                : Optional.empty();
        span.ifPresent(bytes -> headers.put("x-ms-range", "bytes=" + bytes));
        HttpResponse answer = AzureExceptions.call(doing, Effect.NONE,
                () -> container.send(HttpMethod.GET, blob.getBlobUrl(), headers,
                        new Context(AzureHttp.DOWNLOAD, true)));
        try {
            String length = String.valueOf(answer.getHeaderValue(HttpHeaderName.CONTENT_LENGTH));
            String answered = AzureContainer.unquoted(answer.getHeaderValue(HttpHeaderName.ETAG));
            if (!length.matches("[0-9]{1,18}") || answered.isEmpty() || !etag.orElse(answered).equals(answered)) {
                throw new CloudException.Unavailable(doing + ": the answer is not the blob; check the proxy",
                        Duration.ofSeconds(5));
            }
            if (!Objects.requireNonNullElse(answer.getHeaderValue(COPY_STATUS), "success").equals("success")) {
                throw new CloudException.Archived(doing);
            }
            if (span.isPresent() && !String.valueOf(answer.getHeaderValue(HttpHeaderName.CONTENT_RANGE))
                    .startsWith("bytes " + span.get() + "/")) {
                throw new CloudException.Corrupt(doing + ": the blob does not have the bytes " + span.get());
            }
            InputStream in = answer.getBodyAsBinaryData().toStream();
            return new Content(doing, answer, in, new AnswerBody(doing, in, Long.parseLong(length)));
        } catch (CloudException e) {
            answer.close();
            throw e;
        }
    }

    private record Content(String doing, HttpResponse answer, InputStream in, AnswerBody body) implements CloudContent {
        @Override
        public long length() {
            return body.length();
        }

        @Override
        public int read(ByteBuffer target) throws CloudException {
            try {
                return body.read(target);
            } catch (IOException e) {
                throw AzureExceptions.translate(doing + ", cut off " + body.left() + " bytes before the end",
                        Effect.NONE, e);
            }
        }

        @Override
        public void close() {
            if (body.left() > 0) {
                answer.close();
                return;
            }
            try {
                in.close();
            } catch (IOException _) {
                // The whole body was received, so a failed close is harmless.
            }
        }
    }
}
