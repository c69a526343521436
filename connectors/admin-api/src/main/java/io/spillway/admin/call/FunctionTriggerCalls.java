package io.spillway.admin.call;

import java.util.Map;

import io.spillway.admin.Call;
import io.spillway.admin.FunctionBatchAnswer;
import io.spillway.admin.FunctionEventsAnswer;
import io.spillway.admin.FunctionEventsAnswer.DeadLetterCount;
/** The calls for the dead letters and batches of functions. Each takes the optional field {@code account}. */
public final class FunctionTriggerCalls {
    private FunctionTriggerCalls() {}

    public static Call<FunctionEventsAnswer> events(String name, Map<String, ?> fields) {
        return Call.get(FunctionEventsAnswer.class, "/v1/functions/%s/events", name).with(fields);
    }

    public static Call<DeadLetterCount> retry(String name, Map<String, ?> fields) {
        return Call.post(DeadLetterCount.class, "/v1/functions/%s/dead-letters/retry", name).with(fields);
    }

    public static Call<DeadLetterCount> drop(String name, Map<String, ?> fields) {
        return Call.post(DeadLetterCount.class, "/v1/functions/%s/dead-letters/drop", name).with(fields);
    }

    public static Call<FunctionBatchAnswer[]> batches(String name, Map<String, ?> fields) {
        return Call.get(FunctionBatchAnswer[].class, "/v1/functions/%s/batches", name).with(fields);
    }

    public static Call<FunctionBatchAnswer> plan(String name, Map<String, ?> fields) {
        return Call.post(FunctionBatchAnswer.class, "/v1/functions/%s/batches", name).with(fields);
    }

    public static Call<FunctionBatchAnswer> batch(String name, String batch, Map<String, ?> fields) {
        return Call.get(FunctionBatchAnswer.class, "/v1/functions/%s/batches/%s", name, batch).with(fields);
    }

    public static Call<FunctionBatchAnswer> start(String name, String batch, Map<String, ?> fields) {
        return Call.post(FunctionBatchAnswer.class, "/v1/functions/%s/batches/%s/start", name, batch).with(fields);
    }

    public static Call<FunctionBatchAnswer> cancel(String name, String batch, Map<String, ?> fields) {
        return Call.post(FunctionBatchAnswer.class, "/v1/functions/%s/batches/%s/cancel", name, batch).with(fields);
    }
}
