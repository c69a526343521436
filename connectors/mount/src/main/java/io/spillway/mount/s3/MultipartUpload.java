package io.spillway.mount.s3;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import static java.nio.charset.StandardCharsets.UTF_8;
/** The requests of one multipart upload. Parts count from 0, and each request returns an ETag. */
public final class MultipartUpload {
    private static final Logger LOG = LoggerFactory.getLogger(MultipartUpload.class);

    private final Bucket bucket;
    private final String key;
    private final String id;

    public MultipartUpload(Bucket bucket, String key, Map<String, String> headers) throws IOException {
        this.bucket = bucket;
        this.key = key;
        id = bucket.endpoints.document(bucket.request("POST", key).parameter("uploads", "").headers(headers))
                .text("UploadId");
    }

    public String put(int part, Body body) throws IOException {
        return bucket.upload(request("PUT").parameter("partNumber", part + 1).body(body));
    }

    public String copy(int part, String source, String etag, long start, long end) throws IOException {
        return bucket.endpoints.document(request("PUT").parameter("partNumber", part + 1)
                .header("x-amz-copy-source", bucket.path(source)).header("x-amz-copy-source-if-match", etag)
                .header("x-amz-copy-source-range", "bytes=" + start + "-" + (end - 1))).text("ETag");
    }

    public String complete(List<String> parts, String expected) throws IOException {
        String document = IntStream.range(0, parts.size())
                .mapToObj(i -> "<Part><PartNumber>" + (i + 1) + "</PartNumber><ETag>" + parts.get(i) + "</ETag></Part>")
                .collect(Collectors.joining("", "<CompleteMultipartUpload>", "</CompleteMultipartUpload>"));
        return bucket.endpoints.document(request("POST").expecting(expected).body(Body.of(document.getBytes(UTF_8))))
                .text("ETag");
    }

    public void abort() {
        try {
            bucket.endpoints.send(request("DELETE"));
        } catch (IOException e) {
            LOG.warn("The upload {} of {} could not be aborted, and may still use space: {}", id, key, e.getMessage());
        }
    }

    private Request request(String method) {
        return bucket.request(method, key).parameter("uploadId", id);
    }
}
