package io.spillway.admin.call;

import java.util.Map;

import io.spillway.admin.BackgroundJobAnswer;
import io.spillway.admin.Call;

/** The calls for jobs of all kinds. */
public final class JobCalls {
    private JobCalls() {}

    public static Call<BackgroundJobAnswer[]> list(Map<String, ?> query) {
        return Call.get(BackgroundJobAnswer[].class, "/v1/background-jobs").with(query);
    }

    public static Call<BackgroundJobAnswer> show(String id) {
        return Call.get(BackgroundJobAnswer.class, "/v1/background-jobs/%s", id);
    }

    /** Pauses, resumes or cancels a job. */
    public static Call<BackgroundJobAnswer> control(String id, String action) {
        return Call.post(BackgroundJobAnswer.class, "/v1/background-jobs/%s/actions", id)
                .with(Map.of("action", action));
    }

    public static Call<BackgroundJobAnswer> limit(String id, long bytesPerSecond) {
        return Call.post(BackgroundJobAnswer.class, "/v1/background-jobs/%s/limit", id)
                .with(Map.of("bytesPerSecond", bytesPerSecond));
    }
}
