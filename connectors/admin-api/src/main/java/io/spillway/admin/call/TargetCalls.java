package io.spillway.admin.call;

import java.util.List;
import java.util.Map;

import io.spillway.admin.BackupAnswer;
import io.spillway.admin.BranchAnswer;
import io.spillway.admin.Call;
import io.spillway.admin.EvacuationAnswer;
import io.spillway.admin.PriceAnswer;
import io.spillway.admin.ProbeAnswer;
import io.spillway.admin.RestorePointsAnswer;
import io.spillway.admin.RetentionGapAnswer;
import io.spillway.admin.TargetAnswer;
import io.spillway.admin.TargetAuditAnswer;
import io.spillway.admin.TargetGarbage;
import io.spillway.cluster.api.verdict.Depth;

/** The calls for targets, and their probes, audits, backups and evacuations. */
public final class TargetCalls {
    private TargetCalls() {}

    public static Call<TargetAnswer[]> list() {
        return Call.get(TargetAnswer[].class, "/v1/targets");
    }

    public static Call<TargetAnswer> add(Map<String, ?> fields) {
        return Call.post(TargetAnswer.class, "/v1/targets").with(fields);
    }

    public static Call<TargetAnswer> setRateLimit(String name, String calls) {
        return Call.post(TargetAnswer.class, "/v1/targets/paces").with(Map.of("name", name, "calls", calls));
    }

    public static Call<TargetAnswer> setRateLimit(Map<String, ?> fields) {
        return Call.post(TargetAnswer.class, "/v1/targets/paces").with(fields);
    }

    public static Call<TargetAnswer> changeAccounts(String name, List<String> add, List<String> remove) {
        return Call.post(TargetAnswer.class, "/v1/targets/accounts")
                .with(Map.of("name", name, "add", add, "remove", remove));
    }

    public static Call<TargetAnswer> declareOffSite(String name, boolean offSite) {
        return Call.post(TargetAnswer.class, "/v1/targets/locations").with(Map.of("name", name, "offSite", offSite));
    }

    public static Call<TargetAnswer> takeOver(String name) {
        return Call.post(TargetAnswer.class, "/v1/targets/take-overs").with(Map.of("name", name));
    }

    public static Call<TargetAnswer[]> detach() {
        return Call.post(TargetAnswer[].class, "/v1/targets/detachments");
    }

    public static Call<BranchAnswer[]> branches(String target) {
        return Call.get(BranchAnswer[].class, "/v1/targets/%s/branches", target);
    }

    public static Call<Void> deleteBranch(String target, String branch) {
        return Call.delete(Void.class, "/v1/targets/%s/branches/%s", target, branch);
    }

    public static Call<Void> remove(String name, boolean lost) {
        return Call.delete(Void.class, "/v1/targets/%s", name).with(Map.of("lost", lost));
    }

    public static Call<RetentionGapAnswer[]> retentionGaps() {
        return Call.get(RetentionGapAnswer[].class, "/v1/targets/retention-gaps");
    }

    public static Call<TargetGarbage> garbage(String name) {
        return Call.get(TargetGarbage.class, "/v1/targets/%s/garbage", name);
    }

    public static Call<ProbeAnswer> startProbe(Map<String, ?> fields) {
        return Call.post(ProbeAnswer.class, "/v1/target-probes").with(fields);
    }

    public static Call<ProbeAnswer> probe(String id) {
        return Call.get(ProbeAnswer.class, "/v1/target-probes/%s", id);
    }

    public static Call<TargetAuditAnswer[]> audits() {
        return Call.get(TargetAuditAnswer[].class, "/v1/target-audits");
    }

    public static Call<TargetAuditAnswer> startAudit(String target, Depth depth) {
        return Call.post(TargetAuditAnswer.class, "/v1/target-audits").with(
                depth == Depth.SAMPLE ? Map.of("target", target) : Map.of("target", target, "depth", depth.label()));
    }

    /** @param query may name a {@code target} and a {@code bucket} */
    public static Call<RestorePointsAnswer> restorePoints(Map<String, ?> query) {
        return Call.get(RestorePointsAnswer.class, "/v1/restore-points").with(query);
    }

    public static Call<BackupAnswer> startBackup(String target) {
        return Call.post(BackupAnswer.class, "/v1/backups").with(Map.of("target", target));
    }

    public static Call<BackupAnswer[]> backups() {
        return Call.get(BackupAnswer[].class, "/v1/backups");
    }

    public static Call<BackupAnswer> backup(String id) {
        return Call.get(BackupAnswer.class, "/v1/backups/%s", id);
    }

    public static Call<EvacuationAnswer> evacuation(String target) {
        return Call.get(EvacuationAnswer.class, "/v1/evacuations/%s", target);
    }

    public static Call<EvacuationAnswer> evacuation(String target, Map<String, ?> query) {
        return Call.get(EvacuationAnswer.class, "/v1/evacuations/%s", target).with(query);
    }

    public static Call<EvacuationAnswer> evacuate(String target, String to) {
        return Call.post(EvacuationAnswer.class, "/v1/evacuations").with(Map.of("target", target, "to", to));
    }

    public static Call<PriceAnswer[]> prices() {
        return Call.get(PriceAnswer[].class, "/v1/prices");
    }

    public static Call<PriceAnswer> setPrice(String target, Map<String, ?> fields) {
        return Call.post(PriceAnswer.class, "/v1/prices/%s", target).with(fields);
    }

    public static Call<PriceAnswer> deletePrice(String target) {
        return Call.delete(PriceAnswer.class, "/v1/prices/%s", target);
    }
}
