package io.spillway.admin.call;

import java.util.Map;

import io.spillway.admin.AuditAnswer;
import io.spillway.admin.CacheAnswer;
import io.spillway.admin.Call;
import io.spillway.admin.ClusterAnswer;
import io.spillway.admin.ConfigurationAnswer;
import io.spillway.admin.GroupsAnswer;
import io.spillway.admin.JobAnswer;
import io.spillway.admin.ServicesAnswer;
import io.spillway.admin.StatisticsAnswer;
import io.spillway.admin.StatusAnswer;
import io.spillway.admin.UpgradeAnswer;

/** The calls for nodes, volumes, background jobs and upgrades. */
public final class ClusterCalls {
    private ClusterCalls() {}

    public static Call<StatusAnswer> status() {
        return Call.get(StatusAnswer.class, "/v1/status");
    }

    public static Call<ConfigurationAnswer> configuration() {
        return Call.get(ConfigurationAnswer.class, "/v1/configuration");
    }

    public static Call<ClusterAnswer> nodes() {
        return Call.get(ClusterAnswer.class, "/v1/cluster");
    }

    public static Call<ClusterAnswer.InvitationAnswer> invite(Map<String, ?> fields) {
        return Call.post(ClusterAnswer.InvitationAnswer.class, "/v1/cluster/invitations").with(fields);
    }

    public static Call<Void> removeNode(String node) {
        return Call.delete(Void.class, "/v1/cluster/nodes/%s", node);
    }

    public static Call<GroupsAnswer> groups() {
        return Call.get(GroupsAnswer.class, "/v1/cluster/groups");
    }

    public static Call<String[]> groupBuckets(int group) {
        return Call.get(String[].class, "/v1/cluster/groups/%s/buckets", Integer.toString(group));
    }

    public static Call<GroupsAnswer> recoverGroup(int group) {
        return Call.post(GroupsAnswer.class, "/v1/cluster/groups/%s/recovery", Integer.toString(group));
    }

    public static Call<GroupsAnswer> rebalance() {
        return Call.post(GroupsAnswer.class, "/v1/cluster/rebalance");
    }

    public static Call<GroupsAnswer.BucketMove> bucketGroup(String bucket) {
        return Call.get(GroupsAnswer.BucketMove.class, "/v1/cluster/buckets/%s", bucket);
    }

    /** Also asks whether the bucket has moved to that group. */
    public static Call<GroupsAnswer.BucketMove> bucketGroup(String bucket, int group) {
        return Call.get(GroupsAnswer.BucketMove.class, "/v1/cluster/buckets/%s?group=%s", bucket,
                Integer.toString(group));
    }

    public static Call<GroupsAnswer.BucketMove> moveBucket(String bucket, int group) {
        return Call.post(GroupsAnswer.BucketMove.class, "/v1/cluster/moves")
                .with(Map.of("bucket", bucket, "group", group));
    }

    public static Call<JobAnswer[]> jobs() {
        return Call.get(JobAnswer[].class, "/v1/jobs");
    }

    public static Call<JobAnswer> configureJob(String job, boolean paused) {
        return Call.post(JobAnswer.class, "/v1/jobs/%s", job).with(Map.of("paused", paused));
    }

    public static Call<ServicesAnswer> services() {
        return Call.get(ServicesAnswer.class, "/v1/services");
    }

    public static Call<ServicesAnswer> mark(String id, Map<String, ?> fields) {
        return Call.post(ServicesAnswer.class, "/v1/services/%s/mark", id).with(fields);
    }

    public static Call<ServicesAnswer> mark(String id, String mark) {
        return Call.post(ServicesAnswer.class, "/v1/services/%s/mark", id).with(Map.of("mark", mark));
    }

    public static Call<ServicesAnswer.Drain> drain(String id) {
        return Call.get(ServicesAnswer.Drain.class, "/v1/services/%s/drain", id);
    }

    public static Call<ServicesAnswer> unmark(String id) {
        return Call.delete(ServicesAnswer.class, "/v1/services/%s/mark", id);
    }

    public static Call<UpgradeAnswer> upgradeStatus() {
        return Call.get(UpgradeAnswer.class, "/v1/upgrade");
    }

    public static Call<UpgradeAnswer> finishUpgrade() {
        return Call.post(UpgradeAnswer.class, "/v1/upgrade/finish");
    }

    /** @param range hour, day, month or year */
    public static Call<StatisticsAnswer> statistics(String range) {
        return Call.get(StatisticsAnswer.class, "/v1/statistics").with(Map.of("range", range));
    }

    public static Call<CacheAnswer> cache() {
        return Call.get(CacheAnswer.class, "/v1/cache");
    }

    public static Call<CacheAnswer> clearCache() {
        return Call.delete(CacheAnswer.class, "/v1/cache");
    }

    /** @param filter limit, search */
    public static Call<AuditAnswer> auditLog(Map<String, ?> filter) {
        return Call.get(AuditAnswer.class, "/v1/audit").with(filter);
    }
}
