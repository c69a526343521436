package io.spillway.system.services;

import java.io.ByteArrayOutputStream;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

import com.sun.net.httpserver.Headers;
import io.spillway.cloud.api.Checksum;
import io.spillway.cloud.api.RunningChecksum;

import static java.nio.charset.StandardCharsets.UTF_8;

/** The one bucket of a {@link ModelledService}, in memory. Each method is one operation of S3; the caller holds the lock. */
final class ModelledBucket {
    private static final int LEAST_PART = 5 << 20;
    private static final Comparator<String> BY_UTF8 = Comparator.comparing(key -> key.getBytes(UTF_8),
            Arrays::compareUnsigned);

    private final ServiceModel model;
    /** The versions of each key, newest first. */
    private final NavigableMap<String, List<Stored>> objects = new TreeMap<>(BY_UTF8);
    private final Map<String, Upload> uploads = new LinkedHashMap<>();
    private long ids;

    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Request(String key, Map<String, String> query, Headers headers, byte[] body) {
        String header(String name) {
            return Objects.toString(headers.getFirst(name), "");
        }

        String parameter(String name) {
            return query.getOrDefault(name, "");
        }
    }

    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Answer(int status, Map<String, String> headers, byte[] body) {
        static Answer xml(String root, String inner) {
            return new Answer(200, Map.of(), tag(root, inner).getBytes(UTF_8));
        }

        static Answer empty(int status, Map<String, String> headers) {
            return new Answer(status, headers, new byte[0]);
        }
    }

    static final class Refusal extends RuntimeException {
        final int status;

        Refusal(int status, String code) {
            super(code);
            this.status = status;
        }
    }

    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Stored(String id, byte[] bytes, String etag, String crc, Map<String, String> metadata, Instant at) {}

    private record Upload(String key, String id, Map<String, String> metadata, boolean checksummed,
            NavigableMap<Integer, Stored> parts) {}

    ModelledBucket(ServiceModel model) {
        this.model = model;
    }

    Answer put(Request request) {
        Stored stored = received(request);
        requireCondition(request);
        return Answer.empty(200, describe(store(request.key(), stored), model.versions != ServiceModel.Versions.NONE));
    }

    private Stored received(Request request) {
        String md5 = request.header("Content-MD5");
        String crc = model.checksums == ServiceModel.Checksums.COMPOSITE ? request.header("x-amz-checksum-crc32c") : "";
        if (!md5.isEmpty() && !md5.equals(base64(md5(request.body())))
                || !crc.isEmpty() && !crc.equals(base64(crc(request.body())))) {
            throw new Refusal(400, "BadDigest");
        }
        return new Stored(nextId(), request.body(), HexFormat.of().formatHex(md5(request.body())), crc,
                metadata(request), Instant.now());
    }

    private void requireCondition(Request request) {
        String match = request.header("If-Match");
        boolean absent = !request.header("If-None-Match").isEmpty();
        if (match.isEmpty() && !absent || model.conditions == ServiceModel.Conditions.IGNORED) {
            return;
        }
        if (model.conditions == ServiceModel.Conditions.NOT_IMPLEMENTED) {
            throw new Refusal(501, "NotImplemented");
        }
        Optional<Stored> there = versions(request.key()).stream().findFirst();
        if (absent ? there.isPresent() : there.filter(one -> match.equals(quoted(one.etag()))).isEmpty()) {
            throw new Refusal(412, "PreconditionFailed");
        }
    }

    private Stored store(String key, Stored stored) {
        if (model.versions != ServiceModel.Versions.KEPT) {
            objects.remove(key);
        }
        objects.computeIfAbsent(key, _ -> new ArrayList<>()).addFirst(stored);
        return stored;
    }

    Answer get(Request request) {
        String id = request.parameter("versionId");
        Stored stored = versions(request.key()).stream().filter(one -> id.isEmpty() || one.id().equals(id)).findFirst()
                .orElseThrow(() -> new Refusal(404, "NoSuchKey"));
        if (!request.header("If-Match").isEmpty() && !request.header("If-Match").equals(quoted(stored.etag()))) {
            throw new Refusal(412, "PreconditionFailed");
        }
        Map<String, String> headers = describe(stored, model.versions == ServiceModel.Versions.KEPT);
        headers.putAll(stored.metadata());
        if (request.header("x-amz-checksum-mode").isEmpty()) {
            headers.remove("x-amz-checksum-crc32c");
        }
        Matcher range = Pattern.compile("bytes=([0-9]+)-([0-9]+)").matcher(request.header("Range"));
        if (!range.matches()) {
            return new Answer(200, headers, stored.bytes());
        }
        int from = Integer.parseInt(range.group(1));
        int end = Math.min(Integer.parseInt(range.group(2)) + 1, stored.bytes().length);
        if (from >= end) {
            throw new Refusal(416, "InvalidRange");
        }
        headers.put("Content-Range", "bytes " + from + "-" + (end - 1) + "/" + stored.bytes().length);
        return new Answer(206, headers, Arrays.copyOfRange(stored.bytes(), from, end));
    }

    Answer delete(String key, String id) {
        objects.computeIfPresent(key, (_, versions) -> {
            versions.removeIf(one -> id.isEmpty() || one.id().equals(id));
            return versions.isEmpty() ? null : versions;
        });
        return Answer.empty(204, Map.of());
    }

    Answer deleteMany(Request request) {
        if (request.header("Content-MD5").isEmpty()) {
            throw new Refusal(400, "MissingContentMD5");
        }
        Pattern.compile("<Key>(.*?)</Key><VersionId>(.*?)</VersionId>").matcher(new String(request.body(), UTF_8))
                .results().forEach(one -> delete(one.group(1).replace("&lt;", "<").replace("&gt;", ">")
                        .replace("&quot;", "\"").replace("&apos;", "'").replace("&amp;", "&"), one.group(2)));
        return Answer.xml("DeleteResult", "");
    }

    /** ListObjectsV2 and ListObjectVersions. Ids grow, so a cursor outlives its version. */
    Answer list(Request request, String root, String item) {
        String after = request.parameter("start-after") + request.parameter("key-marker");
        String afterId = request.parameter("version-id-marker");
        List<Map.Entry<String, Stored>> all = objects.tailMap(after, !afterId.isEmpty()).entrySet().stream()
                .filter(key -> key.getKey().startsWith(request.parameter("prefix")))
                .flatMap(key -> key.getValue().stream().map(one -> Map.entry(key.getKey(), one)))
                .filter(one -> !one.getKey().equals(after) || one.getValue().id().compareTo(afterId) < 0).toList();
        var page = all.stream().limit(Integer.parseInt(request.parameter("max-keys"))).toList();
        StringBuilder xml = new StringBuilder(tag("IsTruncated", page.size() < all.size()));
        for (var one : page) {
            Stored stored = one.getValue();
            xml.append(tag(item, key(one.getKey()) + tag("VersionId", stored.id()) + tag("ETag", quoted(stored.etag()))
                    + tag("IsLatest", versions(one.getKey()).getFirst().id().equals(stored.id()))
                    + tag("Size", stored.bytes().length) + tag("LastModified", stored.at())));
        }
        return Answer.xml(root,
                xml + (page.isEmpty() ? "" : tag("NextVersionIdMarker", page.getLast().getValue().id())));
    }

    Answer begin(Request request) {
        boolean composite = model.checksums == ServiceModel.Checksums.COMPOSITE;
        if (composite && request.header("x-amz-checksum-type").equals("FULL_OBJECT")) {
            throw new Refusal(501, "NotImplemented");
        }
        Upload upload = new Upload(request.key(), nextId(), metadata(request),
                composite && !request.header("x-amz-checksum-algorithm").isEmpty(), new TreeMap<>());
        uploads.put(upload.id(), upload);
        return Answer.xml("InitiateMultipartUploadResult", tag("UploadId", upload.id()));
    }

    Answer putPart(Request request) {
        Stored part = received(request);
        upload(request).parts().put(Integer.parseInt(request.parameter("partNumber")), part);
        return Answer.empty(200, describe(part, false));
    }

    Answer listParts(Request request) {
        return Answer.xml("ListPartsResult", tag("IsTruncated", false) + upload(request).parts().entrySet().stream()
                .map(part -> tag("Part", tag("PartNumber", part.getKey()) + tag("ETag", quoted(part.getValue().etag()))
                        + tag("Size", part.getValue().bytes().length)))
                .collect(Collectors.joining()));
    }

    Answer complete(Request request) {
        Upload upload = upload(request);
        requireCondition(request);
        List<Stored> parts = Pattern.compile("<PartNumber>([0-9]+)<").matcher(new String(request.body(), UTF_8))
                .results().map(number -> upload.parts().get(Integer.parseInt(number.group(1)))).toList();
        var bytes = new ByteArrayOutputStream();
        var crcs = new ByteArrayOutputStream();
        for (int i = 0; i < parts.size(); i++) {
            int length = parts.get(i).bytes().length;
            int first = parts.getFirst().bytes().length;
            boolean last = i == parts.size() - 1;
            if (!last && length < LEAST_PART || model == ServiceModel.R2 && (last ? length > first : length != first)) {
                throw new Refusal(400, "InvalidPart");
            }
            bytes.writeBytes(parts.get(i).bytes());
            crcs.writeBytes(crc(parts.get(i).bytes()));
        }
        uploads.remove(upload.id());
        // No service promises what the entity tag of such an object is made of.
        Stored stored = store(upload.key(), new Stored(nextId(), bytes.toByteArray(), nextId() + "-" + parts.size(),
                upload.checksummed() ? base64(crc(crcs.toByteArray())) + "-" + parts.size() : "", upload.metadata(),
                Instant.now()));
        return new Answer(200, describe(stored, model.versions != ServiceModel.Versions.NONE),
                tag("CompleteMultipartUploadResult", tag("ETag", quoted(stored.etag()))).getBytes(UTF_8));
    }

    Answer abort(Request request) {
        uploads.remove(upload(request).id());
        return Answer.empty(204, Map.of());
    }

    Answer listUploads(Request request) {
        String after = request.parameter("key-marker");
        List<Upload> all = uploads.values().stream()
                .filter(upload -> upload.key().startsWith(request.parameter("prefix"))
                        && BY_UTF8.compare(upload.key(), after) > 0)
                .sorted(Comparator.comparing(Upload::key, BY_UTF8)).toList();
        int most = Integer.parseInt(request.parameter("max-uploads"));
        return Answer.xml("ListMultipartUploadsResult", tag("IsTruncated", all.size() > most) + all.stream().limit(most)
                .map(upload -> tag("Upload",
                        key(upload.key()) + tag("UploadId", upload.id()) + tag("Initiated", Instant.now())))
                .collect(Collectors.joining()));
    }

    List<String> keys() {
        return List.copyOf(objects.keySet());
    }

    /** Flips a bit of the newest version, as a failing disk would. */
    void damage(String key) {
        versions(key).getFirst().bytes()[0] ^= 1;
    }

    private Upload upload(Request request) {
        return Optional.ofNullable(uploads.get(request.parameter("uploadId")))
                .filter(upload -> upload.key().equals(request.key()))
                .orElseThrow(() -> new Refusal(404, "NoSuchUpload"));
    }

    private List<Stored> versions(String key) {
        return objects.getOrDefault(key, List.of());
    }

    private String nextId() {
        return "%032x".formatted(++ids);
    }

    private static Map<String, String> describe(Stored stored, boolean withId) {
        Map<String, String> headers = new HashMap<>(Map.of("ETag", quoted(stored.etag()), "Last-Modified",
                DateTimeFormatter.RFC_1123_DATE_TIME.format(stored.at().atOffset(ZoneOffset.UTC))));
        if (withId) {
            headers.put("x-amz-version-id", stored.id());
        }
        if (!stored.crc().isEmpty()) {
            headers.put("x-amz-checksum-crc32c", stored.crc());
        }
        return headers;
    }

    private static Map<String, String> metadata(Request request) {
        return request.headers().keySet().stream().map(name -> name.toLowerCase(Locale.ROOT))
                .filter(name -> name.startsWith("x-amz-meta-"))
                .collect(Collectors.toMap(name -> name, request::header));
    }

    static String tag(String name, Object inner) {
        return "<" + name + ">" + inner + "</" + name + ">";
    }

    private static String key(String key) {
        return tag("Key", key.replace("&", "&amp;").replace("<", "&lt;"));
    }

    private static String quoted(String etag) {
        return "\"" + etag + "\"";
    }

    private static String base64(byte[] bytes) {
        return Base64.getEncoder().encodeToString(bytes);
    }

    private static byte[] md5(byte[] bytes) {
        return digest(RunningChecksum.md5(), bytes);
    }

    private static byte[] crc(byte[] bytes) {
        return digest(RunningChecksum.of(Checksum.Algorithm.CRC32C), bytes);
    }

    private static byte[] digest(RunningChecksum checksum, byte[] bytes) {
        checksum.update(bytes, 0, bytes.length);
        return checksum.digest();
    }
}
