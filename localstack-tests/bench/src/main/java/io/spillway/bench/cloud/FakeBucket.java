package io.spillway.bench.cloud;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Arrays;
import java.util.Base64;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;

import io.spillway.cloud.api.StretchedCrc32c;

/**
 * The fake S3 server's unversioned bucket. It keeps each object's metadata and first bytes, which suffices for
 * verifying moves and reading markers and backup headers.
 */
final class FakeBucket {
    private static final int RETAINED_BYTES = 64 << 10;
    private static final int DEFAULT_MAX_KEYS = 1000;
    private static final String METADATA = "x-amz-meta-";
    private static final String ETAG = "ETag";

    private final SortedMap<String, Stored> objects = new TreeMap<>();
    private final Map<String, Upload> uploads = new HashMap<>();
    private final AtomicLong idCounter = new AtomicLong();

    /**
     * An answer to a request.
     *
     * @param length of the body, which an answer to HEAD leaves out
     */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Answer(int status, Map<String, String> headers, long length, byte[] body) {
        private static Answer of(int status, String body) {
            byte[] bytes = body.getBytes(StandardCharsets.UTF_8);
            return new Answer(status, Map.of(), bytes.length, bytes);
        }

        private static Answer error(int status, String code) {
            return of(status, "<Error><Code>" + code + "</Code><Message>said by the fake</Message></Error>");
        }

        private Answer with(Map<String, String> more) {
            return new Answer(status, more, length, body);
        }
    }

    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Stored(long length, byte[] beginning, String crc32c, String etag, Instant time,
            Map<String, String> metadata) {
        Map<String, String> headers() {
            Map<String, String> headers = new HashMap<>(metadata);
            headers.putAll(Map.of(ETAG, etag, S3Request.CRC32C, crc32c, "x-amz-checksum-type", "FULL_OBJECT",
                    "Last-Modified", DateTimeFormatter.RFC_1123_DATE_TIME.format(time.atOffset(ZoneOffset.UTC))));
            return headers;
        }
    }

    private record Upload(String key, Map<String, String> metadata, SortedMap<Integer, S3Request.Body> parts) {}

    Answer answer(S3Request request) throws IOException {
        return switch (request.operation()) {
            case PutObject -> put(request);
            case UploadPart -> part(request);
            case CreateMultipartUpload -> begin(request);
            case CompleteMultipartUpload -> complete(request);
            case AbortMultipartUpload -> abort(request);
            case GetObject, HeadObject -> read(request);
            case DeleteObject -> delete(request);
            case ListObjectsV2 -> list(request);
            // Incomplete uploads are all still in progress, so none is listed.
            case ListMultipartUploads -> Answer.of(200,
                    "<ListMultipartUploadsResult><IsTruncated>false</IsTruncated></ListMultipartUploadsResult>");
            case HeadBucket -> Answer.of(200, "");
            case GetBucketVersioning -> Answer.of(200, "<VersioningConfiguration/>");
            case GetBucketLifecycleConfiguration -> Answer.error(404, "NoSuchLifecycleConfiguration");
            case Unknown -> Answer.error(501, "NotImplemented");
        };
    }

    private String newTag() {
        return "\"%032x\"".formatted(idCounter.incrementAndGet());
    }

    private static Map<String, String> metadata(S3Request request) {
        Map<String, String> metadata = new HashMap<>(request.headers());
        metadata.keySet().removeIf(name -> !name.startsWith(METADATA));
        return metadata;
    }

    private Answer put(S3Request request) throws IOException {
        Optional<S3Request.Body> body = request.receive(RETAINED_BYTES);
        return body.isEmpty()
                ? Answer.error(400, "BadDigest")
                : store(request, new Stored(body.get().length(), body.get().beginning(), base64(body.get().sum()),
                        newTag(), Instant.now(), metadata(request)), "");
    }

    private synchronized Answer store(S3Request request, Stored stored, String answer) {
        Stored former = objects.get(request.key());
        boolean free = request.header("if-none-match").isEmpty() || former == null;
        boolean same = request.header("if-match").isEmpty()
                || former != null && request.header("if-match").get().equals(former.etag);
        if (!free || !same) {
            return Answer.error(412, "PreconditionFailed");
        }
        objects.put(request.key(), stored);
        return Answer.of(200, answer).with(stored.headers());
    }

    private synchronized Answer begin(S3Request request) throws IOException {
        Optional<S3Request.Body> _ = request.receive(0);
        String id = "upload-" + idCounter.incrementAndGet();
        uploads.put(id, new Upload(request.key(), metadata(request), new TreeMap<>()));
        return Answer.of(200, "<InitiateMultipartUploadResult><UploadId>" + id
                + "</UploadId></InitiateMultipartUploadResult>");
    }

    private Answer part(S3Request request) throws IOException {
        Optional<S3Request.Body> body = request.receive(RETAINED_BYTES);
        synchronized (this) {
            Upload upload = uploads.get(request.query().get("uploadId"));
            if (upload == null || body.isEmpty()) {
                return upload == null ? Answer.error(404, "NoSuchUpload") : Answer.error(400, "BadDigest");
            }
            upload.parts.put(Integer.parseInt(request.query().getOrDefault("partNumber", "1")), body.get());
        }
        return Answer.of(200, "").with(Map.of(ETAG, newTag(), S3Request.CRC32C, base64(body.get().sum())));
    }

    /** S3 knows the checksum of the whole by those of the parts, and refuses another one. */
    private synchronized Answer complete(S3Request request) throws IOException {
        Optional<S3Request.Body> _ = request.receive(0);
        Upload upload = uploads.remove(request.query().get("uploadId"));
        if (upload == null) {
            return Answer.error(404, "NoSuchUpload");
        }
        long length = 0;
        int crc = 0;
        for (S3Request.Body part : upload.parts.values()) {
            crc = StretchedCrc32c.join(crc, ByteBuffer.wrap(part.sum()).getInt(), part.length());
            length += part.length();
        }
        String whole = base64(ByteBuffer.allocate(Integer.BYTES).putInt(crc).array());
        if (request.header(S3Request.CRC32C).filter(said -> !said.equals(whole)).isPresent()) {
            return Answer.error(400, "BadDigest");
        }
        Stored stored = new Stored(length, upload.parts.firstEntry().getValue().beginning(), whole, newTag(),
                Instant.now(), upload.metadata);
        return store(request, stored, "<CompleteMultipartUploadResult><ETag>" + stored.etag
                + "</ETag></CompleteMultipartUploadResult>");
    }

    private synchronized Answer abort(S3Request request) {
        return uploads.remove(request.query().get("uploadId")) == null
                ? Answer.error(404, "NoSuchUpload")
                : Answer.of(204, "");
    }

    private synchronized Answer read(S3Request request) {
        Stored stored = objects.get(request.key());
        if (stored == null) {
            return Answer.error(404, "NoSuchKey");
        }
        if (request.header("if-match").filter(tag -> !tag.equals(stored.etag)).isPresent()) {
            return Answer.error(412, "PreconditionFailed");
        }
        if (request.method().equals("HEAD")) {
            return new Answer(200, stored.headers(), stored.length, new byte[0]);
        }
        String[] range = request.header("range").orElse("bytes=0-" + (stored.length - 1)).substring(6).split("-", 2);
        int first = Math.toIntExact(Long.parseLong(range[0]));
        long end = Math.min(Long.parseLong(range[1]) + 1, stored.length);
        if (end > stored.beginning.length) {
            return Answer.error(501, "TheFakeHasForgottenTheseBytes");
        }
        Map<String, String> headers = stored.headers();
        headers.put("Content-Range", "bytes %d-%d/%d".formatted(first, end - 1, stored.length));
        // A checksum in the answer would be compared with a part of the object.
        headers.remove(S3Request.CRC32C);
        return new Answer(request.header("range").isPresent() ? 206 : 200, headers, end - first,
                Arrays.copyOfRange(stored.beginning, first, (int) end));
    }

    private synchronized Answer delete(S3Request request) {
        objects.remove(request.key());
        return Answer.of(204, "");
    }

    private synchronized Answer list(S3Request request) {
        String prefix = request.query().getOrDefault("prefix", "");
        String after = request.query().getOrDefault("start-after", "");
        int most = Integer.parseInt(request.query().getOrDefault("max-keys", String.valueOf(DEFAULT_MAX_KEYS)));
        StringBuilder page = new StringBuilder("<ListBucketResult>");
        int listed = 0;
        boolean more = false;
        for (Map.Entry<String, Stored> each : objects.tailMap(after.compareTo(prefix) > 0 ? after : prefix)
                .entrySet()) {
            if (!each.getKey().startsWith(prefix) || listed == most) {
                more = each.getKey().startsWith(prefix);
                break;
            }
            if (!each.getKey().equals(after)) {
                page.append(
                        ("<Contents><Key>%s</Key><LastModified>%s</LastModified><ETag>%s</ETag><Size>%d</Size>"
                                + "</Contents>")
                                .formatted(each.getKey(), each.getValue().time, each.getValue().etag,
                                        each.getValue().length));
                listed++;
            }
        }
        return Answer.of(200, page.append("<IsTruncated>").append(more).append("</IsTruncated></ListBucketResult>")
                .toString());
    }

    private static String base64(byte[] sum) {
        return Base64.getEncoder().encodeToString(sum);
    }
}
