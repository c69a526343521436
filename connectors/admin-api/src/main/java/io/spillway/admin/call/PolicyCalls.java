package io.spillway.admin.call;

import java.util.List;
import java.util.Map;
import java.util.Set;

import io.spillway.admin.BillAnswer;
import io.spillway.admin.Call;
import io.spillway.admin.CheckAnswer;
import io.spillway.admin.InsightsAnswer;
import io.spillway.admin.LifecycleAnswer;
import io.spillway.admin.PlanAnswer;
import io.spillway.admin.PlanAnswer.ObjectsAnswer;
import io.spillway.admin.PolicyAnswer;
import io.spillway.admin.RunAnswer;
import io.spillway.admin.RunAnswer.AskedAnswer;
import io.spillway.admin.SuggestionAnswer;

/** The calls for policies, their plans, runs and cost simulations. */
public final class PolicyCalls {
    /** A path may put this before a policy's name, to tell it from another resource under /v1/policies. */
    public static final String NAME_PREFIX = "policy:";
    private static final Set<String> OTHER_RESOURCES = Set.of("lifecycles", "words");

    private PolicyCalls() {}

    /** Other names go without the prefix, so that a node of an earlier release understands them. */
    private static String inPath(String policy) {
        return OTHER_RESOURCES.contains(policy) ? NAME_PREFIX + policy : policy;
    }

    public static Call<PolicyAnswer[]> list() {
        return Call.get(PolicyAnswer[].class, "/v1/policies");
    }

    public static Call<CheckAnswer> check(String text) {
        return Call.post(CheckAnswer.class, "/v1/policies/check").with(Map.of("text", text));
    }

    /** An empty name selects all buckets. */
    public static Call<InsightsAnswer> insights(String bucket) {
        return Call.get(InsightsAnswer.class, "/v1/insights")
                .with(bucket.isEmpty() ? Map.of() : Map.of("bucket", bucket));
    }

    /** An empty name leaves the target to the appliance. */
    public static Call<SuggestionAnswer> suggestions(String bucket, String target) {
        return Call.get(SuggestionAnswer.class, "/v1/policy-suggestions")
                .with(target.isEmpty() ? Map.of("bucket", bucket) : Map.of("bucket", bucket, "target", target));
    }

    public static Call<String[]> keywords() {
        return Call.get(String[].class, "/v1/policies/words");
    }

    public static Call<PolicyAnswer.Written> convert(String xml, String policy, List<String> buckets) {
        return Call.post(PolicyAnswer.Written.class, "/v1/policies/from-lifecycle")
                .with(Map.of("xml", xml, "policy", policy, "buckets", buckets));
    }

    public static Call<PolicyAnswer.Written> convert(String xml) {
        return Call.post(PolicyAnswer.Written.class, "/v1/policies/from-lifecycle").with(Map.of("xml", xml));
    }

    public static Call<LifecycleAnswer[]> lifecycles() {
        return Call.get(LifecycleAnswer[].class, "/v1/policies/lifecycles");
    }

    public static Call<LifecycleAnswer.Paused> pauseLifecycles(String bucket) {
        return Call.post(LifecycleAnswer.Paused.class, "/v1/policies/lifecycles/pause").with(Map.of("bucket", bucket));
    }

    public static Call<LifecycleAnswer.Paused> pauseLifecycles(Map<String, ?> fields) {
        return Call.post(LifecycleAnswer.Paused.class, "/v1/policies/lifecycles/pause").with(fields);
    }

    public static Call<LifecycleAnswer.Paused> resumeLifecycles(String bucket) {
        return Call.post(LifecycleAnswer.Paused.class, "/v1/policies/lifecycles/resume").with(Map.of("bucket", bucket));
    }

    public static Call<LifecycleAnswer.Paused> resumeLifecycles(Map<String, ?> fields) {
        return Call.post(LifecycleAnswer.Paused.class, "/v1/policies/lifecycles/resume").with(fields);
    }

    public static Call<PolicyAnswer> show(String policy) {
        return Call.get(PolicyAnswer.class, "/v1/policies/%s", inPath(policy));
    }

    public static Call<PolicyAnswer.Version[]> versions(String policy) {
        return Call.get(PolicyAnswer.Version[].class, "/v1/policies/%s/versions", inPath(policy));
    }

    public static Call<PolicyAnswer> pause(String policy) {
        return Call.post(PolicyAnswer.class, "/v1/policies/%s/pause", inPath(policy));
    }

    public static Call<PolicyAnswer> resume(String policy) {
        return Call.post(PolicyAnswer.class, "/v1/policies/%s/resume", inPath(policy));
    }

    public static Call<RunAnswer[]> runs(String policy) {
        return Call.get(RunAnswer[].class, "/v1/policies/%s/runs", inPath(policy));
    }

    public static Call<AskedAnswer> startRun(String policy, String at) {
        return Call.post(AskedAnswer.class, "/v1/policies/%s/runs", inPath(policy)).with(Map.of("at", at));
    }

    public static Call<AskedAnswer> startRun(String policy, Map<String, ?> fields) {
        return Call.post(AskedAnswer.class, "/v1/policies/%s/runs", inPath(policy)).with(fields);
    }

    public static Call<AskedAnswer> startRun(String policy) {
        return Call.post(AskedAnswer.class, "/v1/policies/%s/runs", inPath(policy));
    }

    public static Call<RunAnswer> run(String policy, long run) {
        return Call.get(RunAnswer.class, "/v1/policies/%s/runs/%s", inPath(policy), run);
    }

    public static Call<RunAnswer> settle(String policy, long run, int seconds) {
        return Call.post(RunAnswer.class, "/v1/policies/%s/runs/%s/settle", inPath(policy), run)
                .with(Map.of("seconds", seconds));
    }

    public static Call<PlanAnswer> startPlan(String text) {
        return Call.post(PlanAnswer.class, "/v1/policy-plans").with(Map.of("text", text));
    }

    public static Call<PlanAnswer> startPlan(Map<String, ?> fields) {
        return Call.post(PlanAnswer.class, "/v1/policy-plans").with(fields);
    }

    public static Call<PlanAnswer> startRemovalPlan(String remove) {
        return Call.post(PlanAnswer.class, "/v1/policy-plans").with(Map.of("remove", remove));
    }

    public static Call<PlanAnswer> plan(String id) {
        return Call.get(PlanAnswer.class, "/v1/policy-plans/%s", id);
    }

    public static Call<ObjectsAnswer> plannedObjects(String id, Map<String, ?> query) {
        return Call.get(ObjectsAnswer.class, "/v1/policy-plans/%s/objects", id).with(query);
    }

    public static Call<PlanAnswer> applyPlan(String id) {
        return Call.post(PlanAnswer.class, "/v1/policy-plans/%s/apply", id);
    }

    /** Applies a plan after a person has agreed to what is {@linkplain PlanAnswer#irreversible irreversible} in it. */
    public static Call<PlanAnswer> applyConfirmed(PlanAnswer plan) {
        return plan.irreversible().isPresent()
                ? applyPlan(plan.plan(), Map.of("confirmRetention", true))
                : applyPlan(plan.plan());
    }

    /** Applies the plans of policies that pass buckets to each other. */
    public static Call<PlanAnswer[]> handOver(List<String> plans, boolean confirmRetention) {
        return Call.post(PlanAnswer[].class, "/v1/policy-plans/hand-overs")
                .with(Map.of("plans", plans, "confirmRetention", confirmRetention));
    }

    public static Call<PlanAnswer> applyPlan(String id, Map<String, ?> fields) {
        return Call.post(PlanAnswer.class, "/v1/policy-plans/%s/apply", id).with(fields);
    }

    public static Call<Void> discardPlan(String id) {
        return Call.delete(Void.class, "/v1/policy-plans/%s", id);
    }

    public static Call<BillAnswer> startSimulation(Map<String, ?> fields) {
        return Call.post(BillAnswer.class, "/v1/simulations").with(fields);
    }

    public static Call<BillAnswer> startSimulation(String text) {
        return Call.post(BillAnswer.class, "/v1/simulations").with(Map.of("text", text));
    }

    public static Call<BillAnswer> simulation(String id) {
        return Call.get(BillAnswer.class, "/v1/simulations/%s", id);
    }

    public static Call<Void> discardSimulation(String id) {
        return Call.delete(Void.class, "/v1/simulations/%s", id);
    }

    public static Call<BillAnswer> outlook() {
        return Call.get(BillAnswer.class, "/v1/outlook");
    }
}
