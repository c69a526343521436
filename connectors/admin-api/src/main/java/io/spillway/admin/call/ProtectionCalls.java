package io.spillway.admin.call;

import java.time.Instant;
import java.util.Map;

import io.spillway.admin.Call;
import io.spillway.admin.LaterWritesAnswer;
import io.spillway.admin.ProtectionAnswer;
import io.spillway.admin.RecoveryReportAnswer;
import io.spillway.admin.RecoveryTestAnswer;
import io.spillway.admin.RollbackAnswer;

/** The calls for protection, history and rollback. */
public final class ProtectionCalls {
    private ProtectionCalls() {}

    /** The buckets that have a history or a target, deleted ones among them. */
    public static Call<ProtectionAnswer[]> list() {
        return Call.get(ProtectionAnswer[].class, "/v1/protection");
    }

    public static Call<ProtectionAnswer.Summary> summary() {
        return Call.get(ProtectionAnswer.Summary.class, "/v1/protection-summary");
    }

    public static Call<ProtectionAnswer> show(String bucket) {
        return Call.get(ProtectionAnswer.class, "/v1/protection/%s", bucket);
    }

    /** @param query {@code from} and {@code step} */
    public static Call<ProtectionAnswer.Activity[]> activity(String bucket, Map<String, ?> query) {
        return Call.get(ProtectionAnswer.Activity[].class, "/v1/protection/%s/activity", bucket).with(query);
    }

    /** @param query {@code asOf}, and maybe {@code prefix} and {@code after} */
    public static Call<ProtectionAnswer.Listing> objects(String bucket, Map<String, ?> query) {
        return Call.get(ProtectionAnswer.Listing.class, "/v1/protection/%s/objects", bucket).with(query);
    }

    /** Ends the bucket's wave of overwrites or deletes, if it has one. */
    public static Call<ProtectionAnswer> dismissWave(String bucket) {
        return Call.post(ProtectionAnswer.class, "/v1/protection/%s/dismiss", bucket);
    }

    public static Call<ProtectionAnswer> purge(String bucket, Instant before) {
        return Call.post(ProtectionAnswer.class, "/v1/protection/%s/purge", bucket)
                .with(Map.of("before", before.toString()));
    }

    public static Call<LaterWritesAnswer> laterWrites(String bucket, long after) {
        return Call.get(LaterWritesAnswer.class, "/v1/protection/%s/later-writes", bucket).with(Map.of("after", after));
    }

    public static Call<LaterWritesAnswer> takeLaterWrites(String bucket, String prefix, boolean replace, long after) {
        return Call.post(LaterWritesAnswer.class, "/v1/protection/%s/later-writes/take", bucket)
                .with(Map.of("prefix", prefix, "replace", replace, "after", after));
    }

    public static Call<LaterWritesAnswer> discardLaterWrites(String bucket, String prefix, long after) {
        return Call.post(LaterWritesAnswer.class, "/v1/protection/%s/later-writes/discard", bucket)
                .with(Map.of("prefix", prefix, "after", after));
    }

    /** @param wanted {@code bucket} and {@code to}, and maybe {@code prefix} or {@code key} */
    public static Call<RollbackAnswer> plan(Map<String, ?> wanted) {
        return Call.post(RollbackAnswer.class, "/v1/rollbacks").with(wanted);
    }

    public static Call<RollbackAnswer> rollback(String id) {
        return Call.get(RollbackAnswer.class, "/v1/rollbacks/%s", id);
    }

    /** Starts a rollback whose plan is ready. */
    public static Call<RollbackAnswer> start(String id) {
        return Call.post(RollbackAnswer.class, "/v1/rollbacks/%s/resume", id);
    }

    /** Cancels a rollback, and forgets it if it was only planned. */
    public static Call<RollbackAnswer> cancel(String id) {
        return Call.post(RollbackAnswer.class, "/v1/rollbacks/%s/cancel", id);
    }

    public static Call<RecoveryTestAnswer> startRecoveryTest(String target) {
        return Call.post(RecoveryTestAnswer.class, "/v1/recovery-tests").with(Map.of("target", target));
    }

    public static Call<RecoveryTestAnswer> recoveryTest(String id) {
        return Call.get(RecoveryTestAnswer.class, "/v1/recovery-tests/%s", id);
    }

    /** @param query maybe {@code since} */
    public static Call<RecoveryReportAnswer> recoveryReport(Map<String, ?> query) {
        return Call.get(RecoveryReportAnswer.class, "/v1/recovery-report").with(query);
    }
}
