package io.spillway.admin.call;

import java.util.Map;

import io.spillway.admin.Call;
import io.spillway.admin.RecallAnswer;
import io.spillway.admin.RecallJobAnswer;

/** The calls for recalls. */
public final class RecallCalls {
    private RecallCalls() {}

    public static Call<RecallAnswer> recallObject(Map<String, ?> fields) {
        return Call.post(RecallAnswer.class, "/v1/recalls").with(fields);
    }

    public static Call<RecallAnswer> recallObject(String bucket, String key) {
        return Call.post(RecallAnswer.class, "/v1/recalls").with(Map.of("bucket", bucket, "key", key));
    }

    public static Call<RecallJobAnswer> plan(Map<String, ?> fields) {
        return Call.post(RecallJobAnswer.class, "/v1/recall-jobs").with(fields);
    }

    public static Call<RecallJobAnswer> show(String id) {
        return Call.get(RecallJobAnswer.class, "/v1/recall-jobs/%s", id);
    }

    public static Call<RecallJobAnswer> resume(String id) {
        return Call.post(RecallJobAnswer.class, "/v1/recall-jobs/%s/resume", id);
    }

    public static Call<RecallJobAnswer> cancel(String id) {
        return Call.post(RecallJobAnswer.class, "/v1/recall-jobs/%s/cancel", id);
    }
}
