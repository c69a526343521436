package io.spillway.admin.call;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

import io.spillway.admin.Call;
import io.spillway.admin.LeftBehindAnswer;
import io.spillway.admin.NewerBackupsAnswer;
import io.spillway.admin.NewerBackupsAnswer.CatchUpAnswer;
import io.spillway.admin.SiteAnswer;
import io.spillway.admin.SiteAnswer.DrillAnswer;
import io.spillway.admin.SiteAnswer.EndingAnswer;
import io.spillway.admin.SiteAnswer.ProofAnswer;
import io.spillway.admin.SiteAnswer.SiteSettingsAnswer;
import io.spillway.admin.SiteHistoryAnswer;
import io.spillway.cluster.api.verdict.Depth;

/** The calls for site replication and failover. */
public final class SiteCalls {
    private SiteCalls() {}

    public static Call<SiteAnswer> status() {
        return Call.get(SiteAnswer.class, "/v1/site");
    }

    public static Call<SiteAnswer.InvitationAnswer> invite() {
        return Call.post(SiteAnswer.InvitationAnswer.class, "/v1/site/invitations");
    }

    public static Call<SiteAnswer.InvitationAnswer> invite(Map<String, ?> fields) {
        return Call.post(SiteAnswer.InvitationAnswer.class, "/v1/site/invitations").with(fields);
    }

    /** Without consent, patterns and a limit, the request is one that earlier releases accept too. */
    public static Call<SiteAnswer> add(String name, String endpoint, String token, String self,
            boolean shareCredentials, List<String> patterns, Map<String, String> limit) {
        Map<String, Object> fields = new HashMap<>(
                Map.of("name", name, "endpoint", endpoint, "token", token, "self", self));
        if (shareCredentials) {
            fields.put("shareCredentials", true);
        }
        if (!patterns.isEmpty()) {
            fields.put("patterns", patterns);
        }
        fields.putAll(limit);
        return Call.post(SiteAnswer.class, "/v1/site").with(fields);
    }

    public static Call<SiteAnswer> setRateLimit(Map<String, ?> fields) {
        return Call.post(SiteAnswer.class, "/v1/site/limit").with(fields);
    }

    public static Call<SiteSettingsAnswer> settings(boolean compare) {
        return Call.get(SiteSettingsAnswer.class, "/v1/site/settings").with(Map.of("compare", compare));
    }

    public static Call<SiteSettingsAnswer> shareCredentials(boolean share) {
        return Call.post(SiteSettingsAnswer.class, "/v1/site/settings/credentials").with(Map.of("share", share));
    }

    public static Call<SiteSettingsAnswer> resolve(String setting, String keep) {
        return Call.post(SiteSettingsAnswer.class, "/v1/site/settings/resolutions")
                .with(Map.of("setting", setting, "keep", keep));
    }

    public static Call<SiteAnswer> replicate(List<String> patterns) {
        return Call.post(SiteAnswer.class, "/v1/site/buckets").with(Map.of("patterns", patterns));
    }

    public static Call<SiteAnswer> replicate(Map<String, ?> fields) {
        return Call.post(SiteAnswer.class, "/v1/site/buckets").with(fields);
    }

    public static Call<EndingAnswer> checkSelection(Map<String, ?> fields) {
        return Call.post(EndingAnswer.class, "/v1/site/buckets/check").with(fields);
    }

    public static Call<SiteAnswer> endReplication(List<String> buckets) {
        return Call.post(SiteAnswer.class, "/v1/site/buckets/end").with(Map.of("buckets", buckets));
    }

    public static Call<SiteAnswer> setEndpoint(String endpoint) {
        return Call.post(SiteAnswer.class, "/v1/site/endpoint").with(Map.of("endpoint", endpoint));
    }

    public static Call<NewerBackupsAnswer> newerBackups() {
        return Call.get(NewerBackupsAnswer.class, "/v1/site/newer-backups");
    }

    public static Call<CatchUpAnswer> catchUp(List<String> buckets, List<String> accepted) {
        return accepting(Call.post(CatchUpAnswer.class, "/v1/site/catch-ups"),
                buckets.isEmpty() ? Map.of() : Map.of("buckets", buckets), accepted);
    }

    public static Call<SiteAnswer> promote(boolean lost, List<String> accepted) {
        return accepting(Call.post(SiteAnswer.class, "/v1/site/promotions"), Map.of("lost", lost), accepted);
    }

    private static <T> Call<T> accepting(Call<T> call, Map<String, ?> fields, List<String> accepted) {
        Map<String, Object> all = new HashMap<>(fields);
        if (!accepted.isEmpty()) {
            all.put("accept", accepted);
        }
        return call.with(all);
    }

    public static Call<ProofAnswer> verify(List<String> accepted, Depth depth) {
        return accepting(Call.post(ProofAnswer.class, "/v1/site/proofs"),
                depth == Depth.LISTING ? Map.of() : Map.of("depth", depth.label()), accepted);
    }

    public static Call<ProofAnswer> failBack(List<String> accepted) {
        return accepting(Call.post(ProofAnswer.class, "/v1/site/fail-backs"), Map.of(), accepted);
    }

    public static Call<SiteHistoryAnswer> history() {
        return Call.get(SiteHistoryAnswer.class, "/v1/site/history");
    }

    public static Call<DrillAnswer> drill(List<String> accepted, Depth depth) {
        return accepting(Call.post(DrillAnswer.class, "/v1/site/drills"),
                depth == Depth.SAMPLE ? Map.of() : Map.of("depth", depth.label()), accepted);
    }

    public static Call<Void> remove(List<String> accepted) {
        return Call.delete(Void.class, "/v1/site")
                .with(accepted.isEmpty() ? Map.of() : Map.of("accept", String.join(",", accepted)));
    }

    public static Call<LeftBehindAnswer> leftBehind(Map<String, ?> query) {
        return Call.get(LeftBehindAnswer.class, "/v1/site/left-behind").with(query);
    }

    public static Call<LeftBehindAnswer.Decided> takeLeftBehind(Map<String, ?> fields) {
        return Call.post(LeftBehindAnswer.Decided.class, "/v1/site/left-behind/take").with(fields);
    }

    public static Call<LeftBehindAnswer.Decided> dropLeftBehind(Map<String, ?> fields) {
        return Call.post(LeftBehindAnswer.Decided.class, "/v1/site/left-behind/drop").with(fields);
    }
}
