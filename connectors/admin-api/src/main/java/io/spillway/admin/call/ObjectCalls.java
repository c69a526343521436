package io.spillway.admin.call;

import java.util.List;
import java.util.Map;

import io.spillway.admin.AccessAnswer;
import io.spillway.admin.BucketsAnswer;
import io.spillway.admin.Call;
import io.spillway.admin.ExpiredAnswer;
import io.spillway.admin.HistoryAnswer;
import io.spillway.admin.LostAnswer;
import io.spillway.admin.PlacementAnswer;

/** The calls for buckets and objects. */
public final class ObjectCalls {
    private ObjectCalls() {}

    public static Call<BucketsAnswer> buckets(Map<String, ?> query) {
        return Call.get(BucketsAnswer.class, "/v1/buckets").with(query);
    }

    public static Call<BucketsAnswer> buckets() {
        return Call.get(BucketsAnswer.class, "/v1/buckets");
    }

    public static Call<HistoryAnswer> history(Map<String, ?> query) {
        return Call.get(HistoryAnswer.class, "/v1/history").with(query);
    }

    public static Call<PlacementAnswer> placement(Map<String, ?> query) {
        return Call.get(PlacementAnswer.class, "/v1/placement").with(query);
    }

    public static Call<LostAnswer> lost(Map<String, ?> query) {
        return Call.get(LostAnswer.class, "/v1/lost-objects").with(query);
    }

    public static Call<ExpiredAnswer.Aside[]> expiredBuckets() {
        return Call.get(ExpiredAnswer.Aside[].class, "/v1/expired");
    }

    public static Call<ExpiredAnswer> expired(String bucket, Map<String, ?> query) {
        return Call.get(ExpiredAnswer.class, "/v1/expired/%s", bucket).with(query);
    }

    public static Call<ExpiredAnswer.BroughtBack> restoreExpired(String bucket, Map<String, ?> fields) {
        return Call.post(ExpiredAnswer.BroughtBack.class, "/v1/expired/%s/restore", bucket).with(fields);
    }

    public static Call<ExpiredAnswer.Dropped> dropExpired(String bucket, Map<String, ?> fields) {
        return Call.post(ExpiredAnswer.Dropped.class, "/v1/expired/%s/drop", bucket).with(fields);
    }

    public static Call<ExpiredAnswer.LetGo> allowExpiry(String bucket, Map<String, ?> fields) {
        return Call.post(ExpiredAnswer.LetGo.class, "/v1/expired/%s/allow", bucket).with(fields);
    }

    public static Call<ExpiredAnswer.LetGo> allowExpiry(String bucket) {
        return Call.post(ExpiredAnswer.LetGo.class, "/v1/expired/%s/allow", bucket);
    }

    /** Empty strings stand for absent values. */
    public static Call<AccessAnswer> access(String bucket, String key, String action, String accessKey,
            List<String> context) {
        return Call.get(AccessAnswer.class, "/v1/access").with(Map.of("bucket", bucket, "key", key, "action", action,
                "accessKey", accessKey, "context", String.join("\n", context)));
    }
}
