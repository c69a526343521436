package io.spillway.admin.call;

import java.util.List;
import java.util.Map;

import io.spillway.admin.Call;
import io.spillway.admin.free.FreeJobAnswer;
import io.spillway.admin.free.FreedSpaceAnswer;
import io.spillway.admin.free.LedgerAnswer;
import io.spillway.admin.free.SafeFilesAnswer;

/** The calls that free a share. {@link JobCalls#control} starts, pauses and cancels their jobs. */
public final class FreeCalls {
    private FreeCalls() {}

    public static Call<FreeJobAnswer> plan(Map<String, ?> fields) {
        return Call.post(FreeJobAnswer.class, "/v1/free-jobs").with(fields);
    }

    public static Call<FreeJobAnswer> accept(String id, List<String> losses) {
        return Call.post(FreeJobAnswer.class, "/v1/free-jobs/%s/accept", id).with(Map.of("accept", losses));
    }

    public static Call<FreeJobAnswer[]> list() {
        return Call.get(FreeJobAnswer[].class, "/v1/free-jobs");
    }

    public static Call<FreeJobAnswer> show(String id) {
        return Call.get(FreeJobAnswer.class, "/v1/free-jobs/%s", id);
    }

    public static Call<SafeFilesAnswer> safeFiles(String id, long offset) {
        return Call.get(SafeFilesAnswer.class, "/v1/free-jobs/%s/files", id).with(Map.of("offset", offset));
    }

    /** @param fields the bucket, and optionally a path and the position of the page */
    public static Call<LedgerAnswer> ledger(Map<String, ?> fields) {
        return Call.get(LedgerAnswer.class, "/v1/ledger").with(fields);
    }

    public static Call<LedgerAnswer> allowDeletion(Map<String, ?> fields) {
        return Call.post(LedgerAnswer.class, "/v1/ledger/deletable").with(fields);
    }

    public static Call<Void> revokeLinks(Map<String, ?> fields) {
        return Call.post(Void.class, "/v1/ledger/revocations").with(fields);
    }

    public static Call<FreedSpaceAnswer[]> freedSpace() {
        return Call.get(FreedSpaceAnswer[].class, "/v1/freed-space");
    }
}
