package io.spillway.admin.call;

import java.io.InputStream;
import java.time.Instant;
import java.util.List;
import java.util.Map;

import io.spillway.admin.Call;
import io.spillway.admin.FolderAnswer;
import io.spillway.admin.S3Answer;
import io.spillway.admin.ShareLinkAnswer;

/** The calls of the object browser. They are the only ones that accept a tenant's token. */
public final class S3Calls {
    private S3Calls() {}

    public static Call<S3Answer.S3Endpoint> endpoint(String host) {
        return Call.get(S3Answer.S3Endpoint.class, "/v1/s3/endpoint").with(Map.of("host", host));
    }

    public static Call<S3Answer.PresignedUrl> presign(Map<String, ?> fields) {
        return Call.post(S3Answer.PresignedUrl.class, "/v1/s3/endpoint/urls").with(fields);
    }

    public static Call<FolderAnswer> list(Map<String, ?> query) {
        return Call.get(FolderAnswer.class, "/v1/s3/objects").with(query);
    }

    public static Call<S3Answer> read(String bucket, String query) {
        return Call.get(S3Answer.class, "/v1/s3/requests").with(Map.of("bucket", bucket, "query", query));
    }

    public static Call<S3Answer> send(Map<String, ?> fields) {
        return Call.post(S3Answer.class, "/v1/s3/requests").with(fields);
    }

    public static Call<S3Answer> send(String method, String bucket, String key, String query, String body) {
        return send(Map.of("method", method, "bucket", bucket, "key", key, "query", query, "body", body));
    }

    public static Call<S3Answer.DeletedBatch> deletePrefix(String bucket, String prefix, boolean versions,
            boolean ifVersioned, String cursor) {
        return Call.post(S3Answer.DeletedBatch.class, "/v1/s3/deletions")
                .with(Map.of("bucket", bucket, "prefix", prefix, "versions", versions, "ifVersioned", ifVersioned,
                        "cursor", cursor));
    }

    public static Call<ShareLinkAnswer> share(Map<String, ?> fields) {
        return Call.post(ShareLinkAnswer.class, "/v1/s3/endpoint/links").with(fields);
    }

    public static Call<ShareLinkAnswer[]> links(Map<String, ?> query) {
        return Call.get(ShareLinkAnswer[].class, "/v1/s3/endpoint/links").with(query);
    }

    public static Call<ShareLinkAnswer> revoke(String id) {
        return Call.delete(ShareLinkAnswer.class, "/v1/s3/endpoint/links/%s", id);
    }

    public static Call<InputStream> archive(String bucket, String prefix, List<String> keys, List<String> folders) {
        return Call.post(InputStream.class, "/v1/s3/endpoint/archives")
                .with(Map.of("bucket", bucket, "prefix", prefix, "keys", keys, "folders", folders));
    }

    public static Call<InputStream> pastObject(String bucket, String key, Instant asOf) {
        return Call.post(InputStream.class, "/v1/s3/endpoint/past-objects")
                .with(Map.of("bucket", bucket, "key", key, "asOf", asOf.toString()));
    }
}
