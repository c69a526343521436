package io.spillway.admin.call;

import java.util.List;
import java.util.Map;

import io.spillway.admin.ActivityAnswer;
import io.spillway.admin.AllowedFoldersAnswer;
import io.spillway.admin.Call;
import io.spillway.admin.OffloadedShareAnswer;
import io.spillway.admin.TransferAnswer;
import io.spillway.admin.TransferAnswer.FindingAnswer;

/** The calls for imports and exports. */
public final class TransferCalls {
    private TransferCalls() {}

    public static Call<TransferAnswer> planImport(Map<String, ?> fields) {
        return Call.post(TransferAnswer.class, "/v1/imports").with(fields);
    }

    public static Call<TransferAnswer> planOffload(Map<String, ?> fields) {
        return Call.post(TransferAnswer.class, "/v1/offloads").with(fields);
    }

    public static Call<OffloadedShareAnswer[]> shares() {
        return Call.get(OffloadedShareAnswer[].class, "/v1/offloads");
    }

    public static Call<OffloadedShareAnswer[]> unschedule(String share) {
        return Call.delete(OffloadedShareAnswer[].class, "/v1/offloads/%s/schedule", share);
    }

    public static Call<OffloadedShareAnswer[]> forget(String share) {
        return Call.delete(OffloadedShareAnswer[].class, "/v1/offloads/%s", share);
    }

    public static Call<TransferAnswer> planExport(Map<String, ?> fields) {
        return Call.post(TransferAnswer.class, "/v1/exports").with(fields);
    }

    public static Call<TransferAnswer> planPutBack(Map<String, ?> fields) {
        return Call.post(TransferAnswer.class, "/v1/put-backs").with(fields);
    }

    public static Call<TransferAnswer[]> list() {
        return Call.get(TransferAnswer[].class, "/v1/transfers");
    }

    public static Call<TransferAnswer> show(String id) {
        return Call.get(TransferAnswer.class, "/v1/transfers/%s", id);
    }

    /** Answers as soon as the transfer stops planning or running, or else after a second. */
    public static Call<TransferAnswer> await(String id) {
        return show(id).with(Map.of("wait", true));
    }

    public static Call<FindingAnswer[]> findings(String id) {
        return Call.get(FindingAnswer[].class, "/v1/transfers/%s/findings", id);
    }

    public static Call<TransferAnswer> resume(String id) {
        return Call.post(TransferAnswer.class, "/v1/transfers/%s/resume", id);
    }

    public static Call<TransferAnswer> startAtOnce(String id) {
        return resume(id).with(Map.of("atOnce", true));
    }

    public static Call<TransferAnswer> pause(String id) {
        return Call.post(TransferAnswer.class, "/v1/transfers/%s/pause", id);
    }

    public static Call<TransferAnswer> cancel(String id) {
        return Call.post(TransferAnswer.class, "/v1/transfers/%s/cancel", id);
    }

    public static Call<TransferAnswer> accept(String id, List<String> losses) {
        return Call.post(TransferAnswer.class, "/v1/transfers/%s/accept", id).with(Map.of("accept", losses));
    }

    public static Call<TransferAnswer> setRate(String id, Map<String, ?> fields) {
        return Call.post(TransferAnswer.class, "/v1/transfers/%s/rate", id).with(fields);
    }

    public static Call<ActivityAnswer[]> activity() {
        return Call.get(ActivityAnswer[].class, "/v1/activity");
    }

    public static Call<AllowedFoldersAnswer> folders() {
        return Call.get(AllowedFoldersAnswer.class, "/v1/transfer-folders");
    }
}
